package io.metroon.cli.file;

import io.metroon.client.EntryType;
import java.util.Arrays;
import java.util.Optional;

/** The letters by which {@code find}, {@code ls} and {@code mknod} name the types of entries. */
enum TypeLetter {
    f(EntryType.FILE),
    d(EntryType.DIRECTORY),
    l(EntryType.SYMLINK),
    p(EntryType.FIFO),
    s(EntryType.SOCKET),
    b(EntryType.BLOCK_DEVICE),
    c(EntryType.CHARACTER_DEVICE);

    private static final TypeLetter[] ALL = values();

    final EntryType type;

    TypeLetter(EntryType type) {
        this.type = type;
    }

    /** The first character of a mode. */
    static char inMode(EntryType type) {
        for (TypeLetter letter : ALL) {
            if (letter.type == type && letter != f) {
                return letter.name().charAt(0);
            }
        }
        return '-';
    }

    static Optional<EntryType> special(String name) {
        return Arrays.stream(ALL)
                .filter(letter -> letter.name().equals(name) && letter.type.isSpecial())
                .map(letter -> letter.type)
                .findAny();
    }
}
