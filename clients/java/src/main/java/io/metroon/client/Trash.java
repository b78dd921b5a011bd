package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The directories that the user has deleted with their entries; for superusers those of all users. Thread-safe. The methods wait for
 * the result and throw a {@link MetroonException} if they fail. A change is not repeated when its outcome is unknown: the list shows
 * whether it took effect.
 */
public final class Trash {
    private static final String TARGET = "/v1/trash";

    private final ClientOperations operations;

    /**
     * A deleted directory.
     *
     * @param user who deleted it; empty if the cluster had no users
     * @param entries itself and those below it
     * @param bytes the sizes of its files
     * @param counted false while the cluster still counts entries and bytes
     */
    public record Item(
            long id,
            MetroonPath path,
            Optional<String> user,
            Instant deleted,
            long entries,
            long bytes,
            boolean counted) {}

    /**
     * When the trash of a user empties itself.
     *
     * @param keep how long a directory stays: whole seconds, up to 366 days; zero turns the trash off
     * @param bytesMax above this size the oldest directories go, once they are an hour old
     */
    public record Limits(Duration keep, long bytesMax) {}

    Trash(ClientOperations operations) {
        this.operations = operations;
    }

    /** What is in the trash, oldest first. */
    public List<Item> list() {
        List<Item> items = new ArrayList<>();
        JsonNode page;
        do {
            page = operations.document(
                    items.isEmpty()
                            ? TARGET
                            : TARGET + "?after=" + items.get(items.size() - 1).id());
            page.path("items").forEach(item -> items.add(item(item)));
        } while (page.path("more").asBoolean());
        return items;
    }

    private static Item item(JsonNode json) {
        return new Item(
                json.path("id").asLong(),
                StatJson.path(json, "path"),
                Optional.ofNullable(json.path("user").asText(null)),
                StatJson.time(json.path("deleted").asText()),
                json.path("entries").asLong(),
                json.path("bytes").asLong(),
                json.path("counted").asBoolean());
    }

    /** Gives back the directory that the user has deleted last at a path, with everything in it. {@code ENOENT} if there is none. */
    public Stat undelete(MetroonPath path) {
        return undelete(path, OptionalLong.empty(), path);
    }

    /**
     * Gives a deleted directory back.
     *
     * @param id of one of those with this path; empty for the one that the user has deleted last
     * @param to its new path; {@code EEXIST} if that exists
     */
    public Stat undelete(MetroonPath path, OptionalLong id, MetroonPath to) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("pathBytes", path.encoded()).put("toBytes", to.encoded());
        id.ifPresent(one -> body.put("id", one));
        return StatJson.read(operations.json("POST", "/v1/undelete", Snapshots.bytes(body)));
    }

    /** Deletes for good all that this user has deleted. */
    public void empty() {
        JsonNode unused = operations.json("DELETE", TARGET, HttpCall.NO_BODY);
    }

    /** Deletes one directory for good. */
    public void remove(long id) {
        JsonNode unused = operations.json("DELETE", TARGET + "?id=" + id, HttpCall.NO_BODY);
    }

    /** The limits, which are the same for all users. */
    public Limits limits() {
        JsonNode json = operations.document(TARGET);
        return new Limits(
                Duration.ofSeconds(json.path("keepSeconds").asLong()),
                json.path("bytesMax").asLong());
    }

    /** Sets the limits, also for what is in the trash already. Only superusers may do it. */
    public void setLimits(Limits limits) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("keepSeconds", limits.keep().toSeconds()).put("bytesMax", limits.bytesMax());
        JsonNode unused = operations.json("PUT", TARGET, Snapshots.bytes(body));
    }
}
