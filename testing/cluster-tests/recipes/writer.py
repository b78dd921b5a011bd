"""A client with the files "ca.crt" and "token" of the current directory. URLS are separated by commas.

writer.py write URLS SECONDS  writes new files until the file "stop" exists, each over a new connection and without a retry, and notes
                              them in the file "acknowledged". Fails if none was acknowledged for SECONDS.
writer.py check URLS          compares every byte of these files.
"""

import collections
import http.client
import itertools
import pathlib
import random
import ssl
import sys
import time
import uuid

TLS = ssl.create_default_context(cafile="ca.crt")
LOGIN = {"Authorization": "Bearer " + pathlib.Path("token").read_text(encoding="ascii").strip()}
NODES = itertools.cycle(url.removeprefix("https://") for url in sys.argv[2].split(","))


def content(name):
    """One file in eight is too large for the namespace, and is stored as a chunk."""
    return random.Random(name).randbytes(200_000 if name[0] in "01" else 100)


def connect(seconds):
    return http.client.HTTPSConnection(next(NODES), context=TLS, timeout=seconds)


def send(connection, method, name, body=None):
    try:
        connection.request(method, "/v1/content/" + name, body, LOGIN)
        response = connection.getresponse()
        return response.status, response.read()
    except (OSError, http.client.HTTPException) as error:
        connection.close()
        return type(error).__name__, b""


def write():
    answers, pause = collections.Counter(), 0
    began = last = time.monotonic()
    with open("acknowledged", "a", encoding="ascii", buffering=1) as acknowledged:
        while (answers[201] < 10 or not pathlib.Path("stop").exists()) and pause < int(sys.argv[3]) and last - began < 3600:
            name, connection = uuid.uuid4().hex, connect(5)
            status, said = send(connection, "PUT", name, content(name))
            connection.close()
            answers[status] += 1
            pause = max(pause, time.monotonic() - last)
            if status == 201:
                acknowledged.write(name + "\n")
                last = time.monotonic()
            elif answers[status] <= 3:
                print("writer:", time.strftime("%T"), status, said[:300], flush=True)
            time.sleep(0.3)
    print(f"writer: {dict(answers)}, longest pause {pause:.1f} s")
    sys.exit(pause >= int(sys.argv[3]))


def check():
    names, connection = pathlib.Path("acknowledged").read_text(encoding="ascii").split(), connect(30)
    for name in names:
        deadline = time.monotonic() + 60
        while (answer := send(connection, "GET", name))[0] not in (200, 404, 500) and time.monotonic() < deadline:
            connection.close()
            time.sleep(0.3)
        if answer != (200, content(name)):
            sys.exit(f"{name} is lost: {answer[0]} {answer[1][:300]}")
    print(f"writer: {len(names)} files read back")


{"write": write, "check": check}[sys.argv[1]]()
