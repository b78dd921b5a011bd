package io.metroon.namespace.lock;

import io.metroon.namespace.Feature;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The locks at one revision. An expired lock has no effect, even while its rows exist. As thread-safe as its view. */
public class LockView {
    /** Directories that a walk from all names of a file remembers. There may be a million. */
    private static final int SEEN_MAX = 10_000;

    private final View view;
    private final TreeView tree;
    private final LongSupplier clockMillis;

    public LockView(TreeView tree, LongSupplier clockMillis) {
        view = tree.view();
        this.tree = tree;
        this.clockMillis = clockMillis;
    }

    /** Whether there is no lock at all. One read, which is enough for most changes. */
    final boolean none() {
        return !view.contains(new LockKey.Count());
    }

    /**
     * The locks that cover an entry: those on it, and those of infinite depth above it. They are read one entry at a time, since all
     * together may take 100 MiB.
     */
    final Iterable<LockRow> covering(LookupResult place) {
        if (none()) {
            return List.of();
        }
        List<LockRow> own =
                place.dentry() == null ? List.of() : on(place.dentry().inode());
        List<Long> directories = above(place);
        return () -> new Lookahead<>() {
            private final Iterator<Long> rest = directories.iterator();
            private Iterator<LockRow> some = own.iterator();

            @Override
            protected @Nullable LockRow advance() {
                while (!some.hasNext() && rest.hasNext()) {
                    some = on(rest.next()).stream().filter(LockRow::infinite).iterator();
                }
                return some.hasNext() ? some.next() : null;
            }
        };
    }

    /** The directories above an entry, the root last. */
    final List<Long> above(LookupResult place) {
        List<Long> directories = new ArrayList<>();
        if (place.name() != null) {
            directories.add(place.directory());
        }
        long directory = place.directory();
        while (directory != TreeView.ROOT) {
            directory = tree.directory(directory).parent();
            directories.add(directory);
        }
        return directories;
    }

    /** The locks on an inode itself, without expired ones. */
    final List<LockRow> on(long inode) {
        return allOn(inode).filter(this::isLive).toList();
    }

    final Stream<LockRow> allOn(long inode) {
        return view.scan(new LockKey.Held(inode, 0), LockKey.PREFIX_BYTES).stream()
                .map(LockRow::decode);
    }

    /** The locks on entries below a directory, including expired ones, so that they can be removed. */
    final Iterator<LockRow> below(long directory) {
        return below(directory, 0);
    }

    /** The same from a fencing token on, in the order of these. */
    final Iterator<LockRow> below(long directory, long fromFence) {
        return view.scan(new LockKey.Below(directory, fromFence), LockKey.PREFIX_BYTES).stream()
                .map(below -> lock(RowFormat.payload(below.value()).int64(), below.lastKeyNumber()))
                .iterator();
    }

    final LockRow lock(long inode, long fence) {
        RowKey key = new LockKey.Held(inode, fence);
        byte[] value = view.get(key);
        if (value == null) {
            throw new IllegalStateException("the lock " + key + " is missing");
        }
        return LockRow.decode(new Row(key.bytes(), value));
    }

    final boolean isLive(LockRow held) {
        return held.expiryMillis() > clockMillis.getAsLong();
    }

    final long clockMillis() {
        return clockMillis.getAsLong();
    }

    /** The {@link LockKey.Expiry} of the first lock that has expired at a time of the log clock; null if none has. */
    public static @Nullable Row firstExpired(View view, long clockMillis) {
        Row first = view.scan(new LockKey.Expiry(0, 0, 0), 1).peek();
        return first != null && first.keyNumber(1) <= clockMillis ? first : null;
    }

    /** The locks that cover an entry under any of its names. */
    final Iterable<LockRow> coveringAnyName(LookupResult place) {
        if (!isLinked(place) || none()) {
            return covering(place);
        }
        long file = Checks.requireDentry(place).inode();
        Set<Long> locked = new LinkedHashSet<>(List.of(file));
        Set<Long> seen = new HashSet<>();
        for (LookupResult name : new FileNames(view).of(place.path(), file)) {
            if (seen.size() > SEEN_MAX) {
                seen.clear();
            }
            // The root is its own parent. A deleted directory is no longer below the one that it names.
            for (long at = name.directory();
                    seen.add(at) && !tree.isDetached(at);
                    at = tree.directory(at).parent()) {
                if (allOn(at).findAny().isPresent()) {
                    locked.add(at);
                }
            }
        }
        return () -> locked.stream()
                .flatMap(inode -> on(inode).stream())
                .filter(held -> held.infinite() || held.inode() == file)
                .iterator();
    }

    /** Whether the entry has other names, and their locks count. */
    final boolean isLinked(LookupResult place) {
        Inode file = place.dentry() == null ? null : place.dentry().embedded();
        return file != null && file.isLinked() && tree.has(Feature.LINKED_FILES);
    }
}
