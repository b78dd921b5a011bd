package io.metroon.gateway.webhdfs;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.HttpErrors.Status;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.util.List;

/** Turns replies of the service into responses of HDFS. */
final class HdfsResponses {
    private HdfsResponses() {}

    /** The reply about an existing entry. Below a file nothing exists. */
    static Reply found(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal) {
            throw switch (refusal.code()) {
                case ENOTDIR, EISDIR -> recoded(refusal, ErrorCode.ENOENT, answer.revision());
                default -> refused(answer, refusal);
            };
        }
        return answer.reply();
    }

    /** The reply to the creation of an entry. */
    static Reply made(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal) {
            throw refusal.code() == ErrorCode.EISDIR
                    ? recoded(refusal, ErrorCode.EEXIST, answer.revision())
                    : refused(answer, refusal);
        }
        return answer.reply();
    }

    /** The attributes in a reply. */
    static Stat stat(RevisionedReply answer) {
        return ((Reply.Stated) found(answer)).stat();
    }

    static ProblemException refused(RevisionedReply answer, Refusal refusal) {
        return HttpErrors.refused(refusal, answer.revision(), List.of());
    }

    private static ProblemException recoded(Refusal refusal, ErrorCode code, long revision) {
        return HttpErrors.refused(new Refusal(code, refusal.detail(), refusal.path()), revision, List.of());
    }

    /** A refusal by this façade, with an error code of the namespace. */
    static ProblemException refused(ErrorCode code, FilePath path, String detail, long revision) {
        return HttpErrors.refused(new Refusal(code, path + ": " + detail, path), revision, List.of());
    }

    /** A refusal for which HDFS only has {@code IOException}. */
    static ProblemException failed(String detail) {
        return HttpErrors.refusedAs(Status.FORBIDDEN, detail);
    }

    /** Whether a refusal is about a path or one of its parents. */
    static boolean isAbout(Refusal refusal, FilePath path) {
        FilePath failed = refusal.path();
        if (failed == null) {
            return false;
        }
        int depth = failed.names().size();
        return depth <= path.names().size() && path.prefix(depth).equals(failed);
    }

    /** Writes the members of an object. */
    @FunctionalInterface
    interface Members {
        void writeTo(JsonGenerator json) throws IOException;
    }

    /** A 200 with one object under the name of its class, like all documents of WebHDFS. */
    static Response object(String name, Members members) {
        return document(json -> {
            json.writeObjectFieldStart(name);
            members.writeTo(json);
            json.writeEndObject();
        });
    }

    static Response bool(boolean value) {
        return document(json -> json.writeBooleanField("boolean", value));
    }

    static Response text(String name, String value) {
        return document(json -> json.writeStringField(name, value));
    }

    static Response document(Members members) {
        Buffer bytes = Json.document(json -> {
            json.writeStartObject();
            members.writeTo(json);
            json.writeEndObject();
        });
        return Response.whole(Response.OK, Json.MEDIA_TYPE, bytes);
    }

    /** An empty 200. */
    static Response empty() {
        return Response.whole(Response.OK, "application/octet-stream", Buffer.buffer());
    }

    /** The response to the first step: the URL of the second one, as a redirect or a document. */
    static Response redirect(HdfsRequest request) {
        String location = request.secondStep();
        return request.flag("noredirect", false)
                ? text("Location", location)
                : Response.whole(Response.TEMPORARY_REDIRECT, "application/octet-stream", Buffer.buffer())
                        .with(HttpHeaders.LOCATION, location);
    }
}
