package io.metroon.namespace.store;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map of rows whose versions share their nodes: a path-copying B+tree. One thread changes it. Taking a
 * {@link Version} costs nothing; the changes after it copy the nodes on their way. Keys and values are not copied.
 *
 * <p>A node has an {@linkplain #abbreviate abbreviation} of each key, so a search reads few of the keys themselves, each of which is a
 * cache miss.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class RowTree {
    private static final int NODE_ROWS_MAX = 32;
    /** Heap that a row takes besides its bytes: the headers of two arrays and three places in a node. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    private Node root = new Node(new Object(), true, 4);
    private Object owner = new Object();
    private long bytes;

    /** The rows at one moment. */
    static final class Version implements SortedRows {
        private final Node root;
        private final long bytes;

        private Version(Node root, long bytes) {
            this.root = root;
            this.bytes = bytes;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return root.get(key);
        }

        @Override
        public Iterator<Row> scan(byte[] from) {
            return new Scan(root, from);
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public SortedRows onHeap() {
            return this;
        }
    }

    /** The current version. */
    Version version() {
        owner = new Object();
        return new Version(root, bytes);
    }

    /** The heap that the rows take, approximately. */
    long bytes() {
        return bytes;
    }

    byte @Nullable [] get(byte[] key) {
        return root.get(key);
    }

    /** Sets a value. Returns the previous one, or null. */
    byte @Nullable [] put(byte[] key, byte[] value) {
        root = root.ownedBy(owner);
        byte[] before = root.put(key, abbreviate(key), value);
        if (root.size > NODE_ROWS_MAX) {
            Node above = new Node(owner, false, 4);
            above.insert(0, root.keys[0], root.abbreviations[0], root);
            above.split(0, false);
            root = above;
        }
        bytes += before == null ? weight(key, value) : value.length - before.length;
        return before;
    }

    /** Removes a row. Returns its value, or null if there was none. */
    byte @Nullable [] remove(byte[] key) {
        if (root.get(key) == null) {
            return null;
        }
        root = root.ownedBy(owner);
        byte[] before = root.remove(key, abbreviate(key));
        while (!root.leaf && root.size == 1) {
            root = (Node) root.slots[0];
        }
        bytes -= weight(key, before);
        return before;
    }

    /**
     * A number that is ordered like the keys, as an unsigned one: a lower key never has a higher number. Most keys are a table's code, a
     * small number of eight bytes, and a name. So it has the first byte, how many of the next eight are left without leading zeros, and
     * 52 bits from there on. In two busy tables a byte for the kind of row precedes the number, and takes eight of these bits. Missing
     * bytes count as zeros.
     */
    private static long abbreviate(byte[] key) {
        int head = key.length > 0 && (Table.USAGE.hasPlace(key) || Table.LEASE.hasPlace(key)) ? 2 : 1;
        int zeros = Long.numberOfLeadingZeros(word(key, head)) / Byte.SIZE;
        long rest = (long) (Long.BYTES - zeros) << 60 | word(key, head + zeros) >>> 4;
        int headBits = Byte.SIZE * head;
        return (word(key, 0) & ~(-1L >>> headBits)) | rest >>> headBits;
    }

    private static long word(byte[] key, int from) {
        if (key.length - from >= Long.BYTES) {
            return ByteWriter.int64At(key, from);
        } else if (key.length >= Long.BYTES && from < key.length) {
            return ByteWriter.int64At(key, key.length - Long.BYTES) << (Byte.SIZE * (from + Long.BYTES - key.length));
        }
        long word = 0;
        for (int i = from; i < key.length; i++) {
            word |= (key[i] & 0xFFL) << (56 - Byte.SIZE * (i - from));
        }
        return word;
    }

    /** Compares as {@link Arrays#compareUnsigned} does, and faster for short keys. */
    private static int compare(byte[] a, byte[] b) {
        int words = Math.min(a.length, b.length) >> 3;
        for (int i = 0; i < words; i++) {
            long left = ByteWriter.int64At(a, i << 3);
            long right = ByteWriter.int64At(b, i << 3);
            if (left != right) {
                return Long.compareUnsigned(left, right);
            }
        }
        for (int i = words << 3; i < a.length && i < b.length; i++) {
            if (a[i] != b[i]) {
                return Byte.compareUnsigned(a[i], b[i]);
            }
        }
        return a.length - b.length;
    }

    private static long weight(byte[] key, byte[] value) {
        return (long) ROW_OVERHEAD_BYTES + key.length + value.length;
    }

    /**
     * A leaf with values, or an inner node with children. The first key of an inner node counts as lower than any. Only
     * its owner may change it, and nobody once a version was taken.
     */
    private static final class Node {
        private final Object owner;
        private final boolean leaf;
        private int size;
        private long[] abbreviations;
        private byte[][] keys;
        private Object[] slots;

        Node(Object owner, boolean leaf, int room) {
            this.owner = owner;
            this.leaf = leaf;
            abbreviations = new long[room];
            keys = new byte[room][];
            slots = new Object[room];
        }

        Node ownedBy(Object changing) {
            if (owner == changing) {
                return this;
            }
            Node copy = new Node(changing, leaf, Math.min(NODE_ROWS_MAX + 1, size + 2));
            copyTo(0, copy, 0, size);
            copy.size = size;
            return copy;
        }

        private void copyTo(int from, Node target, int to, int count) {
            System.arraycopy(abbreviations, from, target.abbreviations, to, count);
            System.arraycopy(keys, from, target.keys, to, count);
            System.arraycopy(slots, from, target.slots, to, count);
        }

        /** The last place whose key is not above the given one; -1 if there is none. */
        int floor(byte[] key, long abbreviation) {
            int low = leaf ? 0 : 1;
            int high = size - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                long other = abbreviations[middle];
                if (other == abbreviation
                        ? compare(keys[middle], key) <= 0
                        : Long.compareUnsigned(other, abbreviation) < 0) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return high;
        }

        private boolean holds(int place, byte[] key, long abbreviation) {
            return place >= 0 && abbreviations[place] == abbreviation && Arrays.equals(keys[place], key);
        }

        byte @Nullable [] get(byte[] key) {
            long abbreviation = abbreviate(key);
            Node node = this;
            while (!node.leaf) {
                node = (Node) node.slots[node.floor(key, abbreviation)];
            }
            int place = node.floor(key, abbreviation);
            return node.holds(place, key, abbreviation) ? (byte[]) node.slots[place] : null;
        }

        byte @Nullable [] put(byte[] key, long abbreviation, byte[] value) {
            int place = floor(key, abbreviation);
            if (!leaf) {
                Node child = ownChild(place);
                byte[] before = child.put(key, abbreviation, value);
                if (child.size > NODE_ROWS_MAX) {
                    split(place, child.keys[child.size - 1] == key);
                }
                return before;
            }
            if (holds(place, key, abbreviation)) {
                byte[] before = (byte[]) slots[place];
                slots[place] = value;
                return before;
            }
            insert(place + 1, key, abbreviation, value);
            return null;
        }

        /** Removes a row that exists. */
        byte[] remove(byte[] key, long abbreviation) {
            int place = floor(key, abbreviation);
            if (leaf) {
                byte[] before = (byte[]) slots[place];
                delete(place);
                return before;
            }
            Node child = ownChild(place);
            byte[] before = child.remove(key, abbreviation);
            if (child.size == 0) {
                delete(place);
            }
            return before;
        }

        private Node ownChild(int place) {
            Node child = ((Node) slots[place]).ownedBy(owner);
            slots[place] = child;
            return child;
        }

        void insert(int place, byte[] key, long abbreviation, Object slot) {
            if (size == keys.length) {
                int room = Math.min(NODE_ROWS_MAX + 1, size + (size >> 1) + 2);
                abbreviations = Arrays.copyOf(abbreviations, room);
                keys = Arrays.copyOf(keys, room);
                slots = Arrays.copyOf(slots, room);
            }
            copyTo(place, this, place + 1, size - place);
            abbreviations[place] = abbreviation;
            keys[place] = key;
            slots[place] = slot;
            size++;
        }

        private void delete(int place) {
            size--;
            copyTo(place + 1, this, place, size - place);
            Arrays.fill(keys, size, size + 1, null);
            Arrays.fill(slots, size, size + 1, null);
        }

        /** Splits a child that is too large. If rows arrive in order, the left half stays full. */
        void split(int place, boolean appended) {
            Node left = (Node) slots[place];
            int kept = appended ? left.size - 1 : left.size / 2;
            int moved = left.size - kept;
            Node right = new Node(owner, left.leaf, moved + 2);
            left.copyTo(kept, right, 0, moved);
            right.size = moved;
            Arrays.fill(left.keys, kept, left.size, null);
            Arrays.fill(left.slots, kept, left.size, null);
            left.size = kept;
            insert(place + 1, right.keys[0], right.abbreviations[0], right);
        }
    }

    /** The rows of a version from a key on. */
    private static final class Scan extends Lookahead<Row> {
        private static final int DEPTH_MAX = 16;

        private final Node[] nodes = new Node[DEPTH_MAX];
        private final int[] places = new int[DEPTH_MAX];
        private int depth;

        Scan(Node root, byte[] from) {
            long abbreviation = abbreviate(from);
            Node node = root;
            while (!node.leaf) {
                int place = node.floor(from, abbreviation);
                nodes[depth] = node;
                places[depth++] = place + 1;
                node = (Node) node.slots[place];
            }
            int place = node.floor(from, abbreviation);
            nodes[depth] = node;
            places[depth] = node.holds(place, from, abbreviation) ? place : place + 1;
        }

        @Override
        protected @Nullable Row advance() {
            while (places[depth] == nodes[depth].size) {
                if (depth == 0) {
                    return null;
                }
                depth--;
                if (places[depth] < nodes[depth].size) {
                    descend();
                }
            }
            Node leaf = nodes[depth];
            int place = places[depth]++;
            return new Row(leaf.keys[place], (byte[]) leaf.slots[place]);
        }

        private void descend() {
            while (!nodes[depth].leaf) {
                Node child = (Node) nodes[depth].slots[places[depth]++];
                nodes[++depth] = child;
                places[depth] = 0;
            }
        }
    }
}
