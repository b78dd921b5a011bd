package io.metroon.namespace.model;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.stream.Stream;

/**
 * The names of a deep path in one array. A request can have two million names, which as objects would take 100 MB. The paths that are derived
 * from one share its array. Immutable.
 */
final class PackedNames extends AbstractList<Name> implements RandomAccess {
    /** Fewer stay as they are. */
    static final int COUNT_MIN = 64;

    private final byte[] bytes;
    /** Where each begins, and where the last one ends. */
    private final char[] bounds;

    private final int packed;
    private final List<Name> appended;

    private PackedNames(byte[] bytes, char[] bounds, int packed, List<Name> appended) {
        this.bytes = bytes;
        this.bounds = bounds;
        this.packed = packed;
        this.appended = appended;
    }

    static PackedNames of(FilePath path) {
        List<Name> names = path.names();
        ByteBuffer bytes = ByteBuffer.allocate(path.bytes() - names.size());
        char[] bounds = new char[names.size() + 1];
        for (int i = 0; i < names.size(); i++) {
            bounds[i + 1] = (char) bytes.put(names.get(i).bytes()).position();
        }
        return new PackedNames(bytes.array(), bounds, names.size(), List.of());
    }

    @Override
    public Name get(int index) {
        return index < packed
                ? Name.owning(Arrays.copyOfRange(bytes, bounds[index], bounds[index + 1]))
                : appended.get(index - packed);
    }

    @Override
    public int size() {
        return packed + appended.size();
    }

    @Override
    public List<Name> subList(int from, int to) {
        if (from != 0 || to < COUNT_MIN) {
            return super.subList(from, to);
        }
        return new PackedNames(bytes, bounds, Math.min(to, packed), appended.subList(0, Math.max(0, to - packed)));
    }

    PackedNames with(Name last) {
        return new PackedNames(
                bytes,
                bounds,
                packed,
                Stream.concat(appended.stream(), Stream.of(last)).toList());
    }

    /** The bytes of all names. */
    int length() {
        return bounds[packed] + appended.stream().mapToInt(Name::length).sum();
    }

    /** What they take besides these, approximately. */
    int overhead(int ofObject) {
        return Character.BYTES * bounds.length + ofObject * (2 + appended.size());
    }
}
