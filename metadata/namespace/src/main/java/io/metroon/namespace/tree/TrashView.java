package io.metroon.namespace.tree;

import io.metroon.namespace.Reply;
import io.metroon.namespace.TrashItem;
import io.metroon.namespace.TrashLimits;
import io.metroon.namespace.Usage;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The trash at one revision. As thread-safe as its view. The first byte of a key in {@link Table#TRASH} tells the kind of row:
 *
 * <ul>
 *   <li>{@code C}, id, directory → the name from which on its entries are not counted yet;
 *   <li>{@code D}, directory → nothing: it is in the trash;
 *   <li>{@code I}, id → the {@link TrashItem};
 *   <li>{@code L} → the {@link TrashLimits}, unless they were never set;
 *   <li>{@code S}, user → the {@link Sum} of this user;
 *   <li>{@code T} → the {@link Sum} of all users;
 *   <li>{@code U}, user, id → nothing: the items of a user by age.
 * </ul>
 */
record TrashView(View view) {
    static final byte UNCOUNTED = 'C';
    static final byte DIRECTORY = 'D';
    static final byte ITEM = 'I';
    static final byte LIMITS = 'L';
    static final byte SUM = 'S';
    static final byte TOTAL = 'T';
    static final byte OF_USER = 'U';

    /** With the longest paths a page takes 1 MiB. */
    private static final int PAGE_ITEMS = 250;

    /** Several items together. */
    record Sum(long items, Usage usage) {
        static final Sum NONE = new Sum(0, Usage.NONE);

        Sum plus(long moreItems, Usage more) {
            return new Sum(items + moreItems, usage.plus(more));
        }

        byte[] encode(long writtenAt) {
            return write(RowFormat.begin(writtenAt, 24).varint(items), usage).toBytes();
        }

        static Sum decode(byte[] value) {
            ByteReader in = RowFormat.payload(value);
            return new Sum(in.varint(), readUsage(in));
        }
    }

    static byte[] key(byte kind, long... numbers) {
        return key(new ByteWriter(17).int8(kind), numbers);
    }

    static byte[] key(byte kind, String user, long... numbers) {
        return key(new ByteWriter(32).int8(kind).string(user), numbers);
    }

    private static byte[] key(ByteWriter start, long[] numbers) {
        for (long number : numbers) {
            start.int64(number);
        }
        return start.toBytes();
    }

    /** The number with which the key of a row ends. */
    static long lastNumber(Row row) {
        return ByteWriter.int64At(row.key(), row.key().length - Long.BYTES);
    }

    private static ByteWriter write(ByteWriter bytes, Usage usage) {
        return bytes.varint(usage.files())
                .varint(usage.directories())
                .varint(usage.symlinks())
                .varint(usage.bytes());
    }

    private static Usage readUsage(ByteReader in) {
        return new Usage(in.varint(), in.varint(), in.varint(), in.varint());
    }

    static byte[] encode(TrashItem item, long writtenAt) {
        ByteWriter bytes = RowFormat.begin(writtenAt, 96).int64(item.inode());
        LockView.LockRow.write(bytes, item.path());
        bytes.string(item.user()).int64(item.deletedNanos()).int64(item.clockMillis());
        return write(bytes, item.usage()).bool(item.counted()).toBytes();
    }

    static byte[] encode(TrashLimits limits, long writtenAt) {
        return RowFormat.begin(writtenAt, 16)
                .int64(limits.keepMillis())
                .int64(limits.bytesMax())
                .toBytes();
    }

    static TrashItem decode(long id, byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new TrashItem(
                id,
                in.int64(),
                LockView.LockRow.path(in),
                in.string(),
                in.int64(),
                in.int64(),
                readUsage(in),
                in.bool());
    }

    TrashLimits limits() {
        byte[] value = view.get(Table.TRASH, key(LIMITS));
        if (value == null) {
            return TrashLimits.DEFAULT;
        }
        ByteReader in = RowFormat.payload(value);
        return new TrashLimits(in.int64(), in.int64());
    }

    Sum sum(byte[] key) {
        byte[] value = view.get(Table.TRASH, key);
        return value == null ? Sum.NONE : Sum.decode(value);
    }

    Sum total() {
        return sum(key(TOTAL));
    }

    /** Whether a directory is an item. Those below it are not. */
    boolean has(long directory) {
        return view.get(Table.TRASH, key(DIRECTORY, directory)) != null;
    }

    @Nullable TrashItem item(long id) {
        byte[] value = view.get(Table.TRASH, key(ITEM, id));
        return value == null ? null : decode(id, value);
    }

    /** The items of all users after an id, oldest first. */
    Stream<TrashItem> items(long after) {
        return rows(key(ITEM), key(ITEM, after + 1)).map(row -> decode(lastNumber(row), row.value()));
    }

    /** The items of one user after an id, oldest first. */
    Stream<TrashItem> items(String user, long after) {
        return rows(key(OF_USER, user), key(OF_USER, user, after + 1))
                .map(row -> Objects.requireNonNull(item(lastNumber(row))));
    }

    /** The first row whose key has a prefix. */
    Optional<Row> first(byte[] prefix) {
        return rows(prefix, prefix).findFirst();
    }

    private Stream<Row> rows(byte[] prefix, byte[] from) {
        return view.scan(Table.TRASH, from, prefix.length).stream();
    }

    /** An item that has to go at a time of the log clock, for its age or because its user has too much. */
    Optional<TrashItem> firstDue(long clockMillis) {
        Optional<TrashItem> oldest = items(0).findFirst();
        TrashLimits limits = limits();
        if (oldest.isEmpty() || clockMillis - oldest.get().clockMillis() >= limits.keepMillis()) {
            return oldest;
        }
        if (!limits.isExceededBy(total().usage())) {
            return Optional.empty();
        }
        return rows(key(SUM), key(SUM))
                .filter(row -> limits.isExceededBy(Sum.decode(row.value()).usage()))
                .map(row -> items(new ByteReader(row.key(), 1).string(), 0)
                        .findFirst()
                        .orElseThrow())
                .filter(item -> clockMillis - item.clockMillis() >= TrashLimits.GRACE_MILLIS)
                .findFirst();
    }

    /** Whether housekeeping has something to count or to delete. */
    boolean hasWork(long clockMillis, boolean counting) {
        return (counting && first(key(UNCOUNTED)).isPresent())
                || firstDue(clockMillis).isPresent();
    }

    /** A page of what a caller may see. */
    Reply.Trash page(Permissions permissions, long after) {
        permissions.requireWholeTree();
        Stream<TrashItem> visible = permissions.isSuperuser() ? items(after) : items(permissions.user(), after);
        List<TrashItem> found = visible.limit(PAGE_ITEMS + 1).toList();
        return new Reply.Trash(
                found.subList(0, Math.min(PAGE_ITEMS, found.size())), found.size() > PAGE_ITEMS, limits());
    }
}
