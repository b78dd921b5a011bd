"""Times calls that are made one at a time, and the floor: what a replicated change costs on this machine if nothing else is done."""
import json
import os
import re
import socket
import statistics
import subprocess
import tempfile
import time
import urllib.parse
import urllib.request
from collections.abc import Callable
from pathlib import Path

FLOOR = "the floor: pass 200 bytes on, and sync them"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
WARM_UP_SECONDS_MIN = 30
# The milliseconds of a call in each round, by title.
Rounds = dict[str, list[float]]


def level_off(duration: Callable[[], float], seconds: float) -> bool:
    """Repeats a round until the second half of all rounds is at most 3 % faster than the first. Returns whether that came within the time.

    The JIT gains less and less, so from one round to the next the noise hides it. Each half counts with its best round.
    While the JIT compiles, rounds are slower for some seconds, so a shorter warm-up can't tell.
    """
    began = time.monotonic()
    durations = [duration()]
    while True:
        took = time.monotonic() - began
        half = len(durations) // 2
        if half >= 2 and took >= min(seconds, WARM_UP_SECONDS_MIN) and min(durations[half:]) >= 0.97 * min(durations[:half]):
            return True
        if took >= seconds:
            return False
        durations.append(duration())


def floor(work: Path, calls: int) -> float:
    program = work / "floor"
    if not program.exists():
        subprocess.run(["cc", "-O2", "-pthread", "-o", program, Path(__file__).with_name("floor.c")], check=True)
    return float(subprocess.run([program, work, str(calls)], check=True, stdout=subprocess.PIPE).stdout)


def milliseconds(call: Callable[[int], None], calls: int) -> float:
    began = time.perf_counter()
    for number in range(calls):
        call(number)
    return (time.perf_counter() - began) * 1000 / calls


def in_mount(point: Path, calls: int) -> float:
    directory = tempfile.mkdtemp(dir=point)
    return milliseconds(lambda number: os.close(os.open(f"{directory}/{number}", os.O_WRONLY | os.O_CREAT, 0o644)), calls)


def by_http(node: str, calls: int) -> float:
    """Creates files at the leader. The socket is a bare one: Python's HTTP client would take a good part of the time."""
    with DIRECT.open(f"{node}/v1/cluster") as answer:
        leaders = [urllib.parse.urlsplit(one["http"]) for one in json.load(answer)["nodes"] if one["role"] == "leader"]
    if not leaders:
        raise RuntimeError("the cluster has no leader")
    with socket.create_connection((leaders[0].hostname, leaders[0].port)) as link:
        def receive() -> bytes:
            if not (piece := link.recv(65536)):
                raise RuntimeError("the leader has closed the connection")
            return piece

        def put(target: str) -> None:
            link.sendall(f"PUT /v1/fs/{target} HTTP/1.1\r\nHost: {leaders[0].netloc}\r\nContent-Length: 0\r\n\r\n".encode())
            got = receive()
            while b"\r\n\r\n" not in got:
                got += receive()
            head, _, body = got.partition(b"\r\n\r\n")
            length = re.search(rb"content-length: (\d+)", head)
            if not head.startswith(b"HTTP/1.1 201") or not length:
                raise RuntimeError(f"a PUT got {got!r}")
            while len(body) < int(length[1]):
                body += receive()

        directory = f"http-{time.time_ns()}"
        put(f"{directory}?type=directory")
        return milliseconds(lambda number: put(f"{directory}/{number}"), calls)


def ratio(own: list[float], others: list[float]) -> str:
    """The median of the ratios within each round, and their range."""
    ratios = [one / other for one, other in zip(own, others, strict=True)]
    return f"{statistics.median(ratios):.2f}" + (f" ({min(ratios):.2f} to {max(ratios):.2f})" if len(ratios) > 1 else "")


def table(heading: str, rounds: Rounds, unit: str, unit_title: str) -> str:
    """With the ratios to the row `unit`, if there is one."""
    lines = [f"| {heading} | ms | ÷ {unit_title} |", "|---|---|---|"]
    for title, own in rounds.items():
        compared = ratio(own, rounds[unit]) if unit in rounds and title != unit else ""
        lines.append(f"| {title} | {statistics.median(own):.2f} | {compared} |")
    return "\n".join(lines)
