"""A signal can interrupt any work, so a close that follows one does not show that the work has ended."""

import functools
import inspect
import itertools
import os
import signal
import sys
import threading
import traceback
from collections.abc import Callable, Iterable
from types import FrameType
from typing import Any

from ._greenlets import is_in_hub
from ._patching import replace

STOP_SIGNALS = [getattr(signal, name) for name in ("SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT") if hasattr(signal, name)]
_LOOPS = ("asyncio.events", "gevent.hub")


def has_stop_handler() -> bool:
    return any(callable(handler) and handler is not signal.default_int_handler for handler in map(signal.getsignal, STOP_SIGNALS))


def is_in_handler() -> bool:
    return _has_handler(frame for frame, _ in traceback.walk_stack(sys._getframe(1)))


def is_interruption(error: BaseException | None) -> bool:
    """A successful `sys.exit` is a normal end, unless a signal has caused it."""
    if not isinstance(error, SystemExit) or error.code not in (None, 0):
        return error is not None
    frames = [frame for frame, _ in traceback.walk_tb(error.__traceback__)]

    # Event loops run their signal handlers as plain callbacks.
    is_callback = any(
        frame.f_globals.get("__name__") in _LOOPS and not (called and called.f_code.co_flags & inspect.CO_COROUTINE)
        for frame, called in itertools.zip_longest(frames, frames[1:]))
    return is_callback or _has_handler(frames) or (not isinstance(error.__context__, Exception) and is_interruption(error.__context__))


def call_before_fatal_signal(on_exit: Callable[[], None]) -> None:
    """Servers such as uvicorn end by sending themselves the signal that they have handled. That skips `atexit`."""
    def wrap(send: Callable[..., None]) -> Callable[..., None]:
        @functools.wraps(send)
        def wrapper(*args: Any) -> None:
            is_own = args[:-1] in ((), (os.getpid(),)) and threading.current_thread() is threading.main_thread()
            try:
                if is_own and _is_fatal(args[-1]) and not is_in_hub():
                    on_exit()
            finally:
                send(*args)

        # pickle finds a function by its module.
        wrapper.__module__ = module.__name__
        return wrapper

    for module, name in ((signal, "raise_signal"), (os, "kill")):
        if inspect.isbuiltin(original := getattr(module, name)):
            replace(module, name, wrap(original))


def _is_fatal(number: int) -> bool:
    """The first process of a container survives a signal that it does not handle."""
    blocked = signal.pthread_sigmask(signal.SIG_BLOCK, ()) if hasattr(signal, "pthread_sigmask") else set()
    return number in STOP_SIGNALS and signal.getsignal(number) == signal.SIG_DFL and number not in blocked and os.getpid() != 1


def _has_handler(frames: Iterable[FrameType]) -> bool:
    """A handler can have unregistered itself. It is then known by its argument, the frame that it has interrupted."""
    handlers = (getattr(handler, "func", handler) for handler in map(signal.getsignal, signal.valid_signals()))
    codes = {getattr(handler, "__code__", None) for handler in handlers}
    for frame in frames:
        values = (each for value in frame.f_locals.values() for each in (value if type(value) is tuple else (value,)))
        if frame.f_code in codes or (frame.f_back and any(value is frame.f_back for value in values)):
            return True
    return False
