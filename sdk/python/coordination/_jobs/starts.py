"""Wraps the functions that start work. A scope therefore knows its work, however that is joined.

Other libraries wrap the same functions, and replace attributes of threads. So this changes no thread, future or process object.
"""

import asyncio
import functools
import importlib
import inspect
import os
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent import futures
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from multiprocessing.pool import ApplyResult, IMapIterator, Pool
from multiprocessing.process import BaseProcess
from typing import Any
from weakref import WeakKeyDictionary

from .._patching import replace
from .._pending import mark_async
from .._thread import Loop, post
from . import pools, processes, waits
from .callers import POOL
from .scope import Job, JobScope, find_running_jobs, find_scopes, is_marked, mark, mark_interrupted
from .stacks import coroutine_runs_application, thread_runs_application

_POOL_FORWARDERS = ("anyio", "starlette.concurrency")

# Tests replace these names with mocks, also before this import. The real classes derive directly from `object`.
_CLASSES = [one for one in object.__subclasses__() if vars(one).get("__module__") in (subprocess.__name__, threading.__name__)]
_THREAD, _POPEN = (next(one for one in _CLASSES if one.__name__ == name) for name in ("Thread", "Popen"))

# The threads that have not yet begun to run, by their id.
_starting: dict[int, tuple[Job, "Future[None]"]] = {}

# The futures whose callbacks are work, with `Job.awaited`. A callback waits for whatever its future waits for.
_followed: "WeakKeyDictionary[Future[Any], list[str]]" = WeakKeyDictionary()


def install() -> None:
    _wrap(asyncio, "run_coroutine_threadsafe", _start_task)
    _wrap(ThreadPoolExecutor, "submit", _submit)
    _wrap(ProcessPoolExecutor, "submit", _submit)
    _wrap(Pool, "apply_async", pools.apply)
    _wrap(Pool, "_guarded_task_generation", pools.generate)
    _wrap(Future, "add_done_callback", _add_callback)
    _wrap(_THREAD, "_bootstrap_inner", _run_thread, needs_scope=False)
    _wrap(_THREAD, "start", _start_thread)
    _wrap(_THREAD, "join", _join_thread)
    _wrap(BaseProcess, "start", processes.start_worker)
    popens = [_POPEN, getattr(sys.modules.get("gevent.subprocess"), "Popen", _POPEN)]
    for owner in popens:
        _wrap(owner, "__init__", processes.start)
    _wrap_interruptions(popens)
    if "anyio" in sys.modules:
        # FastAPI and Starlette use AnyIO's threads.
        _wrap(importlib.import_module("anyio.to_thread"), "run_sync", _submit_to_anyio)

    # The work can start a loop of any class, and can first import that class.
    for owner in filter(None, (*asyncio.AbstractEventLoop.__subclasses__(), asyncio._get_running_loop())):
        _wrap_loop(owner)
    if "__init_subclass__" not in vars(asyncio.AbstractEventLoop):
        setattr(asyncio.AbstractEventLoop, "__init_subclass__", classmethod(_add_loop_class))


def _wrap_interruptions(popens: list[Any]) -> None:
    """A job that outlives one of these calls keeps its lock even after a block that has ended normally."""
    for owner, name in ((Future, "cancel"), (Future, "result"), (ApplyResult, "wait"), (IMapIterator, "next"), (IMapIterator, "__next__")):
        _wrap(owner, name, mark_interrupted)
    _wrap(futures, "wait", waits.wait)
    _wrap(futures, "as_completed", waits.iterate)
    _wrap(asyncio, "wait", waits.wait_async)
    _wrap(asyncio, "as_completed", waits.iterate)
    _wrap(asyncio, "gather", waits.combine)
    _wrap(asyncio, "shield", waits.combine)
    _wrap(asyncio.futures, "_chain_future", waits.chain)

    # Any code can send the signal, such as a watchdog outside of the lock.
    _wrap(os, "kill", processes.signal_process, needs_scope=False)
    _wrap(os, "killpg", processes.signal_group, needs_scope=False)
    for handle in (*popens, BaseProcess, asyncio.subprocess.Process):
        for name in ("send_signal", "terminate", "kill"):
            _wrap(handle, name, processes.signal_handle, needs_scope=False)


def _add_loop_class(owner: Any, /, **options: object) -> None:
    super(asyncio.AbstractEventLoop, owner).__init_subclass__(**options)
    if asyncio.AbstractEventLoop in owner.__bases__:
        _wrap_loop(owner)


def _wrap_loop(owner: object) -> None:
    _wrap(owner, "create_task", _start_task)
    _wrap(owner, "subprocess_exec", processes.start_async)
    _wrap(owner, "subprocess_shell", processes.start_async)


def _wrap(owner: object, name: str, track: Callable[..., object], needs_scope: bool = True) -> None:
    """Replaces a function once, also in the modules that have imported it by name. Outside of a scope, it works as before."""
    original: Any = getattr(owner, name, None)
    if not callable(original) or hasattr(original, "_coordination_wrapper") or hasattr(original, "assert_called"):
        return

    @functools.wraps(original)
    def start(*args: object, **options: object) -> object:
        # The client's own loop runs each call in the context of its caller.
        scopes = find_scopes() if needs_scope and not isinstance(asyncio._get_running_loop(), Loop) else None
        return original(*args, **options) if needs_scope and not scopes else track(scopes, original, *args, **options)

    setattr(start, "_coordination_wrapper", True)
    replace(owner, name, mark_async(start) if inspect.iscoroutinefunction(original) else start)


def _start_task(scopes: set[JobScope], create: Callable[..., Any], /, *args: object, **options: object) -> object:
    if any(job.coroutine is one for job in find_running_jobs() for one in args if job.coroutine):
        return create(*args, **options)
    job = Job("task", scopes)
    if getattr(create, "__name__", "") == "run_coroutine_threadsafe":
        job.coroutine = options.get("coro") or args[0]
    task = job.create_task(create, *args, **options)
    if isinstance(task, Future):
        # It is the result of run_coroutine_threadsafe.
        _follow_task(job, task, options.get("loop") or args[1])
        _followed[task] = job.awaited
    else:
        _follow_task(job, task, task.get_loop())
    return task


def _follow_task(job: Job, task: Any, loop: Any) -> None:
    """The job ends one turn of the loop after its task, when the task's other callbacks have run."""
    is_ending = False

    def is_running() -> bool:
        """A task that has awaited this one can block the loop, and the loop can stop."""
        if not task.done():
            return not loop.is_closed()
        return bool(loop.is_running()) and not (is_ending and asyncio.current_task(loop))

    def end(_: object) -> None:
        nonlocal is_ending
        is_ending = True
        post(loop, job.end)

    coroutine = job.coroutine if isinstance(task, Future) else task.get_coro()
    job.is_work = lambda packages: not task.done() and coroutine_runs_application(coroutine, loop, packages)

    # A library's task can also serve other code.
    job.stop = lambda: job.is_own and post(loop, task.cancel)
    job.is_interrupted = lambda: is_marked(task) or is_marked(coroutine) or bool(getattr(task, "cancelling", bool)())
    job.is_over_for_caller = lambda: task.done() and (isinstance(task, Future) or asyncio._get_running_loop() is loop)
    job.begin(is_running)
    task.add_done_callback(end)


def _submit(scopes: set[JobScope], submit: Callable[..., "Future[Any]"], pool: object, /, *args: object, **options: object) -> object:
    job = Job("pool job", scopes, *_POOL_FORWARDERS)

    # Other pools pickle their jobs.
    is_local = isinstance(pool, ThreadPoolExecutor) and type(pool).__name__ != "InterpreterPoolExecutor"
    with job.submitting():
        future = submit(pool, *((job.run,) if is_local else ()), *args, **options)
        _follow(job, future)
    _followed[future] = job.awaited
    return future


def _add_callback(scopes: set[JobScope], add: Callable[..., None], future: "Future[Any]", fn: Callable[..., object]) -> None:
    """A future is done before its callbacks run, so each of the application's callbacks is a job."""
    only_forwards = getattr(fn, "__module__", None) == "asyncio.futures"
    if only_forwards or future not in _followed or future.done() or not (job := Job("callback", scopes)).is_own:
        return add(future, fn)
    job.awaited = _followed[future]
    _follow(job, ended := Future[None]())
    job.is_interrupted = lambda: is_marked(future)
    return add(future, lambda _: _run_once(job, ended, functools.partial(fn, future)))


async def _submit_to_anyio(scopes: set[JobScope], run_sync: Any, /, func: Callable[..., object], *args: object, **options: object) -> Any:
    job = Job("pool job", scopes, *_POOL_FORWARDERS)
    _follow(job, future := Future[None]())
    try:
        return await run_sync(_run_once, job, future, functools.partial(func, *args), **options)
    finally:
        future.cancel()


def _start_thread(scopes: set[JobScope], start: Callable[..., object], thread: Any, /, *args: object, **options: object) -> object:
    """`is_alive` cannot be used: before Python 3.13, it is false after an interrupted `join`."""
    if id(thread) not in _starting and thread.ident is None and (job := Job("thread", scopes, can_be_worker=True)).origin[0] != POOL:
        job.is_work = functools.partial(thread_runs_application, thread)
        job.is_daemon = lambda: thread.daemon and not is_marked(thread)
        _follow(job, future := Future[None]())
        _starting[id(thread)] = job, future
    try:
        return start(thread, *args, **options)
    finally:
        # A signal handler can raise after the start, and a test's replacement can return without one.
        if id(thread) in _starting and thread not in threading.enumerate() and (failed := _starting.pop(id(thread), None)):
            failed[0].end()


def _run_thread(_: object, bootstrap: Callable[[threading.Thread], None], thread: threading.Thread) -> None:
    """Encloses `run`, which a subclass or another library can replace."""
    if started := _starting.pop(id(thread), None):
        _run_once(*started, functools.partial(bootstrap, thread))
    else:
        bootstrap(thread)


def _join_thread(_: object, join: Callable[..., object], thread: threading.Thread, /, *args: object, **options: object) -> object:
    """A daemon thread is work if an exception has interrupted the wait for it."""
    try:
        return join(thread, *args, **options)
    except BaseException:
        mark(thread)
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
