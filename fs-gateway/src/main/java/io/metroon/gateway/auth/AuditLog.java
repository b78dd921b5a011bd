package io.metroon.gateway.auth;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.ChangeSummary;
import io.metroon.namespace.Command;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Caller;
import io.vertx.core.AsyncResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: a line of JSON for each change of files, users and tokens, each request that only operators may send, and each
 * wrong login. Lines have no credentials, no content and no query of a URL. Thread-safe.
 *
 * <p>They go to the logger {@code io.metroon.audit} with the level TRACE, so a program that embeds a node gets them only if it
 * sets that level. Callers write none while the cluster has no users.
 */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.metroon.audit");

    private AuditLog() {}

    /**
     * Who sends a request.
     *
     * @param user empty if nobody is logged in
     * @param client its address
     * @param request method and path, up to the part that names a file; or {@code login}
     * @param proxy who has logged in and acts for the user; empty for nobody
     */
    public record Sent(String user, String client, String request, String proxy) {
        /** The line of a request may be many times as long, and a few of those would push all others out of a search. */
        private static final int REQUEST_CHARS_MAX = 1_000;

        public Sent {
            request = request.substring(0, Math.min(request.length(), REQUEST_CHARS_MAX));
        }

        public Sent(String user, String client, String request) {
            this(user, client, request, "");
        }

        public static Sent by(Optional<Caller> caller, String client, String request) {
            return new Sent(
                    caller.map(Caller::user).orElse(""),
                    client,
                    request,
                    caller.map(Caller::proxy).orElse(""));
        }
    }

    /** Writes what is known once a change has ended. */
    @FunctionalInterface
    public interface Entry {
        /** Writes it. */
        void write(Sent by, AsyncResult<RevisionedReply> result);
    }

    private record Outcome(long revision, int status, String error, boolean replayed) {
        static Outcome of(AsyncResult<RevisionedReply> result) {
            return result.succeeded()
                    ? of(
                            result.result().revision(),
                            result.result().reply(),
                            result.result().replayed())
                    : failed(result.cause());
        }

        static Outcome of(long revision, Reply reply, boolean replayed) {
            if (reply instanceof Refusal refusal) {
                Problem problem = HttpErrors.of(refusal);
                return new Outcome(revision, problem.status(), problem.code(), replayed);
            }
            return new Outcome(revision, Response.OK, "", replayed);
        }

        static Outcome failed(Throwable failure) {
            Problem problem = HttpErrors.of(failure);
            return new Outcome(HttpErrors.revisionOf(failure), problem.status(), problem.code(), false);
        }
    }

    /** Whether anybody reads it. */
    public static boolean isOn() {
        return LOG.isTraceEnabled();
    }

    /** Records a command; of a batch or transaction, each change with its outcome. */
    public static void changed(Sent by, Command command, AsyncResult<RevisionedReply> result) {
        Outcome whole = Outcome.of(result);
        if (command instanceof Command.Transaction transaction) {
            transaction.commands().forEach(change -> record(by, change, whole));
            return;
        }
        if (!(command instanceof Command.Batch batch)) {
            record(by, command, whole);
            return;
        }
        List<Reply.Result> each = result.succeeded() && result.result().reply() instanceof Reply.Results results
                ? results.items()
                : List.of();
        for (int i = 0; i < batch.items().size(); i++) {
            if (batch.items().get(i).operation() instanceof Command change) {
                Outcome own = each.isEmpty()
                        ? whole
                        : Outcome.of(
                                whole.revision(),
                                each.get(i).reply(),
                                whole.replayed() || each.get(i).replayed());
                record(by, change, own);
            }
        }
    }

    /** Leaves out renewals of leases, which a client with open files sends every few seconds, and stamps, which change nothing. */
    private static void record(Sent by, Command command, Outcome outcome) {
        boolean routine = command instanceof Command.Lease lease
                && (lease.change() instanceof LeaseChange.Renew || lease.change() instanceof LeaseChange.Stamp);
        if (!routine || !outcome.error().isEmpty()) {
            write(by, ChangeSummary.of(command), outcome);
        }
    }

    /** Records a write of content, and the commands that took effect with it. */
    public static void wrote(Sent by, ContentWrite write, AsyncResult<RevisionedReply> result) {
        Outcome outcome = Outcome.of(result);
        write(by, ChangeSummary.on("write", write.path()), outcome);
        write.together().forEach(command -> write(by, ChangeSummary.of(command), outcome));
    }

    /** Records a request that only operators may send. */
    public static void operated(Sent by, AsyncResult<Response> result) {
        Outcome outcome = result.succeeded()
                ? new Outcome(result.result().revision(), result.result().status(), "", false)
                : Outcome.failed(result.cause());
        write(by, null, outcome);
    }

    /**
     * Records a wrong password or token.
     *
     * @param user whose it should be; empty if there is no such user, since the name may be a misplaced password
     */
    static void refusedLogin(String user, String client) {
        if (isOn()) {
            Outcome refused = Outcome.failed(HttpErrors.unidentified(""));
            write(new Sent(user, client, "login"), null, refused);
        }
    }

    private static void write(Sent by, @Nullable ChangeSummary change, Outcome outcome) {
        String line = Json.document(json -> {
                    json.writeStartObject();
                    json.writeStringField(
                            "time", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
                    json.writeStringField("user", by.user());
                    if (!by.proxy().isEmpty()) {
                        json.writeStringField("proxy", by.proxy());
                    }
                    json.writeStringField("client", by.client());
                    json.writeStringField("request", by.request());
                    if (change != null) {
                        write(json, change);
                    }
                    if (outcome.revision() != Response.NEWEST) {
                        json.writeNumberField("revision", outcome.revision());
                    }
                    json.writeNumberField("status", outcome.status());
                    if (!outcome.error().isEmpty()) {
                        json.writeStringField("error", outcome.error());
                    }
                    if (outcome.replayed()) {
                        json.writeBooleanField("replayed", true);
                    }
                    json.writeEndObject();
                })
                .toString(StandardCharsets.UTF_8);
        LOG.trace("{}", line);
    }

    private static void write(JsonGenerator json, ChangeSummary change) throws IOException {
        json.writeStringField("operation", change.operation());
        if (change.path() != null) {
            Json.writePath(json, "path", change.path());
        }
        if (change.to() != null) {
            Json.writePath(json, "to", change.to());
        }
        for (Map.Entry<String, String> detail : change.details().entrySet()) {
            json.writeStringField(detail.getKey(), detail.getValue());
        }
    }
}
