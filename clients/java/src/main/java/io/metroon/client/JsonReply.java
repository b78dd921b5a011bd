package io.metroon.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A body in JSON.
 *
 * @param document parses it
 */
record JsonReply(Supplier<JsonNode> document) implements ReplyBody {
    private static final ObjectMapper JSON = new ObjectMapper();

    static JsonReply of(byte[] body) {
        return new JsonReply(() -> parse(body));
    }

    private static JsonNode parse(byte[] body) {
        try {
            return body.length == 0 ? MissingNode.getInstance() : JSON.readTree(body);
        } catch (JsonProcessingException notJson) {
            return MissingNode.getInstance();
        } catch (IOException impossible) {
            throw new java.io.UncheckedIOException(impossible);
        }
    }

    @Override
    public @Nullable Stat stat() {
        JsonNode json = document.get();
        return json.has("inode") ? StatJson.read(json) : null;
    }

    @Override
    public Page page() {
        return StatJson.page(document.get());
    }

    @Override
    public List<OperationReply> results(long revision) {
        List<OperationReply> results = new ArrayList<>();
        for (JsonNode item : document.get().path("results")) {
            JsonNode content = item.has("stat") ? item.get("stat") : item.path("problem");
            results.add(new OperationReply(
                    item.path("status").asInt(),
                    item.path("replayed").asBoolean(),
                    revision,
                    new JsonReply(() -> content)));
        }
        return results;
    }

    @Override
    public Problem problem() {
        JsonNode json = document.get();
        return new Problem(
                json.path("code").asText(null),
                pathIn(json),
                json.path("detail").asText(json.path("title").asText(null)),
                json.path("limit").asText());
    }

    /** The error of a proxy may have any text there. */
    private static @Nullable MetroonPath pathIn(JsonNode problem) {
        try {
            return problem.has("path") || problem.has("pathBytes") ? StatJson.path(problem, "path") : null;
        } catch (RefusedException | IllegalArgumentException foreign) {
            return null;
        }
    }
}
