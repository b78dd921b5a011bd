package io.metroon.node.damage;

import io.metroon.gateway.http.Json;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.query.ChunkWalk;
import io.metroon.namespace.store.NamespaceState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Names the files of chunks that are lost, as they are in one state. For one caller at a time. Blocks. */
public final class LossReport {
    /** Six times as much in JSON, if every byte needs an escape. */
    private static final int NAME_BYTES_MAX = 128 << 10;

    private static final int BYTES_PER_FILE = 16;

    private final ChunkWalk walk;
    private final DamagedFiles files = new DamagedFiles();
    private final Set<Chunk> lost = new HashSet<>();
    private final List<DamagedFiles.Damaged> named = new ArrayList<>();
    private long chunks;
    private long bytes;
    private long nameBytes;

    public LossReport(NamespaceState state) {
        walk = new ChunkWalk(state, FilePath.ROOT);
    }

    public void add(Chunk chunk) {
        bytes += chunk.length();
        if (++chunks <= DamagedFiles.CHUNKS_MAX) {
            lost.add(chunk);
        }
    }

    /** Does a bounded part of the search, after the last chunk was added. Returns whether there is more to do. */
    public boolean search() {
        List<ChunkWalk.Use> uses = walk.next();
        for (DamagedFiles.Damaged file : files.add(
                uses, chunk -> lost.contains(chunk) ? ContentHealth.LOST : ContentHealth.SOUND, walk.isDone())) {
            nameBytes += BYTES_PER_FILE + file.name().path().length;
            if (nameBytes <= NAME_BYTES_MAX) {
                named.add(file);
            }
        }
        return !walk.isDone() && nameBytes <= NAME_BYTES_MAX;
    }

    /** The report of {@code docs/formats/backup.md}, below 1 MiB. */
    public byte[] encode() {
        return Json.document(json -> {
                    json.writeStartObject();
                    json.writeNumberField("chunks", chunks);
                    json.writeNumberField("bytes", bytes);
                    json.writeArrayFieldStart("files");
                    for (DamagedFiles.Damaged file : named) {
                        file.write(json);
                    }
                    json.writeEndArray();
                    json.writeBooleanField("more", nameBytes > NAME_BYTES_MAX || chunks > lost.size());
                    json.writeEndObject();
                })
                .getBytes();
    }
}
