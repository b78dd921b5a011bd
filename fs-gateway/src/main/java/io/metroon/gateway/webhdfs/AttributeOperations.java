package io.metroon.gateway.webhdfs;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.model.Attributes;
import io.vertx.core.Future;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** SETPERMISSION, SETOWNER and SETTIMES; symlinks are followed. */
final class AttributeOperations {
    // Value of a time that stays unchanged.
    private static final long UNCHANGED = -1;
    // Later times don't fit into 64 bits of nanoseconds.
    private static final long MILLIS_MAX = Long.MAX_VALUE / TimeUnit.MILLISECONDS.toNanos(1);

    private AttributeOperations() {}

    static Future<Response> setPermission(HdfsRequest request) {
        Integer mode = request.mode();
        if (mode == null) {
            throw HdfsRequest.invalid("permission", "it is required");
        }
        return set(request, new Attributes(mode, null, null, null, null, null, Map.of(), null));
    }

    static Future<Response> setOwner(HdfsRequest request) {
        String owner = request.text("owner", "");
        String group = request.text("group", "");
        if (owner.isEmpty() && group.isEmpty()) {
            throw HttpErrors.invalid("Both owner and group are empty.");
        }
        return set(
                request,
                new Attributes(
                        null,
                        owner.isEmpty() ? null : owner,
                        group.isEmpty() ? null : group,
                        null,
                        null,
                        null,
                        Map.of(),
                        null));
    }

    static Future<Response> setTimes(HdfsRequest request) {
        Long atime = nanos(request, "accesstime");
        Long mtime = nanos(request, "modificationtime");
        return set(request, new Attributes(null, null, null, atime, mtime, null, Map.of(), null));
    }

    private static @Nullable Long nanos(HdfsRequest request, String name) {
        long millis = request.number(name, UNCHANGED);
        if (millis < UNCHANGED || millis > MILLIS_MAX) {
            throw HdfsRequest.invalid(name, "it must be -1 or milliseconds since 1970");
        }
        return millis == UNCHANGED ? null : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static Future<Response> set(HdfsRequest request, Attributes attributes) {
        Command command = new Command.SetAttributes(request.path(), true, false, attributes, Condition.NONE);
        return TreeOperations.execute(request.call(), command).map(answer -> {
            HdfsResponses.stat(answer);
            return HdfsResponses.empty().at(answer);
        });
    }
}
