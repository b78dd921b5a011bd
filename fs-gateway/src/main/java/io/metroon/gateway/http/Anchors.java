package io.metroon.gateway.http;

import io.metroon.namespace.bytes.Digits;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.FilePath;
import org.jspecify.annotations.Nullable;

/** Parses the anchor of a path: {@code inode:DEPTH:NUMBER[:LEASE[:RIGHTS]]} or {@code handle:LEASE:ID[:SEEN]}. */
public final class Anchors {
    private static final int DEPTH_DIGITS_MAX = 4;
    private static final int DIGITS_MAX = 16;

    private Anchors() {}

    /** The path with the anchor in this text; unchanged if there is none. */
    public static FilePath add(FilePath path, @Nullable String text) {
        return text == null ? path : path.with(parse(text.split(":", -1)));
    }

    private static Anchor parse(String[] parts) {
        if (parts[0].equals("inode") && parts.length >= 3 && parts.length <= 5) {
            return new Anchor.Inode(
                    (int) number(parts[1], DEPTH_DIGITS_MAX),
                    number(parts[2], DIGITS_MAX),
                    parts.length > 3 ? number(parts[3], DIGITS_MAX) : 0,
                    parts.length > 4 ? number(parts[4], DIGITS_MAX) : 0);
        } else if (parts[0].equals("handle") && parts.length >= 3 && parts.length <= 4) {
            return new Anchor.Handle(
                    number(parts[1], DIGITS_MAX),
                    number(parts[2], DIGITS_MAX),
                    parts.length > 3 ? number(parts[3], DIGITS_MAX) : 0);
        }
        throw malformed();
    }

    private static long number(String text, int digitsMax) {
        long value = Digits.parse(text, digitsMax);
        if (value < 0) {
            throw malformed();
        }
        return value;
    }

    private static RuntimeException malformed() {
        return HttpErrors.invalid("an anchor must be inode:DEPTH:NUMBER or handle:LEASE:ID");
    }
}
