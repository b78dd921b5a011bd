package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lock.LockRules;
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
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Creates files, directories and symlinks. */
public record CreateHandler(Tree tree, LockRules locks) {
    public Reply handle(Command.Create create) {
        Checks.requireLegalTarget(create.type(), create.target());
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
                : make(place, create.type(), create.attributes(), draft -> draft.target = create.target());
        return new Reply.Stated(tree.stat(create.path(), inode), existing == null);
    }

    private LookupResult makeParent(LookupResult place) {
        Inode made =
                tree.during(Tree.Cause.PARENT, () -> make(place, EntryType.DIRECTORY, Attributes.NONE, draft -> {}));
        return place.with(made.dentry());
    }

    /** Creates an empty file under a free name. */
    public Inode makeFile(LookupResult place) {
        return make(place, EntryType.FILE, Attributes.NONE, draft -> {});
    }

    /** Creates an entry under a free name; {@code fill} sets its content or target. */
    Inode make(LookupResult place, EntryType type, Attributes wanted, Consumer<Inode.Draft> fill) {
        Attributes given = new OwnerRules(tree).ofNew(place, type, wanted);
        locks.requireNamesUnlocked(place.path(), place.directory());
        Inode.Draft draft = tree.create(type);
        fill.accept(draft);
        new AttributeRules(tree).apply(place.path(), draft, given);
        return tree.link(place, draft);
    }
}
