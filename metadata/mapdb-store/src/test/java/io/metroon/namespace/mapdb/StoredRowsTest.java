package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.DamagedStoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;

class StoredRowsTest {
    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

    /** Mostly zeros, so that keys share beginnings and are prefixes of each other. */
    private byte[] key(int bytesMax) {
        byte[] key = new byte[random.nextInt(bytesMax)];
        for (int at = 0; at < key.length; at++) {
            key[at] = (byte) (random.nextInt(8) == 0 ? random.nextInt() : 0);
        }
        return key;
    }

    private void fill(int rows, int keyBytes, int valueBytes) {
        while (model.size() < rows) {
            byte[] value = new byte[random.nextInt(8) == 0 ? 0 : random.nextInt(valueBytes)];
            Arrays.fill(value, (byte) (1 + random.nextInt(255)));
            model.put(key(keyBytes), value);
        }
    }

    private void requireLikeTheModel(RunFile run, int keyBytes) {
        model.forEach((key, value) -> assertThat(run.get(key)).isEqualTo(value));
        requireScan(run, new byte[0], Integer.MAX_VALUE);
        for (int probe = 0; probe < 300; probe++) {
            byte[] key = probe == 0 ? new byte[] {-1, -1, -1, -1} : key(keyBytes);
            assertThat(run.get(key)).isEqualTo(model.get(key));
            requireScan(run, key, 5);
        }
        run.close();
    }

    private void requireScan(RunFile run, byte[] from, int rowsMax) {
        Iterator<Row> rows = run.scan(from);
        Iterator<Map.Entry<byte[], byte[]>> expected =
                model.tailMap(from).entrySet().iterator();
        for (int count = 0; count < rowsMax && expected.hasNext(); count++) {
            Map.Entry<byte[], byte[]> entry = expected.next();
            Row row = rows.next();
            assertThat(row.key()).isEqualTo(entry.getKey());
            assertThat(row.value()).isEqualTo(entry.getValue());
        }
        assertThat(rows.hasNext()).isEqualTo(expected.hasNext());
    }

    @ParameterizedTest(name = "{0} rows, keys of up to {1} bytes, values of up to {2}")
    @CsvSource({"0,9,9", "1,9,9", "20000,30,200", "200,9000,50", "40,30,200000"})
    void aRun_answersLikeASortedMap(int rows, int keyBytes, int valueBytes) throws IOException {
        fill(rows, keyBytes, valueBytes);
        Iterator<Row> sorted = model.entrySet().stream()
                .map(entry -> new Row(entry.getKey(), entry.getValue()))
                .iterator();

        requireLikeTheModel(
                RunFile.write(
                        directory.resolve("1.run"),
                        sorted,
                        BufferedVolume.Writes.ORDINARY,
                        full -> false,
                        new ReadCache(),
                        damage -> {}),
                keyBytes);
    }

    @Test
    void aRunOfAnEarlierRelease_answersTheSame() throws IOException {
        fill(2_000, 30, 2_000);
        Path file = directory.resolve("1.run");
        try (DB db = DBMaker.fileDB(file.toFile()).fileMmapEnable().make()) {

            DB.TreeMapSink<byte[], byte[]> sink = db.treeMap("rows", Serializer.BYTE_ARRAY, Serializer.BYTE_ARRAY)
                    .createFromSink();
            model.forEach((key, value) -> {
                sink.put(key, value.length <= 1_024 ? value : reference(db, value));
            });
            sink.create();
            db.atomicVar("filter", Serializer.BYTE_ARRAY)
                    .create()
                    .set(KeyFilterTest.released(List.copyOf(model.keySet())));
        }

        requireLikeTheModel(RunFile.existing(file, CheckedVolume.checksums(file), new ReadCache(), damage -> {}), 30);

        // Its blocks have no checksums, yet a bit that flips after the first read is found.
        RunFile read = RunFile.existing(file, CheckedVolume.checksums(file), new ReadCache(), damage -> {});
        read.scan(new byte[0]).forEachRemaining(row -> {});
        byte[] large = model.values().stream()
                .filter(value -> value.length > 1_024)
                .findFirst()
                .orElseThrow();
        DamageTest.flip(file, large);
        assertThatThrownBy(() -> read.scan(new byte[0]).forEachRemaining(row -> {}))
                .isInstanceOf(DamagedStoreException.class);
    }

    private static byte[] reference(DB db, byte[] value) {
        return ByteBuffer.allocate(9)
                .putLong(1, db.getStore().put(value, Serializer.BYTE_ARRAY))
                .array();
    }
}
