package io.metroon.namespace.extent;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.truncate;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Checks;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Content that changes in place. */
class WriteTest {
    private static final FilePath FILE = path("/f");

    private final Tester tester = new Tester();

    private Command.Data chunks(long seed, int count, int length) {
        return new Command.Data.Chunks(
                null,
                LongStream.range(0, count)
                        .mapToObj(i -> Tester.chunk(seed + i, length, tester.stampMillis + 1_000))
                        .toList());
    }

    private static Command.Data bytes(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 'x');
        return new Command.Data.Bytes(bytes);
    }

    private void requireNothingLeft() {
        tester.pass(Command.Reclaim.RETENTION_MILLIS);
        tester.pass(Command.Reclaim.RETENTION_MILLIS);
        assertThat(Stream.of(Table.PIECE, Table.SPAN, Table.EXTENT, Table.CHUNK, Table.SHARED, Table.DOOMED)
                        .filter(table -> tester.bytesIn(table) > 0))
                .isEmpty();
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 3, 12));
    }

    /** The file grows to three levels of nodes, which snapshots and copies share. */
    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void randomWrites_giveTheBytesOfAnArray_andLeaveSnapshotsAndCopiesAlone(long seed) throws IOException {
        Random random = new Random(seed);
        Map<String, byte[]> frozen = new TreeMap<>();
        byte[] expected = new byte[0];
        tester.must(file("/f"));
        for (int step = 0; step < 2_000; step++) {
            int offset = random.nextInt(4 << 20);
            byte[] data = new byte[1 + random.nextInt(1 << random.nextInt(17))];
            int kind = random.nextInt(400);
            if (kind == 0) {
                tester.must(truncate(FILE, offset));
                expected = Arrays.copyOf(expected, offset);
            } else if (kind < 12) {
                int length = random.nextInt(kind == 1 ? 1 << 20 : 30_000);
                tester.must(write(FILE, offset, new Command.Data.Hole(length)));
                Arrays.fill(
                        expected, Math.min(offset, expected.length), Math.min(offset + length, expected.length), (byte)
                                0);
            } else {
                random.nextBytes(data);
                Chunk chunk = Tester.chunk(step, data.length, tester.stampMillis + 1_000);
                data = kind < 100 ? Tester.bytesOf(chunk) : data;
                tester.must(write(
                        FILE,
                        offset,
                        kind < 100 ? new Command.Data.Chunks(null, List.of(chunk)) : new Command.Data.Bytes(data)));
                expected = offset + data.length > expected.length
                        ? Arrays.copyOf(expected, offset + data.length)
                        : expected;
                System.arraycopy(data, 0, expected, offset, data.length);
            }
            if (step % 250 == 249) {
                tester.must(
                        step % 500 == 499
                                ? take("/", "s" + step)
                                : new Command.Copy(FILE, false, path("/c" + step), false));
                frozen.put(step % 500 == 499 ? "/.snapshot/s" + step + "/f" : "/c" + step, expected.clone());
                tester.pass(Command.Reclaim.RETENTION_MILLIS);
            }
        }
        new Tester().load(tester.snapshot());
        frozen.put("/f", expected);
        frozen.forEach((path, bytes) -> {
            assertThat(Arrays.mismatch(tester.range(path), bytes)).as(path).isEqualTo(-1);
            tester.must(
                    path.startsWith("/.")
                            ? new Command.Snapshot(new SnapshotChange.Delete(
                                    FilePath.ROOT, path(path).parent().name()))
                            : delete(path));
            tester.pass(Command.Reclaim.RETENTION_MILLIS);
        });
        requireNothingLeft();
    }

    @Test
    @Tag("full")
    void smallAppends_takeTheirOwnSize() {
        tester.must(file("/f"));
        for (int i = 0; i < 10_000; i++) {
            tester.must(write(FILE, Command.Write.APPEND, bytes(25)));
        }

        assertThat(tester.range("/f")).hasSize(250_000).containsOnly('x');
        assertThat(tester.bytesIn(Table.PIECE)).isBetween(250_000L, 255_000L);
        assertThat(tester.held()).isEmpty();
    }

    @Test
    void anEmptyFileThatIsExtended_readsAsZeros_andTakesNoSpace() {
        Stat stat =
                tester.must(file("/f"), truncate(FILE, 100), truncate(FILE, 1L << 50), write("/f", 1L << 49, "middle"));

        Reply.Range range = (Reply.Range) tester.ask(new Query.GetRange(FILE, 100, Long.MAX_VALUE));
        assertThat(range.extent().pieces()).extracting(Piece::start).containsExactly(1L << 49);
        assertThat(range.extent().end()).isEqualTo(1L << 50);
        assertThat(stat.size() - stat.holeBytes()).isEqualTo(106);
    }

    /** With a hundred times the pieces, and also as the first change since a snapshot. */
    @Test
    @Tag("full")
    @Tag("budgets")
    void aWriteAndATruncation_costAboutTheSame_inAFileOfAnySize() {
        for (int commands : new int[] {4, 400}) {
            FilePath file = path("/f" + commands);
            tester.must(file(file.toString()));
            for (int i = 0; i < commands; i++) {
                tester.must(write(file, Command.Write.APPEND, chunks(256L * i, 256, 4 << 20)));
            }
            for (Command command : List.of(write(file, 1L << 30, bytes(4096)), truncate(file, 5 << 20))) {
                tester.must(take("/", "s" + tester.namespace.revision()), command);
                assertThat(tester.spent().bytes()).isLessThan(64 << 10);
                assertThat(tester.spent().rows()).isLessThan(1_500);
            }
        }
    }

    @Test
    void aStagedUpload_isWrittenAtItsOffset() {
        Chunk first = Tester.chunk(1, 100, tester.stampMillis + 1_000);
        Chunk second = Tester.chunk(2, 50, tester.stampMillis + 1_000);
        tester.must(content("/f", "head"));
        UploadId upload = ((Reply.Staged) tester.run(new Command.StageChunks(null, List.of(first)))).upload();
        tester.must(write(FILE, Command.Write.APPEND, new Command.Data.Chunks(upload, List.of(second))));
        tester.pass(Command.Reclaim.RETENTION_MILLIS);

        assertThat(tester.range("/f"))
                .hasSize(154)
                .startsWith(Tester.bytes("head"))
                .containsSequence(Tester.bytesOf(first))
                .endsWith(Tester.bytesOf(second));
        tester.must(delete("/f"));
        requireNothingLeft();
    }

    @Test
    void aRunningRead_keepsItsBytes_whateverOthersRead_untilTheirChunksAreFreed() {
        tester.must(file("/f"), write(FILE, 0, chunks(1, 1, 1_000)));
        RevisionedReply opened = tester.namespace.query(new Query.GetContent(FILE));
        Reply.Chunked file = (Reply.Chunked) opened.reply();
        Query rest = new Query.GetExtent(file.number(), 0, 1_000, opened.revision(), file.pin());
        tester.must(file("/other"));
        for (int i = 0; i < 1_100; i++) {
            tester.must(write("/other", 1 << 20, "x"));
            tester.ask(new Query.At(Query.At.NOW, new Query.GetContent(path("/other"))));
        }
        assertThat(tester.ask(rest)).isInstanceOf(Reply.Extent.class);
        byte[] before = tester.range("/f");
        tester.must(write(FILE, 0, bytes(1_000)));
        tester.pass(Command.Reclaim.RETENTION_MILLIS - 1);

        byte[] read = new byte[1_000];
        tester.copy((Reply.Extent) tester.ask(rest), read);
        assertThat(read).isEqualTo(before);
        tester.pass(1);
        assertThat(tester.refused(rest).code()).isEqualTo(ErrorCode.ESTALE);
    }

    @Test
    void aReadWhoseStateIsNoLongerPinned_isRefusedAndNotMixed() throws IOException {
        tester.must(file("/f"), write(FILE, 0, chunks(1, 1, 1_000)));
        RevisionedReply opened = tester.namespace.query(new Query.GetContent(FILE));
        Reply.Chunked file = (Reply.Chunked) opened.reply();
        Query rest = new Query.GetExtent(file.number(), 0, 1_000, opened.revision(), file.pin());
        tester.load(tester.snapshot());

        assertThat(tester.ask(rest)).isInstanceOf(Reply.Extent.class);
        tester.must(write("/f", 0, "x"));
        assertThat(tester.refused(rest).code()).isEqualTo(ErrorCode.ESTALE);
    }

    @Test
    void aReadAtTheRevisionOfASnapshot_findsItsPieces() {
        tester.must(file("/f"), write("/f", 1 << 20, "then"), take("/", "s"));
        long then = ((Reply.Snapshots) tester.ask(new Query.GetSnapshots(FilePath.ROOT)))
                .snapshots()
                .get(0)
                .revision();
        tester.must(write("/f", 1 << 20, "now!"));

        Reply.Range range = (Reply.Range) tester.ask(new Query.At(then, new Query.GetRange(FILE, 1 << 20, 9)));
        assertThat(((Piece.Bytes) range.extent().pieces().get(0)).bytes()).isEqualTo(Tester.bytes("then"));
    }

    @Test
    void badWrites_areRefusedByName() {
        tester.must(
                file("/f"),
                Tester.directory("/d"),
                Tester.create("/absent", EntryType.FILE, truncate(FILE, 9).attributes()));

        assertThat(Stream.of(
                                write("/none", 0, "x"),
                                write("/d", 0, "x"),
                                write("/absent", 0, "x"),
                                write("/f", -2, "x"),
                                write(FILE, 0, new Command.Data.Hole(-1)),
                                write(FILE, 0, bytes((64 << 10) + 1)),
                                write("/f", Checks.SIZE_MAX, "x"),
                                write("/f", Long.MAX_VALUE, "x"),
                                Tester.by("ada", write("/f", 0, "x")))
                        .map(command -> tester.refused(command).code().name()))
                .containsExactly(
                        "ENOENT", "EISDIR", "ENODATA", "EINVAL", "EINVAL", "EFBIG", "EFBIG", "EFBIG", "EACCES");
    }

    /** Uploads the file in extents, with so many chunks of 10 bytes in each. */
    private void upload(int... extents) {
        UploadId upload = null;
        long seed = 0;
        for (int count : extents) {
            List<Chunk> chunks = ((Command.Data.Chunks) chunks(seed, count, 10)).chunks();
            upload = ((Reply.Staged) tester.run(new Command.StageChunks(upload, chunks))).upload();
            seed += count;
        }
        tester.must(new Command.PutChunks(FILE, upload, List.of(), Attributes.NONE, Condition.NONE));
    }

    @Test
    @Tag("full")
    void theFirstAppendToAMillionChunks_touchesOneExtent() {
        upload(IntStream.generate(() -> Extents.CHUNKS_MAX).limit(4_000).toArray());

        assertThat(tester.must(write("/f", Command.Write.APPEND, "x")).size()).isEqualTo(10_240_001);
        assertThat(tester.spent().rows()).isLessThan(5_000);
        assertThat(tester.spent().bytes()).isLessThan(64 << 10);
    }

    @Test
    void truncatingAnUploadedFile_freesTheChunksBehindItsEnd() {
        upload(IntStream.generate(() -> 5).limit(100).toArray());
        tester.must(truncate(FILE, 1_230));
        tester.reclaim();
        tester.pass(Command.Reclaim.RETENTION_MILLIS);

        assertThat(tester.held()).hasSize(123);
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void writesIntoAnUploadedFile_meetSnapshotsCopiesAndHousekeeping(long seed) throws IOException {
        Random random = new Random(seed);
        upload(random.ints(300, 0, 100)
                .map(draw -> draw == 0 ? 256 : 1 + draw % 3)
                .toArray());
        byte[] expected = tester.range(FILE);
        Map<String, byte[]> frozen = new TreeMap<>();
        for (int step = 0; step < 30; step++) {
            if (step == 5 || random.nextInt(5) == 0) {
                tester.must(step == 5 ? take("/", "s") : new Command.Copy(FILE, false, path("/c" + step), false));
                frozen.put(step == 5 ? "/.snapshot/s/f" : "/c" + step, expected.clone());
            }
            int from = random.nextInt(expected.length);
            int length = Math.min(1 + random.nextInt(1 << random.nextInt(12)), expected.length - from);
            boolean hole = random.nextBoolean();
            tester.must(write(FILE, from, hole ? new Command.Data.Hole(length) : bytes(length)));
            Arrays.fill(expected, from, from + length, (byte) (hole ? 0 : 'x'));
            expected = Arrays.copyOf(expected, expected.length + 50 - random.nextInt(200));
            tester.stampMillis += random.nextInt(2) * Command.Reclaim.RETENTION_MILLIS;
            tester.must(truncate(FILE, expected.length), new Command.Reclaim(1 + random.nextInt(500)));
            assertThat(tester.range(FILE)).isEqualTo(expected);
        }
        tester.load(tester.snapshot());
        frozen.forEach((name, bytes) -> assertThat(tester.range(name)).isEqualTo(bytes));

        tester.must(new Command.Snapshot(new SnapshotChange.Delete(FilePath.ROOT, Name.of("s"))));
        tester.names("/").forEach(name -> tester.must(delete("/" + name)));
        tester.pass(Command.Reclaim.RETENTION_MILLIS);
        requireNothingLeft();
    }

    @Test
    void smallAppendsToASmallFile_rewriteOnlyItsEnd_andItIsStillReadInOneQuery() {
        tester.must(file("/f"));
        long written = 0;
        for (int i = 0; i < 650; i++) {
            tester.must(write(FILE, Command.Write.APPEND, bytes(100)));
            written += tester.spent().bytes();
        }

        assertThat(written / 650).isLessThan(10_000);
        assertThat(((Reply.Content) tester.ask(new Query.GetContent(FILE))).bytes())
                .hasSize(65_000)
                .containsOnly('x');
    }
}
