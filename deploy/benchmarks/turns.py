"""Gives the processors to one system at a time.

Systems that are compared run side by side, so that they can take turns while the machine's speed drifts. But none is still between its turns:
MooseFS polls thousands of times a second, and Metroon compiles and merges after a job. The system that is timed would pay for that.
With pauses, what a job leaves for later falls into the next turn of the same processes.
"""
import contextlib
import os
import signal
import threading
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor

# Paused processes run briefly between two pauses, or they would time each other out.
PAUSE_SECONDS = 1
BETWEEN_PAUSES_SECONDS = 0.01
# For the timers that have expired during a system's last pause.
RESUME_SECONDS = 0.2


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
                time.sleep(RESUME_SECONDS if self.pids else 0)
                yield
            finally:
                over.set()
                pausing.result()


def pause(descriptors: list[int], over: threading.Event) -> None:
    while not over.is_set():
        for number, seconds in ((signal.SIGSTOP, PAUSE_SECONDS), (signal.SIGCONT, BETWEEN_PAUSES_SECONDS)):
            for descriptor in descriptors:
                # A process that has died fails its system's next job.
                with contextlib.suppress(ProcessLookupError):
                    signal.pidfd_send_signal(descriptor, number)
            over.wait(seconds)
