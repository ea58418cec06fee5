"""Terminates the children of a lock holder that has died. `orphans` runs this file as a separate program."""

import os
import signal
import sys
from contextlib import suppress

# The number of new children after which the guard discards the ended ones.
_BATCH = 256


def read_start_time(process: int) -> str:
    """The start time distinguishes the processes that have had the same id."""
    return "".join(_read(process, "stat").rpartition(")")[2].split()[19:20])


def _guard() -> None:
    # The id, the start time and the parent's session of each child, by its marker.
    children: dict[str, tuple[int, str, int]] = {}
    for count, (marker, child, start_time, session) in enumerate(map(str.split, sys.stdin), 1):
        children[marker] = int(child), start_time, int(session)
        if count % _BATCH == 0:
            used = {marker for marker, _, _ in _find_descendants(children)}
            children = {marker: one for marker, one in children.items() if marker in used or read_start_time(one[0]) == one[1]}

    # Parents are first, so that a terminated shell starts no further command.
    parents = {one[:2] for one in children.values()}
    for parent in parents:
        _terminate(*parent)
    for descendant in sorted({one[1:] for one in _find_descendants(children)} - parents, key=lambda one: (int(one[1]), one[0])):
        _terminate(*descendant)


def _find_descendants(children: dict[str, tuple[int, str, int]]) -> list[tuple[str, int, str]]:
    """Has the rules of `Descendants`. Returns the marker, the id and the start time of each process."""
    found = []
    for process in map(int, filter(str.isdigit, os.listdir("/proc"))):
        if status := _read(process, "stat").rpartition(")")[2].split():
            markers = children.keys() & {entry.partition("=")[0] for entry in _read(process, "environ").split("\0")}
            found += [(marker, process, status[19]) for marker in markers if int(status[3]) in (children[marker][0], children[marker][2])]
    return found


def _terminate(process: int, start_time: str) -> None:
    """The descriptor refers to one process, even if its id is reused after the check."""
    # The process can have ended, or belong to another user.
    with suppress(OSError):
        handle = os.open(f"/proc/{process}", os.O_RDONLY)
        try:
            if read_start_time(process) == start_time:
                _send(handle, process)
        finally:
            os.close(handle)


def _send(handle: int, process: int) -> None:
    try:
        signal.pidfd_send_signal(handle, signal.SIGTERM)
    except ProcessLookupError:
        pass
    except (AttributeError, OSError):
        # Linux before 5.1 lacks the call, and so do some builds of Python, such as conda's.
        os.kill(process, signal.SIGTERM)


def _read(process: int, name: str) -> str:
    try:
        with open(f"/proc/{process}/{name}", "rb") as file:
            return file.read().decode(errors="replace")
    except OSError:
        return ""


if __name__ == "__main__":
    # A supervisor can signal all processes of the service. The guard ends by itself after the holder.
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    os.closerange(3, max(map(int, os.listdir("/proc/self/fd"))) + 1)
    os.chdir("/")
    os.setsid()
    if not os.fork():
        _guard()
    os._exit(0)
