#!/usr/bin/env python3
"""Measures what versions cost: the same jobs in a directory with versions and in one without, on three nodes and a default mount.

The two take turns in each round. Then the first gets many old versions of its files, and both are read.
"""
import argparse
import http.client
import json
import os
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import mounts

TOPS = ("kept", "plain")
FILES = 1000


class BusyError(RuntimeError):
    """The cluster may take the request later."""


def ask(port: http.client.HTTPConnection, method: str, target: str, body: bytes | None = None, kind: str = "application/json") -> bytes:
    port.request(method, target, body, {"Content-Type": kind} if body else {})
    with port.getresponse() as answer:
        text = answer.read()
        if answer.status >= 300:
            raise (BusyError if answer.status in (429, 503, 504) else RuntimeError)(f"{method} {target}: {answer.status} {text[:200]!r}")
        return text


def persist(port: http.client.HTTPConnection, method: str, target: str, body: bytes | None = None) -> bytes:
    """For what isn't timed: a stalled store or an election must not end a long run."""
    for _ in range(60):
        try:
            return ask(port, method, target, body)
        except (BusyError, ConnectionError) as failure:
            print(failure, file=sys.stderr, flush=True)
            port.close()
            time.sleep(1)
    return ask(port, method, target, body)


def overwrite(port: http.client.HTTPConnection, top: str) -> None:
    writes = [{"op": "write", "path": f"/metroon/{top}/{number}", "content": ""} for number in range(FILES)]
    for result in json.loads(persist(port, "POST", "/v1/batch", json.dumps({"operations": writes}).encode()))["results"]:
        if result["status"] >= 300:
            raise RuntimeError(f"a write in {top}: {result}")


def compare(jobs: dict[str, Callable[[str], object]], chosen: argparse.Namespace) -> None:
    def all_jobs() -> float:
        began = time.monotonic()
        for job in jobs.values():
            for top in TOPS:
                job(top)
        return time.monotonic() - began

    mounts.warm_up("both directories", all_jobs, chosen.warm_up)
    ratios: dict[str, list[float]] = {title: [] for title in jobs}
    for number in range(chosen.rounds):
        for title, job in jobs.items():
            seconds = {}
            for top in TOPS[::1 if number % 2 else -1]:
                began = time.monotonic()
                job(top)
                seconds[top] = time.monotonic() - began
            ratios[title].append(seconds["kept"] / seconds["plain"])
    for title, counted in ratios.items():
        print(f"| {title} | {statistics.median(counted):.2f} | {min(counted):.2f} to {max(counted):.2f} |", flush=True)


def measure(machine: mounts.Machine, chosen: argparse.Namespace) -> None:
    point = mounts.metroon(machine, chosen.port)
    node = http.client.HTTPConnection(mounts.HOST, chosen.port)
    for top in TOPS:
        ask(node, "PUT", f"/v1/fs/metroon/{top}?type=directory")
    ask(node, "PATCH", "/v1/versioning/metroon/kept", b'{"state":"enabled"}')

    def puts(top: str) -> None:
        ask(node, "PUT", f"/v1/fs/metroon/{top}/tree?type=directory&exists=ok")
        for number in range(chosen.files):
            ask(node, "PUT", f"/v1/content/metroon/{top}/tree/{number}", os.urandom(mounts.PAGE), "application/octet-stream")

    print("| | With versions ÷ without | Rounds |\n|---|---|---|")
    compare({
        "puts of 4 KiB, new files": puts,
        "the same over existing files": puts,
        "`rm -r` in the mount": lambda top: mounts.run("rm", "-r", point / top / "tree"),
    }, chosen)

    while (count := json.loads(persist(node, "GET", "/v1/versioning/metroon/kept"))["versions"]) < chosen.versions:
        if count % (100 * FILES) < FILES:
            print(f"{time.strftime('%X')} {count:,} versions", file=sys.stderr, flush=True)
        # Both, since a row that was often rewritten is in more files of the store, with versions or without.
        for top in TOPS:
            overwrite(node, top)
    for top in TOPS:
        overwrite(node, top)
    compare({
        f"stats beside {count:,} versions": lambda top: [ask(node, "GET", f"/v1/fs/metroon/{top}/{n}") for n in range(FILES)],
        # A pattern keeps them out of the cache of listings.
        "listings of 1,000 files": lambda top: [ask(node, "GET", f"/v1/fs/metroon/{top}?list&glob=*") for _ in range(100)],
    }, chosen)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=18420, help="of the first node")
    parser.add_argument("--files", type=int, default=500, help="in each job that writes")
    parser.add_argument("--versions", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=15)
    parser.add_argument("--warm-up", type=int, default=120, metavar="SECONDS", help="until the rate levels off, at most for so long")
    chosen = parser.parse_args()
    os.environ.setdefault("METROON", str(mounts.CHECKOUT / "deploy/metroon"))
    with tempfile.TemporaryDirectory() as work, mounts.Machine(Path(work)) as machine:
        measure(machine, chosen)


if __name__ == "__main__":
    main()
