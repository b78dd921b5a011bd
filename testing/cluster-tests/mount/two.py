#!/usr/bin/env python3
"""Checks what two mounts of one directory promise each other.

  two.py CHECK FIRST SECOND ROUNDS
"""

import ctypes
import errno
import fcntl
import os
import signal
import sqlite3
import statistics
import struct
import sys
import time
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from functools import partial
from pathlib import Path

ROUNDS = int(sys.argv[4])
LINES = 10 * ROUNDS
LOCK = struct.Struct("hhqqi4x")
LIBC = ctypes.CDLL(None, use_errno=True)
AT_FDCWD = -100


def on_both(work: Callable[[Path, int], None], first: Path, second: Path) -> None:
    with ProcessPoolExecutor(2) as pool:
        list(pool.map(work, [first, second], [0, 1]))


def fails(call: Callable[[], object], *errnos: int) -> bool:
    try:
        call()
    except OSError as error:
        if error.errno not in errnos:
            raise
        return True
    return False


def until(condition: Callable[[], bool]) -> float:
    """The seconds until it holds."""
    began = time.monotonic()
    while not condition():
        assert time.monotonic() - began < 20, "the change did not show"
        time.sleep(0.001)
    return time.monotonic() - began


def line(writer: int, number: int) -> str:
    return f"writer {writer} line {number} {'.' * (number % 97)}"


def append_lines(directory: Path, writer: int) -> None:
    file = os.open(directory / "log", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    for number in range(LINES):
        os.write(file, f"{line(writer, number)}\n".encode())
    os.close(file)


def appends(first: Path, second: Path) -> None:
    on_both(append_lines, first, second)
    for directory in first, second:
        lines = (directory / "log").read_text().splitlines()
        assert len(lines) == 2 * LINES, len(lines)
        for writer in 0, 1:
            own = [text for text in lines if text.startswith(f"writer {writer} ")]
            assert own == [line(writer, number) for number in range(LINES)]


def insert_rows(directory: Path, writer: int) -> None:
    database = sqlite3.connect(directory / "db", timeout=120, isolation_level=None)
    for number in range(ROUNDS):
        database.execute("begin immediate")
        database.execute("insert into rows values (?, ?, randomblob(3000))", (writer, number))
        database.execute("update total set count = count + 1")
        database.execute("commit")
        # SQLite's waiters poll, so the other would get no turn.
        time.sleep(0.01)
    database.close()


def sqlite(first: Path, second: Path) -> None:
    database = sqlite3.connect(first / "db")
    database.executescript(
        "create table rows (writer, number, data); create index by_data on rows (data);"
        "create table total (count); insert into total values (0);"
    )
    database.close()
    on_both(insert_rows, first, second)
    for directory in first, second:
        database = sqlite3.connect(directory / "db")
        assert database.execute("pragma integrity_check").fetchall() == [("ok",)]
        assert database.execute("select count(*), (select * from total) from rows").fetchone() == (2 * ROUNDS, 2 * ROUNDS)
        database.close()


def count_up(directory: Path, _: int) -> None:
    file = os.open(directory / "counter", os.O_RDWR)
    for _ in range(ROUNDS):
        fcntl.flock(file, fcntl.LOCK_EX)
        os.pwrite(file, b"%8d" % (int(os.pread(file, 8, 0)) + 1), 0)
        fcntl.flock(file, fcntl.LOCK_UN)
    os.close(file)


def give_up(*_: object) -> None:
    raise OSError(errno.EINTR, "the timer has run out")


def locks(first: Path, second: Path) -> None:
    (first / "counter").write_bytes(b"%8d" % 0)
    on_both(count_up, first, second)
    assert int((second / "counter").read_bytes()) == 2 * ROUNDS

    with open(first / "counter", "rb") as here, open(second / "counter", "rb") as there:
        fcntl.flock(here, fcntl.LOCK_EX)
        assert fails(lambda: fcntl.flock(there, fcntl.LOCK_SH | fcntl.LOCK_NB), errno.EAGAIN)
        signal.signal(signal.SIGALRM, give_up)
        signal.setitimer(signal.ITIMER_REAL, 0.2)
        assert fails(lambda: fcntl.flock(there, fcntl.LOCK_SH), errno.EINTR)
        here.close()
        fcntl.flock(there, fcntl.LOCK_SH)
    # The lock of a file that was just closed is in nobody's way.
    for _ in range(50):
        with open(second / "counter", "rb") as file:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    # Nor does a test find it, unless the thread that serves the kernel's release loses its processor for a whole round trip.
    whole, found = LOCK.pack(fcntl.F_WRLCK, 0, 0, 0, 0), 0
    with open(second / "counter", "r+b") as tester:
        for _ in range(40):
            with open(second / "counter", "r+b") as holder:
                fcntl.fcntl(holder, fcntl.F_OFD_SETLK, whole)
            found += LOCK.unpack(fcntl.fcntl(tester, fcntl.F_OFD_GETLK, whole))[0] != fcntl.F_UNLCK
    assert found <= 8, found

    with open(first / "counter", "r+b") as here, open(second / "counter", "r+b") as there:
        fcntl.lockf(here, fcntl.LOCK_EX, 10, 5)
        held = LOCK.unpack(fcntl.fcntl(there, fcntl.F_GETLK, LOCK.pack(fcntl.F_RDLCK, 0, 0, 0, 0)))
        assert held == (fcntl.F_WRLCK, 0, 5, 10, 0), held
        assert fails(lambda: fcntl.lockf(there, fcntl.LOCK_SH | fcntl.LOCK_NB, 1, 14), errno.EAGAIN)
        fcntl.lockf(there, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, 15)
        # Closing any descriptor ends the locks of a process.
        (first / "counter").read_bytes()
        fcntl.lockf(there, fcntl.LOCK_EX | fcntl.LOCK_NB)


def lock_crosswise(directory: Path, number: int) -> bool:
    """Whether it was told of a deadlock."""
    with open(directory / f"lock-{number}", "w") as own, open(directory / f"lock-{1 - number}", "w") as other:
        fcntl.lockf(own, fcntl.LOCK_EX)
        (directory / f"holds-{number}").touch()
        until((directory / f"holds-{1 - number}").exists)
        signal.signal(signal.SIGALRM, give_up)
        signal.alarm(60)
        return fails(lambda: fcntl.lockf(other, fcntl.LOCK_EX), errno.EDEADLK)


def deadlock(first: Path, second: Path) -> None:
    with ProcessPoolExecutor(2) as pool:
        assert sorted(pool.map(lock_crosswise, [first, second], [0, 1])) == [False, True]


def checked(result: int) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def handle_of(path: Path) -> bytes:
    handle = ctypes.create_string_buffer(struct.pack("I", 120), 128)
    checked(LIBC.name_to_handle_at(AT_FDCWD, bytes(path), handle, ctypes.byref(ctypes.c_int()), 0))
    return handle.raw


def opened_by(handle: bytes, mount: Path, flags: int) -> int:
    directory = os.open(mount, os.O_RDONLY)
    try:
        return checked(LIBC.open_by_handle_at(directory, handle, flags))
    finally:
        os.close(directory)


def handles(first: Path, second: Path) -> None:
    """A file handle leads to its entry or to none, also in a mount that has never seen it, as after the restart of an NFS server."""
    for number in range(50):
        (second / f"known-{number}").write_text("another file")
    (first / "a/b").mkdir(parents=True)
    (first / "a/b/kept").write_text("kept")
    (first / "a/b/deleted").write_text("deleted")
    directory, kept, deleted = (handle_of(first / name) for name in ("a/b", "a/b/kept", "a/b/deleted"))
    (first / "a/b/deleted").unlink()
    (first / "a").rename(first / "moved")

    assert fails(lambda: opened_by(deleted, second, os.O_RDONLY), errno.ESTALE)
    with open(opened_by(kept, second, os.O_RDWR), "r+") as file:
        assert file.read() == "kept"
        file.write(" and changed")
    assert (first / "moved/b/kept").read_text() == "kept and changed"
    found = opened_by(directory, second, os.O_RDONLY)
    assert os.listdir(found) == ["kept"]
    assert os.readlink(f"/proc/self/fd/{found}") == str(second / "moved/b")
    os.close(found)
    assert handle_of(second / "moved/b/kept") == kept


def opens(first: Path, second: Path) -> None:
    """An open sees what was closed before it, whatever the other mount has cached."""
    for number in range(ROUNDS // 2):
        name, text = f"file-{number}", str(number) * (1 + number * 997 % 5000)
        os.listdir(second)
        assert not (second / name).exists()
        (first / name).write_text(text)
        assert (second / name).read_text() == text
        (first / name).write_text(text[::-1] + "longer")
        assert (second / name).read_text() == text[::-1] + "longer"
        (first / "new").write_text("replaced")
        (first / "new").rename(first / name)
        assert (second / name).read_text() == "replaced"
        (first / name).unlink()
        assert fails((second / name).read_text, errno.ENOENT)
        (first / name).mkdir()
        assert name in os.listdir(second)


def moves(first: Path, second: Path) -> None:
    """Open files and working directories follow what the other mount does to their names."""
    data = os.urandom(1 << 20)
    (first / "from/below").mkdir(parents=True)
    (first / "unseen/deep").mkdir(parents=True)
    (first / "from/below/file").write_bytes(data)
    os.chdir(second / "from/below")
    reader, writer = os.open("file", os.O_RDONLY), os.open("written", os.O_RDWR | os.O_CREAT)
    (first / "from").rename(first / "unseen/deep/to")
    assert os.pread(reader, 1000, 900_000) == data[900_000:901_000]
    (first / "unseen").rename(first / "seen")
    Path("made").write_text("here")
    assert (first / "seen/deep/to/below/made").read_text() == "here"
    (first / "seen/deep/to/below/written").unlink()
    os.write(writer, data)
    os.fsync(writer)
    os.posix_fadvise(writer, 0, 0, os.POSIX_FADV_DONTNEED)
    assert os.pread(writer, len(data), 0) == data
    until(lambda: os.fstat(writer).st_nlink == 0)
    with open("made") as small:
        (first / "seen/deep/to/below/made").unlink()
        until(lambda: os.fstat(small.fileno()).st_nlink == 0)
        assert small.read() == "here"


def paths(first: Path, second: Path) -> None:
    """A call takes its path as it is now, while the other mount keeps moving the directories on it."""
    (second / "active").mkdir()
    os.chdir(second / "active")
    (second / "active/file").write_text("first")
    for number in range(20):
        (first / "active").rename(first / f"backup-{number}")
        (first / "active").mkdir()
        if number % 2:
            assert fails(lambda: os.truncate(second / "active/file", 0), errno.ENOENT)
        (second / "active/file").write_text(str(number))
        assert (first / "active/file").read_text() == str(number)
        assert Path("file").read_text() == "first"
        os.listdir(second)
        (first / f"new-{number}").mkdir()
        (second / f"new-{number}/new-{number}").touch()
    until(lambda: not fails(os.getcwd, errno.ENOENT) and Path.cwd().name == "backup-0")

    directory = os.open(second, os.O_RDONLY)
    nameless = os.open(second, os.O_TMPFILE | os.O_WRONLY)
    os.write(nameless, b"whole")
    os.link(f"/proc/self/fd/{nameless}", "published", dst_dir_fd=directory)
    assert (first / "published").read_text() == "whole"


def backups(first: Path, second: Path) -> None:
    """Threads change files of a directory that the other mount has just moved away. None of them reaches it."""
    changes: list[Callable[[Path], object]] = [
        lambda file: os.truncate(file, 0),
        lambda file: file.chmod(0o600),
        lambda file: file.write_text(""),
        lambda file: file.with_name("new").touch(),
        Path.unlink,
    ]
    names = [str(index) for index in range(len(changes))]
    with ThreadPoolExecutor(len(changes)) as pool:
        for number in range(ROUNDS):
            (second / "active").mkdir()
            for name in names:
                (second / "active" / name).write_text("kept")
            os.listdir(second / "active")
            (first / "active").rename(first / f"backup-{number}")
            refused = list(pool.map(lambda change, name: fails(partial(change, second / "active" / name), errno.ENOENT), changes, names))
            assert all(refused), refused
            assert set(pool.map(Path.read_text, [second / f"backup-{number}" / name for name in names * 2])) == {"kept"}


def race(directory: Path, role: int) -> None:
    """Some roles replace a file and move a directory to and fro, and the others use what is in them."""
    inside = os.open(directory / "here", os.O_RDONLY) if role == 3 else -1
    (directory / f"ready-{role}").touch()
    until(lambda: len(list(directory.glob("ready-*"))) == 4)
    for number in range(max(30, ROUNDS)):
        if role == 0:
            (directory / "new").write_bytes(bytes([number]) * 200_000)
            (directory / "new").rename(directory / "replaced")
        elif role == 1:
            (directory / "here").rename(directory / "there")
            (directory / "there").rename(directory / "here")
        elif role == 2:
            try:
                file = os.open(directory / "replaced", os.O_RDONLY)
            except OSError as error:
                # The kernel tries only twice, and the file can be replaced each time.
                assert error.errno == errno.ESTALE
                continue
            data = os.read(file, 300_000)
            os.close(file)
            assert data == bytes([data[0]]) * 200_000
        else:
            os.mkdir("made", dir_fd=inside)
            assert os.listdir(inside) == ["made"]
            os.rmdir("made", dir_fd=inside)


def races(first: Path, _: Path) -> None:
    """What a program has open stays usable, whatever others of its machine do to the names."""
    (first / "here").mkdir()
    (first / "replaced").write_bytes(bytes(200_000))
    with ProcessPoolExecutor(4) as pool:
        list(pool.map(race, [first] * 4, range(4)))


def delays(first: Path, second: Path) -> None:
    """Changes show without an open. Prints how soon."""
    seconds = []
    for number in range(20):
        here, there = first / f"shown-{number}", second / f"shown-{number}"
        os.listdir(second)
        here.write_text("old")
        seconds.append(until(there.exists))
        file = os.open(there, os.O_RDONLY)
        assert os.pread(file, 9, 0) == b"old"
        changes: list[tuple[Callable[[], object], Callable[[], bool]]] = [
            (lambda: here.chmod(0o600), lambda: there.stat().st_mode & 0o777 == 0o600),  # noqa: B023
            (lambda: here.write_text("newer"), lambda: os.pread(file, 9, 0) == b"newer"),  # noqa: B023
            (here.unlink, lambda: not there.exists()),  # noqa: B023
        ]
        for change, has_shown in changes:
            change()
            seconds.append(until(has_shown))
        os.close(file)
    print(f"median {statistics.median(seconds) * 1000:.0f} ms, longest {max(seconds) * 1000:.0f} ms")


if __name__ == "__main__":
    checks = {check.__name__: check for check in (appends, sqlite, locks, deadlock, handles, opens, moves, paths, backups, races, delays)}
    checks[sys.argv[1]](Path(sys.argv[2]).absolute(), Path(sys.argv[3]).absolute())
