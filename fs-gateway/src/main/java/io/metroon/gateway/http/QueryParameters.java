package io.metroon.gateway.http;

import io.metroon.namespace.bytes.Digits;
import io.metroon.namespace.model.EntryType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a query. Unknown, repeated and malformed ones are refused by name. Values are bytes,
 * percent-decoded once, with {@code +} for a space.
 */
public final class QueryParameters {
    private static final QueryParameters NONE = new QueryParameters(Map.of());

    private final Map<String, byte[]> values;

    private QueryParameters(Map<String, byte[]> values) {
        this.values = values;
    }

    /**
     * Parses a query.
     *
     * @param query text after the question mark; absent or empty for none
     */
    public static QueryParameters parse(@Nullable String query) {
        if (query == null || query.isEmpty()) {
            return NONE;
        }
        Map<String, byte[]> values = new LinkedHashMap<>();
        for (String pair : query.split("&", -1)) {
            add(pair, values);
        }
        return new QueryParameters(values);
    }

    private static void add(String pair, Map<String, byte[]> values) {
        int equals = pair.indexOf('=');
        String name = text(decode(equals < 0 ? pair : pair.substring(0, equals)));
        if (values.put(name, equals < 0 ? new byte[0] : decode(pair.substring(equals + 1))) != null) {
            throw HttpErrors.invalid("query parameter \"" + name + "\" is given more than once");
        }
    }

    private static byte[] decode(String text) {
        return PercentCoding.decode(text.replace('+', ' '));
    }

    private static String text(byte[] bytes) {
        String text = Json.utf8(bytes);
        if (text == null) {
            throw HttpErrors.invalid("a query parameter is not UTF-8");
        }
        return text;
    }

    /** Returns these parameters if all are known; refuses the first unknown one. */
    public QueryParameters only(Set<String> known) {
        for (String name : values.keySet()) {
            if (!known.contains(name)) {
                throw HttpErrors.invalid("unknown query parameter \"" + name + '"');
            }
        }
        return this;
    }

    /** Whether the parameter is given. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** The value as bytes; absent if the parameter is missing. */
    public byte @Nullable [] bytes(String name) {
        return values.get(name);
    }

    /** The value as text; absent if the parameter is missing. */
    public @Nullable String text(String name) {
        byte[] bytes = values.get(name);
        return bytes == null ? null : text(bytes);
    }

    /** The value as a boolean. A name without a value is true. */
    public boolean flag(String name, boolean byDefault) {
        String text = text(name);
        if (text == null) {
            return byDefault;
        }
        return switch (text) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw HttpErrors.invalid("query parameter \"" + name + "\" must be true or false");
        };
    }

    /** The value as an integer within limits. */
    public int integer(String name, int least, int most, int byDefault) {
        String text = text(name);
        if (text == null) {
            return byDefault;
        }
        int value = (int) Digits.parse(text, 9);
        if (value < least || value > most) {
            throw HttpErrors.invalid(
                    "query parameter \"" + name + "\" must be an integer from " + least + " to " + most);
        }
        return value;
    }

    /** The value as an integer from 0 to 2^53 - 1; absent if the parameter is missing. */
    public @Nullable Long count(String name) {
        String text = text(name);
        if (text == null) {
            return null;
        }
        long value = Digits.parse(text, 16);
        if (value >> 53 != 0) {
            throw HttpErrors.invalid("query parameter \"" + name + "\" must be an integer from 0 to 2^53 - 1");
        }
        return value;
    }

    /** The parameter {@code cursor} of a listing that is ordered by a number; 0 for the first page. */
    public long numericCursor() {
        String cursor = text("cursor");
        long value = cursor == null ? 0 : Digits.parse(cursor, 18);
        if (value < 0) {
            throw HttpErrors.invalid("invalid cursor; list again without one");
        }
        return value;
    }

    /** The value as an entry type; a file if the parameter is missing. */
    public EntryType entryType(String name) {
        String text = text(name);
        return text == null ? EntryType.FILE : entryTypeOf(name, text);
    }

    /** Parses an entry type. */
    public static EntryType entryTypeOf(String name, String word) {
        return switch (word) {
            case "file" -> EntryType.FILE;
            case "directory" -> EntryType.DIRECTORY;
            case "symlink" -> EntryType.SYMLINK;
            case "fifo" -> EntryType.FIFO;
            case "socket" -> EntryType.SOCKET;
            case "block-device" -> EntryType.BLOCK_DEVICE;
            case "character-device" -> EntryType.CHARACTER_DEVICE;
            default ->
                throw HttpErrors.invalid("\"" + name
                        + "\" must be file, directory, symlink, fifo, socket, block-device or character-device");
        };
    }
}
