package io.metroon.namespace.store;

import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.model.Usage;

/**
 * Everything about the state but its rows. Immutable: each applied entry publishes a new one, so readers get consistent
 * values.
 *
 * @param revision the last applied log slot
 * @param logClockMillis the log clock
 * @param counters the replicated counters
 * @param rows digest of all replicated rows
 */
public record StateHeader(long revision, long logClockMillis, Counters counters, Digest rows) {
    /** The format at the first feature level, which the header leaves out. */
    private static final int FORMAT = 1;

    private static final int FORMAT_WITH_LEVEL = 2;
    /** The header of an empty store, without even a root. */
    public static final StateHeader EMPTY = new StateHeader(0, 0, Counters.INITIAL, Digest.ZERO);

    /** Its key in {@link Table#META}. */
    public static byte[] key() {
        return new byte[] {'h', 'e', 'a', 'd'};
    }

    /**
     * The digest of rows and counters. It leaves out revision and clock, which entries without a command change too: so
     * restoring a backup or electing a leader keeps the digest.
     */
    public StateDigest digest() {
        RowDigest sum = new RowDigest();
        sum.reset(rows);
        sum.add(Table.META, key(), new StateHeader(0, 0, counters, Digest.ZERO).encode());
        return new StateDigest(revision, sum.total());
    }

    /**
     * The format of the encoded header and of the snapshot that begins with it. Releases that don't support the level
     * refuse both.
     */
    public int format() {
        return counters.level() == FeatureLevel.FIRST ? FORMAT : FORMAT_WITH_LEVEL;
    }

    public byte[] encode() {
        Usage usage = counters.usage();
        ByteWriter bytes = new ByteWriter(85).int8(format()).int64(revision).int64(logClockMillis);
        bytes.int64(counters.nextInode()).int64(counters.keys());
        bytes.int64(usage.files()).int64(usage.directories()).int64(usage.symlinks());
        bytes.int64(usage.bytes()).int64(rows.high()).int64(rows.low());
        return format() == FORMAT
                ? bytes.toBytes()
                : bytes.int32(counters.level()).toBytes();
    }

    /**
     * The length of the encoded header in a format, in bytes.
     *
     * @param what the object with this format, for the message
     * @throws UnknownFormatException for an unknown format
     */
    public static int bytes(String what, int format) {
        if (format != FORMAT) {
            UnknownFormatException.requireFormat(what, format, FORMAT_WITH_LEVEL);
        }
        return format == FORMAT ? 81 : 85;
    }

    public static StateHeader decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0);
        int format = in.int8();
        bytes("namespace head", format);
        long revision = in.int64();
        long logClockMillis = in.int64();
        long nextInode = in.int64();
        long keys = in.int64();
        Usage usage = new Usage(in.int64(), in.int64(), in.int64(), in.int64());
        Digest rows = new Digest(in.int64(), in.int64());
        int level = format == FORMAT ? FeatureLevel.FIRST : FeatureLevel.requireKnown(in.int32());
        return new StateHeader(revision, logClockMillis, new Counters(nextInode, keys, usage, level), rows);
    }
}
