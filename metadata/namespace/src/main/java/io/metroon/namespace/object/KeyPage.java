package io.metroon.namespace.object;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One page of keys in S3's order.
 *
 * <p>The tree sorts names, and S3 sorts whole keys. They differ in one way: the directory {@code a} sorts as {@code a/}, behind its
 * siblings {@code a-b} and {@code a.b}. So the scan of a directory holds each subdirectory back until a name passes it. The names that are
 * held at one time are prefixes of each other, so they form a stack, and a page that begins behind a key finds them by looking up the
 * prefixes of that key's name. A page therefore costs its own entries, whatever the size of the bucket.
 */
final class KeyPage {
    private static final int ROWS_MAX = 20_000;
    private static final int BYTES_MAX = 2 << 20;

    /** The first name behind those of uploads. */
    private static final String BEHIND_UPLOADS = ObjectKey.UPLOAD_PREFIX.replaceFirst("-$", ".");

    private final ObjectQuery.Keys query;
    private final int featureLevel;
    private final Deque<Level> open = new ArrayDeque<>();
    private final List<ObjectEntry> entries = new ArrayList<>();
    private int visited;
    private long bytes;
    private boolean full;

    /** Everything up to this key has been listed. */
    private String position;

    private record Child(String name, Dentry dentry) {
        String key() {
            return dentry.isDirectory() ? name + '/' : name;
        }
    }

    /** The entries of a directory whose names have a prefix, from a key on. Keys are relative to the directory. */
    private static final class Level {
        final TreeView tree;
        final FilePath path;
        final String key;

        /** When this directory or one above was last moved. */
        long moved;

        private final long number;
        private final String prefix;
        private final Deque<Child> held = new ArrayDeque<>();
        private Lookahead<Row> rows;

        Level(TreeView tree, FilePath path, long number, String key, String prefix, String from) {
            this.tree = tree;
            this.path = path;
            this.number = number;
            this.key = key;
            this.prefix = prefix;
            int slash = from.indexOf('/');
            String start = from.substring(0, Math.min(slash < 0 ? from.length() : slash + 1, Name.BYTES_MAX + 1));
            rows = tree.children(number, ObjectKey.bytes(start));
            for (int length = Math.max(1, prefix.length()); length < start.length(); length++) {
                String name = start.substring(0, length);
                Dentry dentry = start.charAt(length) <= '/' ? tree.lookup(number, ObjectKey.bytes(name)) : null;
                if (dentry != null && dentry.isDirectory() && !name.startsWith(ObjectKey.UPLOAD_PREFIX)) {
                    held.push(new Child(name, dentry));
                }
            }
        }

        @Nullable Child next() {
            while (rows.hasNext()) {
                String name = ObjectKey.text(
                        Dentry.name(Objects.requireNonNull(rows.peek()).key()));
                if (!name.startsWith(prefix)
                        || (!held.isEmpty() && held.element().key().compareTo(name) < 0)) {
                    break;
                }
                Child child = new Child(name, Dentry.decode(rows.next().value()));
                if (name.startsWith(ObjectKey.UPLOAD_PREFIX)) {
                    rows = tree.children(number, ObjectKey.bytes(BEHIND_UPLOADS));
                } else if (child.dentry().isDirectory()) {
                    held.push(child);
                } else {
                    return child;
                }
            }
            return held.poll();
        }
    }

    KeyPage(ObjectQuery.Keys query, int featureLevel) {
        this.featureLevel = featureLevel;
        this.query = query;
        position = query.after();
    }

    /** Reads the page, given the directory that the prefix names. */
    Reply.ObjectPage read(PathWalk.Found top) {
        String prefix = query.prefix();
        if (position.compareTo(prefix) < 0 || position.startsWith(prefix)) {
            int end = prefix.lastIndexOf('/') + 1;
            long moved = new ObjectTimes(top.tree(), featureLevel).movedAbove(top.place());
            enter(top.tree(), top.place().path(), top.inode(), prefix.substring(0, end), prefix.substring(end), moved);
        }
        while (!open.isEmpty() && !full) {
            Child child = open.element().next();
            if (child == null) {
                open.pop();
            } else {
                visit(open.element(), child);
            }
        }
        return new Reply.ObjectPage(entries, full ? position : null);
    }

    private void visit(Level level, Child child) {
        String key = level.key + child.key();
        byte[] name = ObjectKey.bytes(child.name());
        TreeView tree = level.tree.below(name);
        Inode inode = tree.inode(child.dentry());
        if (inode.isDirectory() && !query.delimited()) {
            if (isEntered(tree, inode)) {
                enter(tree, level.path.child(Name.owning(name)), inode, key, "", level.moved);
            }
        } else if ((inode.isDirectory() || inode.isFile())
                && key.compareTo(position) > 0
                && isSelected(tree, () -> level.path.child(Name.owning(name)), inode)) {
            offer(tree, key, inode, inode.isFile(), level.moved);
        }
        if (!full && key.compareTo(position) > 0) {
            // Clients go on behind the last entry of a full page.
            position = entries.size() < query.limit() ? key : position;
            visited++;
        }
        full |= visited >= ROWS_MAX && position.compareTo(query.after()) > 0;
    }

    private boolean isEntered(TreeView tree, Inode directory) {
        return switch (query.selection()) {
            case PUBLIC -> new PublicObjects(tree, featureLevel).isOpen(directory);
            case PUBLISHED ->
                open.size() == 1
                        || !Feature.CLOSED_OBJECTS.isIn(featureLevel)
                        || new PublicObjects(tree, featureLevel).isOpen(directory);
            case DELETABLE, DELETABLE_BY_S3 -> tree.permissions().mayList(directory);
            case OBJECTS, BUCKETS, BUCKETS_WITH_LIFECYCLE -> true;
        };
    }

    private boolean isDeletable(TreeView tree, Permissions rights, Inode entry) {
        return rights.allows(tree.directory(open.element().number), Permissions.WRITE)
                && !new Leases(tree.view()).isOpen(entry.number());
    }

    private boolean isSelected(TreeView tree, Supplier<FilePath> path, Inode entry) {
        return switch (query.selection()) {
            case OBJECTS -> isVisible(tree, entry);
            case DELETABLE -> isDeletable(tree, tree.permissions(), entry);
            case DELETABLE_BY_S3 -> isDeletable(tree, tree.permissions().forObjects(), entry);
            case PUBLIC ->
                new PublicObjects(tree, featureLevel)
                                .isOpen(entry, tree.permissions().user(), open.element().moved)
                        && isVisible(tree, entry);
            case BUCKETS -> entry.isDirectory();
            case BUCKETS_WITH_LIFECYCLE ->
                entry.isDirectory()
                        && ObjectSetting.of(ObjectSetting.Kind.LIFECYCLE, path.get(), xattrs(tree, entry))
                                .isPresent();
            case PUBLISHED -> isPublished(path.get(), entry, xattrs(tree, entry));
        };
    }

    private boolean isPublished(FilePath path, Inode entry, Map<String, byte[]> xattrs) {
        return ObjectSetting.publicAcl(path, entry.mode(), xattrs)
                        .filter(acl -> !entry.isFile() || acl.isAclBelow(open.element().moved))
                        .isPresent()
                || ObjectSetting.of(ObjectSetting.Kind.POLICY, path, xattrs).isPresent();
    }

    private Map<String, byte[]> xattrs(TreeView tree, Inode entry) {
        Map<String, byte[]> xattrs = tree.xattrs(entry);
        count(xattrs);
        return xattrs;
    }

    /** Large attributes take their time too. */
    private void count(Map<String, byte[]> xattrs) {
        xattrs.forEach((name, value) -> visited += 1 + (value.length >> 8));
    }

    private boolean isVisible(TreeView tree, Inode entry) {
        if (entry.isFile()) {
            return true;
        }
        HiddenDirectories search = new HiddenDirectories(tree);
        boolean hidden = search.isHidden(entry);
        visited += search.visited();
        return !hidden;
    }

    /** A closed directory refuses the page: a client that mirrors a listing would delete what is left out. */
    private void enter(TreeView tree, FilePath path, Inode directory, String key, String prefix, long movedAbove) {
        tree.permissions().requireListable(path, directory);
        String from = query.after().startsWith(key + prefix) ? query.after().substring(key.length()) : prefix;
        if (!key.isEmpty()
                && prefix.isEmpty()
                && (query.selection() == ObjectQuery.Selection.PUBLISHED
                        ? isSelected(tree, () -> path, directory)
                        : ObjectRules.isObject(tree, directory, true))) {
            offer(tree, key, directory, true, movedAbove);
        }
        open.push(new Level(tree, path, directory.number(), key, prefix, from));
        open.element().moved = new ObjectTimes(tree, featureLevel).moved(directory, movedAbove);
    }

    private void offer(TreeView tree, String key, Inode inode, boolean isObject, long movedAbove) {
        if (key.compareTo(position) <= 0) {
            return;
        }
        full = entries.size() == query.limit() || bytes >= BYTES_MAX;
        if (!full) {
            ObjectTimes times = new ObjectTimes(tree, featureLevel);
            long time = query.selection().isForExpiry()
                    ? times.agedSince(inode, movedAbove)
                    : times.modified(inode, movedAbove);
            ObjectEntry entry = new ObjectEntry(
                    key,
                    inode.size(),
                    isObject ? time : inode.mtimeNanos(),
                    inode.owner(),
                    isObject ? info(tree, inode) : null);
            entries.add(entry);
            bytes += entry.heapBytes();
            position = key;
        }
    }

    private ObjectInfo info(TreeView tree, Inode object) {
        Stat stat = tree.stat(FilePath.ROOT, object);
        count(stat.xattrs());
        ObjectInfo info = ObjectInfo.of(stat);
        String tags = query.selection().isForExpiry() ? info.headers().get(ObjectInfo.TAGS) : null;
        return info.with(tags == null ? Map.of() : Map.of(ObjectInfo.TAGS, tags));
    }
}
