package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Reply;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.OwnerRules;
import io.metroon.namespace.tree.Preconditions;
import io.metroon.namespace.tree.Tree;
import java.util.List;
import java.util.function.Consumer;

/** Writes whole files, inline or as chunks in the content store. Creates missing files. */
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

    private void requireAttributes(Attributes attributes) {
        Checks.requireLegal(attributes, EntryType.FILE, tree.limits());
        if (attributes.size() != null) {
            throw Checks.invalid("the size of content is its length");
        }
    }

    private static void requireChunks(List<Chunk> chunks, int atLeast) {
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
        LookupResult place = tree.open(path, true);
        if (place.dentry() == null) {
            Preconditions.requireCondition(tree, condition, path, null);
            Inode made = new CreateHandler(tree, locks).make(place, EntryType.FILE, attributes, content);
            return new Reply.Stated(tree.stat(path, made), true);
        }
        Checks.requireFile(place);
        Inode file = tree.inode(place.dentry());
        Preconditions.requireCondition(tree, condition, path, file);
        Attributes given = new OwnerRules(tree).ofWrite(path, file, attributes);
        locks.requireUnlocked(place);
        Inode written =
                tree.update(place, file, content.andThen(draft -> new AttributeRules(tree).apply(path, draft, given)));
        return new Reply.Stated(tree.stat(path, written), false);
    }
}
