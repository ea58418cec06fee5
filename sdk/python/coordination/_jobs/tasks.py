"""Tracks the tasks that work starts, and those that it waits for. A join such as `gather` can end before its tasks."""

import asyncio
import functools
import sys
import weakref
from asyncio import as_completed, gather, shield, wait, wrap_future
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any
from weakref import WeakKeyDictionary

from .scope import Job, awaited, find_scopes, origins, running
from .wrapping import PACKAGE, wrap_everywhere

# For each future of run_in_executor or wrap_future, a weak reference to the pool's job.
_pool_jobs: "WeakKeyDictionary[Job, Callable[[], Job | None]]" = WeakKeyDictionary()


def install() -> None:
    _wrap_functions()
    _observe_loop()


@functools.cache
def _wrap_functions() -> None:
    wrap_everywhere(shield, lambda arg: _join(shield, arg))
    wrap_everywhere(gather, lambda *args, **options: _join(gather, *args, **options))
    wrap_everywhere(wait, _wait)
    wrap_everywhere(wrap_future, _wrap_job)
    wrap_everywhere(as_completed, _iterate)


def _observe_loop() -> bool:
    """Returns False if the thread has no running loop."""
    with suppress(RuntimeError):
        loop: Any = asyncio.get_running_loop()
        if not hasattr(loop, "_coordination_observed"):
            loop._coordination_observed = True
            loop.create_task = functools.partial(_start, loop.create_task)
            loop.run_in_executor = functools.partial(_submit, loop.run_in_executor)
        return True
    return False


def _start(create: Callable[..., Job], /, *args: object, **options: object) -> Job:
    task = create(*args, **options)
    if scopes := find_scopes():
        origins[task] = scopes
        for scope in scopes:
            if scope.package and find_library() in (None, scope.package):
                scope.tasks.add(task)
    return task


def find_library() -> str | None:
    """Returns the installed package of the caller. Libraries start endless tasks on first use, which are not a lock's work."""
    frame = sys._getframe()
    while frame.f_back and frame.f_globals.get("__name__", "").startswith(("asyncio.", "contextlib", PACKAGE)):
        if frame.f_globals["__name__"] in ("asyncio.events", "asyncio.runners"):
            return "asyncio"
        frame = frame.f_back
    return str(frame.f_globals.get("__name__")).partition(".")[0] if "-packages" in frame.f_code.co_filename else None


def _submit(run: Callable[..., Job], /, *args: object, **options: object) -> Job:
    running.submitted = None
    future = run(*args, **options)
    if running.submitted:
        _pool_jobs[future] = running.submitted
    return future


def _wrap_job(future: Job, *, loop: asyncio.AbstractEventLoop | None = None) -> Job:
    wrapped = wrap_future(future, loop=loop)
    if wrapped is not future:
        _pool_jobs[wrapped] = weakref.ref(future)
    return wrapped


def _join(join: Callable[..., Job], *args: Any, **options: object) -> Job:
    if not ((scopes := find_scopes()) and _observe_loop()):
        return join(*args, **options)
    children = {arg: asyncio.ensure_future(arg) for arg in dict.fromkeys(args)}
    waiter = join(*(children[arg] for arg in args), **options)
    if any(child in origins or child in _pool_jobs for child in children.values()):
        origins[waiter] = scopes
        waiter.add_done_callback(lambda _: _keep(children.values()))
    return waiter


async def _wait(fs: Any, *, timeout: float | None = None, return_when: str = asyncio.ALL_COMPLETED) -> object:
    # wait itself rejects a single awaitable.
    children: Any = fs if asyncio.isfuture(fs) or asyncio.iscoroutine(fs) else list(fs)
    try:
        done, pending = await wait(children, timeout=timeout, return_when=return_when)
    except asyncio.CancelledError:
        _keep(children)
        raise
    if return_when != asyncio.FIRST_COMPLETED or not done:
        _keep(pending)
    return done, pending


def _iterate(fs: Any, *, timeout: float | None = None) -> object:
    if find_scopes() and _observe_loop() and not asyncio.isfuture(fs):
        _keep(fs := [asyncio.ensure_future(one) for one in set(fs)])
    return as_completed(fs, timeout=timeout)


def _keep(children: Iterable[Job]) -> None:
    for child in children:
        if child in _pool_jobs and (job := _pool_jobs[child]()):
            awaited.add(job)
        for scope in origins.get(child, ()):
            scope.keep(child)
