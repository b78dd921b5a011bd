#!/usr/bin/env python3
"""Destroys all voters under writes, continues with a distant learner, and prints one line of JSON.

Relays delay all traffic to and from the learner, and drop what is on its way when the voters die.
One client writes files of one chunk, one after the other.
"""

import argparse
import asyncio
import http.client
import itertools
import json
import os
import re
import shutil
import statistics
import subprocess
import tempfile
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from disks import get, wait
from refill import SMALLEST_CHUNK, Cluster, call

PEER_OFFSET = 100
RELAY_OFFSET = 20
CUT = threading.Event()


def deliver(sink: asyncio.StreamWriter, data: bytes) -> None:
    if not CUT.is_set():
        sink.write(data)


async def carry(source: asyncio.StreamReader, sink: asyncio.StreamWriter, delay: float) -> None:
    later = asyncio.get_running_loop().call_later
    with suppress(OSError):
        while data := await source.read(1 << 20):
            later(delay, deliver, sink, data)
    later(delay, sink.close)


async def relay(ports: list[int], delay: float) -> None:
    async def serve(source: asyncio.StreamReader, sink: asyncio.StreamWriter) -> None:
        try:
            far_source, far_sink = await asyncio.open_connection("127.0.0.1", sink.get_extra_info("sockname")[1] - RELAY_OFFSET)
        except OSError:
            sink.close()
            return
        await asyncio.gather(carry(source, far_sink, delay), carry(far_source, sink, delay))

    servers = [await asyncio.start_server(serve, "127.0.0.1", port + RELAY_OFFSET) for port in ports]
    await asyncio.gather(*(server.serve_forever() for server in servers))


def start(cluster: Cluster, node: int, distant: list[int], cleanup: ExitStack) -> subprocess.Popen[bytes]:
    """Runs a node that reaches these ports through the relays."""
    settings = cluster.data / f"node-{node}/node.yaml"
    settings.write_text(re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda port: str(int(port[0]) + RELAY_OFFSET * (int(port[0]) in distant)), settings.read_text()))
    process = cleanup.enter_context(subprocess.Popen([cluster.metroon, "node", "--config", settings], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
    cleanup.callback(process.kill)
    return process


def is_level(cluster: Cluster) -> bool:
    with suppress(OSError):
        return bool(json.loads(get(cluster, "/v1/cluster"))["nodes"][-1]["behindSeconds"] == 0)
    return False


def write(cluster: Cluster, acknowledged: list[float]) -> None:
    with cluster.connect() as connection, suppress(OSError, http.client.HTTPException):
        while True:
            call(connection, "PUT", f"/v1/content/{len(acknowledged)}", os.urandom(SMALLEST_CHUNK))
            acknowledged.append(time.monotonic())


def measure(cluster: Cluster, options: argparse.Namespace, cleanup: ExitStack) -> dict[str, object]:
    learner = options.voters + 1
    cleanup.callback(cluster.run, "down")
    cluster.run("up", f"--nodes={options.voters}", f"--http-port={cluster.port}")
    cluster.run("members", "add", "--learner")
    cluster.run("down")
    ports = [cluster.port + node + offset for node in range(learner) for offset in (0, PEER_OFFSET)]
    threading.Thread(target=lambda: asyncio.run(relay(ports, options.millis / 2000)), daemon=True).start()
    voters = [start(cluster, node, ports[-2:], cleanup) for node in range(1, learner)]
    survivor = start(cluster, learner, ports[:-2], cleanup)
    wait(lambda: is_level(cluster))
    acknowledged: list[float] = []
    writer = threading.Thread(target=write, args=(cluster, acknowledged), daemon=True)
    writer.start()
    time.sleep(options.seconds)
    reported = json.loads(get(cluster, "/v1/cluster"))["nodes"][-1]
    for voter in voters:
        voter.kill()
    CUT.set()
    destroyed = time.monotonic()
    for node, voter in enumerate(voters, 1):
        voter.wait()
        shutil.rmtree(cluster.data / f"node-{node}")
    survivor.terminate()
    survivor.wait()
    cluster.run("members", "recover-quorum", "--give-up")
    cluster.run("up")
    with Cluster(cluster.metroon, cluster.data, cluster.port + options.voters).connect() as connection:
        call(connection, "PUT", "/v1/content/after", os.urandom(SMALLEST_CHUNK))
        outage = time.monotonic() - destroyed
        lost = []
        for number, when in enumerate(acknowledged):
            connection.request("GET", f"/v1/content/{number}")
            if len(connection.getresponse().read()) != SMALLEST_CHUNK:
                lost.append(when)
    return {
        "files": len(acknowledged),
        "medianWriteMillis": round(1000 * statistics.median(b - a for a, b in itertools.pairwise(acknowledged)), 1),
        "reportedLagSeconds": reported["behindSeconds"],
        "lostFiles": len(lost),
        "lostSeconds": round(destroyed - min(lost, default=destroyed), 2),
        "secondsUntilWrites": round(outage, 1),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--metroon", default=str(Path(__file__).resolve().parent.parent / "metroon"), help="the launcher")
    parser.add_argument("--port", type=int, default=18420, help="of the first node")
    parser.add_argument("--voters", type=int, default=3)
    parser.add_argument("--millis", type=float, default=50, help="the round trip to the learner")
    parser.add_argument("--seconds", type=float, default=10, help="of writes")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory, ExitStack() as cleanup:
        print(json.dumps(measure(Cluster(options.metroon, Path(directory, "data"), options.port), options, cleanup)))


if __name__ == "__main__":
    main()
