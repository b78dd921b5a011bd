package io.metroon.gateway.facade;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Adler32;

/**
 * Checks a request body against the digests that the client sent: {@code Content-Digest} (RFC 9530), {@code
 * Content-MD5} (RFC 1864) and {@code OC-Checksum} of ownCloud. Unknown algorithms are ignored. Confined to the
 * request's event loop.
 */
public final class ContentDigest {
    private static final String ADLER = "adler32";
    private static final Map<String, String> ALGORITHMS = Map.of(
            "sha-256", "SHA-256", "sha-512", "SHA-512", "sha256", "SHA-256", "sha1", "SHA-1", "md5", "MD5", ADLER,
            ADLER);
    // A name begins where no other character of it precedes, so that the time is linear.
    private static final Pattern MEMBER = Pattern.compile("(?<![a-z0-9-])([a-z0-9-]++)\\s*+=\\s*+:([^:]*+):");
    private static final Pattern OWNCLOUD = Pattern.compile("\\s*([A-Za-z0-9]+):([0-9A-Fa-f]+)\\s*");

    private final List<Claim> claims = new ArrayList<>();

    private ContentDigest() {}

    /** A digest that the client sent, and the hash that must equal it. */
    private record Claim(String field, byte[] expected, Hash hash) {}

    private interface Hash {
        void update(byte[] piece);

        byte[] value();
    }

    /** The digests in the headers of a request. */
    public static ContentDigest of(MultiMap headers) {
        ContentDigest digest = new ContentDigest();
        for (String field : headers.getAll("Content-Digest")) {
            Matcher member = MEMBER.matcher(field);
            while (member.find()) {
                digest.add("Content-Digest", member.group(1), base64("Content-Digest", member.group(2)));
            }
        }
        for (String field : headers.getAll("Content-MD5")) {
            digest.add("Content-MD5", "md5", base64("Content-MD5", field));
        }
        for (String field : headers.getAll("OC-Checksum")) {
            Matcher checksum = OWNCLOUD.matcher(field);
            if (checksum.matches()) {
                // ownCloud's client leaves out the leading zeros of Adler-32.
                String hex = checksum.group(2);
                int zeros = Math.max(hex.length() % 2, 2 * Integer.BYTES - hex.length());
                digest.add("OC-Checksum", checksum.group(1), HexFormat.of().parseHex("0".repeat(zeros) + hex));
            }
        }
        return digest;
    }

    private static byte[] base64(String field, String text) {
        try {
            return Base64.getDecoder().decode(text.strip());
        } catch (IllegalArgumentException e) {
            throw HttpErrors.invalid(field + " is not valid base64: " + text);
        }
    }

    private void add(String field, String name, byte[] expected) {
        String algorithm = ALGORITHMS.get(name.toLowerCase(Locale.ROOT));
        if (algorithm != null) {
            claims.add(new Claim(field, expected, algorithm.equals(ADLER) ? adler() : hash(algorithm)));
        }
    }

    private static Hash hash(String algorithm) {
        MessageDigest digest = messageDigest(algorithm);
        return new Hash() {
            @Override
            public void update(byte[] piece) {
                digest.update(piece);
            }

            @Override
            public byte[] value() {
                return digest.digest();
            }
        };
    }

    private static MessageDigest messageDigest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has " + algorithm, e);
        }
    }

    private static Hash adler() {
        Adler32 sum = new Adler32();
        return new Hash() {
            @Override
            public void update(byte[] piece) {
                sum.update(piece);
            }

            @Override
            public byte[] value() {
                return HexFormat.of().parseHex(HexFormat.of().toHexDigits((int) sum.getValue()));
            }
        };
    }

    void update(Buffer piece) {
        if (!claims.isEmpty()) {
            byte[] bytes = piece.getBytes();
            claims.forEach(claim -> claim.hash().update(bytes));
        }
    }

    /**
     * Compares the digests. Call it once, at the end of the body.
     *
     * @throws ProblemException if one differs
     */
    void require() {
        for (Claim claim : claims) {
            byte[] value = claim.hash().value();
            if (!MessageDigest.isEqual(value, claim.expected())) {
                throw HttpErrors.invalid("the content is not what " + claim.field() + " says: it has "
                        + HexFormat.of().formatHex(value));
            }
        }
    }
}
