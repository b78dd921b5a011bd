"""Measures large content through curl, the commands and the mount, beside SeaweedFS, and an import into a new cluster.

Both systems keep three copies, and SeaweedFS is asked to sync. Reads go to /dev/null. The jobs take turns in each round, ratios are
taken within a round, and a first round doesn't count.
"""
import argparse
import os
import shutil
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import mounts

# Among the ports of mounts.seaweedfs.
FILER_PORT = 208
# By title: what takes the seconds of a round, and the title of the job to compare it with.
Jobs = dict[str, tuple[Callable[[int], float], str]]


def timed(*command: str | Path) -> float:
    signal.alarm(mounts.JOB_SECONDS)
    began = time.perf_counter()
    mounts.run(*command)
    signal.alarm(0)
    return time.perf_counter() - began


def curl(*arguments: str | Path) -> float:
    return timed("curl", "--fail", "--silent", "--show-error", "--noproxy", "*", "--output", os.devnull, *arguments)


def content_jobs(machine: mounts.Machine, launcher: Path, port: int, mebibytes: int) -> Jobs:
    point = mounts.SYSTEMS["metroon"].start(machine, port)
    data = machine.work / "metroon"
    url = f"http://{mounts.HOST}:{port}/v1/content"
    source = machine.work / "source"
    source.write_bytes(os.urandom(mebibytes * mounts.MIB))

    def fresh() -> Path:
        """The source with other bytes in each chunk: equal chunks would be stored once."""
        with mounts.opened(source, os.O_WRONLY) as file:
            for index in range(mebibytes):
                os.pwrite(file, os.urandom(16), index * mounts.MIB)
        mounts.run("sync", "-f", source)
        return source

    jobs: Jobs = {
        "write by curl": (lambda n: curl("-T", fresh(), f"{url}/curl{n}"), "write to SeaweedFS"),
        "read by curl": (lambda n: curl(f"{url}/curl{n}"), "read from SeaweedFS"),
        "`metroon put`": (lambda n: timed(launcher, "put", "--data", data, fresh(), f"/metroon/put{n}"), "write by curl"),
        "`metroon get`": (lambda n: timed(launcher, "get", "--data", data, f"/metroon/put{n}", os.devnull), "read by curl"),
        "read in the mount": (lambda n: timed("dd", f"if={point}/put{n}", f"of={os.devnull}", "bs=1M"), "read by curl"),
        "write in the mount": (lambda n: timed("dd", f"if={fresh()}", f"of={point}/dd{n}", "bs=1M", "conv=fsync"), "write by curl"),
    }
    if shutil.which("weed"):
        mounts.SYSTEMS["seaweedfs"].start(machine, port)
        filer = f"http://{mounts.HOST}:{port + FILER_PORT}"
        jobs["write to SeaweedFS"] = (lambda n: curl("-T", fresh(), f"{filer}/curl{n}?fsync=true"), "")
        jobs["read from SeaweedFS"] = (lambda n: curl(f"{filer}/curl{n}"), "")
    else:
        print("SeaweedFS is left out: weed is not on the PATH", file=sys.stderr)
    return jobs


def first_import(machine: mounts.Machine, launcher: Path, port: int, tree: Path) -> float:
    data = machine.work / "import"
    mounts.run(launcher, "up", "--data", data, "--http-port", str(port + 10))
    try:
        return timed(launcher, "import", "--data", data, tree, "/tree")
    finally:
        mounts.run(launcher, "down", "--purge", "--data", data)


def measure(jobs: Jobs, rounds: int) -> None:
    times: dict[str, list[float]] = {title: [] for title in jobs}
    for number in range(rounds + 1):
        for title, (job, _) in jobs.items():
            times[title].append(job(number))
            print(f"round {number}, {title}: {times[title][-1]:.2f} s", file=sys.stderr, flush=True)
    print("| | Seconds | Ratio | To |\n|---|---|---|---|")
    for title, (_, other) in jobs.items():
        ratios = [own / theirs for own, theirs in zip(times[title], times.get(other, []), strict=False)][1:]
        compared = f"{statistics.median(ratios):.2f} | {other}" if ratios else "|"
        print(f"| {title} | {statistics.median(times[title][1:]):.2f} | {compared} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="content.sh", description=__doc__)
    parser.add_argument("--rounds", type=int, default=3, help="measured rounds (default: 3)")
    parser.add_argument("--mebibytes", type=int, default=512, help="size of the large file; 0 for none (default: 512)")
    parser.add_argument("--tree", type=Path, help="a directory to import, such as /usr/share/doc")
    parser.add_argument("--also", type=Path, metavar="LAUNCHER", help="another build of Metroon that imports it too")
    parser.add_argument("--port", type=int, default=22000, help="the first of 220 ports that may be used (default: 22000)")
    chosen = parser.parse_args()
    if chosen.rounds < 1 or chosen.mebibytes < 0:
        parser.error("--rounds must be positive, and --mebibytes not negative")
    for number in (signal.SIGALRM, signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, mounts.stop)
    launcher = Path(os.environ["METROON"]).absolute()
    with tempfile.TemporaryDirectory(prefix="metroon-content-") as work, mounts.Machine(Path(work).resolve()) as machine:
        if chosen.mebibytes:
            measure(content_jobs(machine, launcher, chosen.port, chosen.mebibytes), chosen.rounds)
        # In rounds of their own: in a virtual machine, the memory that a deleted cluster frees could favour the next write.
        if chosen.tree:
            other = "import by the other build"
            jobs: Jobs = {"import": (lambda _: first_import(machine, launcher, chosen.port, chosen.tree), other)}
            if chosen.also:
                jobs[other] = (lambda _: first_import(machine, chosen.also.absolute(), chosen.port, chosen.tree), "")
            measure(jobs, chosen.rounds)


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError) as failure:
        sys.exit(f"content.sh: {failure}")
