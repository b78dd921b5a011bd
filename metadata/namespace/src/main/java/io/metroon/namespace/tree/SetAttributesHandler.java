package io.metroon.namespace.tree;

import io.metroon.namespace.Attributes;
import io.metroon.namespace.Command;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Reply;

/** Changes attributes. A request without attributes changes nothing, not even a time. */
final class SetAttributesHandler {
    private final Tree tree;
    private final AttributeRules attributeRules;
    private final OwnerRules ownerRules;
    private final LockRules lockRules;
    private final Limits limits;

    SetAttributesHandler(
            Tree tree, AttributeRules attributeRules, OwnerRules ownerRules, LockRules lockRules, Limits limits) {
        this.tree = tree;
        this.attributeRules = attributeRules;
        this.ownerRules = ownerRules;
        this.lockRules = lockRules;
        this.limits = limits;
    }

    Reply handle(Command.SetAttributes set) {
        LookupResult place = PathWalk.resolve(tree, set.path(), set.follow(), limits.linksFollowedMax());
        Dentry dentry = set.mustBeDirectory() ? Checks.requireDirectory(place) : Checks.requireDentry(place);
        Inode inode = tree.inode(dentry);
        Checks.requireLegal(set.attributes(), inode.type(), limits);
        Checks.requireCondition(tree, set.condition(), set.path(), inode);
        lockRules.requireUnlocked(place);
        Inode changed = set.attributes().equals(Attributes.NONE) ? inode : change(set, place, inode);
        return new Reply.Stated(tree.stat(set.path(), changed), false);
    }

    private Inode change(Command.SetAttributes set, LookupResult place, Inode inode) {
        Inode.Draft draft = tree.change(place, inode);
        attributeRules.apply(set.path(), draft, ownerRules.ofChange(set.path(), inode, set.attributes()));
        Inode changed = draft.done();
        tree.save(place, changed);
        tree.changes().updated(place, changed);
        return changed;
    }
}
