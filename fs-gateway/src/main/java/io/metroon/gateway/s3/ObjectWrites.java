package io.metroon.gateway.s3;

import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectVersion;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** PutObject, CopyObject, DeleteObject and DeleteObjects. */
final class ObjectWrites {
    private static final List<String> DELETE_FIELDS = List.of("Key", "VersionId", "ETag");

    private ObjectWrites() {}

    static Future<Response> put(S3Call call) {
        return call.put(
                call.request().newObject(),
                ObjectHeaders.withLabels(call),
                call.request().match(""));
    }

    static Future<Response> copy(S3Call call) {
        S3Request request = call.request();
        String directive = request.header("x-amz-metadata-directive");
        boolean replaces = directive.equals("REPLACE");
        if (!(replaces || directive.isEmpty() || directive.equals("COPY"))
                || request.headers().contains("x-amz-copy-source-range")) {
            throw S3Error.INVALID_ARGUMENT.because(
                    "a copy has the x-amz-metadata-directive COPY or REPLACE, and only that of a part has a range");
        }
        ObjectChange.Copy copy = new ObjectChange.Copy(
                request.newObject(),
                call.source(),
                request.match("x-amz-copy-source-"),
                replaces ? ObjectHeaders.of(request) : null,
                request.match(""),
                ObjectHeaders.labels(
                        call, request.header("x-amz-tagging-directive").equals("REPLACE")));
        if (!replaces
                && !copy.labels().containsKey(ObjectInfo.TAGS)
                && !request.headers().contains("x-amz-storage-class")
                && copy.key().equals(copy.source())) {
            throw S3Error.INVALID_REQUEST.because("a copy of an object to itself must replace its metadata");
        }
        return call.change(copy).compose(reply -> {
            Stat stat = ((Reply.Stated) reply).stat();
            ObjectInfo info = ObjectInfo.of(stat);
            Xml xml = ObjectChecksum.addTo(
                    Xml.of("CopyObjectResult").etag(info).time("LastModified", stat.mtimeNanos()), info);
            return call.written(VersionIds.addSource(xml.response(), stat, ObjectVersion.SOURCE_XATTR), stat);
        });
    }

    static Future<Response> delete(S3Call call) {
        S3Request request = call.request();
        ObjectKey key = request.object().at(call.version(request.parameter(VersionIds.PARAMETER)));
        return call.change(new ObjectChange.Delete(key, request.match(""), call.overrides()))
                .map(reply -> VersionIds.response(Response.NO_CONTENT, reply));
    }

    /** The body of DeleteObjects. Call it before the action returns. */
    static Future<XmlItems> deletes(S3Call call) {
        return call.xml("Delete", "Object", Listing.ENTRIES_MAX);
    }

    static Future<Response> deleteMany(S3Call call, XmlItems body, Predicate<Map<String, String>> allowed) {
        Xml xml = Xml.of("DeleteResult");
        List<Map<String, String>> sent = new ArrayList<>();
        List<Command.Keyed> deletes = new ArrayList<>();
        for (Map<String, String> object : body.items()) {
            try {
                if (!allowed.test(object)) {
                    throw S3Error.ACCESS_DENIED.because("this is not public");
                }
                deletes.add(new Command.Keyed(new Command.OnObjects(delete(call, object)), null));
                sent.add(object);
            } catch (ProblemException refused) {
                failed(xml, object, refused.problem());
            }
        }
        call.exchange().hold(deletes.stream().map(Command.Keyed::operation).toList());
        if (sent.stream().anyMatch(object -> object.containsKey("ETag"))) {
            call.request().setIdempotencyKey(call.exchange().headers());
        }
        return call.exchange()
                .execute(new Command.Batch(deletes), identity(sent))
                .map(answer -> {
                    List<Reply.Result> results = ((Reply.Results) call.accepted(answer.reply(), false)).items();
                    for (int i = 0; i < results.size(); i++) {
                        report(
                                call,
                                xml,
                                sent.get(i),
                                results.get(i).reply(),
                                Boolean.parseBoolean(body.fields().get("Quiet")));
                    }
                    return xml.response();
                });
    }

    /** Equal only for the same deletes, since stored results are reported by their position. No text in XML has a NUL. */
    private static Buffer identity(List<Map<String, String>> objects) {
        Buffer all = Buffer.buffer();
        objects.forEach(
                object -> DELETE_FIELDS.forEach(field -> all.appendString(object.getOrDefault(field, "") + '\0')));
        return all;
    }

    private static ObjectChange delete(S3Call call, Map<String, String> object) {
        if (!DELETE_FIELDS.containsAll(object.keySet())) {
            throw S3Error.NOT_IMPLEMENTED.because("the only condition of a delete is the ETag");
        }
        S3Request request = call.request();
        return new ObjectChange.Delete(
                request.object(request.bucket(), S3Request.bytesOf(object.getOrDefault("Key", "")))
                        .at(call.version(object.getOrDefault("VersionId", ""))),
                new ObjectMatch(S3Request.tags(object.get("ETag")), List.of(), Long.MAX_VALUE, Long.MIN_VALUE),
                call.overrides());
    }

    private static void report(S3Call call, Xml xml, Map<String, String> object, Reply reply, boolean quiet) {
        try {
            call.accepted(reply, false);
            if (!quiet) {
                xml.start("Deleted").text("Key", object.get("Key")).text("VersionId", object.get("VersionId"));
                VersionIds.in(reply)
                        .filter(ObjectVersion::isMarker)
                        .ifPresent(marker -> xml.text("DeleteMarker", true).text("DeleteMarkerVersionId", marker.id()));
                xml.end();
            }
        } catch (ProblemException refused) {
            if (S3Error.NO_SUCH_BUCKET.isCauseOf(refused)) {
                throw refused;
            }
            failed(xml, object, refused.problem());
        }
    }

    private static void failed(Xml xml, Map<String, String> object, Problem problem) {
        xml.start("Error")
                .text("Key", object.get("Key"))
                .text("VersionId", object.get("VersionId"))
                .text("Code", S3Error.of(problem).code())
                .text("Message", problem.detail())
                .end();
    }
}
