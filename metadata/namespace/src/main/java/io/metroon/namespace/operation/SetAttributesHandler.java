package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.OwnerRules;
import io.metroon.namespace.tree.Preconditions;
import io.metroon.namespace.tree.Tree;

/** Changes attributes. A request without attributes changes nothing, not even a time. */
public record SetAttributesHandler(Tree tree, LockRules locks) {
    public Reply handle(Command.SetAttributes set) {
        LookupResult place = tree.openFile(set.path(), set.follow());
        Inode inode = tree.inode(set.mustBeDirectory() ? Checks.requireDirectory(place) : Checks.requireDentry(place));
        Checks.requireLegal(set.attributes(), inode.type(), tree.limits());
        Preconditions.requireCondition(tree, set.condition(), set.path(), inode);
        locks.requireUnlocked(place);
        if (!set.attributes().equals(Attributes.NONE)) {
            Attributes given = new OwnerRules(tree).ofChange(set.path(), inode, set.attributes());
            Inode before = inode;
            inode = tree.update(
                    place, before, draft -> new AttributeRules(tree).apply(set.path(), before, draft, given));
        }
        return new Reply.Stated(tree.stat(set.path(), inode), false);
    }
}
