package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.Operation;
import io.metroon.embedded.InMemoryNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands of several steps, some of which fail. */
@Tag("full")
@Tag("cli")
class PartialFailuresTest {
    private static final String PASSWORD = "long enough";

    @TempDir
    private Path home;

    private CommandLineTester metroon;

    @BeforeEach
    void start() {
        metroon = new CommandLineTester(home);
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    private int run(String line) {
        return metroon.run(line.replace("HOME", home.toString()).split(" ", -1));
    }

    private int run(InMemoryNode node, String user, String line) {
        return metroon.runWith(
                user.isEmpty()
                        ? Map.of("METROON_ENDPOINTS", node.url())
                        : Map.of("METROON_ENDPOINTS", node.url(), "METROON_USER", user + ":" + PASSWORD),
                line.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm --json /a /no/x /no/y /b",
                "mv --json /a /no/x /no/y /b /d",
                "cp --json /a /no/x /no/y /b /d",
                "chmod --json 600 /a /no/x /no/y /b",
                "chown --json ada /a /no/x /no/y /b",
                "touch --json /a /no/x /no/y /b",
                "truncate --json -s 0 /a /no/x /no/y /b",
                "mkdir --json /d/a /no/x /no/y /d/b"
            })
    void eachRefusedArgument_isReported_andTheOthersAreDone(String line) {
        try (InMemoryNode node = InMemoryNode.start()) {
            run(node, "", "touch /a /b");
            run(node, "", "mkdir /d");

            assertThat(run(node, "", line)).isEqualTo(ExitCode.REFUSED);

            assertThat(metroon.err().lines()).hasSize(2).allMatch(error -> error.startsWith("{\"code\":\"ENOENT\""));
            assertThat(metroon.out().lines())
                    .satisfiesExactly(
                            first -> assertThat(first).contains("/a\""),
                            last -> assertThat(last).contains("/b\""));
        }
    }

    /** A tree of the user ada, and a client of the superuser. */
    private BlockingMetroonClient treeOfAda(InMemoryNode node) {
        run(node, "", "mkdir -p /t/a/deep /t/b/deep");
        run(node, "", "touch /t/a/deep/f /t/b/deep/f");
        run(node, "", "chown -R ada:ada /t");
        node.client().blocking().accounts().addUser("root", List.of(), PASSWORD);
        BlockingMetroonClient root = MetroonClient.builder()
                .endpoints(node.url())
                .user("root", PASSWORD)
                .build()
                .blocking();
        root.accounts().addUser("ada", List.of(), PASSWORD);
        return root;
    }

    @Test
    void chmod_opensATreeWhoseDirectoriesItsOwnerCannotEnter() {
        try (InMemoryNode node = InMemoryNode.start();
                BlockingMetroonClient root = treeOfAda(node)) {
            for (String closed : List.of("644", "000")) {
                assertThat(run(node, "root", "chmod -R " + closed + " /t")).isZero();

                assertThat(run(node, "ada", "chmod --json -R 755 /t"))
                        .as(metroon.err())
                        .isZero();

                assertThat(metroon.out()).hasLineCount(7);
                assertThat(root.walk("/t")).hasSize(7).allMatch(stat -> stat.mode() == 0755);
            }
        }
    }

    @Test
    void chmod_goesOnAfterADirectoryOfAnotherUser() {
        try (InMemoryNode node = InMemoryNode.start();
                BlockingMetroonClient root = treeOfAda(node)) {
            root.setAttributes("/t/a", Attributes.NONE.owner("root").mode(0700));

            assertThat(run(node, "ada", "chmod -R 750 /t")).isEqualTo(ExitCode.REFUSED);

            assertThat(metroon.err()).contains("(EPERM)", "(EACCES)").hasLineCount(2);
            assertThat(root.stat("/t/b/deep/f").mode()).isEqualTo(0750);
        }
    }

    @Test
    void aRefusedLogin_isNotRepeatedForEachArgument() {
        try (InMemoryNode node = InMemoryNode.start();
                BlockingMetroonClient root = treeOfAda(node)) {
            assertThat(run(node, "nobody", "rm -r /t/a /t/b")).isEqualTo(ExitCode.REFUSED);

            assertThat(metroon.err()).hasLineCount(1);
            assertThat(root.exists("/t/a")).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm --timeout 2 /a /b",
                "mv --timeout 2 /a /b /d",
                "cp --timeout 2 -r /a /b /d",
                "chmod --timeout 2 -R 700 /d",
                "mkdir --timeout 2 /x /y",
                "touch --timeout 2 /x /y",
                "truncate --timeout 2 -s 0 /x",
                "put --timeout 2 --append - /x",
                "import --timeout 2 HOME /in"
            })
    void aClusterThatBecomesUnavailableAfterAChange_isNotSaidToBeUnchanged(String line) {
        try (BlockingMetroonClient fs =
                MetroonClient.create(metroon.cluster().endpoints()).blocking()) {
            fs.createSymlink("/a", "none");
            fs.createSymlink("/b", "none");
            fs.createDirectory("/d");
            fs.batch(IntStream.range(0, 600)
                    .mapToObj(i -> Operation.Create.file("/d/" + i))
                    .toList());
        }
        metroon.cluster().becomeUnavailableAfter(1);

        assertThat(run(line)).as(metroon.err()).isEqualTo(ExitCode.UNKNOWN);
    }

    @Test
    void aClusterThatBecomesUnavailableAfterARefusal_isUnchanged() {
        metroon.cluster().becomeUnavailableAfter(1);

        assertThat(run("rm --timeout 2 -f /none /other")).as(metroon.err()).isEqualTo(ExitCode.UNAVAILABLE);
    }
}
