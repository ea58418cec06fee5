from collections.abc import Callable

from ._session import Session
from ._time import duration
from ._transport import WATCH_SECONDS, Json, Request, Transport


def next_holder(path: str, fencing_token: int) -> Request:
    """Returns the request that waits until a lock or election has another holder."""
    return Request("GET", f"{path}?fencing_token={fencing_token}&wait={duration(WATCH_SECONDS)}", wait=WATCH_SECONDS, probe=path)


class Lock:
    """A held lock, or a leadership. Thread-safe.

    While `is_lost` is false, no other process holds it, unless an operator has just removed it.
    """

    def __init__(self, transport: Transport, session: Session, path: str, holder: Json, release: Callable[[], None]) -> None:
        #: Greater than the tokens of all earlier holders. Send it to the protected resource, which rejects smaller ones.
        self.fencing_token = int(holder["fencing_token"])
        #: The holder's key in the store.
        self.key: str = holder["key"]
        self._transport, self._session, self._path, self._release = transport, session, path, release
        session.repeat(self._watch)

    @property
    def is_lost(self) -> bool:
        """Whether the lock may be lost, or is released."""
        return self.remaining == 0

    @property
    def remaining(self) -> float:
        """The seconds for which the lock lasts without another renewal."""
        return self._session.remaining()

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the lock may be lost, or is released. Returns False if it is still held after the timeout."""
        return self._session.lost.wait(timeout) or self.is_lost

    def on_lost(self, callback: Callable[[], object]) -> None:
        """Calls back once, on any thread, when the lock may be lost. A release is no loss. To end the process, call `os._exit`."""
        self._session.on_lost(callback)

    def release(self) -> None:
        """Releases the lock, or resigns. Call it also after a loss. It never fails: without a response, the lock expires."""
        self._release()

    def __enter__(self) -> "Lock":
        return self

    def __exit__(self, *_: object) -> None:
        self.release()

    def _watch(self) -> None:
        holder = self._transport.send(next_holder(self._path, self.fencing_token), self._session.lost).get("holder")
        if not holder or (holder["key"], int(holder["fencing_token"])) != (self.key, self.fencing_token):
            self._session.lost.cancel()
