import logging
import threading
from collections.abc import Callable

from ._errors import CancelledError


class Cancellation:
    """Cancels the waits of other threads. Thread-safe."""

    def __init__(self) -> None:
        self._event = threading.Event()
        self._mutex = threading.RLock()
        self._callbacks: dict[object, Callable[[], object]] = {}

    @property
    def is_cancelled(self) -> bool:
        return self._event.is_set()

    def cancel(self) -> None:
        with self._mutex:
            self._event.set()
            callbacks, self._callbacks = self._callbacks, {}
        for callback in callbacks.values():
            try:
                callback()
            except (Exception, SystemExit):
                # The other callbacks must still run: they stop work that has lost its lock. sys.exit would end only this thread.
                logging.getLogger(__package__).exception("A callback failed.")

    def wait(self, timeout: float | None = None) -> bool:
        """Waits for the cancellation. Returns False after the timeout."""
        return self._event.wait(timeout)

    def check(self) -> None:
        """Raises a CancelledError after the cancellation."""
        if self.is_cancelled:
            raise CancelledError("the call was cancelled, or the client was closed")

    def subscribe(self, callback: Callable[[], object]) -> Callable[[], object]:
        """Calls back at the cancellation, or now if that has happened. Returns a function that unsubscribes."""
        key = object()
        with self._mutex:
            is_late = self.is_cancelled
            if not is_late:
                self._callbacks[key] = callback
        if is_late:
            callback()

        def unsubscribe() -> None:
            with self._mutex:
                self._callbacks.pop(key, None)

        return unsubscribe
