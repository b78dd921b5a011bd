package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The versions that a directory keeps of all that is below it. A path need not exist any more; {@code ENODATA} if no versions are kept there. Thread-safe.
 * The methods wait for the result and throw a {@link MetroonException} if they fail. A restore or purge is a series of steps, and can be repeated if it
 * was cut short.
 */
public final class Versions {
    private static final String SETTINGS = "/v1/versioning";
    private static final String VERSIONS = "/v1/versions";
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ClientOperations operations;

    /** Whether a directory keeps versions. */
    public enum State {
        /** It has none. */
        OFF,
        /** It keeps all. */
        ENABLED,
        /** It keeps those that it has, but not what is written from now on. */
        SUSPENDED
    }

    /** Who can remove a locked version. */
    public enum LockMode {
        /** The owner of the versioned directory and superusers, if they ask for that. */
        GOVERNANCE,
        /** Nobody. */
        COMPLIANCE
    }

    /** A change of a directory's settings. Those that it doesn't name stay. Immutable. */
    public static final class Settings {
        private final ObjectNode members;

        private Settings(ObjectNode members) {
            this.members = members;
        }

        /** Sets the state. {@link State#OFF} removes all old versions for good. */
        public static Settings of(State state) {
            return new Settings(JsonNodeFactory.instance
                    .objectNode()
                    .put("state", state.name().toLowerCase(Locale.ROOT)));
        }

        /** Keeps a version for so long after it was replaced or deleted: whole seconds, or zero for no limit. */
        public Settings keep(Duration time) {
            return new Settings(members.deepCopy().put("keepSeconds", time.toSeconds()));
        }

        /** Keeps so many old versions of each path; 0 for no limit. */
        public Settings keep(long count) {
            return new Settings(members.deepCopy().put("keepCount", count));
        }

        /**
         * Locks each new version for so long, or with zero none. From then on the versions can't be turned off or suspended. The mode stays, and
         * is {@link LockMode#COMPLIANCE} at first.
         */
        public Settings lock(Duration time) {
            return new Settings(members.deepCopy().put("lockSeconds", time.toSeconds()));
        }

        /** As {@link #lock(Duration)}, in another mode. */
        public Settings lock(Duration time, LockMode mode) {
            return new Settings(lock(time).members.put("lockMode", mode.name().toLowerCase(Locale.ROOT)));
        }
    }

    /**
     * The settings in force at a path.
     *
     * @param directory that keeps the versions; empty if none does
     * @param lockMode empty unless versions can be locked
     * @param versions how many old ones that directory has, or all directories below the path; the next two are their sizes
     * @param completeSince from when on no version is missing
     */
    public record Status(
            State state,
            Optional<MetroonPath> directory,
            Duration keep,
            long keepCount,
            Duration lock,
            Optional<LockMode> lockMode,
            long versions,
            long bytes,
            long lockedBytes,
            Optional<Instant> completeSince) {}

    /**
     * A version of a path.
     *
     * @param stat empty for a delete marker
     * @param time when it came to its path, or was last written there
     * @param until when it was replaced or deleted; empty for the current version and for a marker
     */
    public record Version(
            long id,
            MetroonPath path,
            Optional<Stat> stat,
            Instant time,
            Optional<Instant> until,
            Optional<String> user,
            Optional<Instant> lockedUntil,
            boolean legalHold) {}

    /**
     * What a restore or purge has done.
     *
     * @param removed entries by a restore, versions by a purge
     * @param skipped what rights or locks have kept it from
     * @param unfinished files that were still being written at that time, and have their later bytes too
     * @param complete false if versions of that time may be missing or were skipped. Newer entries were then left in place
     */
    public record Result(long restored, long removed, long skipped, long unfinished, boolean complete) {}

    Versions(ClientOperations operations) {
        this.operations = operations;
    }

    /** Changes the settings of a directory, as its owner. {@code EBUSY} if one above or below keeps versions. */
    public void set(MetroonPath directory, Settings settings) {
        JsonNode unused = operations.json("PATCH", SETTINGS + directory.encoded(), Snapshots.bytes(settings.members));
    }

    /** The settings at a path. A node of an earlier release refuses with the status 404. */
    public Status status(MetroonPath path) {
        JsonNode json = operations.document(SETTINGS + path.encoded());
        Optional<Instant> completeSince = text(json, "completeSince").map(Instant::parse);
        return new Status(
                State.valueOf(json.path("state").asText().toUpperCase(Locale.ROOT)),
                completeSince.map(kept -> StatJson.path(json, "directory")),
                Duration.ofSeconds(json.path("keepSeconds").asLong()),
                json.path("keepCount").asLong(),
                Duration.ofSeconds(json.path("lockSeconds").asLong()),
                text(json, "lockMode").map(mode -> LockMode.valueOf(mode.toUpperCase(Locale.ROOT))),
                json.path("versions").asLong(),
                json.path("bytes").asLong(),
                json.path("lockedBytes").asLong(),
                completeSince);
    }

    private static Optional<String> text(JsonNode json, String member) {
        return Optional.ofNullable(json.path(member).textValue());
    }

    /** All versions of a file, or the old ones below a directory: by path, and the newest first. It fetches pages as they are needed. */
    public Stream<Version> list(MetroonPath path) {
        String target = VERSIONS + path.encoded();
        return Stream.iterate(
                        Optional.of(operations.document(target)),
                        Optional::isPresent,
                        page -> text(page.orElseThrow(), "cursor")
                                .map(cursor -> operations.document(target + "?cursor=" + cursor)))
                .flatMap(page ->
                        StreamSupport.stream(page.orElseThrow().path("versions").spliterator(), false))
                .map(Versions::version);
    }

    private static Version version(JsonNode json) {
        return new Version(
                json.path("id").asLong(),
                StatJson.path(json, "path"),
                Optional.ofNullable(json.get("stat")).map(StatJson::read),
                StatJson.time(json, "time"),
                text(json, "until").map(Instant::parse),
                text(json, "user"),
                text(json, "lockedUntil").map(Instant::parse),
                json.path("legalHold").asBoolean());
    }

    /** Writes the bytes of a version to a stream. */
    public void read(MetroonPath file, long id, OutputStream out) {
        long unused = operations.getVersion(file, id, out).await();
    }

    /** Brings an entry and all below it back as they were at a time. What this replaces or removes is kept as versions. */
    public Result restore(MetroonPath path, Instant at) {
        return steps("POST", path, "?at=" + at);
    }

    /** Gives a file one of its old versions back. */
    public Result restore(MetroonPath file, long id) {
        return steps("POST", file, "?id=" + id);
    }

    /** Removes for good the old versions at and below a path that were replaced or deleted up to a time. It skips those that are locked. */
    public Result purge(MetroonPath path, Instant before, boolean bypassGovernance) {
        return steps("DELETE", path, "?before=" + before + "&bypassGovernance=" + bypassGovernance);
    }

    /** Removes one old version for good; {@code EPERM} if it is locked. */
    public Result purge(MetroonPath file, long id, boolean bypassGovernance) {
        return steps("DELETE", file, "?id=" + id + "&bypassGovernance=" + bypassGovernance);
    }

    private Result steps(String method, MetroonPath path, String query) {
        Result sum = new Result(0, 0, 0, 0, true);
        String cursor = "";
        do {
            JsonNode step = step(method, VERSIONS + path.encoded() + query + cursor, sum);
            sum = new Result(
                    sum.restored + step.path("restored").asLong(),
                    sum.removed + step.path("removed").asLong(),
                    sum.skipped + step.path("skipped").asLong(),
                    sum.unfinished + step.path("unfinished").asLong(),
                    step.path("complete").asBoolean());
            String next = text(step, "cursor").map("&cursor="::concat).orElse("");
            if (!next.isEmpty() && next.equals(cursor)) {
                // The cluster is still writing the versions of a large delete.
                LockSupport.parkNanos(WAIT_NANOS);
            }
            cursor = next;
        } while (!cursor.isEmpty());
        return sum;
    }

    /** {@link UnavailableException} would say that nothing has changed. */
    private JsonNode step(String method, String target, Result before) {
        try {
            return OperationReply.of(operations.exchange(method, target, true))
                    .orThrow()
                    .json();
        } catch (UnavailableException unavailable) {
            if (before.restored + before.removed == 0) {
                throw unavailable;
            }
            throw new OutcomeUnknownException(
                    "",
                    "only a part is done, with " + before.restored + " restored and " + before.removed + " removed: "
                            + unavailable.getMessage());
        }
    }
}
