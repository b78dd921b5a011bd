package io.metroon.namespace.watch;

import io.metroon.namespace.model.Change.Kind;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeKey;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.watch.ChangeEvent.Spot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notes what the commands of a log entry change, each change when it is made, for {@link ChangeLog}. It is no part of the
 * replicated state. Apply thread only.
 */
final class ChangeRecorder implements TreeObserver {
    /** Of a log entry whose changes are longer as messages, none are kept. */
    static final int MESSAGE_BYTES_MAX = 4 << 20;

    /** The same for the heap that they take. */
    private static final int HEAP_BYTES_MAX = 16 << 20;

    /** Later changes refer to the known directories without being charged for them, so these have a bound of their own. */
    private static final int DIRECTORY_BYTES_MAX = 2 << 20;

    private final Supplier<Tree.Cause> cause;
    private final TreeView tree;
    /** Those in which something has changed lately. For each, all above it are here too. */
    private final Map<Long, DirectoryPath> directories = new HashMap<>();

    private final List<ChangeEvent> changes = new ArrayList<>();
    private final Set<String> regrouped = new HashSet<>();
    private long directoryBytes;

    /** The group of superusers before this log entry, or none; absent unless the entry has changed the root. */
    private @Nullable Set<String> formerSuperusers;

    /** Absent until this log entry needs it. */
    private @Nullable RealPaths paths;
    /** The last list that was read. Directories that inherit their lists have equal ones. */
    private @Nullable Acl lastAcl;

    private long heapBytes;
    private long messageBytes;
    private boolean dropped;
    private int savedChanges;
    private long savedMessageBytes;

    ChangeRecorder(Tree observed) {
        cause = observed::cause;
        tree = new TreeView(observed.rows().uncounted());
    }

    @Override
    public void on(Step step) {
        if (step == Step.BEGIN || step == Step.RESET) {
            changes.clear();
            regrouped.clear();
            formerSuperusers = null;
            heapBytes = 0;
            messageBytes = 0;
            dropped = false;
            paths = null;
            if (step == Step.RESET || directoryBytes > DIRECTORY_BYTES_MAX) {
                directories.clear();
                directoryBytes = 0;
            }
        }
        if (step == Step.ROLLBACK && paths != null) {
            paths.forget();
        }
        if (step == Step.ROLLBACK && dropped) {
            directories.clear();
        } else if (step == Step.ROLLBACK && changes.size() > savedChanges) {
            changes.subList(savedChanges, changes.size()).clear();
            messageBytes = savedMessageBytes;
            // They may have been noted as the undone changes left them.
            directories.clear();
        } else if (step != Step.ROLLBACK && step != Step.BACKDATED) {
            savedChanges = changes.size();
            savedMessageBytes = messageBytes;
        }
    }

    /** The changes of this log entry; null if there are too many to keep. */
    @Nullable List<ChangeEvent> changes() {
        return dropped ? null : List.copyOf(changes);
    }

    /** Whose rights this log entry has changed. */
    NewRights rights() {
        Set<String> groups = Set.of();
        if (formerSuperusers != null && !formerSuperusers.equals(superusers())) {
            groups = Stream.concat(formerSuperusers.stream(), superusers().stream())
                    .collect(Collectors.toSet());
        }
        return regrouped.isEmpty() && groups.isEmpty() ? NewRights.NONE : new NewRights(Set.copyOf(regrouped), groups);
    }

    private Set<String> superusers() {
        String group = tree.permissions().superusers();
        return group == null ? Set.of() : Set.of(group);
    }

    @Override
    public void regrouped(String user) {
        regrouped.add(user);
    }

    @Override
    public void willUpdate(LookupResult place, Inode before) {
        if (before.number() == TreeView.ROOT
                && formerSuperusers == null
                && cause.get().isVisible()) {
            formerSuperusers = superusers();
        }
    }

    /** Heap that the changes take. */
    long heapBytes() {
        return heapBytes;
    }

    @Override
    public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        if (before != null && paths != null) {
            paths.forget();
        }
        note(before == null ? Kind.CREATED : Kind.MOVED, null, to, after::done);
    }

    @Override
    public void unlink(@Nullable LookupResult from, Inode before, Tree.Fate fate) {
        if (from != null) {
            note(Kind.DELETED, from, null, () -> before);
        }
    }

    @Override
    public void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {
        note(Kind.MOVED, from, to, after::done);
    }

    @Override
    public void update(LookupResult place, Inode before, Inode.Draft after) {
        if (cause.get().isVisible()) {
            withPath(place)
                    .ifPresent(real -> note(
                            Kind.UPDATED,
                            real,
                            real,
                            after::done,
                            hidesRights(before, after),
                            formerRights(before, after)));
        }
    }

    /** The mode is the mask of an access control list. */
    private boolean hidesRights(Inode before, Inode.Draft after) {
        boolean shown = showsRights(before, after);
        if (!before.isDirectory() || !(shown || after.changesXattrs())) {
            return false;
        }
        byte[] list = tree.xattrsAfter(after).get(Acl.ACCESS);
        return (shown && list != null)
                || !Arrays.equals(list, tree.xattrs(before).get(Acl.ACCESS));
    }

    private static boolean showsRights(Inode before, Inode.Draft after) {
        return after.mode != before.mode()
                || !after.owner.equals(before.owner())
                || !after.group.equals(before.group());
    }

    private @Nullable FormerRights formerRights(Inode before, Inode.Draft after) {
        if (!before.isDirectory() || !(showsRights(before, after) || hidesRights(before, after))) {
            return null;
        }
        return new FormerRights(
                before,
                Permissions.effectiveAcl(tree, before),
                Permissions.effectiveAcl(after.mode, tree.xattrsAfter(after).get(Acl.ACCESS)));
    }

    private Optional<LookupResult> withPath(LookupResult place) {
        if (place.hasPath()) {
            return Optional.of(place);
        }
        if (dropped || place.name() == null) {
            return Optional.empty();
        }
        paths = paths == null ? new RealPaths(tree.view()) : paths;
        try {
            return paths.of(place.directory(), place.name());
        } catch (OverBudgetException e) {
            dropped = true;
            changes.clear();
            return Optional.empty();
        }
    }

    @Override
    public void entryWritten(TreeKey.Entry key, byte @Nullable [] before, boolean exists) {
        if (paths != null && before != null && Dentry.decode(before).isDirectory()) {
            paths.forget();
        }
    }

    /** One entry leaves and comes back, so that whoever repeats the changes can do it one by one. */
    @Override
    public void exchange(Tree.Move there, Tree.Move back) {
        note(Kind.MOVED, back.from(), null, back.after()::done);
        note(Kind.MOVED, there.from(), there.to(), there.after()::done);
        note(Kind.MOVED, null, back.to(), back.after()::done);
    }

    /** As if another entry had taken its place, since anything below it may be different. */
    @Override
    public void restored(LookupResult place, @Nullable Inode before, Inode after) {
        if (before != null) {
            note(Kind.DELETED, place, null, () -> before.number() == after.number() ? after : before);
        }
        note(Kind.MOVED, null, place, () -> after);
        directories.clear();
    }

    private void note(Kind kind, @Nullable LookupResult from, @Nullable LookupResult to, Supplier<Inode> inode) {
        note(kind, from, to, inode, false, null);
    }

    private void note(
            Kind kind,
            @Nullable LookupResult from,
            @Nullable LookupResult to,
            Supplier<Inode> inode,
            boolean hidesRights,
            @Nullable FormerRights formerRights) {
        if (cause.get().isVisible()) {
            ChangeEvent change = new ChangeEvent(
                    kind,
                    from == null ? null : spot(from),
                    to == null ? null : spot(to),
                    inode.get(),
                    hidesRights,
                    formerRights);
            add(change);
            outdate(change.inode());
        }
    }

    private void add(ChangeEvent change) {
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
        DirectoryPath known = inode.isDirectory() ? directories.remove(inode.number()) : null;
        if (known != null) {
            known.outdate();
        }
    }

    private Spot spot(LookupResult place) {
        LookupResult named = place.named();
        return named == null || dropped ? Spot.ROOT : new Spot(directoryOf(named), Checks.requireName(named));
    }

    /** The directory that an entry is in. */
    private DirectoryPath directoryOf(LookupResult entry) {
        DirectoryPath known = directories.get(entry.directory());
        if (known != null && known.isCurrent()) {
            return known;
        }
        Inode inode = tree.directory(entry.directory());
        Acl acl = shared(Permissions.effectiveAcl(tree, inode));
        LookupResult itself = entry.above();
        DirectoryPath found = itself == null
                ? new DirectoryPath(inode, acl)
                : new DirectoryPath(directoryOf(itself), Name.of(Checks.requireName(itself)), inode, acl);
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
