"""A cancellation ends `await to_thread(...)`, but not the thread. Such a thread keeps the locks of the task that has started it.

asyncio has no hook for this, so the module wraps `run_in_executor` of the event loops, and `run_sync` of AnyIO.
"""

import asyncio
import functools
import importlib
import sys
from collections.abc import Callable, Coroutine
from concurrent.futures import Executor, Future
from contextvars import ContextVar, copy_context
from types import ModuleType
from typing import Any

from ._jobs import Job, Jobs

# Keeps the cost of an acquisition constant for a task with many locks.
_NESTING_MAX = 100

_entered: ContextVar[tuple[Jobs, ...]] = ContextVar("coordination_jobs", default=())

# The locks that track the coroutine of this task. Its threads are part of that job.
_tracking: ContextVar[tuple[Jobs, ...]] = ContextVar("coordination_tracking", default=())


def follow_threads(jobs: Jobs) -> Jobs:
    """From now on, the threads that the caller and its tasks await can keep the lock. The caller can start its event loop later."""
    for kind in (asyncio.BaseEventLoop, getattr(sys.modules.get("uvloop"), "Loop", None), type(asyncio._get_running_loop())):
        if hasattr(kind, "run_in_executor"):
            _wrap(kind, "run_in_executor", _run_in_executor)
    if "anyio" in sys.modules:
        # FastAPI and Starlette use AnyIO's threads.
        _wrap(sys.modules.get("anyio.to_thread") or importlib.import_module("anyio.to_thread"), "run_sync", _run_sync)
    _entered.set((*(one for one in _entered.get() if one is not jobs and one.state != "released"), jobs)[-_NESTING_MAX:])
    return jobs


def find_holds() -> list[tuple[str, str]]:
    """Returns the keys and tokens of the locks under which the caller runs, the outermost first."""
    return [jobs.hold for jobs in _entered.get() if jobs.state == "held" and jobs.hold[0].startswith("locks/")]


def start_tracked(jobs: Jobs, coroutine: Coroutine[Any, Any, Any]) -> "asyncio.Task[Any]":
    def start() -> "asyncio.Task[Any]":
        _tracking.set((*_tracking.get(), follow_threads(jobs))[-_NESTING_MAX:])
        return asyncio.create_task(coroutine)

    return copy_context().run(start)


def leave_threads(jobs: Jobs) -> None:
    """The caller's next threads are no work of the lock, even while its release waits."""
    if jobs in (entered := _entered.get()):
        _entered.set(tuple(one for one in entered if one is not jobs))


def _wrap(owner: object, name: str, follow: Callable[..., object]) -> None:
    if not hasattr(original := getattr(owner, name), "_follows_threads"):
        wrapper: Any = functools.partial(follow, original)
        wrapper = functools.update_wrapper(_as_method(wrapper) if isinstance(owner, type) else wrapper, original)
        setattr(wrapper, "_follows_threads", True)
        setattr(owner, name, wrapper)

        # Other modules can have imported it by name.
        for module in sys.modules.copy().values() if isinstance(owner, ModuleType) else ():
            if type(module) is ModuleType and vars(module).get(name) is original:
                setattr(module, name, wrapper)


def _as_method(call: Callable[..., object]) -> Callable[..., object]:
    return lambda *args, **options: call(*args, **options)


def _run_in_executor(
    run: Callable[..., Any], loop: asyncio.AbstractEventLoop, executor: Executor | None, func: Callable[..., object], *args: object,
) -> object:
    if not _is_under_lock():
        return run(loop, executor, func, *args)
    if executor:
        # A pool of processes could not pickle a wrapper.
        job = executor.submit(func, *args)
        return _add(job, asyncio.wrap_future(job, loop=loop))
    job = Future()
    awaited = run(loop, None, _run_once, job, func, args)
    awaited.add_done_callback(lambda _: job.cancel())
    return _add(job, awaited)


async def _run_sync(run: Callable[..., Any], func: Callable[..., object], *args: object, **options: object) -> object:
    if not _is_under_lock():
        return await run(func, *args, **options)
    awaited = _add(job := Future[object](), asyncio.Future())
    try:
        return await run(_run_once, job, func, args, **options)
    finally:
        awaited.cancel()
        job.cancel()


def _is_under_lock() -> bool:
    return any(jobs.state == "held" for jobs in _entered.get())


def _add(job: "Future[Any]", awaited: "asyncio.Future[Any]") -> "asyncio.Future[Any]":
    for jobs in _entered.get():
        jobs.add(Job("a thread that a task has started under it", lambda: not job.done(), awaited, jobs in _tracking.get()))
    return awaited


def _run_once(job: "Future[object]", func: Callable[..., object], args: tuple[object, ...]) -> object:
    """A job that was cancelled in the pool's queue never starts."""
    if not job.set_running_or_notify_cancel():
        return None
    try:
        return func(*args)
    finally:
        job.set_result(None)
