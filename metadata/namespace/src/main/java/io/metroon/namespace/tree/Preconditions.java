package io.metroon.namespace.tree;

import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The conditions under which a request wants to be executed: ECONDITION if they fail. */
public final class Preconditions {
    private Preconditions() {}

    public static void requireCondition(TreeView tree, Condition condition, FilePath path, @Nullable Inode inode) {
        List<Condition.Tag> wanted = condition.ifMatch();
        if (wanted != null && (inode == null || !matchesAny(tree, wanted, inode))) {
            throw Checks.refused(ErrorCode.ECONDITION, path, "the entry is not in the state that If-Match names");
        }
        List<Condition.Tag> unwanted = condition.ifNoneMatch();
        if (unwanted != null && inode != null) {
            requireNoMatch(tree, unwanted, path, inode);
        }
    }

    private static void requireNoMatch(TreeView tree, List<Condition.Tag> unwanted, FilePath path, Inode inode) {
        if (unwanted.contains(Condition.Tag.ANY)) {
            throw new RefusedException(ErrorCode.EEXIST, path + ": exists already", path, true);
        }
        if (matchesAny(tree, unwanted, inode)) {
            throw Checks.refused(ErrorCode.ECONDITION, path, "the entry is in a state that If-None-Match names");
        }
    }

    private static boolean matchesAny(TreeView tree, List<Condition.Tag> tags, Inode inode) {
        return tags.stream().anyMatch(tag -> tag.equals(Condition.Tag.ANY) || matches(tree, tag, inode));
    }

    public static boolean matches(TreeView tree, Condition.Tag tag, Inode inode) {
        long version = tag.content() ? inode.contentVersion() : inode.version();
        boolean anyVersion = tag.version() == Condition.Tag.ANY_VERSION && tree.has(Feature.INODE_CONDITIONS);
        return (anyVersion || tag.version() == version)
                && (inode.alias() != 0
                        ? tag.inode() == inode.alias()
                        : tree.overlay().numberNow(tag.inode()) == inode.number());
    }

    public static void requireVersion(@Nullable Long version, FilePath path, @Nullable Inode inode) {
        if (version != null && (inode == null || inode.version() != version)) {
            String found = inode == null ? "nothing is there" : "it has version " + inode.version();
            throw Checks.refused(ErrorCode.ECONDITION, path, "not at version " + version + ": " + found);
        }
    }
}
