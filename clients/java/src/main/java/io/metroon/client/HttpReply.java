package io.metroon.client;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The reply of one endpoint.
 *
 * @param status HTTP status
 * @param revision {@code Metroon-Revision}; -1 when not sent
 * @param etag {@code ETag}; empty when not sent
 * @param retryAfterMillis {@code Retry-After}; -1 when not sent
 * @param replayed whether {@code Idempotency-Replayed} was sent
 * @param protobuf whether the body is a message of {@code metroon.proto}
 * @param body all of the body
 */
record HttpReply(
        int status,
        long revision,
        String etag,
        long retryAfterMillis,
        boolean replayed,
        boolean protobuf,
        byte[] body) {
    /** The media type of messages of {@code metroon.proto}. */
    static final String PROTOBUF = "application/x-protobuf";

    /** The limit of a body in memory, whoever answers. Content is streamed, and has no limit. */
    static final int BODY_BYTES_MAX = 128 << 20;

    /** Why a longer body is not read. */
    static final String TOO_LONG = "the reply has more than " + BODY_BYTES_MAX + " bytes: ask for less at a time";

    private static final byte[] WRONG_TOKEN =
            "{\"code\":\"EAUTH\",\"detail\":\"a wrong, expired or revoked token\"}".getBytes(StandardCharsets.UTF_8);

    static final int PROXY_LOGIN_REQUIRED = 407;

    private static final int MISDIRECTED = 421;
    private static final byte[] NO_NODE =
            "{\"code\":\"HTTP404\",\"detail\":\"HTTP status 404, not from a node: check the endpoint and its proxy\"}"
                    .getBytes(StandardCharsets.UTF_8);

    /**
     * This reply, or a 401 if its {@code WWW-Authenticate} says that the token is wrong. A node that has seen many wrong tokens refuses
     * them with 429, in WebHDFS with 403, and asks for a minute's rest. But it takes a valid token at once.
     */
    HttpReply withChallenge(@Nullable String challenge) {
        return challenge != null && (status == 429 || status == 403) && challenge.contains("error=\"invalid_token\"")
                ? new HttpReply(401, revision, "", -1, false, false, WRONG_TOKEN)
                : this;
    }

    /** This reply, unless it is the 404 of a proxy, which must not count as an absent file. */
    HttpReply ofOwnRoute() {
        return status == 404 && isOfProxy()
                ? new HttpReply(MISDIRECTED, revision, "", -1, false, false, NO_NODE)
                : this;
    }

    /**
     * Whether a proxy has passed nothing on: it has no route, or asks for a login of its own. Each 404 of a node names its cause. A node redirects
     * only the content of WebHDFS, and has then done nothing either.
     */
    boolean isOfProxy() {
        if (status != 404) {
            return status / 100 == 3 && status != 304;
        }
        OperationReply reply = OperationReply.of(this);
        return reply.body().problem().code() == null && !reply.json().has("RemoteException") && !CopyHttp.hasCode(this);
    }

    /** Whether the server guarantees that nothing changed: it is overloaded, has no quorum, or has given up on a stalled body. WebHDFS says so with 403. */
    boolean nothingHappened() {
        return isOwn503()
                || isStalled()
                || status == 429
                || (status == 403 && retryAfterMillis >= 0 && WebHdfs.isStandby(this));
    }

    /** Whether the body of the request has come too slowly. */
    boolean isStalled() {
        return status == 408;
    }

    /** A proxy may also answer 503 when it has lost the reply to a change, as Envoy does. It names neither a pause nor a code. */
    private boolean isOwn503() {
        return status == 503
                && (retryAfterMillis >= 0
                        || OperationReply.of(this).body().problem().code() != null);
    }

    /** Whether nothing changed, but this node prepares the request: any other would begin anew. */
    boolean isInProgress() {
        return status == 503
                && "EINPROGRESS".equals(OperationReply.of(this).body().problem().code());
    }

    /** Whether the server doesn't know the media type of the request, and so did nothing. */
    boolean typeUnknown() {
        return status == 415;
    }

    /** Whether the server no longer knows the idempotency key, and has done nothing. */
    boolean isKeyExpired() {
        return status == 410 && OperationReply.of(this).refusal().is(ErrorCode.EKEYEXPIRED);
    }

    /**
     * Whether a refusal is one for the state of the namespace, which is looked at only if the idempotency key is unused, or for a size that no
     * attempt could store. Any other may come before a look at the key, as that of a login or of a low disk does.
     */
    boolean refusesByState() {
        return switch (OperationReply.of(this).refusal().error()) {
            case EDQUOT, EFBIG -> true;
            case ENOSYS, EKEYEXPIRED -> false;
            default -> status == 404 || status == 409 || status == 410 || status == 412 || status == 423;
        };
    }

    /** Whether the server, or a proxy before it, does not know if the change took effect. Cloudflare says so from 520 on. */
    boolean unknown() {
        return status == 500 || status == 502 || (status == 503 && !isOwn503()) || status == 504 || status >= 520;
    }
}
