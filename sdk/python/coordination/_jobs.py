"""The work that keeps a lock beyond its holder's function or block."""

import asyncio
import concurrent.futures
import inspect
import subprocess
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from multiprocessing.pool import AsyncResult, IMapIterator
from multiprocessing.process import BaseProcess
from typing import Any, Literal, Union

from ._errors import CoordinationError
from ._greenlets import follow_greenlet
from ._processes import ProcessTree, has_broken_pool, is_alive

Trackable = Union[
    "concurrent.futures.Future[Any]", "AsyncResult[Any]", threading.Thread, "subprocess.Popen[Any]", asyncio.subprocess.Process,
    BaseProcess, Iterator[Any]]

# A leader can track any number of jobs. After this many further ones, the ended ones are removed.
_PRUNE_JOBS = 100


@dataclass(eq=False)
class Job:
    name: str
    is_running: Callable[[], object]
    #: The future through which a coroutine awaits a thread that the application has not tracked.
    awaited: "asyncio.Future[Any] | None" = None
    #: Whether such a thread counts without a cancellation: a tracked coroutine has started it, or the holder's work has failed.
    counts: bool = False
    #: Whether its event loop is stopped. The thread that releases may be the only one that can run it again.
    is_paused: Callable[[], bool] = bool


class Jobs:
    """The jobs of one lock. Any thread can use it. It has no mutex, which a signal handler could find locked."""

    def __init__(self) -> None:
        self.state: Literal["waiting", "held", "released"] = "waiting"
        #: The key of the lock and its fencing token, once it is held.
        self.hold = ("", "")
        #: The first exception of a tracked pool job. A pool reports none.
        self.failure: BaseException | None = None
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
        if isinstance(handle, concurrent.futures.Future):
            handle.add_done_callback(self._record_failure)

    def abandon(self) -> None:
        """Called when an exception ends the work, which can have left any await early."""
        for job in self._all.copy():
            job.counts = True

    def find_running(self) -> list[Job]:
        """A thread that is not tracked counts only if its await was interrupted."""
        return [one for one in self._all.copy() if (not one.awaited or one.counts or one.awaited.cancelled()) and one.is_running()]

    def has_tracked(self) -> bool:
        """Returns whether the caller of a release must wait."""
        return any(not (job.awaited or job.is_paused()) for job in self.find_running())

    def _record_failure(self, job: "concurrent.futures.Future[Any]") -> None:
        self.failure = self.failure or (None if job.cancelled() else job.exception())


def _describe(handle: Any) -> Job:
    if isinstance(handle, threading.Thread | BaseProcess) and handle.ident is None:
        raise RuntimeError(f"{handle.name} does not run yet; start it before you track it")
    if isinstance(handle, threading.Thread):
        return Job(f"the thread {handle.name}", lambda: _is_working(handle))
    if asyncio.isfuture(handle):
        parts, loop, name = _find_parts(handle), handle.get_loop(), f"the task {getattr(handle, 'get_name', str)()}".strip()
        return Job(name, lambda: any(map(_is_pending, parts)), is_paused=lambda: not (loop.is_running() or loop.is_closed()))
    if isinstance(handle, concurrent.futures.Future):
        # `run_coroutine_threadsafe` creates its task later.
        return Job("a pool job", lambda: any(map(_is_pending, _find_parts(handle))))
    if (futures := _find_mapped(handle)) is not None:
        return Job("the jobs of a map", lambda: any(map(_is_pending, futures or ())))
    if isinstance(handle, AsyncResult | IMapIterator):
        return Job("a pool job", _follow_result(handle))
    if hasattr(handle, "greenlets"):
        return Job("a group of greenlets", lambda: len(handle))
    if hasattr(handle, "ready"):
        return Job("a greenlet", follow_greenlet(handle))
    if isinstance(handle, BaseProcess | asyncio.subprocess.Process) or hasattr(handle, "poll"):
        return Job(f"the process {handle.pid}", ProcessTree(handle).is_running)
    raise TypeError("track needs a coroutine, task, future, thread, greenlet, process, or the result of a pool")


def _find_mapped(results: object) -> list[object] | None:
    """Returns the futures of an `Executor.map`, which has submitted them all. A pool of processes wraps its generator in another."""
    if not (inspect.isgenerator(results) and results.gi_frame and results.gi_frame.f_globals["__name__"].startswith("concurrent.futures")):
        return None
    variables = results.gi_frame.f_locals
    return list(variables["fs"]) if "fs" in variables else _find_mapped(variables.get("iterable"))


def _follow_result(result: Any) -> Callable[[], object]:
    """A pool caches a result until its jobs have ended. It stays there after `terminate`, which ends processes, but not threads."""
    pool: Any = getattr(result, "_pool", None)
    return lambda: pool and result._job in pool._cache and any(map(_is_working, (pool._result_handler, *pool._pool)))


def _is_working(worker: object) -> bool:
    """Before Python 3.13, a thread's `is_alive` is false after an interrupted `join`."""
    return worker in threading.enumerate() if isinstance(worker, threading.Thread) else is_alive(worker)


def _is_pending(future: Any) -> bool:
    """A process that is the result counts already before the loop's next turn has tracked it."""
    if not future.done():
        return not (asyncio.isfuture(future) and future.get_loop().is_closed())
    if isinstance(getattr(future, "_exception", None), concurrent.futures.BrokenExecutor):
        return has_broken_pool()
    return isinstance(process := getattr(future, "_result", None), asyncio.subprocess.Process) and is_alive(process)


def _find_parts(future: Any) -> list[object]:
    """Returns a future and the jobs behind it, which can outlast its cancellation or failure. They have no public name.

    `gather` has children, and `shield` an inner task. `wrap_future`, `run_in_executor` and `run_coroutine_threadsafe` have a source.
    """
    callbacks = [*getattr(future, "_done_callbacks", ()), *(callback for callback, _ in getattr(future, "_callbacks", None) or ())]
    links = (one for one in callbacks if inspect.isfunction(one) and one.__module__ in ("asyncio.futures", "asyncio.tasks"))
    variables = [inspect.getclosurevars(link).nonlocals for link in links]
    sources = (one[name] for one in variables for name in ("source", "inner") if one.get(name, future) is not future)
    return [future, *(part for child in (*sources, *getattr(future, "_children", ())) for part in _find_parts(child))]
