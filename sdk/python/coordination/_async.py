import asyncio
import threading
from collections.abc import Callable
from concurrent.futures import Future

from ._cancellation import Cancellation
from ._lock import Lock


async def acquire_in_thread(acquire: Callable[[Cancellation], Lock]) -> Lock:
    """Awaits a blocking acquisition. If the task is cancelled, the wait ends, and a lock that arrives too late is released."""
    cancel = Cancellation()
    result: Future[Lock] = Future()
    result.set_running_or_notify_cancel()

    def wait() -> None:
        try:
            result.set_result(acquire(cancel))
        except Exception as failure:
            result.set_exception(failure)

    def abandon() -> None:
        cancel.cancel()
        if result.exception() is None:
            result.result().release()

    # Waits can be long, so they do not use the limited threads of the event loop.
    threading.Thread(target=wait, daemon=True).start()
    try:
        return await asyncio.wrap_future(result)
    except BaseException:
        threading.Thread(target=abandon, daemon=True).start()
        raise
