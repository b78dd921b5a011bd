package io.metroon.csi;

import static io.metroon.csi.CsiException.required;

import com.google.protobuf.Empty;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Quota;
import io.metroon.csi.KernelMounts.Mounted;
import io.metroon.csi.wire.Capability;
import io.metroon.csi.wire.NodeInfo;
import io.metroon.csi.wire.Publish;
import io.metroon.csi.wire.Stage;
import io.metroon.csi.wire.Statistics;
import io.metroon.csi.wire.VolumeAt;
import io.metroon.fuse.kernel.MountPoint.Flag;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Checks and answers the calls of the kubelet. Staging mounts a volume once on this worker, and publishing binds that mount for a pod. */
final class NodeService {
    private static final String SERVICE = "csi.v1.Node";
    private static final int STAGE_UNSTAGE_VOLUME = 1;
    private static final int GET_VOLUME_STATS = 2;
    private static final int SINGLE_NODE_MULTI_WRITER = 5;
    private static final int VOLUME_MOUNT_GROUP = 6;
    private static final int TURN_SECONDS = 5;

    private final Clients clients;
    private final Layout layout;
    private final Mounts mounts;
    private final Map<Path, CountDownLatch> busy = new ConcurrentHashMap<>();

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
                Identity.abilities(
                        STAGE_UNSTAGE_VOLUME, GET_VOLUME_STATS, SINGLE_NODE_MULTI_WRITER, VOLUME_MOUNT_GROUP));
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
        Capability capability = request.getVolumeCapability();
        // With this mode all workers stage the volume, and the one that publishes it for writing is the writer.
        boolean reads = Access.mode(capability.getAccessMode().getMode(), request.getVolumeContextMap())
                == Capability.Mode.MULTI_NODE_SINGLE_WRITER;
        Mounts.Wanted wanted = wanted(
                request.getVolumeId(),
                request.getStagingTargetPath(),
                capability,
                request.getVolumeContextMap(),
                reads);
        return inTurn(wanted.directory(), () -> mounts.stage(wanted));
    }

    private Mounts.Wanted wanted(
            String id, String staging, Capability capability, Map<String, String> context, boolean onlyReads)
            throws IOException {
        Path directory = place(staging, "the staging path");
        List<String> options = MountOptions.of(capability);
        Access access = onlyReads || new MountOptions(options).flags.contains(Flag.RO)
                ? Access.READER
                : Access.of(capability.getAccessMode().getMode(), context);
        return new Mounts.Wanted(
                layout.data(required(id, "the volume's id")), Layout.isStatic(id), directory, options, access);
    }

    Empty unstage(VolumeAt request) throws IOException, InterruptedException {
        String id = required(request.getVolumeId(), "the volume's id");
        Path staging = place(request.getPath(), "the staging path");
        return inTurn(staging, () -> mounts.unstage(() -> layout.data(id), staging));
    }

    Empty publish(Publish request) throws IOException, InterruptedException {
        String id = required(request.getVolumeId(), "the volume's id");
        Path target = place(request.getTargetPath(), "the target path");
        Capability capability = request.getVolumeCapability();
        Set<Flag> flags = new MountOptions(MountOptions.of(capability)).flags;
        String group = capability.getMount().getVolumeMountGroup();
        if (!group.matches("[0-9]{0,10}")) {
            throw CsiException.invalid("the group must be a number, not " + group);
        }
        if (request.getStagingTargetPath().isEmpty()) {
            throw new CsiException(GrpcStatus.FAILED_PRECONDITION, "the staging path is missing");
        }
        Mounts.Wanted wanted = wanted(
                id, request.getStagingTargetPath(), capability, request.getVolumeContextMap(), request.getReadonly());
        if (wanted.access() == Access.READER) {
            flags.add(Flag.RO);
        }
        boolean onePod = capability.getAccessMode().getMode() == Capability.Mode.SINGLE_NODE_SINGLE_WRITER;
        return inTurn(target, () -> {
            if (!group.isEmpty()
                    && !flags.contains(Flag.RO)
                    && KernelMounts.at(target).isEmpty()) {
                giveToGroup(wanted, group, onePod);
            }
            inTurn(wanted.directory(), () -> bind(wanted, target, flags, onePod));
        });
    }

    /** May take minutes, so the volume's other pods can come and go meanwhile. */
    private void giveToGroup(Mounts.Wanted wanted, String group, boolean onePod)
            throws IOException, InterruptedException {
        List<ServedMount> staged = new ArrayList<>();
        inTurn(wanted.directory(), () -> {
            staged.add(mounts.stage(wanted));
            requireRoomForPod(wanted, onePod);
        });
        staged.get(0).giveToGroup(group, !wanted.isStatic());
    }

    private void bind(Mounts.Wanted wanted, Path target, Set<Flag> flags, boolean onePod)
            throws IOException, InterruptedException {
        // A kubelet doesn't stage again when a mount has died, and not always after a reboot.
        // The pod must not get the local directory.
        ServedMount mount = mounts.stage(wanted);
        Mounted staged = KernelMounts.at(wanted.directory()).orElseThrow();
        Optional<Mounted> present = KernelMounts.at(target);
        // Release 0.2.0 gave all pods the flags of the first.
        boolean hasOtherFlags = mount.staging.access() != Access.UNKNOWN
                && present.filter(bound -> !bound.flags().equals(flags)).isPresent();
        if (present.isPresent() && (hasOtherFlags || !present.get().shows(wanted.path()))) {
            throw new CsiException(
                    GrpcStatus.ALREADY_EXISTS,
                    target + " has " + present.get().source()
                            + (present.get().flags().contains(Flag.RO) ? ", read-only" : ", writable")
                            + ", with the flags " + present.get().flags());
        }
        if (present.filter(bound ->
                        bound.device().equals(staged.device()) && bound.flags().equals(flags))
                .isEmpty()) {
            requireRoomForPod(wanted, onePod && present.isEmpty());
            KernelMounts.detach(target);
            KernelMounts.bind(wanted.directory(), Files.createDirectories(target), flags);
        }
    }

    private static void requireRoomForPod(Mounts.Wanted wanted, boolean onePod) throws IOException {
        if (onePod && KernelMounts.places(KernelMounts.at(wanted.directory()).orElseThrow()) > 1) {
            throw new CsiException(
                    GrpcStatus.FAILED_PRECONDITION, wanted.path() + " is ReadWriteOncePod, and another pod has it");
        }
    }

    Empty unpublish(VolumeAt request) throws IOException, InterruptedException {
        required(request.getVolumeId(), "the volume's id");
        Path target = place(request.getPath(), "the target path");
        return inTurn(target, () -> {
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
        BlockingMetroonClient client = clients.own(path).blocking();
        Quota.Standing standing = client.quotas().usage(new Quota.Directory(path));
        long bytes = standing.quota()
                .bytes()
                .orElseGet(() -> standing.bytes() + client.usage().freeBytes());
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

    /** Runs one step for a directory at a time. */
    private Empty inTurn(Path directory, Step step) throws IOException, InterruptedException {

        CountDownLatch done = new CountDownLatch(1);
        for (CountDownLatch other; (other = busy.putIfAbsent(directory, done)) != null; ) {
            if (!other.await(TURN_SECONDS, TimeUnit.SECONDS)) {
                throw new CsiException(GrpcStatus.ABORTED, "an earlier call for " + directory + " still runs");
            }
        }
        try {
            step.run();
            return Empty.getDefaultInstance();
        } finally {
            busy.remove(directory);
            done.countDown();
        }
    }
}
