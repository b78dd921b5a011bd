package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What real programs cost in a mount: round trips, bytes and log entries. */
@Tag("full")
@Tag("mount-costs")
@Isolated
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MountCostTest {
    private static final int MIB = 1 << 20;
    private static final String PACKAGES = "/usr/lib/python3/dist-packages";

    /** Without batches, 500 files take 1,000 entries and more. */
    private static final int ENTRIES_MAX = 150;

    private static final int POLLS = 5;

    /** A poll gives the writer a few turns. Each has a grant, a recall, a batch, an open file's handle and an end. */
    private static final int ENTRIES_A_POLL = 3 * 5;

    private static TestCluster cluster;
    private static Mounts mounts;
    private static MountCosts costs;

    @BeforeAll
    static void start() throws Exception {
        Program.requireMounts();
        Program.require("python3", "git", "rsync", "setfacl", "ss");
        cluster = TestCluster.start(1);
        mounts = new Mounts(cluster);
        costs = new MountCosts(cluster, mounts);
        mounts.mount("/", "fast", "--delegate");
        mounts.mount("/", "plain");
        mounts.mount("/", "bounded", "--read", "bounded=5000");
        mounts.sh("""
        for d in 0 1 2 3 4; do mkdir -p source/$d; head -c 200000 /dev/urandom | split -b 2000 - source/$d/; done
        tar -cf source.tar source
        mkdir fast/team; chmod 2775 fast/team; setfacl -d -m g:100:rwx fast/team
        """);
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

    /** First, so that no housekeeping for the other tests counts. */
    @Order(1)
    @Test
    void pythonPackages_areSearchedInBatches_andImportedAgainWithoutTheirContent() throws Exception {
        assumeTrue(Files.exists(Path.of(PACKAGES, "pandas")), "needs the package python3-pandas");
        long files = Long.parseLong(mounts.sh(
                        "mkdir fast/env; tar -C " + PACKAGES
                                + " --exclude tests -c numpy pandas | tar -C fast/env -x; find fast/env -type f | wc -l; touch fast")
                .strip());
        String script = "cd %s/env; /usr/bin/python3 -B -c 'import numpy, pandas; assert \"/env/\" in pandas.__file__'";

        MountCosts.Cost search = costs.of("bounded", "grep -rc --exclude '*.so' import bounded/env");
        assertThat(search.roundTrips()).isLessThanOrEqualTo(files / 10);
        for (String mount : List.of("plain", "bounded")) {
            mounts.sh(script.replace("%s", mount));
            MountCosts.Cost warm = costs.of(mount, script.replace("%s", mount));
            assertThat(warm.bytes()).isLessThanOrEqualTo(MIB);

            // The import opens about 600 files, each of which would take an entry for a handle.
            assertThat(warm.entries()).isLessThanOrEqualTo(60);
            if (mount.equals("bounded")) {
                assertThat(warm.roundTrips()).isLessThanOrEqualTo(60);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tar -C $to -xvf source.tar >&7",
                "cp -r source $to",
                "cp -a source $to",
                "rsync -a source $to",
                "python3 -c \"import shutil; shutil.copytree('source', '$to/source')\""
            })
    void aCopyOf500Files_besideALog_belowADefaultList_isBatched(String copy) throws Exception {
        requireBatched(ENTRIES_MAX, "exec 7>fast/log; to=$(mktemp -dp fast/team); " + copy + "; sync $to");
    }

    @Test
    void aCopyOf500FilesWithChunks_isBatched() throws Exception {
        mounts.sh("mkdir photos; head -c 50000000 /dev/urandom | split -b 100000 - photos/");
        requireBatched(ENTRIES_MAX, "cp -r photos fast/; sync fast");
        mounts.sh("diff -r photos plain/photos");
    }

    @Test
    void aCopyOf500Files_besideAPoller_isBatched() throws Exception {
        mounts.sh("git init -q plain/polled");
        requireBatched(ENTRIES_MAX + POLLS * ENTRIES_A_POLL, """
        poll="git -C $PWD/plain/polled --no-optional-locks status -uall >/dev/null && echo polled &"
        # The archive has about 125 records. So the polls are spread over the copy, however long that takes.
        tar -C fast/polled -xf source.tar --checkpoint=23 --checkpoint-action=exec="$poll" | wc -l | grep -x %d
        sync fast""".replace("%d", Integer.toString(POLLS)));
    }

    @Test
    void gitStatus_afterOtherGitCommands_takesFewRoundTrips() throws Exception {
        // Git reads each file again that was changed in the same second as its index.
        mounts.sh("""
        git init -q fast/walked; cd fast/walked; seq 200 | xargs mkdir; seq -f %g/file 200 | xargs touch -d yesterday
        git add .; touch ..; git status -s >/dev/null""");
        // Without a read delegation, each directory takes at least one.
        long bound = 200;

        // A walk doesn't wait for its grant, so one slow sync of the log can outlast it.
        long least = Long.MAX_VALUE;
        for (int walks = 0; walks < 3 && least > bound; walks++) {
            // After the pause, the mount takes a delegation of .git alone.
            mounts.sh("sleep 2; touch fast; for i in 1 2 3 4; do git -C fast/walked config test.count $i; done");
            MountCosts.Cost cost = costs.of("fast", "git -C fast/walked status -s >/dev/null");
            least = Math.min(least, cost.roundTrips());
        }

        assertThat(least).isLessThanOrEqualTo(bound);
    }

    private static void requireBatched(int entriesMax, String script) throws Exception {
        assertThat(costs.entries(script)).isLessThanOrEqualTo(entriesMax);
    }
}
