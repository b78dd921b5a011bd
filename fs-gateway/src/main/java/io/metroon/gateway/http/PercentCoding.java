package io.metroon.gateway.http;

import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import java.util.Arrays;
import java.util.HexFormat;

/** Strict percent-encoding of bytes (RFC 3986, 2.1). */
public final class PercentCoding {
    private static final String UNRESERVED_MARKS = "-._~";
    // Printable characters that no URL may contain (RFC 3986, 2).
    private static final String EXCLUDED = "\"<>\\^`{|}";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private PercentCoding() {}

    /**
     * Decodes once. Each character stands for one byte (Latin-1); {@code +} is not a space.
     *
     * @throws RefusedException {@link ErrorCode#EINVAL} for a broken escape or a character above 255
     */
    public static byte[] decode(String text) {
        byte[] bytes = new byte[text.length()];
        int length = 0;
        int at = 0;
        while (at < text.length()) {
            char character = text.charAt(at);
            boolean isEscape = character == '%';
            bytes[length++] = (byte) (isEscape ? escapeAt(text, at) : byteOf(character));
            at += isEscape ? 3 : 1;
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    private static int byteOf(char character) {
        if (character > 0xff) {
            throw new RefusedException(ErrorCode.EINVAL, "characters above U+00FF must be percent-encoded");
        }
        return character;
    }

    private static int escapeAt(String text, int at) {
        if (at + 2 < text.length()
                && HexFormat.isHexDigit(text.charAt(at + 1))
                && HexFormat.isHexDigit(text.charAt(at + 2))) {
            return HexFormat.fromHexDigits(text, at + 1, at + 3);
        }
        throw new RefusedException(ErrorCode.EINVAL, "\"%\" must be followed by two hexadecimal digits");
    }

    /** Encodes everything but unreserved characters. */
    public static String encode(byte[] bytes) {
        StringBuilder text = new StringBuilder(bytes.length + 16);
        encode(bytes, text);
        return text.toString();
    }

    /**
     * A raw part of a URL with all characters encoded that clients send but URLs must not contain, such as bytes above
     * 127. Existing escapes are kept.
     */
    public static String legal(String raw) {
        StringBuilder text = new StringBuilder(raw.length() + 16);
        for (int at = 0; at < raw.length(); at++) {
            char character = raw.charAt(at);
            if (character <= ' ' || character >= 0x7f || EXCLUDED.indexOf(character) >= 0) {
                text.append('%').append(HEX.toHexDigits((byte) character));
            } else {
                text.append(character);
            }
        }
        return text.toString();
    }

    /** Encodes a path as {@code /a/b}; the root is {@code /}. */
    public static String encode(FilePath path) {
        if (path.isRoot()) {
            return "/";
        }
        StringBuilder text = new StringBuilder();
        for (Name name : path.names()) {
            text.append('/');
            encode(name.toBytes(), text);
        }
        return text.toString();
    }

    private static void encode(byte[] bytes, StringBuilder text) {
        for (byte value : bytes) {
            if (isUnreserved(value)) {
                text.append((char) value);
            } else {
                text.append('%').append(HEX.toHexDigits(value));
            }
        }
    }

    private static boolean isUnreserved(byte value) {
        return (value >= 'a' && value <= 'z')
                || (value >= 'A' && value <= 'Z')
                || (value >= '0' && value <= '9')
                || UNRESERVED_MARKS.indexOf(value) >= 0;
    }
}
