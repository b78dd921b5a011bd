package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * A file that lacks bytes or copies.
 *
 * @param path its bytes; in a snapshot it may be longer than a {@link MetroonPath}
 * @param trashId the item of the trash that has it
 * @param bytes how many of its bytes are in this state
 */
public record DamagedFile(Octets path, OptionalLong trashId, State state, long bytes) {
    /** What is known of content, from best to worst. */
    public enum State {
        /** All copies are there. */
        SOUND,
        /** It can be read, but a voter or the bucket lacks it. */
        DEGRADED,
        /** A node or the bucket did not answer. */
        UNKNOWN,
        /** No copy is left. */
        LOST;

        static State of(JsonNode word) {
            return Arrays.stream(values())
                    .filter(state -> state.name().equalsIgnoreCase(word.asText()))
                    .findFirst()
                    .orElse(UNKNOWN);
        }
    }

    static List<DamagedFile> allOf(JsonNode array) {
        List<DamagedFile> files = new ArrayList<>();
        for (JsonNode file : array) {
            files.add(new DamagedFile(
                    file.has("path")
                            ? Octets.of(file.path("path").asText())
                            : Octets.ofEncoded(file.path("pathBytes").asText()),
                    file.has("trashId") ? OptionalLong.of(file.path("trashId").asLong()) : OptionalLong.empty(),
                    State.of(file.path("state")),
                    file.path("bytes").asLong()));
        }
        return List.copyOf(files);
    }
}
