package io.metroon.localcluster;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.RealPaths;
import io.metroon.client.RenameMode;
import io.metroon.gateway.facade.HiddenAttributes;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.query.StateReader;
import io.metroon.node.archive.Archive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies one directory of a past state into a running cluster, as a client. The copy is built in a directory that only the caller can
 * enter, and gets its name when it is complete: in one step, unless it is too large for a directory with versions. For one use.
 */
public final class DirectoryRestore {
    private static final Attributes CLOSED = Attributes.NONE.mode(0700);
    private static final int BATCH_OPERATIONS_MAX = 500;
    private static final long BATCH_BYTES_MAX = 512 << 10;
    private static final int OTHERS_READ = 0004;

    private final ArchivedState state;
    private final StateReader past;
    private final BlockingMetroonClient cluster;
    private final Consumer<String> warnings;
    private final List<Operation> batch = new ArrayList<>();

    /** The first copy of each file with several names. */
    private final Map<Long, MetroonPath> linked = new HashMap<>();

    private @Nullable Chunk lastChunk;
    private byte[] lastBytes = {};
    private long batchBytes;
    private long entries;
    private long properties;
    private long objects;
    private long withheld;
    private long uploads;

    /**
     * What was copied.
     *
     * @param entries of all types
     * @param propertiesLeftOut WebDAV properties, which the client can't set
     * @param objectsLeftOut entries with headers, tags or settings of S3, which it can't set either
     * @param closed entries that were withheld from the public, and that other users can't read in the copy
     * @param uploadsLeftOut unfinished uploads of S3
     */
    public record Copied(long entries, long propertiesLeftOut, long objectsLeftOut, long closed, long uploadsLeftOut) {}

    /**
     * Only a superuser's client can give entries their former owners.
     *
     * @param warnings is told what a failed restore has left behind
     */
    public DirectoryRestore(ArchivedState state, BlockingMetroonClient cluster, Consumer<String> warnings) {
        this.warnings = warnings;
        this.state = state;
        this.past = state.reader();
        this.cluster = cluster;
    }

    /**
     * Copies a directory with all below it, or a single file. Blocks.
     *
     * @param to must not exist, and its parent must
     */
    public Copied copy(MetroonPath from, MetroonPath to) throws LocalClusterException {
        if (cluster.exists(to)) {
            throw LocalClusterException.refused("EEXIST", to + " exists: move it away, or restore beside it with --to");
        }
        String stagingName = stagingPrefix(to.parent()) + "restoring-" + UUID.randomUUID();
        try {
            FilePath source = new FilePath(
                    from.names().stream().map(name -> Name.of(name.toBytes())).toList());
            Stat top = past.stat(source);
            MetroonPath staging = createClosed(to.parent().resolve(stagingName));
            MetroonPath copy = staging.resolve(to.name());
            try {
                dropInherited(staging);
                copy(source, top, copy);
                send();
                move(source, top, copy, to);
            } catch (RuntimeException failure) {
                try {
                    discard(staging);
                } catch (RuntimeException left) {
                    warnings.accept("The unfinished copy " + staging + " may be left, in its place or in the trash: "
                            + left.getMessage());
                }
                throw failure;
            }
            cluster.delete(staging);
        } catch (RefusedException e) {
            throw LocalClusterException.refused(
                    e.code().name(), "at revision " + state.header().revision() + ", " + e.getMessage());
        }
        return new Copied(entries, properties, objects, withheld, uploads);
    }

    /** In the trash it could push out what somebody needs. Without an anchor it stays there, since it may be another's tree. */
    private void discard(MetroonPath staging) {
        cluster.delete(staging, true);
        cluster.trash().list().stream()
                .filter(item -> staging.anchor() != null && item.path().names().equals(staging.names()))
                .forEach(item -> cluster.trash().remove(item.id()));
    }

    /** Only the directory of an upload has no versions. In any other, each step of the copy would leave one, perhaps locked. */
    private String stagingPrefix(MetroonPath parent) {
        try {
            return cluster.versions()
                            .status(RealPaths.of(cluster, parent))
                            .directory()
                            .isPresent()
                    ? ObjectKey.UPLOAD_PREFIX
                    : ".";
        } catch (io.metroon.client.RefusedException refused) {
            // An earlier release has no such route.
            if (refused.status() == 404) {
                return ".";
            }
            throw refused;
        }
    }

    /** Returns a path that leads only to this directory: whoever may write beside it can put a symlink in its place. */
    private MetroonPath createClosed(MetroonPath directory) {
        long inode = cluster.execute(Operation.Create.directory(directory).with(CLOSED))
                .entry()
                .inode();
        // Nodes list "anchors" also at a feature level that refuses them.
        return cluster.features().contains("anchor-rights") ? directory.ofInode(inode) : directory;
    }

    /** Else the copies would get access control lists that the originals did not have. */
    private void dropInherited(MetroonPath directory) {
        Attributes closed = CLOSED;
        for (String name : cluster.stat(directory).xattrs().keySet()) {
            closed = closed.removeXattr(name);
        }
        cluster.setAttributes(directory, closed);
    }

    /** Where versions are kept, one step moves only so many entries. A directory with more is made anew, and filled in parts. */
    private void move(FilePath source, Stat stat, MetroonPath from, MetroonPath to) {
        try {
            cluster.rename(from, to, RenameMode.NOREPLACE);
            return;
        } catch (io.metroon.client.RefusedException refused) {
            if (!refused.is(ErrorCode.E2BIG) || stat.type() != EntryType.DIRECTORY) {
                throw refused;
            }
        }
        MetroonPath made = createClosed(to);
        dropInherited(made);
        forEachEntry(source, entry -> {
            Octets name = Octets.of(entry.name().toBytes());
            if (entry.stat().type() == EntryType.DIRECTORY) {
                move(source.child(entry.name()), entry.stat(), from.resolve(name), made.resolve(name));
            } else {
                MetroonPath target = made.resolve(name);
                add(
                        new Operation.Rename(from.resolve(name), target, RenameMode.NOREPLACE),
                        target.encoded().length());
            }
        });
        // The directory opens only if no rename has failed.
        send();
        cluster.delete(from);
        copyAttributes(stat, made);
        send();
    }

    /** Passes over the unfinished uploads of S3, and returns their number. */
    private long forEachEntry(FilePath directory, Consumer<Reply.Entry> action) {
        long passed = 0;
        List<Reply.Entry> page = past.entries(directory, null);
        while (!page.isEmpty()) {
            for (Reply.Entry entry : page) {
                if (isUpload(entry)) {
                    passed++;
                } else {
                    action.accept(entry);
                }
            }
            page = past.entries(directory, page.get(page.size() - 1).name());
        }
        return passed;
    }

    /** No client can set the mark, without which a copy could not be completed or aborted, and would never expire. */
    private static boolean isUpload(Reply.Entry entry) {
        return entry.stat().xattrs().containsKey(ObjectKey.UPLOAD_XATTR)
                && entry.name().toString().startsWith(ObjectKey.UPLOAD_PREFIX);
    }

    private void copy(FilePath from, Stat stat, MetroonPath to) {
        MetroonPath first =
                stat.nlink() > 1 && stat.type() != EntryType.DIRECTORY ? linked.putIfAbsent(stat.inode(), to) : null;
        entries++;
        if (first != null) {
            add(new Operation.Link(first, to), to.encoded().length());
            return;
        }
        if (stat.type() == EntryType.DIRECTORY) {
            add(Operation.Create.directory(to), 0);
            long passed = forEachEntry(
                    from,
                    entry -> copy(
                            from.child(entry.name()),
                            entry.stat(),
                            to.resolve(Octets.of(entry.name().toBytes()))));
            uploads += passed;
        } else if (stat.type() == EntryType.SYMLINK) {
            add(Operation.Create.symlink(to, Octets.of(Objects.requireNonNull(stat.target()))), stat.size());
        } else if (stat.type().isSpecial()) {
            add(
                    Operation.Create.special(
                            to, io.metroon.client.EntryType.valueOf(stat.type().name()), stat.device()),
                    0);
        } else {
            copyFile(from, stat, to);
        }
        count(stat.xattrs().keySet());
        // Last, since new entries change a directory's time and inherit from it.
        copyAttributes(stat, to);
    }

    private void copyFile(FilePath from, Stat stat, MetroonPath to) {
        switch (stat.content()) {
            case INLINE ->
                add(
                        new Operation.PutContent(to, Octets.of(past.content(from)), Attributes.NONE, Precondition.NONE),
                        stat.size());
            case ABSENT -> add(Operation.Create.file(to).with(Attributes.NONE.size(stat.size())), 0);
            case CHUNKED -> copyPieces(from, stat, to);
        }
    }

    /** A file of whole chunks is uploaded as such, which a cluster of an earlier release can take too. */
    private void copyPieces(FilePath from, Stat stat, MetroonPath to) {
        List<Chunk> chunks = new ArrayList<>();
        forEachPiece(from, stat, piece -> {
            if (piece instanceof Piece.Slice slice
                    && slice.length() == slice.chunk().length()) {
                chunks.add(slice.chunk());
            }
        });
        if (chunks.stream().mapToLong(Chunk::length).sum() == stat.size()) {
            send();
            cluster.putContent(to, () -> Archive.content(chunks, state::chunk));
            return;
        }
        add(Operation.Create.file(to), 0);
        add(new Operation.SetAttributes(to, false, Attributes.NONE.size(stat.size()), Precondition.NONE), 0);
        forEachPiece(from, stat, piece -> {
            if (piece instanceof Piece.Slice slice) {
                send();
                cluster.execute(new Operation.Write(
                        to, slice.start(), ByteBuffer.wrap(bytes(slice.chunk()), slice.chunkOffset(), slice.length())));
            } else {
                add(
                        new Operation.Write(to, piece.start(), ByteBuffer.wrap(((Piece.Bytes) piece).bytes())),
                        piece.length());
            }
        });
    }

    private void forEachPiece(FilePath file, Stat stat, Consumer<Piece> action) {
        for (long offset = 0; offset < stat.size(); ) {
            Reply.Extent extent = past.extent(file, offset);
            extent.pieces().forEach(action);
            offset = extent.end();
        }
    }

    private byte[] bytes(Chunk chunk) {
        try {
            // The slices of a chunk mostly follow each other.
            if (!Objects.equals(chunk, lastChunk)) {
                lastBytes = state.chunk(chunk);
                lastChunk = chunk;
            }
            return lastBytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void copyAttributes(Stat stat, MetroonPath to) {
        Attributes attributes = Attributes.NONE
                .owner(stat.owner())
                .group(stat.group())
                .atime(Instant.EPOCH.plusNanos(stat.atimeNanos()))
                .mtime(Instant.EPOCH.plusNanos(stat.mtimeNanos()));
        long bytes = 0;
        if (stat.type() != EntryType.SYMLINK) {
            attributes = attributes.mode(stat.mode());
        }
        if (stat.layout() != null) {
            attributes = attributes.layout(Octets.of(stat.layout()));
            bytes += stat.layout().length;
        }
        for (Map.Entry<String, byte[]> xattr : stat.xattrs().entrySet()) {
            if (!HiddenAttributes.has(xattr.getKey())) {
                attributes = attributes.xattr(xattr.getKey(), Octets.of(xattr.getValue()));
                bytes += xattr.getKey().length() + xattr.getValue().length;
            }
        }
        add(new Operation.SetAttributes(to, false, attributes, Precondition.NONE), bytes);
        if (stat.xattrs().containsKey(ObjectAcl.WITHHELD_MARK)) {
            // No client can set that mark, so the mode must close the copy. In a step of its own, since an ACL sets the
            // mode too.
            add(
                    new Operation.SetAttributes(
                            to, false, Attributes.NONE.mode(stat.mode() & ~OTHERS_READ), Precondition.NONE),
                    0);
        }
    }

    private void count(Set<String> xattrs) {
        properties += xattrs.stream()
                .filter(name -> name.startsWith(HiddenAttributes.DAV_PREFIX))
                .count();
        objects += xattrs.contains(ObjectInfo.XATTR) || xattrs.stream().anyMatch(ObjectSetting::isStoredIn) ? 1 : 0;
        withheld += xattrs.contains(ObjectAcl.WITHHELD_MARK) ? 1 : 0;
    }

    private void add(Operation operation, long bytes) {
        batch.add(operation);
        batchBytes += bytes + operation.path().encoded().length();
        if (batch.size() == BATCH_OPERATIONS_MAX || batchBytes >= BATCH_BYTES_MAX) {
            send();
        }
    }

    private void send() {
        if (batch.isEmpty()) {
            return;
        }
        for (Outcome outcome : cluster.batch(batch)) {
            if (outcome instanceof Outcome.Failed failed) {
                throw failed.cause();
            }
        }
        batch.clear();
        batchBytes = 0;
    }
}
