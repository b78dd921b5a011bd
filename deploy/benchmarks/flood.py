#!/usr/bin/env python3
"""Measures how much one user's flood delays another user, on three new nodes on this machine.

The bystander sends stats and creates to the leader, one at a time, with random pauses. The flooder is a process of its own, and keeps
one request in flight on each of its connections to the same node. Quiet and flooded periods take turns, so that both see the same machine.
"""
import argparse
import base64
import collections
import http.client
import itertools
import json
import multiprocessing
import pathlib
import random
import re
import secrets
import selectors
import socket
import subprocess
import tempfile
import time

QUIET = "none"
PERIOD_SECONDS = 1.0
SETTLE_SECONDS = 0.2
OVERLOAD_SECONDS = 5
MEAN_PAUSE_SECONDS = 0.003
LENGTH = re.compile(rb"content-length: (\d+)", re.I)


def creates(prefix, count):
    return json.dumps({"operations": [{"op": "create", "path": f"{prefix}{each}"} for each in range(count)]})


# Method, target and body of the request with a number.
FLOODS = {
    "stat": lambda number: ("GET", f"/v1/fs/many/{number % 1000}", ""),
    "create": lambda number: ("PUT", f"/v1/fs/flooder/{number}", ""),
    "list": lambda number: ("GET", "/v1/fs/many?list&limit=1000", ""),
    "refused": lambda number: ("GET", "/v1/fs/many", ""),
    "batch": lambda number: ("POST", "/v1/batch", creates(f"/flooder/{number}-", 100)),
}


class Client:
    """One connection of a user."""

    def __init__(self, port, login):
        self.connection = http.client.HTTPConnection("127.0.0.1", port)
        self.headers = {"Authorization": login, "Content-Type": "application/json"}

    def send(self, method, target, body=None):
        self.connection.request(method, target, body, self.headers)
        response = self.connection.getresponse()
        text = response.read()
        if response.status >= 300:
            raise SystemExit(f"{method} {target}: {response.status} {text.decode()}")
        return text


def is_complete(response):
    end = response.find(b"\r\n\r\n")
    length = LENGTH.search(response, 0, max(end, 0))
    return len(response) >= end + 4 + int(length[1]) if length else response.endswith(b"\r\n0\r\n\r\n")


def flooder(orders, port, login):
    """Floods as each order says, and replies with the number of responses in that time."""
    numbers = itertools.count()
    while True:
        kind, seconds, connections = orders.recv()
        credentials = "" if kind == "refused" else f"Authorization: {login}\r\n"

        def send(connection):
            method, target, body = FLOODS[kind](next(numbers))
            connection.sendall(f"{method} {target} HTTP/1.1\r\nHost: 127.0.0.1\r\n{credentials}"
                               f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())

        sockets = [socket.create_connection(("127.0.0.1", port)) for _ in range(connections)]
        with selectors.DefaultSelector() as selector:
            for connection in sockets:
                selector.register(connection, selectors.EVENT_READ, bytearray())
                send(connection)
            orders.send("began")
            answered, end = 0, time.monotonic() + seconds
            while time.monotonic() < end:
                for key, _ in selector.select(0.05):
                    piece = key.fileobj.recv(1 << 16)
                    key.data.extend(piece)
                    if not piece:
                        selector.unregister(key.fileobj)
                    elif is_complete(key.data):
                        answered += key.data.startswith(b"HTTP/1.1 401" if kind == "refused" else b"HTTP/1.1 20")
                        key.data.clear()
                        send(key.fileobj)
        for connection in sockets:
            connection.close()
        orders.send(answered)


def stand_by(client, seconds):
    """The bystander's operations, each with its time in ms."""
    times, end = [], time.monotonic() + seconds
    while time.monotonic() < end:
        for operation, method, target in ("stat", "GET", "/v1/fs/many"), ("create", "PUT", f"/v1/fs/bystander/{time.time_ns()}"):
            time.sleep(random.expovariate(1 / MEAN_PAUSE_SECONDS))
            began = time.monotonic()
            client.send(method, target)
            times.append((operation, (time.monotonic() - began) * 1000))
    return times


def add_user(root, port, name):
    """Adds a user with a directory, and returns the header with a token."""
    password = secrets.token_hex()
    root.send("POST", "/v1/users", json.dumps({"name": name, "password": password}))
    root.send("PUT", f"/v1/fs/{name}?type=directory", json.dumps({"owner": name}))
    user = Client(port, "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode())
    return "Bearer " + json.loads(user.send("POST", "/v1/tokens", "{}"))["token"]


def measure(options, port, token):
    root = Client(port, "Bearer " + token)
    root.send("PUT", "/v1/fs/many?type=directory")
    root.send("POST", "/v1/batch", creates("/many/", 1000))
    bystander = Client(port, add_user(root, port, "bystander"))
    orders, theirs = multiprocessing.Pipe()
    multiprocessing.Process(target=flooder, args=(theirs, port, add_user(root, port, "flooder")), daemon=True).start()
    theirs.close()
    for kind in options.floods:
        orders.send((kind, options.warm_up / len(options.floods), options.connections))
        orders.recv()
        orders.recv()
    for connections in options.overload:
        orders.send(("create", OVERLOAD_SECONDS, connections))
        orders.recv()
        print(f"the flooder alone, {connections} connections: {orders.recv() / OVERLOAD_SECONDS:.0f} creates a second")
    stand_by(bystander, options.warm_up / 2)
    times, rates = collections.defaultdict(list), collections.Counter()
    for kind in [QUIET, *options.floods] * options.rounds:
        # The flood outlasts the bystander's period.
        seconds = PERIOD_SECONDS + 1.5 * SETTLE_SECONDS
        if kind != QUIET:
            orders.send((kind, seconds, options.connections))
            orders.recv()
        # The nodes are still closing the connections of the last flood when a quiet period begins.
        stand_by(bystander, PERIOD_SECONDS if kind == QUIET else SETTLE_SECONDS)
        for operation, millis in stand_by(bystander, PERIOD_SECONDS):
            times[kind, operation].append(millis)
        if kind != QUIET:
            rates[kind] += orders.recv() / seconds / options.rounds
    report(times, rates)


def percentile(values, percent):
    return sorted(values)[len(values) * percent // 100]


def report(times, rates):
    print("flood    answers/s  bystander  samples  p50 ms  p90 ms  p99 ms  p99 / p99 without flood")
    for (kind, operation), millis in times.items():
        print(f"{kind:8} {rates[kind]:9.0f}  {operation:9} {len(millis):8}", *(f"{percentile(millis, each):7.2f}" for each in (50, 90, 99)),
              f"{percentile(millis, 99) / percentile(times[QUIET, operation], 99):5.2f}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--floods", nargs="+", choices=FLOODS, default=list(FLOODS), help="a list has 1,000 entries, a batch 100 creates")
    parser.add_argument("--connections", type=int, default=256, help="of the flooder")
    parser.add_argument("--overload", nargs="+", type=int, default=[], help="first measure the flooder alone, with so many connections")
    parser.add_argument("--rounds", type=int, default=6, help="each has a second of every flood, and one without")
    parser.add_argument("--warm-up", type=float, default=12, help="seconds of floods before the first round")
    parser.add_argument("--port", type=int, default=18420, help="HTTP port of the first node")
    parser.add_argument("--metroon", default=pathlib.Path(__file__).parent / "../metroon", help="the launcher of the build to measure")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="metroon-flood") as temporary:
        data = pathlib.Path(temporary, "data")

        def metroon(*words):
            return subprocess.run([options.metroon, *words, "--data", data], stdout=subprocess.PIPE, check=True).stdout

        try:
            nodes = json.loads(metroon("up", "--json", "--http-port", str(options.port)))["nodes"]
            metroon("user", "add", "root", "--timeout", "60")
            leader = next(node["http"] for node in nodes if node["leader"])
            measure(options, int(leader.rsplit(":", 1)[1]), (data / "root.token").read_text(encoding="ascii").strip())
        finally:
            metroon("down", "--purge")


if __name__ == "__main__":
    main()
