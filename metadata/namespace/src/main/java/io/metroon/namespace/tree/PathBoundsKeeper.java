package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.EntryType;
import org.jspecify.annotations.Nullable;

/** Stores its name in each directory, and widens the {@link PathBounds} above each new name. Refuses a path that gets too long. */
public record PathBoundsKeeper(Tree tree) implements TreeObserver {
    @Override
    public void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {
        link(to, before, after);
    }

    @Override
    public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        if (!tree.has(Feature.PATH_BOUNDS)) {
            return;
        }
        byte[] name = Checks.requireName(to);
        if (after.type == EntryType.DIRECTORY) {
            after.name = name;
            after.bounds = after.bounds.named(name);
        }
        if (tree.cause() == Tree.Cause.REQUEST || tree.cause() == Tree.Cause.RESTORE) {
            cover(to, after.bounds.names() + 1, after.bounds.bytes() + name.length + 1);
        }
        if (after.type == EntryType.DIRECTORY ? after.bounds.links() : after.nlink > 1) {
            noteLinks(to.directory());
        }
    }

    @Override
    public void update(LookupResult place, Inode before, Inode.Draft after) {
        if (!before.isDirectory() && before.nlink() == 1 && after.nlink > 1) {
            noteLinks(place.directory());
        }
    }

    private void noteLinks(long directory) {
        // The root is its own parent.
        for (Inode above = tree.directory(directory); !above.bounds().links(); above = tree.directory(above.parent())) {
            tree.annotate(above, draft -> draft.bounds = draft.bounds.withLinks());
        }
    }

    private void cover(LookupResult place, int entryNames, int entryBytes) {
        int names = entryNames;
        int bytes = entryBytes;
        Inode above = tree.directory(place.directory());
        while (!above.bounds().covers(names, bytes)) {
            PathBounds wider = above.bounds().covering(names, bytes);
            tree.annotate(above, draft -> draft.bounds = wider);
            if (above.number() == TreeView.ROOT) {
                Checks.requireNameable(place.path(), names, bytes);
                return;
            }
            names++;
            bytes += wider.nameBytes() + 1;
            above = tree.directory(above.parent());
        }
    }
}
