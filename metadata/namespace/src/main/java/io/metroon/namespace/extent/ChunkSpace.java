package io.metroon.namespace.extent;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.RetentionSettings;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Where the chunks of one state are, and how many bytes they have. As thread-safe as its view. */
public record ChunkSpace(View view) {
    private static final int ROWS_MAX = 10_000;

    /** The bucket of the cluster that wrote this state, or of the one that it was restored from. */
    public Optional<ContentChange.UseBucket> bucket() {
        return Optional.ofNullable(view.get(new ExtentKey.Bucket())).map(ChunkSpace::bucket);
    }

    private static ContentChange.UseBucket bucket(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new ContentChange.UseBucket(in.string(), in.string(), false);
    }

    /** The same among the rows of {@link Table#SPACE}. */
    public static Optional<ContentChange.UseBucket> bucketIn(Iterator<Row> rows) {
        // Its key is the lowest.
        return Optional.ofNullable(rows.hasNext() ? rows.next() : null)
                .filter(row -> Arrays.equals(row.key(), new ExtentKey.Bucket().bytes()))
                .map(row -> bucket(row.value()));
    }

    /** Sets the bucket. Of two moves at once, only the first may begin. */
    public static void use(Rows rows, ContentChange.UseBucket next) {
        ContentChange.UseBucket now = new ChunkSpace(rows).bucket().orElse(next);
        if (now.cluster().equals(next.cluster())
                && !next.replaces()
                && !now.location().equals(next.location())) {
            throw new RefusedException(ErrorCode.EEXIST, "the content is in " + now.location() + " already");
        }
        rows.putPayload(
                new ExtentKey.Bucket(),
                new ByteWriter(128)
                        .string(next.cluster())
                        .string(next.location())
                        .toBytes());
    }

    /** Whether the bucket of a cluster is known to have every chunk that its disks had. */
    public boolean hasMoved(String cluster) {
        return ofCluster(new ExtentKey.Moved(), cluster).isPresent();
    }

    public static void endMove(Rows rows, ContentChange.EndMove end) {
        rows.putPayload(
                new ExtentKey.Moved(), new ByteWriter(40).string(end.cluster()).toBytes());
    }

    /** Whether the last archive that a cluster has written is at a place. */
    public boolean hasArchive(String cluster, String place) {
        return ofCluster(new ExtentKey.Archive(), cluster)
                .filter(in -> in.string().equals(place))
                .isPresent();
    }

    public static void useArchive(Rows rows, ContentChange.UseArchive use) {
        rows.putPayload(
                new ExtentKey.Archive(),
                new ByteWriter(128).string(use.cluster()).string(use.place()).toBytes());
    }

    /** What a member of a cluster has declared. */
    public Optional<RetentionSettings> declared(String cluster, int node) {
        return ofCluster(new ExtentKey.Declared(node), cluster)
                .map(in -> new RetentionSettings(
                        in.int64(), in.int64(), in.string(), in.int32(), in.int64(), in.int8() != 0));
    }

    public static void declare(Rows rows, ContentChange.Declare declare) {
        RetentionSettings settings = declare.settings();
        rows.putPayload(
                new ExtentKey.Declared(declare.node()),
                new ByteWriter(128)
                        .string(declare.cluster())
                        .int64(settings.lingerMillis())
                        .int64(settings.keepHours())
                        .string(settings.archive())
                        .int32(settings.archiveKeepHours())
                        .int64(settings.archiveBytesMax())
                        .int8(settings.copyBucket() ? 1 : 0)
                        .toBytes());
    }

    /** The rest of a row that begins with this cluster. A restored cluster also has the rows of its origin. */
    private Optional<ByteReader> ofCluster(RowKey key, String cluster) {
        return Optional.ofNullable(view.get(key))
                .map(RowFormat::payload)
                .filter(in -> in.string().equals(cluster));
    }

    /** The chunks in use. */
    public Stream<Chunk> held() {
        return view.scan(Table.CHUNK.keyOf(), 0).stream().map(Extents::heldChunk);
    }

    /** The chunk with the same name and its true length, if it is in use or waits. */
    public Optional<Chunk> recorded(Chunk named) {
        return Optional.ofNullable(view.get(new ExtentKey.References(named)))
                .map(value -> Extents.heldChunk(new Row(named.key(), value)))
                .or(() -> DeadChunks.find(view, named).map(DeadChunks.Waiting::chunk));
    }

    /** The length of the chunks in use, less what it was when {@code Feature.DEAD_CHUNKS} began. */
    public long heldGrowth() {
        return view.number(new ExtentKey.HeldGrowth());
    }

    public long waitingBytes() {
        return view.number(new ExtentKey.WaitingBytes());
    }

    /** The bytes of deleted and overwritten content that stays for its readers. Counts the oldest {@value #ROWS_MAX} parts. */
    public long lingeringBytes() {
        return view.scan(Table.DOOMED.keyOf(), 0).stream()
                .flatMapToLong(row -> parts(row.lastKeyNumber()))
                .limit(ROWS_MAX)
                .sum();
    }

    private LongStream parts(long number) {
        PieceNode node = PieceNode.find(view, number);
        if (node == null) {
            return view.scan(new ExtentKey.Extent(number, 0), Long.BYTES).stream()
                    .flatMap(row -> Extents.chunks(row.value()).stream())
                    .mapToLong(this::ifSole);
        }
        return LongStream.of(node.chunks().stream().mapToLong(this::ifSole).sum()
                + node.children().stream().mapToLong(PieceNode.Child::dataBytes).sum());
    }

    private long ifSole(Chunk chunk) {
        return view.number(new ExtentKey.References(chunk)) == 1 ? chunk.length() : 0;
    }
}
