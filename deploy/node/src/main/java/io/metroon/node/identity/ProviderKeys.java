package io.metroon.node.identity;

import io.metroon.node.config.IdentitySettings;
import io.metroon.node.runtime.Responses;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemTrustOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Fetches the public keys of an identity provider. Only those for signatures are kept: a shared secret among them, or the name of a
 * symmetric algorithm, would let everybody who knows a public key sign tokens. Thread-safe.
 */
final class ProviderKeys {
    /** The algorithms with which tokens may be signed (RFC 7518, section 3.1; RFC 8037). */
    static final Set<String> ALGORITHMS =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

    private static final Map<String, String> BY_CURVE =
            Map.of("P-256", "ES256", "P-384", "ES384", "P-521", "ES512", "Ed25519", "EdDSA", "Ed448", "EdDSA");
    private static final int BYTES_MAX = 1 << 20;
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int OK = 200;

    private final Vertx vertx;
    private final IdentitySettings settings;

    ProviderKeys(Vertx vertx, IdentitySettings settings) {
        this.vertx = vertx;
        this.settings = settings;
    }

    /** A client for one request, so that it trusts what the file of the authority has now. */
    private HttpClient client() {
        HttpClientOptions options = new HttpClientOptions()
                .setConnectTimeout(TIMEOUT_MILLIS)
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
                .setIdleTimeout(TIMEOUT_MILLIS);
        if (settings.authority() != null) {
            options.setTrustOptions(
                    new PemTrustOptions().addCertPath(settings.authority().toString()));
        }
        return vertx.createHttpClient(options);
    }

    /** The keys for signatures, which may be none; fails with a sentence that says why there is no answer. */
    Future<List<JsonObject>> fetch() {
        Future<JsonObject> document = settings.keysFile() != null
                ? vertx.fileSystem().readFile(settings.keysFile().toString()).map(JsonObject::new)
                : url().compose(this::get);
        return document.map(ProviderKeys::usable);
    }

    private Future<String> url() {
        if (settings.keysUrl() != null) {
            return Future.succeededFuture(settings.keysUrl());
        }
        String about = settings.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
        return get(about).map(description -> {
            if (!settings.issuer().equals(description.getValue("issuer"))) {
                throw new IllegalStateException(about + " is about the issuer " + description.getValue("issuer")
                        + ", not about " + settings.issuer());
            }
            String keys = String.valueOf(description.getValue("jwks_uri"));
            IdentitySettings.requireSafe("jwks_uri of " + about, keys);
            return keys;
        });
    }

    private Future<JsonObject> get(String url) {
        return options(url)
                .compose(this::body)
                .map(JsonObject::new)
                .recover(failure -> Future.failedFuture(
                        new IllegalStateException("can't read " + url + ": " + failure.getMessage(), failure)));
    }

    private Future<Buffer> body(RequestOptions options) {
        HttpClient client = client();
        return client.request(options)
                // Nested, so that the body is awaited on the event loop, before it can arrive.
                .compose(request -> request.send()
                        .compose(response -> response.statusCode() == OK
                                ? Responses.body(response, BYTES_MAX, TIMEOUT_MILLIS)
                                : Future.failedFuture("it answered " + response.statusCode())))
                .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .andThen(done -> client.close());
    }

    private Future<RequestOptions> options(String url) {
        // A Kubernetes API server has its keys only as the second type, and renews the token in its file.
        RequestOptions options = new RequestOptions()
                .setAbsoluteURI(url)
                .putHeader("Accept", "application/json, application/jwk-set+json");
        return settings.keysTokenFile() == null
                ? Future.succeededFuture(options)
                : vertx.fileSystem()
                        .readFile(settings.keysTokenFile().toString())
                        .map(token -> options.putHeader(
                                "Authorization", "Bearer " + token.toString().strip()));
    }

    private static List<JsonObject> usable(JsonObject document) {
        List<JsonObject> keys = new ArrayList<>();
        if (document.getValue("keys") instanceof Iterable<?> all) {
            for (Object each : all) {
                if (each instanceof JsonObject key && "sig".equals(key.getValue("use", "sig"))) {
                    JsonObject named = key.copy();
                    named.put("alg", key.getValue("alg", usualAlgorithm(key)));
                    // Only the key counts. The library refuses it when the certificate that comes with it has run out.
                    if (key.containsKey("n") || key.containsKey("x")) {
                        named.remove("x5c");
                    }
                    keys.add(named);
                }
            }
        }
        keys.removeIf(key -> "oct".equals(key.getValue("kty")) || !ALGORITHMS.contains(key.getValue("alg")));
        return keys;
    }

    private static String usualAlgorithm(JsonObject key) {
        return "RSA".equals(key.getValue("kty"))
                ? "RS256"
                : BY_CURVE.getOrDefault(String.valueOf(key.getValue("crv")), "unknown");
    }
}
