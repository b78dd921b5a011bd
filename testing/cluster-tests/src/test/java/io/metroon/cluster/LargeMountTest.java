package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mount with its default memory and compilers, a tree of real size, and hundreds of threads. */
@Tag("full")
@Tag("mount-costs")
class LargeMountTest {
    private static final long MIB = 1 << 20;

    @Test
    void countsAndMemory_stayWithinTheirBounds() throws Exception {
        Program.requireMounts();
        Program.require("python3", "git", "ss");
        try (TestCluster cluster = TestCluster.start(1);
                Mounts mounts = new Mounts(cluster, "")) {
            MountCosts costs = new MountCosts(cluster, mounts);
            mounts.sh("""
        mkdir -p local/tree local/large local/medium; cd local
        head -c 192M /dev/urandom | split -b 24M - large/
        head -c 200000000 /dev/urandom | split -b 500000 - medium/
        # git status reads each file that is from the same second as the index.
        cd tree; for d in $(seq 350); do mkdir $d; (cd $d; touch -d yesterday $(seq 199)); done
        git --git-dir ../../git --work-tree . init -q; git --git-dir ../../git --work-tree . add .
        """);
            cluster.run("import", mounts.user.work().resolve("local").toString(), "/data");
            mounts.mount("/data", "m");

            String git = "git --git-dir git --work-tree m/tree -c core.checkStat=minimal -c core.trustCtime=false ";
            assertThat(costs.of("m", git + "status -suno >/dev/null").roundTrips())
                    .isLessThanOrEqualTo(2 * 351);
            mounts.sh(git + "status -s >/dev/null");
            assertThat(costs.of("m", git + "status -s >/dev/null").roundTrips()).isLessThanOrEqualTo(2 * 351);

            for (int readers : new int[] {4, 8}) {
                mounts.sh("for f in m/large/*; do dd if=$f iflag=nocache count=0 status=none; done");
                assertThat(costs.of("m", "ls m/large/* | xargs -n 1 -P " + readers + " md5sum")
                                .bytes())
                        .isBetween(192 * MIB, 192 * MIB * 11 / 10);
            }

            mounts.sh("""
        python3 - <<'END'
        import concurrent.futures, os, pathlib, threading
        names = os.listdir("local/medium")
        together = threading.Barrier(len(names), timeout=300)
        def work(number):
            together.wait()
            content = pathlib.Path("m/medium", names[number]).read_bytes()
            assert content == pathlib.Path("local/medium", names[number]).read_bytes()
            pathlib.Path(f"m/tree/{number % 350 + 1}/copy-{number}").write_bytes(content)
            together.wait()
            assert len(os.listdir(f"m/tree/{number % 350 + 1}")) >= 200
        list(concurrent.futures.ThreadPoolExecutor(len(names)).map(work, range(len(names))))
        END
        """);
            long peakKib = Long.parseLong(mounts.sh("awk '/VmHWM/ { print $2 }' /proc/"
                            + mounts.process("m").pid() + "/status")
                    .strip());
            Report.line("the mount's process has had %d MiB", peakKib >> 10);
            assertThat(peakKib << 10).isLessThan(300 * MIB);
        }
    }
}
