"""Follows child processes. A shell can end before its children, so they all inherit a pipe, which closes after the last of them."""

import asyncio
import glob
import multiprocessing.connection
import os
import signal
import stat
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from .scope import Job, JobScope, background, is_marked


class _Family:
    """The processes that have inherited the write end of a pipe."""

    def __init__(self) -> None:
        self._reader, self.writer = multiprocessing.connection.Pipe(duplex=False)
        self.descriptor = self.writer.fileno()

    def is_alive(self) -> bool:
        return not self._reader.poll()

    def find_processes(self) -> Iterator[int]:
        """Works only on Linux. A later fork of this process has the read end, and is not included."""
        pipe = f"pipe:[{os.fstat(self._reader.fileno()).st_ino}]"
        for path in glob.glob(f"/proc/[0-9]*/fd/{self.descriptor}"):
            with suppress(OSError):
                if os.readlink(path) == pipe and os.lstat(path).st_mode & stat.S_IWUSR:
                    yield int(path.split("/")[2])


def start(scopes: set[JobScope], create: Callable[..., None], process: Any, /, *args: object, **options: Any) -> None:
    job = Job("process", scopes, "subprocess", "os", "gevent.subprocess")

    # The eighth argument is close_fds, which the pipe needs.
    with _pass_pipe(job.is_own and len(args) < 8, options) as family:
        create(process, *args, **options)
    job.is_interrupted = lambda: is_marked(process) or _is_killed(process.returncode)
    _follow(job, process.pid, lambda: process.poll() is None, family)


async def start_async(scopes: set[JobScope], create: Callable[..., Any], /, *args: object, **options: Any) -> object:
    job, loop = Job("process", scopes, "asyncio"), asyncio.get_running_loop()
    with _pass_pipe(job.is_own, options) as family, background():
        transport, protocol = await create(*args, **options)
    job.is_interrupted = lambda: is_marked(transport.get_extra_info("subprocess")) or _is_killed(transport.get_returncode())
    _follow(job, transport.get_pid(), lambda: transport.get_returncode() is None and not loop.is_closed(), family)
    return transport, protocol


def start_worker(scopes: set[JobScope], create: Callable[..., None], process: Any) -> None:
    def is_alive() -> bool:
        """`is_alive` would take the exit code from a concurrent `join`."""
        with suppress(ValueError, OSError):
            return not multiprocessing.connection.wait([process.sentinel], 0)
        return False

    create(process)
    job = Job("process", scopes)
    job.is_interrupted = lambda: is_marked(process)
    _follow(job, process.pid, is_alive, None)


@contextmanager
def _pass_pipe(is_wanted: bool, options: dict[str, Any]) -> Iterator[_Family | None]:
    if not (is_wanted and os.name == "posix" and options.get("close_fds", True)):
        yield None
        return
    family = _Family()
    options["pass_fds"] = (*options.get("pass_fds", ()), family.descriptor)
    with family.writer:
        yield family


def _is_killed(return_code: int | None) -> bool:
    """What a killed process leaves behind is unfinished work. A successful one can have started a daemon."""
    return return_code is not None and return_code < 0


def _follow(job: Job, process: int, is_alive: Callable[[], bool], family: _Family | None) -> None:
    def stop() -> None:
        tree = _find_tree(process) if is_alive() else []
        for each in dict.fromkeys([*tree, *(family.find_processes() if family else ())]):
            with suppress(OSError):
                os.kill(each, signal.SIGTERM)

    if job.is_own:
        job.stop = stop
        job.begin(lambda: is_alive() or bool(family and family.is_alive()))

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
