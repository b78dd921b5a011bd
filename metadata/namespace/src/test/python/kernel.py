"""Executes file operations as several users on a real directory, for KernelPermissionsTest.

Runs as root: `python3 kernel.py DIRECTORY`. Reads lines of tab-separated fields. `begin` empties the tree, `end` prints it and a
line with a dot. Any other line is an operation: user, its groups, umask, name and arguments. The answer is one line: `done`, what was
read, or the name of the error.
"""

import ctypes
import errno
import os
import shutil
import stat
import struct
import sys

USERS = {"root": 0, "ada": 70001, "bob": 70002, "eve": 70003}
GROUPS = {"root": 0, "dev": 70011, "ops": 70012, "staff": 70013}
USER_NAMES = {number: name for name, number in USERS.items()}
GROUP_NAMES = {number: name for name, number in GROUPS.items()}

ACCESS = "system.posix_acl_access"
DEFAULT = "system.posix_acl_default"
KINDS = {"user": (1, 2), "group": (4, 8), "mask": (16, 16), "other": (32, 32)}
NOBODY = 0xFFFFFFFF

LIBC = ctypes.CDLL(None, use_errno=True)
OUTSIDE = os.open("/", os.O_RDONLY)
BASE = os.path.abspath(sys.argv[1])
copies = 0


def become(user, groups, umask):
    os.seteuid(0)
    numbers = [GROUPS[group] for group in groups]
    os.setegid(numbers[0])
    os.setgroups(numbers)
    os.umask(umask)
    os.seteuid(USERS[user])


def begin():
    become("root", ["root"], 0)
    os.fchdir(OUTSIDE)
    os.chroot(".")
    for name in ("tree", "scratch"):
        shutil.rmtree(os.path.join(BASE, name), ignore_errors=True)
        os.mkdir(os.path.join(BASE, name), 0o755)
    global scratch
    scratch = os.open(os.path.join(BASE, "scratch"), os.O_RDONLY)
    os.chroot(os.path.join(BASE, "tree"))
    os.chdir("/")


def acl_bytes(text):
    entries = []
    for line in text.split(","):
        kind, name, letters = line.split(":")
        tag = KINDS[kind][1 if name else 0]
        number = (USERS if kind == "user" else GROUPS)[name] if name else NOBODY
        bits = sum(4 >> i for i in range(3) if letters[i] != "-")
        entries.append((tag, number, bits))
    return struct.pack("<I", 2) + b"".join(struct.pack("<HHI", tag, bits, number) for tag, number, bits in sorted(entries))


def acl_entries(raw):
    return [struct.unpack_from("<HHI", raw, at) for at in range(4, len(raw), 8)]


def acl_text(raw):
    lines = []
    for tag, bits, number in acl_entries(raw):
        kind = next(kind for kind, tags in KINDS.items() if tag in tags)
        names = USER_NAMES if kind == "user" else GROUP_NAMES
        letters = "".join("rwx"[i] if bits & 4 >> i else "-" for i in range(3))
        lines.append(":".join((kind, "" if number == NOBODY else names[number], letters)))
    return ",".join(lines)


def xattr(path, name, follow=True):
    try:
        return os.getxattr(path, name, follow_symlinks=follow)
    except OSError:
        return None


def drop(path, name):
    try:
        os.removexattr(path, name)
    except OSError as e:
        if e.errno != errno.ENODATA:
            raise


def describe(path, follow):
    found = os.stat(path, follow_symlinks=follow)
    link = stat.S_ISLNK(found.st_mode)
    kind = "SYMLINK" if link else "DIRECTORY" if stat.S_ISDIR(found.st_mode) else "FILE"
    own = (xattr(path, name, follow) for name in ("user.a", ACCESS, DEFAULT))
    value, access, default = own
    return " ".join((
        kind,
        oct(stat.S_IMODE(found.st_mode))[2:],
        USER_NAMES[found.st_uid],
        GROUP_NAMES[found.st_gid],
        "-" if kind == "DIRECTORY" else str(found.st_size),
        "-" if kind == "DIRECTORY" else str(found.st_nlink),
        os.readlink(path) if link else "-",
        "-" if value is None else value.decode(),
        "-" if access is None else acl_text(access),
        "-" if default is None else acl_text(default)))


def dump(path):
    print(path, describe(path, False))
    if stat.S_ISDIR(os.lstat(path).st_mode):
        for name in sorted(os.listdir(path)):
            dump(path.rstrip("/") + "/" + name)


def write(path, size):
    try:
        file = os.open(path, os.O_WRONLY | os.O_TRUNC)
    except FileNotFoundError:
        # A file without a wanted mode gets 0644, or all that a default access control list gives.
        os.umask(os.umask(0) | 0o022)
        file = os.open(path, os.O_WRONLY | os.O_CREAT, 0o666)
    os.write(file, b"x" * int(size))
    os.close(file)


def read(path):
    if stat.S_ISDIR(os.stat(path).st_mode):
        raise IsADirectoryError(errno.EISDIR, path)
    os.close(os.open(path, os.O_RDONLY))


def names(path):
    found = sorted(os.listdir(path))
    os.stat(path + "/.")
    return "[" + ", ".join(found) + "]"


def chown(path, owner, group, follow):
    os.chown(path, USERS.get(owner, -1), GROUPS.get(group, -1), follow_symlinks=follow == "true")


def unlink(path):
    try:
        os.unlink(path)
    except IsADirectoryError:
        os.rmdir(path)


def remove_below(directory, name):
    """What rm -r does. An empty directory may go even if it can't be read."""
    if stat.S_ISDIR(os.stat(name, dir_fd=directory, follow_symlinks=False).st_mode):
        try:
            inner = os.open(name, os.O_RDONLY | os.O_DIRECTORY, dir_fd=directory)
        except PermissionError as unreadable:
            try:
                os.rmdir(name, dir_fd=directory)
                return
            except OSError as e:
                raise unreadable if e.errno == errno.ENOTEMPTY else e
        try:
            for child in sorted(os.listdir(inner)):
                remove_below(inner, child)
        finally:
            os.close(inner)
        os.rmdir(name, dir_fd=directory)
    else:
        os.unlink(name, dir_fd=directory)


def clone(source, name, directory):
    """Copies an entry with all that permissions depend on, and everything below it."""
    found = os.lstat(source)
    if stat.S_ISLNK(found.st_mode):
        os.symlink("x", name, dir_fd=directory)
    elif stat.S_ISDIR(found.st_mode):
        os.mkdir(name, dir_fd=directory)
        inner = os.open(name, os.O_RDONLY, dir_fd=directory)
        for child in os.listdir(source):
            clone(source.rstrip("/") + "/" + child, child, inner)
        dress(source, found, inner)
        os.close(inner)
    else:
        os.close(os.open(name, os.O_CREAT | os.O_WRONLY, dir_fd=directory))
    os.chown(name, found.st_uid, found.st_gid, dir_fd=directory, follow_symlinks=False)
    if stat.S_ISDIR(found.st_mode):
        os.chmod(name, stat.S_IMODE(found.st_mode), dir_fd=directory)


def dress(source, found, file):
    access = xattr(source, ACCESS)
    if access is not None:
        os.setxattr(file, ACCESS, access)


def remove_all(path):
    """Tries it on a copy, so that a refused one changes nothing."""
    found = os.lstat(path)
    if path == "/" or not stat.S_ISDIR(found.st_mode):
        unlink(path)
        return
    user, umask = os.geteuid(), os.umask(0)
    os.seteuid(0)
    above = os.path.dirname(path)
    parent = os.stat(above)
    global copies
    copies += 1
    name = str(copies)
    os.mkdir(name, dir_fd=scratch)
    directory = os.open(name, os.O_RDONLY, dir_fd=scratch)
    clone(path, "x", directory)
    dress(above, parent, directory)
    os.chown(directory, parent.st_uid, parent.st_gid)
    os.chmod(directory, stat.S_IMODE(parent.st_mode))
    os.seteuid(user)
    try:
        remove_below(directory, "x")
    finally:
        os.close(directory)
        os.umask(umask)
    os.seteuid(0)
    # The path may lead through a symlink in the tree that it names.
    shutil.rmtree(os.path.realpath(path))


def rename(old, new, flags):
    # Where both paths have an error, the namespace names that of the first.
    os.lstat(old)
    if old == "/":
        raise OSError(errno.EBUSY, old)
    if LIBC.renameat2(-100, old.encode(), -100, new.encode(), int(flags)) != 0:
        number = ctypes.get_errno()
        raise OSError(number, os.strerror(number))


def copy(source, follow, target, overwrite):
    found = os.stat(source, follow_symlinks=follow == "true")
    link, directory = stat.S_ISLNK(found.st_mode), stat.S_ISDIR(found.st_mode)
    if not link:
        os.close(os.open(source, os.O_RDONLY))
    try:
        there = os.lstat(target)
    except FileNotFoundError:
        there = None
    if there is not None:
        if overwrite != "true" or not stat.S_ISREG(found.st_mode) or not stat.S_ISREG(there.st_mode):
            raise FileExistsError(errno.EEXIST, target)
        file = os.open(target, os.O_WRONLY)
        if found.st_ino != there.st_ino:
            os.ftruncate(file, 0)
            os.write(file, b"x" * found.st_size)
            copy_xattr(source, target)
        os.close(file)
    elif link:
        os.symlink(os.readlink(source), target)
        if os.geteuid() == 0:
            os.lchown(target, found.st_uid, found.st_gid)
    else:
        if directory:
            os.mkdir(target, 0o700)
        else:
            file = os.open(target, os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o600)
            os.write(file, b"x" * found.st_size)
            os.close(file)
        inherited = os.stat(target).st_mode & 0o2000 if directory else 0
        # As root: an inherited access control list may deny it to the owner, and a chmod by somebody outside the group would
        # clear the inherited bit.
        privileged = os.geteuid() == 0
        os.seteuid(0)
        copy_xattr(source, target)
        for name in (ACCESS, DEFAULT) if directory else (ACCESS,):
            value = xattr(source, name)
            drop(target, name) if value is None else os.setxattr(target, name, value)
        if privileged:
            os.chown(target, found.st_uid, found.st_gid)
            os.chmod(target, stat.S_IMODE(found.st_mode))
        else:
            os.chmod(target, found.st_mode & 0o1777 | inherited)


def copy_xattr(source, target):
    value = xattr(source, "user.a")
    drop(target, "user.a") if value is None else os.setxattr(target, "user.a", value)


def set_xattr(path, value):
    drop(path, "user.a") if value == "-" else os.setxattr(path, "user.a", value.encode())


def set_acl(path, text):
    if text != "-":
        os.setxattr(path, ACCESS, acl_bytes(text))
        return
    found = os.stat(path)
    raw = xattr(path, ACCESS)
    if raw is None:
        # Linux clears the set-group-ID bit even then, if the owner isn't in the group.
        if os.geteuid() not in (0, found.st_uid):
            drop(path, ACCESS)
        return
    bits = {tag: bits for tag, bits, number in acl_entries(raw)}
    group = bits[4] & bits.get(16, 7)
    minimal = [(1, found.st_mode >> 6 & 7), (4, group), (32, found.st_mode & 7)]
    os.setxattr(path, ACCESS, struct.pack("<I", 2) + b"".join(struct.pack("<HHI", tag, b, NOBODY) for tag, b in minimal))


def set_default_acl(path, text):
    drop(path, DEFAULT) if text == "-" else os.setxattr(path, DEFAULT, acl_bytes(text))


OPERATIONS = {
    "mkdir": lambda path, mode: os.mkdir(path, int(mode, 8)),
    "create": lambda path, mode: os.close(os.open(path, os.O_CREAT | os.O_EXCL | os.O_WRONLY, int(mode, 8))),
    "symlink": lambda path, target: os.symlink(target, path),
    "write": write,
    "read": read,
    "stat": lambda path, follow: describe(path, follow == "true"),
    "list": names,
    "chmod": lambda path, mode: os.chmod(path, int(mode, 8)),
    "chown": chown,
    "truncate": lambda path, size: os.truncate(path, int(size)),
    "touch": lambda path: os.utime(path),
    "utime": lambda path: os.utime(path, (1, 2)),
    "unlink": unlink,
    "rmdir": os.rmdir,
    "remove": remove_all,
    "rename": rename,
    "copy": copy,
    "xattr": set_xattr,
    "acl": set_acl,
    "default": set_default_acl,
}

for line in sys.stdin:
    fields = line.rstrip("\n").split("\t")
    if fields[0] == "begin":
        begin()
    elif fields[0] == "end":
        become("root", ["root"], 0)
        dump("/")
        print(".", flush=True)
    elif line != "\n":
        become(fields[0], fields[1].split(","), int(fields[2], 8))
        try:
            read_back = OPERATIONS[fields[3]](*fields[4:])
            print("done" if read_back is None else read_back)
        except OSError as e:
            print(errno.errorcode[e.errno])
become("root", ["root"], 0)
os.fchdir(OUTSIDE)
os.chroot(".")
shutil.rmtree(BASE, ignore_errors=True)
