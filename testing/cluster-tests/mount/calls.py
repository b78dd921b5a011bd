#!/usr/bin/env python3
"""Makes the same random system calls, as several users, in a mount and in a local directory, and compares each result.

  calls.py SEED STEPS MOUNTED LOCAL OTHER [UNTIL]

OTHER is the same directory in another mount, which must show the same tree whenever the calls pause. With UNTIL, the calls
go on until that file exists. With NEW_DIRECTORIES in the environment, each round is in a new directory, which a mount with
--delegate holds until OTHER looks at it; most of its calls are then of the kinds that such a mount answers itself. Needs root.
"""

import ctypes
import errno
import os
import random
import stat
import struct
import sys
import time
from collections import Counter, deque
from collections.abc import Callable

USERS = [(0, 0, [0]), (0, 0, [0]), (61001, 62001, [62001]), (61002, 62002, [62002, 62001]), (61003, 62003, [62003])]
UIDS = [-1, 0, 61001, 61002, 61003]
GIDS = [-1, 0, 62001, 62002, 62003]
NAMES = [b"a", b"b", b"c", b"d", b"\xff %"]
XATTRS = ["user.a", "user.b", "trusted.a", "other.a"]
ACLS = ["system.posix_acl_access", "system.posix_acl_default"]
# Others get no rights beside an empty mask. Linux would give them to the users that the list names too, and the mount doesn't.
MASK, OTHERS = 0x10, 0x20
SLOTS = 6
NEW_DIRECTORIES = "NEW_DIRECTORIES" in os.environ
ROUND = 200 if NEW_DIRECTORIES else 400
# Earlier times were set by a call, later ones by a clock.
SET_BEFORE_NS = 1_500_000_000 * 10**9
LIBC = ctypes.CDLL(None, use_errno=True)


class Side:
    """A directory, and the files that are open in it."""

    def __init__(self, path: str) -> None:
        self.root = os.open(path, os.O_RDONLY)
        self.files: dict[int, int] = {}

    def enter(self, path: str) -> None:
        os.close(self.root)
        self.root = os.open(path, os.O_RDONLY)

    def file(self, slot: int) -> int:
        return self.files.get(slot, 999)

    def close(self, slot: int) -> None:
        if slot in self.files:
            os.close(self.files.pop(slot))

    def open(self, slot: int, path: bytes, flags: int, mode: int) -> None:
        self.close(slot)
        # A FIFO would block, and a device is not ours.
        if not os.path.exists(path) or os.path.isfile(path) or os.path.isdir(path):
            self.files[slot] = os.open(path, flags, mode)


Call = Callable[[Side], object]


def shown(status: os.stat_result) -> tuple[object, ...]:
    directory = stat.S_ISDIR(status.st_mode)
    mtime = status.st_mtime_ns if status.st_mtime_ns < SET_BEFORE_NS else "by the clock"
    sizes = () if directory else (status.st_size, status.st_nlink)
    return oct(status.st_mode), status.st_uid, status.st_gid, status.st_rdev, mtime, *sizes


def rename(source: bytes, target: bytes, flags: int) -> None:
    here = -100
    if LIBC.renameat2(here, source, here, target, flags) != 0:
        raise OSError(ctypes.get_errno(), "renameat2")


def acl(dice: random.Random) -> bytes:
    entries = [(0x01, -1), (0x04, -1), (OTHERS, -1)]
    if dice.random() < 0.8:
        entries += [(0x02, dice.choice(UIDS[2:])), (0x08, dice.choice(GIDS[2:])), (MASK, -1)]
    rights = {tag: dice.choice([7, 7, 7, 6, 5, 0]) for tag, _ in entries}
    if rights.get(MASK) == 0:
        rights[OTHERS] = 0
    return struct.pack("<I", 2) + b"".join(struct.pack("<HHi", tag, rights[tag], who) for tag, who in sorted(entries))


def choose(dice: random.Random, local: Side) -> tuple[str, str, Call]:
    """A call with its name and a text of its arguments."""

    def some_path() -> bytes:
        """Mostly a name in a directory that exists."""
        path = dice.choice(NAMES) if dice.random() < 0.99 else b"n" * dice.choice([255, 256])
        while dice.random() < (0.75 if os.path.isdir(path) else 0.04):
            path += b"/" + dice.choice(NAMES)
        return path

    os.fchdir(local.root)
    path, other, slot = some_path(), some_path(), dice.randrange(SLOTS)
    used = dice.choice(sorted(local.files) or [0])
    mode = dice.choice([0o777, 0o777, 0o777, 0o755, 0o666, 0o1777, 0o2777, 0o6777, dice.randrange(0o10000)])
    mode |= stat.S_IRGRP if mode & stat.S_IRWXO else 0
    flags = dice.choice([os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR])
    for flag, chance in (os.O_CREAT, 0.6), (os.O_EXCL, 0.1), (os.O_TRUNC, 0.2), (os.O_APPEND, 0.2), (os.O_NOFOLLOW, 0.1):
        flags |= flag if dice.random() < chance else 0
    size = dice.choice([0, 1, 100, 4096, 5000, 70_000])
    data = dice.randbytes(dice.choice([1, 30, 5000, 70_000]))
    if NEW_DIRECTORIES and dice.random() < 0.8:
        mode, size, data = mode & 0o777, size % 60_000, data[:5000]
    uid, gid, how = dice.choice(UIDS), dice.choice(GIDS), dice.choice([0, 0, 1, 2])
    times = dice.randrange(-(10**18), 10**18), dice.randrange(-(10**18), 10**18)
    kind = dice.choice([stat.S_IFIFO, stat.S_IFSOCK, stat.S_IFREG, stat.S_IFCHR, stat.S_IFBLK])
    device = os.makedev(dice.randrange(1, 4096), dice.randrange(1 << 20))
    xattr, which, rights = dice.choice(XATTRS), dice.choice(ACLS), acl(dice)
    calls: list[tuple[int, str, Call]] = [
        (10, "mkdir", lambda _: os.mkdir(path, mode)),
        (4, "rmdir", lambda _: os.rmdir(path)),
        (8, "unlink", lambda _: os.unlink(path)),
        (10, "rename", lambda _: rename(path, other, how)),
        (5, "link", lambda _: os.link(path, other, follow_symlinks=False)),
        (2, "symlink", lambda _: os.symlink(other, path)),
        (1, "readlink", lambda _: os.readlink(path)),
        (2, "mknod", lambda _: os.mknod(path, kind | mode, device)),
        (8, "lstat", lambda _: shown(os.lstat(path))),
        (2, "stat", lambda _: shown(os.stat(path))),
        (2, "access", lambda _: os.access(path, mode & 7, effective_ids=True)),
        (3, "listdir", lambda _: sorted(os.listdir(os.path.dirname(path) or b"."))),
        (4, "chmod", lambda _: os.chmod(path, mode)),
        (4, "lchown", lambda _: os.lchown(path, uid, gid)),
        (2, "truncate", lambda _: os.truncate(path, size)),
        (2, "utime", lambda _: os.utime(path, ns=times, follow_symlinks=False)),
        (1, "touch", lambda _: os.utime(path)),
        (3, "setxattr", lambda _: os.setxattr(path, xattr, data[:30], how, follow_symlinks=False)),
        (1, "getxattr", lambda _: os.getxattr(path, xattr)),
        (1, "removexattr", lambda _: os.removexattr(path, xattr)),
        (1, "listxattr", lambda _: sorted(os.listxattr(path))),
        (3, "set acl", lambda _: os.setxattr(path, which, rights)),
        (1, "get acl", lambda _: os.getxattr(path, which)),
        (1, "remove acl", lambda _: os.removexattr(path, which)),
        (14, "open", lambda side: side.open(slot, path, flags, mode)),
        (2, "close", lambda side: side.close(slot)),
        (5, "write", lambda side: os.write(side.file(used), data)),
        (3, "pwrite", lambda side: os.pwrite(side.file(used), data, size)),
        (5, "pread", lambda side: os.pread(side.file(used), len(data), size)),
        (4, "fstat", lambda side: shown(os.fstat(side.file(used)))),
        (2, "ftruncate", lambda side: os.ftruncate(side.file(used), size)),
        (1, "fchmod", lambda side: os.fchmod(side.file(used), mode)),
        (1, "futimens", lambda side: os.utime(side.file(used), ns=times)),
        (1, "fsync", lambda side: os.fsync(side.file(used))),
    ]
    _, name, call = dice.choices(calls, [weight for weight, _, _ in calls])[0]
    arguments = f"{path!r} {other!r} {slot=} {used=} {mode=:o} {flags=:o} {size=} {len(data)=} {uid=} {gid=} {how=}"
    return name, f"{arguments} {xattr} {which}", call


def result(side: Side, user: tuple[int, int, list[int]], call: Call) -> tuple[str, object]:
    os.fchdir(side.root)
    os.setgroups(user[2])
    os.setegid(user[1])
    os.seteuid(user[0])
    try:
        return "ok", call(side)
    except OSError as error:
        return errno.errorcode[error.errno or 0], None
    finally:
        os.seteuid(0)


def tree(side: Side) -> dict[bytes, object]:
    """All that can be seen of each entry. Hard links show as the first name of their inode."""
    os.fchdir(side.root)
    seen: dict[bytes, object] = {}
    first: dict[int, bytes] = {}

    def visit(path: bytes) -> None:
        status = os.lstat(path)
        names = sorted(os.listxattr(path, follow_symlinks=False))
        more: object = None
        if stat.S_ISREG(status.st_mode):
            with open(path, "rb") as file:
                more = hash(file.read())
        elif stat.S_ISLNK(status.st_mode):
            more = os.readlink(path)
        elif stat.S_ISDIR(status.st_mode):
            entries = sorted(os.scandir(path), key=lambda entry: entry.name)
            # Some local file systems don't count subdirectories.
            more = status.st_nlink in (1, 2 + sum(entry.is_dir(follow_symlinks=False) for entry in entries))
            for entry in entries:
                visit(entry.path)
        xattrs = [(name, os.getxattr(path, name, follow_symlinks=False)) for name in names]
        seen[path] = shown(status), first.setdefault(status.st_ino, path), xattrs, more

    visit(b".")
    return seen


def differences(side: Side, expected: dict[bytes, object]) -> list[str]:
    try:
        found = tree(side)
    except OSError as error:
        return [str(error)]
    paths = sorted(found.keys() | expected.keys())
    return [f"{p!r}: {found.get(p)}, not {expected.get(p)}" for p in paths if found.get(p) != expected.get(p)]


def compare_trees(mounted: Side, local: Side, other: Side, other_path: str) -> list[str]:
    for slot in range(SLOTS):
        mounted.close(slot)
        local.close(slot)
    expected = tree(local)
    if wrong := differences(mounted, expected):
        return wrong
    other.enter(other_path)
    deadline = time.monotonic() + 30
    while (wrong := differences(other, expected)) and time.monotonic() < deadline:
        time.sleep(0.05)
    return [f"in the other mount, {line}" for line in wrong]


def main() -> None:
    seed, steps = int(sys.argv[1]), int(sys.argv[2])
    for path in sys.argv[3:5]:
        os.chmod(path, 0o777)
    tops = [os.path.abspath(path) for path in sys.argv[3:6]]
    mounted, local, other = (Side(path) for path in tops)
    until = os.path.abspath(sys.argv[6] if len(sys.argv) > 6 else "/")
    dice = random.Random(seed)
    history: deque[str] = deque(maxlen=ROUND)
    outcomes: Counter[str] = Counter()
    step = 0
    while step < steps or not os.path.exists(until):
        below = f"/{step}" if NEW_DIRECTORIES else ""
        if below:
            os.umask(0)
            for side, top in (mounted, tops[0]), (local, tops[1]):
                os.mkdir(top + below)
                side.enter(top + below)
        for _ in range(ROUND):
            step += 1
            user = dice.choice(USERS)
            umask = dice.choice([0, 0, 0, 0o022, 0o077])
            os.umask(umask)
            name, arguments, call = choose(dice, local)
            got, expected = result(mounted, user, call), result(local, user, call)
            history.append(f"{step} uid {user[0]} umask {umask:o}: {name} {arguments} -> {expected[0]}")
            outcomes[expected[0]] += 1
            if got != expected:
                sys.exit("\n".join([*history, f"seed {seed}: got {got!r:.300}, not {expected!r:.300}"]))
        if wrong := compare_trees(mounted, local, other, tops[2] + below):
            sys.exit("\n".join([*history, f"seed {seed}:", *wrong]))
        print(f"{step} calls", flush=True)
    print(f"equal: {dict(outcomes.most_common())}")


main()
