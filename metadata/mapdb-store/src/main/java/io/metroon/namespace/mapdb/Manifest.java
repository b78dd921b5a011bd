package io.metroon.namespace.mapdb;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.store.StateHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Names the runs of each state. Replaced in one step, so a crash leaves the old or the new states. Without it the runs
 * are useless, so it is kept twice. Integers are big-endian.
 *
 * <pre>
 * manifest = "METROONR" format(4)=4 files(4) file* states(4) state* crc
 * file     = nameLength(2) name slices(4) crc*      one for each MiB
 * state    = headLength(4) head noteLength(4) note runs(4) run*       newest run first
 * run      = parts(4) part*
 * part     = number(4) firstLength(4) first lastLength(4) last hasGarbage(1)
 *                                                   number: the place of a file in the list above, from 0
 * crc      = CRC32C(4), of everything before it or of a slice
 * </pre>
 *
 * The first state is the current one, the others are kept, newest first. In format 3 a run is one file, and only its number is stored.
 *
 * @param files of all states
 * @param states the current one first
 */
record Manifest(List<File> files, List<State> states) {
    static final String FILE = "manifest";
    static final String COPY = "manifest.copy";

    /** In the order in which they are written and read. */
    static final List<String> FILES = List.of(FILE, COPY);

    static final int FORMAT = 4;
    private static final int RELEASED_FORMAT = 3;

    private static final byte[] MAGIC = {'M', 'E', 'T', 'R', 'O', 'O', 'N', 'R'};

    /**
     * A file of a run.
     *
     * @param checksums of its slices
     */
    record File(String name, int[] checksums) {}

    /** A state, with the parts of each run. */
    record State(StateHeader head, byte[] note, List<List<Part>> newestFirst) {}

    /** A {@link io.metroon.namespace.run.Run.Part}, with its file's place in the list of files. */
    record Part(int file, byte[] first, byte[] last, boolean hasGarbage) {}

    /**
     * Reads one file; empty if it is missing or damaged.
     *
     * @throws UnknownFormatException if a newer release wrote it
     * @throws IOException if it exists and can't be opened
     */
    static Optional<Manifest> read(Path file) throws IOException {
        try {
            return decode(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (FileSystemException e) {
            throw e;
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** The manifest in these bytes, as {@link #read} returns it. */
    static Optional<Manifest> decode(byte[] bytes) {
        int end = bytes.length - 4;
        if (end < MAGIC.length + 4
                || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
                || ByteBuffer.wrap(bytes).getInt(end) != crc(bytes, end)) {
            return Optional.empty();
        }
        try {
            return Optional.of(decode(new ByteReader(bytes, MAGIC.length)));
        } catch (IndexOutOfBoundsException e) {
            return Optional.empty(); // it ends too early
        }
    }

    private static Manifest decode(ByteReader in) {
        int format = in.int32();
        if (format < RELEASED_FORMAT) {
            throw UnknownFormatException.unreleased("namespace store format " + format);
        }
        if (format != RELEASED_FORMAT) {
            UnknownFormatException.requireFormat("namespace store", format, FORMAT);
        }
        // Every key begins with the number of a table, which is below 0xff.
        Supplier<List<Part>> run = format == RELEASED_FORMAT
                ? () -> List.of(new Part(in.int32(), new byte[0], new byte[] {-1}, true))
                : () -> list(in, () -> new Part(in.int32(), in.bytes(), in.bytes(), in.bool()));
        return new Manifest(
                list(in, () -> new File(in.string(), numbers(in))),
                list(in, () -> new State(StateHeader.decode(in.bytes()), in.bytes(), list(in, run))));
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        for (int left = in.int32(); left > 0; left--) {
            elements.add(element.get());
        }
        return elements;
    }

    private static int[] numbers(ByteReader in) {
        IntStream.Builder numbers = IntStream.builder();
        for (int left = in.int32(); left > 0; left--) {
            numbers.add(in.int32());
        }
        return numbers.build().toArray();
    }

    /** Replaces these files of a directory, one after the other. Durable when it returns. */
    void write(Path directory, List<String> names) throws IOException {
        ByteWriter out = new ByteWriter(1 << 10).raw(MAGIC).int32(FORMAT).int32(files.size());
        for (File file : files) {
            out.string(file.name()).int32(file.checksums().length);
            Arrays.stream(file.checksums()).forEach(out::int32);
        }
        out.int32(states.size());
        for (State state : states) {
            out.bytes(state.head().encode()).bytes(state.note());
            out.int32(state.newestFirst().size());
            for (List<Part> run : state.newestFirst()) {
                out.int32(run.size());
                run.forEach(part -> out.int32(part.file())
                        .bytes(part.first())
                        .bytes(part.last())
                        .bool(part.hasGarbage()));
            }
        }
        byte[] body = out.toBytes();
        ByteBuffer bytes = ByteBuffer.allocate(body.length + 4).put(body).putInt(crc(body, body.length));
        Path fresh = directory.resolve(FILE + RunFile.UNFINISHED);
        sync(directory); // the names of new runs
        for (String name : names) {
            try (FileChannel channel = FileChannel.open(
                    fresh, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
                bytes.rewind();
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                channel.force(true);
            }
            Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        sync(directory);
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
