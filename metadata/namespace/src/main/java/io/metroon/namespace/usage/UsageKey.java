package io.metroon.namespace.usage;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import java.nio.charset.StandardCharsets;

/** The rows of usage and quotas. The first byte of a key tells its kind. */
public interface UsageKey {
    char COUNTING = 'C';
    char DIRECTORY = 'D';
    char GROUP = 'G';
    char LINKS = 'L';
    char QUOTA = 'Q';
    char QUOTAS = 'N';
    char USER = 'U';

    /** The key of the last {@code TreeKey.Entry} that is counted, while there are entries of an earlier release that are not. */
    record Counting() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.USAGE.tagged(COUNTING);
        }
    }

    /** The inode from which on files still count for their owners once for each name, after the upgrade to {@code Feature.LINKED_FILES}. */
    record CountingLinks() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.USAGE.tagged(LINKS);
        }
    }

    /** The {@link Sum} below a directory. */
    record OfDirectory(long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.USAGE.tagged(DIRECTORY, directory);
        }
    }

    /** The {@link Sum} of a user or group. */
    record OfOwner(boolean group, String name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.USAGE.keyOf(
                    new ByteWriter(32).int8(group ? GROUP : USER).raw(name.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** Marks a sum that has a quota. */
    record Limited(RowKey sum) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.USAGE.keyOf(new ByteWriter(32).int8(QUOTA).raw(sum.bytes()));
        }
    }

    /** How many quotas there are. */
    record Quotas() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.USAGE.tagged(QUOTAS);
        }
    }

    /** The key of a sum, from its bytes at an offset. */
    static RowKey ofSum(byte[] key, int offset) {
        return key[offset] == DIRECTORY
                ? new OfDirectory(ByteWriter.int64At(key, offset + 1))
                : new OfOwner(
                        key[offset] == GROUP,
                        new String(key, offset + 1, key.length - offset - 1, StandardCharsets.UTF_8));
    }
}
