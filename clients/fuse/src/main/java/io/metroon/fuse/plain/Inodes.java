package io.metroon.fuse.plain;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.kernel.SystemCall;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.Supplier;

/** Shows the attributes of nodes to the kernel, and changes them. */
public record Inodes(Cache cache, Remote remote, Owners owners) {
    public static final long SIZE_MAX = (1L << 53) - 1;

    /** The feed ends what the kernel caches. This limit is for the rare reply that overtakes it. */
    private static final int TRUSTED_SECONDS = 60;

    public static final int SNAPSHOT_SECONDS = 1;
    /** The kernel caches no name of a file that has more, so that an open doesn't have to confirm them all. */
    public static final int NAMES_MAX = 16;

    /** As on ext4. Scripts that use {@code test -s} take a directory of size 0 for missing. */
    public static final long DIRECTORY_BYTES = 4_096;

    private static final String CAPABILITY = "security.capability";
    private static final int BLOCK_BYTES = 512;
    private static final int REFUSALS_MAX = 3;

    /** The namespace keeps nanoseconds in 64 bits. Like a local file system, the mount moves other times into its range. */
    private static final long SECONDS_MAX = Long.MAX_VALUE / 1_000_000_000 - 1;

    /** A node that a request is about to change, behind the {@link AbandonedChanges}. */
    public Node writable(long id) {
        Node node = live(id);
        remote.abandoned.awaitAtOrBeside(node);
        return node;
    }

    /** A node that is in no snapshot. */
    Node live(long id) {
        Node node = cache.node(id);
        if (!node.isLive()) {
            throw Errno.EROFS.exception();
        }
        return node;
    }

    /** Stores buffered writes before a program sees the file's times. Until then the kernel may not cache its attributes. */
    void settle(Node node) {
        if (node.writers > 0) {
            cache.learnOwn(node, remote.settle(node.stat));
        }
    }

    public Entry entry(Found found) {
        Node node = found.node();
        // The request at the end of a path confirms nothing about the symlinks that led there.
        boolean unconfirmed = found.stat().type() == EntryType.SYMLINK
                || (!found.stat().isDirectory() && found.stat().nlink() > NAMES_MAX);
        // In a snapshot, each lookup checks whether its directory is still open to the caller.
        unconfirmed |= !node.isLive() && owners.servesManyUsers();
        return new Entry(
                node.id,
                status(node, remote.merged(node, found.stat()), found.fresh()),
                unconfirmed ? 0 : seconds(node, found.trusted()));
    }

    public Status status(Node node, Stat stat) {
        return status(node, stat, cache.isFresh(node) && stat.version() >= node.stat.version());
    }

    private Status status(Node node, Stat stat, boolean fresh) {
        node.inKernel.show(stat, node.stat, cache.clock);
        long stored = Math.max(0, stat.size() - stat.holeBytes());
        return new Status(
                node.shown(node.inode),
                stat.isDirectory() ? DIRECTORY_BYTES : stat.size(),
                (stored + BLOCK_BYTES - 1) / BLOCK_BYTES,
                stat.atime(),
                stat.mtime(),
                stat.ctime(),
                Stats.typeBits(stat.type()) | stat.mode(),
                stat.nlink(),
                owners.idOrUnknown(true, stat.owner()),
                owners.idOrUnknown(false, stat.group()),
                Stats.kernelDevice(stat.device()),
                seconds(node, fresh && (node.writers == 0 || remote.files.isSettled(stat))));
    }

    private static int seconds(Node node, boolean trusted) {
        return trusted ? TRUSTED_SECONDS : node.isLive() ? 0 : SNAPSHOT_SECONDS;
    }

    /** What the cluster must set for a request of the kernel. */
    public Attributes wanted(Caller caller, Node node, Changes changes) {
        return wanted(caller, node, changes, () -> remote.stat(node));
    }

    private Attributes wanted(Caller caller, Node node, Changes changes, Supplier<Stat> before) {
        Attributes wanted = Attributes.NONE;
        if (changes.uid() != null) {
            wanted = wanted.owner(owners.name(true, changes.uid()));
        }
        if (changes.gid() != null) {
            wanted = wanted.group(owners.name(false, changes.gid()));
        }
        if (changes.atime() != null) {
            wanted = wanted.atime(time(changes.atime()));
        }
        if (changes.mtime() != null) {
            wanted = wanted.mtime(time(changes.mtime()));
        }
        if (changes.size() != null) {
            requireSize(changes.size(), 0);
            wanted = wanted.size(changes.size());
            // On Linux also a truncation to the same size changes the time. Only the owner may ask the cluster for
            // that.
            if (changes.mtime() == null && owners.mayActAsOwner(node.stat)) {
                wanted = wanted.mtime(Attributes.NOW);
            }
        }
        if (changes.mode() != null) {
            wanted = wanted.mode(changes.mode() & Stats.PERMISSIONS);
        } else if (!node.stat.isDirectory() && !changes.setsOnlyTimes()) {
            wanted = withoutPrivileges(caller, node, before.get(), changes, wanted);
        }
        return wanted;
    }

    private Attributes withoutPrivileges(Caller caller, Node node, Stat stat, Changes changes, Attributes wanted) {
        boolean empty = changes.isEmpty();
        boolean owns = caller.uid() == 0 || caller.uid() == owners.idOrUnknown(true, stat.owner());
        if (empty
                && !owns
                && owners.clearsSetId()
                && owners.withoutSetId(caller, stat) != stat.mode()
                && (node.writers == 0 || SystemCall.of(caller).isChown())) {
            throw Errno.EPERM.exception();
        }
        return withoutPrivileges(caller, stat, changes.clearsSetId() || empty, wanted);
    }

    public static boolean hasPrivileges(Stat stat) {
        return Stats.hasSetId(stat) || stat.xattrs().containsKey(CAPABILITY);
    }

    /** Adds what a write or a new owner must take from a file: its capabilities, and perhaps its set-ID bits. */
    private Attributes withoutPrivileges(Caller caller, Stat stat, boolean clearsSetId, Attributes wanted) {
        if (!owners.clearsSetId()) {
            return wanted;
        }
        int mode = clearsSetId ? owners.withoutSetId(caller, stat) : stat.mode();
        Attributes all = mode == stat.mode() ? wanted : wanted.mode(mode);
        return stat.xattrs().containsKey(CAPABILITY) ? all.removeXattr(CAPABILITY) : all;
    }

    /** Takes from a file what a change of its content must. Returns whether it had any of that. */
    boolean dropPrivileges(Request request, Node node, boolean clearsSetId) {
        if (!owners.clearsSetId()) {
            return false;
        }
        Function<Stat, Attributes> dropped =
                stat -> withoutPrivileges(request.caller(), stat, clearsSetId, Attributes.NONE);
        boolean had = !dropped.apply(node.mayHaveGainedPrivileges ? remote.stat(node) : node.stat)
                .equals(Attributes.NONE);
        if (had) {
            update(request.guard(), node, dropped, Basis.MODE);
        }
        return had;
    }

    /**
     * Makes a change that leaves the size as it is, and returns all attributes. The cluster can only set a whole mode. So a change that
     * must clear set-ID bits is made under the condition that the cache is right, also if that has none.
     */
    Stat change(Request request, Node node, Changes changes) {
        boolean clears = changes.mode() == null
                && (changes.clearsSetId() || changes.isEmpty())
                && owners.clearsSetId()
                && node.stat.type() == EntryType.FILE;
        if (!clears || node.isNew()) {
            return set(request.guard(), node, wanted(request.caller(), node, changes));
        }
        setFrom(request.guard(), node, seen -> wanted(request.caller(), node, changes, () -> seen), Basis.MODE);
        return remote.merged(node, node.stat);
    }

    /** Changes attributes, and returns all. */
    Stat set(Guard guard, Node node, Attributes wanted) {
        return remote.changing(() -> {
            Ticket ticket = cache.ticket();
            Function<MetroonPath, Stat> change = path -> {
                if (node.stat.type() != EntryType.FILE) {
                    return remote.client
                            .execute(new Operation.SetAttributes(path, false, wanted, Precondition.NONE))
                            .entry();
                }
                keepReaders(node, wanted);
                return remote.files.setAttributes(node.inode, path, wanted);
            };
            // Through the handle, truncate(2) would cut a file that has left a path which the kernel has cached.
            Stat stat = wanted.size() == null || cache.isGone(node) || !cache.isPlaced(node)
                    ? remote.atFile(guard, node, change)
                    : remote.at(guard, node, change);
            cache.learn(node, stat, ticket);
            return stat;
        });
    }

    /** Those who have a file open for reading keep their right. */
    private void keepReaders(Node node, Attributes wanted) {
        if (!owners.servesManyUsers() && (wanted.mode() != null || wanted.group() != null)) {
            remote.files.keep(node.inode);
        }
    }

    /** Which of the attributes that a change was made from must still hold when it takes effect. */
    public enum Basis {
        NOTHING,
        MODE,
        ALL
    }

    /** Makes a change that depends on the attributes. The kernel need not get them with the reply. */
    public void update(Guard guard, Node node, Function<Stat, Attributes> change, Basis basis) {
        Stat before = node.stat;
        setFrom(guard, node, change, basis);
        cache.outdateIfUnlike(node, before);
    }

    private void setFrom(Guard guard, Node node, Function<Stat, Attributes> change, Basis basis) {
        if (basis == Basis.NOTHING) {
            set(guard, node, change.apply(remote.stat(node)));
            return;
        }
        settle(node);
        // What a delegation has made has no version yet.
        Stat seen = basis == Basis.ALL || node.stat.version() == 0 ? remote.refresh(guard, node) : remote.stat(node);
        for (int refusals = 1; !setIfUnchanged(guard, node, seen, change); refusals++) {
            guard.check();
            int mode = seen.mode();
            seen = remote.refresh(guard, node);
            if (basis == Basis.MODE && refusals >= REFUSALS_MAX && seen.mode() == mode) {
                // A condition can only name the version. It would never hold while another client keeps writing.
                set(guard, node, change.apply(seen));
                return;
            }
        }
    }

    private boolean setIfUnchanged(Guard guard, Node node, Stat seen, Function<Stat, Attributes> change) {
        return remote.changing(() -> remote.atFile(guard, node, path -> {
            Attributes wanted = change.apply(seen);
            keepReaders(node, wanted);
            Ticket ticket = cache.ticket();
            try {
                cache.learn(
                        node,
                        remote.client
                                .execute(new Operation.SetAttributes(path, false, wanted, Precondition.unchanged(seen)))
                                .entry(),
                        ticket);
                return true;
            } catch (RefusedException refused) {
                if (!refused.isConditionFailed()) {
                    throw refused;
                }
                return false;
            }
        }));
    }

    public static void requireSize(long offset, long length) {
        if (offset > SIZE_MAX - length) {
            throw Errno.EFBIG.exception();
        }
    }

    private static Instant time(Instant time) {
        if (time.equals(Operations.NOW)) {
            return Attributes.NOW;
        }
        long seconds = time.getEpochSecond();
        return Math.abs(seconds) <= SECONDS_MAX ? time : Instant.ofEpochSecond(Long.signum(seconds) * SECONDS_MAX);
    }
}
