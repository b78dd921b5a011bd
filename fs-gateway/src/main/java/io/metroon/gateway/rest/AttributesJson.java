package io.metroon.gateway.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.facade.HiddenAttributes;
import io.metroon.gateway.facade.StrictJsonObject;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Attributes in a request, as a JSON merge patch (RFC 7396): members given are set, and {@code null} removes the layout
 * or an extended attribute.
 */
final class AttributesJson {
    private static final Set<String> MEMBERS =
            Set.of("mode", "owner", "group", "atime", "mtime", "size", "xattrs", "layout");

    private AttributesJson() {}

    /** The attributes in a body; none if it is empty. */
    static Attributes parse(Buffer body) {
        return body.length() == 0 ? Attributes.NONE : of(StrictJsonObject.parse(body, MEMBERS));
    }

    /** The attributes in a member of a body; none if it is missing. */
    static Attributes of(@Nullable JsonNode value, String name) {
        return value == null ? Attributes.NONE : of(StrictJsonObject.of(value, "member \"" + name + "\"", MEMBERS));
    }

    private static Attributes of(StrictJsonObject members) {
        return new Attributes(
                mode(members),
                members.text("owner"),
                members.text("group"),
                time(members, "atime"),
                time(members, "mtime"),
                members.count("size"),
                xattrs(members),
                layout(members));
    }

    private static @Nullable Integer mode(StrictJsonObject members) {
        String text = members.text("mode");
        if (text == null) {
            return null;
        }
        if (!text.matches("0?[0-7]{1,4}")) {
            throw HttpErrors.invalid("member \"mode\" must be octal digits, such as \"0644\"");
        }
        return Integer.parseInt(text, 8);
    }

    private static @Nullable Long time(StrictJsonObject members, String name) {
        String text = members.text(name);
        if (text == null) {
            return null;
        }
        return text.equals("now") ? Attributes.NOW : Timestamps.parse(name, text);
    }

    private static Map<String, Setting> xattrs(StrictJsonObject members) {
        JsonNode value = members.value("xattrs");
        if (value == null) {
            return Map.of();
        }
        if (!value.isObject()) {
            throw HttpErrors.invalid(
                    "member \"xattrs\" must be an object; to remove one attribute, set it to null in that object");
        }
        value.fieldNames().forEachRemaining(AttributesJson::requireShown);
        Map<String, Setting> settings = new LinkedHashMap<>();
        value.properties().forEach(xattr -> settings.put(xattr.getKey(), setting(xattr.getKey(), xattr.getValue())));
        return settings;
    }

    /** Refuses names that façades use internally. */
    static void requireShown(String name) {
        if (HiddenAttributes.has(name)) {
            throw HttpErrors.invalid(
                    "extended attributes that begin with \"" + HiddenAttributes.PREFIX + "\" are reserved");
        }
    }

    private static @Nullable Setting layout(StrictJsonObject members) {
        JsonNode value = members.value("layout");
        return value == null ? null : setting("layout", value);
    }

    private static Setting setting(String name, JsonNode value) {
        return new Setting(value.isNull() ? null : StrictJsonObject.base64(name, value));
    }
}
