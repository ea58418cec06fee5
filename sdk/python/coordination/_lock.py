import asyncio
import inspect
import sys
import threading
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any, TypeVar, overload

from ._awaited_threads import follow_threads, leave_threads, start_tracked
from ._cancellation import Cancellation
from ._errors import CancelledError, LockLostError, log
from ._jobs import Jobs, Trackable
from ._recipes.position import Owner, Position
from ._session.leases import Ending
from ._tasks import settle, spawn
from ._thread import Call, Loop, post, start

T = TypeVar("T")
J = TypeVar("J", bound=Trackable)


class BaseLock:
    """A held lock, or a leadership. Thread-safe.

    While `is_lost` is false, no other process holds it, unless an operator has just removed it. A forked child does not hold it.
    """

    def __init__(self, loop: Loop, position: Position) -> None:
        #: Greater than the tokens of all earlier holders. Send it to the protected resource, which rejects smaller ones.
        self.fencing_token = position.ticket.token
        #: The holder's key in the store.
        self.key = position.ticket.key
        self._loop, self._position = loop, position
        position.jobs.hold = (self.key, str(self.fencing_token))
        self._is_used = False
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

    @overload
    def track(self, job: "Coroutine[Any, Any, T] | asyncio.Future[T]") -> "asyncio.Future[T]": ...

    @overload
    def track(self, job: J) -> J: ...

    def track(self, job: Any) -> object:
        """Keeps the lock until a job has ended, even if your function or block ends earlier. Returns the job.

        It accepts a pool's future or result, a thread and a process. For a coroutine, task or future of asyncio, it returns a shield: a
        timeout or cancellation of the result does not reach the job.
        """
        jobs = self._position.jobs
        if not (isinstance(job, Coroutine) or asyncio.isfuture(job)):
            jobs.track(job)
            if hasattr(job, "pid"):
                # A process would survive a crash of this one, so the lease must then expire.
                self._position.context.leases.set_crash_proof(self._position.lease, False)
            return job
        if isinstance(job, Coroutine) and not is_on_event_loop():
            job.close()
            raise RuntimeError("no event loop runs that could start the coroutine; call track inside of a coroutine")
        task = start_tracked(jobs, job) if isinstance(job, Coroutine) else job
        try:
            jobs.track(task)
        except BaseException:
            if task is not job:
                task.cancel()
            raise
        task.add_done_callback(lambda _: self._finish(task, shield))
        return (shield := asyncio.shield(task))

    def _finish(self, task: "asyncio.Future[Any]", shield: "asyncio.Future[Any]") -> None:
        if task.cancelled():
            return
        if not (error := task.exception()):
            # `create_subprocess_exec` ends when its process begins.
            if isinstance(task.result(), asyncio.subprocess.Process):
                self.track(task.result())
        elif shield.cancelled():
            log.warning("A job of %s has failed after the wait for it had ended.", self.key, exc_info=error)

    def _check_held(self) -> None:
        if self._position.overdue:
            raise LockLostError(self._position.overdue)
        if self._position.loss or not (self.remaining or self._position.leaving):
            raise self._position.loss or LockLostError(f"this process no longer holds {self.key}")

    def _check_can_start(self) -> None:
        self._check_held()
        self._position.stopped.check()

    def _stop(self) -> None:
        self._loop.post(self._position.stop)

    def _enter(self) -> None:
        if self._is_used:
            raise RuntimeError("a lock object is one acquisition, and this one was already used; call client.lock for each `with`")
        self._is_used = self._position.is_scoped = True
        try:
            self._position.owner = Owner.current()
            follow_threads(self._position.jobs)
        except BaseException:
            # `with` calls no exit after a failed entry.
            self._begin_release()
            raise

    def _exit(self, failure: tuple[object, ...]) -> bool:
        """Returns whether a block has succeeded. The timeline gets its error, unless the work was signalled before."""
        if not self.is_lost and (error := next((part for part in failure if isinstance(part, Exception)), None)) is not None:
            self._position.lease.ending = Ending.of_failure(error)
        return all(part is None for part in failure)

    def _await_jobs(self) -> Call[None]:
        return Call(self._loop, lambda: self._position.await_jobs(self._position.jobs.has_tracked))

    def _begin_release(self, is_success: bool = False) -> Call[None]:
        """Returns the call that waits for the release. The release itself cannot be cancelled.

        :param is_success: Whether the tracked jobs may finish without a signal.
        """
        position, jobs = self._position, self._position.jobs
        if sys.exc_info()[1] not in (None, self._earlier_error):
            jobs.abandon()
        leave_threads(jobs)
        self._is_used = position.is_scoped = True

        async def release() -> None:
            if is_success:
                await position.await_jobs(jobs.has_tracked)
            position.release()

        async def wait() -> None:
            try:
                await position.await_jobs(jobs.has_tracked)
            finally:
                releasing = position.release()

            # A timeout must not wait for the thread that it has left behind.
            if not jobs.find_running():
                await asyncio.shield(releasing)

        position.owner = None
        self._loop.post(lambda: spawn(release()))
        return Call(self._loop, wait)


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

        It first signals the work, and waits for the tracked jobs. On the thread of an event loop, it only begins the release.
        """
        self._release(False)

    def __enter__(self) -> "Lock":
        self._enter()
        return self

    def __exit__(self, *failure: object) -> None:
        self._release(self._exit(failure))

    async def __aenter__(self) -> "Lock":
        return self.__enter__()

    async def __aexit__(self, *failure: object) -> None:
        await _await_release(self._begin_release(self._exit(failure)))

    def _release(self, is_success: bool) -> None:
        call = self._begin_release(is_success)
        if not is_on_event_loop():
            with suppress(CancelledError):
                call.wait()
        elif not self._position.jobs.has_tracked():
            # The client's next call waits for it. A tracked task could make that call.
            if self._loop.post(lambda: self._loop.track(asyncio.ensure_future(call.work()))):
                self._position.stopped.cancel()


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
        """See `Lock.release`. Once begun, it outlives a cancellation."""
        return _await_release(self._begin_release())

    async def __aenter__(self) -> "AsyncLock":
        self._enter()
        return self

    async def __aexit__(self, *failure: object) -> None:
        await _await_release(self._begin_release(self._exit(failure)))

    @staticmethod
    def _subscribe(signal: Cancellation, callback: Callable[[], object]) -> Callable[[], object]:
        loop = asyncio.get_running_loop()
        return signal.subscribe(lambda: post(loop, callback))


def acquire_async(call: Call[Position | None], wrap: Callable[[Position | None], T]) -> Coroutine[Any, Any, T]:
    """It is no coroutine function, because `wait_for` and `gather` run the result in a task that is not the holder."""
    async def wait() -> T:
        position = None
        try:
            if position := await call.wait_async():
                position.jobs = jobs
            return wrap(position)
        finally:
            jobs.state = "held" if position else "released"

    jobs = follow_threads(Jobs())
    return wait()


async def _await_release(call: Call[None]) -> None:
    with suppress(CancelledError):
        await call.wait_async()


def is_on_event_loop() -> bool:
    try:
        return asyncio.get_running_loop() is not None
    except RuntimeError:
        return False
