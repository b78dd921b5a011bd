package io.metroon.node.identity;

import io.metroon.gateway.auth.IdentityProvider.Identity;
import io.metroon.node.config.IdentitySettings;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The claims of a token whose signature, issuer and times were checked, in the forms that providers give them.
 *
 * <p>Names of users and groups can't have {@code :} and {@code /}, which separate the parts of access control lists and
 * paths. These are percent-encoded, so that two names at the provider never become one here.
 */
record Claims(JsonObject all, IdentitySettings settings) {
    /**
     * Whom the token names.
     *
     * @throws IllegalStateException saying why it doesn't count
     */
    Identity identity() {
        requireAudience();
        if (!(all.getValue("exp") instanceof Number end)) {
            throw new IllegalStateException("it has no end (exp)");
        }
        String claim = settings.userClaim();
        if (!(value(claim) instanceof String user)) {
            throw new IllegalStateException("it has no user (" + claim + ")");
        }
        // Cognito sends it as text for some users, and Entra ID not at all.
        if (claim.equals("email")
                && !String.valueOf(all.getValue("email_verified", true)).equalsIgnoreCase("true")) {
            throw new IllegalStateException("its email address is not verified");
        }
        // Not the end, since an older token may live longer, and would then keep newer ones from changing the groups.
        long issued =
                all.getValue("iat", all.getValue("nbf")) instanceof Number time ? Math.max(0, time.longValue()) : 0;
        return new Identity(
                name(user), groups(), issued, (long) ((end.doubleValue() + settings.skewSeconds()) * 1_000));
    }

    private void requireAudience() {
        // An access token of Cognito has no audience, and names the program that it is for in another claim.
        boolean cognito = !all.containsKey("aud") && "access".equals(all.getValue("token_use"));
        Object audience = all.getValue(cognito ? "client_id" : "aud");
        boolean ours = audience instanceof JsonArray several
                ? several.contains(settings.audience())
                : settings.audience().equals(audience);
        if (!ours) {
            throw new IllegalStateException("its audience is " + audience + ", not " + settings.audience());
        }
    }

    /** Null if the token doesn't tell them. */
    private @Nullable List<String> groups() {
        String claim = settings.groups();
        if (claim == null) {
            return null;
        }
        Object value = value(claim);
        if (value instanceof String one) {
            return List.of(group(one));
        }
        if (value instanceof JsonArray several) {
            return several.stream()
                    .map(each -> group(String.valueOf(each)))
                    .distinct()
                    .toList();
        }
        if (value != null) {
            throw new IllegalStateException("its groups are no list of names");
        }
        // How Entra ID says that they are too many for a token.
        boolean elsewhere = all.containsKey("hasgroups")
                || (all.getValue("_claim_names") instanceof JsonObject names && names.containsKey(claim));
        return Boolean.TRUE.equals(settings.clearAbsentGroups()) && !elsewhere ? List.of() : null;
    }

    /** The claim of that name, or else a member of an object, such as Keycloak's {@code realm_access.roles}. */
    private @Nullable Object value(String claim) {
        JsonObject object = all;
        String rest = claim;
        while (!object.containsKey(rest) && rest.contains(".")) {
            if (!(object.getValue(rest.substring(0, rest.indexOf('.'))) instanceof JsonObject inner)) {
                return null;
            }
            object = inner;
            rest = rest.substring(rest.indexOf('.') + 1);
        }
        return object.getValue(rest);
    }

    /** Keycloak writes a group as its path: {@code /staff}. */
    private static String group(String given) {
        return name(given.startsWith("/") ? given.substring(1) : given);
    }

    private static String name(String given) {
        return given.replaceAll("%(25|2F|3A)", "%25$1").replace(":", "%3A").replace("/", "%2F");
    }
}
