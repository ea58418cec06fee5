"""The client's thread with its event loop, and the calls that other threads and event loops make on it."""

import asyncio
import os
import selectors
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from typing import Any, Generic, TypeVar

from ._cancellation import Cancellation
from ._errors import CancelledError
from ._greenlets import isolate_loop
from ._tasks import settle
from ._time import now
from ._uwsgi import is_before_unsafe_fork

T = TypeVar("T")


class Loop(asyncio.SelectorEventLoop):
    """An event loop that a fork cannot disturb, and that works until the interpreter ends."""

    def __init__(self) -> None:
        # Parent and child would share the state of epoll.
        self._polled: selectors.BaseSelector = getattr(selectors, "PollSelector", selectors.SelectSelector)()
        super().__init__(self._polled)
        self._process = os.getpid()
        self.calls: set[Call[Any]] = set()
        #: The releases whose callers have not waited for them.
        self.releases: set[asyncio.Future[None]] = set()
        #: Returns the seconds for which the loop may pause.
        self.find_slack: Callable[[], float] = lambda: 0
        self._resumed: threading.Event | None = None

    @property
    def is_inherited(self) -> bool:
        """Servers such as uWSGI fork without Python's hooks, so only the process id is reliable."""
        return self._process != os.getpid()

    def time(self) -> float:
        """Returns the clock of the leases, which test tools such as freezegun do not stop."""
        while self.is_inherited:
            # A greenlet survives a fork, and would renew the parent's leases. The loop reads the clock before it runs any callback.
            time.sleep(3600)
        return now()

    def track(self, release: "asyncio.Future[None]") -> None:
        self.releases.add(release)
        release.add_done_callback(self.releases.discard)

    def run_in_executor(self, executor: Any, func: Callable[..., T], *args: Any) -> "asyncio.Future[T]":
        """Looks up host names. Executors refuse work once the main thread has ended, while other threads can still hold locks."""
        result: Future[T] = Future()
        result.set_running_or_notify_cancel()

        def run() -> None:
            try:
                result.set_result(func(*args))
            except Exception as error:
                result.set_exception(error)

        start(threading.Thread(target=run, name="coordination-lookup", daemon=True))
        return asyncio.wrap_future(result, loop=self)

    def post(self, callback: Callable[[], object]) -> bool:
        """Runs a function on the loop. Returns False if the loop has ended."""
        if self.is_inherited:
            return False
        if self._resumed:
            self._resumed.set()
        return post(self, callback)

    def pause(self) -> None:
        """Blocks the loop's thread until the next call, or until it must renew a lease."""
        paused, resumed = threading.Event(), threading.Event()

        def block() -> None:
            paused.set()
            resumed.wait(self.find_slack())

        self._resumed = resumed
        if post(self, block):
            paused.wait(1)

    def serve(self, main: Awaitable[None]) -> None:
        try:
            isolate_loop()
            self.run_until_complete(main)

            # A closed TLS connection would wait for its peer. asyncio has no public list of them.
            for transport in list(getattr(self, "_transports", {}).values()):
                if transport.get_protocol():
                    transport.abort()
            self.run_until_complete(asyncio.sleep(0))

            # Other threads can have started calls until now.
            while tasks := asyncio.all_tasks(self):
                for task in tasks:
                    task.cancel()
                self.run_until_complete(asyncio.wait(tasks))
        finally:
            self.close()
            for call in self.calls.copy():
                call.reject()

    def abandon(self) -> None:
        """Called in a forked child. Its copies of the sockets must neither send anything, nor keep the connections open."""
        null = os.open(os.devnull, os.O_RDWR)
        for key in list((self._polled.get_map() or {}).values()):
            os.dup2(null, key.fd, inheritable=False)
        os.close(null)


class Call(Generic[T]):
    """Work on the client's loop for another thread or event loop."""

    def __init__(self, loop: Loop, work: Callable[[], Awaitable[T]], discard: Callable[[T], object] | None = None) -> None:
        """:param discard: Runs on the loop for a result that the caller no longer takes."""
        self._loop, self.work, self._discard = loop, work, discard
        self._result: Future[T] = Future()
        self._task: asyncio.Future[T] | None = None

    def wait(self, cancel: Cancellation | None = None) -> T:
        """Blocks until the work has ended. A cancellation also waits for its cleanup."""
        unsubscribe = None
        try:
            if cancel:
                cancel.check()
            self.begin()
            unsubscribe = cancel.subscribe(lambda: self._loop.post(self._cancel)) if cancel else None
            return self._result.result()
        except BaseException:
            # A signal handler can raise anything.
            self._loop.post(self._abandon)
            raise
        finally:
            if unsubscribe:
                unsubscribe()
            if not self._loop.is_inherited and is_before_unsafe_fork():
                self._loop.pause()

    async def wait_async(self) -> T:
        caller = asyncio.get_running_loop()
        done: asyncio.Future[None] = caller.create_future()
        self._result.add_done_callback(lambda _: post(caller, lambda: settle(done, None)))
        try:
            self.begin()
            await done
        except BaseException:
            self._loop.post(self._abandon)
            raise
        return self._result.result()

    def reject(self) -> None:
        self._loop.calls.discard(self)
        with suppress(InvalidStateError):
            self._result.set_exception(CancelledError("the call was cancelled, or the client was closed"))

    def begin(self) -> None:
        self._loop.calls.add(self)
        if not self._loop.post(self._start):
            self.reject()

    def _start(self) -> None:
        self._task = asyncio.ensure_future(self.work())
        self._task.add_done_callback(self._finish)

    def _finish(self, task: "asyncio.Future[T]") -> None:
        self._loop.calls.discard(self)
        if task.cancelled():
            self.reject()
        elif error := task.exception():
            self._result.set_exception(error)
        else:
            self._result.set_result(task.result())

    def _cancel(self) -> None:
        if self._task:
            self._task.cancel()

    def _abandon(self) -> None:
        self._cancel()
        self._result.add_done_callback(lambda result: not result.exception() and self._discard and self._discard(result.result()))


def post(loop: asyncio.AbstractEventLoop, callback: Callable[[], object]) -> bool:
    """Runs a function on an event loop. Returns False if that is closed."""
    try:
        loop.call_soon_threadsafe(callback)
        return True
    except RuntimeError:
        return False


def start(thread: threading.Thread) -> None:
    """Runs the function here if no thread can start, as during the interpreter's shutdown."""
    try:
        thread.start()
    except RuntimeError:
        thread.run()
