package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cluster.Hosts.Host;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Three servers with IPv4 addresses, TLS and users get this release's package in place of an earlier one. */
@Tag("full")
@Tag("package-upgrades")
@ResourceLock("hosts")
class ThreeHostsUpgradeTest {

    @Test
    void packagesInstalledOneAfterAnother_restartTheNodes_andLoseNothingAcknowledged() throws Exception {
        upgradeFrom(EarlierRelease.LEVEL_13);
    }

    @Test
    void theFirstReleaseWithAPackage_isUpgradedInTheSameWay() throws Exception {
        upgradeFrom(EarlierRelease.LEVEL_10);
    }

    private static void upgradeFrom(EarlierRelease earlier) throws Exception {
        try (Hosts hosts = new Hosts("10.91.0.")) {
            Servers servers = new Servers(
                    hosts, Servers.packageOf(earlier.checkout(), earlier.home().toString()));
            Path current = Servers.currentPackage();
            ServersLoad load = new ServersLoad(servers);
            for (Host server : servers.all()) {
                String running = "cat /run/metroon.pid; cat /usr/share/metroon/lib/metroon-*.jar | cksum";
                String before = server.run(running);
                Servers.deliver(current, server);
                server.run(servers.guide("Upgrade and uninstall", 0));
                load.awaitWritesAt(1, 2, 3);
                assertThat(server.run(running).lines())
                        .doesNotContainAnyElementsOf(before.lines().toList());
            }
            load.requireNothingLost();
            servers.awaitHealthy(3);
            servers.onEach("systemctl stop metroon");
        }
    }
}
