"""Measures a mount whose chunks are in a bucket, beside rclone straight to that bucket.

The bucket is SeaweedFS's S3 server behind a proxy that delays each request. Before a read, the caches of the nodes and the kernel's pages
of the file are dropped. The jobs take turns in each round, ratios are taken within a round, and a first round doesn't count.
"""
import argparse
import contextlib
import os
import re
import signal
import socket
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path

import content
import mounts

REQUEST = re.compile(rb"(GET|PUT|POST|HEAD|DELETE) /files")


class Link:
    """Passes connections on to a port. Counts and delays requests, and can limit the bytes of all connections together."""

    def __init__(self, port: int, delay: float, rate: float) -> None:
        self.port, self.delay, self.rate = port, delay, rate
        self.requests = self.bytes = 0
        self.lock = threading.Lock()
        self.listener = socket.create_server((mounts.HOST, 0))
        threading.Thread(target=self.accept, daemon=True).start()

    def endpoint(self) -> str:
        return f"http://{mounts.HOST}:{self.listener.getsockname()[1]}"

    def rclone(self) -> list[str]:
        return ["rclone", "--config", os.devnull, "--s3-provider", "SeaweedFS", "--s3-endpoint", self.endpoint(),
                "--s3-access-key-id", "key", "--s3-secret-access-key", "secret"]

    def accept(self) -> None:
        while True:
            ends = self.listener.accept()[0], socket.create_connection((mounts.HOST, self.port))
            for pair in (ends, ends[::-1]):
                threading.Thread(target=self.relay, args=pair, daemon=True).start()

    def relay(self, source: socket.socket, sink: socket.socket) -> None:
        buffer = memoryview(bytearray(mounts.MIB // 32 if self.rate else mounts.MIB))
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while length := source.recv_into(buffer):
                begins = REQUEST.match(buffer[:length]) is not None
                with self.lock:
                    self.requests += begins
                    self.bytes += length
                    if self.rate:
                        time.sleep(length / self.rate)
                if begins:
                    time.sleep(self.delay)
                sink.sendall(buffer[:length])
            sink.shutdown(socket.SHUT_WR)

    def counted(self, job: Callable[[int], float]) -> Callable[[int], float]:
        def run(number: int) -> float:
            self.requests = self.bytes = 0
            seconds = job(number)
            print(f"{self.requests} requests, {self.bytes / mounts.MIB:.1f} MiB: ", end="", file=sys.stderr)
            return seconds

        return run


def start_bucket(machine: mounts.Machine, port: int) -> None:
    ports = [f"-{server}.{kind}={mounts.require_free(port + 2 * i + j)}"
             for i, server in enumerate(("s3", "master", "volume", "filer")) for j, kind in enumerate(("port", "port.grpc"))]
    home = machine.directory("weed")
    machine.start("weed", mounts.listens(port), "weed", f"-logdir={home}", "server", f"-dir={home}", f"-ip={mounts.HOST}",
                  f"-ip.bind={mounts.HOST}", "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=1024",
                  "-volume.max=64", "-s3", "-s3.port.iceberg=0", *ports)


def linked_bucket(machine: mounts.Machine, port: int, delay: float, rate: float) -> Link:
    """Starts a store with the bucket "files", and gives the programs of this process its credentials."""
    os.environ.pop("AWS_CA_BUNDLE", None)  # rclone refuses to start with it
    os.environ.update(AWS_ACCESS_KEY_ID="key", AWS_SECRET_ACCESS_KEY="secret", AWS_EC2_METADATA_DISABLED="true")
    start_bucket(machine, port)
    link = Link(port, delay, rate)
    mounts.run(*link.rclone(), "mkdir", ":s3:files")
    return link


def jobs(machine: mounts.Machine, chosen: argparse.Namespace) -> content.Jobs:
    link = linked_bucket(machine, chosen.port + 200, chosen.millis / 1000, chosen.rate * mounts.MIB)
    endpoint, rclone = link.endpoint(), link.rclone()
    launcher, data = Path(os.environ["METROON"]).absolute(), machine.work / "metroon"
    machine.callback(mounts.run, launcher, "down", "--data", data)
    mounts.run(launcher, "up", "--data", data, "--http-port", str(chosen.port), "--bucket", f"s3://files/metroon?endpoint={endpoint}")
    machine.clusters.add(chosen.port)
    point = mounts.metroon(machine, chosen.port)
    source, copy = machine.work / "source", machine.work / "copy"
    source.write_bytes(os.urandom(chosen.mebibytes * mounts.MIB))

    def read(*command: str | Path) -> float:
        seconds = content.timed(*command)
        mounts.run("cmp", source, copy)
        copy.unlink()
        return seconds

    def read_in_mount(number: int, cold: bool) -> float:
        for chunk in data.glob("node-*/cache/*/*") if cold else []:
            chunk.unlink()
        with mounts.opened(point / str(number), os.O_RDONLY) as file:
            os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
        return read("dd", f"if={point}/{number}", f"of={copy}", "bs=1M")

    plain: content.Jobs = {
        "rclone writes": (lambda n: content.timed(*rclone, "copyto", source, f":s3:files/rclone/{n}"), ""),
        "the mount writes": (lambda n: content.timed("dd", f"if={source}", f"of={point}/{n}", "bs=1M", "conv=fsync"), "rclone writes"),
        "rclone reads": (lambda n: read(*rclone, "copyto", f":s3:files/rclone/{n}", copy), ""),
        "the mount reads": (lambda n: read_in_mount(n, cold=True), "rclone reads"),
        "the mount reads again": (lambda n: read_in_mount(n, cold=False), "rclone reads"),
    }
    return {title: (link.counted(job), other) for title, (job, other) in plain.items()}


def main() -> None:
    parser = argparse.ArgumentParser(prog="bucket.sh", description=__doc__)
    parser.add_argument("--rounds", type=int, default=3, help="measured rounds (default: 3)")
    parser.add_argument("--mebibytes", type=int, default=256, help="size of the file (default: 256)")
    parser.add_argument("--millis", type=float, default=30, help="delay of each request (default: 30)")
    parser.add_argument("--rate", type=float, default=0, help="MiB a second of the link (default: no limit)")
    parser.add_argument("--port", type=int, default=22000, help="the first of 220 ports that may be used (default: 22000)")
    chosen = parser.parse_args()
    if min(chosen.rounds, chosen.mebibytes) < 1 or min(chosen.millis, chosen.rate) < 0:
        parser.error("--rounds and --mebibytes must be positive, --millis and --rate not negative")
    for number in (signal.SIGALRM, signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, mounts.stop)
    with tempfile.TemporaryDirectory(prefix="metroon-bucket-") as work, mounts.Machine(Path(work).resolve()) as machine:
        content.measure(jobs(machine, chosen), chosen.rounds)


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError) as failure:
        sys.exit(f"bucket.sh: {failure}")
