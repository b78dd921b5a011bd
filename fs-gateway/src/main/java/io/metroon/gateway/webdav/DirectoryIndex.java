package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.TreeWalk;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** Shows a directory as an HTML page of links, streamed. */
final class DirectoryIndex {
    private DirectoryIndex() {}

    static Future<Response> get(Exchange call, Target target) {
        return call.query(new Query.GetStat(target.path(), true, true)).compose(answer -> {
            Stat stat = DavRefusals.stat(answer);
            Future<Response> response = switch (Preconditions.of(call.headers(), true)
                    .evaluate(stat)) {
                case PROCEED ->
                    new TreeWalk(call, DavRefusals::found, target.path(), false, answer.revision())
                            .begun()
                            .map(walk -> page(target, walk));
                case NOT_MODIFIED -> Future.succeededFuture(Response.empty(Response.NOT_MODIFIED));
                case FAILED ->
                    throw HttpErrors.preconditionFailed("the collection has changed or is not the expected one");
            };
            return response.map(
                    made -> Preconditions.validated(made, stat, true).at(answer.revision()));
        });
    }

    private static Response page(Target target, TreeWalk walk) {
        return Response.streamed("text/html; charset=utf-8", out -> write(target, walk, out))
                .with(HeaderNames.CONTENT_TYPE_OPTIONS, "nosniff")
                .with(HeaderNames.CONTENT_SECURITY_POLICY, "default-src 'none'; sandbox");
    }

    private static Future<Void> write(Target target, TreeWalk walk, BodyOutput out) {
        String title = escaped(target.path().toString());
        // Links are relative to the directory, whether or not the URL has a trailing slash.
        String base = escaped(Hrefs.of(target.path(), true));
        String slash = target.path().isRoot() ? "/" : "";
        String head = "<!DOCTYPE html>\n<html><head><title>" + title + "</title><base href=\"" + base + slash
                + "\"></head><body><h1>" + title + "</h1>\n<ul>\n"
                + (target.path().isRoot() ? "" : "<li><a href=\"../\">../</a></li>\n");
        return out.write(head)
                .compose(written -> AsyncLoop.whileTrue(() -> step(walk, out)))
                .compose(written -> out.write("</ul>\n</body></html>\n"));
    }

    private static Future<Boolean> step(TreeWalk walk, BodyOutput out) {
        return walk.next().compose(slice -> {
            if (slice.isEmpty()) {
                return Future.succeededFuture(false);
            }
            Buffer piece = Buffer.buffer();
            slice.forEach(met -> piece.appendString(line(met)));
            return out.write(piece).map(true);
        });
    }

    private static String line(TreeWalk.Entry met) {
        String slash = met.stat().type() == EntryType.DIRECTORY ? "/" : "";
        String href = PercentCoding.encode(met.path().name().toBytes()) + slash;
        return "<li><a href=\"" + href + "\">" + escaped(met.path().name() + slash) + "</a></li>\n";
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
