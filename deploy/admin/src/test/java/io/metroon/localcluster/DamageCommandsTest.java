package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.cli.Main;
import io.metroon.cli.console.Terminal;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.content.Hashes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes in this process have lost chunks of a file, a snapshot, the trash and a deleted file. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DamageCommandsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int BYTES = 1_100_000;
    private static final String LIVE = "/live/a+b c";
    private static final String[] LOST = {
        LIVE, "/live/link", "/d/.snapshot/monday/sub/old", "/deleted/sub/f (in the trash, id "
    };

    private Path temporary;
    private Machines machines;
    private BlockingMetroonClient fs;

    @BeforeAll
    void loseChunks(@TempDir Path directory) throws Exception {
        temporary = directory;
        machines = new Machines(directory, 3);
        for (int node = 1; node <= 3; node++) {
            machines.firstStart(node).init();
        }
        machines.start(1, 2, 3);
        fs = machines.client(1).blocking();
        List<Path> doomed = new ArrayList<>();
        for (String path : List.of(LIVE, "/d/sub/old", "/deleted/sub/f", "/live/unlinked")) {
            doomed.addAll(put(path));
        }
        put("/good/f");
        fs.link(LIVE, "/live/link");
        assertThat(run("snapshot", "create", "/d", "monday")).startsWith("0 ");
        fs.delete("/d/sub/old", false);
        fs.delete("/live/unlinked", false);
        fs.delete("/deleted", true);
        assertThat(run("fsck")).startsWith("0 Result: sound");
        assertThat(run("backup", file("whole"))).startsWith("0 Backup");
        for (Path copy : doomed) {
            Files.delete(copy);
        }
    }

    @AfterAll
    void stop() {
        fs.close();
        machines.close();
    }

    /** JuiceFS 949 and 6451: lost blocks without the path of their file, and those of deleted files. */
    @Test
    void fsck_namesEveryPath_andCountsChunksWithoutOne() {
        assertThat(run("fsck"))
                .startsWith("1 ")
                .contains(LOST)
                .contains("1 lost chunks have no path", "Files: 4 lost")
                .doesNotContain("/good");
        assertThat(run("fsck", "--json", LIVE))
                .contains("{\"path\":\"/live/a+b c\",\"state\":\"lost\",\"bytes\":1100000}", "\"result\":\"lost\"");
    }

    /** JuiceFS 6441: with a path, fsck did not look at the content. */
    @Test
    void aPath_isAlsoFoundInSnapshotsAboveIt_andInTheTrash() {
        for (String path : List.of("/d", "/d/sub/old", "/d/.snapshot", "/d/.snapshot/monday/sub", "/deleted/sub")) {
            assertThat(run("fsck", path)).as(path).startsWith("1 ").contains("Files: 1 lost");
        }
        assertThat(run("fsck", "/good", "--read")).startsWith("0 Result: sound");
        assertThat(run("fsck", "/never")).startsWith("1 ").contains("ENOENT");
    }

    @Test
    void aFlippedBitAtAnotherNode_isFoundByReading_andRepaired() throws IOException {
        Path copy = put("/rotten/f").get(1);
        byte[] bytes = Files.readAllBytes(copy);
        bytes[BYTES] ^= 1;

        // If both the upload and the repair have brought the chunk, the later one replaces the damaged file.
        await().atMost(TIMEOUT).untilAsserted(() -> {
            Files.write(copy, bytes);
            assertThat(run("fsck", "--read", "/rotten"))
                    .startsWith("5 degraded")
                    .contains("/rotten/f");
        });
        await().atMost(TIMEOUT).until(() -> run("fsck", "--read", "/rotten").startsWith("0 "));
    }

    @Test
    void whileANodeIsDown_nothingIsLostOrSound() throws Exception {
        machines.stop(3);
        try {
            assertThat(run("fsck")).startsWith("3 ").contains("node 3 did not answer", "0 lost, 4 unknown");
            assertThat(run("fsck", "/good")).startsWith("3 ").contains("Result: unknown");
            assertThat(run("backup", file("unknown"))).startsWith("3 ");
        } finally {
            machines.start(3);
            await().atMost(TIMEOUT).until(() -> run("fsck", "/good").startsWith("0 "));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/content/live/link, EIO",
        "/v1/content/live/link?stat=true&length=1000000, EIO",
        "/dav/live/link, ''",
        "/webhdfs/v1/live/link?op=OPEN, RemoteException"
    })
    void aRead_gets500WithTheChunk(String target, String form) throws Exception {
        HttpResponse<String> response = HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create(machines.url(2) + target))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());

        assertThat(response.body()).contains(form, hash(LIVE));
        assertThat(response.statusCode()).isEqualTo(500);
    }

    /** restic 3166: a restore with missing data exited with 0. */
    @Test
    void aBackup_takesTheRest_andIsRestoredOnlyOnPurpose() throws Exception {
        assertThat(run("backup", file("rest"))).startsWith("1 Incomplete").contains(LOST);
        assertThat(run("verify", file("rest")))
                .startsWith("1 ")
                .contains("is incomplete")
                .contains(LOST);

        try (Machines other = new Machines(temporary.resolve("other"), 1)) {
            String config = other.config(1).toString();
            assertThat(run("restore", file("rest"), "--config", config))
                    .startsWith("1 ")
                    .contains(LOST);
            assertThat(run("restore", file("rest"), "--config", config, "--incomplete"))
                    .startsWith("0 ")
                    .contains("files of 4 chunks");
            other.start(1);
            try (MetroonClient restored = other.client(1)) {
                assertThat(restored.blocking().getContent("/good/f")).isEqualTo(bytes("/good/f"));
            }
        }
    }

    @Test
    void anIncompleteBackup_replacesNoOther_andNoClientGetsOneUnasked() {
        assertThat(run("backup", "--force", "--json", file("whole")))
                .startsWith("1 ")
                .contains("whole.incomplete-", "\"lostChunks\":4");
        assertThat(run("verify", file("whole"))).startsWith("0 ");
        assertThatThrownBy(() -> fs.backup(OutputStream.nullOutputStream())).hasMessageContaining("broke off");
    }

    private static byte[] bytes(String path) {
        byte[] bytes = new byte[BYTES];
        new Random(path.hashCode()).nextBytes(bytes);
        return bytes;
    }

    private static String hash(String path) {
        return HexFormat.of().formatHex(Hashes.of(bytes(path)));
    }

    /** Returns the file of its chunk at each node. */
    private List<Path> put(String path) {
        fs.createDirectories(MetroonPath.of(path).parent());
        fs.putContent(path, bytes(path));
        String hash = hash(path);
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> await().atMost(TIMEOUT)
                        .until(() -> copy(node, hash), Optional::isPresent)
                        .orElseThrow())
                .toList();
    }

    private Optional<Path> copy(int node, String hash) throws IOException {
        try (Stream<Path> files =
                Files.list(machines.data(node).resolve("content").resolve(hash.substring(0, 2)))) {
            return files.filter(file -> file.toString().contains(hash)).findFirst();
        }
    }

    private String file(String name) {
        return temporary.resolve(name).toString();
    }

    /** The exit code, standard output and standard error. */
    private String run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                false,
                false,
                Map.of("METROON_ENDPOINTS", machines.url(1)),
                temporary);
        int code = Main.run(terminal, arguments);
        return code + " " + out.toString(StandardCharsets.UTF_8) + err.toString(StandardCharsets.UTF_8);
    }
}
