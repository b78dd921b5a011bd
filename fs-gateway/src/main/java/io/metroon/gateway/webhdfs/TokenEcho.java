package io.metroon.gateway.webhdfs;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;

/**
 * Gives a client the token back that it sends. Without Kerberos, Hadoop's client gets credentials only from a server for OAuth 2, with
 * a "client credentials grant" (RFC 6749, section 4.4). The token is checked when it is used.
 */
final class TokenEcho {
    private static final int BODY_BYTES_MAX = 8 << 10;
    /** After these seconds the client asks again. */
    private static final int EXPIRES_SECONDS = 3_600;

    private TokenEcho() {}

    static Resource resource() {
        return Resource.at(Access.PUBLIC, "/webhdfs/token").serves(HttpMethod.POST, TokenEcho::answer);
    }

    private static Future<Response> answer(Exchange call) {
        return call.body(BODY_BYTES_MAX, ErrorCode.E2BIG).map(body -> {
            QueryParameters form = QueryParameters.parse(body.toString());
            String token = form.text("client_secret");
            if (!"client_credentials".equals(form.text("grant_type")) || token == null) {
                throw HttpErrors.invalid(
                        "a form with grant_type=client_credentials and a token as client_secret is required");
            }
            return Response.whole(Response.OK, Json.MEDIA_TYPE, granted(token))
                    .with(HttpHeaders.CACHE_CONTROL, "no-store");
        });
    }

    private static Buffer granted(String token) {
        return Json.document(json -> {
            json.writeStartObject();
            json.writeStringField("access_token", token);
            json.writeStringField("token_type", "Bearer");
            json.writeNumberField("expires_in", EXPIRES_SECONDS);
            json.writeEndObject();
        });
    }

    /** As HDFS without Kerberos. A client that has Kerberos for other clusters asks before each first request, and fails on an error. */
    static Future<Response> noDelegationToken(HdfsRequest request) {
        return Future.succeededFuture(HdfsResponses.document(json -> json.writeNullField("Token")));
    }
}
