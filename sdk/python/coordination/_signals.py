"""A signal can interrupt any work, so a close that follows one does not show that the work has ended."""

import signal
import sys
import traceback

_STOP_SIGNALS = [getattr(signal, name) for name in ("SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT") if hasattr(signal, name)]


def has_stop_handler() -> bool:
    return any(callable(handler) and handler is not signal.default_int_handler for handler in map(signal.getsignal, _STOP_SIGNALS))


def is_in_handler() -> bool:
    """A handler can have unregistered itself. It is then known by its argument, the frame that it has interrupted."""
    handlers = (getattr(handler, "func", handler) for handler in map(signal.getsignal, signal.valid_signals()))
    codes = {getattr(handler, "__code__", None) for handler in handlers}
    for frame, _ in traceback.walk_stack(sys._getframe(1)):
        values = (each for value in frame.f_locals.values() for each in (value if type(value) is tuple else (value,)))
        if frame.f_code in codes or (frame.f_back and any(value is frame.f_back for value in values)):
            return True
    return False
