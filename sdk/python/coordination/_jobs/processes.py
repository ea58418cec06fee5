"""Follows child processes. A shell can end before its children, so they all inherit a pipe, which closes after the last of them."""

import asyncio
import glob
import multiprocessing.connection
import os
import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext, suppress
from pathlib import Path
from typing import Any

from .scope import Job, JobScope, background


def start(scopes: set[JobScope], create: Callable[..., None], process: Any, /, *args: object, **options: Any) -> None:
    job = Job("process", scopes, "subprocess", "os", "gevent.subprocess")

    # The eighth argument is close_fds, which the pipe needs.
    with _pass_pipe(job.is_own and len(args) < 8, options) as is_open:
        create(process, *args, **options)
        _follow(job, process.pid, lambda: process.poll() is None, is_open)


async def start_async(scopes: set[JobScope], create: Callable[..., Any], /, *args: object, **options: Any) -> object:
    job, loop = Job("process", scopes, "asyncio"), asyncio.get_running_loop()
    with _pass_pipe(job.is_own, options) as is_open, background():
        transport, protocol = await create(*args, **options)
        _follow(job, transport.get_pid(), lambda: transport.get_returncode() is None and not loop.is_closed(), is_open)
    return transport, protocol


def start_worker(scopes: set[JobScope], create: Callable[..., None], process: Any) -> None:
    def is_alive() -> bool:
        """`is_alive` would take the exit code from a concurrent `join`."""
        with suppress(ValueError, OSError):
            return not multiprocessing.connection.wait([process.sentinel], 0)
        return False

    create(process)
    _follow(Job("process", scopes), process.pid, is_alive, lambda: False)


@contextmanager
def _pass_pipe(is_wanted: bool, options: dict[str, Any]) -> Iterator[Callable[[], bool]]:
    reader = writer = None
    if is_wanted and os.name == "posix" and options.get("close_fds", True):
        reader, writer = multiprocessing.connection.Pipe(duplex=False)
        options["pass_fds"] = (*options.get("pass_fds", ()), writer.fileno())
    with writer or nullcontext():
        yield lambda: bool(reader and not reader.poll())


def _follow(job: Job, process: int, is_alive: Callable[[], bool], has_descendants: Callable[[], bool]) -> None:
    if job.is_own:
        job.stop = lambda: _terminate(process) if is_alive() else None
        job.begin(lambda: is_alive() or has_descendants())

        # No callback reports the end of a process, so this removes the earlier ones.
        for scope in job.scopes.copy():
            scope.find_jobs()


def _terminate(process: int) -> None:
    """Sends SIGTERM, on Linux also to the descendants. The parent is first, so that a shell starts no further command."""
    children: list[str] = []
    with suppress(OSError):
        for path in glob.glob(f"/proc/{process}/task/*/children"):
            children += Path(path).read_text().split()
    with suppress(OSError):
        os.kill(process, signal.SIGTERM)
    for child in children:
        _terminate(int(child))
