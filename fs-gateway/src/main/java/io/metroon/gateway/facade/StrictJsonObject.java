package io.metroon.gateway.facade;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.http.Anchors;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The members of a JSON object in a request. Unknown members, repeated ones and wrong types are refused by name.
 */
public final class StrictJsonObject {
    // Extended attributes of an operation are five levels deep, the deepest that is valid.
    private static final int DEPTH_MAX = 16;
    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(DEPTH_MAX)
                            .maxTokenCount(HeapSize.TOKENS_MAX)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Only finds where values end, and keeps nothing. */
    private static final JsonFactory SCANNER = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
            .build();

    private final JsonNode object;

    private StrictJsonObject(JsonNode object, Set<String> known, Set<String> knownToo) {
        this.object = object;
        Iterator<String> names = object.fieldNames();
        while (names.hasNext()) {
            String name = names.next();
            if (!known.contains(name) && !knownToo.contains(name)) {
                throw HttpErrors.invalid("unknown member \"" + name + "\"");
            }
        }
    }

    /** Parses a body that must be a JSON object. */
    public static StrictJsonObject parse(Buffer body, Set<String> known) {
        return of(tree(body), "the body", known);
    }

    /**
     * The elements of an array that is the only member of a body; none if the member is missing or no array. Those of a large body are
     * parsed one at a time, since a tree takes many times its text.
     */
    public static List<Supplier<JsonNode>> elements(Buffer body, String member, int countMax) {
        List<Supplier<JsonNode>> elements =
                body.length() > HeapSize.TOKENS_MAX ? scan(body, member, countMax) : new ArrayList<>();
        if (elements.isEmpty()) {
            JsonNode array = parse(body, Set.of(member)).value(member);
            if (array != null && array.isArray()) {
                array.forEach(element -> elements.add(() -> element));
            }
        }
        return elements;
    }

    /** Finds none in a body of any other form: the parser then says what is wrong. */
    private static List<Supplier<JsonNode>> scan(Buffer body, String member, int countMax) {
        List<Supplier<JsonNode>> elements = new ArrayList<>();
        try (JsonParser json = SCANNER.createParser(body.getBytes())) {
            boolean opens = json.nextToken() == JsonToken.START_OBJECT
                    && member.equals(json.nextFieldName())
                    && json.nextToken() == JsonToken.START_ARRAY;
            while (opens && elements.size() <= countMax && json.nextToken() == JsonToken.START_OBJECT) {
                int from = (int) json.currentTokenLocation().getByteOffset();
                int to = (int) json.skipChildren().currentLocation().getByteOffset();
                elements.add(() -> tree(body.slice(from, to)));
            }
            boolean ends = json.currentToken() == JsonToken.END_ARRAY
                    && json.nextToken() == JsonToken.END_OBJECT
                    && json.nextToken() == null;
            return ends || elements.size() > countMax ? elements : new ArrayList<>();
        } catch (IOException malformed) {
            return new ArrayList<>();
        }
    }

    /** A value that must be an object. */
    public static StrictJsonObject of(JsonNode value, String what, Set<String> known) {
        return of(value, what, known, Set.of());
    }

    /** A value that must be an object, with two sets of known members. */
    public static StrictJsonObject of(JsonNode value, String what, Set<String> known, Set<String> knownToo) {
        if (!value.isObject()) {
            throw HttpErrors.invalid(what + " must be a JSON object");
        }
        return new StrictJsonObject(value, known, knownToo);
    }

    private static JsonNode tree(Buffer body) {
        try {
            return MAPPER.readTree(body.getBytes());
        } catch (JsonProcessingException e) {
            if (e instanceof StreamConstraintsException
                    && e.getOriginalMessage().startsWith("Token count")) {
                throw HeapSize.tooManyParts();
            }
            throw HttpErrors.invalid("the body is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw HttpErrors.invalid("the body is not UTF-8: " + e.getMessage());
        }
    }

    /** The members as given, to tell one request from another. */
    public byte[] bytes() {
        return object.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the member is given, null or not. */
    public boolean has(String name) {
        return object.has(name);
    }

    /** Whether the member is null. */
    public boolean isNull(String name) {
        return object.has(name) && object.get(name).isNull();
    }

    /** The value; absent if the member is missing. */
    public @Nullable JsonNode value(String name) {
        return object.get(name);
    }

    /** The members in order. */
    Iterable<Map.Entry<String, JsonNode>> entries() {
        return object.properties();
    }

    /** A string; absent if the member is missing. */
    public @Nullable String text(String name) {
        JsonNode value = object.get(name);
        return value == null ? null : text(name, value);
    }

    private static String text(String name, JsonNode value) {
        String text = string(name, value);
        // An unpaired surrogate has no UTF-8 form, and "?" in its place would name another file.
        if (text.codePoints().anyMatch(StrictJsonObject::isSurrogate)) {
            throw HttpErrors.invalid("member \"" + name + "\" has an unpaired surrogate");
        }
        return text;
    }

    private static boolean isSurrogate(int codePoint) {
        return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
    }

    private static String string(String name, JsonNode value) {
        if (!value.isTextual()) {
            throw HttpErrors.invalid("member \"" + name + "\" must be a string");
        }
        return value.textValue();
    }

    /** A boolean, false if the member is missing. */
    public boolean flag(String name) {
        return flag(name, false);
    }

    /** A boolean. */
    public boolean flag(String name, boolean byDefault) {
        JsonNode value = object.get(name);
        if (value == null) {
            return byDefault;
        }
        if (!value.isBoolean()) {
            throw HttpErrors.invalid("member \"" + name + "\" must be true or false");
        }
        return value.booleanValue();
    }

    /** An integer from 0 to 2^53 - 1; absent if the member is missing. */
    public @Nullable Long count(String name) {
        JsonNode value = object.get(name);
        if (value == null) {
            return null;
        }
        boolean within = value.isIntegralNumber() && value.canConvertToLong() && value.longValue() >> 53 == 0;
        if (!within) {
            throw HttpErrors.invalid("member \"" + name + "\" must be an integer from 0 to 2^53 - 1");
        }
        return value.longValue();
    }

    /** Bytes in base64. */
    public static byte[] base64(String name, JsonNode value) {
        try {
            return Base64.getDecoder().decode(string(name, value));
        } catch (IllegalArgumentException e) {
            throw HttpErrors.invalid("member \"" + name + "\" must be base64");
        }
    }

    /** A required path, as text in {@code name} or percent-encoded in {@code nameBytes}. */
    public FilePath path(String name) {
        requireOneOf(name);
        String text = text(name);
        String encoded = text(name + "Bytes");
        return text != null ? FilePath.parse(text) : PathDecoder.decodePlain(encoded == null ? "" : encoded);
    }

    /** A required path, with the anchor in another member if that is given. */
    public FilePath path(String name, String anchor) {
        return Anchors.add(path(name), text(anchor));
    }

    /** A required integer from 0 to 2^53 - 1. */
    public long requiredCount(String name) {
        Long value = count(name);
        if (value == null) {
            throw HttpErrors.invalid("\"" + name + "\" is required");
        }
        return value;
    }

    /** An integer from 0 to 2^53 - 1. */
    public long count(String name, long byDefault) {
        return Objects.requireNonNullElse(count(name), byDefault);
    }

    /** A path without an anchor; absent if both members are missing. */
    public @Nullable FilePath optionalPath(String name) {
        return has(name) || has(name + "Bytes") ? path(name) : null;
    }

    /** Bytes, as text in {@code name} or percent-encoded in {@code nameBytes}; absent if both are missing. */
    public byte @Nullable [] bytes(String name) {
        if (!has(name) && !has(name + "Bytes")) {
            return null;
        }
        requireOneOf(name);
        String text = text(name);
        String encoded = text(name + "Bytes");
        return text != null
                ? text.getBytes(StandardCharsets.UTF_8)
                : PercentCoding.decode(encoded == null ? "" : encoded);
    }

    private void requireOneOf(String name) {
        if (has(name) == has(name + "Bytes")) {
            throw HttpErrors.invalid("exactly one of \"" + name + "\" and \"" + name + "Bytes\" is required");
        }
    }
}
