package io.metroon.gateway.webhdfs;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request with the rules of HDFS for parameters: names are case-insensitive, unknown ones are ignored, a number may
 * be {@code null}, and the last of several values counts.
 */
final class HdfsRequest {
    // The default owner of new entries.
    private static final String NOBODY = "root";

    private static final int STICKY_MODE_MAX = 01777;

    private final Exchange call;
    private final FilePath path;
    private final Map<String, List<byte[]>> parameters;

    private HdfsRequest(Exchange call, FilePath path, Map<String, List<byte[]>> parameters) {
        this.call = call;
        this.path = path;
        this.parameters = parameters;
    }

    static HdfsRequest of(Exchange call) {
        Map<String, List<byte[]>> parameters = new LinkedHashMap<>();
        String query = call.rawQuery();
        if (query != null) {
            for (String pair : query.split("&", -1)) {
                int equals = pair.indexOf('=');
                String name = text(decode(equals < 0 ? pair : pair.substring(0, equals)));
                byte[] value = decode(equals < 0 ? "" : pair.substring(equals + 1));
                parameters
                        .computeIfAbsent(name.toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                        .add(value);
            }
        }
        return new HdfsRequest(call, PathDecoder.decode(call.tail()).path(), parameters);
    }

    private static byte[] decode(String text) {
        return PercentCoding.decode(text.replace('+', ' '));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    Exchange call() {
        return call;
    }

    FilePath path() {
        return path;
    }

    /** The user who sends the request. While the cluster has no users, the one in {@code user.name}. */
    String user() {
        if (!call.user().isEmpty()) {
            return call.user();
        }
        String owner = owner();
        return owner == null ? NOBODY : owner;
    }

    /** The owner of new entries; absent if no user is given, or if the namespace knows the user. */
    @Nullable String owner() {
        if (!call.user().isEmpty()) {
            return null;
        }
        String proxied = text("doas", "");
        String user = proxied.isEmpty() ? text("user.name", "") : proxied;
        return user.isEmpty() ? null : user;
    }

    /** All values of a parameter. */
    List<String> all(String name) {
        return parameters.getOrDefault(name, List.of()).stream()
                .map(HdfsRequest::text)
                .toList();
    }

    byte @Nullable [] bytes(String name) {
        List<byte[]> values = parameters.get(name);
        return values == null ? null : values.get(values.size() - 1);
    }

    String text(String name, String byDefault) {
        byte[] bytes = bytes(name);
        return bytes == null ? byDefault : text(bytes);
    }

    String required(String name) {
        String value = text(name, "");
        if (value.isEmpty()) {
            throw invalid(name, "it is required");
        }
        return value;
    }

    boolean flag(String name, boolean byDefault) {
        String value = text(name, "").toLowerCase(Locale.ROOT);
        return switch (value) {
            case "", "null" -> byDefault;
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid(name, "it must be true or false");
        };
    }

    /** An integer. */
    long number(String name, long byDefault) {
        String value = text(name, "");
        // Hadoop's clients also spell out a default, such as the largest number for a quota that stays.
        if (value.isEmpty() || value.equals("null") || value.equals(Long.toString(byDefault))) {
            return byDefault;
        }
        if (!value.matches("-?\\d{1,18}")) {
            throw invalid(name, "it must be an integer");
        }
        return Long.parseLong(value);
    }

    /** Permission bits in octal, with the sticky bit; absent if not given. */
    @Nullable Integer mode() {
        return mode("permission");
    }

    /** The same from another parameter. */
    @Nullable Integer mode(String name) {
        String value = text(name, "");
        if (value.isEmpty() || value.equals("null")) {
            return null;
        }
        if (!value.matches("[0-7]{1,5}") || Integer.parseInt(value, 8) > STICKY_MODE_MAX) {
            throw invalid(name, "it must be octal, up to 1777");
        }
        return Integer.parseInt(value, 8);
    }

    /** A comma-separated list of constants, in capitals. */
    List<String> constants(String name) {
        List<String> constants = new ArrayList<>();
        for (String constant : text(name, "").toUpperCase(Locale.ROOT).split(",", -1)) {
            if (!constant.isBlank()) {
                constants.add(constant.strip());
            }
        }
        return constants;
    }

    /** A path in a parameter. */
    FilePath path(String name) {
        byte[] bytes = bytes(name);
        return pathOf(name, bytes == null ? new byte[0] : bytes);
    }

    /** Parses the bytes of a parameter as a path. */
    static FilePath pathOf(String name, byte[] bytes) {
        // Each byte becomes one character, which preserves names that aren't UTF-8.
        String raw = new String(bytes, StandardCharsets.ISO_8859_1);
        if (!raw.startsWith("/")) {
            throw invalid(name, "it must be an absolute path");
        }
        List<Name> names = new ArrayList<>();
        String trimmed = raw.length() > 1 && raw.endsWith("/") ? raw.substring(0, raw.length() - 1) : raw;
        for (String part :
                trimmed.length() == 1 ? new String[0] : trimmed.substring(1).split("/", -1)) {
            names.add(Name.of(part.getBytes(StandardCharsets.ISO_8859_1)));
        }
        return new FilePath(names);
    }

    /** Refuses names with a colon for new entries, as HDFS does: Hadoop's paths can't contain them. */
    static FilePath requireLegal(FilePath path) {
        if (path.names().stream().anyMatch(name -> name.toString().indexOf(':') >= 0)) {
            throw HttpErrors.invalid("Invalid path name " + path + ": names must not have a colon");
        }
        return path;
    }

    static RuntimeException invalid(String name, String reason) {
        return HttpErrors.invalid("Invalid value for webhdfs parameter \"" + name + "\": " + reason);
    }

    /** The URL of the second step, marked as by HttpFS. */
    String secondStep() {
        return call.url() + "&data=true";
    }

    /** Whether this is the second step, or the only one of a client that expects no redirect. */
    boolean isSecondStep() {
        return flag("data", false);
    }
}
