package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Reply;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.extent.StoredKeys;
import io.metroon.namespace.extent.Unpacked;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.OwnerRules;
import io.metroon.namespace.tree.Preconditions;
import io.metroon.namespace.tree.Tree;
import java.util.List;
import java.util.function.Consumer;

/** Writes files, inline or as chunks in the content store: whole ones, which are created if they are missing, and parts. */
public record ContentHandler(Tree tree, LockRules locks) {

    public Reply handle(Command.StageChunks stage) {
        requireChunks(stage.chunks(), 1);
        return new Reply.Staged(tree.extents().stage(stage.upload(), stage.chunks()));
    }

    public Reply handle(Command.PutContent put) {
        requireAttributes(put.attributes());
        Checks.requireContentFits(put.path(), put.content().length, tree.limits());
        return put(
                put.path(),
                put.attributes(),
                put.condition(),
                draft -> new AttributeRules(tree).setContent(put.path(), draft, put.content()));
    }

    public Reply handle(Command.PutChunks put) {
        requireChunks(put.chunks(), put.upload() == null ? 1 : 0);
        requireAttributes(put.attributes());
        return put(
                put.path(),
                put.attributes(),
                put.condition(),
                draft -> new AttributeRules(tree)
                        .setChunked(draft, tree.extents().complete(put.upload(), put.chunks())));
    }

    public Reply handle(Command.Write write) {
        FilePath path = write.path();
        requireAttributes(write.attributes());
        requireData(write);
        LookupResult place = tree.openFile(path, true);
        Checks.requireDentry(place);
        return change(place, write.attributes(), write.condition(), draft -> {
            if (!AttributeRules.isWritable(draft.done())) {
                throw Checks.refused(ErrorCode.ENODATA, path, "the bytes are not kept here");
            }
            write(path, draft, write.offset() == Command.Write.APPEND ? draft.size : write.offset(), write.data());
        });
    }

    public Reply handle(ContentChange change) {
        switch (change) {
            case ContentChange.Abandon abandon -> {
                requireItems(abandon.chunks());
                abandon.chunks().forEach(chunk -> requireChunks(List.of(chunk), 1));
                tree.extents().abandon(abandon.upload(), abandon.chunks());
            }
            case ContentChange.Collect collect -> {
                requireItems(collect.chunks());
                tree.extents().collect(collect.chunks());
            }
            case ContentChange.Pack pack -> {
                requireRuns(pack);
                tree.extents().pack(pack);
            }
            case ContentChange.Packed packed -> {
                requireItems(packed.contents());
                Unpacked.remove(tree.rows(), packed);
            }
            case ContentChange.EndMove end -> ChunkSpace.endMove(tree.rows(), end);
            case ContentChange.DeclareLockBound bound -> RetentionLocks.declareBound(tree.rows(), bound);
            case ContentChange.BoundLocks bound -> RetentionLocks.setBound(tree.rows(), bound.millis());
            case ContentChange.SetKeys set -> StoredKeys.set(tree.rows(), set);
            case ContentChange.Declare declare -> ChunkSpace.declare(tree.rows(), declare);
            case ContentChange.UseArchive archive -> ChunkSpace.useArchive(tree.rows(), archive);
            case ContentChange.UseBucket bucket -> ChunkSpace.use(tree.rows(), bucket);
        }
        return new Reply.Done();
    }

    private static void requireItems(List<?> items) {
        if (items.size() > ContentChange.ITEMS_MAX) {
            throw Checks.invalid("a change of content has at most " + ContentChange.ITEMS_MAX + " items");
        }
    }

    private static void requireRuns(ContentChange.Pack pack) {
        requireChunks(List.of(pack.chunk()), 1);
        long end = 0;
        long bytes = 0;
        for (ContentChange.Run run : pack.runs()) {
            if (run.start() < end || run.start() > Checks.SIZE_MAX || run.length() < 1) {
                throw Checks.invalid("the runs of a chunk are in order, and don't overlap");
            }
            end = run.end();
            bytes += run.length();
        }
        if (bytes != pack.chunk().length() || pack.runs().size() > ContentChange.Pack.RUNS_MAX) {
            throw Checks.invalid("a chunk consists of its runs, at most " + ContentChange.Pack.RUNS_MAX);
        }
    }

    private void requireData(Command.Write write) {
        if (write.offset() < Command.Write.APPEND
                || (write.data() instanceof Command.Data.Hole hole && hole.length() < 0)) {
            throw Checks.invalid("an offset or a length must not be negative");
        }
        if (write.data() instanceof Command.Data.Bytes data) {
            Checks.requireContentFits(write.path(), data.bytes().length, tree.limits());
        } else if (write.data() instanceof Command.Data.Chunks data) {
            requireChunks(data.chunks(), data.upload() == null ? 1 : 0);
        }
    }

    private void write(FilePath path, Inode.Draft draft, long offset, Command.Data data) {
        if (data instanceof Command.Data.Hole hole) {
            long length = Math.min(hole.length(), draft.size - offset);
            if (length > 0) {
                new AttributeRules(tree).write(path, draft, offset, offset + length, List.of(), draft.size);
            }
            return;
        }
        requireSize(path, offset);
        List<Piece> pieces = data instanceof Command.Data.Chunks upload
                ? tree.extents().pieces(upload.upload(), upload.chunks(), offset)
                : List.of(new Piece.Bytes(offset, ((Command.Data.Bytes) data).bytes()));
        long end = pieces.get(pieces.size() - 1).end();
        requireSize(path, end);
        if (end > offset) {
            new AttributeRules(tree).write(path, draft, offset, end, pieces, Math.max(end, draft.size));
        }
    }

    private static void requireSize(FilePath path, long size) {
        if (size > Checks.SIZE_MAX) {
            throw Checks.refused(ErrorCode.EFBIG, path, "a file has at most 2^53 - 1 bytes");
        }
    }

    private void requireAttributes(Attributes attributes) {
        Checks.requireLegal(attributes, EntryType.FILE, tree.limits());
        if (attributes.size() != null) {
            throw Checks.invalid("the size of content is its length");
        }
    }

    public static void requireChunks(List<Chunk> chunks, int atLeast) {
        if (chunks.size() < atLeast || chunks.size() > Extents.CHUNKS_MAX) {
            throw Checks.invalid("a command names " + atLeast + " to " + Extents.CHUNKS_MAX + " chunks");
        }
        for (Chunk chunk : chunks) {
            if (chunk.hash().length != Chunk.HASH_BYTES || chunk.length() < 1 || chunk.length() > Chunk.BYTES_MAX) {
                throw Checks.invalid("a chunk has a SHA-256 and 1 to " + Chunk.BYTES_MAX + " bytes");
            }
        }
    }

    private Reply put(FilePath path, Attributes attributes, Condition condition, Consumer<Inode.Draft> content) {
        LookupResult place = tree.openFile(path, true);
        if (place.dentry() == null) {
            Preconditions.requireCondition(tree, condition, path, null);
            Inode made = new CreateHandler(tree, locks).make(place, EntryType.FILE, attributes, content);
            return new Reply.Stated(tree.stat(path, made), true);
        }
        return change(place, attributes, condition, content);
    }

    private Reply change(
            LookupResult place, Attributes attributes, Condition condition, Consumer<Inode.Draft> content) {
        FilePath path = place.path();
        Checks.requireFile(place);
        Inode file = tree.inode(Checks.requireDentry(place));
        Preconditions.requireCondition(tree, condition, path, file);
        Attributes given = new OwnerRules(tree).ofWrite(path, file, attributes);
        locks.requireUnlocked(place);
        Inode written =
                tree.update(place, file, content.andThen(draft -> new AttributeRules(tree).apply(path, draft, given)));
        return new Reply.Stated(tree.stat(path, written), false);
    }
}
