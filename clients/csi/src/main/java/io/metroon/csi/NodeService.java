package io.metroon.csi;

import static io.metroon.csi.CsiException.required;

import com.google.protobuf.Empty;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.Quota;
import io.metroon.client.Stat;
import io.metroon.csi.KernelMounts.Mounted;
import io.metroon.csi.wire.Capability;
import io.metroon.csi.wire.NodeInfo;
import io.metroon.csi.wire.Publish;
import io.metroon.csi.wire.Stage;
import io.metroon.csi.wire.Statistics;
import io.metroon.csi.wire.VolumeAt;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Checks and answers the calls of the kubelet. Staging mounts a volume once on this worker, and publishing binds that mount for a pod. */
final class NodeService {
    private static final String SERVICE = "csi.v1.Node";
    private static final int STAGE_UNSTAGE_VOLUME = 1;
    private static final int GET_VOLUME_STATS = 2;
    private static final int VOLUME_MOUNT_GROUP = 6;
    private static final int TURN_SECONDS = 5;

    private final Clients clients;
    private final Layout layout;
    private final Mounts mounts;
    private final Map<String, CountDownLatch> busy = new ConcurrentHashMap<>();

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    NodeService(Clients clients, Layout layout, Mounts mounts) {
        this.clients = clients;
        this.layout = layout;
        this.mounts = mounts;
    }

    void addTo(RpcServer server, Worker.Settings worker) {
        server.constant(
                SERVICE,
                "NodeGetCapabilities",
                Identity.abilities(STAGE_UNSTAGE_VOLUME, GET_VOLUME_STATS, VOLUME_MOUNT_GROUP));
        server.constant(
                SERVICE,
                "NodeGetInfo",
                NodeInfo.newBuilder()
                        .setNodeId(worker.name())
                        .setMaxVolumesPerNode(worker.volumesMax())
                        .build());
        server.add(SERVICE, "NodeStageVolume", Stage.getDefaultInstance(), this::stage);
        server.add(SERVICE, "NodeUnstageVolume", VolumeAt.getDefaultInstance(), this::unstage);
        server.add(SERVICE, "NodePublishVolume", Publish.getDefaultInstance(), this::publish);
        server.add(SERVICE, "NodeUnpublishVolume", VolumeAt.getDefaultInstance(), this::unpublish);
        server.add(SERVICE, "NodeGetVolumeStats", VolumeAt.getDefaultInstance(), this::statistics);
    }

    Empty stage(Stage request) throws IOException, InterruptedException {
        Path staging = place(request.getStagingTargetPath(), "the staging path");
        List<String> options = MountOptions.of(request.getVolumeCapability());
        return inTurn(request.getVolumeId(), () -> {
            List<String> present = mounts.stage(layout.data(request.getVolumeId()), staging, options)
                    .options();
            if (!present.equals(options)) {
                throw new CsiException(
                        GrpcStatus.ALREADY_EXISTS,
                        "the volume is mounted on this worker with the options " + present
                                + ": stop its pods here first");
            }
        });
    }

    Empty unstage(VolumeAt request) throws IOException, InterruptedException {
        Path staging = place(request.getPath(), "the staging path");
        return inTurn(request.getVolumeId(), () -> mounts.unstage(staging));
    }

    Empty publish(Publish request) throws IOException, InterruptedException {
        String id = required(request.getVolumeId(), "the volume's id");
        Path target = place(request.getTargetPath(), "the target path");
        Capability capability = request.getVolumeCapability();
        List<String> options = MountOptions.of(capability);
        String group = capability.getMount().getVolumeMountGroup();
        if (!group.matches("[0-9]{0,10}")) {
            throw CsiException.invalid("the group must be a number, not " + group);
        }
        if (request.getStagingTargetPath().isEmpty()) {
            throw new CsiException(GrpcStatus.FAILED_PRECONDITION, "the staging path is missing");
        }
        Path directory = place(request.getStagingTargetPath(), "the staging path");
        return inTurn(id, () -> {
            // A kubelet doesn't stage again when a mount has died, and not always after a reboot. The pod must not get
            // the local directory.
            Staging staging = mounts.stage(layout.data(id), directory, options);
            Mounted staged = KernelMounts.at(directory).orElseThrow();
            Capability.Mode mode = capability.getAccessMode().getMode();
            boolean readOnly = request.getReadonly()
                    || staged.readOnly()
                    || mode == Capability.Mode.SINGLE_NODE_READER_ONLY
                    || mode == Capability.Mode.MULTI_NODE_READER_ONLY;
            Optional<Mounted> present = KernelMounts.at(target);
            if (present.isPresent()
                    && (!present.get().shows(staging.path()) || present.get().readOnly() != readOnly)) {
                throw new CsiException(
                        GrpcStatus.ALREADY_EXISTS,
                        target + " has " + present.get().source()
                                + (present.get().readOnly() ? ", read-only" : ", writable"));
            }
            if (present.isEmpty() || !present.get().device().equals(staged.device())) {
                if (!readOnly && !group.isEmpty()) {
                    giveToGroup(staging, group, !Layout.isStatic(id));
                }
                KernelMounts.detach(target);
                KernelMounts.bind(directory, Files.createDirectories(target), readOnly);
            }
        });
    }

    /** Applies a pod's {@code fsGroup}, unless the top has it. That changes last. The mount's token keeps a symlink from leading outside. */
    private void giveToGroup(Staging staging, String group, boolean withEntries) {
        try (BlockingMetroonClient client = clients.of(staging).blocking()) {
            Stat top = client.stat(staging.path());
            if (top.group().equals(group)) {
                return;
            }
            Stream<Stat> entries = withEntries ? client.walk(staging.path()).skip(1) : Stream.empty();
            Stream.concat(entries, Stream.of(top))
                    .filter(entry -> entry.type() != EntryType.SYMLINK)
                    .forEach(entry -> {
                        Attributes shared =
                                Attributes.NONE.group(group).mode(entry.mode() | (entry.isDirectory() ? 02070 : 0060));
                        Volumes.unless(
                                ErrorCode.ENOENT,
                                () -> client.execute(
                                        new Operation.SetAttributes(entry.path(), false, shared, Precondition.NONE)));
                    });
        }
    }

    Empty unpublish(VolumeAt request) throws IOException, InterruptedException {
        Path target = place(request.getPath(), "the target path");
        return inTurn(request.getVolumeId(), () -> {
            KernelMounts.detach(target);
            Files.deleteIfExists(target);
        });
    }

    Statistics statistics(VolumeAt request) throws IOException {
        String at = required(request.getPath(), "the volume's path");
        MetroonPath path = layout.data(required(request.getVolumeId(), "the volume's id"));
        if (!at.startsWith("/")
                || KernelMounts.at(place(at, "the volume's path"))
                        .filter(mount -> mount.shows(path))
                        .isEmpty()) {
            throw new CsiException(GrpcStatus.NOT_FOUND, path + " is not mounted at " + at);
        }
        Quota.Standing standing = clients.own().quotas().usage(new Quota.Directory(path));
        long bytes = standing.quota()
                .bytes()
                .orElseGet(() -> standing.bytes() + clients.own().usage().freeBytes());
        Statistics.Builder all =
                Statistics.newBuilder().addUsage(usage(Statistics.Unit.BYTES, standing.bytes(), bytes));
        standing.quota()
                .entries()
                .ifPresent(most -> all.addUsage(usage(Statistics.Unit.INODES, standing.entries(), most)));
        return all.build();
    }

    private static Statistics.Usage usage(Statistics.Unit unit, long used, long total) {
        return Statistics.Usage.newBuilder()
                .setUnit(unit)
                .setUsed(used)
                .setTotal(total)
                .setAvailable(Math.max(0, total - used))
                .build();
    }

    /** The path as the table of mounts has it. Resolves only the parent, since the directory itself may be a dead mount. */
    private static Path place(String text, String what) throws IOException {
        if (!required(text, what).startsWith("/") || text.contains("\0")) {
            throw CsiException.invalid(what + " must be absolute: " + text);
        }
        Path path = Path.of(text).normalize();
        Path parent = path.getParent();
        return parent != null && Files.exists(parent) ? parent.toRealPath().resolve(path.getFileName()) : path;
    }

    /** Runs one step for a volume at a time. */
    private Empty inTurn(String volume, Step step) throws IOException, InterruptedException {
        required(volume, "the volume's id");
        CountDownLatch done = new CountDownLatch(1);
        for (CountDownLatch other; (other = busy.putIfAbsent(volume, done)) != null; ) {
            if (!other.await(TURN_SECONDS, TimeUnit.SECONDS)) {
                throw new CsiException(GrpcStatus.ABORTED, "an earlier call for the volume " + volume + " still runs");
            }
        }
        try {
            step.run();
            return Empty.getDefaultInstance();
        } finally {
            busy.remove(volume);
            done.countDown();
        }
    }
}
