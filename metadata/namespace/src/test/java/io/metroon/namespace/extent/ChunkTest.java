package io.metroon.namespace.extent;

import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Stat.ContentState;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Files with chunked content, and the exact set of chunks in use. */
class ChunkTest {
    private static final long DEADLINE = Tester.STAMP + 10_000;
    private static final long RETENTION = Command.Reclaim.RETENTION_MILLIS;

    private final Tester tester = new Tester();

    private static Chunk chunk(int number, int length, long deadlineMillis) {
        byte[] hash = new byte[32];
        Arrays.fill(hash, (byte) number);
        return new Chunk(hash, length, deadlineMillis);
    }

    private static Chunk chunk(int number) {
        return chunk(number, 1_000 + number, DEADLINE);
    }

    private static Command.PutChunks put(String path, @Nullable UploadId upload, Chunk... chunks) {
        return new Command.PutChunks(path(path), upload, List.of(chunks), Attributes.NONE, Condition.NONE);
    }

    private static Attributes size(long size) {
        return new Attributes(null, null, null, null, null, size, Map.of(), null);
    }

    private UploadId stage(@Nullable UploadId upload, Chunk... chunks) {
        return ((Reply.Staged) tester.run(new Command.StageChunks(upload, List.of(chunks)))).upload();
    }

    private Reply.Chunked open(String path) {
        return (Reply.Chunked) tester.ask(new Query.GetContent(path(path)));
    }

    private List<Chunk> chunks(Reply.Chunked file) {
        List<Chunk> chunks = new ArrayList<>();
        long offset = 0;
        while (offset < file.stat().size()) {
            Reply.Extent extent = (Reply.Extent) tester.ask(extent(file, offset));
            extent.pieces().forEach(piece -> chunks.add(((Piece.Slice) piece).chunk()));
            offset = extent.end();
        }
        return chunks;
    }

    private Query extent(Reply.Chunked file, long offset) {
        return new Query.GetExtent(file.number(), offset, file.stat().size() - offset, tester.namespace.revision());
    }

    private void pass(long millis) {
        for (long end = tester.stampMillis + millis; tester.stampMillis < end; ) {
            tester.stampMillis = Math.min(end, tester.stampMillis + 60_000);
            tester.must(new Command.Reclaim(1_000));
        }
    }

    @Test
    void aFileOfChunks_hasTheirLengthAndOrder() {
        Stat stat = tester.must(put("/f", null, chunk(1), chunk(2), chunk(1)));

        assertThat(stat.size()).isEqualTo(3_004);
        assertThat(stat.content()).isEqualTo(ContentState.CHUNKED);
        assertThat(tester.stat("/f").content()).isEqualTo(ContentState.CHUNKED);
        assertThat(chunks(open("/f"))).containsExactly(chunk(1), chunk(2), chunk(1));
        assertThat(tester.namespace.usage().bytes()).isEqualTo(3_004);
        assertThat(tester.held()).containsExactly(chunk(1), chunk(2));
    }

    @Test
    void theChunkOfAnEntry_isFoundByItsBytes_amongThoseOfOtherUploads() {
        Chunk own = chunk(1, 10, DEADLINE + 2);
        Chunk retried = chunk(1, 10, DEADLINE + 3);
        tester.must(put("/earlier", null, chunk(1, 10, DEADLINE + 1)));
        tester.must(put("/own", null, own, chunk(2)));
        long revision = tester.namespace.revision();
        tester.must(put("/shares", null, own));
        tester.must(put("/later", null, chunk(1, 10, DEADLINE)));

        assertThat(tester.namespace.namedAlike(retried, revision)).containsExactly(own);
        assertThat(tester.namespace.namedAlike(chunk(0), revision)).isEmpty();
    }

    @Test
    void anUpload_isVisibleOnlyWhenComplete() {
        UploadId first = stage(null, chunk(1), chunk(2));
        assertThat(tester.names("/")).isEmpty();
        UploadId second = stage(first, chunk(3));
        tester.must(put("/f", second, chunk(4)));

        assertThat(chunks(open("/f"))).containsExactly(chunk(1), chunk(2), chunk(3), chunk(4));
        assertThat(tester.ask(extent(open("/f"), 2_003)))
                .isEqualTo(new Reply.Extent(List.of(new Piece.Slice(2_003, chunk(3))), 3_006));
        assertThat(tester.ask(extent(open("/f"), 2_002)))
                .isEqualTo(new Reply.Extent(List.of(new Piece.Slice(2_002, 1, chunk(2), 1_001)), 2_003));
        assertThat(tester.refused(put("/g", first)).code()).isEqualTo(ErrorCode.ESTALE);
        assertThat(tester.refused(put("/g", second)).code()).isEqualTo(ErrorCode.ESTALE);
    }

    @Test
    void aRefusedCompletion_canBeRepeated() {
        UploadId upload = stage(null, chunk(1));
        tester.must(Tester.directory("/d"));

        assertThat(tester.refused(put("/d", upload)).code()).isEqualTo(ErrorCode.EISDIR);
        tester.must(put("/f", upload));
        assertThat(chunks(open("/f"))).containsExactly(chunk(1));
    }

    @Test
    void aChunkAfterItsDeadline_canBeAddedOnlyWhileInUse() {
        tester.must(put("/f", null, chunk(1)));
        pass(10_000);
        tester.must(put("/still", null, chunk(1)));
        pass(1);

        assertThat(tester.refused(put("/g", null, chunk(2))).code()).isEqualTo(ErrorCode.ESTALE);
        assertThat(tester.refused(new Command.StageChunks(null, List.of(chunk(2))))
                        .code())
                .isEqualTo(ErrorCode.ESTALE);
        tester.must(put("/copy", null, chunk(1)));
    }

    @Test
    void aDeadlineTooFarAhead_isRefused() {
        long far = Tester.STAMP + Chunk.LIFE_MILLIS_MAX;

        tester.must(put("/f", null, chunk(1, 5, far)));
        assertThat(tester.refused(put("/g", null, chunk(2, 5, far + 1))).code()).isEqualTo(ErrorCode.EINVAL);
    }

    @Test
    void replacedContent_isReadableForTheRetention_thenReclaimed() {
        tester.must(put("/f", null, chunk(1), chunk(2)));
        Reply.Chunked old = open("/f");
        tester.must(put("/f", null, chunk(2), chunk(3)));
        pass(RETENTION - 1);

        assertThat(chunks(old)).containsExactly(chunk(1), chunk(2));
        assertThat(tester.held()).containsExactly(chunk(1), chunk(2), chunk(3));
        pass(1);
        assertThat(tester.held()).containsExactly(chunk(2), chunk(3));
        assertThat(tester.namespace.holds(chunk(1))).isFalse();
        assertThat(tester.refused(extent(old, 0)).code()).isEqualTo(ErrorCode.ESTALE);
    }

    @Test
    void chunks_areReclaimedAfterEveryKindOfRemoval() {
        for (int i = 1; i <= 5; i++) {
            tester.must(put("/f" + i, null, chunk(i)));
        }
        tester.must(Tester.directory("/d"), put("/d/g", null, chunk(6)));
        tester.must(delete("/f1"), content("/f2", "inline"), change("/f3", size(0)));
        tester.must(
                Tester.rename("/f5", "/f4", Command.RenameMode.REPLACE), Tester.deleteAll("/d"), Tester.emptyTrash());
        tester.stampMillis += RETENTION;
        tester.reclaim();
        tester.stampMillis += RETENTION;
        tester.reclaim();

        assertThat(tester.held()).containsExactly(chunk(5));
        assertThat(tester.read("/f2")).isEqualTo("inline");
        assertThat(tester.namespace.usage().bytes()).isEqualTo(1_005 + 6);
    }

    @Test
    void chunks_replaceInlineContent() {
        tester.must(content("/f", "inline"), put("/f", null, chunk(1)));

        assertThat(chunks(open("/f"))).containsExactly(chunk(1));
        assertThat(tester.namespace.usage().bytes()).isEqualTo(1_001);
    }

    @Test
    void chunkedContent_isResizedFromLevel11On() {
        tester.must(put("/f", null, chunk(1)));
        Tester old = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.TENTH);
        old.must(put("/f", null, chunk(1)));

        assertThat(old.refused(change("/f", size(7))).code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.must(change("/f", size(7)), change("/f", size(7_000))).holeBytes())
                .isEqualTo(6_993);
        assertThat(tester.ask(extent(open("/f"), 0)))
                .isEqualTo(new Reply.Extent(List.of(new Piece.Slice(0, 7, chunk(1), 0)), 7_000));
    }

    @Test
    void anIncompleteUpload_expires() {
        UploadId upload = stage(null, chunk(1));
        pass(10_000);
        assertThat(tester.held()).containsExactly(chunk(1));
        pass(1);

        assertThat(tester.held()).isEmpty();
        assertThat(tester.refused(put("/f", upload)).code()).isEqualTo(ErrorCode.ESTALE);
    }

    @Test
    void manyChunks_areReclaimedInBoundedSteps() {
        UploadId upload = null;
        for (int extent = 0; extent < 3; extent++) {
            Chunk[] chunks = new Chunk[Extents.CHUNKS_MAX];
            for (int i = 0; i < chunks.length; i++) {
                byte[] hash = ByteBuffer.allocate(32).putInt(extent).putInt(i).array();
                chunks[i] = new Chunk(hash, 1, DEADLINE);
            }
            upload = stage(upload, chunks);
        }
        tester.must(put("/f", upload), delete("/f"));
        assertThat(tester.held()).hasSize(768);
        tester.stampMillis += RETENTION - 1;
        tester.must(new Command.Reclaim(1, RETENTION, true));
        assertThat(tester.held()).hasSize(768);

        tester.must(new Command.Reclaim(1, 0, true));
        assertThat(tester.held()).hasSize(512);
        tester.must(new Command.Reclaim(1, 0, true), new Command.Reclaim(1, 0, true), new Command.Reclaim(1, 0, true));
        assertThat(tester.held()).isEmpty();
    }

    @Test
    void illegalChunks_areRefused() {
        for (Chunk illegal : List.of(
                chunk(1, 0, DEADLINE), chunk(1, Chunk.BYTES_MAX + 1, DEADLINE), new Chunk(new byte[31], 1, DEADLINE))) {
            assertThat(tester.refused(put("/f", null, illegal)).code()).isEqualTo(ErrorCode.EINVAL);
        }
        assertThat(tester.refused(put("/f", null)).code()).isEqualTo(ErrorCode.EINVAL);
        tester.must(put("/f", null, chunk(1, Chunk.BYTES_MAX, DEADLINE)));
        assertThat(tester.refused(put("/g", null, chunk(1, 7, DEADLINE))).code())
                .isEqualTo(ErrorCode.EINVAL);
    }

    @Test
    void aSnapshot_containsChunksAndUploads() throws IOException {
        UploadId upload = stage(null, chunk(1));
        tester.must(put("/f", null, chunk(2)), put("/g", null, chunk(3)), delete("/g"));
        Tester loaded = new Tester();
        loaded.load(tester.snapshot());

        assertThat(loaded.namespace.digest()).isEqualTo(tester.namespace.digest());
        assertThat(loaded.held()).containsExactly(chunk(1), chunk(2), chunk(3));
        loaded.stampMillis = tester.stampMillis;
        loaded.must(put("/h", upload));
    }

    @Test
    void theChunksOfASnapshot_canBeReadWithoutLoadingIt() throws IOException {
        tester.must(put("/f", null, chunk(2), chunk(1)));
        stage(null, chunk(3));
        List<Chunk> held = new ArrayList<>();
        Namespace.heldIn(new ByteArrayInputStream(tester.snapshot())).forEachRemaining(held::add);
        assertThat(held).containsExactly(chunk(1), chunk(2), chunk(3));
        assertThat(Namespace.heldIn(new ByteArrayInputStream(new Tester().snapshot())))
                .isExhausted();
    }

    @Test
    void deadChunks_areGarbageOnceCollected_andNeverComeBack() {
        tester.must(put("/f", null, chunk(1)), put("/kept", null, chunk(2)), delete("/f"));
        tester.must(new Command.Reclaim(100, 0, false));
        assertThat(tester.namespace.isGarbage(chunk(1))).isFalse();
        assertThat(tester.refused(put("/f", null, chunk(1))).code()).isEqualTo(ErrorCode.ESTALE);
        assertThat(tester.collect()).containsExactly(chunk(1));

        assertThat(tester.namespace.isGarbage(chunk(1))).isTrue();
        assertThat(tester.namespace.isGarbage(chunk(2))).isFalse();
        assertThat(tester.refused(put("/f", null, chunk(1))).code()).isEqualTo(ErrorCode.ESTALE);
        Chunk anew = chunk(1, 1_001, DEADLINE + 1);
        assertThat(tester.namespace.isGarbage(anew)).isFalse();
        tester.must(put("/f", null, anew, chunk(2)));
    }

    @Test
    void aChunkIsGarbage_onlyWhenUnusedAfterItsDeadline() {
        tester.must(put("/f", null, chunk(1)));
        assertThat(tester.namespace.isGarbage(chunk(2))).isFalse();
        pass(20_000);
        assertThat(tester.namespace.isGarbage(chunk(1))).isFalse();
        assertThat(tester.namespace.isGarbage(chunk(2))).isTrue();
        tester.must(delete("/f"));
        pass(RETENTION + 60_000);
        tester.collect();
        assertThat(tester.namespace.isGarbage(chunk(1))).isTrue();
    }

    @Test
    void aSnapshotWithoutChunks_hasNoTablesForThem() throws IOException {
        tester.must(put("/f", null, chunk(1)));
        int with = tester.snapshot().length;
        tester.must(delete("/f"));
        tester.stampMillis += RETENTION;
        tester.reclaim();
        tester.collect();
        Tester never = new Tester();
        never.must(Tester.file("/f"), delete("/f"));

        // Three tables with one row each, or none and no sections.
        assertThat(with - never.snapshot().length).isGreaterThan(2 * 17);
        assertThat(tester.snapshot()).hasSameSizeAs(never.snapshot());
    }

    @Test
    void aCopy_keepsItsChunks_afterTheOriginalIsDeleted() {
        tester.must(put("/f", null, chunk(1), chunk(2)));
        tester.must(new Command.Copy(path("/f"), true, path("/g"), false), delete("/f"));
        tester.stampMillis += RETENTION;
        tester.reclaim();

        assertThat(chunks(open("/g"))).containsExactly(chunk(1), chunk(2));
        assertThat(tester.held()).containsExactly(chunk(1), chunk(2));
    }

    @Test
    void anEarlierState_keepsItsListOfChunks() {
        tester.must(put("/f", null, chunk(1)));
        NamespaceState state = tester.namespace.state();
        tester.must(put("/f", null, chunk(2)));
        tester.stampMillis += RETENTION;
        tester.reclaim();
        Reply.Chunked old = (Reply.Chunked)
                tester.namespace.query(new Query.GetContent(path("/f")), state).reply();
        Query extent = extent(old, 0);

        assertThat(((Reply.Extent) tester.namespace.query(extent, state).reply()).pieces())
                .containsExactly(new Piece.Slice(0, chunk(1)));
        assertThat(tester.namespace.holds(chunk(1))).isFalse();
    }

    @Test
    void aChunkName_isParsedOrRefused() {
        assertThat(Chunk.named(chunk(7).name(), 1_007)).isEqualTo(chunk(7));
        for (String name :
                List.of("", "x", chunk(7).name().toUpperCase(java.util.Locale.ROOT), chunk(7).name() + "0")) {
            assertThatThrownBy(() -> Chunk.named(name, 1)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void anAbandonedUpload_isDeadAtOnce_butNotTheChunksOfFiles() {
        tester.must(put("/f", null, chunk(1)));
        UploadId upload = stage(null, chunk(2));

        tester.must(new Command.Content(new ContentChange.Abandon(upload, List.of(chunk(1), chunk(3)))));
        tester.must(new Command.Content(new ContentChange.Collect(List.of(chunk(1)))), new Command.Reclaim(100));

        assertThat(tester.collect()).containsExactly(chunk(3), chunk(2));
        assertThat(tester.namespace.isGarbage(chunk(1))).isFalse();
        assertThat(tester.refused(put("/g", upload)).code()).isEqualTo(ErrorCode.ESTALE);
        assertThat(tester.refused(put("/g", null, chunk(3))).code()).isEqualTo(ErrorCode.ESTALE);
    }

    @Test
    void anUpload_isCheckedForRights_andForTheShareOfItsUser() {
        tester.must(
                Tester.chmod("/", 0777),
                Tester.file("/closed"),
                new Command.SetQuota(new Quota.Owner(false, "ada"), new Quota(Quota.UNLIMITED, 1L << 30)));

        assertThat(tester.refused(upload("ada", "/closed", 0, false)).code()).isEqualTo(ErrorCode.EACCES);
        assertThat(tester.refused(upload("ada", "/f", (1L << 30) + 1, false)).code())
                .isEqualTo(ErrorCode.ENOSPC);
        assertThat(tester.refused(upload("bob", "/f", 0, true)).code()).isEqualTo(ErrorCode.ENOSPC);
        assertThat(List.of(
                        upload("ada", "/f", 1L << 30, false),
                        upload("bob", "/f", 1L << 40, false),
                        upload("root", "/f", 0, true)))
                .map(tester::ask)
                .containsOnly(new Reply.Done());
    }

    private static Query upload(String user, String file, long otherBytes, boolean crowds) {
        return new Query.As(
                new Caller(user, List.of()),
                new Query.CheckUpload(path(file), Query.CheckUpload.WHOLE, 1 << 20, "", otherBytes, crowds));
    }
}
