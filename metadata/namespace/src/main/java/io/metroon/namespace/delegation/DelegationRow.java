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
 * @param reserved how many inode numbers it got last; 0 for a read delegation
 * @param ignored recalls since the holder last sent a change, about a second apart; 0 without {@code Feature.SILENT_HOLDERS}
 * @param ignoredMillis the log clock at the last of these
 */
record DelegationRow(
        long lease,
        List<Long> directories,
        boolean recalled,
        long nextInode,
        long endInode,
        int reserved,
        int ignored,
        long ignoredMillis) {
    /** Three seconds. Recalls are counted, since the clock also runs while there is no majority and the holder can't answer. */
    private static final int IGNORED_MAX = 4;

    /** A little less than a round of {@link Recalls}. Several nodes may recall at once. */
    private static final long APART_MILLIS = 900;

    static DelegationRow decode(long lease, byte[] value) {
        ByteReader in = RowFormat.payload(value);
        List<Long> directories = new ArrayList<>();
        do {
            directories.add(in.varint());
        } while (directories.get(directories.size() - 1) != TreeView.ROOT);
        return new DelegationRow(
                lease,
                directories,
                in.bool(),
                in.int64(),
                in.int64(),
                in.int32(),
                in.atEnd() ? 0 : in.int8(),
                in.atEnd() ? 0 : in.int64());
    }

    byte[] encode(long revision) {
        ByteWriter bytes = RowFormat.begin(revision, 64);
        directories.forEach(bytes::varint);
        bytes.bool(recalled).int64(nextInode).int64(endInode).int32(reserved);
        return ignored == 0
                ? bytes.toBytes()
                : bytes.int8(ignored).int64(ignoredMillis).toBytes();
    }

    static DelegationRow readOnly(long lease, List<Long> directories) {
        return new DelegationRow(lease, directories, false, lease, lease, 0, 0, 0);
    }

    boolean isReadOnly() {
        return reserved == 0;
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
        return new DelegationRow(lease, directories, true, nextInode, endInode, reserved, ignored, ignoredMillis);
    }

    /** After a recall that counts towards {@link #isSilent}. */
    DelegationRow afterRecall(long clockMillis) {
        return isSilent() || (ignored > 0 && clockMillis - ignoredMillis < APART_MILLIS)
                ? this
                : new DelegationRow(lease, directories, true, nextInode, endInode, reserved, ignored + 1, clockMillis);
    }

    /** Whether the holder seems dead. It keeps its directory until its lease ends. */
    boolean isSilent() {
        return ignored >= IGNORED_MAX;
    }

    DelegationRow withNumbers(long first, int count) {
        return new DelegationRow(lease, directories, recalled, first, first + count, count, ignored, ignoredMillis);
    }

    /** After a change of the holder, which has used an inode number unless that is 0. */
    DelegationRow afterUseOf(long inode) {
        return new DelegationRow(
                lease, directories, recalled, inode == 0 ? nextInode : inode + 1, endInode, reserved, 0, 0);
    }
}
