"""Tracks the jobs that async work passes to thread pools. asyncio can cancel the wait for a job, but the job continues."""

import functools
import importlib
import sys
from collections.abc import Callable
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from contextvars import ContextVar
from typing import Any

_scopes: ContextVar[tuple["JobScope", ...]] = ContextVar("coordination_scopes", default=())


class JobScope:
    """The unfinished jobs of the current task, and of the tasks that it creates."""

    def __init__(self) -> None:
        self.is_open = True
        self._jobs: set[Future[Any]] = set()

        # Neither library has a hook for this.
        _wrap_executor(ThreadPoolExecutor)
        _wrap_executor(ProcessPoolExecutor)
        if "anyio" in sys.modules:
            _wrap_anyio(importlib.import_module("anyio.to_thread"))
        _scopes.set((*_find_scopes(), self))

    def add(self, job: "Future[Any]") -> None:
        self._jobs.add(job)
        job.add_done_callback(self._jobs.discard)

    def close(self) -> list["Future[Any]"]:
        """Returns the unfinished jobs."""
        self.is_open = False
        return [job for job in self._jobs.copy() if not job.done()]


def _find_scopes() -> list[JobScope]:
    return [scope for scope in _scopes.get() if scope.is_open]


def _track(job: "Future[Any]") -> "Future[Any]":
    for scope in _find_scopes():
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
