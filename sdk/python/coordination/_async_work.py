"""Runs the function of `with_lock` or `run_as_leader` as a task, and stops it with the tasks that it has started."""

import asyncio
import inspect
import math
import sys
from asyncio import wait as wait_untracked
from collections.abc import Awaitable, Callable
from contextlib import nullcontext
from typing import Any, TypeVar

from ._base import check_no_generator
from ._cancellation import Cancellation
from ._jobs import background
from ._lock import AsyncLock
from ._tasks import spawn
from ._time import now

T = TypeVar("T")

_CHECK_SECONDS = 0.5


async def run_work(
    work: Callable[[AsyncLock], Awaitable[T]], lock: AsyncLock, signal: Cancellation, patience: float = math.inf,
) -> "asyncio.Future[T]":
    """Cancels work at a signal or with the caller, and waits for its end. While the lock is held, its cleanup is not interrupted."""
    lock._scope.package = str(getattr(getattr(work, "func", work), "__module__", None)).partition(".")[0]
    started: Any = work(lock)
    check_no_generator(started)

    # When asyncio.run ends, it cancels every task, including the work. This task reveals that.
    shutdown: asyncio.Future[None] = asyncio.Future()
    with background():
        sentinel = asyncio.create_task(asyncio.wait_for(shutdown, None))

    # A plain function has already done its work, which must not count as a failure.
    task: asyncio.Future[T] = asyncio.ensure_future(started if inspect.isawaitable(started) else asyncio.sleep(0, started))
    is_cancelled, interruption = False, None
    anyio: Any = sys.modules.get("anyio")

    def cancel() -> None:
        nonlocal is_cancelled
        is_cancelled = is_cancelled or shutdown.cancelled() or task.cancel()

    unsubscribe = lock._subscribe(signal, cancel)
    while not task.done():
        try:
            # AnyIO would repeat its cancellation in every turn of the loop.
            with anyio.CancelScope(shield=True) if interruption and anyio else nullcontext():
                was_lost = not (lock.remaining or lock._position.leaving)
                await wait_untracked([task], timeout=_CHECK_SECONDS)
            if was_lost:
                # Work can swallow a cancellation, as wait_for does before Python 3.12.
                task.cancel()
        except asyncio.CancelledError as error:
            interruption = error
            lock._stop()
            cancel()
    unsubscribe()
    sentinel.cancel()

    # A cancellation breaks the joins of the work, and a leader that has failed must not continue beside its successor.
    _stop_leftovers(lock, patience, keeps_all=is_cancelled or task.cancelled() or (patience < math.inf and bool(task.exception())))
    if interruption:
        raise interruption
    return task


def _stop_leftovers(lock: AsyncLock, patience: float, keeps_all: bool) -> None:
    """Lets the remaining tasks of ended work finish under the lock. They are cancelled at a loss, or once after the patience."""
    scope = lock._scope
    if not keeps_all:
        scope.package = ""
        scope.tasks.clear()

    async def supervise() -> None:
        deadline = now() + patience
        while tasks := [task for task in scope.find_tasks() if task is not asyncio.current_task()]:
            if not (lock.remaining or lock._position.leaving) or now() >= deadline:
                deadline = math.inf
                for task in tasks:
                    task.cancel()
            await wait_untracked(tasks, timeout=_CHECK_SECONDS)

    if scope.find_tasks():
        with background():
            supervisor = spawn(supervise())
        for task in (*scope.find_tasks(), supervisor):
            scope.keep(task)
