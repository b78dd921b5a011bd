package io.metroon.node.bootstrap;

import io.metroon.gateway.server.GatewayConfig;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.tls.NodeCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd, and the commands on this machine, how far the node's start has come. For the commands it writes to the directory {@code
 * METROON_RUN_DIR}: {@code url} and {@code ca.crt} to reach the node, {@code waiting} with a reason, and at last {@code started}. A failure
 * to do so never stops the node.
 */
final class Supervisor {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

    private final String directory;
    private final Map<String, String> written = new HashMap<>();
    private boolean notifies;

    Supervisor(Map<String, String> environment) {
        directory = environment.getOrDefault("METROON_RUN_DIR", "");
        notifies = !directory.isEmpty() && environment.containsKey("NOTIFY_SOCKET");
    }

    boolean exists() {
        return !directory.isEmpty();
    }

    void publish(NodeConfig config, @Nullable NodeCertificates certificates) {
        Address own = config.own().http();
        // A container may not resolve its own name.
        boolean local = !GatewayConfig.listening(own.host()).equals(own.host())
                && (certificates == null || certificates.hosts().contains("localhost"));
        if (certificates != null) {
            write("ca.crt", certificates.trustedByClients());
        }
        write("url", config.url((local ? new Address("localhost", own.port()) : own).toString()));
    }

    /** Names the certificate of root. Only the node's user can read its key. */
    void publishLogin(Path files) {
        write("login", files.toString());
    }

    void waiting(String reason) {
        write("waiting", reason);
    }

    void started() {
        write("started", "");
        notifySystemd();
    }

    /** Java has no datagrams over Unix sockets. */
    void notifySystemd() {
        if (notifies) {
            notifies = false;
            try {
                new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
            } catch (IOException e) {
                LOG.warn("systemd was not told of the start: {}", e.getMessage());
            }
        }
    }

    private void write(String name, String text) {
        if (!exists() || text.equals(written.put(name, text))) {
            return;
        }
        try {
            Path next = Files.writeString(
                    Files.createDirectories(Path.of(directory)).resolve("next"), text);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(next, next.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn(
                    "commands on this machine may not find the node, since METROON_RUN_DIR can't be written: {}",
                    e.toString());
        }
    }
}
