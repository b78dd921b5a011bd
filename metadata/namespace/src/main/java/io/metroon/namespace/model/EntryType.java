package io.metroon.namespace.model;

/** The type of an inode. */
public enum EntryType {
    /** A regular file. */
    FILE(1),
    /** A directory. */
    DIRECTORY(2),
    /** A symbolic link. */
    SYMLINK(3),
    /** A named pipe. */
    FIFO(4),
    /** The name of a Unix socket. */
    SOCKET(5),
    BLOCK_DEVICE(6),
    CHARACTER_DEVICE(7);

    private static final EntryType[] ALL = values();

    private final int code;

    EntryType(int code) {
        this.code = code;
    }

    /** The code of this type in commands, rows and snapshots. Never reused. */
    public int code() {
        return code;
    }

    /** Whether it has a device number. */
    public boolean isDevice() {
        return this == BLOCK_DEVICE || this == CHARACTER_DEVICE;
    }

    /** Whether it is a FIFO, a socket or a device, of which only the attributes are stored. */
    public boolean isSpecial() {
        return this == FIFO || this == SOCKET || isDevice();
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
