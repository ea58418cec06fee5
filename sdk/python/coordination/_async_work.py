"""Runs the function of `with_lock` or `run_as_leader` as a task."""

import asyncio
import inspect
import sys
from collections.abc import Awaitable, Callable
from contextlib import nullcontext
from typing import Any, TypeVar

from ._base import check_no_generator
from ._cancellation import Cancellation
from ._jobs import background
from ._lock import AsyncLock

T = TypeVar("T")

_CHECK_SECONDS = 0.5


async def run_work(work: Callable[[AsyncLock], Awaitable[T]], lock: AsyncLock, signal: Cancellation) -> "asyncio.Future[T]":
    """Cancels work at a signal or with the caller, and waits for its end. While the lock is held, its cleanup is not interrupted."""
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
                await asyncio.wait([task], timeout=_CHECK_SECONDS)
            if was_lost:
                # Work can swallow a cancellation, as wait_for does before Python 3.12.
                task.cancel()
        except asyncio.CancelledError as error:
            interruption = error
            # Shielded work can finish before it is signalled.
            lock._stop(0 if signal is lock._position.stopped else lock._position.context.settings.stop_timeout)
            cancel()
    unsubscribe()
    sentinel.cancel()
    if interruption:
        raise interruption
    return task
