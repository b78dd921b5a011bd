package io.metroon.gateway.http;

import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.FilePath;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the anchor of a path: {@code inode:DEPTH:NUMBER[:LEASE[:RIGHTS]]} or {@code handle:LEASE:ID}. */
public final class Anchors {
    private static final Pattern ANCHOR = Pattern.compile(
            "inode:(\\d{1,4}):(\\d{1,16})(?::(\\d{1,16}))?(?::(\\d{1,16}))?|handle:(\\d{1,16}):(\\d{1,16})");

    private Anchors() {}

    /** The path with the anchor in this text; unchanged if there is none. */
    public static FilePath add(FilePath path, @Nullable String text) {
        if (text == null) {
            return path;
        }
        Matcher parts = ANCHOR.matcher(text);
        if (!parts.matches()) {
            throw HttpErrors.invalid("an anchor must be inode:DEPTH:NUMBER or handle:LEASE:ID");
        }
        return path.with(
                parts.group(1) != null
                        ? new Anchor.Inode(
                                Integer.parseInt(parts.group(1)),
                                Long.parseLong(parts.group(2)),
                                parts.group(3) == null ? 0 : Long.parseLong(parts.group(3)),
                                parts.group(4) == null ? 0 : Long.parseLong(parts.group(4)))
                        : new Anchor.Handle(Long.parseLong(parts.group(5)), Long.parseLong(parts.group(6))));
    }
}
