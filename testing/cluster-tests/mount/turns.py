#!/usr/bin/env python3
"""Two mounts keep one file open, and take turns under its lock or with a new open. Each call must answer as on a local file.

  turns.py SEED TURNS FIRST SECOND LOCAL

Unlike content.py, it asks for no size between the calls, since that corrects what the kernel has cached.
"""

import fcntl
import mmap
import os
import random
import sys
import tempfile
from collections import deque
from pathlib import Path

import content


def empty(file: int, while_mapped: bool) -> None:
    size = os.fstat(file).st_size if while_mapped else 0
    pages = mmap.mmap(file, size) if size else None
    if pages is not None:
        pages[size // 2] = 1
    os.close(os.open(f"/proc/self/fd/{file}", os.O_WRONLY | os.O_TRUNC))
    if pages is not None:
        pages.close()


def send(file: int, offset: int) -> bytes:
    with tempfile.TemporaryFile(buffering=0) as sent:
        length = os.sendfile(sent.fileno(), file, offset, 20_000)
        return os.pread(sent.fileno(), length, 0)


def choose(dice: random.Random) -> tuple[str, content.Call]:
    """Most calls stay within a few pages, where they meet the end of the file."""
    if dice.random() < 0.2:
        return content.choose(dice)
    offset = dice.randrange(dice.choice([1, 100, 10_000]))
    data = dice.randbytes(1 + dice.randrange(dice.choice([10, 5_000])))
    mapped = dice.random() < 0.5
    calls: list[tuple[int, str, content.Call]] = [
        (4, "write", lambda file: os.pwrite(file, data, offset)),
        (4, "read", lambda file: os.pread(file, 20_000, offset)),
        (2, "truncate", lambda file: os.ftruncate(file, offset)),
        (1, "empty", lambda file: empty(file, mapped)),
        (1, "append", lambda file: content.append(file, data)),
        (1, "end", lambda file: os.lseek(file, 0, os.SEEK_END)),
        (1, "send", lambda file: send(file, offset)),
    ]
    _, name, call = dice.choices(calls, [weight for weight, _, _ in calls])[0]
    return f"small {name} {offset=} length={len(data)} {mapped=}", call


def brief(result: object) -> str:
    return f"{len(result)} bytes, {result.count(0)} of them zeros" if isinstance(result, bytes) else repr(result)[:100]


def main() -> None:
    seed, turns = int(sys.argv[1]), int(sys.argv[2])
    first, second, local = (os.open(Path(directory, "turns"), os.O_RDWR | os.O_CREAT) for directory in sys.argv[3:6])
    dice = random.Random(seed)
    history: deque[str] = deque(maxlen=30)
    for turn in range(turns):
        name, file = dice.choice([("first", first), ("second", second)])
        locks = dice.random() < 0.7
        if locks:
            fcntl.flock(file, fcntl.LOCK_EX)
        else:
            file = os.open(os.readlink(f"/proc/self/fd/{file}"), os.O_RDWR)
        for _ in range(1 + dice.randrange(3)):
            text, call = choose(dice)
            history.append(f"{turn} {name} {locks=}: {text}")
            try:
                got, expected = call(file), call(local)
            except OSError as error:
                sys.exit("\n".join([*history, f"seed {seed}: {error}"]))
            if got != expected:
                sys.exit("\n".join([*history, f"seed {seed}: {brief(got)} instead of {brief(expected)}"]))
        if locks:
            fcntl.flock(file, fcntl.LOCK_UN)
        else:
            os.close(file)
    print("equal")


main()
