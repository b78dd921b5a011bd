package io.metroon.namespace.lock;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;

/**
 * A lock as it is stored.
 *
 * @param inode of the locked entry
 * @param fence log slot at which it was taken; with the inode the lock's key
 * @param expiryMillis log time at which it expires
 * @param timeoutMillis the timeout last set
 * @param directory the parent directory of the entry; 0 for the root
 * @param token the lock's name
 * @param owner as in the lock request
 * @param path as in the lock request
 * @param user who took it; empty for the system
 * @param alias of the locked inode; 0 if it has none
 */
record LockRow(
        long inode,
        long fence,
        long expiryMillis,
        long timeoutMillis,
        boolean exclusive,
        boolean infinite,
        long directory,
        String token,
        byte[] owner,
        FilePath path,
        String user,
        long alias) {

    RowKey key() {
        return new LockKey.Held(inode, fence);
    }

    RowKey expiryKey() {
        return new LockKey.Expiry(expiryMillis, inode, fence);
    }

    byte[] encode(long writtenAt) {
        ByteWriter bytes = RowFormat.begin(writtenAt, 96 + owner.length);
        bytes.int64(expiryMillis).int64(timeoutMillis).bool(exclusive).bool(infinite);
        path.write(bytes.int64(directory).string(token).bytes(owner));
        // A lock of the system has the bytes of the first feature level.
        if (!user.isEmpty() || alias != 0) {
            bytes.string(user);
        }
        return alias == 0 ? bytes.toBytes() : bytes.int64(alias).toBytes();
    }

    static LockRow decode(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        return new LockRow(
                row.keyNumber(1),
                row.lastKeyNumber(),
                in.int64(),
                in.int64(),
                in.bool(),
                in.bool(),
                in.int64(),
                in.string(),
                in.bytes(),
                FilePath.read(in),
                in.atEnd() ? "" : in.string(),
                in.atEnd() ? 0 : in.int64());
    }

    /** The same lock with another timeout. */
    LockRow refreshed(long nowMillis, long millis) {
        return new LockRow(
                inode,
                fence,
                nowMillis + millis,
                millis,
                exclusive,
                infinite,
                directory,
                token,
                owner,
                path,
                user,
                alias);
    }

    LockState state(long clockMillis) {
        return new LockState(
                path,
                alias == 0 ? inode : alias,
                token,
                exclusive,
                infinite,
                owner,
                timeoutMillis,
                Math.max(0, expiryMillis - clockMillis),
                fence);
    }
}
