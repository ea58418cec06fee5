import asyncio
import inspect
import sys
import threading
from collections.abc import Callable, Coroutine
from contextlib import suppress

from ._cancellation import Cancellation
from ._errors import CancelledError, LockLostError, log
from ._jobs import JobScope, enter_scope
from ._jobs.tasks import find_library
from ._recipes.position import Position
from ._tasks import settle
from ._thread import Call, Loop, post, start


class BaseLock:
    """A held lock, or a leadership. Thread-safe.

    While `is_lost` is false, no other process holds it, unless an operator has just removed it. A forked child does not hold it.
    """

    def __init__(self, loop: Loop, position: Position, scope: JobScope) -> None:
        #: Greater than the tokens of all earlier holders. Send it to the protected resource, which rejects smaller ones.
        self.fencing_token = position.ticket.token
        #: The holder's key in the store.
        self.key = position.ticket.key
        self._loop, self._position = loop, position
        self._scope, scope.state = scope, "working"
        self._is_entered = False
        #: The exception whose handler has acquired the lock.
        self._earlier_error = sys.exc_info()[1]

    @property
    def is_lost(self) -> bool:
        """Whether the work must stop: the lock may be lost, it is released, or the client closes."""
        return self.remaining == 0 or self._position.stopped.is_cancelled

    @property
    def remaining(self) -> float:
        """The seconds for which the lock lasts without another renewal."""
        return 0.0 if self._loop.is_inherited else self._position.remaining()

    @property
    def is_handover_requested(self) -> bool:
        """Whether an operator hands this leadership over. Stop the work, and release it. `run_as_leader` does that itself."""
        return self._position.is_handover_requested

    def _check_held(self) -> None:
        if self._position.loss or not (self.remaining or self._position.leaving):
            raise LockLostError(self._position.loss or f"this process no longer holds {self.key}")

    def _check_can_start(self) -> None:
        self._check_held()
        self._position.stopped.check()

    def _stop(self) -> None:
        self._loop.post(self._position.stop)

    def _enter(self) -> None:
        if self._is_entered or self._scope.state != "working":
            raise RuntimeError("a lock object is one acquisition, and this one was already used; call client.lock for each `with`")
        self._is_entered = self._position.is_scoped = True
        enter_scope(self._scope)

    def _has_failed(self) -> bool:
        return sys.exc_info()[1] not in (None, self._earlier_error)

    def _defers_release(self) -> bool:
        """Returns True if interrupted work still has jobs. The last of them then releases the lock."""
        if self._loop.is_inherited:
            return False
        is_interrupted = self._has_failed() or self._position.stopped.is_cancelled
        if not self._scope.drain(is_interrupted, lambda: self._loop.post(self._position.leave)):
            return False
        log.warning("The release of %s waits for %s. Start unrelated work in `with coordination.background():`.", self.key, self._scope)
        self._position.is_scoped, self._position.owner = True, None
        self._position.stopped.cancel()
        self._stop()
        return True

    async def _release_async(self) -> None:
        if not self._defers_release():
            with suppress(CancelledError):
                await Call(self._loop, self._position.leave).wait_async()


class Lock(BaseLock):
    """A lock or leadership of a `Client`."""

    _callbacks: Cancellation | None = None

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the work must stop. Returns False if it can continue after the timeout."""
        return self.is_lost or self._position.stopped.wait(timeout) or self.is_lost

    def on_lost(self, callback: Callable[[], object]) -> None:
        """Calls back once, on any thread, when the lock may be lost. A release is no loss. To end the process, call `os._exit`."""
        if self._loop.is_inherited or self._position.loss:
            callback()
            return
        if (callbacks := self._callbacks) is None:
            # A callback can block, or release the lock, so it must not run on the client's thread.
            callbacks = self._callbacks = Cancellation()
            notifier = threading.Thread(target=callbacks.cancel, name="coordination-lost", daemon=True)
            self._position.lost.subscribe(lambda: start(notifier))
        callbacks.subscribe(callback)

    def release(self) -> None:
        """Releases the lock, or resigns. Call it also after a loss. It never fails: without a response, the lock expires.

        On the thread of an event loop, it only begins the release. The client's next call waits for it.
        """
        if self._defers_release():
            return
        if is_on_event_loop():
            if self._loop.post(lambda: self._loop.track(self._position.leave())):
                self._position.stopped.cancel()
            return
        with suppress(CancelledError):
            Call(self._loop, self._position.leave).wait()

    def __enter__(self) -> "Lock":
        self._enter()
        self._position.owner = threading.current_thread()
        return self

    def __exit__(self, *_: object) -> None:
        self.release()

    async def __aenter__(self) -> "Lock":
        return self.__enter__()

    async def __aexit__(self, *_: object) -> None:
        await self._release_async()


class AsyncLock(BaseLock):
    """A lock or leadership of an `AsyncClient`."""

    async def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the work must stop. Returns False if it can continue after the timeout."""
        if not self.is_lost:
            stopped: asyncio.Future[None] = asyncio.get_running_loop().create_future()
            unsubscribe = self._subscribe(self._position.stopped, lambda: settle(stopped, None))
            try:
                await asyncio.wait([stopped], timeout=timeout)
            finally:
                unsubscribe()
        return self.is_lost

    def on_lost(self, callback: Callable[[], object]) -> None:
        """Calls back once, on the current event loop, when the lock may be lost. A release is no loss."""
        if inspect.iscoroutinefunction(callback):
            raise TypeError("on_lost needs a plain function; in a task, await wait_lost instead")
        if self._loop.is_inherited:
            callback()
        else:
            self._subscribe(self._position.lost, callback)

    def release(self) -> Coroutine[None, None, None]:
        """Releases the lock, or resigns. Call it also after a loss. It never fails. Once begun, it outlives a cancellation."""
        if self._has_failed() and not self._loop.is_inherited:
            # shield and wait_for run the release in a task that does not see the exception.
            self._position.stopped.cancel()
        return self._release_async()

    async def __aenter__(self) -> "AsyncLock":
        self._enter()
        self._scope.package = find_library() or "__main__"
        return self

    async def __aexit__(self, kind: object, *_: object) -> None:
        for task in self._scope.find_tasks() if kind is asyncio.CancelledError else ():
            self._scope.keep(task)
        await self._release_async()

    @staticmethod
    def _subscribe(signal: Cancellation, callback: Callable[[], object]) -> Callable[[], object]:
        loop = asyncio.get_running_loop()
        return signal.subscribe(lambda: post(loop, callback))


async def wait_in(scope: JobScope, call: Call[Position | None]) -> Position | None:
    """The caller creates the scope first, because `wait_for` and `gather` run this in a separate task."""
    position = None
    try:
        position = await call.wait_async()
        return position
    finally:
        if not position:
            scope.state = "ended"


def is_on_event_loop() -> bool:
    try:
        return asyncio.get_running_loop() is not None
    except RuntimeError:
        return False
