package io.metroon.namespace.tree;

import io.metroon.namespace.Change.Kind;
import io.metroon.namespace.Name;
import io.metroon.namespace.tree.PastChange.Spot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Notes what the commands of a log entry change, each change when it is made, for {@link ChangeLog}. It is no part of the
 * replicated state. Apply thread only.
 */
final class ChangeRecorder {
    /** Of a log entry whose changes are longer as messages, none are kept. */
    static final int MESSAGE_BYTES_MAX = 4 << 20;

    /** The same for the heap that they take. */
    private static final int HEAP_BYTES_MAX = 16 << 20;

    /** Later changes refer to the known directories without being charged for them, so these have a bound of their own. */
    private static final int DIRECTORY_BYTES_MAX = 2 << 20;

    private final TreeView tree;
    /** Those in which something has changed lately. For each, all above it are here too. */
    private final Map<Long, PastDirectory> directories = new HashMap<>();

    private final List<PastChange> changes = new ArrayList<>();
    private long directoryBytes;
    /** The last list that was read. Directories that inherit their lists have equal ones. */
    private @Nullable Acl lastAcl;

    private long heapBytes;
    private long messageBytes;
    private boolean dropped;
    private int savedChanges;
    private long savedMessageBytes;

    ChangeRecorder(TreeView tree) {
        this.tree = tree;
    }

    /** Starts a log entry. */
    void begin() {
        changes.clear();
        heapBytes = 0;
        messageBytes = 0;
        dropped = false;
        savepoint();
        if (directoryBytes > DIRECTORY_BYTES_MAX) {
            directories.clear();
            directoryBytes = 0;
        }
    }

    /** Forgets the directories too, because the tree was replaced. */
    void reset() {
        directories.clear();
        begin();
    }

    /** Starts a unit that {@link #rollback} undoes. */
    void savepoint() {
        savedChanges = changes.size();
        savedMessageBytes = messageBytes;
    }

    /** Undoes every change since the last {@link #savepoint}. */
    void rollback() {
        if (changes.size() > savedChanges) {
            changes.subList(savedChanges, changes.size()).clear();
            messageBytes = savedMessageBytes;
            // They may have been noted as the undone changes left them.
            directories.clear();
        }
    }

    /** The changes of this log entry; null if there are too many to keep. */
    @Nullable List<PastChange> changes() {
        return dropped ? null : List.copyOf(changes);
    }

    /** Heap that the changes take. */
    long heapBytes() {
        return heapBytes;
    }

    /** Notes a new entry. */
    void created(LookupResult place, Inode inode) {
        add(new PastChange(Kind.CREATED, null, spot(place), inode));
    }

    /** Notes a change of content or attributes. */
    void updated(LookupResult place, Inode inode) {
        Spot spot = spot(place);
        add(new PastChange(Kind.UPDATED, spot, spot, inode));
        outdate(inode);
    }

    /** Notes that an entry is gone, with everything below it. */
    void deleted(LookupResult place, Inode inode) {
        add(new PastChange(Kind.DELETED, spot(place), null, inode));
        outdate(inode);
    }

    /** Notes a move to a free name. */
    void moved(LookupResult from, LookupResult to, Inode inode) {
        add(new PastChange(Kind.MOVED, spot(from), spot(to), inode));
        outdate(inode);
    }

    /** Notes an exchange. One entry leaves and comes back, so that whoever repeats the changes can do it one by one. */
    void exchanged(LookupResult from, Inode moved, LookupResult to, Inode other) {
        add(new PastChange(Kind.MOVED, spot(to), null, other));
        moved(from, to, moved);
        add(new PastChange(Kind.MOVED, null, spot(from), other));
        outdate(other);
    }

    /** Notes that anything below a directory may be different, as if another one had taken its place. */
    void restored(LookupResult place, Inode directory) {
        deleted(place, directory);
        arrived(place, directory);
        directories.clear();
    }

    /** Notes that an entry is back, with everything below it. */
    void arrived(LookupResult place, Inode inode) {
        add(new PastChange(Kind.MOVED, null, spot(place), inode));
    }

    private void add(PastChange change) {
        messageBytes += change.messageBytes();
        heapBytes += change.heapBytes();
        dropped |= messageBytes > MESSAGE_BYTES_MAX || heapBytes > HEAP_BYTES_MAX;
        if (dropped) {
            changes.clear();
        } else {
            changes.add(change);
        }
    }

    private void outdate(Inode inode) {
        PastDirectory known = inode.isDirectory() ? directories.remove(inode.number()) : null;
        if (known != null) {
            known.outdate();
        }
    }

    private Spot spot(LookupResult place) {
        LookupResult named = place.named();
        return named == null || dropped ? Spot.ROOT : new Spot(directoryOf(named), Checks.requireName(named));
    }

    /** The directory that an entry is in. */
    private PastDirectory directoryOf(LookupResult entry) {
        PastDirectory known = directories.get(entry.directory());
        if (known != null && known.isCurrent()) {
            return known;
        }
        Inode inode = tree.directory(entry.directory());
        Acl acl = shared(Permissions.effectiveAcl(tree, inode));
        LookupResult itself = entry.above();
        PastDirectory found = itself == null
                ? new PastDirectory(inode, acl)
                : new PastDirectory(directoryOf(itself), Name.of(Checks.requireName(itself)), inode, acl);
        directories.put(inode.number(), found);
        charge(found.heapBytes());
        return found;
    }

    private @Nullable Acl shared(@Nullable Acl acl) {
        if (acl != null && !acl.equals(lastAcl)) {
            lastAcl = acl;
            charge(acl.heapBytes());
        }
        return acl == null ? null : lastAcl;
    }

    private void charge(int bytes) {
        heapBytes += bytes;
        directoryBytes += bytes;
    }
}
