"""Wraps the functions that start work. A scope therefore knows its work, however that is joined."""

import asyncio
import functools
import importlib
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from multiprocessing.process import BaseProcess
from subprocess import Popen
from types import ModuleType
from typing import Any

from .._thread import post
from . import processes
from .scope import Job, JobScope, find_scopes, is_marked, mark_interrupted

_POOL_FORWARDERS = ("asyncio", "concurrent", "anyio", "starlette.concurrency")

# A job that outlives one of these calls keeps its lock even after a block that has ended normally.
_INTERRUPTIONS: dict[type, tuple[str, ...]] = {
    Future: ("cancel", "result"), Popen: ("terminate", "kill"), BaseProcess: ("terminate", "kill"),
}


def install() -> None:
    _wrap(asyncio, "run_coroutine_threadsafe", _start_task)
    _wrap(ThreadPoolExecutor, "submit", _submit)
    _wrap(ProcessPoolExecutor, "submit", _submit)
    _wrap(threading.Thread, "start", _start_thread)
    _wrap(Popen, "__init__", processes.start)
    _wrap(BaseProcess, "start", processes.start_worker)
    for interruptible, names in _INTERRUPTIONS.items():
        for name in names:
            _wrap(interruptible, name, mark_interrupted)
    if "anyio" in sys.modules:
        # FastAPI and Starlette use AnyIO's threads.
        _wrap(importlib.import_module("anyio.to_thread"), "run_sync", _submit_to_anyio)
    if loop := asyncio._get_running_loop():
        _wrap(loop, "create_task", _start_task)

    # The class covers a loop that the work starts. The running loop can be of another class, as with uvloop.
    for owner in filter(None, (asyncio.BaseEventLoop, loop)):
        _wrap(owner, "subprocess_exec", processes.start_async)
        _wrap(owner, "subprocess_shell", processes.start_async)


def _wrap(owner: object, name: str, track: Callable[..., object]) -> None:
    """Replaces a function once, also in the modules that have imported it by name. Outside of a scope, it works as before."""
    if hasattr(original := getattr(owner, name), "_coordination_wrapper"):
        return

    @functools.wraps(original)
    def start(*args: object, **options: object) -> object:
        return track(scopes, original, *args, **options) if (scopes := find_scopes()) else original(*args, **options)

    setattr(start, "_coordination_wrapper", True)
    setattr(owner, name, start)
    for module in sys.modules.copy().values() if isinstance(owner, ModuleType) else ():
        if type(module) is ModuleType and vars(module).get(name) is original:
            setattr(module, name, start)


def _start_task(scopes: set[JobScope], create: Callable[..., Any], /, *args: object, **options: object) -> object:
    """A library's task keeps no lock, but passes its scopes on."""
    job = Job("task", scopes, "asyncio", "contextlib")
    task = job.create_task(create, *args, **options)
    if job.is_own:
        # run_coroutine_threadsafe returns a future without a loop.
        loop: Any = getattr(task, "get_loop", lambda: options.get("loop") or args[1])()
        job.stop = lambda: post(loop, task.cancel)
        job.is_interrupted = lambda: bool(getattr(task, "cancelling", bool)())
        job.begin(lambda: not (task.done() or loop.is_closed()))
    task.add_done_callback(job.end)
    return task


def _submit(scopes: set[JobScope], submit: Callable[..., "Future[Any]"], pool: object, /, *args: object, **options: object) -> object:
    job = Job("pool job", scopes, *_POOL_FORWARDERS)

    # Other pools pickle their jobs.
    is_local = isinstance(pool, ThreadPoolExecutor) and type(pool).__name__ != "InterpreterPoolExecutor"
    future = submit(pool, *((job.run,) if is_local else ()), *args, **options)
    _follow(job, future)
    return future


async def _submit_to_anyio(scopes: set[JobScope], run_sync: Any, /, func: Callable[..., object], *args: object, **options: object) -> Any:
    job = Job("pool job", scopes, *_POOL_FORWARDERS)
    _follow(job, future := Future[None]())
    try:
        return await run_sync(_run_once, job, future, functools.partial(func, *args), **options)
    finally:
        future.cancel()


def _start_thread(scopes: set[JobScope], start: Callable[[threading.Thread], None], thread: Any) -> None:
    """`is_alive` cannot be used: before Python 3.13, it is false after an interrupted `join`."""
    if (job := Job("thread", scopes)).is_own and thread.ident is None:
        job.is_daemon = thread.daemon
        _follow(job, future := Future[None]())
        thread.run = functools.partial(_run_once, job, future, thread.run)
    try:
        start(thread)
    except RuntimeError:
        job.end()
        raise


def _follow(job: Job, future: "Future[Any]") -> None:
    job.is_interrupted = lambda: is_marked(future)
    job.begin(lambda: not future.done())
    future.add_done_callback(job.end)


def _run_once(job: Job, future: "Future[None]", func: Callable[[], object]) -> object:
    if not future.set_running_or_notify_cancel():
        return None
    try:
        return job.run(func)
    finally:
        future.set_result(None)
