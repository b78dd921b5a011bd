package io.metroon.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Percent-encoding (RFC 3986, 2.1). Encodes all bytes except unreserved characters. */
final class PercentCode {
    private static final char[] HEX = "0123456789ABCDEF".toCharArray();

    private PercentCode() {}

    static String encode(byte[] bytes) {
        return encode(bytes, false);
    }

    /** Encodes the names of a path, and leaves its slashes. */
    static String encodePath(byte[] path) {
        return encode(path, true);
    }

    private static String encode(byte[] bytes, boolean keepsSlashes) {
        for (byte b : bytes) {
            if (!isKept(b, keepsSlashes)) {
                return escaped(bytes, keepsSlashes);
            }
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static String escaped(byte[] bytes, boolean keepsSlashes) {
        StringBuilder text = new StringBuilder(bytes.length + 16);
        for (byte b : bytes) {
            if (isKept(b, keepsSlashes)) {
                text.append((char) b);
            } else {
                text.append('%').append(HEX[(b >> 4) & 0xF]).append(HEX[b & 0xF]);
            }
        }
        return text.toString();
    }

    static String encode(String text) {
        return encode(text.getBytes(StandardCharsets.UTF_8));
    }

    static boolean isKept(int c, boolean keepsSlashes) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '-'
                || c == '.'
                || c == '_'
                || c == '~'
                || (c == '/' && keepsSlashes);
    }

    static byte[] decode(String encoded) {
        byte[] in = encoded.getBytes(StandardCharsets.UTF_8);
        if (encoded.indexOf('%') < 0) {
            return in;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(in.length);
        for (int i = 0; i < in.length; i++) {
            if (in[i] == '%') {
                out.write(digit(in, i + 1, encoded) << 4 | digit(in, i + 2, encoded));
                i += 2;
            } else {
                out.write(in[i]);
            }
        }
        return out.toByteArray();
    }

    private static int digit(byte[] in, int at, String encoded) {
        int digit = at < in.length ? Character.digit(in[at], 16) : -1;
        if (digit < 0) {
            throw RefusedException.invalid("\"%\" needs two hexadecimal digits in " + encoded);
        }
        return digit;
    }

    static boolean isUtf8(byte[] bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            return true;
        } catch (CharacterCodingException notUtf8) {
            return false;
        }
    }
}
