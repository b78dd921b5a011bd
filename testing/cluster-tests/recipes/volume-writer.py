"""Runs in a pod: appends numbered lines to the file NAME in its working directory, through one locked descriptor.

Prints "ok NUMBER SECONDS" for each durable line, with the time since the one before, and "error ..." for each failed call.
"""

import fcntl
import os
import sys
import time
from pathlib import Path

name = sys.argv[1]
number, last = 0, time.monotonic()
Path("/part", name).touch()
while True:
    try:
        with os.fdopen(os.open(name, os.O_RDWR | os.O_CREAT, 0o660), "r+b", buffering=0) as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            while True:
                os.pwrite(file.fileno(), b"%09d\n" % number, number * 10)
                os.fsync(file)
                # By the volume and by its subPath. The worker's own directory would be empty.
                Path("/data/part" if number % 2 else "/part", name).read_bytes()
                now = time.monotonic()
                print(f"ok {number} {now - last:.2f}", flush=True)
                time.sleep(0.2)
                number, last = number + 1, time.monotonic()
    except OSError as error:
        print("error", repr(error), flush=True)
        time.sleep(0.2)
