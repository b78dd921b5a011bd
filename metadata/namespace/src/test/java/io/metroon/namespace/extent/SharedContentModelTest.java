package io.metroon.namespace.extent;

import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.version.History;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Files share their content with copies, snapshots, versions and the trash, while writes, packs and housekeeping change it in place.
 * The model has the bytes of each file, now and in the past. To repeat one seed: {@code -Dnamespace.seed=N}.
 */
@Tag(Effort.SCALED)
class SharedContentModelTest {
    private static final int STEPS = 250;
    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Tester tester = new Tester().preparing();
    private final StoredChunks store = new StoredChunks(tester, Chunk.LIFE_MILLIS_MAX);
    private final History history = new History(tester, Caller.ROOT);
    private final Deque<Command> planned = new ArrayDeque<>();
    private final Map<String, Map<String, byte[]>> snapshots = new TreeMap<>();
    private final Map<Long, Map<String, byte[]>> moments = new TreeMap<>();
    private Map<String, byte[]> files = new TreeMap<>();
    private Random random = new Random(0);
    private boolean versioned;

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(2, 4, 40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyOwner_keepsItsBytes_andNoChunkOutlastsTheLast(long seed) throws IOException {
        random = new Random(seed);
        versioned = seed % 2 == 0;
        tester.must(Tester.directory("/v"));
        if (versioned) {
            tester.must(History.on("/v"));
        }
        for (int step = 0; step < STEPS; step++) {
            if (versioned) {
                moments.put(history.moment(), new TreeMap<>(files));
                // Writes within a minute would continue a version.
                tester.stampMillis += 60_000;
            }
            switch (random.nextInt(4)) {
                case 0 -> keepHouse();
                case 1 -> travel("s" + step);
                default -> change(pick(NAMES));
            }
            References.recount(tester.namespace.state().view());
            require("/v", files);
        }
        store.settle();
        require("/v", files);
        snapshots.forEach((name, kept) -> require("/v/.snapshot/" + name, kept));
        new Tester().load(tester.snapshot());

        List.copyOf(snapshots.keySet()).forEach(this::drop);
        if (versioned) {
            tester.must(History.turn("/v", VersionSettings.State.OFF));
        }
        tester.must(Tester.deleteAll("/v"), Tester.emptyTrash());
        tester.pass(Chunk.LIFE_MILLIS_MAX);
        store.settle();
        assertThat(tester.bytesIn(Table.CHUNK)).isZero();
    }

    private void require(String directory, Map<String, byte[]> expected) {
        assertThat(tester.names(directory)).isEqualTo(List.copyOf(expected.keySet()));
        expected.forEach((name, bytes) -> store.requireBytes(directory + "/" + name, bytes));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private byte[] bytes(int lengthMax) {
        byte[] bytes = new byte[1 + random.nextInt(lengthMax)];
        random.nextBytes(bytes);
        return bytes;
    }

    private void change(String name) {
        String file = "/v/" + name;
        byte[] before = files.getOrDefault(name, new byte[0]);
        String other = pick(NAMES.stream().filter(one -> !one.equals(name)).toList());
        switch (files.containsKey(name) ? random.nextInt(12) : 0) {
            case 0, 1 -> upload(name);
            case 2 -> {
                tester.must(new Command.Copy(path(file), false, path("/v/" + other), true));
                files.put(other, before);
            }
            case 3 -> {
                tester.must(Tester.rename(file, "/v/" + other, Command.RenameMode.OVERWRITE));
                files.put(other, files.remove(name));
            }
            case 4 -> {
                tester.must(Tester.delete(file));
                files.remove(name);
            }
            case 5 -> {
                int size = random.nextInt(before.length + 1_000);
                tester.must(Tester.truncate(path(file), size));
                files.put(name, Arrays.copyOf(before, size));
            }
            default -> write(name, before);
        }
    }

    /** In several extents, so that the first write leaves spans. */
    private void upload(String name) {
        UploadId upload = null;
        byte[] all = {};
        for (int extents = 1 + random.nextInt(40); extents > 0; extents--) {
            byte[] part = bytes(20_000);
            upload = ((Reply.Staged) tester.run(new Command.StageChunks(upload, List.of(store.stored(part))))).upload();
            all = overlaid(all, all.length, part);
        }
        tester.must(new Command.PutChunks(path("/v/" + name), upload, List.of(), Attributes.NONE, Condition.NONE));
        files.put(name, all);
    }

    private void write(String name, byte[] before) {
        int offset = random.nextInt(before.length + 1);
        byte[] bytes = bytes(random.nextBoolean() ? 100 : 60_000);
        Command.Data data = switch (random.nextInt(5)) {
            case 0 -> {
                Arrays.fill(bytes, (byte) 0);
                yield new Command.Data.Hole(bytes.length);
            }
            case 1 -> new Command.Data.Chunks(null, List.of(store.stored(bytes)));
            default -> new Command.Data.Bytes(bytes);
        };
        tester.must(Tester.write(path("/v/" + name), offset, data));
        byte[] after = overlaid(before, offset, bytes);
        files.put(name, data instanceof Command.Data.Hole ? Arrays.copyOf(after, before.length) : after);
    }

    private static byte[] overlaid(byte[] before, int offset, byte[] bytes) {
        byte[] after = Arrays.copyOf(before, Math.max(before.length, offset + bytes.length));
        System.arraycopy(bytes, 0, after, offset, bytes.length);
        return after;
    }

    /** Keeps the present, or brings a past back. */
    private void travel(String newName) {
        if (versioned && random.nextInt(3) == 0) {
            long moment = pick(List.copyOf(moments.keySet()));
            assertThat(history.restore("/v", moment).skipped()).isZero();
            files = new TreeMap<>(moments.get(moment));
        } else if (snapshots.size() > 3) {
            drop(pick(List.copyOf(snapshots.keySet())));
        } else if (snapshots.isEmpty() || random.nextBoolean()) {
            tester.must(Tester.take("/v", newName));
            snapshots.put(newName, new TreeMap<>(files));
        } else {
            String name = pick(List.copyOf(snapshots.keySet()));
            tester.must(new Command.Snapshot(new SnapshotChange.Rollback(path("/v"), Name.of(name), Name.of(newName))));
            snapshots.put(newName, files);
            files = new TreeMap<>(snapshots.get(name));
        }
    }

    private void drop(String name) {
        require("/v/.snapshot/" + name, Objects.requireNonNull(snapshots.remove(name)));
        tester.must(new Command.Snapshot(new SnapshotChange.Delete(path("/v"), Name.of(name))));
    }

    /** Other commands come between the plan of a pack and its entry. */
    private void keepHouse() throws IOException {
        if (random.nextInt(3) == 0) {
            tester.must(new Command.Reclaim(1 + random.nextInt(20), 0, true));
        } else if (planned.isEmpty()) {
            store.collect();
            planned.addAll(store.plan());
        } else {
            for (int some = 1 + random.nextInt(planned.size()); some > 0; some--) {
                tester.must(planned.remove());
            }
        }
    }
}
