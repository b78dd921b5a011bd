package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PathDecoder.Target;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Response.Header;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** PROPPATCH: sets and removes properties, all or none (RFC 4918, 9.2), in one log entry. */
final class ProppatchMethod {
    private static final int PROPERTIES_MAX = 1_000;

    private ProppatchMethod() {}

    /** A property to set; without a value to remove. */
    private record Change(PropertyName name, @Nullable XmlElement value) {}

    static Future<Response> answer(Exchange call) {
        Target target = PathDecoder.decode(call.tail());
        Guard guard = Requests.guard(call, target.path());
        return call.body(XmlReader.BYTES_MAX, ErrorCode.E2BIG)
                .compose(body -> call.parse(body, () -> changes(body))
                        .compose(changes -> decide(call, target, changes, body, guard)));
    }

    private static List<Change> changes(Buffer body) {
        XmlElement root = XmlReader.read(body);
        if (!root.name().equals(PropertyName.dav("propertyupdate"))) {
            throw HttpErrors.invalid("the body of PROPPATCH must be DAV:propertyupdate");
        }
        List<Change> changes = new ArrayList<>();
        for (XmlElement instruction : root.elements()) {
            boolean set = instruction.name().equals(PropertyName.dav("set"));
            if (set || instruction.name().equals(PropertyName.dav("remove"))) {
                add(root, instruction, set, changes);
            }
        }
        if (changes.isEmpty()) {
            throw HttpErrors.invalid("DAV:propertyupdate must have at least one property");
        }
        if (changes.size() > PROPERTIES_MAX) {
            throw HttpErrors.tooMany("properties", PROPERTIES_MAX);
        }
        return changes;
    }

    private static void add(XmlElement root, XmlElement instruction, boolean set, List<Change> changes) {
        XmlElement prop = instruction
                .child("prop")
                .orElseThrow(() -> HttpErrors.invalid("DAV:set and DAV:remove must have one DAV:prop each"));
        String language =
                prop.language().or(instruction::language).or(root::language).orElse("");
        for (XmlElement property : prop.elements()) {
            changes.add(new Change(property.name(), set ? inheriting(property, language) : null));
        }
    }

    /** RFC 4918, 4.3: the language in scope is part of the value. */
    private static XmlElement inheriting(XmlElement property, String language) {
        if (language.isEmpty() || property.language().isPresent()) {
            return property;
        }
        List<XmlElement.Attribute> attributes = new ArrayList<>(property.attributes());
        attributes.add(
                new XmlElement.Attribute(new PropertyName("http://www.w3.org/XML/1998/namespace", "lang"), language));
        return new XmlElement(property.name(), attributes, property.children());
    }

    private static Future<Response> decide(
            Exchange call, Target target, List<Change> changes, Buffer body, Guard guard) {
        List<PropertyName> forbidden = names(changes, ProppatchMethod::isForbidden);
        List<PropertyName> senseless = names(changes, ProppatchMethod::isSenseless);
        return call.query(new Query.GetStat(target.path(), true, target.mustBeDirectory()))
                .compose(answer -> {
                    Stat stat = DavRefusals.stat(answer);
                    if (!forbidden.isEmpty()) {
                        return Future.succeededFuture(
                                response(stat, target, changes, forbidden, HttpErrors.Status.FORBIDDEN)
                                        .at(answer.revision()));
                    }
                    if (!senseless.isEmpty()) {
                        return Future.succeededFuture(
                                response(stat, target, changes, senseless, HttpErrors.Status.CONFLICT)
                                        .at(answer.revision()));
                    }
                    return apply(call, target, stat, changes, body, guard);
                });
    }

    private static List<PropertyName> names(List<Change> changes, Predicate<Change> which) {
        return changes.stream().filter(which).map(Change::name).toList();
    }

    /** Whether the property is protected, or a time is to be removed that every entry has. */
    private static boolean isForbidden(Change change) {
        return LiveProperty.of(change.name())
                .filter(live -> live.isProtected() || (live.isModificationTime() && change.value() == null))
                .isPresent();
    }

    /** Whether the value isn't a valid time (RFC 4918, 9.2.1: 409). */
    private static boolean isSenseless(Change change) {
        return change.value() != null
                && isModificationTime(change.name())
                && Dates.ofDateOrSeconds(change.value().text()) == null;
    }

    private static boolean isModificationTime(PropertyName name) {
        return LiveProperty.of(name).filter(LiveProperty::isModificationTime).isPresent();
    }

    private static Future<Response> apply(
            Exchange call, Target target, Stat stat, List<Change> changes, Buffer body, Guard guard) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        Integer mode = null;
        Long mtimeNanos = null;
        for (Change change : changes) {
            if (change.name().equals(LiveProperty.EXECUTABLE.property())) {
                mode = mode(stat, change.value());
            } else if (change.value() != null && isModificationTime(change.name())) {
                mtimeNanos = Dates.ofDateOrSeconds(change.value().text());
                // Earlier versions stored it as a dead property.
                settings.put(DeadProperties.attribute(change.name()), new Setting(null));
            } else {
                settings.put(
                        DeadProperties.attribute(change.name()),
                        change.value() == null ? new Setting(null) : DeadProperties.setting(change.value()));
            }
        }
        Attributes attributes = new Attributes(mode, null, null, null, mtimeNanos, null, settings, null);
        // The new mode depends on the old one, so the entry must not have changed.
        Condition condition = mode == null
                ? Condition.NONE
                : new Condition(List.of(new Condition.Tag(stat.inode(), stat.version(), false)), null);
        Command command =
                new Command.SetAttributes(target.path(), true, target.mustBeDirectory(), attributes, condition);
        return call.execute(command, body, guard).map(answer -> applied(answer, target, stat, changes));
    }

    private static int mode(Stat stat, @Nullable XmlElement value) {
        boolean executable = value != null && value.text().strip().equalsIgnoreCase("T");
        return executable ? stat.mode() | LiveProperty.EXECUTE_BITS : stat.mode() & ~LiveProperty.EXECUTE_BITS;
    }

    private static Response applied(RevisionedReply answer, Target target, Stat stat, List<Change> changes) {
        if (answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.E2BIG) {
            List<PropertyName> set = names(changes, change -> change.value() != null);
            return response(stat, target, changes, set, HttpErrors.Status.INSUFFICIENT_STORAGE)
                    .at(answer.revision());
        }
        DavRefusals.found(answer);
        return response(stat, target, changes, List.of(), HttpErrors.Status.FORBIDDEN)
                .at(answer);
    }

    /** Writes 200 for all changes, or the failed ones with their status and 424 for the others. */
    private static Response response(
            Stat stat, Target target, List<Change> changes, List<PropertyName> culprits, HttpErrors.Status status) {
        XmlOutput out = new XmlOutput().root("multistatus").start("response");
        out.text("href", new DavEntry(target.path(), stat, List.of(), DavEntry.Quota.UNASKED).href());
        List<PropertyName> others = changes.stream()
                .map(Change::name)
                .filter(name -> !culprits.contains(name))
                .toList();
        propstat(out, culprits, status.line());
        propstat(
                out,
                others,
                culprits.isEmpty() ? HttpErrors.line(Response.OK) : HttpErrors.Status.FAILED_DEPENDENCY.line());
        return new Response(
                Response.MULTI_STATUS,
                Response.NEWEST,
                List.of(new Header(HttpHeaders.CONTENT_TYPE, XmlOutput.MEDIA_TYPE)),
                new Response.Whole(out.end().end().endDocument().take()));
    }

    private static void propstat(XmlOutput out, List<PropertyName> names, String status) {
        if (names.isEmpty()) {
            return;
        }
        out.start("propstat").start("prop");
        names.stream().distinct().forEach(out::empty);
        out.end().text("status", status);
        if (status.equals(HttpErrors.Status.FORBIDDEN.line())) {
            out.start("error").empty("cannot-modify-protected-property").end();
        }
        out.end();
    }
}
