package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cluster.Hosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;

/** The client writes small and large files through each of three servers, up to four a second ({@code hosts/load.py}). */
final class ServersLoad {
    private static final int WRITES = 4;

    private final Servers servers;
    private final String names;
    private final Program.Started writing;

    /** Returns when each server has acknowledged writes. */
    ServersLoad(Servers servers) throws IOException, InterruptedException {
        this.servers = servers;
        names = servers.all().stream().map(Host::name).collect(Collectors.joining(" "));
        servers.client().run("rm -f stop; : >acknowledged");
        writing = servers.client().begin("load.py write " + names);
        awaitWritesAt(1, 2, 3);
    }

    /** Waits until each of these servers has acknowledged some more writes. */
    void awaitWritesAt(int... numbers) throws IOException {
        int before = acknowledged().size();
        for (int number : numbers) {
            Host server = servers.server(number);
            Servers.await()
                    .untilAsserted(() -> assertThat(
                                    acknowledged().stream().skip(before).filter(name -> name.startsWith(server.name())))
                            .as("writes at %s, which logged:%n%s", server.name(), Servers.journal(server))
                            .hasSizeGreaterThanOrEqualTo(WRITES));
        }
    }

    private List<String> acknowledged() throws IOException {
        return Files.readAllLines(servers.client().home().resolve("acknowledged"));
    }

    /** Ends the writes, and reads each acknowledged file at each server. */
    void requireNothingLost() throws IOException, InterruptedException {
        awaitWritesAt(1, 2, 3);
        servers.client().run("touch stop");
        servers.client().ended(writing);
        servers.client().run("load.py check " + names);
        Report.line(
                "three hosts: %d acknowledged files read back at each",
                acknowledged().size());
    }
}
