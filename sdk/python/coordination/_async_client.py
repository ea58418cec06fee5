import math
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Mapping, Sequence
from contextlib import suppress
from typing import Any, TypeVar, cast

from ._async_work import run_work
from ._base import BaseClient
from ._errors import CancelledError, LockBusyError
from ._lock import AsyncLock, acquire_async
from ._pending import Pending
from ._recipes.discovery import Instance, Service, read_service
from ._recipes.holder import LockHolder, find_holder
from ._recipes.leader import Holder, find_leader, next_leader
from ._recipes.position import Position
from ._registration import AsyncRegistration
from ._thread import Call

T = TypeVar("T")


class AsyncClient(BaseClient):
    """A client for asyncio, with the methods of `Client`. None blocks the event loop, and a cancelled wait leaves its queue."""

    async def with_lock(
        self, name: str, work: Callable[[AsyncLock], Awaitable[T]], *, ttl: float | None = None, lock_delay: float = 0,
        wait: float = math.inf, max_hold: float | None = None,
    ) -> T:
        """Runs work under a lock. A loss cancels the work, and raises a LockLostError. Closing the client lets it finish."""
        async with self.try_lock(name, wait=wait, ttl=ttl, lock_delay=lock_delay, max_hold=max_hold) as lock:
            if not lock:
                raise LockBusyError(f"{name} is still held after {wait} s")
            lock._check_can_start()
            task = await run_work(work, lock)
            if task.cancelled() or not task.exception():
                lock._check_held()
            return task.result()

    def lock(self, name: str, *, ttl: float | None = None, lock_delay: float = 0, max_hold: float | None = None) -> Pending[AsyncLock]:
        """See `Client.lock`. Use it with `async with` or `await`."""
        return Pending(self._hold(self._lock(name, ttl, lock_delay, max_hold=max_hold)))

    def try_lock(
        self, name: str, *, wait: float = 0.0, ttl: float | None = None, lock_delay: float = 0, max_hold: float | None = None,
    ) -> Pending[AsyncLock | None]:
        """See `Client.try_lock`. The body of `async with` also runs if the result is None."""
        return Pending(self._try_hold(self._lock(name, ttl, lock_delay, wait, max_hold)))

    async def holder(self, name: str) -> LockHolder | None:
        """See `Client.holder`."""
        return await self._core.call(lambda context: find_holder(context, name)).wait_async()

    async def run_as_leader(
        self, name: str, work: Callable[[AsyncLock], Awaitable[object]], *, value: str | None = None, ttl: float | None = None,
        priority: int = 0, registration: AsyncRegistration | None = None,
    ) -> None:
        """See `Client.run_as_leader`. The work must end when `is_lost` is true. Only a loss or the caller cancels it."""
        with suppress(CancelledError):
            candidacy = self._create_candidacy(name, work, value, ttl, priority, registration)
            while not candidacy.is_over:
                async with await self._hold(self._core.hold(candidacy.win)) as leadership:
                    try:
                        if not candidacy.is_work_done and not leadership.is_lost:
                            task = await run_work(work, leadership)
                            if task.cancelled():
                                raise CancelledError("the work has awaited a cancelled task")
                            task.result()
                            candidacy.report_end(leadership.is_lost)
                        if registration:
                            await leadership.wait_lost()
                    except Exception as error:
                        candidacy.report_failure(error, leadership.is_lost)
                        leadership._stop()

    def campaign(self, name: str, value: str, *, ttl: float | None = None, priority: int = 0) -> Pending[AsyncLock]:
        """See `Client.campaign`."""
        return Pending(self._hold(self._campaign(name, value, ttl, priority)))

    async def leader(self, name: str) -> Holder | None:
        """See `Client.leader`."""
        return await self._core.call(lambda context: find_leader(context, name)).wait_async()

    async def observe(self, name: str) -> AsyncIterator[Holder | None]:
        """See `Client.observe`."""
        known = await self._core.call(lambda context: next_leader(context, name)).wait_async()
        while True:
            yield known
            known = await self._core.call(lambda context: next_leader(context, name, known)).wait_async()

    def register(
        self, service: str, *, address: str, port: int = 0, id: str | None = None, ports: Mapping[str, int] | None = None,
        tags: Sequence[str] = (), metadata: Mapping[str, str] | None = None, zone: str = "", version: str = "", weight: int = 100,
        drain: float = 0.5, drain_timeout: float = 15.0,
    ) -> Pending[AsyncRegistration]:
        """See `Client.register`."""
        instance = self._create_instance(
            service, id, drain, drain_timeout, ports, tags, metadata, address=address, port=port, zone=zone, version=version, weight=weight)

        async def start() -> AsyncRegistration:
            await self._core.register(instance).wait_async()
            return AsyncRegistration(self._core.loop, instance)

        return Pending(start())

    async def instances(self, service: str) -> list[Instance]:
        """See `Client.instances`."""
        return (await self._core.call(lambda context: read_service(context, service)).wait_async()).instances

    async def discover(self, service: str) -> Service:
        """See `Client.discover`."""
        return self._services.get(service) or await self._discover(service).wait_async()

    async def close(self) -> None:
        """See `Client.close`. It waits for the scopes of other tasks."""
        self._is_closed = True
        with suppress(CancelledError):
            await self._core.close(blocks_thread=False).wait_async()

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _try_hold(self, call: Call[Position | None]) -> Coroutine[Any, Any, AsyncLock | None]:
        return acquire_async(call, lambda position: AsyncLock(self._core.loop, position) if position else None)

    def _hold(self, call: Call[Position | None]) -> Coroutine[Any, Any, AsyncLock]:
        """A wait without a limit always has a result."""
        return cast(Coroutine[Any, Any, AsyncLock], self._try_hold(call))
