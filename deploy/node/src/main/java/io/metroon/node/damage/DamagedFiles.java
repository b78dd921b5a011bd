package io.metroon.node.damage;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.http.Json;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.query.ChunkWalk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sums up the chunks of a {@link ChunkWalk} for each file. Not thread-safe. */
final class DamagedFiles {
    /** How many damaged chunks a caller keeps in memory: about 4 MiB of heap. */
    static final int CHUNKS_MAX = 32_768;

    private @Nullable Damaged current;

    /** A file, of which so many bytes have its worst health. */
    record Damaged(ChunkWalk.FileName name, ContentHealth health, long bytes) {
        void write(JsonGenerator json) throws IOException {
            json.writeStartObject();
            Json.writeBytes(json, "path", name.path());
            if (name.trashId() != 0) {
                json.writeNumberField("trashId", name.trashId());
            }
            json.writeStringField("state", health.word());
            json.writeNumberField("bytes", bytes);
            json.writeEndObject();
        }
    }

    /** Takes the next page of the walk, and returns the damaged files that have ended. */
    List<Damaged> add(List<ChunkWalk.Use> uses, Function<Chunk, ContentHealth> healthOf, boolean last) {
        List<Damaged> ended = new ArrayList<>();
        for (ChunkWalk.Use use : uses) {
            if (current != null && current.name.number() != use.file().number()) {
                ended.add(current);
                current = null;
            }
            ContentHealth health = healthOf.apply(use.chunk());
            if (health.compareTo(current == null ? ContentHealth.SOUND : current.health) > 0) {
                current = new Damaged(use.file(), health, use.bytes());
            } else if (current != null && health == current.health) {
                current = new Damaged(use.file(), health, current.bytes + use.bytes());
            }
        }
        if (last && current != null) {
            ended.add(current);
            current = null;
        }
        return ended;
    }
}
