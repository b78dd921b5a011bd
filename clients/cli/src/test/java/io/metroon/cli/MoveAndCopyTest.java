package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.embedded.InMemoryNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The targets that {@code mv}, {@code cp} and {@code put} refuse, as the GNU tools do. */
@Tag("full")
@Tag("cli")
class MoveAndCopyTest {
    @TempDir
    private Path home;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient fs = node.client().blocking();
    private CommandLineTester metroon;

    @BeforeEach
    void start() {
        metroon = new CommandLineTester(home);
        fs.createDirectory("/all");
        fs.createDirectory("/jan");
        fs.createDirectory("/feb");
        fs.putContent("/jan/r", "jan");
        fs.putContent("/feb/r", "feb");
    }

    @AfterEach
    void stop() {
        metroon.close();
        node.close();
    }

    private int run(String line) {
        return metroon.runWith(Map.of("METROON_ENDPOINTS", node.url()), line.split(" ", -1));
    }

    private void done(String line) {
        assertThat(run(line)).as(metroon.err()).isEqualTo(ExitCode.DONE);
    }

    private void refused(String code, String line) {
        assertThat(run(line)).as(metroon.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).contains("(" + code + ")").hasLineCount(1);
    }

    @Test
    void cp_ofADanglingSymlink_printsTheLink() {
        fs.createSymlink("/link", "/gone");

        done("cp -r --json /link /copy");

        assertThat(metroon.out()).contains("/gone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mv /jan/r", "cp /jan/r", "put -", "put --append -"})
    void aTargetWithASlash_isNeverAFile(String command) {
        refused("ENOTDIR", command + " /archive/");
        refused("ENOTDIR", command + " /feb/r/");

        assertThat(fs.exists("/archive")).isFalse();
        assertThat(fs.readString("/feb/r")).isEqualTo("feb");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mv", "cp -r"})
    void aTargetWithASlash_isADirectoryOrTheNewNameOfOne(String command) {
        done(command + " /jan/r /all/");
        done(command + " /feb /archive/");

        assertThat(fs.readString("/all/r")).isEqualTo("jan");
        assertThat(fs.readString("/archive/r")).isEqualTo("feb");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mv", "cp"})
    void aSecondSourceOfTheSameName_doesNotReplaceTheFirst(String command) {
        refused("EEXIST", command + " /jan/r /feb/r /all");

        assertThat(fs.readString("/all/r")).isEqualTo("jan");
        assertThat(fs.readString("/feb/r")).isEqualTo("feb");
    }

    @Test
    void cp_takesASourceTwice_andMergesDirectoriesOfTheSameName() {
        fs.createDirectories("/old/jan");
        fs.putContent("/old/jan/s", "old");

        done("cp /jan/r /jan/r /all");
        done("cp -r /jan /old/jan /all");

        assertThat(fs.readString("/all/jan/r") + fs.readString("/all/jan/s")).isEqualTo("janold");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mv /links/r /jan/r", "mv /links/r /month", "cp -r /links/r /jan", "cp -r /links/jan /"})
    void aSymlink_doesNotReplaceTheFileToWhichItLeads(String line) {
        fs.createDirectories("/links/jan");
        fs.createSymlink("/links/r", "../jan/r");
        fs.createSymlink("/links/jan/r", "/month/r");
        fs.createSymlink("/month", "jan");

        refused("EINVAL", line);

        assertThat(fs.readString("/jan/r")).isEqualTo("jan");
    }

    @Test
    void aSymlink_replacesAnotherNameOfItsFile_andADanglingOneAnyFile() {
        done("ln /jan/r /second");
        fs.createSymlink("/link", "/jan/r");
        fs.createSymlink("/dangling", "/none");

        done("mv /link /second");
        done("mv /dangling /feb/r");

        assertThat(fs.readString("/second")).isEqualTo("jan");
    }

    @Test
    void aFileThatIsCopiedOntoItselfThroughASymlink_stays() {
        fs.createSymlink("/link", "/jan/r");

        run("cp /link /jan/r");

        assertThat(fs.readString("/jan/r")).isEqualTo("jan");
    }

    @Test
    void cp_saysThatAFileReplacesNoSymlink() {
        fs.createSymlink("/link", "/feb/r");

        refused("EEXIST", "cp /jan/r /link");

        done("help cp");
        assertThat(metroon.out().replaceAll("\\s+", " ")).contains("A regular file doesn't replace a symbolic link");
    }
}
