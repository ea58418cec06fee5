"""Runs the function of `with_lock` or `run_as_leader` as a task."""

import asyncio
import inspect
import sys
import threading
from collections.abc import Awaitable, Callable
from contextlib import nullcontext
from typing import Any, TypeVar

from ._base import check_no_generator
from ._lock import AsyncLock
from ._recipes.position import Owner

T = TypeVar("T")

_CHECK_SECONDS = 0.5


async def run_work(work: Callable[[AsyncLock], Awaitable[T]], lock: AsyncLock) -> "asyncio.Future[T]":
    """Cancels work at a loss or with the caller, and waits for its end. While the lock is held, its cleanup is not interrupted.

    Any other stop only signals it. A cancellation would leave behind what the work shields, and the release would overtake that.
    """
    started: Any = work(lock)
    check_no_generator(started)

    # When asyncio.run ends, it cancels every task, including the work. This task reveals that.
    shutdown: asyncio.Future[None] = asyncio.Future()
    sentinel = asyncio.create_task(asyncio.wait_for(shutdown, None))

    # A plain function has already done its work, which must not count as a failure.
    task: asyncio.Future[T] = asyncio.ensure_future(started if inspect.isawaitable(started) else asyncio.sleep(0, started))
    lock._position.owner = Owner(threading.current_thread(), task)
    is_cancelled, interruption = False, None
    anyio: Any = sys.modules.get("anyio")

    def cancel() -> None:
        nonlocal is_cancelled
        is_cancelled = is_cancelled or shutdown.cancelled() or task.cancel()

    unsubscribe = lock._subscribe(lock._position.lost, cancel)
    while not task.done():
        try:
            # AnyIO would repeat its cancellation in every turn of the loop.
            with anyio.CancelScope(shield=True) if interruption and anyio else nullcontext():
                was_lost = not (lock.remaining or lock._position.leaving)
                await asyncio.wait([task], timeout=_CHECK_SECONDS)
            if was_lost:
                # Work can swallow a cancellation, as wait_for does before Python 3.12.
                task.cancel()
        except asyncio.CancelledError as error:
            interruption = error
            lock._stop()
            cancel()
    unsubscribe()
    sentinel.cancel()
    if interruption:
        raise interruption
    if task.cancelled() or task.exception():
        lock._position.jobs.abandon()
    else:
        await lock._await_jobs().wait_async()
    return task
