package io.metroon.namespace.delegation;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A delegation as it is stored.
 *
 * @param directories the delegated one, and those above it up to the root
 * @param reserved how many inode numbers it got last
 */
record DelegationRow(
        long lease, List<Long> directories, boolean recalled, long nextInode, long endInode, int reserved) {
    static DelegationRow decode(long lease, byte[] value) {
        ByteReader in = RowFormat.payload(value);
        List<Long> directories = new ArrayList<>();
        do {
            directories.add(in.varint());
        } while (directories.get(directories.size() - 1) != TreeView.ROOT);
        return new DelegationRow(lease, directories, in.bool(), in.int64(), in.int64(), in.int32());
    }

    byte[] encode(long revision) {
        ByteWriter bytes = RowFormat.begin(revision, 64);
        directories.forEach(bytes::varint);
        return bytes.bool(recalled)
                .int64(nextInode)
                .int64(endInode)
                .int32(reserved)
                .toBytes();
    }

    long directory() {
        return directories.get(0);
    }

    /** The rows by which the directories find it. */
    List<RowKey> marks() {
        return IntStream.range(0, directories.size())
                .<RowKey>mapToObj(depth -> new LeaseKey.Below(directories.get(depth), depth, lease))
                .toList();
    }

    DelegationRow afterRecall() {
        return new DelegationRow(lease, directories, true, nextInode, endInode, reserved);
    }

    DelegationRow withNumbers(long first, int count) {
        return new DelegationRow(lease, directories, recalled, first, first + count, count);
    }

    DelegationRow afterUseOf(long inode) {
        return new DelegationRow(lease, directories, recalled, inode + 1, endInode, reserved);
    }
}
