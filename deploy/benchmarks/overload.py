#!/usr/bin/env python3
"""Overloads a new cluster on slow disks, and prints one line of JSON. Needs Linux and cc.

First a fixed number of writers find the peak rate of new files. Then files are offered at ten times that
rate, whether or not the cluster answers, while a bystander makes one directory after the other.
Only writes that are acknowledged within the client's timeout count.
"""

import argparse
import asyncio
import itertools
import json
import os
import resource
import socket
import subprocess
import tempfile
import time
from collections import Counter
from pathlib import Path

HERE = Path(__file__).resolve().parent
OVERLOAD = 10
CONNECTIONS_MAX = 16_000
PIECE_BYTES = 64 << 10
CREATED = 201
NO_ANSWER = 0

Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class Client:
    """Sends each request once, to the nodes in turn. A library would take the nodes' processor time."""

    def __init__(self, ports: range, file_bytes: int, timeout: float) -> None:
        self.ports = itertools.cycle(ports)
        self.idle: dict[int, list[Connection]] = {port: [] for port in ports}
        self.numbers = itertools.count()
        self.content = memoryview(os.urandom(file_bytes))
        self.timeout = timeout

    async def write(self) -> int:
        return await self.put(f"/v1/content/{next(self.numbers)}", self.content)

    async def mkdir(self) -> int:
        return await self.put(f"/v1/fs/{next(self.numbers)}?type=directory", self.content[:0])

    async def put(self, target: str, body: memoryview) -> int:
        try:
            return await asyncio.wait_for(self.exchange(next(self.ports), target, body), self.timeout)
        except (OSError, EOFError):
            return NO_ANSWER

    async def exchange(self, port: int, target: str, body: memoryview) -> int:
        idle = self.idle[port]
        reader, writer = idle.pop() if idle else await asyncio.open_connection("127.0.0.1", port)
        reusable = False
        try:
            kind = "Content-Type: application/octet-stream\r\n" if body else ""
            request = f"PUT {target} HTTP/1.1\r\nHost: 127.0.0.1\r\n{kind}Content-Length: {len(body)}\r\n\r\n"
            # In pieces, or copying the bodies that the nodes leave waiting would limit the load.
            writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, PIECE_BYTES)
            writer.write(request.encode() + body[:PIECE_BYTES])
            for start in range(PIECE_BYTES, len(body), PIECE_BYTES):
                await writer.drain()
                writer.write(body[start:start + PIECE_BYTES])
            head = (await reader.readuntil(b"\r\n\r\n")).lower()
            await reader.readexactly(int(head.split(b"content-length:")[1].split()[0]))
            reusable = b"connection: close" not in head
            return int(head.split()[1])
        finally:
            if reusable:
                idle.append((reader, writer))
            else:
                writer.transport.abort()


async def peak_rate(client: Client, writers: int, seconds: float) -> float:
    began = time.monotonic()

    async def writer() -> int:
        created = 0
        while time.monotonic() < began + seconds:
            created += await client.write() == CREATED
        return created

    return sum(await asyncio.gather(*(writer() for _ in range(writers)))) / (time.monotonic() - began)


async def offer(client: Client, rate: float, seconds: float) -> tuple[int, Counter[int]]:
    """Returns the number of writes that were sent, and the statuses so far. The other clients hang up."""
    statuses: Counter[int] = Counter()
    running: set[asyncio.Task[None]] = set()

    async def write() -> None:
        statuses.update([await client.write()])

    began = time.monotonic()
    sent = 0
    while (elapsed := time.monotonic() - began) < seconds:
        while sent < rate * elapsed and len(running) < CONNECTIONS_MAX:
            task = asyncio.create_task(write())
            running.add(task)
            task.add_done_callback(running.discard)
            sent += 1
        await asyncio.sleep(0.01)
    for task in running:
        task.cancel()
    return sent, statuses


async def mkdir_seconds(client: Client) -> float:
    began = time.monotonic()
    while await client.mkdir() != CREATED:
        if time.monotonic() > began + 60:
            raise SystemExit("the cluster took no write for a minute")
        await asyncio.sleep(0.1)
    return round(time.monotonic() - began, 2)


async def measure(options: argparse.Namespace, speed: Path) -> dict[str, object]:
    client = Client(range(options.port, options.port + options.nodes), options.kib << 10, options.timeout)
    for _ in range(10 * options.nodes):
        await mkdir_seconds(client)
    speed.write_text(f"{options.mb * 1_000_000} {options.sync_millis}")
    peak = await peak_rate(client, options.writers, options.seconds)
    if peak == 0:
        raise SystemExit("the cluster took no write even before the overload")
    load = asyncio.create_task(offer(client, OVERLOAD * peak, options.seconds))

    async def stand_by() -> float:
        longest = 0.0
        while not load.done():
            longest = max(longest, await mkdir_seconds(client))
            await asyncio.sleep(0.2)
        return longest

    bystander = asyncio.create_task(stand_by())
    sent, statuses = await load
    return {
        "peakPerSecond": round(peak, 1),
        "offeredOfPeak": round(sent / options.seconds / peak, 1),
        "usefulOfPeak": round(statuses[CREATED] / options.seconds / peak, 2),
        "statuses": statuses,
        "writeAfterSeconds": await mkdir_seconds(client),
        "bystanderSecondsMax": await bystander,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--metroon", default=str(HERE.parent / "metroon"), help="the launcher")
    parser.add_argument("--port", type=int, default=18420, help="of the first node")
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--engine", default="paxos")
    parser.add_argument("--mb", type=int, default=0, help="MB/s of each node's disk; no limit by default")
    parser.add_argument("--sync-millis", type=int, default=0, help="that each sync takes besides")
    parser.add_argument("--kib", type=int, default=60, help="of a file; up to 64 it goes through the log")
    parser.add_argument("--writers", type=int, default=48, help="that find the peak")
    parser.add_argument("--seconds", type=float, default=30, help="of each of the two phases")
    parser.add_argument("--timeout", type=float, default=10, help="of a client, in seconds")
    options = parser.parse_args()
    descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    with tempfile.TemporaryDirectory() as directory:
        library, speed, data = (Path(directory, name) for name in ("slow-disk.so", "speed", "data"))
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, HERE / "slow-disk.c"], check=True)
        up = ["up", f"--nodes={options.nodes}", f"--engine={options.engine}", f"--http-port={options.port}"]
        slow = {**os.environ, "LD_PRELOAD": str(library), "SLOW_DISK": str(speed)}
        try:
            subprocess.run([options.metroon, *up, f"--data={data}"], env=slow, stdout=subprocess.DEVNULL, check=True)
            result = asyncio.run(measure(options, speed))
            result["leaderLosses"] = (data / "node-1/node.log").read_text().count("waits for an election")
            print(json.dumps(result))
        finally:
            speed.unlink(missing_ok=True)
            subprocess.run([options.metroon, "down", f"--data={data}"], stdout=subprocess.DEVNULL, check=False)


if __name__ == "__main__":
    main()
