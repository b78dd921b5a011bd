package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs shellcheck on the shell scripts. */
@Tag("full")
class LauncherScriptTest {
    private static final Path CHECKOUT =
            Path.of(System.getProperty("metroon.checkout", "../..")).normalize();

    @TempDir
    Path temporary;

    @Test
    void shellcheck_findsNothing() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/shellcheck")), "needs the package shellcheck");
        Path output = temporary.resolve("output");
        Process process = new ProcessBuilder(List.of(
                        "shellcheck",
                        CHECKOUT.resolve("deploy/metroon").toString(),
                        CHECKOUT.resolve("deploy/release").toString(),
                        CHECKOUT.resolve("deploy/distribution/deb.sh").toString(),
                        CHECKOUT.resolve("deploy/distribution/debian/postinst").toString(),
                        CHECKOUT.resolve("deploy/distribution/debian/prerm").toString(),
                        CHECKOUT.resolve("deploy/distribution/debian/postrm").toString(),
                        CHECKOUT.resolve("deploy/benchmarks/mounts.sh").toString(),
                        CHECKOUT.resolve("deploy/benchmarks/start.sh").toString(),
                        CHECKOUT.resolve("deploy/benchmarks/peers.sh").toString(),
                        Program.script("mount/scenarios.sh"),
                        Program.script("hosts/boot.sh"),
                        Program.script("hosts/metroon"),
                        Program.script("hosts/scp"),
                        Program.script("hosts/systemctl"),
                        Program.script("webdav/rclone.sh"),
                        Program.script("webdav/cadaver.sh"),
                        Program.script("webdav/davfs2.sh"),
                        Program.script("webdav/gio.sh"),
                        Program.script("webdav/npm.sh"),
                        CHECKOUT.resolve(".ci/run").toString()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    }

    /** The writer then dies of SIGPIPE now and then, which fails the script. */
    @Test
    void withPipefail_noReaderEndsBeforeItsWriter() throws IOException {
        try (Stream<Path> files = Files.walk(CHECKOUT.resolve("deploy"), 3)) {
            for (Path script :
                    files.filter(file -> file.toString().endsWith(".sh")).toList()) {
                String text = Files.readString(script);
                if (text.contains("pipefail")) {
                    assertThat(text).as("%s", script).doesNotContainPattern("[^|]\\| *(head|grep -\\w*[qm])");
                }
            }
        }
    }
}
