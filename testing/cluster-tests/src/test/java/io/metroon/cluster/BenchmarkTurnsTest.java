package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How {@code deploy/benchmarks/mounts.sh} pauses the systems that it doesn't time. */
@Tag("full")
@Tag("tools")
class BenchmarkTurnsTest {
    private static List<String> printedBy(String script) throws Exception {
        Program.require("python3");
        String benchmarks = DocumentsTest.CHECKOUT.resolve("deploy/benchmarks").toString();
        String head = "import subprocess, sys, time\nsys.path.insert(0, sys.argv[1])\nimport turns\n";
        try (Program program = new Program("turns")) {
            // The last argument lets the program find the script and its children when it cleans up.
            return program.run(
                            1,
                            "python3",
                            "-B",
                            "-c",
                            head + script,
                            benchmarks,
                            program.work().toString())
                    .lines()
                    .toList();
        }
    }

    @Test
    void aTurn_pausesWhatItsSystemDoesNotNeed_withBreaks_untilItEndsOrFails() throws Exception {
        String script = """
                processes = {name: subprocess.Popen(["sleep", "60"]) for name in ("own", "shared", "other", "dead")}
                machine = turns.Turns()
                machine.add("timed", [processes[name].pid for name in ("own", "shared")])
                machine.add("idle", [processes[name].pid for name in ("shared", "other", "dead")])
                dead = processes.pop("dead")
                dead.kill()
                dead.wait()

                def stopped():
                    return [name for name, one in processes.items() if open(f"/proc/{one.pid}/stat").read().split()[2] == "T"]

                def await_stopped(expected):
                    while stopped() != expected:
                        time.sleep(0.001)

                with machine.of("timed"):
                    for expected in (["other"], [], ["other"]):
                        await_stopped(expected)
                try:
                    with machine.of("the floor"):
                        await_stopped(["own", "shared", "other"])
                        raise RuntimeError("a job has failed")
                except RuntimeError as failure:
                    print(failure, stopped())
                for one in processes.values():
                    one.kill()
                """;

        assertThat(printedBy(script)).containsExactly("a job has failed []");
    }

    @Test
    void aTurn_waitsForEverySystemToRest_andNamesOneThatDoesNot() throws Exception {
        String script = """
                # On a busy machine, a loop gets only a part of a processor.
                turns.RESTING_SHARE, turns.RESTING_SECONDS, turns.REST_WAIT_SECONDS = 0.001, 1, 3
                machine = turns.Turns()
                loop = "import time\\nwhile time.process_time() < 60: pass"
                for name, command in (("idle", ["sleep", "60"]), ("busy", [sys.executable, "-c", loop])):
                    process = subprocess.Popen(command)
                    machine.add(name, [process.pid])
                    began = time.monotonic()
                    with machine.of("idle"):
                        print(name, flush=True)
                    process.kill()
                print(time.monotonic() - began >= 3)
                """;

        assertThat(printedBy(script))
                .containsExactly("idle", "A turn begins although busy has not come to rest in 3 s.", "busy", "True");
    }
}
