"""A signal can interrupt any work, so a close that follows one does not show that the work has ended."""

import inspect
import itertools
import signal
import sys
import traceback
from collections.abc import Iterable
from types import FrameType

_STOP_SIGNALS = [getattr(signal, name) for name in ("SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT") if hasattr(signal, name)]
_LOOPS = ("asyncio.events", "gevent.hub")


def has_stop_handler() -> bool:
    return any(callable(handler) and handler is not signal.default_int_handler for handler in map(signal.getsignal, _STOP_SIGNALS))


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


def _has_handler(frames: Iterable[FrameType]) -> bool:
    """A handler can have unregistered itself. It is then known by its argument, the frame that it has interrupted."""
    handlers = (getattr(handler, "func", handler) for handler in map(signal.getsignal, signal.valid_signals()))
    codes = {getattr(handler, "__code__", None) for handler in handlers}
    for frame in frames:
        values = (each for value in frame.f_locals.values() for each in (value if type(value) is tuple else (value,)))
        if frame.f_code in codes or (frame.f_back and any(value is frame.f_back for value in values)):
            return True
    return False
