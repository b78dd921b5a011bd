"""Measures Metroon's mount beside MooseFS with a tree of real size, and a round trip between the mounts and the servers.

The servers are those of mounts.sh. One mount of each system writes, for Metroon with --delegate, and others read. The tree has this machine's
headers, Python modules and shared files of up to 256 KiB. Jobs on the tree run once, and the short ones in rounds.
Needs root, /dev/net/tun and Debian's python3-pandas.
"""
import argparse
import dataclasses
import functools
import itertools
import os
import random
import shutil
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import lone
import mounts
import slow_link
from mounts import MIB, run

PACKAGES = Path("/usr/lib/python3/dist-packages")
SOURCES = [Path("/usr/include"), PACKAGES, Path("/usr/share")]
FILE_BYTES_MAX = 256 << 10
READERS = 4
WARM_UP_FILES = 300
JOB_SECONDS = 1800
MOOSEFS = "MooseFS"
# The seconds of each round, by job and mount.
Times = dict[str, dict[str, list[float]]]


@dataclasses.dataclass
class Tree:
    """Real files with their archive, and a repository that stays on the local disk."""

    work: Path
    names: list[str]
    mebibytes: int

    def git(self, tree: Path, *words: str) -> None:
        run(*mounts.GIT, "-c", "core.checkStat=minimal", "-c", "core.trustCtime=false", "-c", "core.compression=0", "--no-optional-locks",
            "--git-dir", self.work / "git", "-C", tree, "--work-tree", ".", *words)


def real_files() -> Iterator[Path]:
    for source in SOURCES:
        yield from (path for path in sorted(source.rglob("*"))
                    if not path.is_symlink() and path.is_file() and path.stat().st_size <= FILE_BYTES_MAX)


def prepare(work: Path, files: int, mebibytes: int) -> Tree:
    tree = Tree(work, [str(path.relative_to("/usr")) for path in itertools.islice(real_files(), files)], mebibytes)
    if len(tree.names) < files:
        raise RuntimeError(f"this machine has only {len(tree.names)} suitable files: lower --files")
    for name in tree.names:
        (work / "tree" / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(Path("/usr", name), work / "tree" / name)
    run("tar", "-C", work, "-cf", work / "tree.tar", "tree")
    tree.git(work / "tree", "init")
    tree.git(work / "tree", "add", "--force", ".")
    return tree


def untar(directory: Path, tree: Tree) -> None:
    run("tar", "-C", directory, "-xf", tree.work / "tree.tar")
    run("sync", directory)


def status(directory: Path, tree: Tree) -> None:
    tree.git(directory / "tree", "status", "--short")


def remove(directory: Path, _: Tree) -> None:
    run("rm", "-r", directory / "tree")
    run("sync", directory)


def grep(directory: Path, _: Tree) -> None:
    run("grep", "-rc", "include", directory / "tree")


def epoch(directory: Path, tree: Tree) -> None:
    """The first epoch was that of grep."""
    for name in random.Random(1).sample(tree.names, len(tree.names) // 2):
        if (directory / "tree" / name).read_bytes() != (tree.work / "tree" / name).read_bytes():
            raise RuntimeError(f"{directory}: wrong bytes in {name}")


def import_packages(directory: Path, _: Tree) -> None:
    run("env", f"PYTHONPATH={directory.parent}/packages", "/usr/bin/python3", "-B", "-c", "import numpy, pandas")


def large_readers(turn: int, directory: Path, _: Tree) -> None:
    """Each round has files of its own, which no reader has cached."""
    numbers = range(turn * READERS, (turn + 1) * READERS)
    with ThreadPoolExecutor(READERS) as threads:
        list(threads.map(lambda number: run("dd", f"if={directory}/large-{number}", "of=/dev/null", "bs=1M"), numbers))


@dataclasses.dataclass
class System:
    """The mounts of one directory, by their titles."""

    writer: dict[str, Path]
    readers: dict[str, Path]

    def point(self) -> Path:
        return next(iter(self.writer.values()))


def play(systems: list[System], tree: Tree, name: str, rounds: int = 1) -> Times:
    """Runs all jobs in a new directory. The systems take turns in each."""
    times: Times = {}

    def each(title: str, job: Callable[[Path, Tree], None], reads: bool, runs: int = 1) -> None:
        for system in systems:
            os.utime(system.point())  # ends the delegations
            for mount, point in (system.readers if reads else system.writer).items():
                for _ in range(runs):
                    signal.alarm(JOB_SECONDS)
                    began = time.perf_counter()
                    job(point / name, tree)
                seconds = time.perf_counter() - began
                times.setdefault(title, {}).setdefault(mount, []).append(seconds)
                print(f"{name}, {title}, {mount}: {seconds:.2f} s", file=sys.stderr, flush=True)

    for system in systems:
        (system.point() / name).mkdir()
        for number in range(rounds * READERS):
            (system.point() / name / f"large-{number}").write_bytes(os.urandom(tree.mebibytes * MIB // READERS))
    each(f"untar of {len(tree.names):,} files", untar, reads=False)
    each("`git status`", status, reads=False)
    each("cold `grep -r`", grep, reads=True)
    each(f"second epoch over {len(tree.names) // 2:,} files", epoch, reads=True)
    for _ in range(rounds):
        each("warm `import numpy, pandas`", import_packages, reads=True, runs=2)
    for turn in range(rounds):
        each(f"four readers of {tree.mebibytes} MiB", functools.partial(large_readers, turn), reads=True)
    each("`rm -r`", remove, reads=False)
    signal.alarm(0)
    return times


def warm_up(system: System, tree: Tree, seconds: int) -> bool:
    rounds = itertools.count()
    return lone.level_off(
        lambda: sum(sum(map(sum, job.values())) for job in play([system], tree, f"warm-up-{next(rounds)}").values()), seconds)


def start(machine: mounts.Machine, port: int) -> list[System]:
    def reader(name: str, *more: str) -> Path:
        launcher = Path(os.environ["METROON"]).absolute()
        return machine.mount(name, lambda point: [
            launcher, "mount", "--foreground", *more, "--data", machine.work / "metroon", "/delegated", point])

    return [System({"`--delegate`": mounts.delegated(machine, port)},
                   {"default": reader("default"), "`bounded=1000`": reader("bounded", "--read", "bounded=1000")}),
            System({MOOSEFS: mounts.moosefs(machine, port)}, {MOOSEFS: mounts.moosefs_mount(machine, port, "moosefs-reader")})]


def row(title: str, own: list[float], peer: list[float]) -> str:
    return f"| {title} | {statistics.median(own):.2f} | {statistics.median(peer):.2f} | {lone.ratio(own, peer)} |"


def table(times: Times) -> str:
    rows = [row(f"{job}, {mount}", of[mount], of[MOOSEFS]) for job, of in times.items() for mount in of if mount != MOOSEFS]
    return "\n".join(["| | Seconds | MooseFS | ÷ MooseFS |", "|---|---|---|---|", *rows])


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="mounts.sh --distant", description=__doc__)
    parser.add_argument("--files", type=int, default=20_000, help="files in the tree (default: 20000)")
    parser.add_argument("--mebibytes", type=int, default=192, help="size of the four large files together (default: 192)")
    parser.add_argument("--rounds", type=int, default=5, help="of the import and the large readers (default: 5)")
    parser.add_argument("--round-trip", type=float, default=1, metavar="MS", help="what the link adds (default: 1)")
    parser.add_argument("--warm-up", type=int, default=180, metavar="SECONDS",
                        help="Metroon repeats small jobs until their times level off, at most so long (default: 180)")
    parser.add_argument("--port", type=int, default=22000, help="the first of 220 ports that may be used (default: 22000)")
    parser.add_argument("--directory", type=Path, help="where the data goes while it runs (default: the temporary directory)")
    chosen = parser.parse_args()
    if min(chosen.files, chosen.mebibytes, chosen.rounds) < 1 or min(chosen.round_trip, chosen.warm_up) < 0:
        parser.error("--files, --mebibytes and --rounds must be positive, and --round-trip and --warm-up not negative")
    if "OWN_ADDRESS" not in os.environ or not shutil.which("mfsmaster") or not (PACKAGES / "pandas").exists():
        parser.error("this needs root, iproute2, MooseFS and python3-pandas")
    return chosen


def main() -> None:
    chosen = options()
    for number in (signal.SIGALRM, signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, mounts.stop)
    with (tempfile.TemporaryDirectory(prefix="metroon-mounts-", dir=chosen.directory) as work,
          mounts.Machine(Path(work).resolve()) as machine):
        machine.enter = machine.enter_context(slow_link.distant(chosen.round_trip / 1000, os.environ["OWN_ADDRESS"]))
        machine.mount_address = slow_link.FAR
        print(f"A round trip takes {slow_link.measure(machine.enter) * 1000:.2f} ms.", flush=True)
        tree = prepare(machine.directory("inputs"), chosen.files, chosen.mebibytes)
        systems = start(machine, chosen.port)
        run("tar", "-C", PACKAGES, "--exclude", "tests", "-cf", machine.work / "packages.tar", "numpy", "pandas")
        for system in systems:
            (system.point() / "packages").mkdir()
            run("tar", "-C", system.point() / "packages", "-xf", machine.work / "packages.tar")
        if not warm_up(systems[0], prepare(machine.directory("warm-up"), WARM_UP_FILES, min(chosen.mebibytes, 64)), chosen.warm_up):
            print("The warm-up has not levelled off: raise --warm-up.")
        # The small rounds remove too few files for the JIT, and their time is mostly that of the readers.
        for job in (untar, status, remove):
            os.utime(systems[0].point())
            job(systems[0].point(), tree)
        print(table(play(systems, tree, "measured", chosen.rounds)), flush=True)


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError) as failure:
        sys.exit(f"mounts.sh: {failure}")
