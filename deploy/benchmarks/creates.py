"""Measures the create of an empty file in a mount without --delegate, beside a PUT to the leader of the same three nodes.

The two take turns, and the ratio is taken within each round.
"""
import argparse
import http.client
import json
import os
import signal
import statistics
import sys
import tempfile
import time
import urllib.parse
from collections.abc import Callable
from pathlib import Path

import mounts

FILES = 200


def leader(port: int) -> http.client.HTTPConnection:
    first = http.client.HTTPConnection(mounts.HOST, port)
    first.request("GET", "/v1/cluster")
    for node in json.load(first.getresponse())["nodes"]:
        if node["role"] == "leader":
            return http.client.HTTPConnection(urllib.parse.urlsplit(node["http"]).netloc)
    raise RuntimeError("the cluster has no leader")


def put(node: http.client.HTTPConnection, name: str) -> None:
    node.request("PUT", f"/v1/fs/{name}", b"")
    answer = node.getresponse()
    text = answer.read()
    if answer.status != http.client.CREATED:
        raise RuntimeError(f"a PUT got {answer.status}: {text!r}")


def milliseconds(create: Callable[[str], None], round_number: int) -> float:
    signal.alarm(mounts.JOB_SECONDS)
    began = time.perf_counter()
    for number in range(FILES):
        create(f"{round_number}-{number}")
    return (time.perf_counter() - began) * 1000 / FILES


def main() -> None:
    parser = argparse.ArgumentParser(prog="mounts.sh --creates", description=__doc__)
    parser.add_argument("--warm-up", type=int, default=100, metavar="ROUNDS", help="rounds that don't count (default: 100)")
    parser.add_argument("--rounds", type=int, default=20, help=f"rounds of {FILES} files (default: 20)")
    parser.add_argument("--port", type=int, default=22000, help="the first of 220 ports that may be used (default: 22000)")
    chosen = parser.parse_args()
    if chosen.rounds < 1 or chosen.warm_up < 0:
        parser.error("--rounds must be positive, and --warm-up not negative")
    for number in (signal.SIGALRM, signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, mounts.stop)
    with tempfile.TemporaryDirectory(prefix="metroon-mounts-") as work, mounts.Machine(Path(work).resolve()) as machine:
        point = mounts.metroon(machine, chosen.port)
        node = leader(chosen.port)
        rounds = [(milliseconds(lambda name: os.close(os.open(f"{point}/{name}", os.O_WRONLY | os.O_CREAT, 0o644)), turn),
                   milliseconds(lambda name: put(node, name), turn))
                  for turn in range(chosen.warm_up + chosen.rounds)][chosen.warm_up:]
        signal.alarm(0)
    ratios = [mounted / plain for mounted, plain in rounds]
    print(f"mount {statistics.median(one[0] for one in rounds):.2f} ms, HTTP {statistics.median(one[1] for one in rounds):.2f} ms, "
          f"ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError) as failure:
        sys.exit(f"mounts.sh: {failure}")
