package io.metroon.namespace.extent;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.store.Table;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Packing changes where bytes are, and nothing that a user sees. */
@Tag(Effort.SCALED)
class PackingTest {
    private static final int MIB = 1 << 20;
    private static final FilePath FILE = Tester.path("/f");

    private final Tester tester = new Tester();
    private final StoredChunks store = new StoredChunks(tester, 1_000);

    private void write(long offset, byte[] bytes) {
        tester.must(Tester.write(
                FILE,
                offset,
                bytes.length > PackPlan.INLINE_BYTES_MAX
                        ? new Command.Data.Chunks(null, List.of(store.stored(bytes)))
                        : new Command.Data.Bytes(bytes)));
    }

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void packsThatRaceWithWrites_changeNoFileCopyOrSnapshot_andLeaveLittleWaste(long seed) throws IOException {
        Random random = new Random(seed);
        byte[] expected = bytes(random, 3 * MIB);
        Map<String, byte[]> frozen = new TreeMap<>();
        Deque<Command> planned = new ArrayDeque<>();
        tester.must(Tester.file("/f"));
        write(0, expected.clone());
        int step = 0;
        for (long written = 0; written < 10L * expected.length; step++) {
            byte[] data = bytes(random, 1 + random.nextInt(1 << (10 + random.nextInt(10))));
            int offset = random.nextInt(expected.length - data.length);
            if (random.nextInt(30) == 0) {
                Arrays.fill(data, (byte) 0);
                tester.must(Tester.write(FILE, offset, new Command.Data.Hole(data.length)));
            } else {
                write(offset, data);
            }
            System.arraycopy(data, 0, expected, offset, data.length);
            written += data.length;
            if (step % 150 == 149) {
                boolean copies = random.nextBoolean();
                tester.must(
                        copies
                                ? new Command.Copy(FILE, false, Tester.path("/" + step), false)
                                : Tester.take("/", "" + step));
                frozen.put(copies ? "/" + step : "/.snapshot/" + step + "/f", expected.clone());
            } else if (planned.isEmpty() && random.nextInt(20) == 0) {
                store.collect();
                planned.addAll(store.plan());
            } else if (!planned.isEmpty() && random.nextInt(8) == 0) {
                tester.must(planned.remove());
                store.requireBytes("/f", expected);
            }
        }
        planned.forEach(tester::must);
        store.settle();
        frozen.forEach(store::requireBytes);
        new Tester().load(tester.snapshot());

        for (String path : frozen.keySet()) {
            tester.must(
                    path.endsWith("f")
                            ? new Command.Snapshot(new SnapshotChange.Delete(
                                    FilePath.ROOT, Tester.path(path).parent().name()))
                            : Tester.delete(path));
        }
        store.settle();
        store.requireBytes("/f", expected);
        assertThat(store.storedBytes()).isLessThan(expected.length * 3L / 2);

        tester.must(Tester.delete("/f"));
        tester.stampMillis += 2_000;
        store.settle();
        assertThat(store.storedBytes() + tester.bytesIn(Table.SPACE)).isZero();
    }

    @Test
    void filesThatShareLeaves_mergeNoChunks_whichTheOtherWouldSplitAgain() throws IOException {
        Random random = new Random(1);
        tester.must(Tester.file("/f"));
        for (int at : List.of(0, MIB)) {
            write(at, bytes(random, MIB));
            write(at, bytes(random, MIB - 1_000));
        }
        for (int piece = 0; piece < 600; piece++) {
            write(2 * MIB + piece * 10_000L, bytes(random, 10));
        }
        tester.must(new Command.Copy(FILE, false, Tester.path("/copy"), false));
        write(9 * MIB, bytes(random, 10));

        assertThat(store.plan())
                .map(command -> (ContentChange.Pack) ((Command.Content) command).change())
                .map(pack ->
                        pack.runs().stream().filter(run -> run.chunk() != null).count())
                .contains(1L)
                .allMatch(oldChunks -> oldChunks <= 1);
    }

    @Test
    void smallAppends_leaveTheNamespace_unseenByReadersWatchersAndSnapshots() throws IOException {
        byte[] expected = bytes(new Random(1), 5 * MIB);
        tester.must(Tester.file("/f"));
        for (int at = 0; at < expected.length; at += MIB / 32) {
            write(at, Arrays.copyOfRange(expected, at, at + MIB / 32));
        }
        tester.must(Tester.take("/", "s"));
        Reply.Chunked open = (Reply.Chunked) tester.ask(new Query.GetContent(FILE));
        long revision = tester.namespace.revision();

        store.settle();

        assertThat(store.chunks()).hasSize(2);
        assertThat(tester.bytesIn(Table.PIECE)).isLessThan(300);
        assertThat(tester.stat("/f")).usingRecursiveComparison().isEqualTo(open.stat());
        assertThat(((Reply.Changes) tester.ask(new Query.GetChanges(FilePath.ROOT, revision))).revisions())
                .isEmpty();
        assertThat(((Reply.Extent) tester.ask(new Query.GetExtent(open.number(), 0, expected.length, revision)))
                        .pieces())
                .hasOnlyElementsOfType(Piece.Slice.class)
                .isNotEmpty();
        store.requireBytes("/f", expected);
        store.requireBytes("/.snapshot/s/f", expected);
    }

    @Test
    void twoFilesWithOneByteOfAChunk_bothLetItGo() throws IOException {
        tester.must(Tester.file("/f"));
        write(0, new byte[MIB]);
        tester.must(
                new Command.Copy(FILE, false, Tester.path("/g"), false),
                Tester.truncate(FILE, 1),
                Tester.truncate(Tester.path("/g"), 2));

        store.settle();

        assertThat(store.chunks()).extracting(Chunk::length).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aChunkThatASnapshotKeeps_isNotCopied_andHolesStayHoles() throws IOException {
        tester.must(Tester.file("/f"));
        write(0, new byte[MIB]);
        tester.must(Tester.take("/", "s"), Tester.write(FILE, 1, new Command.Data.Hole(MIB / 2)));

        store.settle();
        assertThat(store.chunks()).extracting(Chunk::length).containsExactly(MIB);

        tester.must(new Command.Snapshot(new SnapshotChange.Delete(FilePath.ROOT, Name.of("s"))));
        store.settle();
        assertThat(store.chunks()).extracting(Chunk::length).containsExactly(MIB / 2);
    }
}
