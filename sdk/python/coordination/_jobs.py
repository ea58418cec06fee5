"""The work that keeps a lock beyond its holder's function or block."""

import asyncio
import concurrent.futures
import multiprocessing.connection
import subprocess
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from multiprocessing.pool import AsyncResult
from multiprocessing.process import BaseProcess
from typing import Any, Literal, Union

from ._errors import CoordinationError

Trackable = Union[
    "asyncio.Future[Any]", "concurrent.futures.Future[Any]", threading.Thread, "subprocess.Popen[Any]", BaseProcess, "AsyncResult[Any]"]

# A leader can track any number of jobs. After this many further ones, the ended ones are removed.
_PRUNE_JOBS = 100


@dataclass(eq=False)
class Job:
    name: str
    is_running: Callable[[], object]
    #: The future through which a coroutine awaits a thread that the application has not tracked.
    awaited: "asyncio.Future[Any] | None" = None


class Jobs:
    """The jobs of one lock. Any thread can use it. It has no mutex, which a signal handler could find locked."""

    def __init__(self) -> None:
        self.state: Literal["waiting", "held", "released"] = "waiting"
        #: Whether an exception has ended the work, which can have left any await early.
        self.has_failed = False
        self._all: set[Job] = set()
        self._prune_at = _PRUNE_JOBS

    def add(self, job: Job) -> bool:
        """Returns False if the lock is not held. The release changes the state before its last check, so one of the two sees the other."""
        if len(self._all) >= self._prune_at:
            self._all.difference_update([one for one in self._all.copy() if not one.is_running()])
            self._prune_at = len(self._all) + _PRUNE_JOBS
        self._all.add(job)
        if self.state != "held":
            self._all.discard(job)
        return job in self._all

    def track(self, handle: object) -> None:
        if not self.add(_describe(handle)):
            raise CoordinationError("the lock is already released; track a job before your function or block ends")

    def find_running(self) -> list[Job]:
        """A thread that is not tracked counts only if its await was interrupted."""
        return [one for one in self._all.copy() if (not one.awaited or self.has_failed or one.awaited.cancelled()) and one.is_running()]

    def has_tracked(self) -> bool:
        return any(not job.awaited for job in self.find_running())


def _describe(handle: Any) -> Job:
    if isinstance(handle, threading.Thread | BaseProcess) and handle.ident is None:
        raise RuntimeError(f"{handle.name} does not run yet; start it before you track it")
    if isinstance(handle, threading.Thread):
        # Before Python 3.13, `is_alive` is false after an interrupted `join`.
        return Job(f"the thread {handle.name}", lambda: handle in threading.enumerate())
    if isinstance(handle, BaseProcess):
        return Job(f"the process {handle.name}", lambda: _is_alive(handle))
    if asyncio.isfuture(handle):
        return Job(f"the task {getattr(handle, 'get_name', str)()}".strip(), lambda: not (handle.done() or handle.get_loop().is_closed()))
    if isinstance(handle, concurrent.futures.Future):
        return Job("a pool job", lambda: not handle.done())
    if isinstance(handle, AsyncResult):
        return Job("a pool job", lambda: not handle.ready())
    if hasattr(handle, "poll"):
        return Job(f"the process {handle.pid}", lambda: handle.poll() is None)
    raise TypeError("track needs a coroutine, task, future, thread, Popen, or a process or result of multiprocessing")


def _is_alive(process: BaseProcess) -> bool:
    """`is_alive` would take the exit status from a concurrent `join`."""
    with suppress(ValueError, OSError):
        return not multiprocessing.connection.wait([process.sentinel], 0)
    return False
