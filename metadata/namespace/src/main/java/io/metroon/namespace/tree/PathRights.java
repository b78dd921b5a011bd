package io.metroon.namespace.tree;

import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Compares the rights on a path with those that a client has checked its own user against. The client's number has, from above: the depth of the
 * first entry, 11 bits for the count of entries, and the upper 31 bits of their CRC-32C. For one walk.
 */
final class PathRights {
    private final CRC32C sum = new CRC32C();
    private final long first;
    private final long last;
    private final long expected;

    PathRights(long rights) {
        first = rights >>> 42;
        last = first + (rights >>> 31 & 0x7ff) - 1;
        expected = rights & Integer.MAX_VALUE;
    }

    boolean endWithin(int depth) {
        return first <= last && last <= depth;
    }

    /** Takes the entry at the next depth. False if it is the last, and the rights differ. */
    boolean pass(int depth, Inode entry, Function<Inode, byte[]> aclOf) {
        if (depth < first || depth > last) {
            return true;
        }

        sum.update((Integer.toOctalString(entry.mode() & 01777) + ':' + entry.owner() + ':' + entry.group() + ':')
                .getBytes(StandardCharsets.UTF_8));
        if (entry.hasXattrs()) {
            sum.update(aclOf.apply(entry));
        }
        sum.update('\n');
        return depth < last || sum.getValue() >>> 1 == expected;
    }
}
