package io.metroon.node.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** What Jackson or SnakeYAML refused, in words for those who wrote the file, and the line that it is about. */
record YamlError(JsonProcessingException failure) {
    private static final Pattern DUPLICATE = Pattern.compile("Duplicate \\w+ ['\"](.*)['\"]");
    private static final Pattern FIRST_WORD = Pattern.compile("(\\w+\\.)*(\\w+)");

    /** No setting is deeper, and a pointer costs as much as its depth. */
    private static final int DEPTH_MAX = 8;

    String reason() {
        if (failure instanceof UnrecognizedPropertyException unknown) {
            List<String> known = unknown.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .toList();
            return "unknown key \"" + unknown.getPropertyName() + "\"; known here: " + String.join(", ", known)
                    + SimilarKey.among(known, unknown.getPropertyName())
                            .map(key -> ". Is \"" + key + "\" meant?")
                            .orElse("");
        }
        Optional<MarkedYAMLException> syntax = cause(MarkedYAMLException.class);
        if (syntax.isPresent()) {
            return syntax(syntax.get());
        }
        String message = String.valueOf(failure.getOriginalMessage());
        Matcher duplicate = DUPLICATE.matcher(message);
        if (duplicate.lookingAt()) {
            return "the key \"" + duplicate.group(1) + "\" is there twice";
        }
        if (message.startsWith("Missing required")) {
            return "the key \"" + key() + "\" is missing";
        }
        if (message.startsWith("No content")) {
            return "it is empty";
        }
        if (message.startsWith("Trailing token")) {
            return "a second document begins here: remove the line ---";
        }
        return key().isEmpty() ? value() : key() + ": " + value();
    }

    private String value() {
        if (cause(InputCoercionException.class).isPresent()) {
            return "the number is too large";
        }
        if (failure instanceof MismatchedInputException mismatch) {
            String given = failure instanceof InvalidFormatException format ? ", not \"" + format.getValue() + '"' : "";
            return "it must be " + expected(mismatch.getTargetType()) + given;
        }
        if (failure.getCause() instanceof IllegalArgumentException ours) {
            return String.valueOf(ours.getMessage());
        }
        return failure.getCause() instanceof NullPointerException
                ? "a list has an empty item"
                : "this value can't be read";
    }

    private static String expected(@Nullable Class<?> type) {
        if (type == null) {
            return "another kind of value";
        }
        if (List.of(int.class, Integer.class, long.class, Long.class).contains(type)) {
            return "a whole number";
        }
        if (type == double.class || type == Double.class) {
            return "a number, such as 0.01";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "true or false";
        }
        if (Collection.class.isAssignableFrom(type)) {
            return "a list";
        }
        boolean section = (type.isRecord() && type != Address.class) || Map.class.isAssignableFrom(type);
        return section ? "a section with lines like \"key: value\", with a space after the colon" : "a single value";
    }

    private static String syntax(MarkedYAMLException error) {
        String said = error.getContext() + " " + error.getProblem();
        if (said.contains("escape")) {
            return "between double quotes a backslash must be doubled: use single quotes";
        }
        if (said.contains("quoted scalar")) {
            return "a quotation mark is not closed";
        }
        if (said.contains("flow")) {
            return "a { or [ is not closed, or a comma is missing in it";
        }
        if (said.contains("simple key")) {
            return "a line must be like \"key: value\", with a space after the colon";
        }
        if (said.contains("next token") || said.contains("alias") || said.contains("tag")) {
            return "a value that begins with this character needs quotation marks";
        }
        return "the indentation doesn't fit the lines above, or a colon lacks its space, or a value needs quotation marks";
    }

    /** The key that it is about, such as {@code members[1].http}; empty for the whole file. */
    String key() {
        StringBuilder key = new StringBuilder();
        for (JsonMappingException.Reference step : path()) {
            if (step.getFieldName() == null) {
                key.append('[').append(step.getIndex() + 1).append(']');
            } else {
                key.append(key.isEmpty() ? "" : ".").append(step.getFieldName());
            }
        }
        return key.toString();
    }

    private List<JsonMappingException.Reference> path() {
        return failure instanceof JsonMappingException mapping ? mapping.getPath() : List.of();
    }

    /** The line in the text, from 1; 0 if it is about none. */
    int line(String text) {
        Optional<MarkedYAMLException> syntax = cause(MarkedYAMLException.class);
        if (syntax.isPresent()) {
            // What is not closed is noticed much later than where it begins.
            boolean open =
                    String.valueOf(syntax.get().getContext()).matches(".*(quoted scalar|flow [ms]|simple key).*");
            Mark mark = open ? syntax.get().getContextMark() : syntax.get().getProblemMark();
            return mark == null ? 0 : mark.getLine() + 1;
        }
        if (String.valueOf(failure.getOriginalMessage()).matches("(?s)(Duplicate|Trailing token).*")) {
            JsonLocation location = failure.getLocation();
            return location == null ? 0 : location.getLineNr();
        }
        // Jackson checks a section only after its end, so its own position is of no use.
        StringBuilder pointer = new StringBuilder();
        path().forEach(step -> pointer.append('/')
                .append(Objects.requireNonNullElse(step.getFieldName(), Integer.toString(step.getIndex()))));
        Matcher named = FIRST_WORD.matcher(value());
        pointer.append(named.lookingAt() ? "/" + named.group(2) : "");
        Map<String, Integer> lines = lines(text);
        while (!pointer.isEmpty() && !lines.containsKey(pointer.toString())) {
            pointer.setLength(pointer.lastIndexOf("/"));
        }
        return lines.getOrDefault(pointer.toString(), 0);
    }

    /** The line of each key and item, by its JSON pointer. */
    private static Map<String, Integer> lines(String text) {
        Map<String, Integer> lines = new HashMap<>();
        try (JsonParser parser = new YAMLFactory().createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (parser.getParsingContext().getNestingDepth() <= DEPTH_MAX) {
                    lines.putIfAbsent(
                            parser.getParsingContext().pathAsPointer().toString(),
                            parser.currentTokenLocation().getLineNr());
                }
            }
        } catch (IOException laterError) {
            // The lines up to it are known.
        }
        lines.remove("");
        return lines;
    }

    private <T> Optional<T> cause(Class<T> type) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }
}
