package io.metroon.gateway.http;

import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes the raw path after a resource's prefix: splits it at {@code /}, then percent-decodes each name once. Nothing
 * is normalised: {@code %2F}, {@code %00}, empty segments, {@code .} and {@code ..} are refused, encoded or not, so
 * that all layers agree on the meaning of a path.
 */
public final class PathDecoder {
    /**
     * The entry that a request names.
     *
     * @param path the entry
     * @param mustBeDirectory whether the path ended with a slash
     */
    public record Target(FilePath path, boolean mustBeDirectory) {}

    private static final Target ROOT = new Target(FilePath.ROOT, false);

    private PathDecoder() {}

    /**
     * Decodes a path.
     *
     * @param raw path after the prefix: empty, or starts with {@code /}
     * @throws RefusedException {@link ErrorCode#EINVAL} or {@link ErrorCode#ENAMETOOLONG}
     */
    public static Target decode(String raw) {
        if (raw.isEmpty() || raw.equals("/")) {
            return ROOT;
        }
        boolean slashed = raw.endsWith("/");
        return new Target(names(raw, slashed ? raw.length() - 1 : raw.length()), slashed);
    }

    /** Decodes a path whose trailing slash has no meaning, as in JSON. */
    public static FilePath decodePlain(String raw) {
        if (!raw.startsWith("/")) {
            throw new RefusedException(ErrorCode.EINVAL, "a path must start with \"/\"");
        }
        return raw.length() == 1 ? FilePath.ROOT : names(raw, raw.length());
    }

    /** A path as bytes, not encoded. Its trailing slash has no meaning either. */
    public static FilePath ofBytes(byte[] raw) {
        if (raw.length == 0 || raw[0] != '/') {
            throw new RefusedException(ErrorCode.EINVAL, "a path must start with \"/\"");
        }
        if (raw.length == 1) {
            return FilePath.ROOT;
        }
        List<Name> names = new ArrayList<>();
        int start = 1;
        for (int at = 1; at <= raw.length; at++) {
            if (at == raw.length || raw[at] == '/') {
                names.add(Name.of(Arrays.copyOfRange(raw, start, at)));
                start = at + 1;
            }
        }
        return new FilePath(names).compact();
    }

    private static FilePath names(String raw, int end) {
        List<Name> names = new ArrayList<>();
        int start = 1;
        while (start <= end) {
            int slash = raw.indexOf('/', start);
            int stop = slash < 0 || slash > end ? end : slash;
            names.add(Name.of(PercentCoding.decode(raw.substring(start, stop))));
            start = stop + 1;
        }
        return new FilePath(names).compact();
    }
}
