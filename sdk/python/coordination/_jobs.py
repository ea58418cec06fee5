"""Tracks the jobs that a holder shields or passes to pools. They continue when a timeout or a cancellation ends the wait."""

import asyncio
import functools
import importlib
import sys
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from contextvars import ContextVar
from typing import Any, Literal
from weakref import WeakSet

from ._thread import OwnThread

# Keeps the cost of an acquisition constant for a thread with many locks.
_NESTING_MAX = 100

_scopes: ContextVar[tuple["JobScope", ...]] = ContextVar("coordination_scopes", default=())

# The scopes of the job that a pool's thread runs.
_running = threading.local()

# The jobs that some code has waited for, or has tried to cancel.
_awaited: "WeakSet[Future[Any]]" = WeakSet()


class JobScope:
    """The unfinished jobs of a lock's work: of the thread or task that requests or enters the lock, and of its tasks and jobs."""

    def __init__(self) -> None:
        self.state: Literal["waiting", "working", "draining", "ended"] = "waiting"
        self._jobs: set[Future[Any]] = set()
        self._on_drained: Callable[[], object] = lambda: None
        self.enter()

    def enter(self) -> None:
        outer = (scope for scope in _scopes.get() if scope is not self and scope.state != "ended")
        _scopes.set((*outer, self)[-_NESTING_MAX:])

        # These libraries have no hooks for this.
        _wrap_shield(asyncio)
        _wrap_executor(ThreadPoolExecutor)
        _wrap_executor(ProcessPoolExecutor)
        if "anyio" in sys.modules:
            _wrap_anyio(importlib.import_module("anyio.to_thread"))

    def add(self, job: "Future[Any]") -> None:
        self._jobs.add(job)
        job.add_done_callback(self._remove)

    def drain(self, is_interrupted: bool, on_drained: Callable[[], object]) -> bool:
        """Returns True if jobs still run, and then calls back after the last. Work that ends normally can leave jobs in the background."""
        if self.state == "working":
            self._jobs -= {job for job in self._jobs.copy() if job.done() or not (is_interrupted or job in _awaited)}
            self._on_drained, self.state = on_drained, "draining"
        if not self._jobs:
            self.state = "ended"
        return self.state == "draining"

    def _remove(self, job: "Future[Any]") -> None:
        self._jobs.discard(job)
        if self.state == "draining" and not self._jobs:
            self.state = "ended"
            self._on_drained()


def _find_scopes() -> set[JobScope]:
    inherited = (scope for scope in getattr(_running, "scopes", ()) if scope.state != "ended")
    return {*inherited, *(scope for scope in _scopes.get() if scope.state == "working")}


def _track(job: "Future[Any]", scopes: set[JobScope]) -> "Future[Any]":
    def call(method: Callable[..., object], *args: object, **options: object) -> object:
        _awaited.add(job)
        return method(*args, **options)

    for name in ("cancel", "result", "exception"):
        setattr(job, name, functools.partial(call, getattr(job, name)))
    for scope in scopes:
        scope.add(job)
    return job


def _run_in(scopes: set[JobScope], func: Callable[..., object], /, *args: object, **options: object) -> object:
    _running.scopes = scopes
    try:
        return func(*args, **options)
    finally:
        _running.scopes = ()


@functools.cache
def _wrap_executor(executor: Any) -> None:
    submit = executor.submit

    @functools.wraps(submit)
    def submit_tracked(pool: object, /, *args: object, **options: object) -> object:
        if not (scopes := _find_scopes()):
            return submit(pool, *args, **options)

        # Other pools pickle their jobs.
        wrapper = (_run_in, scopes) if type(pool) is ThreadPoolExecutor else ()
        return _track(submit(pool, *wrapper, *args, **options), scopes)

    executor.submit = submit_tracked


@functools.cache
def _wrap_shield(module: Any) -> None:
    shield = module.shield

    @functools.wraps(shield)
    def shield_tracked(arg: Awaitable[object]) -> object:
        scopes, task = _find_scopes(), asyncio.ensure_future(arg)
        waiter = shield(task)

        def track(_: object) -> None:
            if not task.done():
                job: Future[None] = _track(Future(), scopes)
                _awaited.add(job)
                task.add_done_callback(lambda _: job.set_result(None))

        # A plain future runs no code.
        if scopes and isinstance(task, asyncio.Task) and not isinstance(threading.current_thread(), OwnThread):
            waiter.add_done_callback(track)
        return waiter

    module.shield = shield_tracked


@functools.cache
def _wrap_anyio(to_thread: Any) -> None:
    """FastAPI and Starlette use AnyIO's threads."""
    run_sync = to_thread.run_sync

    @functools.wraps(run_sync)
    async def run_tracked(func: Callable[..., object], *args: object, **options: object) -> object:
        if not (scopes := _find_scopes()):
            return await run_sync(func, *args, **options)
        job = _track(Future(), scopes)
        try:
            return await run_sync(_run_as, job, functools.partial(_run_in, scopes, func, *args), **options)
        finally:
            job.cancel()

    to_thread.run_sync = run_tracked


def _run_as(job: "Future[None]", func: Callable[[], object]) -> object:
    if not job.set_running_or_notify_cancel():
        return None
    try:
        return func()
    finally:
        job.set_result(None)
