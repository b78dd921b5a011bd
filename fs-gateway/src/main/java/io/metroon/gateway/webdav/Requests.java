package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Preconditions;
import io.metroon.namespace.Command;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Headers that several methods share, and what all responses to changes have. */
final class Requests {
    private Requests() {}

    /** The If header (RFC 4918, 10.4). */
    static Guard guard(Exchange call, FilePath path) {
        String text =
                call.headers().contains("If") ? String.join(" ", call.headers().getAll("If")) : null;
        return IfHeader.parse(text, path, call::isOurs);
    }

    /**
     * The answer to a command that a check has refused. An earlier attempt may have had another answer, and a later one must get this
     * one. So the key goes to the log with a guard within a transaction, which every feature level refuses with EINVAL: a 403, like
     * each refusal by the check.
     */
    static Future<RevisionedReply> firstAnswerOr(Exchange call, RevisionedReply refused, Command command) {
        if (!call.headers().contains(HeaderNames.IDEMPOTENCY_KEY)) {
            return Future.succeededFuture(refused);
        }
        Command invalid = new Command.Transaction(
                List.of(Preconditions.guard(FilePath.ROOT, Preconditions.NEVER).around(command)));
        return call.execute(invalid, Buffer.buffer())
                .map(answer -> answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EINVAL
                        ? new RevisionedReply(answer.revision(), refused.reply(), answer.replayed())
                        : answer);
    }

    /** Refuses the stored answer of another request. The fingerprint of a key lacks the Destination, whose host may differ in a retry. */
    static void requireDestination(Reply.Stated result, FilePath to, RevisionedReply answer) {
        if (answer.replayed() && !result.stat().path().equals(to)) {
            Refusal reused =
                    new Refusal(ErrorCode.EKEYREUSED, "the idempotency key was used with another Destination", null);
            throw HttpErrors.refused(reused, answer.revision(), List.of());
        }
    }

    /** The Overwrite header (RFC 4918, 10.6). */
    static boolean overwrite(Exchange call) {
        String text = call.headers().get("Overwrite");
        if (text == null || text.strip().equalsIgnoreCase("T")) {
            return true;
        }
        if (text.strip().equalsIgnoreCase("F")) {
            return false;
        }
        throw HttpErrors.invalid("Overwrite must be T or F");
    }
}
