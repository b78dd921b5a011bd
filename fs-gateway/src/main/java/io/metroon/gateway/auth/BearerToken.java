package io.metroon.gateway.auth;

import io.metroon.gateway.http.RequestHeaders;
import io.metroon.namespace.model.Token;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text of a token: {@code metroon_NUMBER_SECRET}. The secret has 256 random bits, so one round of SHA-256 protects it.
 *
 * @param number {@link Token#number}
 * @param hash SHA-256 of the secret
 */
public record BearerToken(long number, byte[] hash) {
    private static final Pattern FORM = Pattern.compile("metroon_(\\d{1,18})_([A-Za-z0-9_-]{43})");
    private static final int SECRET_BYTES = 32;

    /** Parses a token; absent if the text is none. */
    static @Nullable BearerToken parse(String text) {
        Matcher matcher = FORM.matcher(text);
        return matcher.matches() ? new BearerToken(Long.parseLong(matcher.group(1)), hash(matcher.group(2))) : null;
    }

    /** A new secret. */
    public static String newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    /** The hash that is stored in place of a secret. */
    public static byte[] hash(String secret) {
        MessageDigest digest = RequestHeaders.sha256();
        return digest.digest(secret.getBytes(StandardCharsets.US_ASCII));
    }

    /** The text of a token, for its user. */
    public static String text(long number, String secret) {
        return "metroon_" + number + '_' + secret;
    }

    /** Whether this is the text of a stored token. */
    boolean matches(Token stored) {
        return stored.number() == number && MessageDigest.isEqual(stored.hash(), hash);
    }
}
