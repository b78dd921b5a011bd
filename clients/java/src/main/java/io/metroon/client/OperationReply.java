package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.Objects;

/**
 * The reply to one operation, sent alone or in a batch.
 *
 * @param status HTTP status
 * @param replayed whether the server repeated its first reply to the idempotency key
 * @param revision at which it was answered; -1 if the server did not tell
 * @param body the stat, page, results or problem
 */
record OperationReply(int status, boolean replayed, long revision, ReplyBody body) {

    static OperationReply of(HttpReply reply) {
        ReplyBody body = reply.protobuf() ? new ProtobufReply(reply.body()) : JsonReply.of(reply.body());
        return new OperationReply(reply.status(), reply.replayed(), reply.revision(), body);
    }

    /** The JSON document of the reply; missing if it is in another format. */
    JsonNode json() {
        return body instanceof JsonReply json ? json.document().get() : MissingNode.getInstance();
    }

    /** The results of a batch or transaction, in order. */
    List<OperationReply> results() {
        List<OperationReply> results = body.results(revision);
        return replayed ? results.stream().map(OperationReply::again).toList() : results;
    }

    boolean isRefusal() {
        return status >= 300;
    }

    /** The same result, of a batch that the server has answered before. */
    private OperationReply again() {
        return new OperationReply(status, true, revision, body);
    }

    /** This reply, unless it is a refusal. */
    OperationReply orThrow() {
        if (isRefusal()) {
            throw refusal();
        }
        return this;
    }

    RefusedException refusal() {
        ReplyBody.Problem problem = body.problem();
        String code = Objects.requireNonNullElse(problem.code(), status == 404 ? "ENOENT" : "HTTP" + status);
        return new RefusedException(
                code, status, problem.path(), detail(problem), revision, replayed, problem.quotaLimit());
    }

    /** The description of the problem, one sentence. */
    String detail() {
        return detail(body.problem());
    }

    private String detail(ReplyBody.Problem problem) {
        return Objects.requireNonNullElse(problem.detail(), "HTTP status " + status);
    }
}
