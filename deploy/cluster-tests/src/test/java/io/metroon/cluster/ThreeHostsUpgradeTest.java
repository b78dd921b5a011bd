package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cluster.Hosts.Host;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three servers with IPv4 addresses, TLS and users get this release's package in place of an earlier one. */
@Tag("full")
@Tag("long")
class ThreeHostsUpgradeTest {
    /** A commit that has packages. {@link UpgradeTest} begins before that. */
    private static final String EARLIER = "277a8896258327c541938ad4ea7ed903e6a43926";

    @Test
    void packagesInstalledOneAfterAnother_restartTheNodes_andLoseNothingAcknowledged() throws Exception {
        Program.require("git", "mvn");
        try (Hosts hosts = new Hosts("10.91.0.");
                Program admin = new Program("earlier")) {
            Servers servers =
                    new Servers(hosts, Servers.packageOf(new EarlierRelease(admin, EARLIER).checkout()), false);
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
