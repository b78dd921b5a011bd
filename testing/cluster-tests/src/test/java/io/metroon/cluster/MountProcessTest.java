package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a mount begins and ends, and what it does without a majority. The cluster has TLS and users. */
@Tag("full")
@Tag("mount")
class MountProcessTest {
    private static TestCluster cluster;
    private Mounts mounts;

    @BeforeAll
    static void start() {
        cluster = TestCluster.in(TestCluster.temporaryDirectory(), 3);
        cluster.up("--tls");
        cluster.run("user", "add", "root", "--timeout", "60");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void prepare() throws IOException {
        mounts = new Mounts(cluster);
        Program.requireMounts();
    }

    @AfterEach
    void clean() throws IOException {
        mounts.close();
    }

    private String failure(Program.Started started) throws Exception {
        assertThat(started.process().waitFor(Mounts.MINUTES_MAX, TimeUnit.MINUTES))
                .isTrue();
        assertThat(started.process().exitValue()).isNotZero();
        return started.said();
    }

    @Test
    void afterAKillOfBothProcesses_mountingAgainWorks_andUnmountLeavesNothing() throws Exception {
        cluster.run("mkdir", "/killed");
        assertThat(failure(mounts.start("/nothing", "m"))).contains("/nothing");
        Path mounted = mounts.mount("/killed", "m");
        mounts.sh("echo closed > m/file");
        ProcessHandle killed = mounts.process("m");
        killed.parent().orElseThrow().destroyForcibly();
        killed.destroyForcibly();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> mounts.sh("LC_ALL=C stat -f m 2>&1 || true").contains("not connected"));

        Program.Started writer = mounts.user.start(
                Map.of(), "sh", "-c", "until echo text >m/meanwhile; do sleep 0.01; done 2>/dev/null");
        mounts.mount("/killed", "m");
        mounts.user.ended(writer, Mounts.MINUTES_MAX);

        assertThat(cluster.run("cat", "/killed/meanwhile").out()).isEqualTo("text\n");
        assertThat(mounts.sh("cat m/file")).isEqualTo("closed\n");
        assertThat(failure(mounts.start("/killed", "m"))).contains("already mounted");
        try (var open = Files.newInputStream(mounted.resolve("file"))) {
            assertThat(failure(mounts.metroon(List.of("unmount", "m")))).contains("fuser -vm");
            assertThat(open.read()).isEqualTo('c');
        }

        assertThat(mounts.unmount(mounted)).contains("is unmounted");
        assertThat(mounts.user.mounts()).isEmpty();
        assertThat(mounts.user.work().resolve(".metroon/mounts")).isEmptyDirectory();
    }

    /** The process is stopped, so it has not stored what it may have. Only for a mount that is listed with _netdev does root's plain umount run the helper. */
    @ParameterizedTest
    @CsvSource({"\"$1\" unmount", "umount -c"})
    void aProcessThatDiesWhileTheUnmountWaits_failsIt(String unmount) throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to mount");
        Files.writeString(mounts.user.work().resolve("dies.sh"), """
                # This namespace's copies would keep the mounts of other tests alive.
                awk '$3 ~ /^fuse($|[.])/ { print $2 }' /proc/mounts | xargs -r umount -lci || true
                "$1" install --mount-helpers helpers > /dev/null
                mount --bind helpers /sbin
                mkdir m
                "$1" mount --data "$2" / m > /dev/null
                state=$(echo .metroon/mounts/m-*)
                pid=$(cat $state/pid)
                supervisor=$(cut -d ' ' -f 4 /proc/$pid/stat)
                trap 'kill -9 $supervisor $pid 2>/dev/null || true' EXIT
                findmnt -n --mtab -o OPTIONS -M $PWD/m
                kill -STOP $pid
                timeout -s KILL 60 UNMOUNT $PWD/m 2>&1 &
                until [ -e $state/sync-$pid ] || ! kill -0 $! 2>/dev/null; do sleep 0.02; done
                kill -9 $pid
                wait $! || echo "exit code $?"
                """.replace("UNMOUNT", unmount));

        assertThat(mounts.sh("unshare --mount sh -e dies.sh " + Launcher.home().resolve("bin/metroon") + " "
                        + cluster.directory()))
                .contains(
                        "_netdev",
                        "is unmounted, but its process ended before it had stored everything",
                        "exit code 1\n");
    }

    @Test
    void theUnmountOfADeadMount_warns_andTheNextMountKeepsItsLog() throws Exception {
        Path mounted = mounts.mount("/", "m");
        mounts.sh("echo 'changes are lost' >> $(echo .metroon/mounts/m-*)/log");
        ProcessHandle killed = mounts.process("m");
        killed.parent().orElseThrow().destroyForcibly();
        killed.destroyForcibly();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> mounts.sh("LC_ALL=C stat -f m 2>&1 || true").contains("not connected"));

        assertThat(mounts.unmount(mounted)).contains("is unmounted", "had ended before");
        assertThat(mounts.unmount(mounts.mount("/", "m"))).doesNotContain("had ended before");

        assertThat(mounts.sh("cat .metroon/mounts/m-*/log.1")).contains("changes are lost");
    }

    @Test
    void aMountThatWasAborted_isUnmountedThoughAProgramIsInIt() throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to abort");
        Path mounted = mounts.mount("/", "m");
        ProcessHandle process = mounts.process("m");
        Process inside = new ProcessBuilder("cat").directory(mounted.toFile()).start();
        try {
            mounts.sh("! umount -f m 2> /dev/null");
            process.onExit().get(1, TimeUnit.MINUTES);

            assertThat(mounts.unmount(mounted)).contains("is unmounted");
        } finally {
            inside.destroy();
        }
    }

    /** The script says what it checks. */
    @Test
    void programsGoOn_throughHandoversAndCrashes() throws Exception {
        Program.require("python3");
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        cluster.run("mkdir", "/restarted");
        Path mounted = mounts.mount("/restarted", "m");
        String said = mounts.sh(String.join(
                " ",
                Program.script("mount/restarts.py"),
                Launcher.home().resolve("bin/metroon").toString(),
                mounted.toString(),
                "" + Effort.of(1, 10)));

        Report.line("mount, the longest pause of a writer: %s", said.strip());
        assertThat(mounts.logs()).contains("goes on after a crash").doesNotContain("failed");
        ProcessHandle supervisor = mounts.process("m").parent().orElseThrow();
        mounts.unmount(mounted);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> supervisor.info().command().isEmpty());
    }

    /** As on a local disk that is full or has turned read-only. */
    @Test
    void aProcessThatCannotWriteItsPidFile_stillTakesOver() throws Exception {
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        cluster.run("mkdir", "/unwritable");
        Path mounted = mounts.mount("/unwritable", "m");
        mounts.sh("echo kept > m/file");
        ProcessHandle first = mounts.process("m");
        mounts.sh("cd .metroon/mounts/m-* && rm pid && mkdir -p pid/in-the-way");

        first.destroyForcibly();

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> mounts.logs().contains("goes on without"));
        assertThat(mounts.sh("echo more >> m/file && cat m/file")).isEqualTo("kept\nmore\n");
        mounts.sh("rm -r .metroon/mounts/m-*/pid");
        mounts.unmount(mounted);
    }

    /** The processes see the second mount of their state directory, which is read-only, from then on. */
    @Test
    void onAReadOnlyDisk_aProcessTakesOver_andTheUnmountStoresWhatIsDelegated() throws Exception {
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to mount");
        cluster.run("mkdir", "/read-only");
        Path mounted = mounts.mount("/read-only", "m", "--delegate");
        ProcessHandle first = mounts.process("m");
        mounts.sh("state=$(echo .metroon/mounts/m-*) && mount --bind -o ro $state $state");
        try {
            first.destroyForcibly();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> mounts.logs().contains("goes on without"));
            mounts.sh("mkdir m/d && for i in $(seq 300); do echo $i > m/d/$i; done");

            mounts.unmount(mounted);

            assertThat(cluster.run("cat", "/read-only/d/300").out()).isEqualTo("300\n");
        } finally {
            mounts.sh("umount -l .metroon/mounts/m-*");
        }
    }

    /** The new process knows no name yet, and each call comes right after a create in its directory. */
    @Test
    void aNameThatAProgramTriesToCreate_staysForOverlayfsAndForTheMountsBelowIt() throws Exception {
        Program.require("python3");
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to mount");
        cluster.run("mkdir", "/layers");
        Path mounted = mounts.mount("/layers", "m");
        mounts.sh("mkdir -p lower merged m/upper/d m/work m/tree/old/point && echo kept > m/upper/d/old");
        mounts.sh("mount -t tmpfs below m/tree/old/point && echo below > m/tree/old/point/file");
        try {
            mounts.sh(Launcher.home().resolve("bin/metroon") + " remount m");
            mounts.sh("mount -t overlay -o lowerdir=lower,upperdir=m/upper,workdir=m/work layers merged");

            mounts.sh("for name in a b old; do echo more >> merged/d/$name; done");
            mounts.sh(
                    "python3 -c 'import os; [os.makedirs(\"m/tree/\" + name, exist_ok=True) for name in \"a b old\".split()]'");

            assertThat(mounts.sh("cat merged/d/old m/tree/old/point/file")).isEqualTo("kept\nmore\nbelow\n");
        } finally {
            mounts.sh("umount merged m/tree/old/point || true");
        }
        mounts.unmount(mounted);
    }

    /** The script takes the lock that the next process needs, and so keeps it from serving. */
    @Test
    void withoutAProcess_callsFailAfterTheTimeout_andAFileThatIsClosedMeanwhileLosesItsLock() throws Exception {
        Program.require("flock");
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        cluster.run("mkdir", "/unserved");
        mounts.mount("/unserved", "m", "--timeout", "10");

        assertThat(mounts.sh("pid=" + mounts.process("m").pid() + "\n" + """
                export LC_ALL=C
                exec 8< "$(echo .metroon/mounts/m-*/keepers-*/serving)"
                until echo stored > m/file; do sleep 0.1; done 2> /dev/null
                exec 9< m/file
                flock 9
                kill -9 $pid
                flock 8
                exec 9<&-
                ! cat m/file 2>&1
                exec 8<&-
                until flock -n m/file cat m/file 2> /dev/null; do sleep 0.1; done
                """))
                .isEqualTo("cat: m/file: Input/output error\nstored\n");
        assertThat(mounts.logs()).contains("calls get EIO after --timeout");
    }

    /** The kernel repeats neither request, and munmap(2) tells no error. */
    @Test
    void withoutAProcess_anUnlockTakesEffectLater_andMappedPagesCountAsLost() throws Exception {
        Program.require("flock");
        Program.require("python3");
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        cluster.run("mkdir", "/refused");
        mounts.mount("/refused", "m", "--timeout", "10");

        assertThat(mounts.sh("pid=" + mounts.process("m").pid() + "\n" + """
                export LC_ALL=C
                exec 8< "$(echo .metroon/mounts/m-*/keepers-*/serving)"
                until echo stored | tee m/file > m/mapped; do sleep 0.1; done 2> /dev/null
                exec 9< m/file
                flock 9
                python3 - $pid << 'END'
                import contextlib, fcntl, mmap, os, signal, sys
                file = os.open("m/mapped", os.O_RDWR)
                pages = mmap.mmap(file, 0)
                pages[:3] = b"new"
                os.kill(int(sys.argv[1]), signal.SIGKILL)
                fcntl.flock(8, fcntl.LOCK_EX)
                with contextlib.suppress(OSError):
                    fcntl.flock(9, fcntl.LOCK_UN)
                pages.close()
                END
                exec 8<&-
                until cat m/mapped 2> /dev/null; do sleep 0.1; done
                flock -w 20 m/file echo unlocked || true
                sync m 2>&1 || true
                """))
                .isEqualTo("stored\nunlocked\nsync: error syncing 'm': Input/output error\n");
    }

    /** The script asks for the mount as a new process does, and ends when the old one has yielded. */
    @Test
    void aNewProcessThatEndsInTheHandover_leavesTheOldOneServing() throws Exception {
        Program.require("flock");
        cluster.run("mkdir", "/kept");
        mounts.mount("/kept", "m", "--delegate");
        ProcessHandle first = mounts.process("m");

        assertThat(mounts.sh("""
                keepers=$(echo .metroon/mounts/m-*/keepers-*)
                mkdir m/d
                exec 9> m/d/file
                flock 9
                for round in 1 2; do
                    echo $round >&9
                    flock $keepers/wanted flock $keepers/serving true 9>&-
                    flock -n m/d/file true || echo locked >&9
                done
                cat m/d/file
                """)).isEqualTo("1\nlocked\n2\nlocked\n");
        assertThat(mounts.logs()).contains("the old one goes on").doesNotContain("starting another");

        mounts.user.ended(mounts.metroon(List.of("remount", "m")), Mounts.MINUTES_MAX);
        assertThat(first.onExit()).succeedsWithin(Duration.ofMinutes(1));
    }

    /** The process gets hardly any more address space, and then a burst of requests, for which it needs threads and buffers. */
    @Test
    void aProcessWithoutNativeMemory_isReplaced() throws Exception {
        Program.require("prlimit");
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        cluster.run("mkdir", "/starved");
        mounts.mount("/starved", "m");
        ProcessHandle first = mounts.process("m");

        assertThat(mounts.sh("pid=" + first.pid() + "\n" + """
                cd m
                echo stored > file
                cat file > /dev/null
                prlimit --pid $pid --as=$(( ($(awk '/^VmSize/ {print $2}' /proc/$pid/status) + 900) * 1024 ))
                while kill -STOP $pid 2> /dev/null; do
                    for reader in $(seq 40); do cat file > /dev/null & done
                    sleep 1
                    kill -CONT $pid 2> /dev/null || true
                    wait
                done
                cat file
                """)).isEqualTo("stored\n");
        assertThat(mounts.logs()).contains("goes on after a crash");
    }

    @Test
    void aProcessThatCannotStart_takesNothingOver() throws Exception {
        cluster.run("mkdir", "/tokens");
        JsonNode made = new ObjectMapper()
                .readTree(cluster.run("token", "create", "--json").out());
        Path token = Files.writeString(
                mounts.user.work().resolve("token"), made.path("token").asText());
        Path mounted = mounts.mount("/tokens", "m", "--token-file", "token");
        ProcessHandle first = mounts.process("m");
        Files.writeString(
                token, cluster.run("token", "create", "--path", "/tokens").out());
        try (var open = Files.newOutputStream(mounted.resolve("open"))) {
            failure(mounts.metroon(List.of("remount", "m")));
            open.write(1);
        }
        assertThat(mounts.logs()).contains("a token of another user or path");
        Files.writeString(token, "wrong");

        mounts.mount("/", "other");
        assertThat(failure(mounts.metroon(List.of("remount", "--json"))).lines())
                .filteredOn(line -> !line.startsWith("metroon: "))
                .singleElement()
                .asString()
                .containsSubsequence(
                        "{\"remounted\":[",
                        "/other\"],\"failed\":[{\"directory\":",
                        "/m\",\"error\":",
                        "/m has ended: see ");
        mounts.sh("mkdir m/still");
        assertThat(mounts.process("m")).isEqualTo(first);

        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        first.destroyForcibly();
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .until(() -> mounts.process("m").pid() != first.pid());
        mounts.sh("mkdir m/after-a-crash");

        cluster.run("token", "revoke", made.path("id").asText());
        mounts.process("m").destroyForcibly();
        assertThat(mounts.sh("mkdir m/never 2>&1 || LC_ALL=C stat -f m 2>&1 || true"))
                .contains("not connected");
    }

    private JsonNode newToken(String path) throws IOException {
        return new ObjectMapper()
                .readTree(
                        cluster.run("token", "create", "--json", "--path", path).out());
    }

    private void replaceToken(String text, String logged) throws IOException {
        Files.writeString(mounts.user.work().resolve("token"), text);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> mounts.logs().contains(logged));
    }

    @ParameterizedTest
    @CsvSource({"/renewed, --timeout=120", "/renewed-delegated, --delegate"})
    void aMount_goesOnWithANewTokenInItsFile_ifThatHasTheSameRights(String path, String option) throws Exception {
        cluster.run("mkdir", path);
        JsonNode first = newToken(path);
        Files.writeString(
                mounts.user.work().resolve("token"), first.path("token").asText());
        Path mounted = mounts.mount(path, "m", "--token-file", "token", option);
        replaceToken("wrong", "keeps its token");
        replaceToken(newToken("/").path("token").asText(), "is for changes by root at /,");
        replaceToken(cluster.run("token", "create", "--read", "--path", path).out(), "is for reads by root");
        replaceToken(
                cluster.run("token", "create", "--ttl", "1h", "--path", path).out(), "ends before");
        mounts.sh("mkdir m/d");

        try (var open = Files.newOutputStream(mounted.resolve("d/open"))) {
            open.write('a');
            replaceToken(newToken(path).path("token").asText(), "uses the new token");
            cluster.run("token", "revoke", first.path("id").asText());
            open.write('b');
        }

        mounts.sh("mkdir m/d/later; sync m");
        assertThat(cluster.run("cat", path + "/d/open").out()).isEqualTo("ab");
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        Files.delete(mounts.user.work().resolve("token"));
        mounts.process("m").destroyForcibly();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> mounts.logs().contains("goes on after a crash"));
        assertThat(mounts.sh("cat m/d/open")).isEqualTo("ab");
    }

    @Test
    void aMountWhoseTokenHasEnded_worksAgainWithTheNext() throws Exception {
        cluster.run("mkdir", "/ended");
        JsonNode first = newToken("/ended");
        Path file = Files.writeString(
                mounts.user.work().resolve("token"), first.path("token").asText());
        mounts.mount("/ended", "m", "--token-file", "token");
        mounts.sh("echo early > m/file");
        cluster.run("token", "revoke", first.path("id").asText());
        mounts.sh("! mkdir m/never");

        Files.writeString(
                file,
                cluster.run("token", "create", "--ttl", "1h", "--path", "/ended")
                        .out());

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> mounts.sh("(echo late > m/next && cat m/file m/next) 2>&1 || true")
                        .equals("early\nlate\n"));
    }

    /** JuiceFS 4739: busy programs got errors at an upgrade. */
    @ParameterizedTest
    @CsvSource({"calls, --timeout=120", "calls, --delegate", "content, --timeout=120", "content, --delegate"})
    void randomCalls_giveTheResultsOfALocalDirectory_throughHandovers(String script, String option) throws Exception {
        String path = "/" + script + option.length();
        cluster.run("mkdir", path);
        Path end = mounts.user.work().resolve("end");
        Program.Started calls = mounts.user.start(
                Map.of(),
                Program.script("mount/" + script + ".py"),
                "" + Seeds.one("mount"),
                "100",
                Files.createDirectory(mounts.mount(path, "m", option).resolve("d"))
                        .toString(),
                mounts.directory("local").toString(),
                mounts.mount(path, "other").resolve("d").toString(),
                end.toString());
        for (int i = 0; i < Effort.of(1, 10); i++) {
            mounts.user.ended(mounts.metroon(List.of("remount", "m")), Mounts.MINUTES_MAX);
        }
        Files.createFile(end);
        assertThat(mounts.user.ended(calls, Mounts.MINUTES_MAX)).contains("equal");
    }

    @Test
    void inTheForeground_aSignalUnmounts() throws Exception {
        Program.Started mount = mounts.start("/", "m", "--foreground");
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> mount.said().contains("is mounted"));

        mount.process().destroy();

        assertThat(mount.process().waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(mounts.user.mounts()).isEmpty();
    }

    @Test
    void aSignalToTheProcessOfAnEarlierMount_leavesTheLaterOne() throws Exception {
        Path mounted = mounts.mount("/", "m");
        ProcessHandle earlier = mounts.process("m");
        try (var _ = Files.newDirectoryStream(mounted)) {
            mounts.sh("fusermount3 -uz m");
            mounts.mount("/", "m");

            earlier.destroy();
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !earlier.isAlive());
        }

        assertThat(mounts.sh("findmnt -no FSTYPE -M $PWD/m || true")).isEqualTo("fuse.metroon\n");
        assertThat(mounts.process("m").isAlive()).isTrue();
    }

    /** A JVM starts programs through its jspawnhelper, which refuses a JVM of another version. */
    @Test
    void afterAnUpdateOfJava_aMountIsHandedOver_andSurvivesACrash() throws Exception {
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        String metroon = Launcher.home().resolve("bin/metroon") + " ";
        mounts.sh("home=" + System.getProperty("java.home") + "\n" + """
                cp -Rs $home jdk
                for file in bin/java lib/libjli.so lib/server/libjvm.so; do cp --remove-destination $home/$file jdk/$file; done
                mkdir m
                """);
        mounts.sh("JAVA_HOME=$PWD/jdk " + metroon + "mount --data " + cluster.directory() + " / m");
        // As the new JVM does it. The old one finds a helper that refuses it.
        mounts.sh("rm jdk/bin/java; ln -s " + System.getProperty("java.home")
                + "/bin/java jdk/bin/java; ln -sf /bin/false jdk/lib/jspawnhelper");

        mounts.sh(metroon + "remount m");
        // Other updates remove the directory.
        mounts.sh("rm jdk/bin/java");
        mounts.process("m").destroyForcibly();

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> mounts.sh("mkdir -p m/updated 2>&1 || true").isEmpty());
        assertThat(mounts.sh("findmnt -no FSTYPE -M $PWD/m")).isEqualTo("fuse.metroon\n");
    }

    @Test
    void rootsUnmountOfAnotherUsersMount_waitsForItsProcess() throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to be two users");
        Program.require("fusermount3", "setpriv");
        Files.writeString(
                mounts.directory("home").resolve("token"),
                cluster.run("token", "create").out());
        mounts.sh("cp -RL " + Launcher.home() + " home/dist; cp " + cluster.directory()
                + "/certs/ca.crt home; mkdir home/m; chown -R 65534:65534 home; cd home; HOME=$PWD setpriv --reuid 65534 --regid 65534"
                + " --clear-groups dist/bin/metroon mount --ca ca.crt --token-file token / m --endpoints "
                + cluster.url(1).replace("http:", "https:"));

        assertThat(mounts.sh("""
                        state=$(echo home/.metroon/mounts/m-*)
                        pid=$(cat $state/pid)
                        kill -STOP $pid
                        timeout -s KILL 60 home/dist/bin/metroon unmount home/m 2>&1 &
                        until [ -e $state/sync-$pid ] || ! kill -0 $! 2>/dev/null; do sleep 0.02; done
                        kill -9 $pid
                        wait $! || echo "exit code $?"
                        """))
                .contains("is unmounted, but its process ended before it had stored everything", "exit code 1\n");
    }

    @Test
    void theHelperOfMount_takesTheOptionsOfFstab() throws Exception {
        cluster.run("mkdir", "-p", "/fstab/inside");
        Path data = cluster.directory();
        Files.writeString(
                mounts.user.work().resolve("token"),
                cluster.run("token", "create", "--path", "/fstab").out());
        String endpoints = String.join(",endpoint=", cluster.urls()).replace("http:", "https:");

        assertThat(mounts.sh("export LC_ALL=C; mkdir m; " + Launcher.home().resolve("bin/mount.metroon")
                        + " metroon:/fstab $PWD/m -o ro,_netdev,read=bounded=500,cache-dir=$PWD,cache-mib=8"
                        + ",x-systemd.automount,endpoint=" + endpoints + ",ca="
                        + data.resolve("certs/ca.crt") + ",token-file=$PWD/token"
                        + "; findmnt -no SOURCE,FSTYPE $PWD/m; ls m; df m; ! mkdir m/new; umount m"))
                .contains("metroon:/fstab fuse.metroon\ninside\n", "Read-only file system");
    }

    @Test
    void theHelperOfMount_waitsForNodesThatStartLater() throws Exception {
        cluster.run("mkdir", "-p", "/boot/inside");
        Files.createFile(mounts.directory("m").resolve("local"));
        cluster.run("down");
        Program.Started boot;
        try {
            boot = mounts.user.start(
                    Map.of("HOME", mounts.user.work().toString()),
                    Launcher.home().resolve("bin/mount.metroon").toString(),
                    "metroon:/boot",
                    mounts.directory("m").toString(),
                    "-o",
                    "timeout=600,data=" + cluster.directory());
            assertThat(boot.process().waitFor(5, TimeUnit.SECONDS))
                    .as(boot.said())
                    .isFalse();
        } finally {
            cluster.up();
        }

        assertThat(mounts.user.ended(boot, Mounts.MINUTES_MAX)).contains("hides local files");
        assertThat(mounts.sh("ls m")).isEqualTo("inside\n");
    }

    @Test
    void aUserWithoutRoot_hasTheRightsOfTheToken() throws Exception {
        Program.require("fusermount3", "setpriv");
        String metroon = Launcher.home().resolve("bin/metroon") + " ";
        String data = " --timeout 60 --data " + cluster.directory();
        mounts.sh("mkdir home; echo 'correct horse' | " + metroon + "user add ada --group staff --password-stdin" + data
                + "; METROON_USER='ada:correct horse' " + metroon + "token create" + data + " > home/token");
        cluster.run("mkdir", "-p", "/homes/ada", "/homes/closed");
        cluster.run("chown", "ada:staff", "/homes/ada");
        cluster.run("chmod", "700", "/homes/closed");
        Files.writeString(mounts.directory("home").resolve("script"), """
                cd
                mkdir m
                dist/bin/metroon mount --endpoints "$1" --ca ca.crt --token-file token /homes m
                echo private > m/ada/file
                stat -c '%u %g' m/ada/file
                ! ls m/closed
                ! touch m/new
                [ -w m/ada ]
                [ ! -w m ]
                exec 3< m/ada/file
                chmod 0 m/ada/file
                ! cat m/ada/file
                dist/bin/metroon remount m
                cat <&3
                exec 3<&-
                dist/bin/metroon unmount m

                dist/bin/metroon mount --delegate --endpoints "$1" --ca ca.crt --token-file token /homes m
                mkdir -p m/ada/new/shut
                (umask 222; { echo small; sync m/ada/new; echo file; } > m/ada/new/small; seq 30000 > m/ada/new/large)
                ! tee m/ada/new/small < /dev/null
                chmod 500 m/ada/new/shut
                ! touch m/ada/new/shut/file
                dist/bin/metroon unmount m
                """);

        String said = mounts.sh("cp -RL " + Launcher.home() + " home/dist; cp " + cluster.directory()
                + "/certs/ca.crt home; chown -R 65534:65534 home; HOME=$PWD/home LC_ALL=C setpriv --reuid 65534 --regid 65534"
                + " --clear-groups sh -e home/script " + cluster.url(1).replace("http:", "https:"));

        assertThat(said)
                .containsSubsequence(
                        "65534 65534\n",
                        "'m/closed': Permission denied",
                        "'m/new': Permission denied",
                        "m/ada/file: Permission denied",
                        "private\n",
                        "is unmounted",
                        "new/small: Permission denied",
                        "shut/file': Permission denied",
                        "is unmounted");
        assertThat(cluster.run("ls", "-l", "/homes/ada").out()).containsPattern("ada +staff");
        assertThat(cluster.run("ls", "-l", "/homes/ada/new").out())
                .containsPattern("-r--r--r--.* ada +staff +168894 .*large")
                .containsPattern("-r--r--r--.* ada +staff +11 .*small");
    }

    @Test
    void withoutAMajority_programsWaitOrFail_andWeakReadsGoOn() throws Exception {
        cluster.run("mkdir", "/minority");
        mounts.mount("/minority", "patient");
        mounts.mount("/minority", "hasty", "--timeout", "5");
        mounts.mount("/minority", "weak", "--read", "own-writes");
        mounts.sh("echo stored > patient/file; until cat weak/file; do sleep 0.1; done");
        Program.Started waiting;
        try (var unsent = Files.newOutputStream(mounts.user.work().resolve("hasty/unsent"))) {
            cluster.kill(2);
            cluster.kill(3);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> !mounts.sh("LC_ALL=C cat hasty/file || true").startsWith("stored"));
            waiting = mounts.user.start(Map.of(), "mkdir", "patient/later");

            assertThat(mounts.sh("cat weak/file; ls weak")).isEqualTo("stored\nfile\nunsent\n");
            assertThat(mounts.sh("timeout 1 cat patient/file || echo $?")).isEqualTo("124\n");
            unsent.write(1);
            assertThatThrownBy(unsent::close).isInstanceOf(IOException.class);
            assertThat(mounts.logs()).contains("a request failed");
            assertThat(waiting.process().isAlive()).isTrue();
        } finally {
            cluster.up();
        }
        mounts.user.ended(waiting, Mounts.MINUTES_MAX);
        mounts.sh("ls hasty/later; echo again > hasty/file");
    }
}
