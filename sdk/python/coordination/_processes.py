"""Follows a tracked process. Killing it does not reach its descendants, such as the command of a shell, so they count too."""

import functools
import glob
import multiprocessing.connection
import os
import signal
import subprocess
import threading
from collections.abc import Callable, Iterator
from contextlib import suppress
from multiprocessing.process import BaseProcess
from pathlib import Path
from typing import Any

# Other signals, such as SIGHUP, do not ask a process to end.
_END_SIGNALS = [getattr(signal, name) for name in ("SIGTERM", "SIGINT", "SIGQUIT", "SIGKILL") if hasattr(signal, name)]


class ProcessTree:
    """A process of `subprocess`, asyncio or `multiprocessing`, and on Linux the descendants that it had when the program killed it."""

    def __init__(self, handle: Any) -> None:
        self._handle, self._has_terminated = handle, False
        #: The ids of the descendants, with the start times that distinguish them from later processes.
        self._descendants: dict[int, str] = {}
        for name in ("terminate", "kill", "send_signal"):
            if send := getattr(handle, name, None):
                setattr(handle, name, functools.partial(self._send, send))

    def is_running(self) -> bool:
        """Terminates what is left of a killed process. That could first stop its descendants in its own way."""
        if is_alive(self._handle):
            return True
        if not self._has_terminated:
            self._has_terminated = True
            for process in self._find_left():
                self._descendants.update(_find_descendants(process))
            for process in self._find_left():
                with suppress(OSError):
                    os.kill(process, signal.SIGTERM)
        return bool(self._find_left())

    def _send(self, send: Callable[..., object], *args: object, **options: object) -> object:
        if (*args, *options.values(), signal.SIGTERM)[0] in _END_SIGNALS and is_alive(self._handle):
            self._descendants.update(_find_descendants(self._handle.pid))
        return send(*args, **options)

    def _find_left(self) -> list[int]:
        return [process for process, start in self._descendants.copy().items() if start and _read_start_time(process) == start]


def is_alive(handle: Any) -> bool:
    """It takes no exit status from a concurrent `join`, and does not rely on the event loop, which can be closed."""
    with suppress(ValueError, OSError):
        if isinstance(handle, BaseProcess):
            return not multiprocessing.connection.wait([handle.sentinel], 0)
        if isinstance(handle, subprocess.Popen) or hasattr(handle, "poll"):
            return handle.poll() is None
        return handle.returncode is None and not (hasattr(os, "waitid") and has_exited(os.P_PID, handle.pid))
    return False


def has_broken_pool() -> bool:
    """An executor that loses a worker fails all its futures at once. Its other workers get SIGTERM, but can ignore that."""
    managers: list[Any] = [one for one in threading.enumerate() if type(one).__module__ == "concurrent.futures.process"]
    return any(len({is_alive(worker) for worker in list(one.processes.values())}) == 2 for one in managers)


def has_exited(kind: int, process: int) -> bool:
    """Raises a ChildProcessError if there is no such child."""
    return os.waitid(kind, process, os.WEXITED | os.WNOHANG | os.WNOWAIT) is not None


def has_children() -> bool:
    with suppress(ChildProcessError, AttributeError):
        has_exited(os.P_ALL, 0)
        return True
    return False


def _find_descendants(parent: int) -> Iterator[tuple[int, str]]:
    """Parents are first, so that a terminated shell starts no further command."""
    for path in glob.glob(f"/proc/{parent}/task/*/children"):
        for child in map(int, _read(path).split()):
            yield child, _read_start_time(child)
            yield from _find_descendants(child)


def _read_start_time(process: int) -> str:
    """It is empty for a process that has ended. The name of the program comes first in the file, and can contain spaces."""
    fields = _read(f"/proc/{process}/stat").rpartition(") ")[2].split()
    return fields[19] if fields and fields[0] != "Z" else ""


def _read(path: str) -> str:
    with suppress(OSError):
        return Path(path).read_text(errors="replace")
    return ""
