"""A signal can interrupt any work, so a close that follows one does not show that the work has ended."""

import functools
import inspect
import os
import signal
import sys
import threading
import traceback
from collections.abc import Callable
from types import ModuleType
from typing import Any

from ._greenlets import is_in_hub

_STOP_SIGNALS = [getattr(signal, name) for name in ("SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT") if hasattr(signal, name)]


def may_follow_signal() -> bool:
    """Returns whether a signal can have caused the current call. It can raise an exception such as KeyboardInterrupt or SystemExit."""
    error = sys.exc_info()[1]
    return not isinstance(error, Exception | None) or any(map(_has_handler, (signal.SIGTERM, signal.SIGINT))) or _is_in_handler()


def call_before_fatal_signal(on_exit: Callable[[], None]) -> None:
    """Servers such as uvicorn end by sending themselves the signal that they have handled. That skips `atexit`."""
    def wrap(module: ModuleType, send: Callable[..., None]) -> Callable[..., None]:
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
            setattr(module, name, wrap(module, original))


def _has_handler(number: int) -> bool:
    """The handlers of Python and of `asyncio.run` cause an exception."""
    handler = signal.getsignal(number)
    is_standard = handler is signal.default_int_handler or getattr(getattr(handler, "func", None), "__module__", "") == "asyncio.runners"
    return callable(handler) and not is_standard


def _is_in_handler() -> bool:
    """A handler can have unregistered itself. It is then known by its argument, the frame that it has interrupted."""
    for frame, _ in traceback.walk_stack(sys._getframe(1)):
        values = (each for value in frame.f_locals.values() for each in (value if type(value) is tuple else (value,)))
        if frame.f_back and any(value is frame.f_back for value in values):
            return True
    return is_in_hub()


def _is_fatal(number: int) -> bool:
    """The first process of a container survives a signal that it does not handle."""
    blocked = signal.pthread_sigmask(signal.SIG_BLOCK, ()) if hasattr(signal, "pthread_sigmask") else set()
    return number in _STOP_SIGNALS and signal.getsignal(number) == signal.SIG_DFL and number not in blocked and os.getpid() != 1
