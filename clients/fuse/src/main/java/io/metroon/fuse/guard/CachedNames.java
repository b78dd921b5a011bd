package io.metroon.fuse.guard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.client.EntryType;
import io.metroon.client.Octets;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.NodeTable;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Host;
import io.metroon.fuse.host.Moment;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.SystemCall.Intent;
import io.metroon.fuse.plain.FileSystem;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.NamesAhead;
import io.metroon.fuse.plain.Reason;
import io.metroon.fuse.plain.Reason.Need;
import io.metroon.fuse.plain.Reasons;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers lookups from the cache. A lookup doesn't say what it is for, so what it {@linkplain #need needs} follows from the system call of its
 * program. A call that can't be seen needs the newest answer. Thread-safe.
 */
final class CachedNames {
    /** A thread that has made an entry within this time is taken to be filling its directories. */
    private static final long FILLING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Of all threads. One that is pushed out before its walk has ended counts as a symlink outside the mount. */
    private static final int SYMLINKS_MAX = 128;

    private final Cache cache;
    private final Reasons reasons;
    private final Host host;
    private final KernelChecks checks;
    private final NamesAhead namesAhead;

    private volatile @Nullable Made lastMade;

    /** The last entry that a program has made in the directories with each hash. */
    private final AtomicReferenceArray<@Nullable Made> lastMadeIn = new AtomicReferenceArray<>(64);

    /** The last symlinks that the kernel has got, the newest first. */
    @GuardedBy("this") private final Deque<Symlink> symlinks = new ArrayDeque<>();

    /** The target is between slashes. */
    private record Symlink(Caller caller, String target, Moment shown) {}

    private record Made(Caller caller, long directory, long nanos) {
        boolean isRecentBy(Caller other, Clock clock) {
            return caller.equals(other) && clock.nanos() - nanos < FILLING_NANOS;
        }
    }

    /** What the cache knows of a name. */
    enum Known {
        NOTHING,
        MISSING,
        /** Missing in a directory that the caller is filling, and in which no other client has changed anything. */
        MISSING_IN_OWN,
        PRESENT,
        /** The only name of an entry that the kernel has, or had before it needed the memory. */
        SHOWN
    }

    CachedNames(Inodes inodes, Reasons reasons, KernelChecks checks, Host host) {
        this.checks = checks;
        this.reasons = reasons;
        this.host = host;
        cache = inodes.cache();
        namesAhead = new NamesAhead(inodes, reasons.delegated());
    }

    static Need need(Intent intent, Known known) {
        return switch (intent) {
            // Programs such as cp give up if stat finds nothing. But git examines each name before it creates it.
            case EXAMINES -> known == Known.MISSING ? Need.NAMES : Need.AS_FED;
            // The kernel has dropped the name, and would otherwise still use it. The open confirms it.
            case READS -> known == Known.SHOWN ? Need.AS_FED : Need.NAMES;
            // The kernel would refuse by the type of an outdated entry.
            case CREATES, REPLACES ->
                known == Known.MISSING || known == Known.MISSING_IN_OWN ? Need.CONFIRMED_LATER : Need.CURRENT;
            case READS_OR_CREATES, USES -> Need.CURRENT;
        };
    }

    /** Null if the cluster must be asked; ENOENT if the name may be taken to be missing. {@code retry} is for the kernel's second walk. */
    @Nullable Found find(Caller caller, Node parent, byte[] bytes, boolean retry) {
        Octets name = FileSystem.name(bytes);
        if (!parent.isLive() || name.equals(NodeTable.SNAPSHOTS)) {
            return retry
                    ? null
                    : cache.findPast(
                            parent, name, cache.clock.nanos() - TimeUnit.SECONDS.toNanos(Inodes.SNAPSHOT_SECONDS));
        }
        Node entry = cache.child(parent, name);
        if (entry != null) {
            namesAhead.hit(entry);
        }
        boolean unknown = entry == null && !cache.lacks(parent, name);
        boolean delegated = !reasons.mustAsk(Need.CURRENT, parent);
        // A look at the system call has its price.
        Intent intent = retry || (delegated && !unknown) ? Intent.USES : host.intent(caller, bytes);
        if (intent.makesName() && mayBeFromSymlink(caller, name)) {
            // It is the last name of the program's path, but may also be a directory on the way there.
            intent = Intent.USES;
        }
        if (unknown && (intent == Intent.EXAMINES || intent == Intent.READS)) {
            boolean answersMissing = !delegated && !reasons.mustAsk(Need.NAMES, parent);
            if (answersMissing || intent == Intent.EXAMINES) {
                namesAhead.miss(parent, name, answersMissing);
            }
        } else if (unknown && !delegated && intent == Intent.CREATES && createsAnother(caller, parent)) {
            // The name is probably free, but a guess could stay: overlayfs keeps it, and the kernel detaches the mounts
            // below a name that it had.
            namesAhead.miss(parent, name, true);
        }
        if (intent == Intent.CREATES && !createsAnother(caller, parent) && checks.refusesCreate(caller, parent)) {
            // No create would follow and find out that the name exists.
            intent = Intent.USES;
        }
        Known known = known(caller, parent, name);
        Reason reason = known == Known.NOTHING ? Reason.ASK : reasons.of(need(intent, known), parent);
        if (reason == Reason.ASK) {
            return null;
        }
        // The feed may have changed the cache meanwhile, and what is merely fed suffices only for what was known
        // before.
        boolean lacks = cache.lacks(parent, name);
        if (reason == Reason.FED && lacks != (known == Known.MISSING || known == Known.MISSING_IN_OWN)) {
            return null;
        }
        if (lacks) {
            namesAhead.answeredMissing(parent);
            throw Errno.ENOENT.exception();
        }
        return cache.find(parent, name);
    }

    private Known known(Caller caller, Node directory, Octets name) {
        if (cache.lacks(directory, name)) {
            Made made = lastMade;
            return directory.onlyOurs && made != null && made.isRecentBy(caller, cache.clock)
                    ? Known.MISSING_IN_OWN
                    : Known.MISSING;
        }
        return cache.isOnlyNameShown(directory, name)
                ? Known.SHOWN
                : cache.child(directory, name) == null ? Known.NOTHING : Known.PRESENT;
    }

    /** Notes the answer to a lookup. The kernel keeps no name of a symlink, so each walk through one comes here first. */
    void found(Caller caller, Entry entry) {
        if (Stats.type(entry.status().mode()) == EntryType.SYMLINK) {
            Octets target = Objects.requireNonNull(cache.node(entry.node()).stat.target());
            add(new Symlink(caller, betweenSlashes(target), cache.clock.now()));
        }
    }

    private synchronized void add(Symlink symlink) {
        symlinks.addFirst(symlink);
        if (symlinks.size() > SYMLINKS_MAX) {
            symlinks.removeLast();
        }
    }

    private synchronized boolean mayBeFromSymlink(Caller caller, Octets name) {
        for (Symlink symlink : symlinks) {
            if (!symlink.shown.isAfter(cache.clock.nanos() - Cache.WALK_NANOS)) {
                return false;
            }
            if (symlink.caller.equals(caller) && symlink.target.contains(betweenSlashes(name))) {
                return true;
            }
        }
        return false;
    }

    private static String betweenSlashes(Octets path) {
        return "/" + new String(path.toBytes(), ISO_8859_1) + "/";
    }

    /** Runs a request that makes an entry in a directory. */
    <T> T making(Caller caller, long directory, Supplier<T> request) {
        lastMadeIn.set(slot(directory), null);
        T entry = request.get();
        Made made = new Made(caller, directory, cache.clock.nanos());
        lastMade = made;
        lastMadeIn.set(slot(directory), made);
        return entry;
    }

    /** A program that has just made an entry here has the right to, and will probably make more. */
    private boolean createsAnother(Caller caller, Node directory) {
        Made made = lastMadeIn.get(slot(directory.id));
        return made != null
                && made.directory == directory.id
                && made.isRecentBy(caller, cache.clock)
                && !directory.inKernel.rightsChanged().happened();
    }

    private int slot(long directory) {
        return (int) (directory % lastMadeIn.length());
    }
}
