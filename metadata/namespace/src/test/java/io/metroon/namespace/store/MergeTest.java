package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What merges write and leave on the disk. */
class MergeTest {
    private static final int FILE_BYTES = 16_000;

    private final Disk disk = new Disk();
    private final NamespaceStore store = new NamespaceStore(disk, Runnable::run, 2 * FILE_BYTES);
    private long revision;

    private static final class Disk implements RunFiles {
        final Set<SortedRows> files = Collections.newSetFromMap(new IdentityHashMap<>());
        Consumer<Saved> onCommit = states -> {};
        BooleanSupplier failsMerge = () -> false;
        List<SortedRows> committed = List.of();
        boolean lostFile;
        long contentRows;
        long bytesMax;

        @Override
        public Saved saved() {
            return Saved.NOTHING;
        }

        @Override
        public long fileBytes() {
            return FILE_BYTES;
        }

        @Override
        public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) throws IOException {
            if (!awaitsRoom.getAsBoolean() && failsMerge.getAsBoolean()) {
                throw new IOException("the disk is nearly full");
            }
            SortedRows file = new MemoryRunFiles().write(rows, awaitsRoom);
            file.scan(new byte[0]).forEachRemaining(row -> contentRows += Table.CONTENT.hasPlace(row.key()) ? 1 : 0);
            files.add(file);
            bytesMax = Math.max(bytesMax, bytes());
            return file;
        }

        @Override
        public void commit(Saved states) {
            List<SortedRows> listed = Stream.concat(Stream.of(states.current()), states.kept().stream())
                    .flatMap(state -> state.newestFirst().stream())
                    .flatMap(run -> run.parts().stream())
                    .map(Run.Part::file)
                    .toList();
            lostFile |= !files.containsAll(listed);
            committed.forEach(files::remove);
            files.addAll(listed);
            committed = listed;
            onCommit.accept(states);
        }

        @Override
        public void discard(SortedRows file) {
            files.remove(file);
        }

        @Override
        public void close() {}

        long bytes() {
            return files.stream().mapToLong(SortedRows::bytes).sum();
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static byte[] value(int number, int bytes) {
        return ByteBuffer.allocate(bytes).putInt(number).array();
    }

    private void publish() {
        store.publish(new StateHeader(++revision, 0, StateHeader.EMPTY.counters(), Digest.ZERO));
    }

    private void createFiles(int count) {
        for (int file = 0; file < count; file++) {
            store.put(Table.DENTRY, key(Integer.reverse(file)), value(file, 10));
            store.put(Table.CONTENT, key(file), value(file, 1_000));
            store.put(Table.USAGE, key(0), value(file, 10));
            publish();
        }
    }

    @Test
    void contentThatDoesNotChange_isWrittenOnce() {
        createFiles(5_000);

        assertThat(disk.contentRows).isBetween(4_900L, 5_000L);
        assertThat(store.saved().newestFirst()).hasSizeLessThan(6);
    }

    @Test
    void theSpaceOfRemovedRows_isFreedInRoomForAFewFiles() {
        createFiles(2_000);
        disk.failsMerge = () -> true;
        for (int file = 0; file < 2_000; file += 2) {
            store.remove(Table.CONTENT, key(file));
        }
        publish();
        disk.failsMerge = () -> false;
        long before = disk.bytes();
        disk.bytesMax = 0;

        int rounds = 1;
        while (!store.compact(4 * FILE_BYTES) && rounds < 200) {
            rounds++;
        }

        assertThat(rounds).isBetween(2, 199);
        assertThat(disk.bytesMax).isLessThan(before + before / 10);
        assertThat(disk.bytes()).isLessThan(before * 3 / 4);
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 6));
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void everyCommit_hasTheRowsOfItsStates_alsoIfMergesFailHalfway(long seed) {
        Random random = new Random(seed);
        Map<Integer, Integer> model = new TreeMap<>();
        Map<Long, Map<Integer, Integer>> models = new HashMap<>();
        // Merges run where an exception would only end them.
        List<Long> wrong = new ArrayList<>();
        disk.failsMerge = () -> random.nextInt(8) == 0;
        disk.onCommit = states -> Stream.concat(Stream.of(states.current()), states.kept().stream())
                .filter(state -> !has(state.state().view(), models.getOrDefault(state.revision(), Map.of())))
                .forEach(state -> wrong.add(state.revision()));

        for (int round = 0; round < 150; round++) {
            int from = random.nextInt(1_000);
            boolean removes = random.nextInt(3) == 0;
            for (int number = from; number < from + 100; number += 1 + random.nextInt(3)) {
                if (removes) {
                    store.remove(Table.CONTENT, key(number));
                    model.remove(number);
                } else {
                    store.put(Table.CONTENT, key(number), value(round, 400));
                    model.put(number, round);
                }
            }
            models.put(revision + 1, Map.copyOf(model));
            publish();
            if (random.nextInt(10) == 0) {
                store.keep().join();
                store.retain(kept -> kept > revision - 20);
            }
        }

        assertThat(wrong).isEmpty();
        assertThat(disk.lostFile).isFalse();
        assertThat(has(store, model)).isTrue();
        assertThat(disk.files).as("no file is left behind").hasSameElementsAs(disk.committed);
    }

    private static boolean has(View view, Map<Integer, Integer> model) {
        Map<Integer, Integer> scanned = new HashMap<>();
        view.scan(Table.CONTENT, new byte[0])
                .forEachRemaining(row -> scanned.put(
                        ByteBuffer.wrap(row.key()).getInt(),
                        ByteBuffer.wrap(row.value()).getInt()));
        return scanned.equals(model)
                && IntStream.range(0, 1_100).allMatch(number -> {
                    byte[] value = view.get(Table.CONTENT, key(number));
                    return Objects.equals(
                            value == null ? null : ByteBuffer.wrap(value).getInt(), model.get(number));
                });
    }
}
