package io.metroon.namespace.tree;

import io.metroon.namespace.Attributes;
import io.metroon.namespace.Command;
import io.metroon.namespace.EntryType;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Reply;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates files, directories and symlinks. */
final class CreateHandler {
    private final Tree tree;
    private final AttributeRules attributeRules;
    private final OwnerRules ownerRules;
    private final LockRules lockRules;
    private final Limits limits;

    CreateHandler(Tree tree, AttributeRules attributeRules, OwnerRules ownerRules, LockRules lockRules, Limits limits) {
        this.tree = tree;
        this.attributeRules = attributeRules;
        this.ownerRules = ownerRules;
        this.lockRules = lockRules;
        this.limits = limits;
    }

    Reply handle(Command.Create create) {
        Checks.requireLegalTarget(create.type(), create.target());
        Checks.requireLegal(create.attributes(), create.type(), limits);
        UnaryOperator<LookupResult> missing = create.parents() ? this::makeDirectory : UnaryOperator.identity();
        LookupResult place = PathWalk.resolve(tree, create.path(), false, limits.linksFollowedMax(), missing);
        Dentry existing = place.dentry();
        if (existing != null) {
            return keep(create, tree.inode(existing));
        }
        Checks.requireCondition(tree, create.condition(), create.path(), null);
        Inode made = make(place, create.type(), create.target(), create.attributes());
        tree.extendPaths(place, made);
        return new Reply.Stated(tree.stat(create.path(), made), true);
    }

    private Reply keep(Command.Create create, Inode existing) {
        Checks.requireCondition(tree, create.condition(), create.path(), existing);
        if (create.ifExists() == Command.IfExists.REFUSE || existing.type() != create.type()) {
            throw Checks.refused(ErrorCode.EEXIST, create.path(), "exists already");
        }
        return new Reply.Stated(tree.stat(create.path(), existing), false);
    }

    private LookupResult makeDirectory(LookupResult place) {
        // Sets only its name. The caller extends the paths once, after the last entry.
        Inode made = make(place, EntryType.DIRECTORY, null, Attributes.NONE);
        tree.nameDirectory(place, made);
        return place.with(made.dentry());
    }

    /** Creates an empty file under a free name. */
    Inode makeFile(LookupResult place) {
        Inode made = make(place, EntryType.FILE, null, Attributes.NONE);
        tree.extendPaths(place, made);
        return made;
    }

    private Inode make(LookupResult place, EntryType type, byte @Nullable [] target, Attributes attributes) {
        Attributes given = ownerRules.ofNew(place, type, attributes);
        lockRules.requireNamesUnlocked(place.path(), place.directory());
        Inode.Draft draft = tree.create(type);
        draft.parent = type == EntryType.DIRECTORY ? place.directory() : 0;
        draft.target = target;
        attributeRules.apply(place.path(), draft, given);
        Inode made = draft.done();
        tree.link(place, made);
        tree.namesChanged(place.directory());
        tree.changes().created(place, made);
        return made;
    }
}
