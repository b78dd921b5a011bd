package io.metroon.node.identity;

import io.metroon.gateway.auth.IdentityProvider;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.node.config.IdentitySettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.NoSuchKeyIdException;
import io.vertx.ext.auth.authentication.TokenCredentials;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the JSON Web Tokens of one issuer, with its public keys. They are fetched again every ten minutes, and when a token names
 * another one, but at most every 30 seconds. While the provider doesn't answer, those that it had still count. Thread-safe; never blocks.
 */
public final class OpenIdProvider implements IdentityProvider {
    static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(10);
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Logger LOG = LoggerFactory.getLogger(OpenIdProvider.class);
    private static final int CHECK_SECONDS = 20;

    private final Vertx vertx;
    private final IdentitySettings settings;
    private final ProviderKeys keys;
    private final LongSupplier clockNanos;
    private @Nullable Future<JWTAuth> latest;
    private @Nullable JWTAuth current;
    private long triedNanos;

    /** When a token last caused a fetch. The others don't count for the limit, so that they never delay a new key. */
    private long askedNanos;

    /** {@code clockNanos} runs like {@link System#nanoTime}. */
    public OpenIdProvider(Vertx vertx, IdentitySettings settings, LongSupplier clockNanos) {
        this.vertx = vertx;
        this.settings = settings;
        this.clockNanos = clockNanos;
        keys = new ProviderKeys(vertx, settings);
        askedNanos = clockNanos.getAsLong() - RETRY_NANOS;
    }

    /**
     * Checks that the keys can be fetched.
     *
     * @throws IOException saying why they can't
     */
    public static void check(IdentitySettings settings) throws IOException {
        Vertx vertx = Vertx.vertx();
        try {
            JWTAuth unused = new OpenIdProvider(vertx, settings, System::nanoTime)
                    .verifier(false)
                    .await(CHECK_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IOException("http.identityProvider: " + e.getMessage(), e);
        } finally {
            vertx.close();
        }
    }

    /** Fetches the keys now and every ten minutes, also while no token comes. Returns the timer of Vert.x, which the caller cancels. */
    public long keepFresh() {
        return keepFresh(Duration.ofNanos(FRESH_NANOS));
    }

    long keepFresh(Duration period) {
        fetch();
        return vertx.setPeriodic(period.toMillis(), timer -> fetch());
    }

    @Override
    public boolean addsUsers() {
        return Boolean.TRUE.equals(settings.addUsers());
    }

    @Override
    public Future<Identity> verify(String token) {
        requireSigned(token);
        return verifier(false)
                .compose(known -> claims(known, token))
                .recover(failure -> failure instanceof NoSuchKeyIdException
                        ? verifier(true).compose(newer -> claims(newer, token))
                        : Future.failedFuture(failure))
                .map(claims -> new Claims(claims, settings).identity())
                .recover(failure -> Future.failedFuture(
                        failure instanceof KeysException
                                ? HttpErrors.unavailable("tokens can't be checked now: " + failure.getMessage())
                                : HttpErrors.unidentified("the token is not valid here: " + failure.getMessage())));
    }

    /** The keys of the provider can't be fetched. */
    private static final class KeysException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        KeysException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** Only what the library would have to be trusted with otherwise: without any key, it accepts unsigned tokens. */
    private static void requireSigned(String token) {
        String[] parts = token.split("\\.", -1);
        JsonObject header;
        try {
            header = new JsonObject(Buffer.buffer(Base64.getUrlDecoder().decode(parts[0])));
        } catch (RuntimeException e) {
            throw HttpErrors.unidentified("the token is malformed");
        }
        if (parts.length != 3 || parts[2].isEmpty() || !isAllowed(header.getValue("alg"))) {
            throw HttpErrors.unidentified("the token must be signed with one of " + ProviderKeys.ALGORITHMS);
        }
        // RFC 7515, section 4.1.11: extensions that must be understood, and none is.
        if (header.containsKey("crit")) {
            throw HttpErrors.unidentified("the token has extensions that are not supported");
        }
    }

    private static boolean isAllowed(@Nullable Object algorithm) {
        return algorithm instanceof String name && ProviderKeys.ALGORITHMS.contains(name);
    }

    private synchronized Future<JWTAuth> verifier(boolean lacksKey) {
        long now = clockNanos.getAsLong();
        Future<JWTAuth> known = latest;
        if (known == null || (now - askedNanos >= RETRY_NANOS && (lacksKey || isOld(known, now)))) {
            askedNanos = now;
            known = fetch();
        }
        // Nobody waits for new keys who doesn't need them.
        return current == null || lacksKey ? known : Future.succeededFuture(current);
    }

    private synchronized Future<JWTAuth> fetch() {
        triedNanos = clockNanos.getAsLong();
        latest = keys.fetch().map(this::verifierWith).onSuccess(this::use).recover(this::previous);
        return latest;
    }

    private boolean isOld(Future<JWTAuth> known, long now) {
        return known.failed() || now - triedNanos >= FRESH_NANOS;
    }

    private synchronized void use(JWTAuth verifier) {
        current = verifier;
    }

    private synchronized Future<JWTAuth> previous(Throwable failure) {
        LOG.warn("the keys of the identity provider can't be fetched: {}", failure.getMessage());
        return current == null ? Future.failedFuture(new KeysException(failure)) : Future.succeededFuture(current);
    }

    private JWTAuth verifierWith(List<JsonObject> found) {
        List<JsonObject> supported = found.stream().filter(this::isSupported).toList();
        if (supported.isEmpty()) {
            throw new IllegalStateException("the identity provider has no public key for signatures that is supported");
        }
        JWTAuthOptions options = new JWTAuthOptions()
                .setJWTOptions(new JWTOptions().setIssuer(settings.issuer()).setLeeway(settings.skewSeconds()));
        supported.forEach(options::addJwk);
        return JWTAuth.create(vertx, options);
    }

    private boolean isSupported(JsonObject key) {
        try {
            JWTAuth unused = JWTAuth.create(vertx, new JWTAuthOptions().addJwk(key));
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private static Future<JsonObject> claims(JWTAuth verifier, String token) {
        return verifier.authenticate(new TokenCredentials(token))
                .map(user -> user.attributes().getJsonObject("accessToken"));
    }
}
