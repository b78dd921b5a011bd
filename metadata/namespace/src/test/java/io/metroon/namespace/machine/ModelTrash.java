package io.metroon.namespace.machine;

import io.metroon.namespace.TrashChange;
import io.metroon.namespace.machine.ModelTree.Node;
import io.metroon.namespace.machine.ModelTree.Refused;
import io.metroon.namespace.machine.ModelTree.Spot;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.TrashLimits;
import java.util.ArrayList;
import java.util.List;

/** The model's trash: a list of whole directories. It knows no ids, and no limit but the age. */
final class ModelTrash implements TrashChange.Handler<String> {
    record Item(FilePath path, String user, long deletedMillis, Node node) {}

    private final ModelTree tree;
    private long keepMillis = TrashLimits.DEFAULT.keepMillis();
    List<Item> items = new ArrayList<>();
    boolean enabled;
    long clockMillis;

    ModelTrash(ModelTree tree) {
        this.tree = tree;
    }

    private String user() {
        return tree.rights.system() ? "" : tree.rights.caller().user();
    }

    void add(FilePath path, Node node) {
        if (enabled && keepMillis > 0 && !node.children.isEmpty()) {
            items.add(new Item(path, user(), clockMillis, node));
        }
    }

    void expire() {
        items.removeIf(item -> item.deletedMillis() + keepMillis <= clockMillis);
    }

    @Override
    public String handle(TrashChange.Undelete undelete) {
        tree.rights.needWholeTree();
        Item item = items.stream()
                .filter(one -> one.user().equals(user()) && one.path().equals(undelete.path()))
                .reduce((older, newer) -> newer)
                .orElseThrow(() -> new Refused(ErrorCode.ENOENT));
        Spot to = tree.walk(undelete.to(), false, false);
        ModelSnapshots.require(to.node() == null, ErrorCode.EEXIST);
        tree.rights.needNames(to.directory());
        items.remove(item);
        tree.touch(item.node());
        tree.put(to, item.node());
        return tree.saw(undelete.to(), item.node());
    }

    @Override
    public String handle(TrashChange.Empty empty) {
        tree.rights.needWholeTree();
        items.removeIf(item -> item.user().equals(user()));
        return ModelTree.DONE;
    }

    @Override
    public String handle(TrashChange.SetLimits set) {
        tree.rights.needWholeTree();
        ModelSnapshots.require(tree.rights.all(), ErrorCode.EPERM);
        keepMillis = set.limits().keepMillis();
        return ModelTree.DONE;
    }

    @Override
    public String handle(TrashChange.MakeRoom makeRoom) {
        throw new IllegalStateException("see TrashTest");
    }
}
