package io.metroon.namespace.model;

/** The type of an inode. */
public enum EntryType {
    /** A regular file. */
    FILE(1),
    /** A directory. */
    DIRECTORY(2),
    /** A symbolic link. */
    SYMLINK(3);

    private static final EntryType[] ALL = values();

    private final int code;

    EntryType(int code) {
        this.code = code;
    }

    /** The code of this type in commands, rows and snapshots. Never reused. */
    public int code() {
        return code;
    }

    /**
     * The type with this code.
     *
     * @throws IllegalArgumentException for an unknown code
     */
    public static EntryType ofCode(int code) {
        for (EntryType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        throw new IllegalArgumentException("no entry type has code " + code);
    }
}
