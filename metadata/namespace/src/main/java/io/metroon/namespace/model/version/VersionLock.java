package io.metroon.namespace.model.version;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.RetentionLock;
import org.jspecify.annotations.Nullable;

/**
 * What forbids the removal of a version.
 *
 * @param retention absent if there is none; the mode then means nothing
 * @param held whether it has a legal hold, which lasts until it is lifted
 * @param also a default lock that could not be merged with this one, as of the other mode. No request changes it
 */
public record VersionLock(
        Mode mode,
        @Nullable RetentionLock retention,
        boolean held,
        @Nullable VersionLock also) {
    public static final VersionLock NONE = new VersionLock(Mode.GOVERNANCE, null, false);

    public VersionLock(Mode mode, @Nullable RetentionLock retention, boolean held) {
        this(mode, retention, held, null);
    }

    /** This lock in place of another, whose {@link #also} stays. */
    public VersionLock replacing(VersionLock before) {
        return new VersionLock(mode, retention, held, before.also);
    }

    /** This lock or its {@link #also}, whichever has the retention that ends last. */
    public VersionLock longest() {
        return also != null && also.longest().untilMillis() > untilMillis() ? also.longest() : this;
    }

    private long untilMillis() {
        return retention == null ? 0 : retention.untilMillis();
    }

    public enum Mode {
        /** The owner of the versioned directory and superusers can override it. */
        GOVERNANCE,
        /** Nobody can. */
        COMPLIANCE
    }

    void write(ByteWriter out) {
        out.bool(mode == Mode.COMPLIANCE).bool(retention != null);
        if (retention != null) {
            retention.write(out);
        }
        out.bool(held).bool(also != null);
        if (also != null) {
            also.write(out);
        }
    }

    static VersionLock read(ByteReader in) {
        return new VersionLock(
                in.bool() ? Mode.COMPLIANCE : Mode.GOVERNANCE,
                in.bool() ? RetentionLock.read(in) : null,
                in.bool(),
                in.bool() ? read(in) : null);
    }
}
