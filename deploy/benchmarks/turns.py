"""Gives the processors to one system at a time.

Systems that are compared run side by side, so that they can take turns while the machine's speed drifts. But none is still between its turns:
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


class Turns:
    """The processes of each system. Systems may share some."""

    def __init__(self) -> None:
        self.pids: dict[str, set[int]] = {}
        # A signal through such a descriptor can't reach another process that has got the same id.
        self.descriptors: dict[int, int] = {}

    def add(self, system: str, pids: Iterable[int]) -> None:
        self.pids[system] = set(pids)
        self.descriptors |= {pid: os.pidfd_open(pid) for pid in self.pids[system] - self.descriptors.keys()}

    @contextlib.contextmanager
    def of(self, system: str) -> Iterator[None]:
        """Pauses the processes that this system doesn't need. For a name that was not added, these are all."""
        others = [descriptor for pid, descriptor in self.descriptors.items() if pid not in self.pids.get(system, ())]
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
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def pause(descriptors: list[int], over: threading.Event) -> None:
    while not over.is_set():
        for number, seconds in ((signal.SIGSTOP, PAUSE_SECONDS), (signal.SIGCONT, BETWEEN_PAUSES_SECONDS)):
            for descriptor in descriptors:
                # A process that has died fails its system's next job.
                with contextlib.suppress(ProcessLookupError):
                    signal.pidfd_send_signal(descriptor, number)
            over.wait(seconds)
