#!/usr/bin/env python3
"""Replaces the disk of one of three nodes, and prints one line of JSON. Needs Linux, rsync, and twice the content's space in TMPDIR.

The refill is compared with "rsync --fsync" of the same chunk files, while a bystander reads and writes at another node. The processor time of
an idle node, without the scrub, is measured with a hundredth of the chunks and with all.
"""

import argparse
import http.client
import json
import os
import shutil
import statistics
import subprocess
import tempfile
import time
import uuid
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

WRITERS = 16
# A sixth of the default, so that a short wait has several sweeps.
SWEEP_SECONDS = 10
SMALLEST_CHUNK = (64 << 10) + 1


def call(connection: http.client.HTTPConnection, method: str, target: str, body: bytes | None = None) -> bytes:
    for _ in range(100):
        connection.request(method, target, body)
        response = connection.getresponse()
        answer = response.read()
        if response.status < http.HTTPStatus.MULTIPLE_CHOICES:
            return answer
        if response.status not in (http.HTTPStatus.SERVICE_UNAVAILABLE, http.HTTPStatus.GATEWAY_TIMEOUT):
            break
        time.sleep(0.1)
    raise RuntimeError(f"{method} {target}: {answer!r}")


class Cluster:
    def __init__(self, metroon: str, data: Path, port: int) -> None:
        self.metroon, self.data, self.port = metroon, data, port

    def run(self, *words: str) -> None:
        subprocess.run([self.metroon, *words, f"--data={self.data}"], stdout=subprocess.DEVNULL, check=True)

    def connect(self) -> closing[http.client.HTTPConnection]:
        return closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120))

    def content(self, node: int) -> Path:
        return self.data / f"node-{node}/content"

    def start_one(self) -> None:
        self.run("up", "--nodes=1", f"--http-port={self.port}")
        self.run("down")
        with (self.data / "node-1/node.yaml").open("a") as settings:
            settings.write(f"content: {{scrubBytesPerSecond: 0, sweepMillis: {SWEEP_SECONDS * 1000}}}\n")
        self.run("up")

    def fill(self, numbers: range, chunk_bytes: int) -> None:
        rest = os.urandom(chunk_bytes - 8)

        def write(share: range) -> None:
            with self.connect() as connection:
                for number in share:
                    call(connection, "PUT", f"/v1/content/{number}", number.to_bytes(8) + rest)

        with ThreadPoolExecutor(WRITERS) as writers:
            list(writers.map(write, (numbers[first::WRITERS] for first in range(WRITERS))))

    def grow_to_three(self) -> None:
        """Hard links spare the new nodes the time and the space of copies."""
        for node in (2, 3):
            self.run("members", "add")
            for file in self.content(1).glob("??/*"):
                with suppress(FileExistsError):
                    os.link(file, self.content(node) / file.parent.name / file.name)
        with self.connect() as connection:
            for _ in range(600):
                if all(node["contentLacking"] == 0 for node in json.loads(call(connection, "GET", "/v1/cluster"))["nodes"]):
                    return
                time.sleep(1)
        raise RuntimeError("the new nodes still lack content")

    def thread_nanos(self) -> Counter[str]:
        pid = json.loads((self.data / "cluster.json").read_text())["nodes"][0]["pid"]
        used: Counter[str] = Counter()
        for task in Path(f"/proc/{pid}/task").iterdir():
            with suppress(OSError):
                used[(task / "comm").read_text().strip()] += int((task / "schedstat").read_text().split()[0])
        return used

    def idle_percent(self, seconds: float) -> dict[str, float]:
        """Of one core. The JIT compiler is left out, since it still works on the load before."""
        time.sleep(SWEEP_SECONDS)
        before = self.thread_nanos()
        time.sleep(seconds)
        used = self.thread_nanos() - before
        node = sum(nanos for name, nanos in used.items() if "Compiler" not in name)
        return {"node": round(node / seconds / 1e7, 2), "sweep": round(used["metroon-1-sweep"] / seconds / 1e7, 2)}

    def bystander_millis(self, goes_on: Callable[[], bool]) -> dict[str, float]:
        times: dict[str, list[float]] = {"read": [], "create": []}
        with self.connect() as connection:
            while goes_on():
                for name, method, target in (("read", "GET", "/v1/content/0?offset=0&length=65536"), ("create", "PUT", f"/v1/fs/{uuid.uuid4()}")):
                    began = time.monotonic()
                    call(connection, method, target)
                    times[name].append(time.monotonic() - began)
                    time.sleep(0.02)
        return {name: round(1000 * statistics.median(seconds), 2) for name, seconds in times.items()}

    def beside_bystander(self, job: Callable[[], object]) -> tuple[float, dict[str, float]]:
        os.sync()
        began = time.monotonic()
        with ThreadPoolExecutor(1) as background:
            running = background.submit(job)
            millis = self.bystander_millis(lambda: not running.done())
            running.result()
        return round(time.monotonic() - began, 1), millis


def measure(cluster: Cluster, options: argparse.Namespace, copy: Path) -> dict[str, object]:
    result: dict[str, object] = {"chunks": options.chunks, "bytes": options.chunks * options.chunk_bytes}
    cluster.start_one()
    for name, numbers in (("idleAtAHundredth", range(options.chunks // 100)), ("idle", range(options.chunks // 100, options.chunks))):
        cluster.fill(numbers, options.chunk_bytes)
        if options.idle_seconds:
            result[name] = cluster.idle_percent(options.idle_seconds)
    cluster.grow_to_three()
    rsync = ["rsync", "--archive", "--fsync", f"{cluster.content(1)}/", str(copy)]
    rsync_seconds, result["bystanderBesideRsync"] = cluster.beside_bystander(lambda: subprocess.run(rsync, check=True))
    shutil.rmtree(copy)
    _, result["bystanderAlone"] = cluster.beside_bystander(lambda: time.sleep(10))
    replace_seconds, result["bystanderBesideRefill"] = cluster.beside_bystander(lambda: cluster.run("members", "replace", "3"))
    stored = [file.stat().st_mtime for file in cluster.content(3).glob("??/*")]
    if len(stored) != options.chunks:
        raise RuntimeError(f"the replaced node has {len(stored)} chunks")
    refill_seconds = round(max(stored) - min(stored), 1)
    return result | {
        "rsyncSeconds": rsync_seconds,
        "replaceSeconds": replace_seconds,
        "refillSeconds": refill_seconds,
        "rateToRsync": round(rsync_seconds / refill_seconds, 2),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--metroon", default=str(Path(__file__).resolve().parent.parent / "metroon"), help="the launcher")
    parser.add_argument("--port", type=int, default=18420, help="of the first node")
    parser.add_argument("--chunks", type=int, default=200_000)
    parser.add_argument("--chunk-bytes", type=int, default=SMALLEST_CHUNK, help=f"{SMALLEST_CHUNK} to 4194304")
    parser.add_argument("--idle-seconds", type=float, default=3 * SWEEP_SECONDS, help="0 leaves the idle node out")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        cluster = Cluster(options.metroon, Path(directory, "data"), options.port)
        try:
            print(json.dumps(measure(cluster, options, Path(directory, "copy"))))
        finally:
            cluster.run("down")


if __name__ == "__main__":
    main()
