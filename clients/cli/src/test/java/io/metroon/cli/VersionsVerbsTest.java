package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Versions;
import io.metroon.embedded.InMemoryNode;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of versions and snapshots that take several requests, or a time. */
@Tag("full")
@Tag("cli")
class VersionsVerbsTest {
    @AutoClose
    private final InMemoryNode node = InMemoryNode.start();

    @AutoClose
    private final Relay relay = new Relay(node.url());

    @AutoClose
    private CommandLineTester metroon;

    private final BlockingMetroonClient fs = node.client().blocking();

    @BeforeEach
    void start(@TempDir Path home) throws IOException {
        metroon = new CommandLineTester(home);
        fs.createDirectory("/d");
        fs.versions().set(MetroonPath.of("/d"), Versions.Settings.of(Versions.State.ENABLED));
    }

    private int run(String line) {
        return metroon.runWith(Map.of("METROON_ENDPOINTS", relay.url()), line.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "versions purge /d --before 0s, cursor=, removed",
        "versions suspend /d, GET /v1/versioning, are changed",
        "snapshot create /d --hold, PATCH /v1/snapshots, is not held"
    })
    void aClusterThatBecomesUnavailableAfterAChange_isNotSaidToBeUnchanged(String line, String refused, String said) {
        for (int first = 0; first < 1_500; first += 500) {
            fs.batch(IntStream.range(first, first + 500)
                    .mapToObj(number -> Operation.Create.file("/d/" + number))
                    .toList());
        }
        fs.entries("/d").forEach(entry -> fs.delete(entry.stat().path()));
        relay.refuses =
                request -> Optional.of(new Relay.Refusal(503, "EAGAIN")).filter(any -> request.contains(refused));

        assertThat(run(line + " --timeout 1")).as(metroon.err()).isEqualTo(ExitCode.UNKNOWN);
        assertThat(metroon.err()).contains(said);
    }

    @Test
    void anotherTimeForLocks_keepsTheirMode() {
        MetroonPath directory = MetroonPath.of("/d");
        assertThat(run("versions on /d --lock 30d --governance")).isZero();

        assertThat(run("versions on /d --lock 90d")).isZero();
        assertThat(fs.versions().status(directory).lockMode()).contains(Versions.LockMode.GOVERNANCE);

        assertThat(run("versions on /d --lock 90d --compliance")).isZero();
        assertThat(fs.versions().status(directory).lockMode()).contains(Versions.LockMode.COMPLIANCE);
    }

    @Test
    void aScheduleThatIsSetAgain_keepsItsLock() {
        MetroonPath directory = MetroonPath.of("/d");
        assertThat(run("snapshot schedule /d daily --every 1d --keep 7 --lock 14d"))
                .isZero();

        assertThat(run("snapshot schedule /d daily --every 1d --keep 14")).isZero();
        assertThat(fs.snapshots().schedules(directory).getFirst().lock()).hasDays(14);

        assertThat(run("snapshot schedule /d daily --every 1d --keep 14 --lock 0s"))
                .isZero();
        assertThat(fs.snapshots().schedules(directory).getFirst().lock()).isZero();
    }

    @Test
    void aPurgeOfAll_doesNotDependOnTheClockOfTheClient() {
        fs.putContent("/d/f", "secret");
        fs.delete("/d/f");
        List<String> requests = new CopyOnWriteArrayList<>();
        relay.refuses = request -> {
            requests.add(request);
            return Optional.empty();
        };

        assertThat(run("versions purge /d/f --before 0s")).isZero();

        assertThat(requests).anyMatch(request -> request.contains("before=2200-"));
        assertThat(fs.versions().list(MetroonPath.of("/d/f"))).isEmpty();
    }
}
