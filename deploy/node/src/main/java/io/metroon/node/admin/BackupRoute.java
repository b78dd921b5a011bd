package io.metroon.node.admin;

import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.node.admin.BackupSource.Backup;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/backup}: streams a backup of the whole namespace, with the content of its files unless
 * {@code content=false}, while the node serves requests. If the backup fails, the connection is closed, so that a part
 * is not taken for the whole. Only a client that says {@code incomplete=true} gets a backup without the chunks that are lost.
 */
final class BackupRoute {
    private static final String MEDIA_TYPE = "application/octet-stream";

    private final BackupSource source;

    BackupRoute(BackupSource source) {
        this.source = source;
    }

    Resource resource() {
        return Resource.at(Access.OPERATOR, "/v1/backup").reads(HttpMethod.GET, MEDIA_TYPE, this::backup);
    }

    private Future<Response> backup(Exchange call) {
        boolean withContent =
                call.parameters().only(Set.of("content", "incomplete", "keyId")).flag("content", true);
        boolean skipLost = call.parameters().flag("incomplete", false);
        if (call.method().equals(HttpMethod.HEAD)) {
            return Future.succeededFuture(Response.empty(Response.OK).with(HttpHeaders.CONTENT_TYPE, MEDIA_TYPE));
        }
        String keyId = call.parameters().text("keyId");
        return call.here(source.open(withContent, skipLost))
                .compose(backup -> Future.succeededFuture()
                        .compose(opened -> call.requireOperator())
                        .compose(allowed -> call.onWorker(() -> requireKey(backup, keyId)))
                        .onFailure(refused -> backup.close()))
                .map(backup -> Response.streamed(MEDIA_TYPE, new Body(call, backup))
                        .with(HttpHeaders.CONTENT_DISPOSITION, "attachment; filename=\"" + fileName(backup) + '"')
                        .at(backup.revision()));
    }

    /** The client encrypts, for recipients that it has asked for earlier, perhaps at a node that lags. Other recipients have another key. */
    private static Backup requireKey(Backup backup, @Nullable String seen) {
        if (!"any".equals(seen) && backup.keyId().filter(id -> !id.equals(seen)).isPresent()) {
            throw new RefusedException(
                    ErrorCode.EPERM,
                    seen == null
                            ? "a backup has the cluster's keys: take it with \"metroon backup\" of this release, which encrypts it, or add keyId=any"
                            : "the cluster's key has changed, and perhaps its recipients: repeat the backup");
        }
        return backup;
    }

    private static String fileName(Backup backup) {
        return "metroon-" + backup.revision() + ".backup";
    }

    /** Closes its backup, whether that is sent or not. */
    private record Body(Exchange call, Backup backup) implements Response.Source {
        @Override
        public Future<Void> writeTo(BodyOutput out) {
            Promise<Void> sent = Promise.promise();
            sendNext(call, backup, out, sent);
            return sent.future().onComplete(done -> backup.close());
        }

        @Override
        public void discard() {
            backup.close();
        }
    }

    private static void sendNext(Exchange call, Backup backup, BodyOutput out, Promise<Void> sent) {
        call.here(backup.next()).onFailure(sent::tryFail).onSuccess(piece -> {
            if (piece.length == 0) {
                sent.tryComplete();
            } else {
                // The write completes when the bytes have been sent: one piece is in memory at a time.
                out.write(Buffer.buffer(piece))
                        .onFailure(sent::tryFail)
                        .onSuccess(gone -> sendNext(call, backup, out, sent));
            }
        });
    }
}
