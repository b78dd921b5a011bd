package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.tree.Inode;

/**
 * The current version of a name.
 *
 * @param began the revision at which it began. Handles that were open then may still write it. 0 if nobody may
 * @param byAppend whether it began with an append
 * @param restoredSince if it was restored, from when its source was current; otherwise 0, as the next
 */
public record Head(VersionInfo info, long began, boolean byAppend, long restoredSince, long restoredUntil) {
    /** Of a name that is about to go, and of which nothing more is to be kept. */
    static final Head GONE = finished(new VersionInfo(VersionChange.NO_ID, false, 0, 0, "", false, VersionLock.NONE));

    /** When a version began that has the appends of several users. Only appends continue it, so none replaces another's bytes unkept. */
    static final long BEFORE_ALL_HANDLES = 1;

    /** One that no write continues. */
    public static Head finished(VersionInfo info) {
        return new Head(info, 0, false, 0, 0);
    }

    /** That of an entry which is older than the versions. */
    static Head original(Inode entry) {
        return finished(new VersionInfo(0, true, 0, entry.arrivalNanos(), "", false, VersionLock.NONE));
    }

    boolean isGone() {
        return info.id() == VersionChange.NO_ID;
    }

    /** Whether its name had this entry at a time, or the one that it was restored from. */
    public boolean standsFor(long nanos) {
        return info.sinceNanos() <= nanos || (restoredSince <= nanos && nanos < restoredUntil);
    }

    byte[] encode() {
        return info.write(new ByteWriter(48))
                .varint(began)
                .bool(byAppend)
                .varint(restoredSince)
                .varint(restoredUntil)
                .toBytes();
    }

    static Head read(ByteReader in) {
        return new Head(VersionInfo.read(in), in.varint(), in.bool(), in.varint(), in.varint());
    }
}
