package io.metroon.node.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code http.identityProvider}: whose tokens log users in. An absent value means the default.
 *
 * @param issuer the provider's URL, exactly as in the claim {@code iss}.
 * @param audience what the claim {@code aud} must contain, so that tokens for other programs are refused.
 * @param keysUrl the URL of the provider's public keys, as a JSON Web Key Set. Default: from
 *     {@code ISSUER/.well-known/openid-configuration}.
 * @param keysFile a file with these keys, instead of {@code keysUrl}. Default: none.
 * @param user the claim with the user's name. Choose one that users can't change themselves. Default: {@code sub}.
 * @param groups the claim with the user's groups; {@code a.b} is also the member {@code b} of the claim {@code a}.
 *     Default: groups are managed in Metroon.
 * @param addUsers whether unknown users are added when they first log in. Default: {@code false}.
 * @param clockSkewSeconds how much the clocks of provider and node may differ, 0 to 300. Default: {@code 30}.
 * @param authority a file with the authority that signed the provider's certificate. Default: those that the JVM
 *     trusts.
 * @param keysTokenFile a file with a bearer token for fetching the keys, as a Kubernetes API server requires. Default:
 *     none.
 * @param clearAbsentGroups whether a token without the claim {@code groups} removes the user's groups. Default:
 *     {@code false}.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record IdentitySettings(
        @JsonProperty(required = true) String issuer,
        @JsonProperty(required = true) String audience,
        @Nullable String keysUrl,
        @Nullable Path keysFile,
        @Nullable String user,
        @Nullable String groups,
        @Nullable Boolean addUsers,
        @Nullable Integer clockSkewSeconds,
        @Nullable Path authority,
        @Nullable Path keysTokenFile,
        @Nullable Boolean clearAbsentGroups) {
    private static final int SKEW_SECONDS = 30;
    private static final int SKEW_SECONDS_MAX = 300;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException with a sentence that names the offending one
     */
    @JsonCreator
    public IdentitySettings {
        issuer = NodeConfig.present(issuer, "issuer");
        audience = NodeConfig.present(audience, "audience");
        if (keysUrl != null && keysFile != null) {
            throw new IllegalArgumentException("keysUrl and keysFile exclude each other");
        }
        if (keysUrl != null) {
            requireSafe("keysUrl", keysUrl);
        } else if (keysFile == null) {
            requireSafe("issuer", issuer);
        }
        if (audience.isBlank()) {
            throw new IllegalArgumentException(
                    "audience is empty: tokens for every other program would count here too");
        }
        if (clockSkewSeconds != null && (clockSkewSeconds < 0 || clockSkewSeconds > SKEW_SECONDS_MAX)) {
            throw new IllegalArgumentException(
                    "clockSkewSeconds is 0 to " + SKEW_SECONDS_MAX + ", not " + clockSkewSeconds);
        }
    }

    /** With the defaults for {@code keysTokenFile} and {@code clearAbsentGroups}. */
    public IdentitySettings(
            String issuer,
            String audience,
            @Nullable String keysUrl,
            @Nullable Path keysFile,
            @Nullable String user,
            @Nullable String groups,
            @Nullable Boolean addUsers,
            @Nullable Integer clockSkewSeconds,
            @Nullable Path authority) {
        this(issuer, audience, keysUrl, keysFile, user, groups, addUsers, clockSkewSeconds, authority, null, null);
    }

    /**
     * Refuses a URL for keys that isn't protected: whoever can change them on their way can log in as anybody.
     *
     * @throws IllegalArgumentException naming the value
     */
    public static void requireSafe(String name, String url) {
        URI parsed = URI.create(url);
        boolean local = "http".equals(parsed.getScheme())
                && parsed.getHost() != null
                && new Address(parsed.getHost().replaceAll("[\\[\\]]", ""), 0).isLoopback();
        if (!local && !("https".equals(parsed.getScheme()) && parsed.getHost() != null)) {
            throw new IllegalArgumentException(name + " must be an https URL, not " + url);
        }
    }

    /** The claim with the name of the user. */
    public String userClaim() {
        return user == null ? "sub" : user;
    }

    /** How much the clocks may differ, seconds. */
    public int skewSeconds() {
        return clockSkewSeconds == null ? SKEW_SECONDS : clockSkewSeconds;
    }
}
