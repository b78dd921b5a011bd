package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Where the bytes of a cluster are. Changes are for superusers. Thread-safe. The methods wait, and throw a {@link MetroonException} if they fail. */
public final class Space {
    /** A sweep has the parts 0 to 255. */
    public static final int PARTS = 256;

    /** For {@link #backup}, if the cluster's recipients don't matter. */
    public static final String ANY_KEY = "any";

    private static final String TARGET = "/v1/space";

    private final ClientOperations operations;

    /**
     * The space as one node sees it.
     *
     * @param keep how long unused chunks stay for backups without content
     * @param liveBytes the sizes of all files outside the trash
     * @param snapshotBytes the sizes of the versions that snapshots keep, shared or not
     * @param waitingBytes chunks of deleted and overwritten content that are not deleted yet
     * @param chunkBytes one copy of all chunks; empty until they are counted
     * @param bytesToMove with a bucket, what each member still has on its disk; empty if it doesn't tell
     * @param encryption empty if nothing is encrypted
     */
    public record Status(
            Optional<String> bucket,
            Duration keep,
            long liveBytes,
            long snapshotBytes,
            long trashBytes,
            long waitingBytes,
            OptionalLong chunkBytes,
            Map<String, OptionalLong> bytesToMove,
            History history,
            Optional<Encryption> encryption) {
        /** The space of a cluster without versions, locks and encryption. */
        public Status(
                Optional<String> bucket,
                Duration keep,
                long liveBytes,
                long snapshotBytes,
                long trashBytes,
                long waitingBytes,
                OptionalLong chunkBytes,
                Map<String, OptionalLong> bytesToMove) {
            this(
                    bucket,
                    keep,
                    liveBytes,
                    snapshotBytes,
                    trashBytes,
                    waitingBytes,
                    chunkBytes,
                    bytesToMove,
                    new History(0, 0, 0, OptionalLong.empty()),
                    Optional.empty());
        }
    }

    /**
     * What old versions and locks hold. Sizes count whether their bytes are shared or not.
     *
     * @param lockedSnapshotBytes what snapshots would still keep without those that have no lock. It lags, and is empty until the node has counted it
     */
    public record History(
            long versionBytes, long lockedVersionBytes, long lockedSnapshots, OptionalLong lockedSnapshotBytes) {}

    /**
     * What a cluster encrypts.
     *
     * @param recipients public keys of age
     * @param keyId of the key for new objects
     * @param keys how many there have been
     * @param bucket whether new chunks go to a bucket
     * @param plainChunks whether that may still have chunks from before
     * @param archive whether the node has one
     */
    public record Encryption(
            List<String> recipients, String keyId, int keys, boolean bucket, boolean plainChunks, boolean archive) {}

    /** Numbers of chunks: in use, deleted, unused but not due, and in use but not found. */
    public record Swept(long kept, long deleted, long waiting, long lacking) {
        /** The sum of both. */
        public Swept plus(Swept other) {
            return new Swept(
                    kept + other.kept, deleted + other.deleted, waiting + other.waiting, lacking + other.lacking);
        }
    }

    /** The progress of a check in bytes of chunks and in entries, with the files that it has found since the last page. */
    public record CheckPage(long bytes, long entries, List<DamagedFile> files) {}

    /**
     * The end of a check.
     *
     * @param result the worst state that it found; at best unknown if somebody did not answer
     * @param lostChunksWithoutPath at least so many are of uploads, or of deleted files. Only a check of the root finds them
     * @param unanswered who did not answer, a sentence each
     */
    public record Checked(
            DamagedFile.State result,
            long revision,
            long chunks,
            long bytes,
            long lostChunksWithoutPath,
            List<String> unanswered) {}

    /**
     * The end of the list of what a member's departure would lose.
     *
     * @param chunks that only this member may have, also of uploads and deleted files
     * @param id accepts this list in a {@link ClusterChange.Remove} or {@link ClusterChange.Replace}
     */
    public record Loss(long chunks, String id) {}

    /** A backup, which is incomplete if it has losses. */
    public record Salvaged(Backup backup, Optional<BackupLosses> losses) {}

    Space(ClientOperations operations) {
        this.operations = operations;
    }

    /** The space now. A node of an earlier release refuses with the status 404. */
    public Status status() {
        JsonNode json = operations.document(TARGET);
        Map<String, OptionalLong> left = new LinkedHashMap<>();
        json.path("nodes").forEach(node -> left.put(node.path("id").asText(), number(node.path("bytesToMove"))));
        return new Status(
                Optional.ofNullable(json.path("bucket").textValue()),
                Duration.ofHours(json.path("keepHours").asLong()),
                json.path("liveBytes").asLong(),
                json.path("snapshotBytes").asLong(),
                json.path("trashBytes").asLong(),
                json.path("waitingBytes").asLong(),
                number(json.path("chunkBytes")),
                left,
                new History(
                        json.path("versionBytes").asLong(),
                        json.path("lockedVersionBytes").asLong(),
                        json.path("lockedSnapshots").asLong(),
                        number(json.path("lockedSnapshotBytes"))),
                Optional.ofNullable(json.get("encryption")).map(Space::encryption));
    }

    private static Encryption encryption(JsonNode json) {
        List<String> recipients = new ArrayList<>();
        json.path("recipients").forEach(recipient -> recipients.add(recipient.asText()));
        return new Encryption(
                List.copyOf(recipients),
                json.path("keyId").asText(),
                json.path("keys").asInt(),
                json.path("bucket").asBoolean(),
                json.path("plainChunks").asBoolean(),
                json.path("archive").asBoolean());
    }

    /** Encrypts new objects of the bucket and the archive with a new key. Refused if nothing is encrypted. */
    public Encryption rotateKey() {
        return encryption(operations
                .json("POST", TARGET + "/rotate-key", HttpCall.NO_BODY)
                .path("encryption"));
    }

    private static OptionalLong number(JsonNode value) {
        return value.isNumber() ? OptionalLong.of(value.asLong()) : OptionalLong.empty();
    }

    /** Begins to move all chunks to {@code s3://BUCKET/PREFIX?PARAMETERS}. Refused unless every member can use it. May be repeated. */
    public void move(String location) {
        JsonNode unused = operations.json(
                "POST",
                TARGET + "/move",
                Snapshots.bytes(JsonNodeFactory.instance.objectNode().put("to", location)));
    }

    /** Lets this cluster delete chunks again after a restore. Other clusters that use its bucket lose their content, so it is refused while one shows signs of life. */
    public void takeOver() {
        takeOver(false);
    }

    /** The same; {@code force} ignores signs of life. */
    public void takeOver(boolean force) {
        JsonNode unused =
                operations.json("POST", TARGET + "/take-over" + (force ? "?force=true" : ""), HttpCall.NO_BODY);
    }

    /** Compares a part of the store with the namespace, and deletes its garbage. */
    public Swept sweep(int part) {
        JsonNode json = operations.json(
                "POST",
                TARGET + "/sweep",
                Snapshots.bytes(JsonNodeFactory.instance.objectNode().put("part", part)));
        return new Swept(
                json.path("kept").asLong(),
                json.path("deleted").asLong(),
                json.path("waiting").asLong(),
                json.path("lacking").asLong());
    }

    /**
     * Finds the files at and below a path that lack bytes or copies, also in snapshots and the trash.
     *
     * @param read whether every copy is read and verified
     * @param pages called on a thread of the client, for one page at a time
     */
    public Checked check(MetroonPath path, boolean read, Consumer<CheckPage> pages) {
        CheckStream stream = new CheckStream(pages);
        String query =
                "?read=" + read + "&path=" + Octets.ofEncoded(path.encoded()).encoded();
        return operations
                .prepared(TARGET + "/check" + query, stream, (revision, bytes) -> stream)
                .await()
                .result();
    }

    /**
     * Lists all files that would be lost if a member left. Refused with a bucket, and by a node of an earlier release.
     *
     * @param files called on a thread of the client, for one file at a time
     */
    public Loss lossWithout(int node, Consumer<DamagedFile> files) {
        CheckStream stream = new CheckStream(page -> page.files().forEach(files));
        return operations
                .prepared("/v1/cluster/loss?node=" + node, stream, (revision, bytes) -> stream)
                .await()
                .loss();
    }

    /**
     * As {@link #salvage}, also for a cluster that encrypts. Its backup has its keys, so the caller must encrypt it.
     *
     * @param keyId of the {@link Encryption} whose recipients get the backup, or {@link #ANY_KEY}. Refused if the cluster has another
     */
    public Salvaged backup(OutputStream out, boolean withContent, String keyId) {
        String query = (withContent ? "?incomplete=true" : "?content=false") + "&keyId="
                + Octets.of(keyId).encoded();
        try {
            return operations.backup(query, out, Salvaged::new).await();
        } catch (RefusedException e) {
            if (!e.is(ErrorCode.EINVAL)) {
                throw e;
            }
            // A node of an earlier release has no keys, and doesn't know the parameter.
            return withContent
                    ? salvage(out)
                    : new Salvaged(operations.backup(out, false).await(), Optional.empty());
        }
    }

    /** As {@link MetroonClient#backup(OutputStream)}, but leaves out lost chunks instead of failing, if the node can. */
    public Salvaged salvage(OutputStream out) {
        try {
            return operations.backup("?incomplete=true", out, Salvaged::new).await();
        } catch (RefusedException e) {
            if (!e.is(ErrorCode.EINVAL)) {
                throw e;
            }
            // A node of an earlier release doesn't know the parameter.
            return new Salvaged(operations.backup(out, true).await(), Optional.empty());
        }
    }
}
