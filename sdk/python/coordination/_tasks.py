import asyncio
import math
from collections.abc import Callable, Coroutine
from typing import Any, TypeVar

from ._errors import CoordinationError, log

T = TypeVar("T")

# An event loop has only weak references to its tasks.
_running: set["asyncio.Task[Any]"] = set()


def spawn(work: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
    """Starts a task that needs no owner. Failed requests are ignored unless the task is awaited."""
    task = asyncio.create_task(work)
    _running.add(task)
    task.add_done_callback(_finish)
    return task


async def within(timeout: float, task: "asyncio.Future[Any]") -> bool:
    """Waits for a task, which continues after the timeout or a cancellation. Returns whether it has ended."""
    await asyncio.wait([task], timeout=None if timeout == math.inf else max(0.0, timeout))
    return task.done()


class Condition:
    """A condition variable for the tasks of one event loop."""

    def __init__(self) -> None:
        self._waiters: dict[asyncio.Future[bool], Callable[[], object]] = {}

    def notify(self) -> None:
        for waiter, is_true in list(self._waiters.items()):
            if not waiter.done() and is_true():
                waiter.set_result(True)

    async def until(self, is_true: Callable[[], object], timeout: float = math.inf) -> bool:
        """Returns True when a notification finds the predicate true, and False after the timeout."""
        if is_true():
            return True
        loop = asyncio.get_running_loop()
        waiter: asyncio.Future[bool] = loop.create_future()
        self._waiters[waiter] = is_true
        timer = None if timeout == math.inf else loop.call_later(max(0.0, timeout), settle, waiter, False)
        try:
            return await waiter
        finally:
            del self._waiters[waiter]
            if timer:
                timer.cancel()

    async def race(self, work: Coroutine[Any, Any, T], is_over: Callable[[], object], timeout: float = math.inf) -> T | None:
        """Returns the result of work. Cancels it and returns None if the predicate becomes true first, or the time is up."""
        task = spawn(work)
        task.add_done_callback(lambda _: self.notify())
        try:
            await self.until(lambda: task.done() or is_over(), timeout)
            return task.result() if task.done() else None
        finally:
            task.cancel()


def settle(future: "asyncio.Future[T]", result: T) -> None:
    if not future.done():
        future.set_result(result)


def _finish(task: "asyncio.Task[Any]") -> None:
    _running.discard(task)
    if not task.cancelled() and (error := task.exception()) and not isinstance(error, CoordinationError):
        log.error("A background task has failed.", exc_info=error)
