package io.metroon.gateway.webhdfs;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.HttpErrors.Status;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Response.Header;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Usage.QuotaLimit;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes errors as HDFS does, with the name of a Java class. It decides what Hadoop's client throws, and whether the
 * client tries another node. Three rules:
 *
 * <ul>
 * <li>if nothing happened and another node or a later attempt may succeed: {@code StandbyException}, after which a
 * client that knows several nodes tries the next one;
 * <li>if the outcome is unknown: {@code IOException}, which no client of Hadoop retries. A repeated delete or rename
 * would report the result of the first attempt as an error;
 * <li>the status is the one that HDFS uses with the class, or Metroon's own if HDFS has none.
 * </ul>
 */
final class RemoteExceptions {
    /** A class and its status in HDFS; absent if the problem's own status is kept. */
    record JavaClass(String name, @Nullable Status status) {
        String simpleName() {
            return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1);
        }
    }

    private static final JavaClass IO = new JavaClass("java.io.IOException", null);
    private static final JavaClass FORBIDDEN_IO = new JavaClass("java.io.IOException", Status.FORBIDDEN);
    private static final JavaClass ILLEGAL = new JavaClass("java.lang.IllegalArgumentException", Status.BAD_REQUEST);
    private static final JavaClass NOT_FOUND = new JavaClass("java.io.FileNotFoundException", Status.NOT_FOUND);
    private static final JavaClass IN_USE =
            new JavaClass("org.apache.hadoop.hdfs.protocol.AlreadyBeingCreatedException", Status.FORBIDDEN);
    private static final JavaClass NOT_ALLOWED =
            new JavaClass("org.apache.hadoop.security.AccessControlException", Status.FORBIDDEN);

    private static final Map<String, JavaClass> BY_CODE = Map.ofEntries(
            Map.entry(ErrorCode.EINVAL.name(), ILLEGAL),
            Map.entry(
                    ErrorCode.ENAMETOOLONG.name(),
                    new JavaClass(
                            "org.apache.hadoop.hdfs.protocol.FSLimitException$PathComponentTooLongException",
                            Status.FORBIDDEN)),
            Map.entry(ErrorCode.ENOENT.name(), NOT_FOUND),
            Map.entry(ErrorCode.EISDIR.name(), NOT_FOUND),
            Map.entry(
                    ErrorCode.EEXIST.name(),
                    new JavaClass("org.apache.hadoop.fs.FileAlreadyExistsException", Status.FORBIDDEN)),
            Map.entry(
                    ErrorCode.ENOTEMPTY.name(),
                    new JavaClass("org.apache.hadoop.fs.PathIsNotEmptyDirectoryException", Status.FORBIDDEN)),
            Map.entry(
                    ErrorCode.ENOTDIR.name(),
                    new JavaClass("org.apache.hadoop.fs.ParentNotDirectoryException", Status.FORBIDDEN)),
            Map.entry(
                    ErrorCode.EBUSY.name(),
                    new JavaClass("org.apache.hadoop.hdfs.protocol.SnapshotException", Status.FORBIDDEN)),
            Map.entry(ErrorCode.EPERM.name(), NOT_ALLOWED),
            Map.entry(ErrorCode.EACCES.name(), NOT_ALLOWED),
            Map.entry(ErrorCode.ELOCKED.name(), IN_USE),
            Map.entry(ErrorCode.ECONDITION.name(), IN_USE),
            Map.entry(ErrorCode.ELOOP.name(), FORBIDDEN_IO),
            Map.entry(ErrorCode.EMLINK.name(), FORBIDDEN_IO),
            Map.entry(ErrorCode.ENODATA.name(), FORBIDDEN_IO),
            Map.entry(
                    HttpErrors.UNSUPPORTED,
                    new JavaClass("java.lang.UnsupportedOperationException", Status.BAD_REQUEST)),
            Map.entry("EAGAIN", new JavaClass("org.apache.hadoop.ipc.StandbyException", Status.FORBIDDEN)));

    private RemoteExceptions() {}

    static Response response(Problem problem) {
        JavaClass thrown = classOf(problem);
        int status =
                thrown.status() == null ? problem.status() : thrown.status().number();
        Response response = Response.whole(status, Json.MEDIA_TYPE, Json.document(json -> {
            json.writeStartObject();
            json.writeObjectFieldStart("RemoteException");
            json.writeStringField("exception", thrown.simpleName());
            json.writeStringField("javaClassName", thrown.name());
            json.writeStringField("message", message(problem));
            json.writeEndObject();
            json.writeEndObject();
        }));
        for (Header header : problem.headers()) {
            response = response.with(header.name(), header.value());
        }
        return response;
    }

    /** Clients such as hdfscli tell these errors by the words of HDFS. */
    private static String message(Problem problem) {
        if (problem.code().equals(ErrorCode.ENOENT.name())) {
            return "File does not exist: " + problem.detail();
        }
        boolean unsaid = problem.code().equals(ErrorCode.EEXIST.name())
                && !problem.detail().contains("already exists");
        return unsaid ? "File already exists: " + problem.detail() : problem.detail();
    }

    static JavaClass classOf(Problem problem) {
        if (problem.code().equals(ErrorCode.EDQUOT.name())) {
            String kind = problem.limit() == null ? "" : problem.limit() == QuotaLimit.ENTRIES ? "NS" : "DS";
            return new JavaClass(
                    "org.apache.hadoop.hdfs.protocol." + kind + "QuotaExceededException", Status.FORBIDDEN);
        }
        boolean malformed =
                problem.code().equals(HttpErrors.PROTOCOL) && problem.status() == Status.BAD_REQUEST.number();
        // A precondition in a header is reported as in HTTP. Only an entry that changed
        // during an operation has a path here.
        boolean stated = problem.code().equals(ErrorCode.ECONDITION.name()) && problem.path() == null;
        return malformed ? ILLEGAL : stated ? IO : BY_CODE.getOrDefault(problem.code(), IO);
    }
}
