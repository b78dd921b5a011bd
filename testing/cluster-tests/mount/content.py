#!/usr/bin/env python3
"""Reads, writes, truncates, maps and copies at random in a file of a mount and in a local one, and compares the bytes.

  content.py SEED STEPS MOUNTED LOCAL OTHER [UNTIL]

OTHER is the same directory in another mount, where an open must show the file as it was closed. With UNTIL, the calls go on
until that file exists.
"""

import ctypes
import errno
import mmap
import os
import random
import sys
from collections import deque
from collections.abc import Callable
from pathlib import Path

SIZE_MAX = 6 << 20
ROUND = 100
KEEP_SIZE, PUNCH_HOLE = 1, 2
LIBC = ctypes.CDLL(None, use_errno=True)
LIBC.fallocate.argtypes = [ctypes.c_int, ctypes.c_int, ctypes.c_int64, ctypes.c_int64]
LIBC.copy_file_range.restype = ctypes.c_ssize_t  # not every build of Python has it in os

Call = Callable[[int], object]


def allocate(file: int, mode: int, offset: int, length: int) -> None:
    if LIBC.fallocate(file, mode, offset, length) != 0:
        raise OSError(ctypes.get_errno(), "fallocate")


def mapped(file: int, offset: int, length: int, data: bytes | None) -> bytes:
    size = os.fstat(file).st_size
    if offset >= size:
        return b""
    end = min(size, offset + length)
    with mmap.mmap(file, size) as pages:
        if data is not None:
            pages[offset:end] = data[: end - offset]
        return pages[offset:end]


def append(file: int, data: bytes) -> int:
    again = os.open(f"/proc/self/fd/{file}", os.O_WRONLY | os.O_APPEND)
    try:
        return os.write(again, data)
    finally:
        os.close(again)


def copy(file: int, source: int, target: int, length: int) -> int:
    """The calls may copy less than they are asked to, so their number differs."""
    length = min(length, abs(source - target), max(0, os.fstat(file).st_size - source))
    done = 0
    while done < length:
        offsets = ctypes.c_int64(source + done), ctypes.c_int64(target + done)
        copied = LIBC.copy_file_range(file, ctypes.byref(offsets[0]), file, ctypes.byref(offsets[1]), ctypes.c_size_t(length - done), 0)
        if copied < 0:
            raise OSError(ctypes.get_errno(), "copy_file_range")
        done += copied
    return done


def duplicate(file: int, length: int, offset: int, data: bytes) -> tuple[bytes, bytes]:
    """Copies into an empty file as cp does. A write to the copy must not show in the source."""
    target = os.open(os.readlink(f"/proc/self/fd/{file}") + ".copy", os.O_RDWR | os.O_CREAT | os.O_TRUNC, 0o644)
    try:
        os.lseek(file, 0, os.SEEK_SET)
        while (copied := LIBC.copy_file_range(file, None, target, None, ctypes.c_size_t(length), 0)) != 0:
            if copied < 0:
                raise OSError(ctypes.get_errno(), "copy_file_range")
            length -= copied
        os.pwrite(target, data, offset)
        return os.pread(target, os.fstat(target).st_size, 0), os.pread(file, len(data), offset)
    finally:
        os.close(target)


def hole_is_zeros(file: int, offset: int) -> bool:
    """File systems differ in what they call a hole, but not in what it reads as."""
    size = os.fstat(file).st_size
    if offset >= size:
        return True
    start = os.lseek(file, offset, os.SEEK_HOLE)
    try:
        end = os.lseek(file, start, os.SEEK_DATA)
    except OSError as error:
        if error.errno != errno.ENXIO:
            raise
        end = size
    return offset <= start <= end <= size and not os.pread(file, end - start, start).strip(b"\0")


def choose(dice: random.Random) -> tuple[str, Call]:
    span = dice.choice([10_000, 300_000, SIZE_MAX])
    offset, other = dice.randrange(span), dice.randrange(span)
    length = 1 + dice.randrange(dice.choice([100, 10_000, 10_000, 200_000, 2 << 20]))
    data = dice.randbytes(length)
    calls: list[tuple[int, str, Call]] = [
        (8, "write", lambda file: os.pwrite(file, data, offset)),
        (8, "read", lambda file: os.pread(file, length, offset)),
        (2, "truncate", lambda file: os.ftruncate(file, offset)),
        (3, "mapped write", lambda file: mapped(file, offset, length, data)),
        (3, "mapped read", lambda file: mapped(file, offset, length, None)),
        (2, "append", lambda file: append(file, data)),
        (2, "punch", lambda file: allocate(file, PUNCH_HOLE | KEEP_SIZE, offset, length)),
        (1, "allocate", lambda file: allocate(file, 0, offset, length)),
        (1, "copy", lambda file: copy(file, offset, other, length)),
        (1, "duplicate", lambda file: duplicate(file, 10 * other, offset, data)),
        (1, "seek", lambda file: hole_is_zeros(file, offset)),
        (1, "fsync", os.fsync),
        (2, "drop pages", lambda file: os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)),
    ]
    _, name, call = dice.choices(calls, [weight for weight, _, _ in calls])[0]
    return f"{name} {offset=} {length=} {other=}", call


def main() -> None:
    seed, steps = int(sys.argv[1]), int(sys.argv[2])
    mounted, local, other = (Path(directory, "content") for directory in sys.argv[3:6])
    until = Path(sys.argv[6] if len(sys.argv) > 6 else "/")
    dice = random.Random(seed)
    history: deque[str] = deque(maxlen=ROUND)
    step = 0
    while step < steps or not until.exists():
        files = [os.open(path, os.O_RDWR | os.O_CREAT) for path in (mounted, local)]
        for _ in range(ROUND):
            step += 1
            text, call = choose(dice)
            history.append(f"{step} {text}")
            got, expected = ((call(file), os.fstat(file).st_size) for file in files)
            if got != expected:
                sys.exit("\n".join([*history, f"seed {seed}: results differ, with sizes {got[1]} and {expected[1]}"]))
        for file in files:
            os.close(file)
        for path in other, mounted:
            if path.read_bytes() != local.read_bytes():
                sys.exit("\n".join([*history, f"seed {seed}: {path} differs"]))
        print(f"{step} calls", flush=True)
    print("equal")


if __name__ == "__main__":
    main()
