package io.metroon.gateway.webhdfs;

import static io.metroon.gateway.webhdfs.AclEntries.ACCESS;
import static io.metroon.gateway.webhdfs.AclEntries.DEFAULT;

import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Access control lists. A change takes effect only if the entry is still as its lists were read, so it never undoes another one. */
final class AclOperations {
    private static final String DEFAULT_PREFIX = "default:";
    private static final int STICKY = 01000;
    private static final Setting REMOVED = new Setting(null);

    private AclOperations() {}

    static Future<Response> status(HdfsRequest request) {
        return XattrOperations.shown(request, answer -> status(HdfsResponses.stat(answer)));
    }

    private static Response status(Stat stat) {
        List<String> entries = Stream.concat(
                        AclEntries.stored(stat, ACCESS).beyondMode(),
                        AclEntries.stored(stat, DEFAULT).entries().map(DEFAULT_PREFIX::concat))
                .toList();
        return HdfsResponses.object("AclStatus", json -> {
            json.writeArrayFieldStart("entries");
            for (String entry : entries) {
                json.writeString(entry);
            }
            json.writeEndArray();
            FileStatusJson.writeRights(json, stat);
            json.writeBooleanField("stickyBit", (stat.mode() & STICKY) != 0);
        });
    }

    static Future<Response> set(HdfsRequest request) {
        return edit(request, true, AclEntries::replace);
    }

    static Future<Response> modifyEntries(HdfsRequest request) {
        return edit(request, true, AclEntries::modify);
    }

    static Future<Response> removeEntries(HdfsRequest request) {
        return edit(request, false, AclEntries::remove);
    }

    static Future<Response> removeDefault(HdfsRequest request) {
        return XattrOperations.put(request, Map.of(DEFAULT, REMOVED));
    }

    static Future<Response> remove(HdfsRequest request) {
        return XattrOperations.put(request, Map.of(ACCESS, REMOVED, DEFAULT, REMOVED));
    }

    /** Edits both lists of an entry, each with its part of {@code aclspec}. */
    private static Future<Response> edit(
            HdfsRequest request, boolean withRights, BiPredicate<AclEntries, AclEntries> edit) {
        List<String> spec = List.of(request.required("aclspec").split(",", -1));
        AclEntries forAccess =
                AclEntries.parse(spec.stream().filter(entry -> !entry.startsWith(DEFAULT_PREFIX)), withRights);
        AclEntries forDefault = AclEntries.parse(
                spec.stream()
                        .filter(entry -> entry.startsWith(DEFAULT_PREFIX))
                        .map(entry -> entry.substring(DEFAULT_PREFIX.length())),
                withRights);
        return XattrOperations.change(request, stat -> {
            Map<String, Setting> settings = new HashMap<>();
            AclEntries access = AclEntries.stored(stat, ACCESS);
            access.complete(AclEntries.ofMode(stat.mode()));
            // An unchanged list is set too, so that the namespace checks who asks.
            settings.put(
                    ACCESS,
                    edit.test(access, forAccess)
                            ? access.after(forAccess)
                            : new Setting(stat.xattrs().get(ACCESS)));
            AclEntries defaults = AclEntries.stored(stat, DEFAULT);
            if (edit.test(defaults, forDefault)) {
                if (!defaults.isEmpty()) {
                    defaults.complete(access);
                }
                settings.put(DEFAULT, defaults.after(forDefault));
            }
            return settings;
        });
    }

    /**
     * The mode of a new entry. Hadoop's client sends it with and without its umask, which doesn't count below a default list. Only then the
     * directory is read.
     */
    static Future<Integer> modeOfNew(HdfsRequest request, int byDefault) {
        int masked = Objects.requireNonNullElse(request.mode(), byDefault);
        int unmasked = Objects.requireNonNullElse(request.mode("unmaskedpermission"), masked);
        // Limited here as well as in the namespace: the list may be gone when the entry is created.
        return masked == unmasked
                ? Future.succeededFuture(masked)
                : inherited(request, request.path())
                        .map(list -> list.isEmpty() ? masked : unmasked & (STICKY | list.mode()));
    }

    /** The default list of the nearest directory above a path that exists. */
    private static Future<AclEntries> inherited(HdfsRequest request, FilePath path) {
        if (path.isRoot()) {
            return Future.succeededFuture(new AclEntries());
        }
        return request.call()
                .query(new Query.GetStat(path.parent(), true, false))
                .compose(answer -> answer.reply() instanceof Reply.Stated found
                        ? Future.succeededFuture(AclEntries.stored(found.stat(), DEFAULT))
                        : inherited(request, path.parent()));
    }
}
