package io.metroon.csi;

import static io.metroon.csi.CsiException.required;

import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import io.metroon.csi.Layout.SnapshotId;
import io.metroon.csi.wire.Capability;
import io.metroon.csi.wire.CreateSnapshot;
import io.metroon.csi.wire.CreateVolume;
import io.metroon.csi.wire.Expand;
import io.metroon.csi.wire.Expanded;
import io.metroon.csi.wire.Id;
import io.metroon.csi.wire.Range;
import io.metroon.csi.wire.SnapshotCreated;
import io.metroon.csi.wire.Source;
import io.metroon.csi.wire.Validate;
import io.metroon.csi.wire.Validated;
import io.metroon.csi.wire.VolumeCreated;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks and answers the calls of the sidecars. Its server must run one at a time, so that a call never overtakes one that was given up. */
record ControllerService(Clients clients, Layout layout) {
    private static final String SERVICE = "csi.v1.Controller";
    private static final int CREATE_DELETE_VOLUME = 1;
    private static final int CREATE_DELETE_SNAPSHOT = 5;
    private static final int CLONE_VOLUME = 7;
    private static final int EXPAND_VOLUME = 9;
    private static final int SINGLE_NODE_MULTI_WRITER = 13;
    private static final long BYTES_MAX = (1L << 53) - 1;

    void addTo(RpcServer server) {
        server.constant(
                SERVICE,
                "ControllerGetCapabilities",
                Identity.abilities(
                        CREATE_DELETE_VOLUME,
                        CREATE_DELETE_SNAPSHOT,
                        CLONE_VOLUME,
                        EXPAND_VOLUME,
                        SINGLE_NODE_MULTI_WRITER));
        server.add(SERVICE, "CreateVolume", CreateVolume.getDefaultInstance(), this::create);
        server.add(SERVICE, "DeleteVolume", Id.getDefaultInstance(), this::delete);
        server.add(SERVICE, "ControllerExpandVolume", Expand.getDefaultInstance(), this::expand);
        server.add(SERVICE, "ValidateVolumeCapabilities", Validate.getDefaultInstance(), this::validate);
        server.add(SERVICE, "CreateSnapshot", CreateSnapshot.getDefaultInstance(), this::createSnapshot);
        server.add(SERVICE, "DeleteSnapshot", Id.getDefaultInstance(), this::deleteSnapshot);
    }

    private Volumes volumes() {
        return new Volumes(clients.own(layout.root()).blocking(), layout);
    }

    VolumeCreated create(CreateVolume request) {
        String id = Layout.idOf(required(request.getName(), "the name"));
        some(request.getVolumeCapabilitiesList()).forEach(MountOptions::of);
        Range range = checked(request.getCapacityRange());
        ClassParameters parameters = ClassParameters.of(request.getParametersMap());
        Optional<String> source = source(request.getVolumeContentSource());
        VolumeCreated.Volume.Builder volume = VolumeCreated.Volume.newBuilder()
                .setVolumeId(id)
                .setCapacityBytes(volumes().create(id, range, parameters, source));
        Set<Access> modes = request.getVolumeCapabilitiesList().stream()
                .map(capability -> Access.of(capability.getAccessMode().getMode(), Map.of()))
                .collect(Collectors.toSet());
        if (modes.size() > 1) {
            volume.putVolumeContext(
                    modes.contains(Access.SHARED_WRITER) ? Access.MANY_WRITERS : Access.ONE_WRITER, "true");
        }
        if (source.isPresent()) {
            volume.setContentSource(request.getVolumeContentSource());
        }
        return VolumeCreated.newBuilder().setVolume(volume).build();
    }

    private Optional<String> source(Source source) {
        if (source.hasSnapshot()) {
            String id = required(source.getSnapshot().getId(), "the id of the source");
            return Optional.of(SnapshotId.parse(id)
                    .orElseThrow(() -> new CsiException(GrpcStatus.NOT_FOUND, "there is no snapshot " + id))
                    .toString());
        }
        return source.hasVolume()
                ? Optional.of(layout.home(required(source.getVolume().getId(), "the id of the source"))
                        .name()
                        .toString())
                : Optional.empty();
    }

    Empty delete(Id request) {
        String id = required(request.getId(), "the volume's id");
        // An id that no volume can have counts as deleted.
        if (Layout.isId(id) || Layout.isStatic(id)) {
            volumes().delete(id);
        }
        return Empty.getDefaultInstance();
    }

    Expanded expand(Expand request) {
        String id = required(request.getVolumeId(), "the volume's id");
        Range range = checked(request.getCapacityRange());
        if (range.getRequiredBytes() == 0 && range.getLimitBytes() == 0) {
            throw CsiException.invalid("the capacity is missing");
        }
        return Expanded.newBuilder()
                .setCapacityBytes(volumes().expand(id, range))
                .build();
    }

    Validated validate(Validate request) {
        String id = required(request.getVolumeId(), "the volume's id");
        List<Capability> capabilities = some(request.getVolumeCapabilitiesList());
        clients.own(layout.data(id)).blocking().stat(layout.data(id));
        try {
            capabilities.forEach(MountOptions::of);
        } catch (CsiException unsupported) {
            return Validated.newBuilder()
                    .setMessage(String.valueOf(unsupported.getMessage()))
                    .build();
        }
        return Validated.newBuilder()
                .setConfirmed(Validated.Confirmed.newBuilder().addAllVolumeCapabilities(capabilities))
                .build();
    }

    SnapshotCreated createSnapshot(CreateSnapshot request) {
        SnapshotId id = new SnapshotId(
                required(request.getSourceVolumeId(), "the volume's id"),
                Layout.idOf(required(request.getName(), "the name")));
        ClassParameters.requireKnown(request.getParametersMap(), List.of());
        Instant taken = volumes().createSnapshot(id);
        return SnapshotCreated.newBuilder()
                .setSnapshot(SnapshotCreated.Snapshot.newBuilder()
                        .setSnapshotId(id.toString())
                        .setSourceVolumeId(id.volume())
                        .setSizeBytes(volumes().capacity(id.toString()))
                        .setCreationTime(Timestamp.newBuilder()
                                .setSeconds(taken.getEpochSecond())
                                .setNanos(taken.getNano()))
                        .setReadyToUse(true))
                .build();
    }

    Empty deleteSnapshot(Id request) {
        SnapshotId.parse(required(request.getId(), "the snapshot's id")).ifPresent(volumes()::deleteSnapshot);
        return Empty.getDefaultInstance();
    }

    private static List<Capability> some(List<Capability> capabilities) {
        if (capabilities.isEmpty()) {
            throw CsiException.invalid("the volume capabilities are missing");
        }
        return capabilities;
    }

    private static Range checked(Range range) {
        long least = range.getRequiredBytes();
        long most = range.getLimitBytes();
        if (least < 0 || (most != 0 && most < least)) {
            throw CsiException.invalid("the capacity can't be from " + least + " to " + most + " bytes");
        }
        if (least > BYTES_MAX) {
            throw new CsiException(GrpcStatus.OUT_OF_RANGE, "a volume must be smaller than 8 PiB");
        }
        return range;
    }
}
