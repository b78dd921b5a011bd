#!/usr/bin/env python3
"""load.py write|check HOST...: a client of each node, with the files "ca.crt" and "token" of the current directory.

write: writes new files until the file "stop" exists, and notes each acknowledged one in the file "acknowledged".
check: reads all of these at each node.
"""
import concurrent.futures
import http.client
import pathlib
import ssl
import sys
import time
import uuid

TLS = ssl.create_default_context(cafile="ca.crt")
LOGIN = {"Authorization": "Bearer " + pathlib.Path("token").read_text(encoding="ascii").strip()}
PAUSE_SECONDS = 0.25


def content(name):
    """One file in eight is too large for the namespace, and is stored as a chunk."""
    return name.encode() * (2_000 if name.endswith(("0", "1")) else 1)


def send(connection, method, name, body=None):
    connection.request(method, "/v1/content/" + name, body, LOGIN)
    response = connection.getresponse()
    return response.status, response.read()


def write(host):
    connection = http.client.HTTPSConnection(host, 8420, context=TLS, timeout=10)
    with open("acknowledged", "a", encoding="ascii", buffering=1) as acknowledged:
        while not pathlib.Path("stop").exists():
            name = f"{host}-{uuid.uuid4()}"
            try:
                if send(connection, "PUT", name, content(name))[0] == 201:
                    acknowledged.write(name + "\n")
            except (OSError, http.client.HTTPException):
                connection.close()
            time.sleep(PAUSE_SECONDS)


def check(host):
    connection = http.client.HTTPSConnection(host, 8420, context=TLS, timeout=60)
    for name in pathlib.Path("acknowledged").read_text(encoding="ascii").split():
        deadline = time.monotonic() + 60
        while (answer := send(connection, "GET", name))[0] in (503, 504) and time.monotonic() < deadline:
            time.sleep(PAUSE_SECONDS)
        if answer != (200, content(name)):
            sys.exit(f"{host} answers {answer[0]} for {name}: {answer[1][:300]}")


with concurrent.futures.ThreadPoolExecutor() as threads:
    list(threads.map({"write": write, "check": check}[sys.argv[1]], sys.argv[2:]))
