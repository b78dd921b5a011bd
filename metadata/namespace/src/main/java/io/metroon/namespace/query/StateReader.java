package io.metroon.namespace.query;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.extent.ExtentReader;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Principal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the files of one state without checking permissions, for tools that have a copy of the whole state. Not thread-safe. */
public final class StateReader {
    private static final int PAGE_ENTRIES = 500;

    private final VisibleTree tree;

    /** A reader of this state. */
    public StateReader(NamespaceState state) {
        tree = RevisionReads.tree(state, Limits.DEFAULT, Principal.SYSTEM);
    }

    private PathWalk.Found find(FilePath path) {
        return tree.find(path, false);
    }

    /**
     * The attributes of an entry; a symlink at the end of the path is not followed.
     *
     * @throws io.metroon.namespace.model.RefusedException if there is no such entry
     */
    public Stat stat(FilePath path) {
        PathWalk.Found found = find(path);
        return found.tree().stat(path, found.inode());
    }

    /** The next few entries of a directory after a name, or the first ones; none at its end. */
    public List<Reply.Entry> entries(FilePath directory, @Nullable Name after) {
        PathWalk.Found found = find(directory);
        Query.GetPage page = new Query.GetPage(directory, PAGE_ENTRIES, null, null, after);
        return new Page(page, found.number()).read(found.tree());
    }

    /** The bytes of a file whose content is inline. */
    public byte[] content(FilePath file) {
        PathWalk.Found found = find(file);
        return found.tree().content(found.inode());
    }

    /** The next pieces of a file whose content is chunked, from an offset before its end on. */
    public Reply.Extent extent(FilePath file, long offset) {
        Inode inode = find(file).inode();
        return ExtentReader.read(tree.view(), inode.contentNumber(), offset, inode.size());
    }
}
