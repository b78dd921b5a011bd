#!/usr/bin/env -S python3 -B
"""Measures what the chunks in a bucket cost one node: its heap, its disk, a backup without content, and the restore of that.

The bucket is SeaweedFS's S3 server; weed and rclone must be on the PATH. Each file is just large enough to be one chunk, so that many fit on
one machine. The chunks of a large file share its rows, and cost less. The restore's requests are delayed.
"""
import argparse
import http.client
import os
import re
import signal
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bucket
import content
import mounts

FILE_BYTES = (64 << 10) + 1
WRITERS = 16


def upload(port: int, numbers: range) -> None:
    connection = http.client.HTTPConnection(mounts.HOST, port, timeout=mounts.JOB_SECONDS)
    for number in numbers:
        connection.request("PUT", f"/v1/content/{number}", os.urandom(FILE_BYTES), {"Content-Type": "application/octet-stream"})
        answer = connection.getresponse()
        body = answer.read()
        if answer.status != http.client.CREATED:
            raise RuntimeError(f"the upload of file {number} failed: {body!r}")


def heap_bytes(data: Path) -> int:
    """The live objects of the only node, after a collection."""
    found = subprocess.run(["pgrep", "-f", str(data / "node-1" / "node.yaml")], capture_output=True, text=True, check=True)
    histogram = subprocess.run(["jcmd", found.stdout.strip(), "GC.class_histogram"], capture_output=True, text=True, check=True)
    return int(re.findall(r"^Total +\d+ +(\d+)", histogram.stdout, re.MULTILINE)[0])


def down(launcher: Path, data: Path) -> None:
    if data.exists():
        mounts.run(launcher, "down", "--data", data)


def measure(machine: mounts.Machine, chosen: argparse.Namespace) -> dict[str, str]:
    launcher = Path(os.environ.get("METROON", mounts.CHECKOUT / "deploy" / "metroon")).absolute()
    link = bucket.linked_bucket(machine, chosen.port + 200, 0, 0)
    first, restored, backup = machine.work / "first", machine.work / "restored", machine.work / "backup"
    for data in (first, restored):
        machine.callback(down, launcher, data)
    mounts.run(launcher, "up", "--nodes", "1", "--data", first, "--http-port", str(chosen.port),
               "--bucket", f"s3://files/metroon?endpoint={link.endpoint()}")
    empty = heap_bytes(first)
    with ThreadPoolExecutor(WRITERS) as threads:
        list(threads.map(lambda start: upload(chosen.port, range(start, chosen.chunks, WRITERS)), range(WRITERS)))
    mounts.run(launcher, "backup", "--without-content", "--data", first, backup)
    down(launcher, first)

    link.delay, link.requests = chosen.millis / 1000, 0
    seconds = content.timed(launcher, "restore", backup, "--nodes", "1", "--data", restored)
    requests = link.requests
    mounts.run(launcher, "up", "--data", restored, "--http-port", str(chosen.port))
    heap = heap_bytes(restored)
    down(launcher, restored)
    store = sum(file.stat().st_size for file in (restored / "node-1" / "store").rglob("*") if file.is_file())
    return {
        "heap in use on an empty node": f"{empty / mounts.MIB:.0f} MiB",
        "heap in use on the restored node, idle": f"{heap / mounts.MIB:.0f} MiB",
        "namespace on each disk, without log and cache": f"{store / mounts.MIB:.1f} MiB",
        "backup without content": f"{backup.stat().st_size / mounts.MIB:.1f} MiB",
        "requests of a restore": f"{requests:,}",
        "time of a restore": f"{seconds:.1f} s",
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--chunks", type=int, default=25_000, help="each takes 64 KiB in the temporary directory (default: 25,000)")
    parser.add_argument("--millis", type=float, default=30, help="delay of each request of the restore (default: 30)")
    parser.add_argument("--port", type=int, default=22000, help="the first of 220 ports that may be used (default: 22000)")
    chosen = parser.parse_args()
    if chosen.chunks < 1 or chosen.millis < 0:
        parser.error("--chunks must be positive, and --millis not negative")
    for number in (signal.SIGALRM, signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, mounts.stop)
    with tempfile.TemporaryDirectory(prefix="metroon-sizing-") as work, mounts.Machine(Path(work).resolve()) as machine:
        figures = measure(machine, chosen)
    print(f"| | {chosen.chunks:,} chunks |\n|---|---|", *(f"| {title} | {figure} |" for title, figure in figures.items()), sep="\n")


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError, subprocess.CalledProcessError) as failure:
        sys.exit(f"sizing.py: {failure}")
