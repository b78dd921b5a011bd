#!/usr/bin/env python3
"""Measures S3 beside SeaweedFS and MinIO on this machine. Needs wrk and curl; a peer that is not on the PATH is left out.

Metroon and SeaweedFS keep three copies, and MinIO is one process with three drives. Each gets presigned requests at one endpoint.
The systems take turns in each round, ratios are taken within a round, and a first round doesn't count.
"""

import argparse
import dataclasses
import hashlib
import hmac
import json
import os
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.parse
from collections.abc import Callable
from pathlib import Path

import content
import mounts

KEY, SECRET = "benchmark", "benchmark-secret"
LISTED = 1_000
PUTS_A_SECOND_MAX = 10_000
# wrk would wait for the body of a response to HEAD, so those are sent by curl.
SCRIPT = """
local requests, sent = {}, 0
function init(args)
  body = args[1] == "PUT" and io.open("/dev/urandom"):read(4096) or nil
  method = args[1]
  for target in io.lines(args[2]) do requests[#requests + 1] = target end
end
function request()
  sent = sent + 1
  return wrk.format(method, requests[sent % #requests + 1], nil, body)
end
"""


@dataclasses.dataclass
class Endpoint:
    port: int
    key: str = KEY
    secret: str = SECRET

    def url(self, method: str, path: str, parameters: dict[str, str] | None = None) -> str:
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        scope = f"{now[:8]}/us-east-1/s3/aws4_request"
        own = {"Algorithm": "AWS4-HMAC-SHA256", "Credential": f"{self.key}/{scope}", "Date": now, "Expires": "3600", "SignedHeaders": "host"}
        query = urllib.parse.urlencode(sorted(({f"X-Amz-{name}": value for name, value in own.items()} | (parameters or {})).items()))
        host = f"{mounts.HOST}:{self.port}"
        request = hashlib.sha256(f"{method}\n{path}\n{query}\nhost:{host}\n\nhost\nUNSIGNED-PAYLOAD".encode()).hexdigest()
        signature = f"AWS4{self.secret}".encode()
        for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{request}"]:
            signature = hmac.digest(signature, part.encode(), "sha256")
        return f"http://{host}{path}?{query}&X-Amz-Signature={signature.hex()}"


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def metroon(machine: mounts.Machine, port: int, launcher: str) -> Endpoint:
    data = f"--data={machine.work}/metroon"
    machine.callback(output, launcher, "down", data)
    nodes = json.loads(output(launcher, "up", data, f"--http-port={port}", f"--s3-port={port + 10}", "--json"))["nodes"]
    key = json.loads(output(launcher, "s3", "key", "create", data, "--json"))
    return Endpoint(next(port + 9 + node["id"] for node in nodes if node["leader"]), key["accessKeyId"], key["secretAccessKey"])


def seaweedfs(machine: mounts.Machine, port: int) -> Endpoint:
    users = machine.work / "seaweedfs.json"
    users.write_text(json.dumps({"identities": [{"name": KEY, "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin"]}]}))
    filer = mounts.seaweedfs_filer(machine, port)
    machine.start("s3", mounts.listens(port + 20), "weed", f"-logdir={machine.directory('s3')}", "s3", f"-filer={filer}", f"-config={users}",
                  f"-ip.bind={mounts.HOST}", f"-port={port + 20}", f"-port.grpc={port + 21}", "-port.iceberg=0", f"-localSocket={machine.work}/s3.sock")
    return Endpoint(port + 20)


def minio(machine: mounts.Machine, port: int) -> Endpoint:
    drives = [machine.directory(f"minio-{number}") for number in range(3)]
    # MINIO_CI_CD lets it use the root file system.
    settings = [f"HOME={machine.work}", f"MINIO_ROOT_USER={KEY}", f"MINIO_ROOT_PASSWORD={SECRET}", "MINIO_CI_CD=on", "MINIO_BROWSER=off", "MINIO_UPDATE=off"]
    machine.start("minio", mounts.listens(port + 30), "env", *settings, "minio", "server", "--quiet", f"--address={mounts.HOST}:{port + 30}", *drives)
    return Endpoint(port + 30)


@dataclasses.dataclass
class Jobs:
    """Each returns a rate."""

    work: Path
    mebibytes: int
    seconds: int
    connections: int

    def by_wrk(self, at: Endpoint, method: str, urls: list[str]) -> float:
        base = f"http://{mounts.HOST}:{at.port}"
        (self.work / "targets").write_text("".join(url.removeprefix(base) + "\n" for url in urls))
        (self.work / "wrk.lua").write_text(SCRIPT)
        said = output("wrk", "-t1", f"-c{self.connections}", f"-d{self.seconds}", "--timeout=60", f"-s{self.work}/wrk.lua", base, "--", method, self.work / "targets")
        if "Non-2xx" in said or "Socket errors" in said:
            raise RuntimeError(said)
        return float(re.findall(r"Requests/sec: *(\S+)", said)[0])

    def by_curl(self, urls: list[str], *options: str) -> float:
        (self.work / "urls").write_text("".join(f'url = "{url}"\noutput = "{os.devnull}"\n' for url in urls))
        return len(urls) / content.curl("--fail-early", "--parallel", "--parallel-immediate", f"-K{self.work}/urls", "--parallel-max", str(self.connections), *options)

    def prepare(self, at: Endpoint) -> None:
        content.curl("--retry", "9", "-XPUT", at.url("PUT", "/bench"))
        (self.work / "small").write_bytes(os.urandom(4096))
        self.by_curl(listed(at, "PUT"), "--retry", "9", "-XPUT", "-HContent-Type:", "--data-binary", f"@{self.work}/small")

    def put(self, at: Endpoint) -> float:
        fresh = time.time_ns()
        return self.by_wrk(at, "PUT", [at.url("PUT", f"/bench/{fresh}/{n}") for n in range(self.seconds * PUTS_A_SECOND_MAX)])

    def put_large(self, at: Endpoint) -> float:
        # Equal chunks would be stored once.
        (self.work / "large").write_bytes(os.urandom(self.mebibytes * mounts.MIB))
        mounts.run("sync", "-f", self.work)
        return self.mebibytes / content.curl("-T", self.work / "large", at.url("PUT", "/bench/large"))

    def all(self) -> dict[str, Callable[[Endpoint], float]]:
        return {
            "puts of 4 KiB a second": self.put,
            "gets of 4 KiB a second": lambda at: self.by_wrk(at, "GET", listed(at, "GET")),
            "heads a second": lambda at: self.by_curl(listed(at, "HEAD") * 2 * self.seconds, "--head"),
            f"listings of {LISTED:,} keys a second": lambda at: self.by_curl([at.url("GET", "/bench", {"list-type": "2", "prefix": "listed/"})] * 24 * self.seconds),
            f"put of {self.mebibytes} MiB, MiB/s": self.put_large,
            f"get of {self.mebibytes} MiB, MiB/s": lambda at: self.mebibytes / content.curl(at.url("GET", "/bench/large")),
        }


def listed(at: Endpoint, method: str) -> list[str]:
    return [at.url(method, f"/bench/listed/{n}") for n in range(LISTED)]


def measure(jobs: Jobs, own: Endpoint, peers: dict[str, Endpoint], chosen: argparse.Namespace) -> None:
    for at in (own, *peers.values()):
        jobs.prepare(at)
    # Only a JVM needs more than the first round to warm up.
    warm = time.monotonic() + chosen.warm_up
    while time.monotonic() < warm:
        for job in list(jobs.all().values())[:4]:
            job(own)
    print("| | Metroon |", *(f"÷ {name} |" for name in peers), "\n|---|---|" + "---|" * len(peers))
    for title, job in jobs.all().items():
        rounds = [[job(at) for at in (own, *peers.values())] for _ in range(1 + chosen.rounds)][1:]
        ratios = [[rates[0] / rates[peer] for rates in rounds] for peer in range(1, 1 + len(peers))]
        print(f"| {title} | {statistics.median(rates[0] for rates in rounds):,.0f} |",
              *(f"{statistics.median(each):.2f} ({min(each):.2f} to {max(each):.2f}) |" for each in ratios), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--metroon", default=str(Path(__file__).resolve().parent.parent / "metroon"), help="the launcher")
    parser.add_argument("--port", type=int, default=22000, help="the first of 220 ports that may be used")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=2, help="of a job with small requests")
    parser.add_argument("--connections", type=int, default=16)
    parser.add_argument("--warm-up", type=int, default=45, help="seconds")
    parser.add_argument("--mebibytes", type=int, default=256, help="of the large object")
    chosen = parser.parse_args()
    for number in (signal.SIGALRM, signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, mounts.stop)
    with tempfile.TemporaryDirectory(prefix="metroon-s3-") as work, mounts.Machine(Path(work).resolve()) as machine:
        own = metroon(machine, chosen.port, chosen.metroon)
        peers = {name: start(machine, chosen.port) for name, program, start in (("SeaweedFS", "weed", seaweedfs), ("MinIO", "minio", minio)) if shutil.which(program)}
        measure(Jobs(machine.work, chosen.mebibytes, chosen.seconds, chosen.connections), own, peers, chosen)


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError, subprocess.CalledProcessError) as failure:
        sys.exit(f"s3.py: {failure}")
