package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Subject;
import io.metroon.cli.console.ExitCode;
import io.metroon.client.loopback.Fault;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.namespace.Command;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that need more than the client's simulated cluster, against the real gateway and namespace. */
@Tag("full")
@Tag("cli")
class GatewayCommandsTest {
    private static final Vertx VERTX = Vertx.vertx();

    @TempDir
    private Path home;

    private CommandLineTester metroon;
    private RunningGateway gateway;

    @BeforeEach
    void start() {
        metroon = new CommandLineTester(home);
        Facade cluster = () -> List.of(Resource.at(Access.USERS, "/v1/cluster").serves(HttpMethod.GET, call -> {
            throw HttpErrors.noSuchResource();
        }));
        gateway = new RunningGateway(VERTX, cluster);
    }

    @AfterEach
    void stop() {
        metroon.close();
        gateway.close();
    }

    @AfterAll
    static void closeVertx() {
        VERTX.close().await();
    }

    private int run(String... args) {
        return metroon.runWith(environment(), args);
    }

    private Map<String, String> environment() {
        return Map.of("METROON_ENDPOINTS", "127.0.0.1:" + gateway.port);
    }

    private String done(String... args) {
        assertThat(run(args)).as(metroon.out() + metroon.err()).isEqualTo(ExitCode.DONE);
        return metroon.out();
    }

    private void refused(String code, String... args) {
        assertThat(run(args)).as(metroon.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).contains("(" + code + ")");
    }

    private void write(String path, String content) {
        metroon.input(content.getBytes(StandardCharsets.UTF_8));
        done("put", "-", path);
    }

    @Test
    void cp_copiesContentModeAndAttributes_intoDirectoriesToo() {
        write("/a", "one");
        done("chmod", "0640", "/a");
        done("cp", "/a", "/b c%");
        assertThat(done("cat", "/b c%")).isEqualTo("one");
        assertThat(done("stat", "/b c%")).contains("0640/");
        done("mkdir", "/d");
        assertThat(done("cp", "--json", "/a", "/b c%", "/d").lines()).hasSize(2);
        assertThat(done("ls", "/d")).isEqualTo("a\nb c%\n");
        assertThat(run("cp", "/a", "/d", "/none")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void cp_replacesFilesOnly_andNoneWithN() {
        write("/a", "new");
        write("/b", "old");
        refused("EEXIST", "cp", "-n", "/a", "/b");
        assertThat(done("cat", "/b")).isEqualTo("old");
        done("cp", "/a", "/b");
        assertThat(done("cat", "/b")).isEqualTo("new");
        done("mkdir", "-p", "/d/a/kept");
        refused("EEXIST", "cp", "/a", "/d");
        assertThat(run("cp", "--json", "-n", "/a", "/b")).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).startsWith("{\"code\":\"EEXIST\"").hasLineCount(1);
        done("ls", "/d/a/kept");
        refused("ENOENT", "cp", "/none", "/c");
        refused("EINVAL", "cp", "/a", "/a");
    }

    @Test
    void cpOfADirectory_needsR_andKeepsLinksTimesAndWhatIsThere() {
        done("mkdir", "-p", "/from/sub/deep");
        write("/from/x", "x");
        write("/from/sub/y", "y");
        done("ln", "-s", "../nowhere", "/from/sub/link");
        done("chmod", "0555", "/from/sub/deep");
        done("touch", "/from/sub");
        refused("EISDIR", "cp", "/from", "/to");
        refused("EINVAL", "cp", "-r", "/from", "/from/sub/deep");
        refused("EINVAL", "cp", "-r", "/", "/from");

        done("cp", "-r", "/from", "/to");

        assertThat(done("tree", "/to").lines().skip(1))
                .containsExactlyElementsOf(done("tree", "/from").lines().skip(1).toList());
        assertThat(done("cat", "/to/sub/y")).isEqualTo("y");
        assertThat(done("ls", "-ld", "/to/sub/deep")).startsWith("dr-xr-xr-x");
        assertThat(modified("/to/sub")).isEqualTo(modified("/from/sub"));
        write("/from/x", "x2");
        write("/to/more", "kept");
        done("mkdir", "/parent");
        done("mv", "/to", "/parent/from");
        done("cp", "-r", "/from", "/parent");
        assertThat(done("cat", "/parent/from/x", "/parent/from/more")).isEqualTo("x2kept");
    }

    @Test
    void cp_letsASymlinkReplaceAFileOrSymlink_butNoDirectory() {
        gateway.service.raiseLevel();
        done("mkdir", "-p", "/new/app", "/live/app/directory");
        for (String name : List.of("link", "file", "directory")) {
            done("ln", "-s", "v2", "/new/app/" + name);
        }
        done("ln", "-s", "v1", "/live/app/link");
        write("/live/app/file", "old");

        refused("EEXIST", "cp", "-r", "-n", "/new/app/link", "/live/app");
        assertThat(done("ls", "-l", "/live/app")).contains("link -> v1");

        refused("EEXIST", "cp", "-r", "/new/app", "/live");
        assertThat(metroon.err()).hasLineCount(1);
        assertThat(done("ls", "-l", "/live/app"))
                .contains("link -> v2", "file -> v2")
                .doesNotContain("directory ->");
    }

    @Test
    void killedLock_stopsTheCommand_andAChildWhoseParentHasEnded() throws Exception {
        String script =
                "cd " + home + "; (sleep 100 & echo $! > orphan); echo $$ > command; kill -9 $PPID; exec sleep 100";

        Process lock = process(environment(), "lock", "/job", "sh", "-c", script);

        assertThat(lock.waitFor(1, TimeUnit.MINUTES)).isTrue();
        await().atMost(Duration.ofMinutes(1)).until(() -> !runs("command") && !runs("orphan"));
    }

    @Test
    void commandThatIgnoresTerm_isKilled_alsoIfItsHolderHangs() throws Exception {
        String script = "cd " + home + "; trap '' TERM; echo $$ > command; sleep 1; kill -STOP $PPID; exec sleep 100";
        Process lock = process(environment(), "lock", "--ttl", "6s", "/job", "sh", "-c", script);
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(home.resolve("command")) && !runs("command"));
        } finally {
            lock.destroyForcibly();
        }
    }

    /** Ctrl-Z doesn't reach a command that has a process group of its own. */
    @Test
    void commandThatGoesOnAfterCtrlZ_isKilled() throws Exception {
        Process lock = lockUntilTold("exec sleep 100");
        List<ProcessHandle> all = lock.descendants().toList();
        try {
            signal("STOP", lock.toHandle());
            for (String name : List.of("TSTP", "TTIN", "TTOU")) {
                signal(name, watchdog(lock));
            }

            await().atMost(Duration.ofSeconds(30)).until(() -> !runs("command"));
        } finally {
            all.forEach(ProcessHandle::destroyForcibly);
            lock.destroyForcibly();
        }
    }

    /** As in a container that was paused, and whose command ends before anybody can stop it. */
    @Test
    void commandThatOutlivedItsLock_fails_althoughItExitedWithZero() throws Exception {
        Process lock = lockUntilTold("sleep 6");
        ProcessHandle watchdog = watchdog(lock);
        try {
            signal("STOP", lock.toHandle());
            signal("STOP", watchdog);
            Files.createFile(home.resolve("go"));
            await().atMost(Duration.ofMinutes(1)).until(() -> !runs("command"));
            gateway.clockMillis.addAndGet(60_000);
            done("lock", "-w", "30s", "/job");
            signal("CONT", lock.toHandle());

            assertThat(lock.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(lock.exitValue()).isEqualTo(ExitCode.REFUSED);
            assertThat(lock.getErrorStream()).asString(StandardCharsets.UTF_8).contains("(ELOCKED)");
        } finally {
            watchdog.destroyForcibly();
            lock.destroyForcibly();
        }
    }

    /** Starts a command under a lock of six seconds, which goes on with {@code then} once the file "go" exists. */
    private Process lockUntilTold(String then) throws IOException {
        String script = "cd " + home + "; sleep 1; echo $$ > command; until [ -e go ]; do sleep 0.1; done; " + then;
        Process lock = process(environment(), "lock", "--ttl", "6s", "/job", "sh", "-c", script);
        Path id = home.resolve("command");
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(id) && Files.size(id) > 0);
        return lock;
    }

    private static ProcessHandle watchdog(Process lock) {
        return lock.children()
                .filter(child -> child.info().command().orElse("").endsWith("/java"))
                .findAny()
                .orElseThrow();
    }

    private static void signal(String name, ProcessHandle process) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Whether the process runs whose id is in a file. */
    private boolean runs(String file) throws IOException {
        String id = Files.readString(home.resolve(file)).strip();
        try {
            return id.isEmpty()
                    || !Files.readString(Path.of("/proc", id, "status")).contains("State:\tZ");
        } catch (IOException ended) {
            return false;
        }
    }

    @Test
    void lock_runsTheCommandUnderIt_andReturnsItsExitCode() throws IOException {
        Path seen = home.resolve("seen");
        String script = "printf '%s %s' \"$METROON_LOCK_TOKEN\" \"$METROON_LOCK_FENCE\" > " + seen + "; exit 7";
        assertThat(run("lock", "/job", "sh", "-c", script)).as(metroon.err()).isEqualTo(7);
        assertThat(Files.readString(seen)).matches("urn:uuid:\\S+ [0-9]+");
        assertThat(done("lock", "--list", "/")).as("it is released").isEmpty();
        assertThat(done("ls", "/")).isEqualTo("job\n");
        assertThat(run("lock", "/job", "--", "/no/such/program")).isEqualTo(ExitCode.REFUSED);
        assertThat(done("lock", "--list", "/")).isEmpty();
    }

    @Test
    void lockWithoutCommand_lastsUntilItIsReleased_andKeepsOthersOut() {
        String token = done("lock", "/job").strip();
        refused("ELOCKED", "lock", "-n", "/job");
        refused("ELOCKED", "lock", "-w", "0s", "/job", "true");
        refused("ELOCKED", "touch", "/job");
        assertThat(done("lock", "--list", "/"))
                .contains("exclusive", token, "/job", System.getProperty("user.name") + "@")
                .hasLineCount(1);
        assertThat(done("lock", "--list", "--json", "/job"))
                .contains("\"token\":\"" + token + "\"")
                .hasLineCount(1);
        done("lock", "--release", token, "/job");
        String first = done("lock", "-s", "/job").strip();
        assertThat(done("lock", "-s", "-n", "/job").strip()).isNotEqualTo(first);
        assertThat(run("lock", "--ttl", "1s", "/job")).isEqualTo(ExitCode.USAGE);
        assertThat(run("lock", "/job", "--list")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void lostLock_stopsTheCommand() throws Exception {
        Path seen = home.resolve("seen");
        String script = "echo $METROON_LOCK_TOKEN > " + seen + "; exec sleep 60";
        try (CommandLineTester other = new CommandLineTester(home)) {
            CompletableFuture<Integer> code = CompletableFuture.supplyAsync(
                    () -> other.runWith(environment(), "lock", "--ttl", "6s", "/job", "sh", "-c", script));
            await().until(() -> Files.exists(seen) && Files.size(seen) > 0);
            done("lock", "--release", Files.readString(seen).strip(), "/job");
            assertThat(code.get(30, TimeUnit.SECONDS)).isEqualTo(ExitCode.REFUSED);
            assertThat(other.err()).contains("the lock of /job was lost, and the command was stopped (ELOCKED)");
        }
    }

    /** The command sends the signal itself, so that it comes as early as possible. */
    @Test
    void interruptedLock_stopsTheCommand_thenReleasesIt() throws Exception {
        Path seen = home.resolve("seen");
        String script = "echo $$ > " + seen + "; kill $PPID; exec sleep 60";
        Process lock = process(environment(), "lock", "/job", "sh", "-c", script);
        assertThat(lock.waitFor(1, TimeUnit.MINUTES)).isTrue();
        long command = Long.parseLong(Files.readString(seen).strip());
        assertThat(ProcessHandle.of(command).filter(ProcessHandle::isAlive)).isEmpty();
        assertThat(done("lock", "--list", "/")).isEmpty();
    }

    @Test
    void interruptedLock_isHeldUntilTheChildrenOfTheCommandHaveEnded() throws Exception {
        String slowToEnd = "sleep 0.5; touch ending; while [ -e ending ]; do sleep 0.1; done; exit";
        String script = "cd " + home + "; (trap '" + slowToEnd + "' TERM; sleep 60 & kill $PPID; wait) & wait";
        Process lock = process(environment(), "lock", "/job", "sh", "-c", script);
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(home.resolve("ending")));

        String held = done("lock", "--list", "/");
        Files.delete(home.resolve("ending"));

        assertThat(held).contains("/job");
        assertThat(lock.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(done("lock", "--list", "/")).isEmpty();
    }

    @Test
    void lock_stopsTheChildrenOfAKilledCommand_beforeItIsReleased() throws IOException {
        String script = "cd " + home + "; sleep 30 >/dev/null 2>&1 & echo $! > child; kill $$";

        assertThat(run("lock", "/job", "sh", "-c", script)).isEqualTo(143);

        assertThat(runs("child")).isFalse();
    }

    @Test
    void argumentsThatBeginWithAnAtSign_reachTheirCommandOrAttribute() throws IOException {
        String argument = "@" + Files.writeString(home.resolve("body"), "word");

        done("lock", "/job", "sh", "-c", "printf %s \"$1\" > " + home.resolve("seen"), "sh", argument);
        done("xattr", "set", "/job", "user.owner", argument);

        assertThat(home.resolve("seen")).hasContent(argument);
        assertThat(done("xattr", "get", "/job", "user.owner")).contains(argument);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cat /f /f /f", "get /f -"})
    void outputThatCannotBeWritten_failsTheCommand(String command) throws Exception {
        write("/f", "x".repeat(60_000));

        Process full = builder(environment(), command.split(" ", -1))
                .redirectOutput(new File("/dev/full"))
                .start();

        assertThat(full.errorReader().lines()).singleElement().asString().startsWith("metroon: standard output: ");
        assertThat(full.waitFor()).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void aChangeWhoseReportCannotBeWritten_isNotCalledRefused() throws Exception {
        Process full = builder(environment(), "mkdir", "--json", "/d")
                .redirectOutput(new File("/dev/full"))
                .start();

        assertThat(full.errorReader().lines()).singleElement().asString().contains("standard output: ");
        assertThat(full.waitFor()).isEqualTo(ExitCode.UNKNOWN);
        done("stat", "/d");
    }

    @Test
    void get_whoseReaderHasLeft_fails() throws Exception {
        write("/f", "x".repeat(60_000));
        Process unread = process(environment(), "get", "/f", "-");

        unread.getInputStream().close();

        assertThat(unread.errorReader().lines()).anyMatch(line -> line.startsWith("metroon: standard output: "));
        assertThat(unread.waitFor()).isEqualTo(ExitCode.REFUSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"watch --after 0 /", "cat /f /f /f"})
    void aCommandWhoseReaderHasLeft_endsQuietly(String command) throws Exception {
        write("/f", "x".repeat(60_000));
        Process unread = process(environment(), command.split(" ", -1));
        try {
            unread.getInputStream().close();

            assertThat(unread.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(unread.errorReader().lines()).noneMatch(line -> line.startsWith("metroon"));
            assertThat(unread.exitValue()).isZero();
        } finally {
            unread.destroyForcibly();
        }
    }

    @Test
    void getToDevStdout_appendsToTheLogThatItLeadsTo() throws Exception {
        write("/f", "new");
        Path log = Files.writeString(home.resolve("log"), "old ");

        Process get = builder(environment(), "get", "/f", "/dev/stdout")
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();

        assertThat(get.waitFor()).isZero();
        assertThat(log).hasContent("old new");
    }

    @Test
    void interruptedImport_saysWhichCommandContinues() throws Exception {
        metroon.cluster().node(1).fail(Fault.HANG_BEFORE);
        String node = metroon.cluster().node(1).url();
        Process running = process(Map.of("METROON_ENDPOINTS", node), "import", home.toString(), "/in here");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> metroon.cluster().node(1).requests().stream().anyMatch(sent -> sent.contains("/in")));
        // Process.destroy would also close the stream.
        assertThat(running.toHandle().destroy()).isTrue();
        assertThat(new String(running.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("Interrupted. To continue: metroon import " + home + " '/in here'\n");
    }

    /** The command in a process of its own, which can be interrupted. */
    private static Process process(Map<String, String> environment, String... args) throws IOException {
        return builder(environment, args).start();
    }

    private static ProcessBuilder builder(Map<String, String> environment, String... args) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                "io.metroon.cli.Main"));
        command.addAll(List.of(args));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        return builder;
    }

    @Test
    void copiesAndLocks_workOverTls_withTheAuthorityThatIsNamed() throws IOException {
        Authority authority = new Authority(home.resolve("authority"));
        authority.create(Authority.Life.OF_AUTHORITY);
        Authority.Issued node = authority.issue(
                "node", Subject.server("node", "metroon:node", List.of("127.0.0.1")), Authority.Life.OF_CERTIFICATE);
        PemKeyCertOptions own = new PemKeyCertOptions()
                .setCertPath(node.certificate().toString())
                .setKeyPath(node.key().toString());
        GatewayConfig usual = GatewayConfig.loopback("0.1.0-test", 0);
        GatewayConfig.Access access = new GatewayConfig.Access(
                new ServerSSLOptions().setKeyCertOptions(own), false, Set.of(), null, session -> Optional.empty());
        GatewayConfig encrypted =
                new GatewayConfig(usual.version(), usual.host(), 0, 1, usual.bounds(), usual.origins(), access);
        try (RunningGateway secure = new RunningGateway(VERTX, encrypted)) {
            Map<String, String> trusting = Map.of(
                    "METROON_ENDPOINTS",
                    "https://127.0.0.1:" + secure.port,
                    "METROON_CA",
                    authority.certificate().toString());
            assertThat(metroon.runWith(trusting, "touch", "/a"))
                    .as(metroon.err())
                    .isZero();
            assertThat(metroon.runWith(trusting, "cp", "/a", "/b"))
                    .as(metroon.err())
                    .isZero();
            assertThat(metroon.runWith(trusting, "lock", "/b"))
                    .as(metroon.err())
                    .isZero();
            Map<String, String> strange = Map.of("METROON_ENDPOINTS", "https://127.0.0.1:" + secure.port);
            assertThat(metroon.runWith(strange, "lock", "--timeout", "1", "/a")).isEqualTo(ExitCode.UNAVAILABLE);
        }
    }

    private String modified(String path) {
        return done("stat", path)
                .lines()
                .filter(line -> line.startsWith("Modify"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void group_addsAndRemovesOneMembership_andRefusesWhatWouldChangeNothing() {
        gateway.service.raiseLevel();
        metroon.input("long enough".getBytes(StandardCharsets.UTF_8));
        done("user", "add", "root", "--password-stdin", "--timeout", "60");
        assertThat(asRoot("user", "add", "ada", "--no-password", "--timeout", "60"))
                .isZero();

        assertThat(asRoot("group", "add", "staff", "ada")).isZero();
        assertThat(metroon.out()).isEqualTo("Groups of ada: ada,staff\n");
        assertThat(asRoot("group", "add", "staff", "root")).isZero();
        assertThat(asRoot("group", "remove", "ada", "ada")).isZero();
        assertThat(asRoot("group", "remove", "staff", "ada")).isEqualTo(ExitCode.USAGE);
        assertThat(asRoot("group", "remove", "stuff", "root")).isEqualTo(ExitCode.USAGE);
        assertThat(asRoot("group", "add", "staff", "nobody")).isEqualTo(ExitCode.USAGE);

        assertThat(asRoot("group")).isZero();
        assertThat(metroon.out()).isEqualToNormalizingWhitespace("root root staff ada,root");
    }

    @Test
    void statusWithoutALogin_tellsOnlyWhetherTheNodeIsReady() {
        gateway.service.raiseLevel();
        metroon.input("long enough".getBytes(StandardCharsets.UTF_8));
        done("user", "add", "root", "--password-stdin", "--timeout", "60");
        assertThat(done("status", "--json")).isEqualTo("{\"ready\":true}\n");
        Map<String, String> wrong = Map.of("METROON_ENDPOINTS", "127.0.0.1:" + gateway.port, "METROON_USER", "root:x");
        assertThat(metroon.runWith(wrong, "status")).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void aChangeOfAUserThatIsRefused_setsNoPasswordAndGrantsNothing() {
        gateway.service.raiseLevel();
        metroon.input("long enough".getBytes(StandardCharsets.UTF_8));
        done("user", "add", "root", "--password-stdin", "--timeout", "60");

        assertThat(asRoot("user", "change", "root", "--new-password", "--acts-for", "no/name", "--timeout", "60"))
                .isEqualTo(ExitCode.REFUSED);
        assertThat(asRoot("user", "change", "root", "--acts-for", "*", "--group", "no/name"))
                .isEqualTo(ExitCode.REFUSED);
        assertThat(asRoot("user", "change", "root", "--acts-for", "*", "--new-password", "--no-password"))
                .isEqualTo(ExitCode.REFUSED);

        assertThat(asRoot("user", "list")).as(metroon.err()).isZero();
        assertThat(metroon.out()).doesNotContain("acts for");
    }

    private int asRoot(String... args) {
        return metroon.runWith(
                Map.of("METROON_ENDPOINTS", "127.0.0.1:" + gateway.port, "METROON_USER", "root:long enough"), args);
    }

    @Test
    void undelete_givesBackTheLastDirectory_orTheOneWithAnId() {
        gateway.service.raiseLevel();
        for (String version : List.of("first", "second", "third")) {
            done("mkdir", "/d");
            write("/d/f", version);
            done("rm", "-r", "/d");
        }
        List<String> ids = done("trash", "list")
                .lines()
                .skip(1)
                .map(line -> line.split(" ", 2)[0])
                .toList();

        done("undelete", "/d");
        refused("EEXIST", "undelete", "/d");
        done("undelete", "--id", ids.get(0), "/d", "/e");
        done("trash", "empty", "--id", ids.get(1));

        assertThat(done("cat", "/d/f") + done("cat", "/e/f")).isEqualTo("thirdfirst");
        refused("ENOENT", "undelete", "/d", "/g");
        done("trash", "limit", "--keep", "7d");
        assertThat(done("trash", "limit")).contains("7d", "10 GiB");
    }

    @Test
    void anOverwrittenFile_isReadAtARevision_andRestored() {
        gateway.service.raiseLevel();
        write("/f", "old");
        String revision = Long.toString(gateway.service.revision());
        done("snapshot", "create", "/", "s");
        write("/f", "new");

        assertThat(done("cat", "--at", revision, "/f")).isEqualTo("old");
        assertThat(done("snapshot", "cost", "/", "s")).startsWith("3 bytes");
        refused("EINVAL", "snapshot", "restore", "/f");
        done("snapshot", "restore", "/.snapshot/s/f", "/g");
        assertThat(done("snapshot", "restore", "/.snapshot/s/f")).contains("is in snapshot s2");
        assertThat(done("cat", "/f") + done("cat", "/g")).isEqualTo("oldold");
    }

    @Test
    void aScheduleWithoutARecentSnapshot_isListedAsOverdue() {
        gateway.service.raiseLevel();
        done("snapshot", "create", "/", "other");
        done("snapshot", "schedule", "/", "d", "--every", "7d", "--keep", "2");
        assertThat(done("snapshot", "list", "/")).doesNotContain("overdue");
        gateway.service
                .execute(new Command.Reclaim(1), null, Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
        String list = done("snapshot", "list", "/");
        assertThat(list).doesNotContain("overdue");

        done("snapshot", "delete", "/", list.replaceAll("(?s).* (d-[0-9-]+).*", "$1"));

        assertThat(done("snapshot", "list", "/")).contains("overdue");
        assertThat(done("snapshot", "list", "--json", "/")).contains("\"overdue\":true");
    }
}
