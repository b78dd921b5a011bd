package io.metroon.gateway.webhdfs;

import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;

/** Queries about one entry, and about the client. */
final class StatusOperations {
    private StatusOperations() {}

    static Future<Response> status(HdfsRequest request) {
        return stat(request, true).map(StatusOperations::document);
    }

    static Future<Response> linkStatus(HdfsRequest request) {
        return stat(request, false).map(StatusOperations::document);
    }

    private static Future<RevisionedReply> stat(HdfsRequest request, boolean follow) {
        return request.call().query(new Query.GetStat(request.path(), follow, false));
    }

    private static Response document(RevisionedReply answer) {
        Stat stat = HdfsResponses.stat(answer);
        return HdfsResponses.object("FileStatus", json -> FileStatusJson.write(json, null, stat))
                .at(answer.revision());
    }

    static Future<Response> linkTarget(HdfsRequest request) {
        return stat(request, false).map(answer -> {
            Stat stat = HdfsResponses.stat(answer);
            if (stat.type() != EntryType.SYMLINK || stat.target() == null) {
                throw HdfsResponses.failed("Path " + request.path() + " is not a symbolic link");
            }
            return HdfsResponses.text("Path", new String(stat.target(), StandardCharsets.UTF_8))
                    .at(answer.revision());
        });
    }

    static Future<Response> checkAccess(HdfsRequest request) {
        String action = request.required("fsaction");
        if (!action.matches("[r-][w-][x-]")) {
            throw HdfsRequest.invalid("fsaction", "it must be like r-x");
        }
        int rights = Integer.parseInt(action.replaceAll("[rwx]", "1").replace('-', '0'), 2);
        return request.call()
                .query(new Query.CheckAccess(request.path(), rights))
                .map(answer -> {
                    HdfsResponses.stat(answer);
                    return HdfsResponses.empty().at(answer.revision());
                });
    }

    static Future<Response> homeDirectory(HdfsRequest request) {
        return Future.succeededFuture(HdfsResponses.text("Path", "/user/" + request.user()));
    }

    static Future<Response> trashRoot(HdfsRequest request) {
        return Future.succeededFuture(HdfsResponses.text("Path", "/user/" + request.user() + "/.Trash"));
    }
}
