package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Octets;
import io.metroon.embedded.InMemoryNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code quota}, and what {@code du} and {@code find} get from the server. */
class QuotaCommandsTest {
    @TempDir
    private Path home;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient fs = node.client().blocking();
    private CommandLineTester metroon;

    @BeforeEach
    void start() {
        metroon = new CommandLineTester(home);
        fs.createDirectories("/p/sub");
        fs.putContent("/p/sub/a.txt", new byte[2048]);
        fs.putContent("/p/b.log", new byte[1]);
    }

    @AfterEach
    void stop() {
        metroon.close();
        node.close();
    }

    private int run(String... args) {
        return metroon.runWith(Map.of("METROON_ENDPOINTS", node.url()), args);
    }

    private String done(String... args) {
        assertThat(run(args)).as(metroon.out() + metroon.err()).isEqualTo(ExitCode.DONE);
        return metroon.out();
    }

    private String refusal(String... args) {
        assertThat(run(args)).isNotEqualTo(ExitCode.DONE);
        return metroon.err();
    }

    @Test
    @Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
    void anImportThatFillsAQuota_endsWithThatCause_andCanBeContinued() throws IOException {
        Path source = Files.createDirectory(home.resolve("source"));
        for (int i = 0; i < 2_000; i++) {
            Files.createFile(source.resolve("f" + i));
        }
        done("quota", "set", "/p", "--files", "150");

        assertThat(refusal("import", source.toString(), "/p/in")).contains("EDQUOT");

        done("quota", "set", "/p", "--files", "3000");
        assertThat(done("import", source.toString(), "/p/in")).contains("2,001 entries");
    }

    @Test
    void aQuota_isSetListedEnforcedAndRemoved() {
        done("quota", "set", "/p", "--files", "3");
        done("quota", "set", "/p", "--bytes", "1M");
        done("quota", "set", "--group-name", "root", "--files", "99");

        assertThat(done("quota", "list"))
                .containsPattern("(?m)^directory +3 +3 +2.0K +1.0M /p$")
                .containsPattern("(?m)^group +4 +99 +2.0K +- root$");
        assertThat(refusal("touch", "/p/sub/more")).contains("/p: the quota of this directory allows 3 entries");
        done("quota", "remove", "/p");
        done("touch", "/p/sub/more");
        assertThat(done("quota", "list", "--owners", "--json").lines())
                .containsExactly(
                        "{\"user\":\"root\",\"entries\":5,\"bytes\":2049,\"exact\":true}",
                        "{\"group\":\"root\",\"entries\":5,\"bytes\":2049,\"exact\":true,\"entriesMax\":99}");
    }

    @Test
    void aQuotaWithoutOneSubjectOrWithoutALimit_isAUsageError() {
        assertThat(refusal("quota", "set", "--files", "1")).contains("give one of PATH");
        assertThat(refusal("quota", "set", "/p", "--user-name", "ada", "--files", "1"))
                .contains("give one of PATH");
        assertThat(refusal("quota", "set", "/p")).contains("give --files");
        assertThat(refusal("quota", "set", "/p/b.log", "--files", "1")).contains("not a directory");
    }

    @Test
    void du_givesTheSameFromSumsAsFromAWalkOfASnapshot() {
        done("ln", "-s", "b.log", "/p/link");
        done("snapshot", "create", "/p", "s");

        assertThat(done("du", "/p"))
                .isEqualToNormalizingNewlines("2048\t2\t/p/sub\n2049\t5\t/p\n")
                .isEqualTo(done("du", "/p/.snapshot/s").replace("/.snapshot/s", ""));
    }

    @Test
    void find_selectsByOwnerAgeAndAttribute() {
        fs.setAttributes(
                "/p/b.log",
                Attributes.NONE.owner("ada").group("dev").mtime(Instant.EPOCH).xattr("user.x", Octets.of("1")));

        for (String[] condition : new String[][] {
            {"-user", "ada"}, {"-group", "dev"}, {"--older", "30d"}, {"--xattr", "user.x"}, {"-size", "1"}
        }) {
            assertThat(done("find", "/", condition[0], condition[1]).lines()).containsExactly("/p/b.log");
        }
        assertThat(done("find", "/p", "--newer", "1h", "-type", "f").lines()).containsExactly("/p/sub/a.txt");
    }

    @Test
    @Tag("full")
    void aRecursiveCopy_takesFewLogEntriesForManyFiles() {
        for (int i = 0; i < 100; i++) {
            fs.createFile("/p/sub/" + i);
        }
        long before = fs.pin();

        done("cp", "-r", "/p", "/q");

        assertThat(fs.pin() - before).isLessThan(10);
        assertThat(done("du", "-s", "/q")).startsWith("2049\t104\t");
    }
}
