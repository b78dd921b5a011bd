package io.metroon.namespace.extent;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.SnapshotKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.version.History;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recounts who has each content and chunk. A stored count that is too low frees the bytes of a file long after the command that was
 * wrong, and one that is too high never frees them.
 */
public final class References {
    private final View view;
    private final Map<Long, Long> owners = new HashMap<>();
    private final Map<Chunk, Long> chunks = new HashMap<>();
    private final Set<Long> stored = new HashSet<>();

    private References(View view) {
        this.view = view;
    }

    /** Fails unless the counts in a state are right. */
    public static void recount(View view) {
        References references = new References(view);
        references.countInodes();
        references.countContents();
        references.compare();
    }

    private Stream<Row> rows(Table table) {
        return view.scan(table.keyOf(), 0).stream();
    }

    /** A file counts once in the tree, whatever its names. In a snapshot, each name counts. */
    private void countInodes() {
        Map<Long, Inode> live = new HashMap<>();
        rows(Table.INODE).forEach(row -> live.put(row.keyNumber(0), Inode.decode(row.keyNumber(0), row.value())));
        rows(Table.DENTRY)
                .map(row -> Dentry.decode(row.value()).embedded())
                .filter(Objects::nonNull)
                .forEach(inode -> live.put(inode.number(), inode));
        live.values().forEach(this::count);
        rows(Table.PREIMAGE).forEach(this::countPreimage);
        History.oldInodes(view).forEach(this::count);
    }

    private void countPreimage(Row row) {
        SnapshotKey.Preimage key = SnapshotKey.Preimage.of(row);
        if (key.table() != Table.DENTRY || Dentry.isDirectory(row.value())) {
            return;
        }
        Dentry name = Dentry.decode(row.value());
        Inode inode = name.embedded();
        if (inode == null) {
            byte[] value = view.get(new SnapshotKey.Preimage(
                    Table.INODE, Table.INODE.keyOf(name.inode()).bytes(), key.snapshot()));
            inode = Inode.decode(name.inode(), Objects.requireNonNull(value));
        }
        count(inode);
    }

    private void count(Inode inode) {
        if (inode.isChunked()) {
            own(inode.contentNumber());
        }
    }

    private void own(long number) {
        owners.merge(number, 1L, Long::sum);
    }

    private void name(List<Chunk> named) {
        named.forEach(chunk -> chunks.merge(chunk, 1L, Long::sum));
    }

    private void countContents() {
        rows(Table.UPLOAD).forEach(row -> own(row.lastKeyNumber()));
        rows(Table.EXTENT).forEach(row -> {
            stored.add(row.keyNumber(0));
            name(Extents.chunks(row.value()));
        });
        rows(Table.PIECE).forEach(row -> {
            PieceNode node = PieceNode.decode(row.value());
            stored.add(row.keyNumber(0));
            name(node.chunks());
            node.children().forEach(child -> own(child.number()));
        });
        rows(Table.SPAN).forEach(row -> {
            stored.add(row.keyNumber(0));
            own(Span.decode(row.value()).content());
        });
    }

    private void compare() {
        List<Long> deleted = rows(Table.DOOMED).map(Row::lastKeyNumber).toList();
        assertThat(deleted.stream().filter(owners::containsKey))
                .as("deleted contents that have an owner")
                .isEmpty();
        assertThat(Set.copyOf(deleted)).as("contents that are deleted once").hasSameSizeAs(deleted);
        deleted.forEach(stored::remove);
        assertThat(stored).as("contents with an owner").isEqualTo(owners.keySet());

        Map<Long, Long> shared = new HashMap<>();
        rows(Table.SHARED).forEach(row -> {
            long content = row.keyNumber(0);
            shared.put(content, 1 + view.number(new ExtentKey.Sharers(content)));
        });
        owners.values().removeIf(count -> count == 1);
        assertThat(shared).as("owners of shared contents").isEqualTo(owners);

        Map<Chunk, Long> held = new HashMap<>();
        rows(Table.CHUNK)
                .map(Extents::heldChunk)
                .forEach(chunk -> held.put(chunk, view.number(new ExtentKey.References(chunk))));
        assertThat(held).as("references to chunks").isEqualTo(chunks);
    }
}
