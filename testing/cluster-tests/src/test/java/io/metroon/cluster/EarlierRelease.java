package io.metroon.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A released commit of this repository. A commit never changes, so it is built once for all tests and checkouts, in {@code
 * ~/.cache/metroon-releases} or where {@code -Dmetroon.releases} says.
 */
enum EarlierRelease {
    LEVEL_1("dd7643b878cec0f8c47f07f97fdd5fc7d0598ba6"),
    LEVEL_10("894748ab94f74a645f85aeb0e83f5983a6198aea"),
    LEVEL_11("c496e8fc428e0e2aa4d30a882dcf7475fa7ac8ec");

    private static final Path CACHE = Path.of(System.getProperty(
                    "metroon.releases", System.getProperty("user.home") + "/.cache/metroon-releases"))
            .toAbsolutePath();

    private final String commit;

    EarlierRelease(String commit) {
        this.commit = commit;
    }

    /** Its sources, built. Skips the test if the checkout has no history that far back. */
    synchronized Path checkout() throws IOException, InterruptedException {
        Path directory = Files.createDirectories(CACHE).resolve(commit);
        try (FileChannel lock = FileChannel.open(
                CACHE.resolve(commit + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(directory.resolve("built"))) {
                build(directory);
                Files.createFile(directory.resolve("built"));
            }
        }
        return directory;
    }

    private void build(Path directory) throws IOException, InterruptedException {
        Program.require("git", "mvn");
        try (Program build = new Program("earlier")) {
            Program.Started git = build.start(
                    Map.of(),
                    "git",
                    "-C",
                    DocumentsTest.CHECKOUT.toString(),
                    "archive",
                    "--output=" + build.work() + "/sources.tar",
                    commit);
            assumeTrue(git.process().waitFor() == 0, () -> "needs git, and " + commit + " in the history");
            build.run(15, "sh", "-ec", """
                    rm -rf "$0"
                    mkdir "$0"
                    tar -xf sources.tar -C "$0" --exclude src/test
                    cd "$0"
                    export MAVEN_OPTS="${MAVEN_OPTS-} -XX:TieredStopAtLevel=1"
                    LC_ALL=C.UTF-8 mvn -B -q -ntp -T1 -Pquick -Darchive.phase=none -pl deploy/distribution -am package
                    """, directory.toString());
        }
    }

    /** Its unpacked distribution. */
    Path home() throws IOException, InterruptedException {
        return checkout().resolve("deploy/distribution/target/metroon");
    }

    /** Runs its {@code metroon} for a user, and returns the ended command. */
    Program.Started run(Program user, String... words) throws IOException, InterruptedException {
        Program.Started started = user.start(
                Map.of("HOME", user.work().toString(), "METROON_JAVA_OPTS", Launcher.NODE_OPTIONS),
                Stream.concat(Stream.of(home() + "/bin/metroon"), Stream.of(words))
                        .toArray(String[]::new));
        int unused = started.process().waitFor();
        return started;
    }
}
