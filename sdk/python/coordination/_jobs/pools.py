"""Tracks the jobs that work passes to thread pools and process pools."""

import functools
import importlib
import sys
import weakref
from asyncio import run_coroutine_threadsafe
from collections.abc import Callable, Iterable
from concurrent.futures import ALL_COMPLETED, FIRST_COMPLETED, Future, ProcessPoolExecutor, ThreadPoolExecutor, as_completed, wait
from typing import Any

from .scope import JobScope, awaited, find_scopes, running
from .wrapping import wrap_everywhere


def install() -> None:
    _wrap_executor(ThreadPoolExecutor)
    _wrap_executor(ProcessPoolExecutor)
    _wrap_wait()
    if "anyio" in sys.modules:
        _wrap_anyio(importlib.import_module("anyio.to_thread"))


@functools.cache
def _wrap_wait() -> None:
    def wait_tracked(fs: Iterable["Future[Any]"], timeout: float | None = None, return_when: str = ALL_COMPLETED) -> object:
        result = wait(fs, timeout, return_when)
        if return_when != FIRST_COMPLETED or not result.done:
            awaited.update(result.not_done)
        return result

    def iterate_tracked(fs: Iterable["Future[Any]"], timeout: float | None = None) -> object:
        awaited.update(jobs := list(fs))
        return as_completed(jobs, timeout)

    wrap_everywhere(wait, wait_tracked)
    wrap_everywhere(as_completed, iterate_tracked)
    wrap_everywhere(run_coroutine_threadsafe, lambda coro, loop: _track(run_coroutine_threadsafe(coro, loop), find_scopes()))


def _track(job: "Future[Any]", scopes: set[JobScope]) -> "Future[Any]":
    def call(method: Callable[..., object], *args: object, **options: object) -> object:
        awaited.add(job)
        return method(*args, **options)

    for name in ("cancel", "result", "exception"):
        setattr(job, name, functools.partial(call, getattr(job, name)))
    for scope in scopes:
        scope.add(job)
    running.submitted = weakref.ref(job)
    return job


def _run_in(scopes: set[JobScope], func: Callable[..., object], /, *args: object, **options: object) -> object:
    running.scopes = scopes
    try:
        return func(*args, **options)
    finally:
        running.scopes = ()


@functools.cache
def _wrap_executor(executor: Any) -> None:
    submit = executor.submit

    @functools.wraps(submit)
    def submit_tracked(pool: object, /, *args: object, **options: object) -> object:
        if not (scopes := find_scopes()):
            return submit(pool, *args, **options)

        # Other pools pickle their jobs.
        wrapper = (_run_in, scopes) if type(pool) is ThreadPoolExecutor else ()
        return _track(submit(pool, *wrapper, *args, **options), scopes)

    executor.submit = submit_tracked


@functools.cache
def _wrap_anyio(to_thread: Any) -> None:
    """FastAPI and Starlette use AnyIO's threads."""
    run_sync = to_thread.run_sync

    async def run_tracked(func: Callable[..., object], *args: object, **options: object) -> object:
        if not (scopes := find_scopes()):
            return await run_sync(func, *args, **options)
        job = _track(Future(), scopes)
        try:
            return await run_sync(_run_as, job, functools.partial(_run_in, scopes, func, *args), **options)
        finally:
            job.cancel()

    wrap_everywhere(run_sync, run_tracked)


def _run_as(job: "Future[None]", func: Callable[[], object]) -> object:
    if not job.set_running_or_notify_cancel():
        return None
    try:
        return func()
    finally:
        job.set_result(None)
