package io.metroon.node.damage;

import io.metroon.content.Hashes;
import io.metroon.gateway.http.Json;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.query.ChunkWalk;
import io.metroon.namespace.store.NamespaceState;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * Names all files that a step would lose, page by page, and gives that list an id. With more chunks than it can remember, it has them looked
 * up again as the walk meets them. For one caller at a time. Blocks.
 */
public final class LossList {
    public static final int BATCH_CHUNKS = 1_000;

    private final ChunkWalk walk;
    private final Lookup lookup;
    private final int rememberedMax;
    private final DamagedFiles files = new DamagedFiles();
    private final Set<Chunk> remembered = new HashSet<>();
    private final MessageDigest digest = Hashes.sha256();
    private long chunks;

    /** A sum, since the order of the chunks depends on timing. */
    private long chunksHash;

    private String id = "";

    /** Blocks. */
    public interface Lookup {
        /** Those of up to {@link #BATCH_CHUNKS} chunks that would be lost. */
        Set<Chunk> lostOf(List<Chunk> chunks) throws IOException;
    }

    /** {@code step} goes into the id, so that it accepts no other step. */
    public LossList(NamespaceState state, String step, Lookup lookup) {
        this(state, step, lookup, DamagedFiles.CHUNKS_MAX);
    }

    LossList(NamespaceState state, String step, Lookup lookup, int rememberedMax) {
        this.lookup = lookup;
        this.rememberedMax = rememberedMax;
        walk = new ChunkWalk(state, FilePath.ROOT);
        digest.update(step.getBytes(StandardCharsets.UTF_8));
    }

    /** Add each chunk once, before the first page. */
    public void add(Chunk chunk) {
        chunksHash += ByteBuffer.wrap(chunk.hash()).getLong() + chunk.deadlineMillis();
        if (++chunks <= rememberedMax) {
            remembered.add(chunk);
        }
    }

    public long chunks() {
        return chunks;
    }

    /** How many entries it has visited. */
    public long entries() {
        return walk.entries();
    }

    public boolean isDone() {
        return !id.isEmpty();
    }

    /** Changes with each chunk and each name; empty before the last page. */
    public String id() {
        return id;
    }

    /** The next page, with a line for each file. */
    public List<String> nextLines() throws IOException {
        // Any user can choose a name that an operator then reads.
        return next().stream()
                .map(DamagedFiles.Damaged::name)
                .map(name -> new String(name.path(), StandardCharsets.UTF_8).replaceAll("\\p{Cc}", "?")
                        + (name.trashId() == 0 ? "" : " (in the trash)"))
                .toList();
    }

    /** The next page, as {@code /v1/cluster/loss} sends it. */
    public Buffer nextJson() throws IOException {
        List<DamagedFiles.Damaged> page = next();
        return Json.document(json -> {
            json.writeStartObject();
            json.writeNumberField("chunks", chunks);
            json.writeArrayFieldStart("files");
            for (DamagedFiles.Damaged file : page) {
                file.write(json);
            }
            json.writeEndArray();
            if (isDone()) {
                json.writeStringField("id", id);
            }
            json.writeEndObject();
        });
    }

    private List<DamagedFiles.Damaged> next() throws IOException {
        List<ChunkWalk.Use> uses = chunks == 0 ? List.of() : walk.next();
        Set<Chunk> lost = chunks <= rememberedMax ? remembered : lookUp(uses);
        List<DamagedFiles.Damaged> page = files.add(
                uses, chunk -> lost.contains(chunk) ? ContentHealth.LOST : ContentHealth.SOUND, walk.isDone());
        for (DamagedFiles.Damaged file : page) {
            digest.update(file.name().path());
            digest.update(("\0" + file.name().trashId()).getBytes(StandardCharsets.UTF_8));
        }
        if (chunks == 0 || walk.isDone()) {
            id = HexFormat.of().toHexDigits(ByteBuffer.wrap(digest.digest()).getLong() + chunksHash);
        }
        return page;
    }

    private Set<Chunk> lookUp(List<ChunkWalk.Use> uses) throws IOException {
        List<Chunk> used = uses.stream().map(ChunkWalk.Use::chunk).distinct().toList();
        Set<Chunk> lost = new HashSet<>();
        for (int from = 0; from < used.size(); from += BATCH_CHUNKS) {
            lost.addAll(lookup.lostOf(used.subList(from, Math.min(used.size(), from + BATCH_CHUNKS))));
        }
        return lost;
    }
}
