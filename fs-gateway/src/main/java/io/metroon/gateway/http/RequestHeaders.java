package io.metroon.gateway.http;

import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the headers that control how the service executes a request: read level, timeout, idempotency key and locks.
 */
public final class RequestHeaders {
    /** The methods that only read (RFC 9110, 9.2.1). All others may change something. */
    public static final Set<HttpMethod> SAFE_METHODS =
            Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS, HttpMethod.PROPFIND);

    private static final ReadMode LINEARIZABLE = new ReadMode.Linearizable();
    private static final Map<String, ReadMode> PLAIN_MODES = Map.of(
            "linearizable", LINEARIZABLE,
            "lease", new ReadMode.Lease(),
            "quorum", new ReadMode.Quorum(),
            "stale", new ReadMode.Stale());
    private static final Pattern REVISION = Pattern.compile("\\d{1,18}");
    private static final Pattern AT_LEAST = Pattern.compile("at-least=(\\d{1,18})");
    // Nine digits are eleven days. Use "stale" for older states.
    private static final Pattern BOUNDED = Pattern.compile("bounded=(\\d{1,9})");
    private static final Pattern BACKGROUND = Pattern.compile("(?:^|[, ])u=7(?:$|[,; ])");
    private static final Pattern HIGH_PRIORITY = Pattern.compile("(?:^|[, ])u=0(?:$|[,; ])");
    private static final Pattern WAIT = Pattern.compile("(?i)(?:^|[,;])\\s*wait\\s*=\\s*\"?([^\",;\\s]*)\"?");
    private static final Pattern LOCK_TOKEN = Pattern.compile("[\\x21-\\x3b\\x3d\\x3f-\\x7e]{1,255}");
    private static final Pattern SECONDS = Pattern.compile("\\d{1,4}");
    private static final Pattern WEIGHT = Pattern.compile("q=(0(\\.\\d{0,3})?|1(\\.0{0,3})?)");
    private static final int WAIT_SECONDS_MAX = 60;
    private static final int KEY_CHARACTERS_MAX = 255;

    /** Never updated. A copy is made faster than a provider is found. */
    private static final MessageDigest SHA_256 = newSha256();

    /** The last {@code Prefer} that was parsed: clients repeat it. */
    private static volatile Preference recent = new Preference("", null);

    private record Preference(String field, @Nullable Duration timeout) {}

    private RequestHeaders() {}

    /** {@code Metroon-Read}: the read level, linearizable by default. */
    public static ReadMode readMode(MultiMap headers) {
        String value = headers.get(HeaderNames.READ);
        if (value == null) {
            return LINEARIZABLE;
        }
        ReadMode plain = PLAIN_MODES.get(value);
        return plain == null ? readModeWithFigure(value) : plain;
    }

    /** The value of {@code Metroon-At}: a revision, or {@link Query.At#NOW}. */
    public static long revision(String value) {
        if (value.equals("now")) {
            return Query.At.NOW;
        }
        if (!REVISION.matcher(value).matches()) {
            throw HttpErrors.invalid("Metroon-At must be a revision or \"now\"");
        }
        return Long.parseLong(value);
    }

    private static ReadMode readModeWithFigure(String value) {
        Matcher atLeast = AT_LEAST.matcher(value);
        if (atLeast.matches()) {
            return new ReadMode.AtLeast(Long.parseLong(atLeast.group(1)));
        }
        Matcher bounded = BOUNDED.matcher(value);
        int millis = bounded.matches() ? Integer.parseInt(bounded.group(1)) : 0;
        if (millis == 0) {
            throw HttpErrors.invalid("Metroon-Read must be linearizable, lease, quorum, bounded=MS with 1 to"
                    + " 999999999 milliseconds, at-least=REVISION or stale");
        }
        return new ReadMode.Bounded(Duration.ofMillis(millis));
    }

    /** {@code Prefer: wait=SECONDS} (RFC 7240): how long to wait for the service, 0 to 60 s. */
    public static Duration timeout(MultiMap headers, Duration byDefault) {
        if (!headers.contains(HeaderNames.PREFER)) {
            return byDefault;
        }
        List<String> fields = headers.getAll(HeaderNames.PREFER);
        String field = fields.size() == 1 ? fields.get(0) : String.join(",", fields);
        Preference known = recent;
        if (!known.field().equals(field)) {
            Matcher wait = WAIT.matcher(field);
            known = new Preference(field, wait.find() ? seconds(wait.group(1)) : null);
            recent = known;
        }
        return Objects.requireNonNullElse(known.timeout(), byDefault);
    }

    /** Whether a request has {@code Priority: u=7}, the urgency that RFC 9218 reserves for background work. */
    public static boolean isBackground(MultiMap headers) {
        String priority = headers.get(HeaderNames.PRIORITY);
        return priority != null && BACKGROUND.matcher(priority).find();
    }

    /** Whether a request has {@code Priority: u=0}, the highest urgency. */
    public static boolean isHighPriority(MultiMap headers) {
        String priority = headers.get(HeaderNames.PRIORITY);
        return priority != null && HIGH_PRIORITY.matcher(priority).find();
    }

    private static Duration seconds(String text) {
        int seconds = SECONDS.matcher(text).matches() ? Integer.parseInt(text) : -1;
        if (seconds < 0 || seconds > WAIT_SECONDS_MAX) {
            throw HttpErrors.invalid("Prefer: wait must be a number of seconds from 0 to " + WAIT_SECONDS_MAX);
        }
        return Duration.ofSeconds(seconds);
    }

    /**
     * The idempotency key with this text, bare or quoted.
     *
     * @param client that sends it
     * @param request what identifies the attempt: the same key with other bytes is refused
     */
    public static IdempotencyKey idempotencyKey(String client, String text, byte[]... request) {
        return new IdempotencyKey("", unquoted(text), fingerprint(request), client);
    }

    /** A quoted key is a structured-field string (RFC 9651), with quotes and backslashes escaped. A bare one has no quote. */
    private static String unquoted(String text) {
        boolean quoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
        int end = text.length() - (quoted ? 1 : 0);
        StringBuilder key = new StringBuilder(Math.min(end, KEY_CHARACTERS_MAX));
        for (int at = quoted ? 1 : 0; at < end; at++) {
            boolean escaped = quoted && text.charAt(at) == '\\';
            at += escaped ? 1 : 0;
            char next = text.charAt(at);
            boolean legal = escaped ? next == '"' || next == '\\' : next > ' ' && next <= '~' && next != '"';
            if (!legal || at == end || key.length() == KEY_CHARACTERS_MAX) {
                throw invalidKey();
            }
            key.append(next);
        }
        if (key.isEmpty()) {
            throw invalidKey();
        }
        return key.toString();
    }

    private static ProblemException invalidKey() {
        return HttpErrors.invalid("Idempotency-Key must have 1 to 255 visible ASCII characters, bare or quoted");
    }

    private static byte[] fingerprint(byte[]... parts) {
        MessageDigest digest = sha256();
        for (byte[] part : parts) {
            digest.update(part);
            digest.update((byte) '\n');
        }
        return digest.digest();
    }

    public static MessageDigest sha256() {
        try {
            return (MessageDigest) SHA_256.clone();
        } catch (CloneNotSupportedException otherProvider) {
            return newSha256();
        }
    }

    private static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** {@code Metroon-Lock-Token}: lock tokens, separated by commas, with or without angle brackets. */
    public static List<String> lockTokens(MultiMap headers) {
        if (!headers.contains(HeaderNames.LOCK_TOKEN)) {
            return List.of();
        }
        List<String> tokens = new ArrayList<>();
        for (String token :
                String.join(",", headers.getAll(HeaderNames.LOCK_TOKEN)).split(",", -1)) {
            tokens.add(lockToken(token));
        }
        return tokens;
    }

    /** One lock token, with or without angle brackets. */
    public static String lockToken(String text) {
        String bare = text.strip();
        if (bare.startsWith("<") && bare.endsWith(">")) {
            bare = bare.substring(1, bare.length() - 1);
        }
        if (!LOCK_TOKEN.matcher(bare).matches()) {
            throw HttpErrors.invalid(
                    "a lock token must be a URI of at most 255 visible characters, such as urn:uuid:…");
        }
        return bare;
    }

    /**
     * The weight that an {@code Accept} header gives to a media type (RFC 9110, 12.5.1), from 0, not acceptable, to 1.
     * The most specific range counts. Errors are sent in any case.
     */
    public static double weight(@Nullable String accept, String mediaType) {
        if (accept == null || accept.isBlank() || accept.equals("*/*")) {
            return 1;
        }
        double weight = 0;
        int most = 0;
        for (String range : accept.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = range.split(";", -1);
            int specificity = specificity(parts[0].strip(), mediaType);
            if (specificity > most) {
                most = specificity;
                weight = weight(parts);
            }
        }
        return weight;
    }

    /** 3 for the type itself, 2 for all its subtypes, 1 for all types; 0 if the range doesn't contain it. */
    private static int specificity(String range, String mediaType) {
        if (range.equals(mediaType)) {
            return 3;
        }
        int slash = mediaType.indexOf('/') + 1;
        boolean family =
                range.length() == slash + 1 && range.endsWith("*") && mediaType.startsWith(range.substring(0, slash));
        return family ? 2 : range.equals("*/*") ? 1 : 0;
    }

    private static double weight(String[] parts) {
        for (String part : parts) {
            String parameter = part.strip();
            if (parameter.startsWith("q=")) {
                return WEIGHT.matcher(parameter).matches() ? Double.parseDouble(parameter.substring(2)) : 1;
            }
        }
        return 1;
    }

    /** The bytes of a part of the request line, which is decoded as Latin-1. */
    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
