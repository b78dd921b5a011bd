package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.cluster.Hosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Three servers and a client. The commands that install them are read from {@code docs/operations/install.md}. */
final class Servers {
    /** A request of root, from the client. */
    static final String CURL =
            "curl -sS --fail-with-body --max-time 30 --cacert ca.crt --oauth2-bearer \"$(cat token)\" ";

    private static final String INSTALL = "Install on Debian";

    private final Hosts hosts;
    private final Path deb;

    private final Host client;
    private final List<Host> servers = new ArrayList<>();
    private String password = "";

    /** Installs a cluster from a package. */
    Servers(Hosts hosts, Path deb) throws IOException, InterruptedException {
        this.hosts = hosts;
        this.deb = deb;
        client = hosts.add("files.example.org");
        for (int number = 1; number <= 3; number++) {
            servers.add(withPackage(number));
        }
        server(1).run(guide(INSTALL, 1));
        onEach(guide(INSTALL, 2));
        trust();
        String added = server(1).run(guide(INSTALL, 3)).strip();
        password = added.substring(added.lastIndexOf(' ') + 1);
        String use = guide(INSTALL, 4);
        server(2).run(use);
        for (Host server : servers) {
            Files.write(
                    server.home().resolve(".profile"),
                    use.lines().filter(line -> line.startsWith("export ")).toList());
        }
        server(1).run("metroon token create >token; scp -r token root@" + client.name() + ":token");
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300));
    }

    /** Makes the package of the build under test. */
    static Path currentPackage() throws IOException, InterruptedException {
        return packageOf(
                DocumentsTest.CHECKOUT,
                DocumentsTest.CHECKOUT
                        .resolve("deploy/distribution/target/metroon")
                        .toString());
    }

    /** Runs the {@code deb.sh} of a checkout. */
    static Path packageOf(Path checkout, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(checkout.resolve("deploy/distribution/deb.sh").toString()));
        command.addAll(List.of(arguments));
        try (Program build = new Program("package")) {
            String said = build.ended(build.start(Map.of("LC_ALL", "C.UTF-8"), command.toArray(String[]::new)), 10);
            return Path.of(said.replaceFirst("(?s).*'(/[^']*\\.deb)'.*", "$1"));
        }
    }

    /** A block of commands in a section of the guide, counted from 0, with the password of root. */
    String guide(String heading, int block) throws IOException {
        return Document.section("docs/operations/install.md", heading, "sh")
                .get(block)
                .replace("PASSWORD", password);
    }

    /** Starts the host for a node, and installs the package. */
    Host withPackage(int number) throws IOException, InterruptedException {
        Host host = hosts.add("files-" + number + ".example.org");
        deliver(deb, host);
        host.run(guide(INSTALL, 0) + "echo 'METROON_JAVA_OPTS=" + Launcher.NODE_OPTIONS + "' >>/etc/default/metroon");

        return host;
    }

    /** Also brings the lists for the class data archives, which each installation would otherwise make anew. */
    static void deliver(Path deb, Host host) throws IOException, InterruptedException {
        for (String list : List.of("cli.classes", "node.classes")) {
            Files.copy(Launcher.home().resolve(list), host.home().resolve(list), StandardCopyOption.REPLACE_EXISTING);
        }
        host.run("install -D -m 644 -t /usr/share/metroon *.classes");
        Files.copy(deb, host.home().resolve("metroon_next_all.deb"), StandardCopyOption.REPLACE_EXISTING);
    }

    Host server(int number) {
        return servers.get(number - 1);
    }

    List<Host> all() {
        return servers;
    }

    Host client() {
        return client;
    }

    String password() {
        return password;
    }

    /** Runs commands on all three servers at the same time. */
    void onEach(String commands) throws IOException, InterruptedException {
        List<Program.Started> started = new ArrayList<>();
        for (Host server : servers) {
            started.add(server.begin(commands));
        }
        for (int each = 0; each < started.size(); each++) {
            servers.get(each).ended(started.get(each));
        }
    }

    /** Gives the client the authority of a new cluster, and waits until the nodes are ready. */
    void trust() throws IOException, InterruptedException {
        server(1).run("scp -r /etc/metroon/ca.crt root@" + client.name() + ":ca.crt");
        servers.forEach(this::awaitReady);
    }

    static String url(Host server) {
        return "https://" + server.name() + ":8420";
    }

    /** What the node of a server has logged. */
    static String journal(Host server) throws IOException {
        Path journal = server.home().resolve("journal");
        return Files.exists(journal) ? Files.readString(journal) : "";
    }

    void awaitReady(Host server) {
        await().untilAsserted(() -> assertThat(
                        client.run("curl -sS -i -m 10 --cacert ca.crt " + url(server) + "/health/ready || true"))
                .as("%s", journal(server))
                .startsWith("HTTP/2 200"));
    }

    /** Waits until the cluster has so many members, and each is a ready voter with all content and without an alarm. */
    void awaitHealthy(int members) {
        await().untilAsserted(() -> {
            JsonNode cluster = new JsonMapper().readTree(client.run(CURL + url(server(1)) + "/v1/cluster"));
            assertThat(cluster.path("nodes"))
                    .hasSize(members)
                    .allMatch(node -> node.path("ready").asBoolean()
                            && node.path("member").asText().equals("voter")
                            && node.path("contentLacking").asInt(-1) == 0
                            && node.path("alarms").isEmpty());
        });
    }

    /** Kills a node, and empties its disk. */
    static void lose(Host server) throws IOException, InterruptedException {
        server.run("systemctl kill -s KILL metroon; find /var/lib/metroon -mindepth 1 -delete");
    }
}
