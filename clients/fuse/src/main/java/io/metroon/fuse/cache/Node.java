package io.metroon.fuse.cache;

import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.host.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** An entry that the kernel or the cache knows. Guarded by the {@link Cache}, except for what is final or volatile. */
public final class Node {
    /** The kernel's number for it. */
    public final long id;

    public final long inode;

    /** 0 in the live tree. Snapshots show the live inode numbers: this tells those of one snapshot from all others. */
    final long snapshot;

    /** The last known attributes. */
    public volatile Stat stat;

    /** Whether the feed would have told if {@link #stat} were outdated. */
    boolean fresh;

    /** The highest version that the feed has told of. */
    public volatile long toldVersion;

    /** Whether the feed has told of a change after {@link #stat} that may have brought set-ID bits or capabilities. */
    public volatile boolean mayHaveGainedPrivileges;

    public final KernelView inKernel = new KernelView();

    /** How often the kernel has got it, less what it has forgotten. */
    long lookups;

    /** How many searches of the mount itself keep it in the table. No kernel would forget those after a crash, so they are not recorded. */
    int pins;

    /** Of its record in {@link NodeRecords}; 0 for none. */
    int slot;

    /** How many open files it has. Guarded by the node. */
    public volatile int opens;

    /** How many of them may write. */
    public volatile int writers;

    /** Whether it is to be dropped as soon as the kernel forgets it. */
    boolean evicted;

    public final List<Link> links = new ArrayList<>(1);

    /** Its path while it has no link: where it was last, or where it went if that directory is not known. */
    @Nullable MetroonPath stray;

    Fate fate = Fate.EXISTS;

    /** The known names of a directory; null while there are none. */
    @Nullable NavigableMap<Octets, Link> children;

    /** Whether a directory has no other names than its trusted links. */
    boolean complete;

    /** Whether the user is known to be allowed to list a directory; null until the cache has asked. */
    @Nullable Boolean listable;

    /** A version that the directory had no later than when it was listed, or the revision of this mount's last change in it; -1 if that is not known. */
    long listedVersion;

    /** Whether it is the latter. Only the feed can tell that no other client has changed the directory before. */
    boolean changedHere;

    /** When a program last began to list it; 0 for never. */
    public volatile long listedNanos;

    /** When the mount last learned that another client has taken one of its names. */
    public volatile Moment moved = Moment.NEVER;
    /** Whether this directory may have moved without an event, in a gap of the feed or by a restore, and has not been looked up since. */
    public volatile boolean maybeMisplaced;

    /** Whether the cluster has not found this open file at its path, and it has not been looked up since. It may have left the mount in a gap. */
    boolean lostPath;

    /** A revision by which it had {@link #moved}; the largest number if none is known. */
    public volatile long movedVersion;
    /** A bit for the hash of each name that this directory has lost so. */
    volatile long lostNames;
    /** When it last lost one. */
    public volatile Moment lostName = Moment.NEVER;
    /** Whether this mount has made the directory, and has seen no other client's change in it. */
    public volatile boolean onlyOurs;

    /** The last name that was found missing in a directory under a delegation, which stays so until this mount makes it. */
    @Nullable Absent absent;

    /** Whether {@link WalkAhead} has proposed it, and no program has used it since. */
    volatile boolean guessed;

    /** Whether a directory had too many names to be listed together with others. */
    public volatile boolean large;

    /** The delegation under which its names were last read ahead. That is tried once. */
    long readAheadBy;

    public record Absent(Octets name, long lease) {}

    /** When the cluster last showed it under its name in a snapshot. */
    volatile Moment lookedUp = Moment.NEVER;

    enum Fate {
        EXISTS,
        /** This mount has removed its last known name. */
        REMOVED_HERE,
        /** Another client has, or has moved it out of the mounted directory. */
        GONE
    }

    /** A name of a node. One that is not trusted only serves to guess the path. */
    public static final class Link {
        public final Node directory;
        public final Octets name;
        public final Node node;
        boolean trusted;
        /** The time of the last request that has shown it, on the clock of {@link RecentChanges}. */
        long seen;
        /** When it was made, on the same clock. */
        long made;

        /** When it was last known to be right, on the same clock. A late answer makes a link that was right only before. */
        long heard;

        Link(Node directory, Octets name, Node node) {
            this.directory = directory;
            this.name = name;
            this.node = node;
        }
    }

    Node(long id, long snapshot, Stat stat) {
        this.id = id;
        this.snapshot = snapshot;
        this.stat = stat;
        inode = stat.inode();
    }

    boolean isInUse() {
        return lookups > 0 || pins > 0;
    }

    public boolean isLive() {
        return snapshot == 0;
    }

    /** Whether attributes are this node's. When a snapshot's name is used again, the same path and inode number can have other content. */
    public boolean is(Stat found) {
        return found.inode() == inode
                && (isLive() || found.type() != EntryType.FILE || found.contentVersion() == stat.contentVersion());
    }

    /**
     * Whether a program is still writing the file that it has created, and the feed has told of no other client's change. Archivers set
     * attributes then, which wait for the buffered bytes and take no round trip.
     */
    public boolean isNew() {
        return writers > 0 && inKernel.isAsCreated();
    }

    /** Whether the kernel has no other rights for it than the cache. */
    public boolean isAsShown() {
        return inKernel.agreesWith(stat);
    }

    /** Whether another client may ever have taken this name from a directory while the kernel knew it. */
    public boolean mayHaveLost(Octets name) {
        return (lostNames & (1L << name.hashCode())) != 0;
    }

    /** What st_ino shows for an inode that is in the same tree as this node. */
    public long shown(long number) {
        return number ^ snapshot;
    }

    public @Nullable Link child(Octets name) {
        return children == null ? null : children.get(name);
    }

    List<Link> childLinks() {
        return children == null ? List.of() : List.copyOf(children.values());
    }

    /** The name that is most likely to be right: the first that is trusted, or else the one that was right last. */
    public @Nullable Link bestLink() {
        Link newest = null;
        for (int i = 0; i < links.size(); i++) {
            Link link = links.get(i);
            if (link.trusted) {
                return link;
            }
            if (newest == null || link.heard > newest.heard) {
                newest = link;
            }
        }
        return newest;
    }
}
