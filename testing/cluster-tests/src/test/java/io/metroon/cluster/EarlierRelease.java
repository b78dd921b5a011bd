package io.metroon.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** An earlier commit of this repository, built by its own launcher. The result is kept in the reports' directory for the next run. */
final class EarlierRelease {
    private final Program admin;
    private final Path directory;

    /** Unpacks a commit; skips the test if the checkout has no history that far back. */
    EarlierRelease(Program admin, String commit) throws IOException, InterruptedException {
        this.admin = admin;
        directory = Path.of(System.getProperty("metroon.reports", "target"), "earlier", commit)
                .toAbsolutePath();
        if (Files.exists(launcher())) {
            return;
        }
        Files.createDirectories(directory);
        Path archive = admin.work().resolve("earlier.tar");
        Program.Started git = admin.start(
                Map.of(), "git", "-C", DocumentsTest.CHECKOUT.toString(), "archive", "--output=" + archive, commit);
        assumeTrue(git.process().waitFor() == 0, () -> "needs git, and " + commit + " in the history");
        admin.run(1, "tar", "-xf", archive.toString(), "-C", directory.toString());
    }

    Path checkout() {
        return directory;
    }

    private Path launcher() {
        return directory.resolve("deploy/metroon");
    }

    /** Runs its {@code metroon}, which builds it first if necessary; returns the ended command. */
    Program.Started run(String... words) throws IOException, InterruptedException {
        String[] command = new String[words.length + 1];
        command[0] = launcher().toString();
        System.arraycopy(words, 0, command, 1, words.length);
        Map<String, String> environment = Map.of(
                "METROON_BUILD_DIR",
                directory.resolveSibling("build").toString(),
                "METROON_JAVA_OPTS",
                Launcher.NODE_OPTIONS);
        Program.Started started = admin.start(environment, command);
        int unused = started.process().waitFor();
        return started;
    }
}
