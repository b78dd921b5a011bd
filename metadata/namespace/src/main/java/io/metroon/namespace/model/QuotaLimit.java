package io.metroon.namespace.model;

import java.util.Locale;

/** The limit of a quota that a change would exceed. Stored refusals have these names. */
public enum QuotaLimit {
    ENTRIES,
    BYTES;

    /** As messages and clients have it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
