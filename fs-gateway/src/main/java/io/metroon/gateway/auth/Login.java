package io.metroon.gateway.auth;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a client says about itself in {@code Authorization}. Not a record, so that no message shows it.
 *
 * <p>With Basic, a token can take the place of the password, since WebDAV clients know nothing else. The user name is then
 * ignored.
 */
final class Login {
    /** A JSON Web Token (RFC 7519). The signature may be missing here, not where it is checked. */
    private static final Pattern FOREIGN = Pattern.compile("[\\w-]+\\.[\\w-]+\\.[\\w-]*");

    private static final Pattern SPACES = Pattern.compile("\\s+");

    private final String user;
    private final String password;
    private final @Nullable BearerToken token;
    private final @Nullable String foreignToken;

    private Login(String user, String password, @Nullable BearerToken token, @Nullable String foreignToken) {
        this.user = user;
        this.password = password;
        this.token = token;
        this.foreignToken = foreignToken;
    }

    /**
     * Parses the header field.
     *
     * @throws ProblemException 401 if it is neither Basic nor Bearer
     */
    static Login parse(String field) {
        String[] parts = SPACES.split(field.strip(), 2);
        String scheme = parts[0].toLowerCase(Locale.ROOT);
        if (parts.length == 2 && scheme.equals("bearer")) {
            BearerToken token = BearerToken.parse(parts[1]);
            if (token != null || FOREIGN.matcher(parts[1]).matches()) {
                return new Login("", "", token, token == null ? parts[1] : null);
            }
        } else if (parts.length == 2 && scheme.equals("basic")) {
            return basic(parts[1]);
        }
        throw HttpErrors.unidentified("Authorization must be Basic with user and password, or Bearer with a token");
    }

    private static Login basic(String encoded) {
        String pair;
        try {
            pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw HttpErrors.unidentified("the credentials in Authorization are not base64");
        }
        int colon = pair.indexOf(':');
        String user = colon < 0 ? pair : pair.substring(0, colon);
        String password = pair.substring(colon + 1);
        BearerToken token = BearerToken.parse(password);
        return new Login(token == null ? user : "", password, token, null);
    }

    /** The user; empty if there is a token. */
    String user() {
        return user;
    }

    String password() {
        return password;
    }

    @Nullable BearerToken token() {
        return token;
    }

    /** A token that an identity provider has issued. */
    @Nullable String foreignToken() {
        return foreignToken;
    }
}
