"""Finds the processes that a child has started. A shell can end before them, so they all inherit an environment variable."""

import ctypes
import itertools
import os
import sys
import time
import uuid
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

_LOAD_WAITS_MAX = 1000


class Descendants:
    """The processes with one marker, as in the client for Node. It finds them only on Linux."""

    def __init__(self) -> None:
        self.marker = f"COORDINATION_JOB_{uuid.uuid4().hex}"
        self._known: list[int] = []

    def mark(self, environment: Mapping[Any, Any] | None) -> Mapping[Any, Any] | None:
        """Returns the environment for the child."""
        if sys.platform != "linux":
            return environment
        return {**(_read_environment() if environment is None else environment), self.marker: "1"}

    def exist(self, child: int) -> bool:
        """Searches all processes only when the known ones have ended. One search can miss a process that forks during it."""
        self._known = self._select(child, self._known) or self.find(child) or self.find(child)
        return bool(self._known)

    def find(self, child: int) -> list[int]:
        with suppress(OSError):
            return self._select(child, (int(name) for name in os.listdir("/proc") if name.isdigit()))
        return []

    def includes(self, child: int, process: int) -> bool:
        return sys.platform == "linux" and bool(self._select(child, [process]))

    def _select(self, child: int, processes: Iterable[int]) -> list[int]:
        """A daemon, such as an SSH agent, starts its own session, and is not included."""
        found = []
        for process in processes:
            # The process can have ended, or belong to another user.
            with suppress(OSError):
                if os.getsid(process) in (os.getsid(0), child) and self.marker.encode() in _read_variables(process):
                    found.append(process)
        return found


def _read_variables(process: int) -> bytes:
    """They are empty while the kernel loads a new program. So an empty result counts only if the same program was loaded all the time."""
    folder, before = Path(f"/proc/{process}"), None
    for _ in range(_LOAD_WAITS_MAX):
        if variables := (folder / "environ").read_bytes():
            return variables
        fields = (folder / "stat").read_bytes().rpartition(b") ")[2].split()
        size, code, stack = fields[20], fields[23], fields[25]
        if size != b"0" and code == b"0":
            time.sleep(0.001)
        elif before == (code, stack):
            break
        before = (code, stack)
    return b""


def _read_environment() -> Mapping[str, str]:
    """Returns what a child would inherit. `os.environ` lacks the changes of `os.putenv` and of C libraries."""
    try:
        entries = ctypes.POINTER(ctypes.c_char_p).in_dll(ctypes.pythonapi, "environ")
        texts = itertools.takewhile(bool, (entries[index] for index in itertools.count()))
        return {name: value for name, _, value in (os.fsdecode(text).partition("=") for text in texts) if name}
    except (AttributeError, ValueError):
        return os.environ
