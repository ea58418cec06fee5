"""Terminates the children of `with_lock` and `run_as_leader` when this process dies, because their locks then expire.

The first such child starts one guard process, which reads a pipe until the kernel closes it. A signal handler would change the
application's behaviour, and would miss SIGKILL. PR_SET_PDEATHSIG follows the starting thread, and misses the children of a shell.
"""

import importlib
import inspect
import os
import sys
from contextlib import suppress

from . import guard

# Both ends of the pipe. The open read end prevents a SIGPIPE if the guard has been killed.
_pipes: dict[str, tuple[int, int]] = {}


def watch(child: int, marker: str) -> None:
    """It never fails, because the child already runs. Without a guard, the child outlives this process."""
    if _can_guard() and (start_time := guard.read_start_time(child)):
        with suppress(OSError):
            os.write(_open_pipe(), f"{marker} {child} {start_time} {os.getsid(0)}\n".encode())


def _can_guard() -> bool:
    """The executable of uWSGI or of a frozen program is no interpreter. The first process of a container ends all others."""
    is_python = os.path.basename(sys.executable or "").startswith(("python", "pypy")) and not getattr(sys, "frozen", False)
    return sys.platform == "linux" and is_python and os.getpid() != 1


def _open_pipe() -> int:
    """`setdefault` chooses one pipe without a mutex, which a signal handler could find locked."""
    if "guard" not in _pipes:
        pipe = os.pipe()
        os.set_blocking(pipe[1], False)
        if _pipes.setdefault("guard", pipe) is pipe:
            _start_guard(pipe[0])
        else:
            _close(pipe)
    return _pipes["guard"][1]


def _start_guard(reader: int) -> None:
    """The guard forks, so it is no child that `os.wait` could wait for. gevent and mocks do not replace the functions of `posix`."""
    posix = importlib.import_module("posix")
    program = [guard.__file__] if os.path.isfile(guard.__file__) else ["-c", inspect.getsource(guard)]
    files = [(os.POSIX_SPAWN_DUP2, reader, 0), *((os.POSIX_SPAWN_OPEN, output, os.devnull, os.O_WRONLY, 0) for output in (1, 2))]

    # The guard has no markers, so the lock of a parent process does not wait for it.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("COORDINATION_")}
    arguments = [sys.executable, "-I", "-S", *program]
    with suppress(ChildProcessError):
        posix.waitpid(posix.posix_spawn(sys.executable, arguments, environment, file_actions=files), 0)


def _close(pipe: tuple[int, int]) -> None:
    for end in pipe:
        with suppress(OSError):
            os.close(end)


def _leave_pipe() -> None:
    """A fork must not keep the pipe of its parent open."""
    while _pipes:
        _close(_pipes.popitem()[1])


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_leave_pipe)
