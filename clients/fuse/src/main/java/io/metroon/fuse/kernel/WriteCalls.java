package io.metroon.fuse.kernel;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Finds the length of a program's running write in {@code /proc}, see proc_pid_syscall(5). Of its memory only the list of buffers is read. */
public final class WriteCalls {
    private static final long ASLEEP_WITHIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int IOV_MAX = 1_024;
    private static final int IOVEC_BYTES = 16;

    /** The numbers of write, pwrite64, writev, pwritev and pwritev2. */
    private static final List<String> NUMBERS = switch (System.getProperty("os.arch", "")) {
        case "amd64" -> List.of("1", "18", "20", "296", "328");
        case "aarch64", "riscv64" -> List.of("64", "68", "66", "70", "287");
        default -> List.of();
    };

    private static final int FIRST_VECTORED = 2;

    private WriteCalls() {}

    /** In bytes; 0 if the caller is in another system call, or can't be seen. */
    public static long length(Caller caller) {
        try {
            return length(caller, systemCall(caller));
        } catch (IOException hidden) {
            return 0;
        }
    }

    static long length(Caller caller, String line) throws IOException {
        String[] call = line.split(" ", -1);
        // A worker of io_uring has no stack, and shows for all its life the call in which its creator was.
        int kind = call.length == SystemCall.WORDS && hex(call[SystemCall.STACK_WORD]) != 0
                ? NUMBERS.indexOf(call[0])
                : -1;
        if (kind < 0) {
            return 0;
        }
        return kind < FIRST_VECTORED ? hex(call[3]) : sum(caller, hex(call[2]), hex(call[3]));
    }

    /** The call shows only once its thread has fallen asleep. One that keeps running writes asynchronously. */
    private static String systemCall(Caller caller) throws IOException {
        long deadline = System.nanoTime() + ASLEEP_WITHIN_NANOS;
        while (true) {
            try (InputStream in = new FileInputStream("/proc/" + caller.pid() + "/syscall")) {
                String text = new String(in.readNBytes(256), StandardCharsets.ISO_8859_1);
                if (!text.startsWith("running") || System.nanoTime() - deadline >= 0) {
                    return text;
                }
            }
            LockSupport.parkNanos(1);
        }
    }

    private static long sum(Caller caller, long address, long count) throws IOException {
        if (count < 0 || count > IOV_MAX) {
            return 0;
        }
        byte[] list = new byte[(int) count * IOVEC_BYTES];
        try (RandomAccessFile memory = new RandomAccessFile("/proc/" + caller.pid() + "/mem", "r")) {
            memory.seek(address);
            memory.readFully(list);
        }
        ByteBuffer buffers = ByteBuffer.wrap(list).order(ByteOrder.nativeOrder());
        return IntStream.range(0, (int) count)
                .mapToLong(i -> buffers.getLong(i * IOVEC_BYTES + Long.BYTES))
                .sum();
    }

    private static long hex(String word) {
        return Long.parseUnsignedLong(word.substring(2), 16);
    }
}
