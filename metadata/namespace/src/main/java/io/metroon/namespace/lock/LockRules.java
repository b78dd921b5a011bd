package io.metroon.namespace.lock;

import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Guard;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Preconditions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enforces locks (RFC 4918, 7). A command must name a lock for every locked entry that it changes; otherwise it is
 * refused with ELOCKED and the path of the lock. The token of another user's lock doesn't count. Of several shared locks one is enough. A
 * lock on a directory, of any depth, also protects the names in it. Without any locks a check costs one read. Apply thread only.
 */
public final class LockRules {
    private final Tree tree;
    private final LockTable locks;

    private Guard guard = Guard.NONE;

    public LockRules(Tree tree, LockTable locks) {
        this.tree = tree;
        this.locks = locks;
    }

    /**
     * Checks a guard's conditions and applies its locks to the commands until {@link #release}. Refuses nested guards.
     */
    public void hold(Guard next) {
        if (!guard.equals(Guard.NONE)) {
            throw Checks.invalid("a guarded command must not hold another");
        }
        requireHolds(next);
        guard = next;
    }

    /** Ends the guard. */
    public void release() {
        guard = Guard.NONE;
    }

    /** Checks a change of an entry's bytes or attributes. */
    public void requireUnlocked(LookupResult place) {
        if (locks.none() || !place.hasPath()) {
            return;
        }
        if (locks.isLinked(place)) {
            requireEachExclusive(place, locks.coveringAnyName(place));
        } else {
            requireNamed(locks.covering(place));
        }
    }

    /** Two directories with names of one file can both be locked exclusively. A change then needs both locks. */
    private void requireEachExclusive(LookupResult place, Iterable<LockRow> all) {
        LockRow missing = unnamed(all);
        for (Iterator<LockRow> rest = all.iterator(); missing == null && rest.hasNext(); ) {
            LockRow held = rest.next();
            missing = held.exclusive() && !isNamed(held) ? held : null;
        }
        if (missing != null) {
            throw refusedLinked(tree, place, missing);
        }
    }

    /** Names the lock of a file with several names only if the caller could find its path by listing. */
    static RefusedException refusedLinked(TreeView tree, LookupResult place, LockRow held) {
        boolean known = held.directory() == 0
                || (tree.isWithin(held.directory(), tree.permissions().scope())
                        && tree.permissions().mayList(held.directory(), TreeView.ROOT));
        return Checks.refused(ErrorCode.ELOCKED, known ? held.path() : place.path(), "locked");
    }

    /** Checks a change of a directory's names. */
    public void requireNamesUnlocked(FilePath path, long directory) {
        if (!locks.none()) {
            requireNamed(locks.covering(LookupResult.itself(path, directory)));
        }
    }

    /** Checks the removal of an entry from its name, with everything below it. */
    public void requireRemovable(LookupResult place, Inode inode) {
        if (locks.none()) {
            return;
        }
        requireNamed(locks.covering(place));
        if (inode.isLinked() && tree.has(Feature.LINKED_REMOVALS)) {
            // The removal ends a lock that was taken by another name.
            requireEachExclusive(place, locks.covering(place));
        }
        requireNamed(locks.covering(LookupResult.itself(place.path(), place.directory())));
        Iterator<LockRow> below = inode.isDirectory()
                ? locks.below(inode.number())
                : List.<LockRow>of().iterator();
        while (below.hasNext()) {
            LockRow first = unnamed(locks.on(below.next().inode()));
            if (first != null) {
                throw refusedBelow(tree, first);
            }
        }
    }

    /** Removes the locks on a deleted or moved entry and below it. */
    public void drop(Inode inode) {
        locks.dropAll(inode);
    }

    private void requireNamed(Iterable<LockRow> needed) {
        LockRow first = unnamed(needed);
        if (first != null) {
            throw refused(tree, first);
        }
    }

    /** The first of some locks, if the command names none of them. */
    private @Nullable LockRow unnamed(Iterable<LockRow> needed) {
        LockRow first = null;
        for (LockRow held : needed) {
            if (isNamed(held)) {
                return null;
            }
            first = first == null ? held : first;
        }
        return first;
    }

    /** A token counts only from the user who took the lock. */
    private boolean isNamed(LockRow held) {
        return guard.tokens().contains(held.token()) && tree.permissions().mayUseLockOf(held.user());
    }

    /** Names the locked entry, unless the caller may not know that it exists. */
    static RefusedException refused(TreeView tree, LockRow held) {
        return held.directory() == 0 || tree.permissions().reaches(held.directory())
                ? Checks.refused(ErrorCode.ELOCKED, held.path(), "locked")
                : lockedBelow();
    }

    /** The same for an entry whose name the caller has not given. */
    static RefusedException refusedBelow(TreeView tree, LockRow held) {
        boolean secret =
                tree.has(Feature.STRICT_RIGHTS) && !tree.permissions().mayList(held.directory(), TreeView.ROOT);
        return secret ? lockedBelow() : refused(tree, held);
    }

    private static RefusedException lockedBelow() {
        return new RefusedException(ErrorCode.ELOCKED, "an entry below is locked");
    }

    private void requireHolds(Guard conditions) {
        List<Guard.Alternative> anyOf = conditions.anyOf();
        if (!anyOf.isEmpty() && anyOf.stream().noneMatch(this::holds)) {
            throw new RefusedException(ErrorCode.ECONDITION, "no list of the If header holds");
        }
        Guard.Alternative required = conditions.required();
        if (required != null && !holds(required)) {
            throw Checks.refused(ErrorCode.ECONDITION, required.path(), "is not in the state that the request expects");
        }
    }

    private boolean holds(Guard.Alternative alternative) {
        LookupResult place;
        try {
            place = tree.open(alternative.path(), true);
        } catch (RefusedException nowhere) {
            return alternative.allOf().stream().allMatch(Guard.Term::negated);
        }
        Set<String> covering = new HashSet<>();
        locks.coveringAnyName(place).forEach(held -> covering.add(held.token()));
        return alternative.allOf().stream().allMatch(term -> holds(term, place, covering) != term.negated());
    }

    private boolean holds(Guard.Term term, LookupResult place, Set<String> covering) {
        if (term.token() != null) {
            return covering.contains(term.token());
        }
        Dentry dentry = place.dentry();
        if (Condition.Tag.ANY.equals(term.tag()) && tree.has(Feature.ABSENCE_GUARDS)) {
            return dentry != null;
        }
        return term.tag() != null && dentry != null && Preconditions.matches(tree, term.tag(), tree.inode(dentry));
    }
}
