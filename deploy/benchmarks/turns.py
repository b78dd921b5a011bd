"""Gives the processors to one system at a time.

Systems that are compared run side by side, so that they can take turns while the machine's speed drifts. But they also work between their turns:
MooseFS polls thousands of times a second, and Metroon compiles and merges after a job. The system that is timed would pay for that.
So a turn waits until all have come to rest, and then pauses the others. It should last seconds: in a pause of minutes, a cluster loses its
connections and its leader.
"""
import contextlib
import os
import signal
import sys
import threading
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# Paused processes run briefly between two pauses, or they would time each other out.
PAUSE_SECONDS = 1
BETWEEN_PAUSES_SECONDS = 0.01
# A system rests if it takes less than this share of a processor for so long. MooseFS's polling takes about a fifth.
RESTING_SHARE = 0.5
RESTING_SECONDS = 0.2
REST_WAIT_SECONDS = 10
# Of /proc/PID/stat, as proc(5) numbers them.
USER_TIME_FIELD, SYSTEM_TIME_FIELD, START_FIELD = 14, 15, 22


class Turns:
    """The processes of each system. Systems may share some."""

    def __init__(self) -> None:
        self.pids: dict[str, set[int]] = {}
        # Tells a process from a later one with its id. The Python of conda-forge has no pidfd_open.
        self.starts: dict[int, int] = {}

    def add(self, system: str, pids: Iterable[int]) -> None:
        self.pids[system] = set(pids)
        self.starts |= {pid: status(pid, START_FIELD) for pid in self.pids[system]}

    @contextlib.contextmanager
    def of(self, system: str) -> Iterator[None]:
        """Pauses the processes that this system doesn't need. For a name that was not added, these are all."""
        others = {pid: start for pid, start in self.starts.items() if pid not in self.pids.get(system, ())}
        over = threading.Event()
        if self.pids:
            await_rest(self.pids)
        with ThreadPoolExecutor(1) as thread:
            pausing = thread.submit(pause, others, over)
            try:
                yield
            finally:
                over.set()
                pausing.result()


def await_rest(systems: dict[str, set[int]]) -> None:
    deadline = time.monotonic() + REST_WAIT_SECONDS
    while True:
        before = {name: processor_seconds(pids) for name, pids in systems.items()}
        time.sleep(RESTING_SECONDS)
        busy = [name for name, pids in systems.items() if processor_seconds(pids) - before[name] >= RESTING_SHARE * RESTING_SECONDS]
        if not busy:
            return
        if time.monotonic() >= deadline:
            print(f"A turn begins although {busy[0]} has not come to rest in {REST_WAIT_SECONDS} s.", file=sys.stderr, flush=True)
            return


def processor_seconds(pids: set[int]) -> float:
    ticks = 0
    for pid in pids:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            ticks += status(pid, USER_TIME_FIELD) + status(pid, SYSTEM_TIME_FIELD)
    return ticks / os.sysconf("SC_CLK_TCK")


def status(pid: int, field: int) -> int:
    """The second field is the program's name, which may have spaces."""
    return int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[field - 3])


def pause(starts: dict[int, int], over: threading.Event) -> None:
    while not over.is_set():
        for number, seconds in ((signal.SIGSTOP, PAUSE_SECONDS), (signal.SIGCONT, BETWEEN_PAUSES_SECONDS)):
            for pid, start in starts.items():
                # A process that has died fails its system's next job.
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    if status(pid, START_FIELD) == start:
                        os.kill(pid, number)
            over.wait(seconds)
