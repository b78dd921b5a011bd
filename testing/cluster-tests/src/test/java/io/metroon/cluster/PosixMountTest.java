package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs work in two mounts of three nodes, of which the second can't see them. The scripts in {@code mount/} say what they check. */
@Tag("full")
@Order(1)
class PosixMountTest {
    private static final String SEED = Long.toString(Seeds.one("mount"));

    private static TestCluster cluster;
    private static Mounts mounts;
    private static Path first;
    private static Path second;

    @BeforeAll
    static void start() throws Exception {
        Program.requireMounts();
        Program.require("python3");
        cluster = TestCluster.startInMemory(3);
        mounts = new Mounts(cluster);
        cluster.run("mkdir", "/shared");
        first = mounts.mount("/shared", "first");
        second = mounts.mountUnseeing("/shared", "second");
    }

    @AfterEach
    void noProgramGotAnError() throws Exception {
        assertThat(mounts.logs()).isEmpty();
    }

    @AfterAll
    static void stop() throws IOException {
        try {
            if (mounts != null) {
                mounts.close();
            }
        } finally {
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    /** Makes a directory, and waits until the second mount has it too. */
    private static String shared(String name) throws Exception {
        mounts.sh("mkdir first/" + name + "; ls second");
        return name;
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(Mounts.MINUTES_MAX))
                .until(condition);
    }

    private static void killLeader() {
        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        cluster.revive(leader);
        cluster.awaitReady();
    }

    @ParameterizedTest
    @CsvSource({"calls, 800, 4000", "content, 200, 400"})
    void randomCalls_giveTheResultsOfALocalDirectory_alsoWhileTheLeaderIsKilled(String script, int least, int whole)
            throws Exception {
        String name = shared(script);
        Path local = mounts.directory("local-" + name);
        Path end = mounts.user.work().resolve("end-" + name);
        Program.Started calls = mounts.user.start(
                Map.of(),
                Program.script("mount/" + script + ".py"),
                SEED,
                Integer.toString(Effort.of(least, whole)),
                first.resolve(name).toString(),
                local.toString(),
                second.resolve(name).toString(),
                end.toString());

        await(() -> !calls.process().isAlive() || calls.said().contains(" calls"));
        killLeader();
        Files.createFile(end);

        assertThat(mounts.user.ended(calls, Mounts.MINUTES_MAX)).contains("equal");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "appends",
                "sqlite",
                "locks",
                "deadlock",
                "handles",
                "opens",
                "moves",
                "paths",
                "backups",
                "races",
                "delays"
            })
    void twoMounts_agree(String check) throws Exception {
        String name = shared(check);
        String said = mounts.user.run(
                Mounts.MINUTES_MAX,
                Program.script("mount/two.py"),
                check,
                "first/" + name,
                "second/" + name,
                "" + Effort.of(20, 100));
        if (check.equals("delays")) {
            Report.line("mount, until a change shows in another mount: %s", said.strip());
        }
    }

    @Test
    void twoMounts_thatTakeTurns_giveTheResultsOfALocalFile() throws Exception {
        String name = shared("turns");

        assertThat(mounts.user.run(
                        Mounts.MINUTES_MAX,
                        Program.script("mount/turns.py"),
                        SEED,
                        "" + Effort.of(300, 3_000),
                        "first/" + name,
                        "second/" + name,
                        mounts.directory("local-" + name).toString()))
                .contains("equal");
    }

    @Test
    void aListWithAnEmptyMask_keepsOutWhomItNames_asTheClusterDoes() throws Exception {
        Program.require("setfacl", "setpriv");
        shared("masked");

        assertThat(mounts.sh("""
            echo secret >first/masked/file
            setfacl -m u:61001:-,g::-,o::r first/masked/file
            cd second/masked
            ! LC_ALL=C setpriv --reuid 61001 --regid 61001 --clear-groups cat file 2>&1
            setpriv --reuid 61002 --regid 61002 --clear-groups cat file
            """)).containsOnlyOnce("Permission denied").containsOnlyOnce("secret");
    }

    @Test
    void theSetIdBitsOfAnOpenFile_yieldToAnotherUsersWrite_butNotToItsChown() throws Exception {
        shared("set-id");

        assertThat(mounts.sh("""
                cd first/set-id; exec 3>>program; chmod 6755 program
                other="setpriv --reuid 61001 --regid 62001 --clear-groups"
                LC_ALL=C $other chown '' program 2>&1 | grep -o 'not permitted'
                stat -c %a program
                $other echo more >&3
                stat -c %a program
                """)).isEqualTo("not permitted\n6755\n755\n");
    }

    @Test
    void aCopyOfAWholeFile_movesNoBytes_alsoFromASnapshot() throws Exception {
        shared("copies");
        // Read and written, the hole would take room. cat calls copy_file_range(2) since coreutils 9.1.
        mounts.sh("cd first/copies; echo first >a; truncate -s 64M a; echo last >>a");
        cluster.run("snapshot", "create", "/shared/copies", "s");

        assertThat(mounts.sh("""
            cd first/copies
            cat a >b
            cat .snapshot/s/a >c
            echo changed >a
            cd ../../second/copies
            head -qn 1 b c; tail -qc 5 b c; stat -c %b b c
            """).lines()).containsExactly("first", "first", "last", "last", "1", "1");
    }

    /** dd sets the flag on its standard input after the open, as InnoDB does. The kernel doesn't repeat such a read. */
    @Test
    void aDirectRead_findsTheEndOfAFileThatAnotherMachineHasCut() throws Exception {
        shared("direct");

        assertThat(mounts.sh("""
            head -c 1M /dev/zero >second/direct/f
            stat first/direct/f >/dev/null
            truncate -s 1000 second/direct/f
            dd iflag=direct bs=4096 status=none of=direct.out <first/direct/f
            stat -c %s direct.out
            """)).isEqualTo("1000\n");
    }

    @Test
    void aQuota_showsInDf_andRefusesWhatExceedsIt() throws Exception {
        cluster.run("quota", "set", "/shared/" + shared("limited"), "--files", "2", "--bytes", "1M");

        String said = mounts.sh("""
                cd first/limited
                export LC_ALL=C
                head -c 262144 /dev/zero >a
                df --output=size,used,itotal,iused . a | tail -n 2
                ! dd if=/dev/zero of=b bs=1M count=1 conv=fsync 2>&1
                ! touch c 2>&1
                rm a b
                """);

        assertThat(said)
                .containsPattern("(?m)^( *1024 +256 +2 +1\n){2}")
                .containsPattern("'b': Disk quota exceeded")
                .contains("'c': Disk quota exceeded");
    }

    @Test
    @Tag("mount-programs")
    void gitCompilersAndRsync_workWhileLeadersAreKilled() throws Exception {
        Program.require("git", "rsync", "make", "gcc", "javac", "setfacl", "setfattr");
        Path local = mounts.directory("local-programs");
        Program.Started programs = mounts.user.start(
                Map.of(),
                Program.script("mount/programs.sh"),
                first.resolve(shared("programs")).toString(),
                local.toString(),
                Program.script("../.."),
                "" + Effort.of(20, 200));

        Path steps = local.resolve("steps");
        for (String step : List.of("git", "build", "rsync")) {
            await(() -> !programs.process().isAlive()
                    || (Files.exists(steps) && Files.readAllLines(steps).contains(step)));
            killLeader();
        }

        mounts.user.ended(programs, Mounts.MINUTES_MAX);
        mounts.sh("git -C second/programs/clone fsck --full --strict");
        cluster.awaitEqualDigests();
    }

    @Test
    void snapshots_showOldFilesUnderOtherInodeNumbers_andRefuseChanges() throws Exception {
        mounts.sh("mkdir -p first/kept/below; echo old > first/kept/below/file");
        cluster.run("snapshot", "create", "/shared/kept", "monday");
        mounts.sh("echo newer > first/kept/below/file");
        cluster.run("snapshot", "create", "/shared/kept", "tuesday");

        assertThat(mounts.sh("""
                        cd first/kept
                        export LC_ALL=C
                        ls -A . .snapshot
                        find .snapshot -type f | sort | xargs cat
                        stat -c %i . .snapshot .snapshot/* below/file .snapshot/*/below/file | sort -u | wc -l
                        ! touch .snapshot/monday/new .snapshot/monday/below/file
                        cp .snapshot/monday/below/file below/file
                        cat below/file
                        """)).isEqualTo("""
                        .:
                        below

                        .snapshot:
                        monday
                        tuesday
                        old
                        newer
                        7
                        touch: cannot touch '.snapshot/monday/new': Read-only file system
                        touch: cannot touch '.snapshot/monday/below/file': Read-only file system
                        old
                        """);

        mounts.sh("cat second/kept/below/file");
        cluster.run("snapshot", "rollback", "/shared/kept", "tuesday");
        assertThat(mounts.sh("cat second/kept/below/file")).isEqualTo("newer\n");
    }

    @Test
    void aDirectoryOfSeveralPages_canBeRemovedWhileItIsRead() throws Exception {
        int files = Effort.of(1_100, 2_100);
        mounts.sh("mkdir local-many; cd local-many; seq " + files + " | xargs touch");
        cluster.run("import", mounts.user.work().resolve("local-many").toString(), "/shared/many");

        assertThat(mounts.sh("""
                        ls first > /dev/null
                        python3 -c 'import os; print(sum(os.unlink(e) is None for e in os.scandir("first/many")))'
                        rmdir second/many
                        """)).isEqualTo(files + "\n");
    }
}
