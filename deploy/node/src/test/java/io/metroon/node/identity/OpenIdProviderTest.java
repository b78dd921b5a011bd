package io.metroon.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.auth.IdentityProvider.Identity;
import io.metroon.node.config.IdentitySettings;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Which tokens of an identity provider count. */
@ExtendWith(VertxExtension.class)
@Tag("full")
@Tag("logins")
class OpenIdProviderTest {
    private static final String AUDIENCE = "metroon";
    private static final long SKEW_SECONDS = 30;

    private static KeyPair key;
    private static KeyPair other;

    private final AtomicLong clockNanos = new AtomicLong();
    private Vertx vertx;
    private SmallProvider provider;
    private OpenIdProvider verifier;

    @BeforeAll
    static void makeKeys() throws GeneralSecurityException {
        key = SmallProvider.newKey();
        other = SmallProvider.newKey();
    }

    @BeforeEach
    void start(Vertx injected) {
        vertx = injected;
        provider = new SmallProvider(vertx);
        provider.publish("1", key);
        verifier = new OpenIdProvider(vertx, settings(null, null), clockNanos::get);
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    private IdentitySettings settings(@Nullable Path keysFile, @Nullable String user) {
        return new IdentitySettings(provider.issuer(), AUDIENCE, null, keysFile, user, "groups", null, null, null);
    }

    private String token(Consumer<JsonObject> change) throws GeneralSecurityException {
        JsonObject claims = provider.claims(AUDIENCE, "ada");
        change.accept(claims);
        return SmallProvider.sign("1", key, claims);
    }

    private Identity verify(String token) {
        return verifier.verify(token).await();
    }

    private void assertRefused(String token, String reason) {
        assertThatThrownBy(() -> verify(token)).hasMessageStartingWith("EAUTH").hasMessageContaining(reason);
    }

    private static long now() {
        return System.currentTimeMillis() / 1_000;
    }

    @Test
    void aValidToken_namesUserAndGroups() throws Exception {
        Identity ada = verify(token(claims -> claims.put("groups", new JsonArray(List.of("staff", "wheel")))));

        assertThat(ada.user()).isEqualTo("ada");
        assertThat(ada.groups()).containsExactly("staff", "wheel");
        assertThat(ada.issuedSeconds()).isBetween(now() - 60, now());
        assertThat(verify(token(claims -> claims.put("groups", "staff"))).groups())
                .containsExactly("staff");
        assertThat(verify(token(claims -> claims.put("aud", new JsonArray(List.of("x", AUDIENCE)))))
                        .groups())
                .isNull();
    }

    @Test
    void namesOfProviders_becomeLegalOnes_thatStayDistinct() throws Exception {
        List<String> groups = List.of("/staff", "/staff/berlin", "acme:admins", "acme%3Aadmins", "100%", "staff");

        Identity named = verify(token(
                claims -> claims.put("sub", "system:serviceaccount:jobs:spark").put("groups", new JsonArray(groups))));

        assertThat(named.user()).isEqualTo("system%3Aserviceaccount%3Ajobs%3Aspark");
        assertThat(named.groups())
                .containsExactly("staff", "staff%2Fberlin", "acme%3Aadmins", "acme%253Aadmins", "100%");
    }

    private OpenIdProvider verifier(String groups, @Nullable Path tokenFile) {
        IdentitySettings settings = new IdentitySettings(
                provider.issuer(), AUDIENCE, null, null, null, groups, null, null, null, tokenFile, true);
        return new OpenIdProvider(vertx, settings, clockNanos::get);
    }

    @Test
    void absentGroups_areClearedOnRequest_butNotIfTheyAreTooManyForTheToken() throws Exception {
        verifier = verifier("groups", null);

        assertThat(verify(token(claims -> {})).groups()).isEmpty();
        assertThat(verify(token(claims -> claims.put("_claim_names", JsonObject.of("groups", "src1"))))
                        .groups())
                .isNull();
        assertThat(verify(token(claims -> claims.put("hasgroups", true))).groups())
                .isNull();
    }

    @Test
    void groups_mayBeInAnObject() throws Exception {
        verifier = verifier("realm_access.roles", null);
        JsonObject roles = JsonObject.of("roles", JsonArray.of("staff"));

        assertThat(verify(token(claims -> claims.put("realm_access", roles))).groups())
                .containsExactly("staff");
    }

    @Test
    void anAccessTokenOfCognito_namesItsAudienceAsTheClient() throws Exception {
        Consumer<JsonObject> cognito =
                claims -> claims.put("token_use", "access").remove("aud");

        assertThat(verify(token(cognito.andThen(claims -> claims.put("client_id", AUDIENCE))))
                        .user())
                .isEqualTo("ada");
        assertRefused(token(cognito.andThen(claims -> claims.put("client_id", "mail"))), "audience");
        assertRefused(
                token(claims ->
                        claims.put("aud", "mail").put("token_use", "access").put("client_id", AUDIENCE)),
                "audience");
    }

    @Test
    void keys_areFetchedWithTheTokenInAFile_andTheirCertificateIsIgnored(@TempDir Path directory) throws Exception {
        provider.requireToken("of the pod");
        provider.publish(SmallProvider.describe("1", key).put("x5c", JsonArray.of("AAAA")));
        verifier = verifier("groups", Files.writeString(directory.resolve("token"), "of the pod\n"));

        assertThat(verify(token(claims -> {})).user()).isEqualTo("ada");
    }

    @Test
    void aTokenOfOthers_orOutOfTime_isRefused() throws Exception {
        assertRefused(token(claims -> claims.put("iss", "https://id.example.com")), "issuer");
        assertRefused(token(claims -> claims.put("aud", "mail")), "audien");
        assertRefused(token(claims -> claims.remove("aud")), "audien");
        assertRefused(token(claims -> claims.put("exp", now() - SKEW_SECONDS - 5)), "xpired");
        assertRefused(token(claims -> claims.remove("exp")), "exp");
        assertRefused(token(claims -> claims.put("nbf", now() + SKEW_SECONDS + 5)), "");
        assertRefused(token(claims -> claims.remove("sub")), "sub");
        assertRefused(token(claims -> claims.put("sub", 7)), "sub");
    }

    @Test
    void clocksMayDiffer_byTheConfiguredTime() throws Exception {
        assertThat(verify(token(claims -> claims.put("exp", now() - SKEW_SECONDS + 5)))
                        .user())
                .isEqualTo("ada");
        assertThat(verify(token(claims ->
                                claims.put("iat", now() + SKEW_SECONDS - 5).put("nbf", now() + SKEW_SECONDS - 5)))
                        .user())
                .isEqualTo("ada");
    }

    @Test
    void onlySignaturesOfTheProvider_count() throws Exception {
        JsonObject claims = provider.claims(AUDIENCE, "ada");
        String valid = SmallProvider.sign("1", key, claims);
        String body = valid.split("\\.", -1)[1];
        String unsigned = SmallProvider.encode(new JsonObject().put("alg", "none")) + '.' + body;

        assertRefused(SmallProvider.sign("1", other, claims), "");
        assertRefused(SmallProvider.sign(new JsonObject().put("alg", "RS256"), other, claims), "");
        assertRefused(unsigned, "signed");
        assertRefused(unsigned + '.', "signed");
        assertRefused(unsigned + ".AAAA", "signed");
        assertRefused(valid.substring(0, valid.lastIndexOf('.')), "signed");
        assertRefused(
                SmallProvider.sign(
                        new JsonObject()
                                .put("alg", "RS256")
                                .put("kid", "1")
                                .put("crit", new JsonArray(List.of("b64")))
                                .put("b64", false),
                        key,
                        claims),
                "extensions");
    }

    @Test
    void thePublicKey_isNoSharedSecret() throws Exception {
        JsonObject claims = provider.claims(AUDIENCE, "ada");
        JsonObject published = SmallProvider.describe("1", key);
        provider.publish(
                published, new JsonObject().put("kid", "2").put("kty", "oct").put("k", "c2VjcmV0"));
        for (byte[] secret : List.of(
                key.getPublic().getEncoded(),
                published.getString("n").getBytes(StandardCharsets.US_ASCII),
                "secret".getBytes(StandardCharsets.US_ASCII))) {
            for (String id : List.of("1", "2")) {
                String signed = SmallProvider.encode(
                                new JsonObject().put("alg", "HS256").put("kid", id))
                        + '.'
                        + SmallProvider.encode(claims);
                Mac mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(secret, "HmacSHA256"));
                String forged =
                        signed + '.' + SmallProvider.encode(mac.doFinal(signed.getBytes(StandardCharsets.US_ASCII)));
                assertRefused(forged, "signed");
            }
        }
    }

    @Test
    void withoutAKeyForSignatures_nothingIsAccepted() throws Exception {
        provider.publish(SmallProvider.describe("1", key).put("use", "enc"));
        String valid = token(claims -> {});

        assertThatThrownBy(() -> verify(valid)).hasMessageStartingWith("EAGAIN").hasMessageContaining("no public key");
        assertRefused(valid.substring(0, valid.lastIndexOf('.')), "signed");
    }

    @Test
    void aNewKey_isFetchedWhenATokenNamesIt_butNotTooOften() throws Exception {
        assertThat(verify(token(claims -> {})).user()).isEqualTo("ada");
        provider.publish("2", other);
        String renewed = SmallProvider.sign("2", other, provider.claims(AUDIENCE, "ada"));
        assertRefused(renewed, "");
        assertThat(provider.fetches()).isEqualTo(1);

        clockNanos.addAndGet(OpenIdProvider.RETRY_NANOS);
        assertThat(verify(renewed).user()).isEqualTo("ada");
        assertThat(provider.fetches()).isEqualTo(2);
        String unknown = SmallProvider.sign("3", other, provider.claims(AUDIENCE, "ada"));
        for (int i = 0; i < 10; i++) {
            assertRefused(unknown, "");
        }
        assertThat(provider.fetches()).isEqualTo(2);
        assertRefused(token(claims -> {}), "");
    }

    @Test
    void whileTheProviderIsDown_itsLastKeysCount() throws Exception {
        provider.setDown(true);
        String valid = token(claims -> {});
        assertThatThrownBy(() -> verify(valid)).hasMessageStartingWith("EAGAIN").hasMessageContaining("503");

        provider.setDown(false);
        clockNanos.addAndGet(OpenIdProvider.RETRY_NANOS);
        assertThat(verify(valid).user()).isEqualTo("ada");
        provider.setDown(true);
        clockNanos.addAndGet(OpenIdProvider.FRESH_NANOS);
        assertThat(verify(valid).user()).isEqualTo("ada");
        assertThat(verify(valid).user()).isEqualTo("ada");
    }

    @Test
    void aWithdrawnKey_endsWithoutARequest() throws Exception {
        String old = token(claims -> {});
        assertThat(verify(old).user()).isEqualTo("ada");
        long timer = verifier.keepFresh(Duration.ofMillis(50));
        try {
            await().until(() -> provider.fetches() > 1);
            provider.publish("2", other);

            // The clock stands still, so no request makes it fetch.
            await().untilAsserted(() -> assertRefused(old, ""));
        } finally {
            vertx.cancelTimer(timer);
        }
    }

    @Test
    void aFetchWithoutARequest_doesNotDelayThatForANewKey() throws Exception {
        vertx.cancelTimer(verifier.keepFresh());
        assertThat(verify(token(claims -> {})).user()).isEqualTo("ada");
        provider.publish("2", other);

        assertThat(verify(SmallProvider.sign("2", other, provider.claims(AUDIENCE, "ada")))
                        .user())
                .isEqualTo("ada");
    }

    @Test
    void keysInAFile_needNoServer(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("keys.json");
        JsonObject keys = new JsonObject().put("keys", new JsonArray().add(SmallProvider.describe("1", key)));
        Files.writeString(file, keys.encode());
        provider.setDown(true);
        verifier = new OpenIdProvider(vertx, settings(file, "email"), clockNanos::get);

        assertThat(verify(token(claims -> claims.put("email", "ada@example.org")))
                        .user())
                .isEqualTo("ada@example.org");
        assertRefused(
                token(claims -> claims.put("email", "ada@example.org").put("email_verified", false)), "not verified");
        assertRefused(
                token(claims -> claims.put("email", "ada@example.org").put("email_verified", "false")), "not verified");
    }

    @Test
    void theCheck_saysWhatIsWrong() throws Exception {
        OpenIdProvider.check(settings(null, null));
        provider.setDown(true);
        assertThatThrownBy(() -> OpenIdProvider.check(settings(null, null)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("can't read " + provider.issuer() + "/.well-known/openid-configuration")
                .hasMessageContaining("503");
    }
}
