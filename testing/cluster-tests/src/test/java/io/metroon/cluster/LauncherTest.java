package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When {@code deploy/metroon} builds. On machines that lack something it says what, in one sentence, and changes nothing. Each
 * machine is simulated by a PATH with only the usual tools.
 */
@Tag("full")
@Tag("commands")
class LauncherTest {
    private static final Path CHECKOUT = Path.of(System.getProperty("metroon.checkout", "../.."))
            .toAbsolutePath()
            .normalize();
    private static final List<String> TOOLS = List.of(
            "sh",
            "dirname",
            "readlink",
            "sed",
            "head",
            "cat",
            "find",
            "cksum",
            "cut",
            "ln",
            "rm",
            "mkdir",
            "touch",
            "date",
            "tar",
            "tee",
            "sleep",
            "grep",
            "sort");

    @TempDir
    Path temporary;

    private Path bin = Path.of("");

    @BeforeEach
    void gatherTools() throws IOException {
        bin = Files.createDirectory(temporary.resolve("bin"));
        for (String tool : TOOLS) {
            for (String place : List.of("/usr/bin", "/bin")) {
                Path original = Path.of(place, tool);
                if (Files.exists(original) && Files.notExists(bin.resolve(tool))) {
                    Files.createSymbolicLink(bin.resolve(tool), original.toRealPath());
                }
            }
        }
    }

    /** JUnit would print a warning for each link. */
    @AfterEach
    void deleteLinks() {
        TestCluster.delete(bin);
    }

    @Test
    void withAnAsciiLocale_takesOtherNamesAsUtf8() throws IOException {
        Path file = Files.writeString(temporary.resolve("für alle"), "longer than the head of a backup");
        for (String locale : List.of("LC_ALL=C", "LC_ALL=POSIX", "LC_ALL=xx_XX.UTF-8")) {
            Launcher.Result result = Launcher.run(
                    Path.of("/usr/bin/env"),
                    List.of(locale, Launcher.home().resolve("bin/metroon").toString(), "verify", file.toString()));
            assertThat(result.err()).as(locale).contains(file + ": the backup is damaged");
        }
    }

    /** As {@code /bin/metroon} of the Debian package, where {@code /bin} leads to {@code /usr/bin}. */
    @Test
    void aRelativeLink_inALinkedDirectory_findsTheDistribution() throws IOException {
        Path real = Files.createDirectories(bin.resolve("usr/bin"));
        Files.createSymbolicLink(bin.resolve("usr/share"), Launcher.home());
        Files.createSymbolicLink(real.resolve("metroon"), Path.of("../share/bin/metroon"));
        Path linked = Files.createSymbolicLink(bin.resolve("linked"), real);

        Launcher.Result result = Launcher.run(linked.resolve("metroon"), List.of("--version"));

        assertThat(result.out()).as(result.err()).startsWith("Metroon ");
    }

    /** Without it the JVM doesn't use the processor's instructions for TLS. */
    @Test
    void commandsThatMoveContent_haveTheOptimizingCompiler_andStartWithASmallHeap() throws IOException {
        for (String verb : List.of("mount", "import", "export", "get")) {
            Launcher.Result result = Launcher.run(
                    Path.of("/usr/bin/env"),
                    List.of(
                            "METROON_CLI_JAVA_OPTS=-Xmx64m -XX:+PrintFlagsFinal",
                            Launcher.home().resolve("bin/metroon").toString(),
                            verb,
                            "--help"));
            assertThat(result.out()).containsPattern("TieredStopAtLevel += 4 ").contains("Usage: metroon " + verb);
        }
    }

    @Test
    void withoutJava_saysWhatToInstall() throws Exception {
        refused(Map.of(), "metroon: Java was not found: install a JDK, 25 or newer, or set JAVA_HOME.");
    }

    @Test
    void withAnInvalidJavaHome_namesIt() throws Exception {
        refused(
                Map.of("JAVA_HOME", temporary.toString()),
                "metroon: JAVA_HOME is " + temporary + ", but there is no bin/java in it.");
    }

    @ParameterizedTest
    @CsvSource({"1.8.0_402, 8", "24.0.2, 24"})
    void withOnlyAnOldJava_namesItsVersion(String version, int feature) throws Exception {
        Path old = javaHome(version, true);
        // What a removed package leaves.
        Files.delete(javaHome("25.0.1", false).resolve("bin/java"));

        Launcher.Result result = runAmongTheseJavas("JAVA_HOME=" + old);

        assertThat(result.err())
                .isEqualTo("metroon: Java 25 or newer is needed; " + old.resolve("bin/java") + " is version " + feature
                        + ".\n");
        assertThat(result.exit()).isEqualTo(1);
    }

    @Test
    void withAnOldJava_takesOneOfTheSystem() throws Exception {
        Path old = javaHome("17.0.15", false);
        Files.createSymbolicLink(bin.resolve("java"), old.resolve("bin/java"));
        script(javaHome("25.0.3", false).resolve("bin/java"), "echo started");

        assertThat(runAmongTheseJavas("JAVA_HOME=").out()).contains("started");
        assertThat(runAmongTheseJavas("JAVA_HOME=" + old).out()).contains("started");
    }

    /** Runs a launcher to which the homes of {@link #javaHome} are those of the system. */
    private Launcher.Result runAmongTheseJavas(String variable) throws IOException {
        Path launcher =
                Files.createDirectories(temporary.resolve("installed/bin")).resolve("metroon");
        script(launcher, Files.readString(CHECKOUT.resolve("deploy/metroon")).replace("/usr/lib/jvm", "" + temporary));
        Files.createDirectories(temporary.resolve("installed/lib"));
        return Launcher.run(
                Path.of("/usr/bin/env"), List.of(variable, "PATH=" + bin + ":/usr/bin:/bin", "" + launcher));
    }

    /** As those of asdf, jenv and mise. */
    @ParameterizedTest
    @ValueSource(strings = {"asdf/shims/java", "bin/mise"})
    void aShimOfJava_leadsToItsJdk(String program) throws IOException {
        Path shims = Files.createDirectory(temporary.resolve("shims"));
        Files.createDirectories(temporary.resolve("asdf/shims"));
        script(temporary.resolve(program), "exec '" + System.getProperty("java.home") + "/bin/java' \"$@\"");
        Files.createSymbolicLink(shims.resolve("java"), temporary.resolve(program));
        script(bin.resolve("java"), "exit 1");

        Launcher.Result result = Launcher.run(
                Path.of("/usr/bin/env"),
                List.of(
                        "JAVA_HOME=",
                        "PATH=" + shims + ":/usr/bin:/bin",
                        Launcher.home().resolve("bin/metroon").toString(),
                        "--version"));

        assertThat(result.out()).as(result.err()).startsWith("Metroon ");
    }

    @Test
    void aWrapperOfJava_inADirectoryBin_runsTheCommand() throws IOException {
        Path wrappers = Files.createDirectories(temporary.resolve("local/bin"));
        Path calls = temporary.resolve("calls");
        script(
                wrappers.resolve("java"),
                "echo \"$*\" >>'" + calls + "'; exec '" + System.getProperty("java.home") + "/bin/java' \"$@\"");

        Launcher.run(
                Path.of("/usr/bin/env"),
                List.of(
                        "JAVA_HOME=",
                        "PATH=" + wrappers + ":/usr/bin:/bin",
                        Launcher.home().resolve("bin/metroon").toString(),
                        "--version"));

        assertThat(calls).content().contains(" --version");
    }

    @Test
    void withAShimThatHasNoJdk_namesIt() throws Exception {
        Path shim = Files.createDirectories(temporary.resolve("asdf/shims")).resolve("java");
        script(shim, "echo 'No version is set' >&2; exit 126");
        Files.createSymbolicLink(bin.resolve("java"), shim);
        refused(
                Map.of(),
                "metroon: " + bin.resolve("java")
                        + " doesn't start a JDK: install one, 25 or newer, or set JAVA_HOME.");
    }

    @Test
    void aJdkOnThePath_isNotStartedToFindItsHome() throws Exception {
        Path java = javaHome("25.0.3", true).resolve("bin/java");
        Path started = temporary.resolve("started");
        script(java, "touch '" + started + "'");
        Files.createSymbolicLink(bin.resolve("java"), java);
        refused(Map.of(), "metroon: Building from a checkout needs Maven 3.10 or newer; mvn was not found.");
        assertThat(started).doesNotExist();
    }

    @Test
    void withARuntimeOnly_saysThatABuildNeedsAJdk() throws Exception {
        Path runtime = javaHome("25.0.3", false);
        refused(
                Map.of("JAVA_HOME", runtime.toString()),
                "metroon: Building from a checkout needs a JDK, 25 or newer; " + runtime + " is only a runtime.");
    }

    @Test
    void withoutMaven_saysWhatIsNeeded() throws Exception {
        refused(
                Map.of("JAVA_HOME", javaHome("25.0.3", true).toString()),
                "metroon: Building from a checkout needs Maven 3.10 or newer; mvn was not found.");
    }

    @Test
    void withAnOldMaven_namesItsVersion() throws Exception {
        script(bin.resolve("mvn"), "echo 'Apache Maven 3.9.16'");
        refused(
                Map.of("JAVA_HOME", javaHome("25.0.3", true).toString()),
                "metroon: Building from a checkout needs Maven 3.10 or newer; " + bin.resolve("mvn")
                        + " is version 3.9.16.");
    }

    @Test
    void temporaryFiles_areInTheShellsTemporaryDirectory() throws Exception {
        Path launcher =
                Files.createDirectories(temporary.resolve("installed/bin")).resolve("metroon");
        Files.copy(CHECKOUT.resolve("deploy/metroon"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
        Files.createDirectory(temporary.resolve("installed/lib"));
        Path java = javaHome("25.0.3", false);
        script(java.resolve("bin/java"), "printf '%s\\n' \"$@\"");
        ProcessBuilder builder = new ProcessBuilder(launcher.toString(), "version");
        builder.environment().put("JAVA_HOME", java.toString());
        builder.environment().put("TMPDIR", bin.toString());
        Process process = builder.start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("-Djava.io.tmpdir=" + bin + "\n");
    }

    @Test
    void aChangeOfAnyShippedSource_startsABuild_andOneOfATestDoesNot() throws Exception {
        List<String> shipped =
                new ArrayList<>(List.of("pom.xml", "LICENSE", "docs/openapi.yaml", "deploy/monitoring/alerts.yml"));
        Pattern.compile("<module>((?!testing/).*)</module>")
                .matcher(Files.readString(CHECKOUT.resolve("pom.xml")))
                .results()
                .forEach(module -> shipped.add(module.group(1) + "/src/main/java/A.java"));
        List<String> others = List.of("consensus/simulator/src/test/A.java", "testing/cluster-tests/a.sh", "docs/a.md");
        Path checkout = temporary.resolve("checkout");
        for (String file : Stream.concat(shipped.stream(), others.stream()).toList()) {
            Files.createDirectories(checkout.resolve(file).getParent());
            Files.createFile(checkout.resolve(file));
        }
        Path launcher = checkout.resolve("deploy/metroon");
        Files.copy(CHECKOUT.resolve("deploy/metroon"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
        List<String> command = List.of(
                "PATH=" + bin + ":/usr/bin:/bin",
                "JAVA_HOME=" + javaHome("25.0.3", true),
                "METROON_BUILD_DIR=" + temporary.resolve("builds"),
                launcher.toString());
        Path env = Path.of("/usr/bin/env");
        script(bin.resolve("mvn"), """
                [ "$2" = --version ] || mkdir -p "${4%/*}/deploy/distribution/target/metroon/lib"
                echo Apache Maven 3.10.0""");
        assertThat(Launcher.run(env, command).err()).contains("Built in");

        // From here on, a build ends at once.
        script(bin.resolve("mvn"), "echo Apache Maven 3.9.16");
        FileTime later = FileTime.from(Instant.now().plus(Duration.ofDays(1)));
        for (String file : others) {
            Files.setLastModifiedTime(checkout.resolve(file), later);
        }
        assertThat(shipped).contains("consensus/simulator/src/main/java/A.java");
        for (String file : shipped) {
            Files.setLastModifiedTime(checkout.resolve(file), later);
            assertThat(Launcher.run(env, command).err()).as(file).contains("Building from a checkout");
            Files.setLastModifiedTime(checkout.resolve(file), FileTime.fromMillis(0));
        }
        assertThat(Launcher.run(env, command).exit()).isZero();
    }

    private Path javaHome(String version, boolean isJdk) throws IOException {
        Path home = Files.createDirectories(temporary.resolve("java-" + version));
        Files.createDirectories(home.resolve("bin"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        script(home.resolve("bin/java"), "exit 0");
        if (isJdk) {
            script(home.resolve("bin/javac"), "exit 0");
        }
        return home;
    }

    private static void script(Path file, String commands) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private void refused(Map<String, String> environment, String sentence) throws Exception {
        Path output = temporary.resolve("output");
        Path builds = temporary.resolve("builds");
        ProcessBuilder launcher =
                new ProcessBuilder(List.of(CHECKOUT.resolve("deploy/metroon").toString(), "version"));
        launcher.environment().clear();
        launcher.environment().putAll(new TreeMap<>(environment));
        launcher.environment().put("PATH", bin.toString());
        launcher.environment().put("HOME", temporary.toString());
        launcher.environment().put("METROON_BUILD_DIR", builds.toString());
        Process process = launcher.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(Files.readString(output)).isEqualTo(sentence + "\n");
        assertThat(process.exitValue()).isEqualTo(1);
        assertThat(builds).doesNotExist();
    }
}
