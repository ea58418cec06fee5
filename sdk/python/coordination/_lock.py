import asyncio
import functools
import inspect
import sys
import threading
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Literal, TypeVar

from ._cancellation import Cancellation
from ._errors import CancelledError, LockLostError, log
from ._jobs import JobScope, enter_scope, find_running_jobs, waiting
from ._jobs.scope import find_runner
from ._recipes.position import Position
from ._signals import is_interruption
from ._tasks import settle, spawn, within
from ._thread import Call, Loop, post, start
from ._time import now

L = TypeVar("L", bound="BaseLock")

# A release waits this long for the remaining jobs, such as a cancelled task. It then continues in the background.
_GRACE_SECONDS = 0.1
_CHECK_SECONDS = 0.05
_STOP_SECONDS = 0.5
_WARNING_SECONDS = 60


class BaseLock:
    """A held lock, or a leadership. Thread-safe.

    While `is_lost` is false, no other process holds it, unless an operator has just removed it. A forked child does not hold it.
    """

    # Whether it behaves as in release 0.3, where a block could start endless work: a normal end of the block declares the work done.
    _is_lenient = False

    # The method that runs the work, and therefore stops its remaining jobs.
    _runner: Literal["with_lock", "run_as_leader", None] = None

    def __init__(self, loop: Loop, position: Position, scope: JobScope) -> None:
        #: Greater than the tokens of all earlier holders. Send it to the protected resource, which rejects smaller ones.
        self.fencing_token = position.ticket.token
        #: The holder's key in the store.
        self.key = position.ticket.key
        self._loop, self._position = loop, position
        self._use(scope)
        self._releasing: asyncio.Task[None] | None = None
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

    def _stop(self, delay: float = 0) -> None:
        self._loop.post(lambda: self._loop.call_later(delay, self._position.stop) if delay else self._position.stop())

    def _use(self, scope: JobScope) -> None:
        self._scope, scope.state, scope.queue, self._position.find_jobs = scope, "working", self._position.queue, scope.find_jobs
        scope.awaits_daemons, self._position.packages = not self._is_lenient, scope.packages

    def _enter(self) -> None:
        if self._scope.is_entered or self._scope.state != "working":
            raise RuntimeError("a lock object is one acquisition, and this one was already used; call client.lock for each `with`")
        try:
            if self._scope.holder is not find_runner():
                # The lock was handed over. What its first holder starts is no longer its work.
                self._scope.state = "released"
                self._use(JobScope())
            self._scope.is_entered = self._position.is_scoped = True
            enter_scope(self._scope)
        except BaseException:
            # `with` calls no exit after a failed entry.
            self._begin_release()
            raise

    def _own(self, work: object, runner: Literal["with_lock", "run_as_leader"]) -> None:
        self._is_lenient, self._runner, self._scope.awaits_daemons = False, runner, True
        self._position.has_runner = self._scope.is_guarded = True
        self._scope.packages.add(str(getattr(getattr(work, "func", work), "__module__", None)).partition(".")[0])
        self._position.lost.subscribe(lambda: self._loop.post(lambda: spawn(self._stop_processes())))

    async def _stop_processes(self) -> None:
        """Work that waits for a process cannot notice the loss. The release continues this."""
        while not self._releasing:
            for job in self._scope.find_jobs():
                if job.kind == "process":
                    job.stop()
            await asyncio.sleep(_STOP_SECONDS)

    def _begin_release(self) -> Call[None]:
        """Returns the call that waits for the release. The release itself cannot be cancelled."""
        error = sys.exc_info()[1]
        is_done = self._is_lenient and not self.is_lost and (error is self._earlier_error or not is_interruption(error))

        def begin() -> None:
            self._position.is_released = self._position.is_scoped = True
            self._position.owner = None
            if self._is_lenient or self._runner == "run_as_leader":
                self._position.stop()
            if not self._releasing:
                self._scope.is_done = is_done
                self._releasing = spawn(self._release_after_jobs())

        async def wait() -> None:
            if self._releasing and not await within(_GRACE_SECONDS, self._releasing) and self._position.leaving:
                await asyncio.shield(self._releasing)

        self._scope.release()
        self._loop.post(begin)
        return Call(self._loop, wait)

    async def _release_after_jobs(self) -> None:
        with self._scope.releasing():
            await self._await_jobs()
        for job in self._scope.jobs.copy():
            job.leave(self._scope)
            if job.is_own:
                _report_leftover(job.name)
        await self._position.leave()

    async def _await_jobs(self) -> None:
        """It has no time limit."""
        position, timeout, began = self._position, self._position.context.settings.stop_timeout, now()
        warn_at, stop_at, stops_late = _GRACE_SECONDS, 0.0, self._runner == "run_as_leader"
        while jobs := self._scope.find_jobs():
            waited, names = now() - began, ", ".join(sorted({job.name for job in jobs})[:3])
            if waited >= timeout or all(self.key in job.awaited for job in jobs):
                position.stop()
            if waited >= warn_at:
                warn_at += _WARNING_SECONDS
                log.warning("The release of %s waits for %s. Start unrelated work in `with coordination.background():`.", self.key, names)
            if self._runner and waited >= stop_at and ((stops_late and waited >= timeout) or not position.remaining()):
                # While the lock is held, the cleanup of a job is not interrupted. After a loss, this repeats.
                stop_at, stops_late = waited + _STOP_SECONDS, False
                for job in jobs:
                    job.stop()
            self._scope.break_deadlocks()
            await asyncio.sleep(min(waited / 4, _CHECK_SECONDS))


class Lock(BaseLock):
    """A lock or leadership of a `Client`."""

    _is_lenient = True
    _callbacks: Cancellation | None = None

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the work must stop. Returns False if it can continue after the timeout."""
        with waiting(find_running_jobs(), self.key):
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
        call = self._begin_release()
        if is_on_event_loop():
            if self._loop.post(lambda: self._loop.track(asyncio.ensure_future(call.work()))):
                self._position.stopped.cancel()
            return
        with suppress(CancelledError):
            call.wait()

    def __enter__(self) -> "Lock":
        self._enter()
        self._position.owner = threading.current_thread()
        return self

    def __exit__(self, *_: object) -> None:
        self.release()

    async def __aenter__(self) -> "Lock":
        return self.__enter__()

    async def __aexit__(self, *_: object) -> None:
        await _await_release(self._begin_release())


class AsyncLock(BaseLock):
    """A lock or leadership of an `AsyncClient`."""

    async def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the work must stop. Returns False if it can continue after the timeout."""
        if not self.is_lost:
            stopped: asyncio.Future[None] = asyncio.get_running_loop().create_future()
            unsubscribe = self._subscribe(self._position.stopped, lambda: settle(stopped, None))
            try:
                with waiting(find_running_jobs(), self.key):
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
        return _await_release(self._begin_release())

    async def __aenter__(self) -> "AsyncLock":
        self._enter()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.release()

    @staticmethod
    def _subscribe(signal: Cancellation, callback: Callable[[], object]) -> Callable[[], object]:
        loop = asyncio.get_running_loop()
        return signal.subscribe(lambda: post(loop, callback))


def create_lock(kind: type[L], loop: Loop, position: Position, scope: JobScope | None) -> L:
    """Releases the lock at a failure, because the caller then has no object to release."""
    try:
        return kind(loop, position, scope or enter_scope())
    except BaseException:
        loop.post(position.leave)
        raise


async def wait_in(scope: JobScope, call: Call[Position | None]) -> Position | None:
    """The caller creates the scope first, because `wait_for` and `gather` run this in a separate task."""
    position = None
    try:
        position = await call.wait_async()
        return position
    finally:
        if not position:
            scope.state = "released"


@functools.cache
def _report_leftover(job: str) -> None:
    """Reports each line of the application once."""
    log.warning("A lock was released while %s still ran. Use with_lock to wait for it, or `with coordination.background():`.", job)


async def _await_release(call: Call[None]) -> None:
    with suppress(CancelledError):
        await call.wait_async()


def is_on_event_loop() -> bool:
    try:
        return asyncio.get_running_loop() is not None
    except RuntimeError:
        return False
