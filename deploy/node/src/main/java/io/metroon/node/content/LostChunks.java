package io.metroon.node.content;

import io.metroon.namespace.model.Chunk;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.disk.SmallFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunks of which members have said that they have no copy. A member gets no copy by being down, so its word outlives restarts and
 * epochs. Members are named by their store ids, since one with a new directory may bring a copy.
 *
 * <p>Each part has a file {@code ab}: a line with those members, then the sorted keys of the chunks. A file that is damaged or gone
 * matches nothing, and the members are asked again. Thread-safe. Blocks.
 */
final class LostChunks {
    private static final Logger LOG = LoggerFactory.getLogger(LostChunks.class);
    private static final int KEY_BYTES = Chunk.HASH_BYTES + Long.BYTES;
    private static final int LINE_BYTES_MAX = 16 << 10;

    private final Path directory;

    /** By part, the first line of its file. */
    private final Map<Integer, String> lines = new ConcurrentHashMap<>();

    LostChunks(Path directory) {
        this.directory = directory;
        for (int part = 0; part < Backlog.PARTS; part++) {
            if (file(part).toFile().exists()) {
                load(part);
            }
        }
    }

    private static String name(int part) {
        return HexFormat.of().toHexDigits((byte) part);
    }

    private Path file(int part) {
        return directory.resolve(name(part));
    }

    private void load(int part) {
        try (InputStream in = Files.newInputStream(file(part))) {
            String start = new String(in.readNBytes(LINE_BYTES_MAX), StandardCharsets.ISO_8859_1);
            lines.put(part, start.substring(0, start.indexOf('\n') + 1));
        } catch (IOException e) {
            LOG.warn("{} can't be read: {}", file(part), e.toString());
        }
    }

    /** The members that have none of the recorded chunks of a part. */
    Set<String> deniers(int part) {
        return Set.copyOf(List.of(lines.getOrDefault(part, "").strip().split(" ", -1)));
    }

    /** Whether a chunk is recorded, with the word of each of these members. */
    boolean isDeniedBy(Chunk chunk, Set<String> stores) {
        int part = chunk.hash()[0] & 0xFF;
        if (!lines.containsKey(part)) {
            return false;
        }
        synchronized (this) {
            return deniers(part).containsAll(stores) && search(part, chunk.key());
        }
    }

    boolean contains(Chunk chunk) {
        return isDeniedBy(chunk, Set.of());
    }

    private boolean search(int part, byte[] key) {
        int start = lines.getOrDefault(part, "").length();
        try (RandomAccessFile keys = new RandomAccessFile(file(part).toFile(), "r")) {
            byte[] found = new byte[KEY_BYTES];
            for (long low = 0, high = (keys.length() - start) / KEY_BYTES; low < high; ) {
                long middle = (low + high) / 2;
                keys.seek(start + middle * KEY_BYTES);
                keys.readFully(found);
                int order = Arrays.compareUnsigned(found, key);
                if (order == 0) {
                    return true;
                }
                low = order < 0 ? middle + 1 : low;
                high = order < 0 ? high : middle;
            }
            return false;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Replaces the record of a part. After a failure it has none. */
    synchronized void record(int part, Set<String> deniers, List<Chunk> chunks) throws IOException {
        if (chunks.isEmpty()) {
            if (lines.remove(part) != null) {
                Files.deleteIfExists(file(part));
            }
            return;
        }
        String line = String.join(" ", new TreeSet<>(deniers)) + '\n';
        ByteBuffer bytes = ByteBuffer.allocate(line.length() + chunks.size() * KEY_BYTES)
                .put(line.getBytes(StandardCharsets.ISO_8859_1));
        chunks.stream().map(Chunk::key).sorted(Arrays::compareUnsigned).forEach(bytes::put);
        try {
            if (!lines.containsKey(part)
                    || file(part).toFile().length() != bytes.capacity()
                    || !Arrays.equals(Files.readAllBytes(file(part)), bytes.array())) {
                SmallFile.replace(new RealDisk(Files.createDirectories(directory)), "", name(part), bytes.array());
            }
            lines.put(part, line);
        } catch (IOException e) {
            lines.remove(part);
            throw e;
        }
    }
}
