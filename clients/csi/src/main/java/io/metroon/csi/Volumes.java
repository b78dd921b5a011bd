package io.metroon.csi;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.client.Snapshots;
import io.metroon.client.Versions;
import io.metroon.csi.Layout.SnapshotId;
import io.metroon.csi.wire.Range;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Creates and deletes the volumes and snapshots of a {@link Layout}, for one caller at a time.
 *
 * <p>Each method takes several steps, and continues where an earlier call was cut off. A volume is prepared under another name and renamed
 * last, so one that exists has its content. It has its quota too, unless that is noted as {@link #DUE_QUOTA}.
 */
final class Volumes {
    private static final long DEFAULT_BYTES = 1L << 30;
    private static final String UNFINISHED = "unfinished";

    /** Of a home: the id of the volume or snapshot that it was filled from. No directory without it is ever changed. */
    private static final String SOURCE = "user.csi.source";

    private static final String NO_SOURCE = "-";

    /** Of a home in a snapshot: the volume's capacity. Snapshots have no quotas. */
    private static final String CAPACITY = "user.csi.capacity";

    /** Of a home: the class has set no limit of entries, so that grows with the volume. */
    private static final String FILES_BY_SIZE = "user.csi.filesBySize";

    /**
     * Of a home: the bytes and entries of a quota that is set only after the rename. Below versions the rename keeps a version of each entry,
     * which would count for that quota.
     */
    private static final String DUE_QUOTA = "user.csi.dueQuota";

    /** A volume has an entry for each block of a local disk. Names, symlinks and small attributes take about that much at most. */
    private static final long BYTES_PER_ENTRY = 4 << 10;

    private static final long ENTRIES_MIN = 256;

    /** How many entries the cluster lets a directory have that is renamed where versions are kept. */
    private static final int RENAMED_ENTRIES_MAX = 5_000;

    /** Begins the name of a snapshot that lasts only until a clone is made. No id has a blank. */
    private static final String CLONE = "clone ";

    private final BlockingMetroonClient client;
    private final Layout layout;

    Volumes(BlockingMetroonClient client, Layout layout) {
        this.client = client;
        this.layout = layout;
    }

    /** Returns the capacity. {@code source} is the id of a volume or of a snapshot. */
    long create(String id, Range range, ClassParameters parameters, Optional<String> source) {
        try {
            return make(id, range, parameters, source);
        } catch (RefusedException | CsiException refused) {
            GrpcStatus status = CsiException.of(refused).status;
            // Only after these does Kubernetes go on calling for a claim that is deleted before it has a volume.
            if (!status.equals(GrpcStatus.ABORTED) && !status.equals(GrpcStatus.UNAVAILABLE)) {
                tidyUp(id);
            }
            throw refused;
        }
    }

    /**
     * Removes what a refused creation has left, except a copy with entries. That may be the last one. And if each attempt put a copy into the trash,
     * these would push deleted volumes out of it.
     */
    private void tidyUp(String id) {
        if (client.exists(layout.data(id))) {
            return;
        }
        source(id).ifPresent(source -> {
            dropTemporary(id, source);
            Refusals.ignore(
                    ErrorCode.ENOTEMPTY,
                    () -> client.deleteIfExists(layout.home(id).resolve(UNFINISHED)));
            deleteHomeIfUnused(id);
        });
    }

    private long make(String id, Range range, ClassParameters parameters, Optional<String> source) {
        OptionalLong files = parameters.files();
        Optional<String> begun = source(id);
        boolean sameSource = begun.equals(Optional.of(source.orElse(NO_SOURCE)));
        if (client.exists(layout.data(id))) {
            setDueQuota(id);
            Quota quota = quota(id);
            long bytes = quota.bytes().orElse(0);
            if (!sameSource
                    || !fits(bytes, range)
                    || !files.equals(hasFilesBySize(id) ? OptionalLong.empty() : quota.entries())
                    || !parameters.versions().equals(versions(layout.data(id)))) {
                throw new CsiException(
                        GrpcStatus.ALREADY_EXISTS,
                        "the volume " + id + " exists with " + bytes
                                + " bytes, and its size, source or parameters differ");
            }
            return bytes;
        }
        long bytes = size(range, source.map(this::capacity).orElse(0L));
        MetroonPath home = layout.home(id);
        MetroonPath unfinished = home.resolve(UNFINISHED);
        requirePossibleBelowVersions(
                home,
                parameters,
                source.map(from -> sameSource && client.exists(unfinished) ? unfinished : data(from)));
        Attributes marked = Attributes.NONE.xattr(SOURCE, Octets.of(source.orElse(NO_SOURCE)));
        if (begun.isEmpty()) {
            client.createDirectories(layout.root());
            makeDirectory(home, marked.mode(0700));
        } else if (!sameSource) {
            abandon(id, begun.get());
            client.setAttributes(home, marked);
        }
        if (source.isEmpty()) {
            makeDirectory(unfinished, Attributes.NONE);
            // As an emptyDir, so that pods of any user can write. The umask would apply to a create.
            client.setAttributes(
                    unfinished, Attributes.NONE.mode(0777).owner("root").group("root"));
        } else {
            fill(unfinished, id, source.get());
        }
        long entries = files.orElse(entries(bytes));
        boolean later = source.isPresent() && versionsAt(home).isPresent();
        Attributes noted = later
                ? Attributes.NONE.xattr(DUE_QUOTA, Octets.of(bytes + " " + entries))
                : Attributes.NONE.removeXattr(DUE_QUOTA);
        client.setAttributes(
                home,
                files.isEmpty() ? noted.xattr(FILES_BY_SIZE, Octets.of("true")) : noted.removeXattr(FILES_BY_SIZE));
        client.quotas()
                .set(
                        new Quota.Directory(unfinished),
                        later ? Quota.NONE : Quota.NONE.withBytes(bytes).withEntries(entries));
        parameters
                .versions()
                .ifPresentOrElse(
                        time -> client.versions()
                                .set(
                                        unfinished,
                                        Versions.Settings.of(Versions.State.ENABLED)
                                                .keep(time)),
                        () -> endVersions(unfinished));
        client.rename(unfinished, layout.data(id), RenameMode.NOREPLACE);
        if (later) {
            setDueQuota(id);
        }
        return bytes;
    }

    private void setDueQuota(String id) {
        client.getXattr(layout.home(id), DUE_QUOTA).ifPresent(due -> {
            String[] limits = due.toString().split(" ", 2);
            client.quotas()
                    .set(
                            new Quota.Directory(layout.data(id)),
                            Quota.NONE.withBytes(Long.parseLong(limits[0])).withEntries(Long.parseLong(limits[1])));
            client.setAttributes(layout.home(id), Attributes.NONE.removeXattr(DUE_QUOTA));
        });
    }

    /** Of a volume or a snapshot. */
    private MetroonPath data(String id) {
        return SnapshotId.parse(id)
                .map(snapshot -> layout.home(snapshot).resolve(Layout.DATA))
                .orElseGet(() -> layout.data(id));
    }

    /** Refuses before anything is copied, since versions would keep all of it. */
    private void requirePossibleBelowVersions(
            MetroonPath home, ClassParameters parameters, Optional<MetroonPath> content) {
        Optional<MetroonPath> top = versionsAt(home).flatMap(Versions.Status::directory);
        if (top.isEmpty()) {
            return;
        }
        if (parameters.versions().isPresent()) {
            throw new CsiException(
                    GrpcStatus.FAILED_PRECONDITION,
                    top.get() + " keeps versions, so a volume can't have its own: use a class without them");
        }
        // A walk begins with the directory itself.
        if (content.flatMap(directory ->
                        client.walk(directory).skip(1 + RENAMED_ENTRIES_MAX).findFirst())
                .isPresent()) {
            throw new CsiException(
                    GrpcStatus.FAILED_PRECONDITION,
                    top.get() + " keeps versions, so a clone or restore can have at most " + RENAMED_ENTRIES_MAX
                            + " entries");
        }
    }

    /** How long this very directory keeps versions; empty if it keeps none. */
    private Optional<Duration> versions(MetroonPath directory) {
        return versionsAt(directory)
                .filter(status -> status.directory().equals(Optional.of(directory)))
                .map(Versions.Status::keep);
    }

    /** Empty unless a directory at or above the path keeps versions. */
    private Optional<Versions.Status> versionsAt(MetroonPath path) {
        try {
            return Optional.of(client.versions().status(path)).filter(status -> status.state() != Versions.State.OFF);
        } catch (RefusedException refused) {
            // ENOSYS: a node of an earlier release.
            if (refused.is(ErrorCode.ENOENT) || refused.is(ErrorCode.ENOSYS)) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** A directory with versions can't go to the trash. Refused if an operator has locked them. */
    private void endVersions(MetroonPath directory) {
        if (versions(directory).isPresent()) {
            client.versions().set(directory, Versions.Settings.of(Versions.State.OFF));
        }
    }

    private static long entries(long bytes) {
        return Math.max(ENTRIES_MIN, bytes / BYTES_PER_ENTRY);
    }

    private boolean hasFilesBySize(String id) {
        return client.getXattr(layout.home(id), FILES_BY_SIZE).isPresent();
    }

    private void fill(MetroonPath unfinished, String id, String source) {
        if (!client.exists(unfinished)) {
            SnapshotId snapshot = SnapshotId.parse(source).orElseGet(() -> {
                SnapshotId temporary = new SnapshotId(source, CLONE + id);
                drop(temporary);
                take(temporary);
                return temporary;
            });
            client.snapshots().restore(layout.home(snapshot).resolve(Layout.DATA), unfinished);
        }
        dropTemporary(id, source);
    }

    private static long size(Range range, long ofSource) {
        long bytes = range.getRequiredBytes() > 0 ? range.getRequiredBytes() : ofSource > 0 ? ofSource : DEFAULT_BYTES;
        bytes = fits(bytes, range) ? bytes : range.getLimitBytes();
        if (bytes < ofSource) {
            throw new CsiException(
                    GrpcStatus.OUT_OF_RANGE, "the source has " + ofSource + " bytes, more than " + bytes);
        }
        return bytes;
    }

    private static boolean fits(long bytes, Range range) {
        return bytes >= range.getRequiredBytes() && (range.getLimitBytes() == 0 || bytes <= range.getLimitBytes());
    }

    /** Returns the capacity, which never shrinks. */
    long expand(String id, Range range) {
        Quota quota = quota(id);
        long bytes = Math.max(
                quota.bytes().orElse(0),
                range.getRequiredBytes() > 0 ? range.getRequiredBytes() : range.getLimitBytes());
        if (!fits(bytes, range)) {
            throw new CsiException(
                    GrpcStatus.OUT_OF_RANGE, "the volume " + id + " has " + bytes + " bytes, and can't shrink");
        }
        if (hasFilesBySize(id) && quota.entries().orElse(Long.MAX_VALUE) < entries(bytes)) {
            quota = quota.withEntries(entries(bytes));
        }
        client.quotas().set(new Quota.Directory(layout.data(id)), quota.withBytes(bytes));
        return bytes;
    }

    /** Moves the files to the trash, or to the versions of a directory above. The snapshots stay, and the volume's own versions go. */
    void delete(String id) {
        Optional<String> source = source(id);
        if (source.isEmpty()) {
            return;
        }
        Refusals.ignore(ErrorCode.ENOENT, () -> requireNoSnapshotsIn(layout.data(id)));
        abandon(id, source.get());
        snapshots(id).stream()
                .map(snapshot -> snapshot.name().toString())
                .filter(name -> name.startsWith(CLONE))
                .forEach(name -> drop(new SnapshotId(id, name)));
        endVersions(layout.data(id));
        // Those of workers that never came back.
        new MountTokens(client).revoke(token -> token.path().equals(layout.data(id)));
        Refusals.ignore(ErrorCode.ENOENT, () -> client.delete(layout.data(id), true));
        deleteHomeIfUnused(id);
    }

    /** Snapshots that others have taken of a volume's directories would stop its deletion only after its versions and tokens are gone. */
    private void requireNoSnapshotsIn(MetroonPath data) {
        if (!client.snapshots().list(data).isEmpty() || hasSnapshotsBelow(data)) {
            throw new CsiException(
                    GrpcStatus.FAILED_PRECONDITION,
                    data + " or a directory below has snapshots that the driver has not taken: delete these first");
        }
    }

    /** No call lists them. But a plain delete, which can't remove a directory with entries, looks for them before it answers ENOTEMPTY. */
    private boolean hasSnapshotsBelow(MetroonPath data) {
        if (client.entries(data, Listing.FIRST).findAny().isEmpty()) {
            return false;
        }
        try {
            Refusals.ignore(ErrorCode.ENOTEMPTY, () -> client.delete(data));
            return false;
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.EBUSY)) {
                return true;
            }
            throw refused;
        }
    }

    /** Removes what a creation that was cut off has left. */
    private void abandon(String id, String source) {
        endVersions(layout.home(id).resolve(UNFINISHED));
        dropTemporary(id, source);
        Refusals.ignore(ErrorCode.ENOENT, () -> client.delete(layout.home(id).resolve(UNFINISHED), true));
    }

    private void dropTemporary(String id, String source) {
        if (Layout.isId(source)) {
            drop(new SnapshotId(source, CLONE + id));
        }
    }

    private void deleteHomeIfUnused(String id) {
        if (!client.exists(layout.data(id))
                && !client.exists(layout.home(id).resolve(UNFINISHED))
                && snapshots(id).isEmpty()) {
            Refusals.ignore(ErrorCode.ENOTEMPTY, () -> client.delete(layout.home(id)));
        }
    }

    /** Returns when it was taken. */
    Instant createSnapshot(SnapshotId id) {
        MetroonPath name = layout.nameOf(id);
        Optional<SnapshotId> earlier = namesake(id).filter(other -> client.exists(layout.home(other)));
        if (earlier.isPresent() && !earlier.get().equals(id)) {
            throw new CsiException(GrpcStatus.ALREADY_EXISTS, "the name is that of the snapshot " + earlier.get());
        }
        if (!client.exists(layout.home(id))) {
            client.setXattr(layout.home(id.volume()), CAPACITY, Octets.of(Long.toString(capacity(id.volume()))));
            makeDirectory(name.parent(), Attributes.NONE.mode(0700));
            client.putContent(name, id.volume());
            take(id);
        }
        return snapshots(id.volume()).stream()
                .filter(snapshot -> snapshot.name().equals(Octets.of(id.name())))
                .findFirst()
                .orElseThrow()
                .created();
    }

    void deleteSnapshot(SnapshotId id) {
        if (source(id.volume()).isPresent()) {
            drop(id);
            deleteHomeIfUnused(id.volume());
        }
        if (namesake(id).equals(Optional.of(id))) {
            client.delete(layout.nameOf(id));
        }
    }

    private Optional<SnapshotId> namesake(SnapshotId id) {
        MetroonPath name = layout.nameOf(id);
        return client.exists(name) ? Optional.of(new SnapshotId(client.readString(name), id.name())) : Optional.empty();
    }

    /** Of a volume or a snapshot; 0 if an operator has removed the quota. */
    long capacity(String id) {
        Optional<SnapshotId> snapshot = SnapshotId.parse(id);
        return snapshot.isEmpty()
                ? quota(id).bytes().orElse(0)
                : client.getXattr(layout.home(snapshot.get()), CAPACITY)
                        .map(text -> Long.valueOf(text.toString()))
                        .orElse(0L);
    }

    private Quota quota(String id) {
        if (source(id).isEmpty()) {
            throw new CsiException(GrpcStatus.NOT_FOUND, "there is no volume " + id + " in " + layout.root());
        }
        return client.quotas().usage(new Quota.Directory(layout.data(id))).quota();
    }

    /** Empty if the volume has no home. */
    private Optional<String> source(String id) {
        MetroonPath home = layout.home(id);
        if (!client.exists(home)) {
            return Optional.empty();
        }
        return Optional.of(client.getXattr(home, SOURCE)
                .orElseThrow(() -> new CsiException(
                        GrpcStatus.FAILED_PRECONDITION, home + " exists, but the driver has not made it"))
                .toString());
    }

    private List<Snapshots.Snapshot> snapshots(String id) {
        return client.snapshots().list(layout.home(id));
    }

    private void take(SnapshotId id) {
        client.snapshots().create(layout.home(id.volume()), Octets.of(id.name()), false);
    }

    private void drop(SnapshotId id) {
        Refusals.ignore(
                ErrorCode.ENOENT, () -> client.snapshots().delete(layout.home(id.volume()), Octets.of(id.name())));
    }

    private void makeDirectory(MetroonPath path, Attributes attributes) {
        client.execute(new Operation.Create(
                path,
                EntryType.DIRECTORY,
                Octets.of(""),
                /* parents= */ false,
                /* existsOk= */ true,
                attributes,
                Precondition.NONE,
                0));
    }
}
