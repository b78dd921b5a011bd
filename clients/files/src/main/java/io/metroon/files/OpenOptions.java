package io.metroon.files;

import io.metroon.client.Attributes;
import io.metroon.client.LeaseOperation;
import org.jspecify.annotations.Nullable;

/**
 * How to open a file. Immutable: each method returns a changed copy.
 *
 * @param reads whether the file can be read
 * @param writes whether the file can be written
 * @param initial attributes of the file if it has to be created; null if it must exist
 * @param mustBeNew whether to refuse an existing file with {@code EEXIST}
 * @param truncates whether to empty an existing file
 */
public record OpenOptions(
        boolean reads, boolean writes, @Nullable Attributes initial, boolean mustBeNew, boolean truncates) {
    /** For reading. */
    public static final OpenOptions READ = new OpenOptions(true, false, null, false, false);
    /** For writing. */
    public static final OpenOptions WRITE = new OpenOptions(false, true, null, false, false);
    /** For both. */
    public static final OpenOptions READ_WRITE = new OpenOptions(true, true, null, false, false);

    /** Checks that the file can be read or written. */
    public OpenOptions {
        if (!reads && !writes) {
            throw new IllegalArgumentException("a file is opened for reading, for writing or for both");
        }
    }

    /** Creates the file with these attributes if it doesn't exist. */
    public OpenOptions create(Attributes attributes) {
        return new OpenOptions(reads, writes, attributes, mustBeNew, truncates);
    }

    /** With {@link #create}, refuses an existing file. */
    public OpenOptions exclusive() {
        return new OpenOptions(reads, writes, initial, true, truncates);
    }

    /** Empties an existing file. */
    public OpenOptions truncate() {
        return new OpenOptions(reads, writes, initial, mustBeNew, true);
    }

    /** Whether the open itself changes nothing, and no change follows through it. */
    boolean onlyReads() {
        return !writes && initial == null && !truncates;
    }

    LeaseOperation.Access access() {
        if (!writes) {
            return LeaseOperation.Access.READ;
        }
        return reads ? LeaseOperation.Access.READ_WRITE : LeaseOperation.Access.WRITE;
    }
}
