package io.metroon.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads server-sent events from the pieces of one response. An event counts when its last byte is there, so a connection that
 * breaks in the middle of one loses nothing. Unknown events and fields are ignored. Used by one thread at a time.
 */
final class EventStream {
    private static final int EVENT_BYTES_MAX = 64 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final StringBuilder data = new StringBuilder();
    private String event = "";

    /**
     * The events that end in the next piece.
     *
     * @throws UncheckedIOException for an event that is longer than any server sends
     */
    List<WatchEvent> read(byte[] piece) {
        List<WatchEvent> events = new ArrayList<>();
        int start = 0;
        for (int at = 0; at < piece.length; at++) {
            if (piece[at] == '\n') {
                line.write(piece, start, at - start);
                start = at + 1;
                WatchEvent complete = endLine(line.toString(StandardCharsets.UTF_8));
                line.reset();
                if (complete != null) {
                    events.add(complete);
                }
            }
        }
        line.write(piece, start, piece.length - start);
        if (line.size() + data.length() > EVENT_BYTES_MAX) {
            throw new UncheckedIOException(new IOException("an event has more than " + EVENT_BYTES_MAX + " bytes"));
        }
        return events;
    }

    private @Nullable WatchEvent endLine(String text) {
        if (text.startsWith("event:")) {
            event = text.substring("event:".length()).strip();
        } else if (text.startsWith("data:")) {
            data.append(text, "data:".length(), text.length());
        } else if (text.isEmpty() || text.equals("\r")) {
            WatchEvent complete = event(event, data.toString());
            event = "";
            data.setLength(0);
            return complete;
        }
        return null;
    }

    private static @Nullable WatchEvent event(String name, String text) {
        JsonNode json = parse(text);
        long revision = json.path("revision").asLong();
        return switch (name) {
            case "change" -> new WatchEvent.Changes(revision, StatJson.time(json, "time"), changes(json));
            case "progress" -> new WatchEvent.Progress(revision);
            case "gap" -> new WatchEvent.Gap(revision);
            default -> null;
        };
    }

    private static JsonNode parse(String text) {
        try {
            return text.isEmpty() ? MissingNode.getInstance() : JSON.readTree(text);
        } catch (JsonProcessingException notMetroon) {
            throw new UncheckedIOException(notMetroon);
        }
    }

    private static List<Change> changes(JsonNode json) {
        List<Change> changes = new ArrayList<>();
        for (JsonNode change : json.path("changes")) {
            changes.add(new Change(
                    Change.Kind.valueOf(change.path("kind").asText().toUpperCase(Locale.ROOT)),
                    path(change, "from"),
                    path(change, "to"),
                    change.path("parent").asLong(),
                    StatJson.read(change.path("stat")),
                    change.path("unlisted").asBoolean()));
        }
        return List.copyOf(changes);
    }

    private static @Nullable MetroonPath path(JsonNode change, String field) {
        return change.hasNonNull(field) || change.has(field + "Bytes") ? StatJson.path(change, field) : null;
    }
}
