package io.metroon.gateway.auth;

import io.metroon.namespace.model.User;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster stores in place of a hash for a user without a password: {@code none SECONDS}. Such a user logs in by a token, a
 * certificate or an identity provider.
 *
 * @param groupsSeconds when the provider issued the newest token that has set the user's groups, in seconds since 1970; 0 if none
 *     of known age did
 */
public record NoPassword(long groupsSeconds) {
    private static final Pattern FORM = Pattern.compile("none (\\d{1,18})");

    /** Absent if the user has a password. */
    static @Nullable NoPassword of(User user) {
        Matcher text = FORM.matcher(new String(user.password(), StandardCharsets.US_ASCII));
        return text.matches() ? new NoPassword(Long.parseLong(text.group(1))) : null;
    }

    /** For {@link User#password}. */
    public byte[] stored() {
        return ("none " + groupsSeconds).getBytes(StandardCharsets.US_ASCII);
    }
}
