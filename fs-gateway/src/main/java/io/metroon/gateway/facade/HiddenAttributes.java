package io.metroon.gateway.facade;

/**
 * Extended attributes that façades use internally. They are stored like others, but clients can neither read nor set
 * them.
 */
public final class HiddenAttributes {
    /** Prefix of their names. */
    public static final String PREFIX = "metroon.";

    /** Prefix of those that hold WebDAV's dead properties. */
    public static final String DAV_PREFIX = PREFIX + "dav.";

    private HiddenAttributes() {}

    /** Whether an attribute with this name is hidden. */
    public static boolean has(String name) {
        return name.startsWith(PREFIX);
    }
}
