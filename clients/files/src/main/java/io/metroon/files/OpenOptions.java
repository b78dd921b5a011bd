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
 * @param sole whether nobody else can change the content until the file is closed
 * @param replaced the number of the file at the path that is deleted in the same step; 0 for none
 * @param temporary whether to create a file without a name, for which the path is the directory
 */
public record OpenOptions(
        boolean reads,
        boolean writes,
        @Nullable Attributes initial,
        boolean mustBeNew,
        boolean truncates,
        boolean sole,
        long replaced,
        boolean temporary) {
    /** For reading. */
    public static final OpenOptions READ = new OpenOptions(true, false, null, false, false);
    /** For writing. */
    public static final OpenOptions WRITE = new OpenOptions(false, true, null, false, false);
    /** For both. */
    public static final OpenOptions READ_WRITE = new OpenOptions(true, true, null, false, false);

    /**
     * For writing, as the only writer: refused with {@code ELOCKED} while there is another such, and refuses all others. Bytes that are
     * written in sequence are stored in sequence, and other opens see only what is stored.
     */
    public static final OpenOptions SOLE_WRITE = new OpenOptions(false, true, null, false, false, true, 0);

    /** Options of an open that admits other writers, and replaces nothing. */
    public OpenOptions(
            boolean reads, boolean writes, @Nullable Attributes initial, boolean mustBeNew, boolean truncates) {
        this(reads, writes, initial, mustBeNew, truncates, false, 0);
    }

    /** Options of a file with a name. */
    public OpenOptions(
            boolean reads,
            boolean writes,
            @Nullable Attributes initial,
            boolean mustBeNew,
            boolean truncates,
            boolean sole,
            long replaced) {
        this(reads, writes, initial, mustBeNew, truncates, sole, replaced, false);
    }

    /** Checks that the file can be read or written. */
    public OpenOptions {
        if (!reads && !writes) {
            throw new IllegalArgumentException("a file is opened for reading, for writing or for both");
        }
        if (sole && reads) {
            throw new IllegalArgumentException("a sole writer doesn't read");
        }
    }

    /** Creates a file without a name, as O_TMPFILE does. A link from {@link OpenFile#path} names it. Needs feature level 12. */
    public static OpenOptions nameless(Attributes attributes) {
        return new OpenOptions(true, true, attributes, false, false, false, 0, true);
    }

    /** Creates the file with these attributes if it doesn't exist. */
    public OpenOptions create(Attributes attributes) {
        return new OpenOptions(reads, writes, attributes, mustBeNew, truncates, sole, replaced, temporary);
    }

    /** With {@link #create}, refuses an existing file. */
    public OpenOptions exclusive() {
        return new OpenOptions(reads, writes, initial, true, truncates, sole, replaced, temporary);
    }

    /** Empties an existing file. */
    public OpenOptions truncate() {
        return new OpenOptions(reads, writes, initial, mustBeNew, true, sole, replaced, temporary);
    }

    /** With {@link #create}, deletes this file at the path in the same step. Refused with {@code ESTALE} if another or none is there. */
    public OpenOptions replacing(long inode) {
        return new OpenOptions(reads, writes, initial, true, truncates, sole, inode, temporary);
    }

    /** Whether the open itself changes nothing, and no change follows through it. */
    boolean onlyReads() {
        return !writes && initial == null && !truncates;
    }

    LeaseOperation.Access access() {
        if (temporary) {
            return LeaseOperation.Access.TEMPORARY;
        } else if (!writes) {
            return LeaseOperation.Access.READ;
        } else if (sole) {
            return LeaseOperation.Access.SOLE_WRITE;
        }
        return reads ? LeaseOperation.Access.READ_WRITE : LeaseOperation.Access.WRITE;
    }
}
