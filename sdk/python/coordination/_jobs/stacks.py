"""Finds out what a thread or task runs at the moment. Any thread can call this."""

import concurrent.futures.thread
import gc
import sys
import threading
import time
from types import AsyncGeneratorType, CoroutineType, FrameType, FunctionType, GeneratorType, MethodType
from typing import Any, Literal

from .callers import is_application_code, is_pool_code

#: The daemon threads that count as working: all, those that run the application's code, or only those that run it for a pool.
Daemons = Literal["all", "application", "pools"]

_PREFIXES: dict[type, str] = {CoroutineType: "cr", GeneratorType: "gi", AsyncGeneratorType: "ag"}

# These awaitables have no attribute for their generator or coroutine.
_ADAPTERS = ("async_generator_asend", "async_generator_athrow", "coroutine_wrapper")

_SWITCH_SECONDS = 0.0001


def may_work(thread: threading.Thread, packages: set[str], daemons: Daemons) -> bool:
    """An executor's worker inherits the daemon flag by accident, and Python joins it at the exit. So only its job counts."""
    if (queue := getattr(concurrent.futures.thread, "_threads_queues", {}).get(thread)) is not None:
        if _has_job(thread, queue):
            return True

        # The worker can have been interrupted between taking a job and storing it.
        time.sleep(_SWITCH_SECONDS)
        return _has_job(thread, queue)
    if not thread.daemon or daemons == "all":
        return True
    if daemons == "pools":
        return any(map(is_pool_code, _read_stack(thread))) and thread_runs_application(thread, packages)

    # A greenlet's stack is unknown.
    return not _read_stack(thread) or thread_runs_application(thread, packages)


def thread_runs_application(thread: threading.Thread, packages: set[str]) -> bool:
    """The target counts before the thread has reached it."""
    target: Any = getattr(thread, "_target", None)
    function = target.__func__ if type(target) is MethodType else target
    if type(function) is FunctionType and is_application_code(function.__code__, function.__globals__, packages):
        return True
    return any(is_application_code(frame.f_code, frame.f_globals, packages) for frame in _read_stack(thread))


def coroutine_runs_application(step: Any, loop: Any, packages: set[str]) -> bool:
    """A coroutine that awaits nothing is starting, running or ending. It counts until the next check."""
    while step is not None:
        if prefix := _PREFIXES.get(type(step)):
            frame, step = getattr(step, f"{prefix}_frame"), getattr(step, "gi_yieldfrom" if prefix == "gi" else f"{prefix}_await")
            if frame and is_application_code(frame.f_code, frame.f_globals, packages):
                return True
            if step is None and prefix != "gi":
                return bool(loop.is_running())
        elif type(step).__name__ in _ADAPTERS:
            step = next((one for one in gc.get_referents(step) if type(one) in _PREFIXES), None)
        else:
            step = getattr(step, "cr_await", None)
    return False


def _has_job(worker: threading.Thread, queue: Any) -> bool:
    """An idle worker waits in its own function. Any other state counts as a job."""
    if not queue.empty() or not (stack := _read_stack(worker)):
        return True
    return not (is_pool_code(stack[0]) and stack[0].f_code.co_name == "_worker" and "work_item" not in stack[0].f_locals)


def _read_stack(thread: threading.Thread) -> list[FrameType]:
    """Returns the innermost frame first."""
    frames: list[FrameType] = []
    frame = sys._current_frames().get(thread.ident or 0)
    while frame:
        frames.append(frame)
        frame = frame.f_back
    return frames
