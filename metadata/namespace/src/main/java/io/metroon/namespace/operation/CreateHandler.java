package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.OwnerRules;
import io.metroon.namespace.tree.Preconditions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.UsageCounter;
import io.metroon.namespace.version.Versions;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Creates entries, and further names of files. */
public record CreateHandler(Tree tree, LockRules locks) {
    public Reply handle(Command.Create create) {
        Checks.requireLegalTarget(create.type(), create.target());
        Checks.requireLegalDevice(create.type(), create.device());
        Checks.requireLegal(create.attributes(), create.type(), tree.limits());
        UnaryOperator<LookupResult> missing = create.parents() ? this::makeParent : UnaryOperator.identity();
        LookupResult place = tree.open(tree, create.path(), false, missing).place();
        Inode existing = place.dentry() == null ? null : tree.inode(place.dentry());
        Preconditions.requireCondition(tree, create.condition(), create.path(), existing);
        if (existing != null && (create.ifExists() == Command.IfExists.REFUSE || existing.type() != create.type())) {
            throw Checks.refused(ErrorCode.EEXIST, create.path(), "exists already");
        }
        Inode inode = existing != null
                ? existing
                : make(place, create.type(), create.attributes(), draft -> {
                    draft.target = create.target();
                    draft.device = create.device();
                });
        return new Reply.Stated(tree.stat(create.path(), inode), existing == null);
    }

    public Reply handle(Command.Link link) {
        LookupResult from = tree.openFile(link.from(), false);
        Inode file = tree.inode(Checks.requireDentry(from));
        LookupResult to = tree.open(link.to(), false);
        if (to.dentry() != null) {
            throw Checks.refused(ErrorCode.EEXIST, link.to(), "exists already");
        }
        tree.permissions().requireLinkable(link.from(), file);
        tree.permissions().requireAddable(to);
        if (file.isDirectory()) {
            throw Checks.refused(ErrorCode.EPERM, link.from(), "a directory has one name");
        }
        if (link.from().anchor() instanceof Anchor.Handle handle
                && file.nlink() == 0
                && tree.has(Feature.TEMPORARY_FILES)
                && tree.permissions().requireHandle(handle).access() == LeaseChange.Access.TEMPORARY) {
            return publish(handle, file, to);
        }
        if (!from.hasPath()) {
            throw Checks.refused(ErrorCode.ENOENT, link.from(), "the file was deleted");
        }
        if (file.nlink() >= Command.Link.NAMES_MAX) {
            throw Checks.refused(
                    ErrorCode.EMLINK, link.from(), "a file has at most " + Command.Link.NAMES_MAX + " names");
        }
        new Versions(tree).requireLinkable(from, file, to);
        locks.requireUnlocked(from);
        locks.requireNamesUnlocked(to.path(), to.directory());
        UsageCounter.requireCountable(tree, file.size());
        return new Reply.Stated(tree.stat(link.to(), tree.link(from, file, to)), true);
    }

    /** The handle becomes an ordinary one: a file that was deleted never comes back. */
    private Reply publish(Anchor.Handle handle, Inode file, LookupResult to) {
        locks.requireNamesUnlocked(to.path(), to.directory());
        UsageCounter.requireCountable(tree, file.size());
        tree.rows()
                .put(
                        new LeaseKey.Handle(handle.lease(), handle.id()),
                        new Leases.Opened(file.number(), LeaseChange.Access.READ_WRITE)
                                .encode(tree.rows().revision()));
        return new Reply.Stated(tree.stat(to.path(), tree.linkNameless(to, file)), true);
    }

    /** Creates a missing directory of a path that is being walked. */
    public LookupResult makeParent(LookupResult place) {
        Inode made =
                tree.during(Tree.Cause.PARENT, () -> make(place, EntryType.DIRECTORY, Attributes.NONE, draft -> {}));
        return place.with(made.dentry());
    }

    /** Creates an empty file under a free name. */
    public Inode makeFile(LookupResult place) {
        return make(place, EntryType.FILE, Attributes.NONE, draft -> {});
    }

    /** Creates an entry under a free name; {@code fill} sets its content or target. */
    public Inode make(LookupResult place, EntryType type, Attributes wanted, Consumer<Inode.Draft> fill) {
        Attributes given = new OwnerRules(tree).ofNew(place, type, wanted);
        locks.requireNamesUnlocked(place.path(), place.directory());
        Inode.Draft draft = tree.create(type);
        fill.accept(draft);
        new AttributeRules(tree).apply(place.path(), draft, given);
        return tree.link(place, draft);
    }
}
