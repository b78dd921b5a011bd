"""Gives the processors to one system at a time.

Systems that are compared run side by side, so that they can take turns while the machine's speed drifts. But they also work between their turns:
MooseFS polls thousands of times a second, and Metroon compiles and merges after a job. The system that is timed would pay for that.
So a turn pauses the others, and lets its own system finish what is left from the last turn or has come due in its pause.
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
        with ThreadPoolExecutor(1) as thread:
            pausing = thread.submit(pause, others, over)
            try:
                if self.pids:
                    await_rest(self.pids.get(system, set()))
                yield
            finally:
                over.set()
                pausing.result()


def await_rest(pids: set[int]) -> None:
    deadline = time.monotonic() + REST_WAIT_SECONDS
    while time.monotonic() < deadline:
        before = sum(map(processor_seconds, pids))
        time.sleep(RESTING_SECONDS)
        if sum(map(processor_seconds, pids)) - before < RESTING_SHARE * RESTING_SECONDS:
            return
    print(f"A turn begins although its system is still busy after {REST_WAIT_SECONDS} s.", file=sys.stderr, flush=True)


def processor_seconds(pid: int) -> float:
    return (status(pid, USER_TIME_FIELD) + status(pid, SYSTEM_TIME_FIELD)) / os.sysconf("SC_CLK_TCK")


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
