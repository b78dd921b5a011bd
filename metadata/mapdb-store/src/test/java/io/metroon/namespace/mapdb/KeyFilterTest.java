package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.mapdb.Store;

class KeyFilterTest {
    private static final int KEYS = 140_000;

    private final List<byte[]> keys =
            IntStream.range(0, KEYS).mapToObj(number -> key(2 * number)).toList();
    private FileChannel channel;
    private Store store;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("1.run"));
        channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        store = DBMaker.volumeDB(
                        new BufferedVolume(file, channel, BufferedVolume.Writes.ORDINARY, full -> false), false)
                .make()
                .getStore();
    }

    @AfterEach
    void close() throws IOException {
        channel.close();
    }

    /** Ascending keys of 4 to 53 bytes. */
    private static byte[] key(int number) {
        byte[] key = new byte[Integer.BYTES + number % 50];
        new SplittableRandom(number).nextBytes(key);
        ByteBuffer.wrap(key).putInt(number);
        return key;
    }

    /** The filter of ascending keys as the second release wrote it. */
    static byte[] released(List<byte[]> keys) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        List<List<byte[]>> parts = Lists.partition(keys, 1 << 16);
        out.writeInt(parts.size());
        for (List<byte[]> part : parts) {
            BloomFilter<byte[]> filter = BloomFilter.create(Funnels.byteArrayFunnel(), 1 << 16, 0.01);
            part.forEach(filter::put);
            out.writeInt(part.get(0).length);
            out.write(part.get(0));
            filter.writeTo(out);
        }
        return bytes.toByteArray();
    }

    private BlockedKeyFilter write(List<byte[]> some) {
        return BlockedKeyFilter.write(
                store, some.stream().mapToLong(key -> KeyHash.of(key).first()), some.size());
    }

    @Test
    void aFilter_hasEveryKey_andFewOthers() {
        requireEveryKeyAndFewOthers(write(keys));
    }

    @Test
    void soHasThatOfAnEarlierRelease() throws IOException {
        requireEveryKeyAndFewOthers(HeapKeyFilter.decode(released(keys)));
    }

    @Test
    void aFlippedBit_isDamage_andNoAbsentKey() {
        BlockedKeyFilter filter = write(List.of(key(0)));
        byte[] whole = Objects.requireNonNull(store.get(filter.firstRecord(), Serializer.BYTE_ARRAY_NOSIZE));
        for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            byte[] damaged = whole.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            store.update(filter.firstRecord(), damaged, Serializer.BYTE_ARRAY_NOSIZE);
            assertThatThrownBy(() -> filter.mayContain(key(0), KeyHash.of(key(0))))
                    .hasMessageContaining("wrong checksum");
        }
    }

    private static void requireEveryKeyAndFewOthers(KeyFilter read) {
        int[] found = new int[2];
        for (int number = 0; number < 2 * KEYS; number++) {
            byte[] key = key(number);
            found[number % 2] += read.mayContain(key, KeyHash.of(key)) ? 1 : 0;
        }

        assertThat(found[0]).isEqualTo(KEYS);
        assertThat(found[1]).isLessThan(KEYS / 50);
    }
}
