package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of versions. The first byte of a key tells its kind. */
interface VersionKey {
    char CHARGE = 'C';
    char BODY = 'P';
    char HEAD = 'H';
    char SETTINGS = 'S';
    char TOTALS = 'T';
    char OLD = 'V';

    /** The kind and the first number. */
    int PREFIX_BYTES = 1 + Long.BYTES;

    /** The {@code VersionSettings} of a top. */
    record Settings(long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged(SETTINGS, top);
        }
    }

    /** Its {@code VersionTotals}. */
    record Totals(long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged(TOTALS, top);
        }
    }

    /** Its {@code Gaps}. */
    record Missing(long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('G', top);
        }
    }

    /** From when on a key that has lost versions by their number lacks none, while it has others. */
    record KeyCompleteSince(long top, String key) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.keyOf(start('K', top, key));
        }
    }

    /** The {@code RetentionLock} until which a default lock of the mode compliance still counts after it was changed. */
    record FormerLock(long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('F', top);
        }
    }

    /** The {@code Quota} of an old version of a directory. */
    record QuotaOf(long body) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('Q', body);
        }
    }

    /** Marks a directory that has a top at or below it. */
    record Branch(long parent, long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('B', parent, directory);
        }
    }

    /** The {@code Usage} that the versions of a top add to the sum of a directory. */
    record Charge(long directory, long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged(CHARGE, directory, top);
        }
    }

    /** The {@code Head} of a name. */
    record Current(long top, long directory, byte[] name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.keyOf(start(HEAD, top, "").int64(directory).raw(name));
        }
    }

    /** An {@code OldVersion}. No name has a zero, so the versions of a key are adjacent, the newest first. */
    record Old(long top, String key, long id) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.keyOf(start(OLD, top, key).int8(0), Long.MAX_VALUE - id);
        }
    }

    /** The beginning of such keys. */
    record OldFrom(long top, String text) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.keyOf(start(OLD, top, text));
        }
    }

    /** The id of the old version {@code null} of a key, plus 1. */
    record Null(long top, String key) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.keyOf(start('N', top, key));
        }
    }

    /** The copy of the content, extended attributes or layout of an old version. */
    record Body(long number, Table table) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged(BODY, number, table.code());
        }
    }

    /** The {@code HardLinks} of old versions with the same inode and bytes. */
    record Links(long top, long inode, long contentVersion) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('L', top, inode, contentVersion);
        }
    }

    /** The {@code Position} that a deleted directory had, until its entries are freed. */
    record Origin(long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('O', directory);
        }
    }

    /** How many such directories a top has. */
    record Origins(long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('U', top);
        }
    }

    /** The {@code Sweep} of a top. */
    record Swept(long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('W', top);
        }
    }

    /** Marks when that is due, by the log clock. */
    record Due(long clockMillis, long top) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.VERSION.tagged('D', clockMillis, top);
        }
    }

    private static ByteWriter start(char kind, long top, String text) {
        return new ByteWriter(48 + text.length()).int8(kind).int64(top).raw(ObjectKey.bytes(text));
    }
}
