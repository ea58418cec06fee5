"""Tracks the jobs that a holder passes to pools. A timeout or a cancellation ends the wait for a job, but the job continues."""

import functools
import importlib
import sys
from collections.abc import Callable
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from contextvars import ContextVar
from typing import Any
from weakref import WeakSet

# Keeps the cost of an acquisition constant for a thread with many locks.
_NESTING_MAX = 100

_scopes: ContextVar[tuple["JobScope", ...]] = ContextVar("coordination_scopes", default=())
_cancelled: "WeakSet[Future[Any]]" = WeakSet()


class JobScope:
    """The unfinished jobs of the current thread or task, and of the tasks that it creates."""

    def __init__(self) -> None:
        self.is_open = True
        self._jobs: set[Future[Any]] = set()
        self.enter()

    def enter(self) -> None:
        _scopes.set((*(scope for scope in _find_scopes() if scope is not self), self)[-_NESTING_MAX:])

        # Neither library has a hook for this.
        _wrap_executor(ThreadPoolExecutor)
        _wrap_executor(ProcessPoolExecutor)
        if "anyio" in sys.modules:
            _wrap_anyio(importlib.import_module("anyio.to_thread"))

    def add(self, job: "Future[Any]") -> None:
        self._jobs.add(job)
        job.add_done_callback(self._jobs.discard)

    def close(self, is_interrupted: bool) -> list["Future[Any]"]:
        """Returns the running jobs that belong to the work. Work that ends normally can leave a job in the background on purpose."""
        self.is_open = False
        return [job for job in self._jobs.copy() if not job.done() and (is_interrupted or job in _cancelled)]


def _find_scopes() -> list[JobScope]:
    return [scope for scope in _scopes.get() if scope.is_open]


def _track(job: "Future[Any]") -> "Future[Any]":
    def cancel() -> bool:
        _cancelled.add(job)
        return type(job).cancel(job)

    for scope in _find_scopes():
        setattr(job, "cancel", cancel)
        scope.add(job)
    return job


@functools.cache
def _wrap_executor(executor: Any) -> None:
    submit = executor.submit
    executor.submit = functools.wraps(submit)(lambda *args, **options: _track(submit(*args, **options)))


@functools.cache
def _wrap_anyio(to_thread: Any) -> None:
    """FastAPI and Starlette use AnyIO's threads."""
    run_sync = to_thread.run_sync

    @functools.wraps(run_sync)
    async def run_tracked(func: Callable[..., object], *args: object, **options: object) -> object:
        if not _find_scopes():
            return await run_sync(func, *args, **options)
        job = _track(Future())
        try:
            return await run_sync(_run, job, func, args, **options)
        finally:
            job.cancel()

    to_thread.run_sync = run_tracked


def _run(job: "Future[None]", func: Callable[..., object], args: tuple[object, ...]) -> object:
    if not job.set_running_or_notify_cancel():
        return None
    try:
        return func(*args)
    finally:
        job.set_result(None)
