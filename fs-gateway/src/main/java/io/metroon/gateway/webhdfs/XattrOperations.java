package io.metroon.gateway.webhdfs;

import io.metroon.gateway.facade.HiddenAttributes;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Json;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Extended attributes, shared with the other façades. The flags CREATE and REPLACE are checked in the same log entry as
 * the change, by requiring that the entry hasn't changed since it was read.
 */
final class XattrOperations {
    private static final Pattern NAME = Pattern.compile("(?i)(user|trusted|security|system|raw)\\..+");
    private static final int ATTEMPTS_MAX = 16;

    private XattrOperations() {}

    static Future<Response> get(HdfsRequest request) {
        List<String> names = request.all("xattr.name");
        names.forEach(XattrOperations::requireLegal);
        XattrCoding coding = XattrCoding.named(request.text("encoding", ""));
        return shown(request, answer -> {
            Map<String, byte[]> xattrs = visible(HdfsResponses.stat(answer));
            if (!xattrs.keySet().containsAll(names)) {
                throw HdfsResponses.failed("At least one of the attributes provided was not found.");
            }
            if (!names.isEmpty()) {
                xattrs.keySet().retainAll(names);
            }
            return document(xattrs, coding);
        });
    }

    private static Response document(Map<String, byte[]> xattrs, XattrCoding coding) {
        return HdfsResponses.document(json -> {
            json.writeArrayFieldStart("XAttrs");
            for (Map.Entry<String, byte[]> xattr : xattrs.entrySet()) {
                json.writeStartObject();
                json.writeStringField("name", xattr.getKey());
                json.writeStringField("value", coding.encode(xattr.getValue()));
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /** The list is a string with a JSON array, as in HDFS. */
    static Future<Response> list(HdfsRequest request) {
        return shown(request, answer -> HdfsResponses.text("XAttrNames", names(visible(HdfsResponses.stat(answer)))));
    }

    private static String names(Map<String, byte[]> xattrs) {
        return Json.document(json -> {
                    json.writeStartArray();
                    for (String name : xattrs.keySet()) {
                        json.writeString(name);
                    }
                    json.writeEndArray();
                })
                .toString();
    }

    /** Makes a response from an entry's attributes. */
    interface View {
        Response of(RevisionedReply answer);
    }

    static Future<Response> shown(HdfsRequest request, View view) {
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .map(answer -> view.of(answer).at(answer.revision()));
    }

    private static Map<String, byte[]> visible(Stat stat) {
        Map<String, byte[]> xattrs = new TreeMap<>(stat.xattrs());
        xattrs.keySet().removeIf(HiddenAttributes::has);
        xattrs.remove(AclEntries.ACCESS);
        xattrs.remove(AclEntries.DEFAULT);
        return xattrs;
    }

    private static String requireLegal(String name) {
        if (!NAME.matcher(name).matches()) {
            throw HttpErrors.invalid("An XAttr name must be prefixed with user/trusted/security/system/raw, followed by"
                    + " a '.': " + name);
        }
        return name;
    }

    static Future<Response> set(HdfsRequest request) {
        String name = requireLegal(request.required("xattr.name"));
        byte[] value = XattrCoding.decode(request.text("xattr.value", ""));
        List<String> flags = request.constants("flag");
        boolean create = flags.contains("CREATE");
        boolean replace = flags.contains("REPLACE");
        if (!create && !replace) {
            throw HdfsRequest.invalid("flag", "it must be CREATE, REPLACE or both");
        }
        if (create && replace) {
            return put(request, Map.of(name, new Setting(value)));
        }
        return change(request, name, new Setting(value), there -> requireWanted(there, create, replace, name));
    }

    private static void requireWanted(boolean there, boolean create, boolean replace, String name) {
        if (there && !replace) {
            throw HdfsResponses.failed("XAttr: " + name + " already exists. The REPLACE flag must be specified.");
        }
        if (!there && !create) {
            throw HdfsResponses.failed("XAttr: " + name + " does not exist. The CREATE flag must be specified.");
        }
    }

    static Future<Response> remove(HdfsRequest request) {
        String name = requireLegal(request.required("xattr.name"));
        return change(request, name, new Setting(null), there -> {
            if (!there) {
                throw HdfsResponses.failed("No matching attributes found for remove operation");
            }
        });
    }

    /** Refuses a change depending on whether the attribute exists. */
    private interface Check {
        void pass(boolean there);
    }

    private static Future<Response> change(HdfsRequest request, String name, Setting setting, Check check) {
        return change(request, stat -> {
            check.pass(stat.xattrs().containsKey(name));
            return Map.of(name, setting);
        });
    }

    /** Sets attributes that don't depend on the entry. */
    static Future<Response> put(HdfsRequest request, Map<String, Setting> settings) {
        return execute(request, settings, Condition.NONE).map(XattrOperations::changed);
    }

    /** Sets attributes that depend on the entry, and begins again if that changes in between. */
    static Future<Response> change(HdfsRequest request, Function<Stat, Map<String, Setting>> settings) {
        // A key stores the refusal of the first attempt.
        int attempts = request.call().headers().contains(HeaderNames.IDEMPOTENCY_KEY) ? 1 : ATTEMPTS_MAX;
        return attempt(request, settings, request.call().readMode(), attempts).map(XattrOperations::changed);
    }

    private static Future<RevisionedReply> attempt(
            HdfsRequest request, Function<Stat, Map<String, Setting>> settings, ReadMode mode, int attempts) {
        return request.call()
                .query(
                        new Query.GetStat(request.path(), true, false),
                        mode,
                        request.call().timeout())
                .compose(answer -> {
                    Stat stat = HdfsResponses.stat(answer);
                    Condition unchanged =
                            new Condition(List.of(new Condition.Tag(stat.inode(), stat.version(), false)), null);
                    Map<String, Setting> wanted;
                    try {
                        wanted = settings.apply(stat);
                    } catch (ProblemException refusal) {
                        return replayOr(refusal, request);
                    }
                    return execute(request, wanted, unchanged);
                })
                .compose(answer -> attempts > 1 && hasChangedMeanwhile(answer)
                        ? attempt(request, settings, mode.from(answer.revision()), attempts - 1)
                        : Future.succeededFuture(answer));
    }

    /** The refusal of a precondition in a header has no path. */
    private static boolean hasChangedMeanwhile(RevisionedReply answer) {
        return answer.reply() instanceof Refusal refusal
                && refusal.code() == ErrorCode.ECONDITION
                && refusal.path() != null;
    }

    private static Future<RevisionedReply> execute(
            HdfsRequest request, Map<String, Setting> settings, Condition condition) {
        Attributes attributes = new Attributes(null, null, null, null, null, null, settings, null);
        return TreeOperations.execute(
                request.call(), new Command.SetAttributes(request.path(), true, false, attributes, condition));
    }

    private static Response changed(RevisionedReply answer) {
        // Only the command of replayOr leaves this code under a key, in place of a refusal of this façade.
        if (answer.reply() instanceof Refusal stored && stored.code() == ErrorCode.EEXIST) {
            throw HdfsResponses.failed("The first request with this idempotency key was refused.");
        }
        HdfsResponses.stat(answer);
        return HdfsResponses.empty().at(answer);
    }

    /** The entry may be the result of this same request. A command whose condition can't hold asks the idempotency key, and changes nothing. */
    private static Future<RevisionedReply> replayOr(ProblemException refusal, HdfsRequest request) {
        if (!request.call().headers().contains(HeaderNames.IDEMPOTENCY_KEY)) {
            return Future.failedFuture(refusal);
        }
        Condition absent = new Condition(null, List.of(Condition.Tag.ANY));
        return TreeOperations.execute(
                        request.call(), new Command.SetAttributes(request.path(), true, false, Attributes.NONE, absent))
                .compose(answer -> answer.reply() instanceof Refusal
                        ? Future.failedFuture(refusal)
                        : Future.succeededFuture(answer));
    }
}
