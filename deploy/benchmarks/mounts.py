"""Measures Metroon's mount beside MooseFS, SeaweedFS and bindfs, on this machine's loopback interface.

Metroon has three nodes and syncs every change. It is mounted twice, once with --delegate. SeaweedFS has one master, one filer and
three volume servers with a copy each, and otherwise its defaults, which sync nothing. MooseFS has one master and three chunk servers with a
copy each. It syncs its log, and its chunks in the background. bindfs passes calls to the local disk. The systems
take turns in each round, during which the others are paused. Ratios are taken within a round. A table shows their median and their range.

MooseFS needs root, for a network namespace. The baseline is another release of Metroon, whose launcher the variable BASELINE names.
Three further systems take part only if they are named: "secured" has TLS and a user who isn't root, and "raft" the other engine.
"unprivileged" is a mount that may not trace its callers, as one without root where Yama restricts ptrace. It needs root to drop that right.

The job "lone" times one create after the other beside the floor, and "new" the first 2,000 in a new cluster and mount, also of the baseline.
The job "write" is also compared with three synced copies on the local disk.
With --distant as the first option, it measures a large tree over a slow link instead. --creates is short for --systems metroon --jobs lone.
"""
import argparse
import contextlib
import dataclasses
import functools
import itertools
import json
import os
import random
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import lone
from turns import Turns

CHECKOUT = Path(__file__).resolve().parents[2]
HOST = "127.0.0.1"
MIB = 1 << 20
PAGE = 4096
STATS_PER_FILE = 100
WRITERS = 8
PACKAGES = 10
# A rule for each source file, without a compiler, whose time would hide that of the file system.
MAKEFILE = "all: $(patsubst %.java,%.out,$(shell find . -name '*.java'))\n%.out: %.java\n\t@cp $< $@\n"
START_SECONDS = 120
JOB_SECONDS = 300
NEW_FILES = 2000
LOCAL_COPIES = "three copies on the local disk"
GIT = ["git", "-c", "user.name=benchmark", "-c", "user.email=benchmark@localhost", "-c", "safe.directory=*"]


def run(*command: str | Path, **variables: str) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", check=False,
                          env=os.environ | variables)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} failed: {done.stdout}{done.stderr}")
    return done.stdout


@dataclasses.dataclass
class Inputs:
    """What the jobs work with. It is the same for all systems."""

    archive: Path
    repository: Path
    names: list[str]
    mebibytes: int
    block: bytes

    def content(self, index: int) -> bytes:
        """A mebibyte of the large file. No two are equal, and none can be compressed."""
        return self.block[index:index + MIB]

    def pages(self, seed: int) -> list[int]:
        return random.Random(seed).sample(range(self.mebibytes * MIB // PAGE), len(self.names))


def add_lines(directory: Path, names: list[str], line: bytes) -> None:
    for name in names:
        (directory / name).write_bytes((directory / name).read_bytes() + line)


def prepare(work: Path, files: int, mebibytes: int) -> Inputs:
    """Takes the first source files of this checkout."""
    found = (path for path in CHECKOUT.rglob("*.java") if "target" not in path.relative_to(CHECKOUT).parts)
    names = sorted(str(path.relative_to(CHECKOUT)) for path in found)[:files]
    if len(names) < files:
        raise RuntimeError(f"this checkout has only {len(names)} source files")
    repository = work / "sources"
    for name in names:
        (repository / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(CHECKOUT / name, repository / name)
    run("tar", "-C", repository, "-cf", work / "sources.tar", ".")
    for step in (["init", "-b", "main"], ["add", "."], ["commit", "-m", "sources"], ["gc"]):
        run(*GIT, "-C", repository, *step)
    branched = work / "branched"
    run(*GIT, "clone", repository, branched)
    run(*GIT, "-C", branched, "checkout", "-b", "other")
    add_lines(branched, names, b"// on the other branch\n")
    for step in (["commit", "-am", "other"], ["checkout", "main"]):
        run(*GIT, "-C", branched, *step)
    (work / "Makefile").write_text(MAKEFILE)
    for number in range(PACKAGES):
        package = work / f"package-{number}" / "package"
        package.mkdir(parents=True)
        (package / "package.json").write_text(json.dumps({"name": f"package-{number}", "version": "1.0.0"}))
        for index in range(number, files, PACKAGES):
            shutil.copyfile(repository / names[index], package / f"{index}.js")
        run("tar", "-C", package.parent, "-czf", work / f"package-{number}.tgz", "package")
    return Inputs(work / "sources.tar", repository, names, mebibytes, random.Random(1).randbytes(MIB + mebibytes))


@contextlib.contextmanager
def opened(path: Path, flags: int) -> Iterator[int]:
    descriptor = os.open(path, flags, 0o644)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def empty_files(directory: Path, inputs: Inputs) -> None:
    (directory / "empty").mkdir()
    for number in range(len(inputs.names)):
        os.close(os.open(f"{directory}/empty/{number}", os.O_WRONLY | os.O_CREAT, 0o644))


def untar(directory: Path, inputs: Inputs) -> None:
    (directory / "tree").mkdir()
    run("tar", "-C", directory / "tree", "-xf", inputs.archive)


def stats(directory: Path, inputs: Inputs) -> None:
    paths = [f"{directory}/tree/{name}" for name in inputs.names]
    for _ in range(STATS_PER_FILE):
        for path in paths:
            os.stat(path)


def read_tree(directory: Path, inputs: Inputs) -> None:
    for name in inputs.names:
        with opened(directory / "tree" / name, os.O_RDONLY) as file:
            os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
            if os.read(file, MIB) != (inputs.repository / name).read_bytes():
                raise RuntimeError(f"{directory}: wrong bytes in {name}")


def write_at_once(directories: list[Path], inputs: Inputs) -> None:
    def writer(first: int) -> None:
        for number in range(first, len(inputs.names), len(directories)):
            (directories[first] / str(number)).write_bytes(inputs.block[number:number + PAGE])

    with ThreadPoolExecutor(len(directories)) as threads:
        list(threads.map(writer, range(len(directories))))


def writers(directory: Path, inputs: Inputs) -> None:
    own = [directory / "writers" / str(number) for number in range(WRITERS)]
    for one in own:
        one.mkdir(parents=True)
    write_at_once(own, inputs)


def shared(directory: Path, inputs: Inputs) -> None:
    """A system without a second mount has both writers on its first."""
    second = Path(f"{directory.parent}-second")
    (directory / "shared").mkdir()
    write_at_once([directory / "shared", (second / directory.name if second.exists() else directory) / "shared"], inputs)


def project(directory: Path, inputs: Inputs) -> None:
    run(*GIT, "clone", "--quiet", inputs.archive.with_name("branched").as_uri(), directory / "project")


def checkout(directory: Path, _: Inputs) -> None:
    run(*GIT, "-C", directory / "project", "checkout", "--quiet", "other")


def edit(directory: Path, inputs: Inputs) -> None:
    """No branch has the result, so that `commit` stores each file, with or without `checkout` before."""
    add_lines(directory / "project", inputs.names, b"// one more line\n")


def commit(directory: Path, _: Inputs) -> None:
    for step in (["add", "."], ["commit", "-m", "edited"]):
        run(*GIT, "-C", directory / "project", *step)


def build(directory: Path, inputs: Inputs) -> None:
    run("make", "-r", "-j2", "-C", directory / "project", "-f", inputs.archive.with_name("Makefile"))


def install(directory: Path, inputs: Inputs) -> None:
    run("npm", "install", "--offline", "--no-audit", "--no-fund", "--no-update-notifier", "--cache", inputs.archive.with_name("npm"),
        "--prefix", directory / "project", *sorted(inputs.archive.parent.glob("*.tgz")))


def remove(directory: Path, _: Inputs) -> None:
    run("rm", "-r", directory / "tree")


def clone(directory: Path, inputs: Inputs) -> None:
    run(*GIT, "clone", "--quiet", inputs.repository.as_uri(), directory / "clone")


def appends(directory: Path, inputs: Inputs) -> None:
    with opened(directory / "log", os.O_WRONLY | os.O_CREAT | os.O_APPEND) as file:
        for number in range(len(inputs.names)):
            os.write(file, b"%99d\n" % number)
            os.fsync(file)


def write(directory: Path, inputs: Inputs) -> None:
    with opened(directory / "large", os.O_WRONLY | os.O_CREAT) as file:
        for index in range(inputs.mebibytes):
            os.write(file, inputs.content(index))
        os.fsync(file)


@contextlib.contextmanager
def uncached(directory: Path) -> Iterator[int]:
    """The large file without the kernel's pages of the mount. The servers' disks stay cached."""
    with opened(directory / "large", os.O_RDONLY) as file:
        os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
        yield file


def read(directory: Path, inputs: Inputs) -> None:
    with uncached(directory) as file:
        for index in range(inputs.mebibytes):
            if os.read(file, MIB) != inputs.content(index):
                raise RuntimeError(f"{directory}: wrong bytes in mebibyte {index}")


def random_reads(directory: Path, inputs: Inputs) -> None:
    with uncached(directory) as file:
        for page in inputs.pages(1):
            start = sum(divmod(page * PAGE, MIB))
            if os.pread(file, PAGE, page * PAGE) != inputs.block[start:start + PAGE]:
                raise RuntimeError(f"{directory}: wrong bytes in page {page}")


def random_writes(directory: Path, inputs: Inputs) -> None:
    with opened(directory / "large", os.O_WRONLY) as file:
        for page in inputs.pages(2):
            os.pwrite(file, inputs.block[:PAGE], page * PAGE)
        os.fsync(file)


@dataclasses.dataclass
class Job:
    title: str
    work: Callable[[Path, Inputs], None]
    needs: str = ""
    program: str = "git"
    only_reads: bool = False


JOBS = {
    "empty": Job("{files:,} empty files", empty_files),
    "untar": Job("untar of {files:,} source files", untar),
    "stat": Job("{stats:,} cached stats", stats, "untar", only_reads=True),
    "read-tree": Job("read of these files", read_tree, "untar", only_reads=True),
    "rm": Job("`rm -r` of these files", remove, "untar"),
    "clone": Job("`git clone` of these files", clone),
    "writers": Job("{files:,} files of a page, by eight writers", writers),
    "shared": Job("the same by two writers in one directory, for Metroon on two mounts", shared),
    "project": Job("`git clone` with two branches", project),
    "checkout": Job("rested: `git checkout` of {files:,} files", checkout, "project"),
    "edit": Job("rested: editing them", edit, "project"),
    "commit": Job("rested: `git add` and `commit`", commit, "edit"),
    "build": Job("rested: `make -j2` that copies each", build, "project", "make"),
    "install": Job("rested: `npm install` of {files:,} files", install, "project", "npm"),
    "append": Job("{files:,} appends of a line, each with `fsync`", appends),
    "write": Job("write of {mebibytes} MiB, then `fsync`", write),
    "read": Job("read of {mebibytes} MiB", read, "write", only_reads=True),
    "random-read": Job("{files:,} random reads of a page", random_reads, "write", only_reads=True),
    "random-write": Job("{files:,} random writes of a page, then `fsync`", random_writes, "write"),
}


class Machine(contextlib.ExitStack):
    """Starts programs and mounts below one directory, and ends them in reverse order."""

    def __init__(self, work: Path) -> None:
        super().__init__()
        self.work = work
        # The process ids of each cluster's nodes, by its port.
        self.clusters: dict[int, list[int]] = {}
        # Of each program that is started, and of a cluster's nodes for each system that uses it.
        self.pids: list[int] = []
        self.turns = Turns()
        # The port of the cluster behind each of Metroon's mounts.
        self.ports: dict[Path, int] = {}
        self.mounts_twice = False
        # The command under which mounts run, and their own address.
        self.enter: list[str] = []
        self.mount_address = HOST

    def directory(self, name: str) -> Path:
        (self.work / name).mkdir(parents=True, exist_ok=True)
        return self.work / name

    def start(self, name: str, ready: Callable[[], bool], *command: str | Path) -> None:
        log = self.work / f"{name}.log"
        with log.open("wb") as output:
            # In a session of its own, so that Ctrl-C doesn't end a server before its mount.
            process = subprocess.Popen(
                command, cwd=self.work, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        self.callback(end, process)
        self.pids.append(process.pid)
        deadline = time.monotonic() + START_SECONDS
        while not ready():
            if process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"{name} did not start: {log.read_text(errors='replace')[-2000:]}")
            time.sleep(0.05)

    def mount(self, name: str, command: Callable[[Path], list[str | Path]]) -> Path:
        point = self.directory(f"mounts/{name}")
        self.callback(unmount, point)  # for a mount that comes only while it is given up
        self.start(f"{name}-mount", lambda: os.path.ismount(point), *self.enter, *command(point))
        self.callback(unmount, point)
        # SeaweedFS creates its volumes for the first write, which takes seconds.
        signal.alarm(START_SECONDS)
        with opened(point / "first", os.O_WRONLY | os.O_CREAT) as file:
            os.write(file, bytes(MIB))
            os.fsync(file)
        signal.alarm(0)
        return point


def end(process: "subprocess.Popen[bytes]") -> None:
    process.terminate()
    try:
        process.wait(2)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def unmount(point: Path) -> None:
    subprocess.run(["fusermount3", "-u", "-z", "-q", point], check=False)


def listens(port: int, host: str = HOST) -> Callable[[], bool]:
    def ready() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((host, port)) == 0

    return ready


def require_free(port: int) -> int:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((HOST, port))
        except OSError as taken:
            raise RuntimeError(f"port {port} is in use: give another --port") from taken
    return port


def up(machine: Machine, launcher: Path, data: Path, port: int, *more: str) -> None:
    if port not in machine.clusters:
        machine.callback(lambda: subprocess.run([launcher, "down", "--data", data], capture_output=True, check=False))
        run(launcher, "up", "--nodes", "3", "--data", data, "--http-port", str(port), *more)
        machine.clusters[port] = [node["pid"] for node in json.loads((data / "cluster.json").read_text())["nodes"]]
    machine.pids += machine.clusters[port]


def metroon(machine: Machine, port: int, name: str = "metroon", *more: str, variable: str = "METROON", under: tuple[str, ...] = ()) -> Path:
    launcher = Path(os.environ[variable]).absolute()
    data = machine.work / variable.lower()
    up(machine, launcher, data, port)
    run(launcher, "mkdir", "--data", data, f"/{name}")
    points = [machine.mount(one, lambda point: [*under, launcher, "mount", "--foreground", *more, "--data", data, f"/{name}", point])
              for one in ([name, f"{name}-second"] if machine.mounts_twice else [name])]
    machine.ports[points[0]] = port
    return points[0]


def delegated(machine: Machine, port: int) -> Path:
    return metroon(machine, port, "delegated", "--delegate")


def unprivileged(machine: Machine, port: int) -> Path:
    return metroon(machine, port, "unprivileged", under=("setpriv", "--bounding-set=-sys_ptrace"))


def secured(machine: Machine, port: int) -> Path:
    launcher, data = Path(os.environ["METROON"]).absolute(), machine.work / "secured"
    up(machine, launcher, data, port + 25, "--tls")
    run(launcher, "user", "add", "root", "--data", data)
    run(launcher, "mkdir", "/secured", "--data", data)
    password = json.loads(run(launcher, "user", "add", "load", "--json", "--data", data))["password"]
    run(launcher, "chown", "load:load", "/secured", "--data", data)
    token = machine.work / "token"
    token.write_text(run(launcher, "token", "create", "--data", data, METROON_USER=f"load:{password}"))
    return machine.mount("secured", lambda point: [launcher, "mount", "--foreground", "--token-file", token, "--data", data, "/secured", point])


def raft(machine: Machine, port: int) -> Path:
    launcher, data = Path(os.environ["METROON"]).absolute(), machine.work / "raft"
    up(machine, launcher, data, port + 75, "--engine", "raft")
    run(launcher, "mkdir", "/raft", "--data", data)
    return machine.mount("raft", lambda point: [launcher, "mount", "--foreground", "--data", data, "/raft", point])


def baseline(machine: Machine, port: int) -> Path:
    return metroon(machine, port + 50, "baseline", variable="BASELINE")


def baseline_delegated(machine: Machine, port: int) -> Path:
    return metroon(machine, port + 50, "baseline-delegated", "--delegate", variable="BASELINE")


def counts(port: int) -> tuple[int, int]:
    """The log entries and the HTTP requests of a cluster so far."""
    entries = requests = 0
    for node in range(port, port + 3):
        with lone.DIRECT.open(f"http://{HOST}:{node}/metrics") as answer:
            requests += sum(int(float(line.split()[-1])) for line in answer if line.startswith(b"metroon_http_requests_seconds_count"))
            # Not from a read: a follower that has served one applies each entry at once for a while, which would slow the job down.
            entries = max(entries, int(answer.headers["Metroon-Revision"]))
    return entries, requests


def moosefs(machine: Machine, port: int) -> Path:
    address = os.environ["OWN_ADDRESS"]
    loggers, servers, clients, *chunks = range(port + 190, port + 196)

    def server(name: str, program: str, listening: int, **settings: object) -> None:
        settings.update(WORKING_USER="root", WORKING_GROUP="root", NICE_LEVEL=0, DATA_PATH=machine.directory(name))
        (machine.work / f"{name}.cfg").write_text("".join(f"{key} = {value}\n" for key, value in settings.items()))
        machine.start(name, listens(listening, address), program, "-f", "-c", machine.work / f"{name}.cfg", "start")

    (machine.directory("mfsmaster") / "metadata.mfs").write_text("MFSM NEW")
    (machine.work / "exports").write_text("* / rw,alldirs,admin,maproot=0:0\n")
    server("mfsmaster", "mfsmaster", clients, EXPORTS_FILENAME=machine.work / "exports", CHANGELOG_SAVE_MODE=2,
           MATOML_LISTEN_PORT=loggers, MATOCS_LISTEN_PORT=servers, MATOCL_LISTEN_PORT=clients)
    for own in chunks:
        (machine.work / f"disks-{own}").write_text(f"{machine.directory(f'chunks-{own}')}\n")
        server(f"mfschunkserver-{own}", "mfschunkserver", own, HDD_CONF_FILENAME=machine.work / f"disks-{own}", HDD_FSYNC_BEFORE_CLOSE=1,
               MASTER_HOST=address, MASTER_PORT=servers, CSSERV_LISTEN_PORT=own)
    mounted = moosefs_mount(machine, port, "moosefs")
    run("mfssetgoal", "3", mounted)
    return mounted


def moosefs_mount(machine: Machine, port: int, name: str) -> Path:
    address = os.environ["OWN_ADDRESS"]
    options = f"mfsnice=0,mfsproxy={machine.mount_address}"
    return machine.mount(name, lambda point: ["mfsmount", point, "-f", "-H", address, "-P", str(port + 192), "-o", options])


def seaweedfs_filer(machine: Machine, port: int) -> str:
    ports = iter(range(port + 200, port + 220))

    def server(name: str, kind: str, *options: str) -> str:
        http, grpc = require_free(next(ports)), require_free(next(ports))
        machine.start(name, listens(grpc), "weed", f"-logdir={machine.directory(name)}", kind,
                      f"-ip={HOST}", f"-ip.bind={HOST}", f"-port={http}", f"-port.grpc={grpc}", *options)
        return f"{HOST}:{http}.{grpc}"

    master = server("master", "master", f"-mdir={machine.directory('master')}", "-peers=none", "-telemetry=false",
                    "-defaultReplication=002", "-volumeSizeLimitMB=1024")
    for name in ("volume-1", "volume-2", "volume-3"):
        server(name, "volume", f"-dir={machine.directory(name)}", f"-master={master}", "-max=32")
    return server("filer", "filer", f"-master={master}", f"-defaultStoreDir={machine.directory('filer')}",
                  f"-localSocket={machine.work}/filer.sock")


def seaweedfs(machine: Machine, port: int) -> Path:
    filer = seaweedfs_filer(machine, port)
    cache = machine.directory("seaweedfs-cache")
    return machine.mount("seaweedfs", lambda point: [
        "weed", f"-logdir={cache}", "mount", f"-filer={filer}", f"-dir={point}", f"-cacheDir={cache}",
        f"-localSocket={machine.work}/mount.sock"])


def bindfs(machine: Machine, _: int) -> Path:
    return machine.mount("bindfs", lambda point: ["bindfs", "-f", "--no-allow-other", machine.directory("bindfs"), point])


@dataclasses.dataclass
class System:
    title: str
    program: str
    start: Callable[[Machine, int], Path]
    variable: str = "METROON"


SYSTEMS = {
    "metroon": System("Metroon", "java", metroon),
    "delegated": System("with `--delegate`", "java", delegated),
    "secured": System("with TLS and a user", "java", secured),
    "unprivileged": System("without ptrace", "java", unprivileged),
    "raft": System("with Raft", "java", raft),
    "baseline": System("baseline", "java", baseline, "BASELINE"),
    "baseline-delegated": System("baseline with `--delegate`", "java", baseline_delegated, "BASELINE"),
    "moosefs": System("MooseFS", "mfsmaster", moosefs, "OWN_ADDRESS"),
    "seaweedfs": System("SeaweedFS", "weed", seaweedfs),
    "bindfs": System("bindfs", "bindfs", bindfs),
}
OWN = ("metroon", "delegated")
VARIANTS = ("secured", "unprivileged", "raft")
PEERS = ("moosefs", "seaweedfs", "bindfs")
# Jobs with tables of their own.
LONE_JOBS = ["lone", "new"]
BASELINES = {"baseline": "metroon", "baseline-delegated": "delegated"}
# The seconds of each round, by job and system.
Times = dict[str, dict[str, list[float]]]


def timed(job: str, directory: Path, inputs: Inputs) -> float:
    signal.alarm(JOB_SECONDS)
    run("sync", "-f", inputs.archive)  # or this job would pay for what the last left unwritten
    # Ends the delegations at and below the directory, as 5 s of rest do, so that no job gains by those of an earlier one.
    os.utime(directory.parent)
    began = time.perf_counter()
    JOBS[job].work(directory, inputs)
    took = time.perf_counter() - began
    with opened(directory, os.O_RDONLY) as handle:
        os.fsync(handle)  # or the next system would pay for what this one has not sent
    signal.alarm(0)
    return took


def warm_up(title: str, duration: Callable[[], float], seconds: float) -> None:
    print(f"warming up {title}", file=sys.stderr, flush=True)
    if not lone.level_off(duration, seconds) and seconds:
        print(f"The warm-up of {title} has not levelled off: raise --warm-up.", flush=True)


def all_jobs(point: Path, jobs: list[str], inputs: Inputs) -> float:
    directory = Path(tempfile.mkdtemp(dir=point))
    return sum(timed(job, directory, inputs) for job in jobs)


def repeated(job: str, directory: Path, inputs: Inputs) -> float:
    """The mean time of a job over two seconds."""
    end = time.monotonic() + 2
    times = []
    while time.monotonic() < end:
        times.append(timed(job, directory, inputs))
    return statistics.mean(times)


def warm_up_jobs(name: str, point: Path, jobs: list[str], inputs: Inputs, seconds: int) -> None:
    """Jobs that only read also get a warm-up each. They are so short that the sum of all jobs levels off before their code is compiled."""
    warm_up(name, functools.partial(all_jobs, point, jobs, inputs), seconds)
    for job in (job for job in jobs if seconds and JOBS[job].only_reads):
        directory = Path(tempfile.mkdtemp(dir=point))
        timed(JOBS[job].needs, directory, inputs)
        warm_up(f"{name}, {job}", functools.partial(repeated, job, directory, inputs), seconds)


def guarded(call: Callable[[], float]) -> float:
    signal.alarm(JOB_SECONDS)
    took = call()
    signal.alarm(0)
    return took


def lone_calls(machine: Machine, points: dict[str, Path], chosen: argparse.Namespace) -> lone.Rounds:
    # The system and the call, by title.
    calls: dict[str, tuple[str, Callable[[int], float]]] = {}
    if shutil.which("cc"):
        calls[lone.FLOOR] = lone.FLOOR, functools.partial(lone.floor, machine.work)
    if "metroon" in points:
        calls["a create by HTTP"] = "metroon", functools.partial(lone.by_http, f"http://{HOST}:{machine.ports[points['metroon']]}")
    for name in (name for name in ("metroon", *VARIANTS, "baseline") if name in points):
        calls[f"an empty file in the mount: {SYSTEMS[name].title}"] = name, functools.partial(lone.in_mount, points[name])
    for title, (_, call) in calls.items():
        if title != lone.FLOOR:
            warm_up(title, functools.partial(guarded, functools.partial(call, NEW_FILES if chosen.warm_up else 1)), chosen.warm_up)
    rounds: lone.Rounds = {title: [] for title in calls}
    for _ in range(chosen.rounds):
        for title, (name, call) in calls.items():
            with machine.turns.of(name):
                rounds[title].append(guarded(functools.partial(call, chosen.files)))
    return rounds


def new_clusters(work: Path, chosen: argparse.Namespace) -> lone.Rounds:
    """Each has the machine to itself."""
    systems = [SYSTEMS[name] for name in ("metroon", "baseline") if SYSTEMS[name].variable in os.environ]
    rounds: lone.Rounds = {system.title: [] for system in systems}
    for number in range(1, chosen.rounds + 1):
        for system in systems:
            with Machine(Path(tempfile.mkdtemp(dir=work))) as machine:
                rounds[system.title].append(guarded(functools.partial(lone.in_mount, system.start(machine, chosen.port), NEW_FILES)))
            print(f"round {number}, new, {system.title}: {rounds[system.title][-1]:.2f} ms", file=sys.stderr, flush=True)
        systems.reverse()
    return rounds


def local_copies(inputs: Inputs) -> float:
    """The seconds that the disk needs for the large file of three nodes. The copies stay, as those of the systems do."""
    directories = [Path(tempfile.mkdtemp(dir=inputs.archive.parent)) for _ in range(3)]
    run("sync", "-f", inputs.archive)
    began = time.perf_counter()
    with ThreadPoolExecutor(len(directories)) as threads:
        list(threads.map(functools.partial(write, inputs=inputs), directories))
    return time.perf_counter() - began


def measure(machine: Machine, points: dict[str, Path], jobs: list[str], inputs: Inputs, rounds: int) -> tuple[Times, list[float]]:
    """Also returns the seconds of the local copies in each round."""
    copies = []
    times: Times = {job: {system: [] for system in points} for job in jobs}
    systems = list(points)
    for number in range(1, rounds + 1):
        for system in systems:
            (points[system] / f"round-{number}").mkdir()
        for job in jobs:
            for system in systems:
                port = machine.ports.get(points[system])
                with machine.turns.of(system):
                    before = counts(port) if port else (0, 0)
                    times[job][system].append(timed(job, points[system] / f"round-{number}", inputs))
                    after = counts(port) if port else (0, 0)
                cost = f", {after[0] - before[0]} log entries, {after[1] - before[1]} requests" if port else ""
                print(f"round {number}, {job}, {system}: {times[job][system][-1]:.2f} s{cost}", file=sys.stderr, flush=True)
            if job == "write":
                with machine.turns.of(LOCAL_COPIES):
                    copies.append(local_copies(inputs))
        systems = systems[1:] + systems[:1]
    return times, copies


def table(times: Times, inputs: Inputs) -> str:
    systems = list(next(iter(times.values())))
    pairs = [*itertools.product(OWN, PEERS), *((own, old) for old, own in BASELINES.items()), *((one, "metroon") for one in VARIANTS)]
    pairs = [pair for pair in pairs if set(pair) <= set(systems)]
    rows = [["Seconds"] + [SYSTEMS[system].title for system in systems] + [
        f"{SYSTEMS[one].title} ÷ {SYSTEMS[other].title}" for one, other in pairs]]
    files = len(inputs.names)
    for job, of in times.items():
        ratios = [lone.ratio(of[one], of[other]) for one, other in pairs]
        title = JOBS[job].title.format(files=files, stats=files * STATS_PER_FILE, mebibytes=inputs.mebibytes)
        rows.append([title] + [f"{statistics.median(seconds):.2f}" for seconds in of.values()] + ratios)
    lines = ["| " + " | ".join(row) + " |" for row in rows]
    return "\n".join([lines[0], "|" + "---|" * len(rows[0]), *lines[1:]])


def options() -> argparse.Namespace:
    def some_of(known: list[str]) -> Callable[[str], list[str]]:
        def parse(text: str) -> list[str]:
            if not set(text.split(",")) <= set(known):
                raise argparse.ArgumentTypeError(f"choose from {','.join(known)}")
            return text.split(",")

        return parse

    parser = argparse.ArgumentParser(prog="mounts.sh", description=__doc__)
    parser.add_argument("--quick", action="store_true", help="other defaults: one round, 100 files, 16 MiB, the shortest warm-up")
    parser.add_argument("--rounds", type=int, default=3, help="measured rounds (default: 3)")
    parser.add_argument("--warm-up", type=int, default=600, metavar="SECONDS",
                        help="each system runs small jobs once. Metroon repeats them, and then each one that only reads, until the rate levels off: "
                             "each time for at most so long (default: 600)")
    parser.add_argument("--files", type=int, default=1000, help="files, appends and random accesses of a job (default: 1000)")
    parser.add_argument("--mebibytes", type=int, default=256, help="size of the large file (default: 256)")
    parser.add_argument("--jobs", type=some_of([*JOBS, *LONE_JOBS]), default=[*JOBS, "lone"], help=",".join([*JOBS, *LONE_JOBS]))
    parser.add_argument("--systems", type=some_of(list(SYSTEMS)), default=[name for name in SYSTEMS if name not in VARIANTS],
                        help=",".join(SYSTEMS))
    parser.add_argument("--no-pauses", action="store_true", help="let the other systems run while one is timed")
    parser.add_argument("--port", type=int, default=22000, help="the first of 220 ports that may be used (default: 22000)")
    parser.add_argument("--directory", type=Path, help="where the data goes while it runs (default: the temporary directory)")
    parser.add_argument("--json", type=Path, metavar="FILE", help="also write the seconds of each round to this file, for lone and new the ms")
    if parser.parse_args().quick:
        parser.set_defaults(rounds=1, warm_up=0, files=100, mebibytes=16)
    chosen = parser.parse_args()
    if min(chosen.rounds, chosen.files, chosen.mebibytes) < 1 or chosen.warm_up < 0:
        parser.error("--rounds, --files and --mebibytes must be positive, and --warm-up not negative")
    return chosen


def stop(number: int, _: object) -> None:
    raise RuntimeError("a mount took too long to answer" if number == signal.SIGALRM else "stopped")


def main() -> None:
    chosen = options()
    for number in (signal.SIGALRM, signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM):
        signal.signal(number, stop)
    wanted = set(chosen.jobs)
    for job in reversed(JOBS):
        if job in wanted and not shutil.which(JOBS[job].program):
            print(f"{job} is left out: {JOBS[job].program} is not on the PATH", file=sys.stderr)
            wanted.remove(job)
        elif job in wanted:
            wanted.add(JOBS[job].needs)
    jobs = [job for job in JOBS if job in wanted]
    with tempfile.TemporaryDirectory(prefix="metroon-mounts-", dir=chosen.directory) as work, Machine(Path(work).resolve()) as machine:
        results: dict[str, dict[str, list[float]]] = {}
        if "new" in wanted:
            results["new"] = new_clusters(machine.work, chosen)
            heading = f"One of the first {NEW_FILES:,} empty files in a new cluster and mount"
            print(lone.table(heading, results["new"], "baseline", "baseline") + "\n", flush=True)
        machine.mounts_twice = "shared" in jobs
        points = {}
        for name in chosen.systems if jobs or "lone" in wanted else []:
            if SYSTEMS[name].variable not in os.environ:
                print(f"{SYSTEMS[name].title} is left out: see --help", file=sys.stderr)
            elif SYSTEMS[name].program == "java" or shutil.which(SYSTEMS[name].program):
                earlier = len(machine.pids)
                points[name] = SYSTEMS[name].start(machine, chosen.port)
                if not chosen.no_pauses:
                    machine.turns.add(name, machine.pids[earlier:])
            else:
                print(f"{SYSTEMS[name].title} is left out: {SYSTEMS[name].program} is not on the PATH", file=sys.stderr)
        if not points and not results:
            raise RuntimeError("nothing to measure")
        if points and "lone" in wanted:
            results["lone"] = lone_calls(machine, points, chosen)
            print(lone.table("One call at a time", results["lone"], lone.FLOOR, "the floor") + "\n", flush=True)
        if points and jobs:
            inputs = prepare(machine.work, chosen.files, chosen.mebibytes)
            small = prepare(machine.directory("warm-up"), min(chosen.files, 200), min(chosen.mebibytes, 16))
            for name, point in points.items():
                warm_up_jobs(name, point, jobs, small, chosen.warm_up if SYSTEMS[name].program == "java" else 0)
            times, copies = measure(machine, points, jobs, inputs, chosen.rounds)
            print(table(times, inputs), flush=True)
            results |= times
            if copies:
                seconds = {LOCAL_COPIES: copies} | {SYSTEMS[name].title: own for name, own in times["write"].items()}
                writes = {title: [1000 * one for one in own] for title, own in seconds.items()}
                print("\n" + lone.table("The write, then `fsync`", writes, LOCAL_COPIES, "the disk"), flush=True)
        if chosen.json:
            chosen.json.write_text(json.dumps(results))


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError) as failure:
        sys.exit(f"mounts.sh: {failure}")
