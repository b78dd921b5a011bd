package io.metroon.namespace.version;

import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the version of a path ends and the next begins. Apply thread only.
 *
 * <p>A program writes a file in many commands, and only their result is worth keeping. So a write continues a version if it comes through a handle
 * of the same user that was open when that began, or appends after anybody's append; but not after a minute's rest or a put, and not if it cuts bytes off.
 * A locked version is continued only through such a handle, for an append also of another user, and by no write that replaces a byte.
 */
public final class PathHistory {
    private static final long REST_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Tree tree;
    private final VersionStore store;
    private final Versions versions;
    /** Many commands replace a file by deleting it first. So markers wait for the end of the command. */
    private final Map<VersionKey.OldFrom, Marker> markers = new LinkedHashMap<>();

    private boolean reviving;
    private boolean showsNull;

    private record Marker(Position position, String key, VersionInfo info, Inode deleted) {}

    /** What a write does to the bytes that a file has. */
    enum Write {
        APPENDS,
        FILLS_HOLE,
        OVERWRITES,
        CUTS,
        /** Replaces all of them without a handle, so that the result is complete. */
        PUTS
    }

    public PathHistory(Tree tree, VersionStore store) {
        this.tree = tree;
        this.store = store;
        versions = new Versions(tree);
    }

    public VersionStore store() {
        return store;
    }

    /** Tells before each command of S3 whether its bucket shows versions. It doesn't show those of a directory within it. */
    public void showsNull(boolean shows) {
        showsNull = shows;
    }

    private boolean isSuspended(Position position) {
        // A recursive delete doesn't use the trash here, so it keeps all.
        return position.deletion() == null && store.settings(position.top()).state() == VersionSettings.State.SUSPENDED;
    }

    Position.Deletion deletion(Position position) {
        return Objects.requireNonNullElseGet(
                position.deletion(), () -> new Position.Deletion(tree.reserve(1), tree.nowNanos(), user()));
    }

    /** A command of S3 may also write rows of a pending restore. */
    private boolean isByS3() {
        return tree.changesObjects() && tree.cause().isVisible();
    }

    private String user() {
        return tree.cause() == Tree.Cause.BACKGROUND ? "" : tree.permissions().user();
    }

    /** An entry gets a path, or other bytes. */
    void begin(Position position, LookupResult place, EntryType type) {
        begin(position, place, type, false, false);
    }

    private void begin(Position position, LookupResult place, EntryType type, boolean byAppend, boolean complete) {
        long top = position.top();
        if (position.deletion() != null || reviving) {
            store.saveHead(top, place, Head.GONE);
            return;
        }
        if (type == EntryType.FILE) {
            String key = position.key(Checks.requireName(place), type);
            markers.remove(new VersionKey.OldFrom(top, key));
            if (isSuspended(position)) {
                yieldNull(top, key);
            }
        }
        VersionLock lock = new VersionLocks(tree, top).withDefault(store.settings(top), VersionLock.NONE);
        VersionInfo info = new VersionInfo(
                tree.reserve(1), isSuspended(position), tree.nowNanos(), tree.nowNanos(), user(), isByS3(), lock);
        boolean continuable = !complete && tree.cause().isVisible() && !isByS3();
        store.saveHead(top, place, new Head(info, continuable ? tree.rows().revision() : 0, byAppend, 0, 0));
    }

    /** In S3 a new version {@code null} replaces the old one. Users who don't see these versions as S3's wouldn't expect that. */
    private void yieldNull(long top, String key) {
        if (isByS3() && showsNull) {
            store.removeNull(top, key);
        } else {
            store.renameNull(top, key);
        }
    }

    /** Makes an old version the current one of a free name, which {@code link} gives its entry. */
    void revive(OldVersion version, LookupResult place, Runnable link) {
        reviving = true;
        try {
            link.run();
            store.makeCurrent(version, place);

        } finally {
            reviving = false;
        }
    }

    /** An entry loses its path. See {@link Charges#add} for {@code fate}. */
    void end(Position position, LookupResult place, Inode entry, Tree.Fate fate) {
        byte[] name = Checks.requireName(place);
        Head head = versions.head(position.top(), place, entry);
        tree.rows().remove(new VersionKey.Current(position.top(), place.directory(), name));
        // S3 makes and removes directories with their keys, and could never remove their versions.
        if (head.isGone() || (entry.isDirectory() && isByS3())) {
            return;
        }
        keep(position, place, entry, head.info(), fate);
        String key = position.key(name, entry.type());
        if (entry.isFile()
                && (!isSuspended(position)
                        || isByS3()
                        || versions.of(position.top(), key).hasNext())) {
            if (isSuspended(position)) {
                yieldNull(position.top(), key);
            }
            Marker marker = new Marker(position, key, markerInfo(position), entry);
            Marker due = position.deletion() == null
                    ? markers.put(new VersionKey.OldFrom(position.top(), key), marker)
                    : marker;
            Optional.ofNullable(due).ifPresent(this::add);
        }
    }

    private void keep(Position position, LookupResult place, Inode entry, VersionInfo info, Tree.Fate fate) {
        long top = position.top();
        if (info.isNull() && isSuspended(position)) {
            store.noteGap(top, tree.nowNanos());
            return;
        }
        VersionSettings settings = store.settings(top);
        VersionInfo kept = entry.isFile() && settings.state() == VersionSettings.State.ENABLED ? info : info.notNull();
        kept = kept.with(new VersionLocks(tree, top).atEnd(settings, info, isByS3()));
        Position.Deletion deletion = position.deletion();
        // A large restore has the time of its command, which may be before the deletion.
        store.add(
                position,
                place,
                entry,
                kept,
                Math.min(tree.nowNanos(), deletion == null ? Long.MAX_VALUE : deletion.nanos()),
                fate);
    }

    /** A file is about to get other bytes. The path of the place has the handle of the write, if any. */
    void write(Position position, LookupResult place, Inode file, Write write) {
        Head head = versions.head(position.top(), place, file);
        if (position.deletion() != null) {
            end(position, place, file, Tree.Fate.UNDECIDED);
        } else if (continues(head, place.path(), write) && !lacksLock(position, head)) {
            long began = isOwn(head) || head.info().lock().retention() != null ? head.began() : Head.BEFORE_ALL_HANDLES;
            store.saveHead(
                    position.top(),
                    place,
                    new Head(head.info().writtenAt(tree.nowNanos()), began, head.byAppend(), 0, 0));
            return;
        } else {
            keep(position, place, file, head.info(), Tree.Fate.UNDECIDED);
        }
        begin(position, place, EntryType.FILE, write == Write.APPENDS && file.size() > 0, write == Write.PUTS);
    }

    private boolean isOwn(Head head) {
        return head.info().user().equals(user());
    }

    private boolean lacksLock(Position position, Head head) {
        return head.info().lock().retention() == null
                && store.settings(position.top()).lockMillis() > 0;
    }

    private boolean continues(Head head, FilePath path, Write write) {
        if (head.began() == 0
                || write == Write.CUTS
                || write == Write.PUTS
                || !tree.cause().isVisible()
                || Math.abs(tree.nowNanos() - head.info().writtenNanos()) >= REST_NANOS) {
            return false;
        }
        byte[] handle = path.anchor() instanceof Anchor.Handle open
                ? tree.rows().get(new LeaseKey.Handle(open.lease(), open.id()))
                : null;
        boolean wasOpen = handle != null && RowFormat.revision(handle) <= head.began();
        return head.info().lock().retention() == null
                ? (wasOpen && isOwn(head)) || (write == Write.APPENDS && head.byAppend())
                : wasOpen && (write == Write.APPENDS || (write == Write.FILLS_HOLE && isOwn(head)));
    }

    private VersionInfo markerInfo(Position position) {
        Position.Deletion deletion = deletion(position);
        return new VersionInfo(
                deletion.id(),
                isSuspended(position),
                deletion.nanos(),
                deletion.nanos(),
                deletion.user(),
                false,
                VersionLock.NONE);
    }

    /** Adds a delete marker of the caller to a key that has no file, as S3 does. */
    public void addMarker(VersionedPath path) {
        Inode.Draft owned = Inode.create(0, EntryType.FILE, 0, 0);
        Caller caller = tree.permissions().caller();
        if (caller != null) {
            owned.owner = caller.user();
            owned.group = caller.group();
        }
        flush();
        store.addMarker(path.position(), path.key(), markerInfo(path.position()), owned.done());
    }

    /** Writes the delete markers of the current command. To be called at its end, or sooner to read them. */
    public void flush() {
        if (!markers.isEmpty()) {
            markers.values().forEach(this::add);
            markers.clear();
        }
    }

    /** In the background, since no quota refuses a delete. */
    private void add(Marker marker) {
        tree.during(Tree.Cause.BACKGROUND, () -> {
            store.addMarker(marker.position, marker.key, marker.info, marker.deleted);
            return marker;
        });
    }

    /** To be called when the command was taken back. */
    void dropMarkers() {
        markers.clear();
    }
}
