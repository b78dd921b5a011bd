package io.metroon.node.identity;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;

/** A server for OpenID Connect on a free port: it describes itself, has a set of keys, and signs tokens. */
public final class SmallProvider implements AutoCloseable {
    private final HttpServer server;
    private final AtomicInteger fetches = new AtomicInteger();
    private volatile JsonArray keys = new JsonArray();
    private volatile boolean down;
    private volatile String requiredToken = "";

    public SmallProvider(Vertx vertx) {
        server = vertx.createHttpServer()
                .requestHandler(this::answer)
                .listen(0, "127.0.0.1")
                .await();
    }

    private void answer(HttpServerRequest request) {
        if (down) {
            request.response().setStatusCode(503).end();
        } else if (!requiredToken.isEmpty()
                && !("Bearer " + requiredToken).equals(request.getHeader("Authorization"))) {
            request.response().setStatusCode(403).end();
        } else if (request.path().equals("/keys")
                && !request.getHeader("Accept").contains("application/jwk-set+json")) {
            request.response().setStatusCode(406).end(); // as a Kubernetes API server
        } else if (request.path().equals("/keys")) {
            fetches.incrementAndGet();
            request.response().end(new JsonObject().put("keys", keys).encode());
        } else {
            JsonObject about = new JsonObject().put("issuer", issuer()).put("jwks_uri", issuer() + "/keys");
            request.response().end(about.encode());
        }
    }

    /** Its URL. */
    public String issuer() {
        return "http://127.0.0.1:" + server.actualPort();
    }

    /** How often the keys were fetched. */
    public int fetches() {
        return fetches.get();
    }

    void requireToken(String token) {
        requiredToken = token;
    }

    void setDown(boolean isDown) {
        down = isDown;
    }

    /** A new key, not published yet. */
    public static KeyPair newKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return generator.generateKeyPair();
    }

    /** Publishes only this key. */
    public void publish(String id, KeyPair key) {
        publish(describe(id, key));
    }

    void publish(JsonObject... described) {
        JsonArray all = new JsonArray();
        for (JsonObject each : described) {
            all.add(each);
        }
        keys = all;
    }

    static JsonObject describe(String id, KeyPair key) {
        RSAPublicKey publicKey = (RSAPublicKey) key.getPublic();
        return new JsonObject()
                .put("kid", id)
                .put("kty", "RSA")
                .put("n", encode(bytes(publicKey.getModulus())))
                .put("e", encode(bytes(publicKey.getPublicExponent())));
    }

    private static byte[] bytes(BigInteger positive) {
        byte[] bytes = positive.toByteArray();
        return bytes[0] == 0 ? java.util.Arrays.copyOfRange(bytes, 1, bytes.length) : bytes;
    }

    static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    static String encode(JsonObject json) {
        return encode(json.encode().getBytes(StandardCharsets.UTF_8));
    }

    /** Claims of a token that is valid for ten minutes. */
    public JsonObject claims(String audience, String user) {
        long now = System.currentTimeMillis() / 1_000;
        return new JsonObject()
                .put("iss", issuer())
                .put("aud", audience)
                .put("sub", user)
                .put("iat", now)
                .put("exp", now + 600);
    }

    /** A token, signed with RS256. */
    public static String sign(String id, KeyPair key, JsonObject claims) throws GeneralSecurityException {
        JsonObject header = new JsonObject().put("alg", "RS256").put("kid", id);
        return sign(header, key, claims);
    }

    static String sign(JsonObject header, KeyPair key, JsonObject claims) throws GeneralSecurityException {
        String signed = encode(header) + '.' + encode(claims);
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(key.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.US_ASCII));
        return signed + '.' + encode(signature.sign());
    }

    @Override
    public void close() {
        server.close().await();
    }
}
