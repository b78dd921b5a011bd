package io.metroon.csi;

import com.google.protobuf.Empty;
import io.metroon.cli.console.ProductVersion;
import io.metroon.csi.wire.Abilities;
import io.metroon.csi.wire.Plugin;
import io.metroon.csi.wire.PluginInfo;
import io.metroon.csi.wire.Registered;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What the driver says about itself, to sidecars and to the kubelet. */
record Identity(String name) {
    private static final String SERVICE = "csi.v1.Identity";
    private static final String REGISTRATION = "pluginregistration.Registration";
    private static final int CONTROLLER_SERVICE = 1;
    private static final int ONLINE_EXPANSION = 1;

    static Abilities abilities(int... types) {
        Abilities.Builder all = Abilities.newBuilder();
        for (int type : types) {
            all.addCapabilitiesBuilder().getKindBuilder().setType(type);
        }
        return all.build();
    }

    void addTo(RpcServer server) {
        Abilities.Builder abilities = abilities(CONTROLLER_SERVICE).toBuilder();
        abilities.addCapabilitiesBuilder().getVolumeExpansionBuilder().setType(ONLINE_EXPANSION);
        server.constant(SERVICE, "GetPluginCapabilities", abilities.build());
        server.constant(
                SERVICE,
                "GetPluginInfo",
                PluginInfo.newBuilder()
                        .setName(name)
                        .setVendorVersion(ProductVersion.current())
                        .build());
        // Ready also while the cluster is away: a restart wouldn't help.
        server.constant(SERVICE, "Probe", Empty.getDefaultInstance());
    }

    /** Tells a kubelet where the node's socket is. The future completes if a registration fails. */
    CompletableFuture<String> addRegistrationTo(RpcServer server, Path socket, Consumer<String> log) {
        CompletableFuture<String> failure = new CompletableFuture<>();
        server.constant(
                REGISTRATION,
                "GetInfo",
                Plugin.newBuilder()
                        .setType("CSIPlugin")
                        .setName(name)
                        .setEndpoint(socket.toString())
                        .addSupportedVersions("1.0.0")
                        .build());
        server.add(REGISTRATION, "NotifyRegistrationStatus", Registered.getDefaultInstance(), status -> {
            if (status.getPluginRegistered()) {
                log.accept("registered " + name);
            } else {
                failure.complete(status.getError());
            }
            return Empty.getDefaultInstance();
        });
        return failure;
    }
}
