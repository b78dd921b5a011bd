package io.metroon.namespace.snapshot;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.tree.Holders;

/**
 * A directory of which a snapshot has preimages.
 *
 * @param holders whose snapshots need them
 * @param freed the {@link SnapshotKey.Preimage} up to which those of a deleted snapshot are freed; empty at the beginning
 */
public record PreimageDirectory(Holders holders, byte[] freed) {
    static final PreimageDirectory NEW = new PreimageDirectory(Holders.NONE, new byte[0]);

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
