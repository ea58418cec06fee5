"""Follows child processes and their descendants. It never consumes an exit status, which belongs to the application."""

import asyncio
import glob
import multiprocessing.connection
import multiprocessing.process
import os
import signal
import sys
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from weakref import WeakValueDictionary

from . import orphans
from .descendants import Descendants
from .scope import Job, JobScope, background

# The position of `env` among the arguments of Popen.
_ENVIRONMENT = 10

# The marker of the worker process that the caller starts.
_forking: ContextVar[str | None] = ContextVar("coordination_forking", default=None)

# Other signals, such as 0 or SIGUSR1, do not ask a process to end. Servers reload their configuration at SIGHUP.
_END_SIGNALS = [getattr(signal, name) for name in ("SIGTERM", "SIGINT", "SIGQUIT", "SIGKILL") if hasattr(signal, name)]

# The children that are jobs, by their process id.
_children: "WeakValueDictionary[int, _Child]" = WeakValueDictionary()


class _Child:
    """Remembers a signal to a child or to its descendants. It lives as long as the child's job."""

    def __init__(self, process: int, descendants: Descendants) -> None:
        self.process, self.descendants, self.is_signalled = process, descendants, False

    def is_target(self, target: int) -> bool:
        """:param target: A process or a group, as for `os.kill`."""
        if target > 0 or sys.platform == "win32":
            return target == self.process or self.descendants.includes(self.process, target)
        with suppress(OSError):
            return target in (-1, -self.process) or os.getpgid(self.process) == (-target or os.getpgrp())
        return False


def start(scopes: set[JobScope], create: Callable[..., None], process: Any, /, *args: Any, **options: Any) -> None:
    job, descendants = Job("process", scopes, "gevent.subprocess"), Descendants()
    if job.is_own and len(args) > _ENVIRONMENT:
        args = (*args[:_ENVIRONMENT], descendants.mark(args[_ENVIRONMENT]), *args[_ENVIRONMENT + 1:])
    elif job.is_own:
        options["env"] = descendants.mark(options.get("env"))
    create(process, *args, **options)

    # The finalizer of Popen reaps an ended child, so the job must not delay it with a reference to the object.
    fields, child = vars(process), getattr(process, "pid", 0)
    peek = process.poll if sys.platform == "win32" else lambda: _peek(child)
    seen: int | None = None

    def find_code() -> int | None:
        """It keeps the first result, because the id of a reaped process can be reused."""
        nonlocal seen
        if seen is None and fields.get("returncode") is None:
            seen = peek()
        return fields.get("returncode") if seen is None else fields.get("returncode") or seen

    job.is_interrupted = lambda: _is_killed(find_code())
    job.close_pipes = lambda: _close_pipes(SimpleNamespace(**fields))
    _follow(job, child, lambda: find_code() is None, descendants)


async def start_async(scopes: set[JobScope], create: Callable[..., Any], /, *args: object, **options: Any) -> object:
    job, descendants, loop = Job("process", scopes, "anyio"), Descendants(), asyncio.get_running_loop()
    if job.is_own:
        options["env"] = descendants.mark(options.get("env"))
    with background():
        transport, protocol = await create(*args, **options)
    process = transport.get_extra_info("subprocess")
    job.is_interrupted = lambda: _is_killed(transport.get_returncode())
    job.close_pipes = lambda: _close_pipes(process) if process else _close_sockets(transport)
    _follow(job, child := transport.get_pid(), lambda: transport.get_returncode() is None and _is_running(child, loop), descendants)
    return transport, protocol


def start_worker(scopes: set[JobScope], create: Callable[..., None], process: Any) -> None:
    job, descendants = Job("process", scopes, can_be_worker=True), Descendants()
    token = _forking.set(descendants.marker if job.is_own else None)
    try:
        create(process)
    finally:
        _forking.reset(token)
    _follow(job, process.pid, lambda: is_worker_alive(process), descendants)


def signal_process(_: object, send: Callable[..., object], /, *args: Any) -> object:
    """Wraps `os.kill`."""
    _record_signal(*args[:2])
    return send(*args)


def signal_group(_: object, send: Callable[..., object], /, *args: Any) -> object:
    """Wraps `os.killpg`."""
    if args and isinstance(args[0], int):
        _record_signal(-args[0], *args[1:2])
    return send(*args)


def signal_handle(_: object, send: Callable[..., object], process: object, /, *args: object, **options: object) -> object:
    """Wraps the methods of process objects. They skip `os.kill` on Windows, with uvloop, and if only descendants are left."""
    _record_signal(getattr(process, "pid", None), (*args, *options.values(), signal.SIGTERM)[0])
    return send(process, *args, **options)


def has_workers() -> bool:
    """`multiprocessing.active_children` would reap the ended ones."""
    return any(map(is_worker_alive, getattr(multiprocessing.process, "_children").copy()))


def is_worker_alive(process: Any) -> bool:
    with suppress(ValueError, OSError):
        return not multiprocessing.connection.wait([process.sentinel], 0) or (hasattr(os, "waitid") and _peek(process.pid) is None)
    return False


def _record_signal(target: object = None, number: object = None) -> None:
    if isinstance(target, int) and (number in _END_SIGNALS or sys.platform == "win32"):
        known = _children.get(target)
        for child in [known] if known else filter(None, (reference() for reference in _children.valuerefs())):
            if not child.is_signalled and child.is_target(target):
                child.is_signalled = True


def _mark_fork() -> None:
    if marker := _forking.get():
        os.environ[marker] = "1"


def _is_running(child: int, loop: asyncio.AbstractEventLoop) -> bool:
    """A blocked or closed loop does not notice the end of its child."""
    return not loop.is_closed() if sys.platform == "win32" else _peek(child) is None


def _peek(child: int) -> int | None:
    """Returns None while a child runs, and then its return code. That is 0 if it is unknown."""
    with suppress(ChildProcessError, ProcessLookupError):
        if not hasattr(os, "waitid"):
            # macOS before Python 3.13. The call fails for a process that has ended.
            os.getpgid(child)
            return None
        status = os.waitid(os.P_PID, child, os.WEXITED | os.WNOHANG | os.WNOWAIT)
        return (status.si_status if status.si_code == os.CLD_EXITED else -status.si_status) if status else None
    return 0


def _is_killed(return_code: int | None) -> bool:
    """What a killed process leaves behind is unfinished work. A successful one can have started a daemon."""
    return return_code is not None and return_code < 0


def _close_pipes(process: object) -> None:
    """Does what the exit would do. It keeps the file objects open, because `close` would wait for a daemon thread that uses them."""
    pipes: list[Any] = [getattr(process, name, None) for name in ("stdin", "stdout", "stderr")]
    for pipe in (one for one in pipes if one):
        with suppress(OSError, ValueError), open(os.devnull, "r+b") as null:
            try:
                if pipe.writable():
                    pipe.flush()
            finally:
                os.dup2(null.fileno(), pipe.fileno(), inheritable=False)


def _close_sockets(transport: Any) -> None:
    """uvloop has no Popen object, and its pipes are sockets."""
    for pipe in (one for one in map(transport.get_pipe_transport, range(3)) if one):
        with suppress(OSError, AttributeError), open(os.devnull, "r+b") as null:
            if not pipe.is_closing():
                os.dup2(null.fileno(), pipe.get_extra_info("socket").fileno(), inheritable=False)


def _follow(job: Job, process: int, is_alive: Callable[[], bool], descendants: Descendants) -> None:
    def stop() -> None:
        tree = _find_tree(process) if is_alive() else []
        for each in dict.fromkeys([*tree, *descendants.find(process)]):
            with suppress(OSError):
                os.kill(each, signal.SIGTERM)

    # A test's replacement starts no process.
    if job.is_own and type(process) is int and process > 0:
        child = _children[process] = _Child(process, descendants)
        is_killed = job.is_interrupted
        job.stop, job.is_interrupted = stop, lambda: child.is_signalled or is_killed()
        job.begin(lambda: is_alive() or descendants.exist(process))
        if any(scope.is_guarded for scope in job.scopes.copy()):
            orphans.watch(process, descendants.marker)

        # No callback reports the end of a process, so this removes the earlier ones.
        for scope in job.scopes.copy():
            scope.find_jobs()


def _find_tree(process: int) -> list[int]:
    """Returns a process, and on Linux its descendants. Parents are first, so that a terminated shell starts no further command."""
    children: list[str] = []
    with suppress(OSError):
        for path in glob.glob(f"/proc/{process}/task/*/children"):
            children += Path(path).read_text().split()
    return [process, *(each for child in children for each in _find_tree(int(child)))]


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_mark_fork)
