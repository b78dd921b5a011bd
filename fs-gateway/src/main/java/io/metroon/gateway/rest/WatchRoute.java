package io.metroon.gateway.rest;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code /v1/watch/PATH}: what changes at and below a path, as a stream. */
final class WatchRoute {
    private static final Set<String> PARAMETERS = Set.of("after", "live");
    private static final Pattern REVISION = Pattern.compile("\\d{1,18}");

    private final ChangeStreams streams;

    WatchRoute(ChangeStreams streams) {
        this.streams = streams;
    }

    Resource resource() {
        return Resource.under(Access.USERS, "/v1/watch")
                .reads(HttpMethod.GET, ChangeEvents.MEDIA_TYPE, this::watch)
                .limitedBy(streams.admission())
                .refusing(WatchRoute::endedStream);
    }

    /**
     * {@code EventSource} connects again after a stream has ended, but never after a status other than 200. So what may
     * work later is an empty stream for it. It is recognized by what it accepts.
     */
    private static Optional<Response> endedStream(HttpServerRequest request, Problem problem) {
        if (problem.retry() == Problem.Retry.NO
                || !ChangeEvents.MEDIA_TYPE.equals(request.getHeader(HttpHeaders.ACCEPT))
                || String.valueOf(request.query()).contains("live=false")) {
            return Optional.empty();
        }
        Buffer stream = Buffer.buffer(": " + problem.detail().replaceAll("\\R", " ") + "\nretry: 1000\n\n");
        return Optional.of(Response.whole(Response.OK, ChangeEvents.MEDIA_TYPE, stream)
                .with(HttpHeaders.CACHE_CONTROL, "no-store"));
    }

    private Future<Response> watch(Exchange call) {
        QueryParameters parameters = call.parameters().only(PARAMETERS);
        FilePath path = PathDecoder.decode(call.tail()).path();
        boolean live = parameters.flag("live", true);
        String seen = call.headers().get(HeaderNames.LAST_EVENT_ID);
        long after = revision(seen == null ? parameters.text("after") : seen);
        // Checks the caller's rights, and that this node is not behind the client.
        return call.query(new Query.GetChanges(path, Query.GetChanges.NOW)).map(answer -> {
            long newest = ((Reply.Changes) RestResponses.accepted(answer)).through();
            return Response.endless(
                            ChangeEvents.MEDIA_TYPE,
                            out -> new ChangeStream(streams, call.service(), call.loginUntilMillis(), path, out, live)
                                    .start(after == Query.GetChanges.NOW ? newest : after, newest))
                    .with(HttpHeaders.CACHE_CONTROL, "no-cache, no-transform")
                    .with(HeaderNames.ACCEL_BUFFERING, "no")
                    .at(newest);
        });
    }

    private static long revision(@Nullable String text) {
        if (text == null) {
            return Query.GetChanges.NOW;
        }
        if (!REVISION.matcher(text).matches()) {
            throw HttpErrors.invalid("\"after\" and Last-Event-ID must be a revision: a whole number");
        }
        return Long.parseLong(text);
    }
}
