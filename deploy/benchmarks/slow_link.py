"""A second network namespace, from which the servers of this one are a given round trip away. Needs root.

Not every kernel has netem, so a process carries the packets between two TUN devices. They are large, so that it limits no transfer.
"""
import collections
import contextlib
import fcntl
import multiprocessing
import os
import select
import socket
import statistics
import struct
import subprocess
import sys
import time
from collections.abc import Iterator

NEAR, FAR = "192.0.2.2", "192.0.2.3"
PACKET_BYTES = 65_000
PACKETS_MAX = 1024
TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADERS = 0x1001
ECHO = "import socket, sys\ns = socket.create_connection(('127.0.0.1', int(sys.argv[1])))\nwhile s.send(s.recv(1)): pass"


def device(name: str) -> int:
    descriptor = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH22x", name.encode(), TUN_WITHOUT_HEADERS))
    return descriptor


def carry(near: int, far: int, delay: float) -> None:
    os.setsid()  # Ctrl-C must not cut the link before the mounts have ended.
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    parent = os.getppid()
    waiting: collections.deque[tuple[float, int, bytes]] = collections.deque()
    while os.getppid() == parent:
        sources = [near, far] if len(waiting) < PACKETS_MAX else []
        for source in select.select(sources, [], [], max(0, waiting[0][0] - time.monotonic()) if waiting else 1)[0]:
            waiting.append((time.monotonic() + delay, far if source == near else near, os.read(source, PACKET_BYTES)))
        while waiting and waiting[0][0] <= time.monotonic():
            os.write(*waiting.popleft()[1:])


def configure(enter: list[str], name: str, address: str, peer: str) -> None:
    for command in (f"ip address add {address} peer {peer} dev {name}", f"ip link set {name} mtu {PACKET_BYTES} up",
                    f"echo 1 > /proc/sys/net/ipv4/conf/{name}/route_localnet"):
        subprocess.run([*enter, "sh", "-c", command], check=True)


@contextlib.contextmanager
def distant(round_trip: float, address: str) -> Iterator[list[str]]:
    """Yields the command that runs a program there. It reaches 127.0.0.1 and one more address of this namespace."""
    with subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          start_new_session=True) as holder:
        if not holder.stdout or not holder.stdout.readline():
            raise RuntimeError("can't make a network namespace")
        enter = ["nsenter", f"--net=/proc/{holder.pid}/ns/net"]
        carrier = multiprocessing.get_context("fork").Process(target=carry, args=(device("near"), device("far"), round_trip / 2))
        subprocess.run(["ip", "link", "set", "far", "netns", str(holder.pid)], check=True)
        configure([], "near", NEAR, FAR)
        configure(enter, "far", FAR, NEAR)
        for server in ("127.0.0.1", address):
            subprocess.run([*enter, "ip", "route", "add", server, "dev", "far"], check=True)
        carrier.start()
        try:
            yield enter
        finally:
            carrier.kill()


def measure(enter: list[str]) -> float:
    """The median round trip, in seconds."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(30)
        with subprocess.Popen([*enter, sys.executable, "-c", ECHO, str(server.getsockname()[1])]), server.accept()[0] as peer:
            times = []
            for _ in range(200):
                began = time.perf_counter()
                peer.send(b"?")
                peer.recv(1)
                times.append(time.perf_counter() - began)
    return statistics.median(times)
