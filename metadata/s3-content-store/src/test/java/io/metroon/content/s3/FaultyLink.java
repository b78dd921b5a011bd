package io.metroon.content.s3;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A proxy on loopback before an S3 server. It counts requests and bytes, and can delay, narrow, refuse and cut off. Thread-safe. */
public final class FaultyLink implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");
    private static final int END_OF_HEAD = 0x0d0a0d0a;

    /** The first line of each request. */
    public final Queue<String> requests = new ConcurrentLinkedQueue<>();

    public final AtomicLong uploadedBytes = new AtomicLong();
    /** So many large responses end in the middle. */
    public final AtomicInteger cuts = new AtomicInteger();

    public volatile long delayMillis;
    /** Of all connections together. */
    public volatile long bytesPerSecond = Long.MAX_VALUE;
    /** The first lines that get 503. */
    public volatile Predicate<String> refused = line -> false;

    /** For the head of a request, a status and a code such as {@code 403 AccessDenied}; empty to pass it on. */
    public volatile UnaryOperator<String> error = head -> "";

    private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());

    private final AtomicLong freeNanos = new AtomicLong(System.nanoTime());

    public FaultyLink(int serverPort) throws IOException {
        inBackground(() -> {
            while (true) {
                Socket client = listener.accept();
                inBackground(() -> passRequests(client, serverPort));
            }
        });
    }

    public String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** The requests with a method that concern a chunk. */
    public long ofChunks(String method) {
        return requests.stream()
                .filter(line -> line.matches(method + " [^?]*/\\p{XDigit}{64}-.*"))
                .count();
    }

    private void passRequests(Socket client, int serverPort) throws IOException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            inBackground(() -> {
                try (client) {
                    pass(server.getInputStream(), client.getOutputStream(), Long.MAX_VALUE);
                }
            });
            DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            while (true) {
                String head = head(in);
                String line = head.lines().findFirst().orElseThrow();
                Matcher length = LENGTH.matcher(head);
                long bytes = length.find() ? Long.parseLong(length.group(1)) : 0;
                requests.add(line);
                uploadedBytes.addAndGet(bytes);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(delayMillis));
                String answer = error.apply(head);
                if (!answer.isEmpty()) {
                    in.skipNBytes(bytes);
                    String code = answer.substring(4);
                    String body = "<Error><Code>" + code + "</Code><Message>" + code + "</Message></Error>";
                    client.getOutputStream()
                            .write(("HTTP/1.1 " + answer + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                                    .getBytes(StandardCharsets.ISO_8859_1));
                } else if (refused.test(line)) {
                    in.skipNBytes(bytes);
                    client.getOutputStream()
                            .write("HTTP/1.1 503 Unavailable\r\nContent-Length: 0\r\n\r\n"
                                    .getBytes(StandardCharsets.ISO_8859_1));
                } else {
                    server.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
                    pass(in, server.getOutputStream(), bytes);
                }
            }
        }
    }

    private static String head(DataInputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        for (int last = 0; last != END_OF_HEAD; ) {
            int next = in.readUnsignedByte();
            head.append((char) next);
            last = last << 8 | next;
        }
        return head.toString();
    }

    private void pass(InputStream in, OutputStream out, long bytes) throws IOException {
        byte[] buffer = new byte[64 << 10];
        for (long left = bytes; left > 0; ) {
            int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (read < 0) {
                throw new EOFException();
            }
            long nanos = TimeUnit.SECONDS.toNanos(read) / bytesPerSecond;
            LockSupport.parkNanos(
                    freeNanos.updateAndGet(free -> Math.max(free, System.nanoTime()) + nanos) - System.nanoTime());
            out.write(buffer, 0, read);
            left -= read;
            if (read > 4_096 && cuts.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
                throw new EOFException();
            }
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // That is how each of these threads ends.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
