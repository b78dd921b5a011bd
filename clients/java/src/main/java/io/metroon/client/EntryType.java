package io.metroon.client;

/** The type of an entry. */
public enum EntryType {
    /** A regular file. */
    FILE("file"),
    /** A directory. */
    DIRECTORY("directory"),
    /** A symbolic link. */
    SYMLINK("symlink"),
    /** A named pipe. */
    FIFO("fifo"),
    /** The name of a Unix domain socket. */
    SOCKET("socket"),
    /** A block device; see {@link Stat#device()}. */
    BLOCK_DEVICE("block-device"),
    /** A character device; see {@link Stat#device()}. */
    CHARACTER_DEVICE("character-device");

    private final String word;

    EntryType(String word) {
        this.word = word;
    }

    /** The type as in the HTTP API, such as {@code file} or {@code block-device}. */
    public String word() {
        return word;
    }

    /** Whether it is a FIFO, a socket or a device. */
    public boolean isSpecial() {
        return this != FILE && this != DIRECTORY && this != SYMLINK;
    }

    static EntryType ofWord(String word) {
        for (EntryType type : values()) {
            if (type.word.equals(word)) {
                return type;
            }
        }
        throw new UnavailableException("the server sent an entry type this client does not know: " + word);
    }
}
