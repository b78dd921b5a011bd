package io.metroon.namespace.snapshot;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.tree.Holders;
import java.util.Arrays;

/**
 * A directory of which a snapshot has preimages.
 *
 * @param holders whose snapshots need them
 * @param freed the {@link SnapshotKey.Preimage} up to which those of a deleted snapshot are freed; empty at the beginning. One zero
 *     byte, which is no key, if all its names are in {@link SnapshotKey.Indexed}
 */
public record PreimageDirectory(Holders holders, byte[] freed) {
    static final PreimageDirectory NEW = new PreimageDirectory(Holders.NONE, new byte[0]);
    static final PreimageDirectory INDEXED = new PreimageDirectory(Holders.NONE, new byte[1]);

    boolean isIndexed() {
        return Arrays.equals(freed, INDEXED.freed);
    }

    byte[] encode(long writtenAt) {
        ByteWriter bytes = RowFormat.begin(writtenAt, 16 + freed.length);
        holders.write(bytes);
        return bytes.raw(freed).toBytes();
    }

    public static PreimageDirectory decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new PreimageDirectory(Holders.read(in), in.rest());
    }
}
