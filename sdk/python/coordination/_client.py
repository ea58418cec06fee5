import inspect
import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from typing import TypeVar

from ._awaited_threads import follow_threads
from ._base import BaseClient, check_no_generator
from ._cancellation import Cancellation
from ._errors import CancelledError, LockBusyError
from ._greenlets import is_in_hub
from ._lock import Lock, acquire_async
from ._pending import Pending, mark_async
from ._recipes.discovery import Instance, Service, read_service
from ._recipes.holder import LockHolder, find_holder
from ._recipes.leader import Holder, find_leader, next_leader
from ._recipes.position import Position
from ._registration import Registration

T = TypeVar("T")


class Client(BaseClient):
    """A client of a cluster for threads. All its locks, leaderships and registrations share one session and one thread. Thread-safe."""

    def with_lock(
        self, name: str, work: Callable[[Lock], T], *, ttl: float | None = None, lock_delay: float = 0, cancel: Cancellation | None = None,
        wait: float = math.inf, max_hold: float | None = None,
    ) -> T:
        """Runs work under a lock, and releases it when the work has ended. Raises a LockLostError if it was lost before that."""
        if not (lock := self.try_lock(name, wait=wait, ttl=ttl, lock_delay=lock_delay, max_hold=max_hold, cancel=cancel)):
            raise LockBusyError(f"{name} is still held after {wait} s")
        with lock, _stopping(lock, cancel):
            lock._check_can_start()
            result = _run(work, lock)
            lock._check_held()
            return result

    def lock(
        self, name: str, *, ttl: float | None = None, lock_delay: float = 0, max_hold: float | None = None,
        cancel: Cancellation | None = None,
    ) -> Lock:
        """Waits in FIFO order until the lock is acquired. It is `locks/NAME` in etcdctl.

        :param lock_delay: The time for which the lock stays unavailable if this holder is lost without releasing it.
        :param max_hold: The time after which `is_lost` is true. The lock stays held until its release. `math.inf` means to keep it.
        """
        return self._wrap(self._lock(name, ttl, lock_delay, max_hold=max_hold).wait(cancel))

    @mark_async
    def lock_async(self, name: str, *, ttl: float | None = None) -> Pending[Lock]:
        """Like `lock`, for asyncio. `AsyncClient` has all methods in this form."""
        return Pending(acquire_async(self._lock(name, ttl, 0), self._wrap))

    def try_lock(
        self, name: str, *, wait: float = 0.0, ttl: float | None = None, lock_delay: float = 0, cancel: Cancellation | None = None,
        max_hold: float | None = None,
    ) -> Lock | None:
        """Acquires the lock if it becomes available in time. Returns None if another process still holds it."""
        position = self._lock(name, ttl, lock_delay, wait, max_hold).wait(cancel)
        return self._wrap(position) if position else None

    def holder(self, name: str, *, cancel: Cancellation | None = None) -> LockHolder | None:
        """Returns the holder of a lock, or None. The lock can have another holder when the call returns."""
        return self._core.call(lambda context: find_holder(context, name)).wait(cancel)

    def run_as_leader(
        self, name: str, work: Callable[[Lock], object], *, value: str | None = None, ttl: float | None = None, priority: int = 0,
        registration: Registration | None = None, cancel: Cancellation | None = None,
    ) -> None:
        """Runs work on this thread whenever this process leads, and resigns when it has ended. The work must end when `is_lost` is true.

        Work that was signalled or has failed starts again with the next leadership. The call returns when the work returns by itself, at
        the cancellation, or when the client closes.

        :param value: What others see of the leader. The default is the id of the instance, or a unique name.
        :param registration: An instance that announces each leadership. It is a candidate only while it is registered and not draining.
        """
        with suppress(CancelledError):
            core, candidacy = self._core, self._create_candidacy(name, work, value, ttl, priority, registration)
            while not candidacy.is_over:
                with self._wrap(core.hold(candidacy.win).wait(cancel)) as leadership, _stopping(leadership, cancel):
                    try:
                        if not candidacy.is_work_done and not leadership.is_lost:
                            _run(work, leadership)
                            candidacy.report_end(leadership.is_lost)
                        if registration:
                            leadership.wait_lost()
                    except Exception as error:
                        candidacy.report_failure(error, leadership.is_lost)
                        leadership._stop()

    def campaign(self, name: str, value: str, *, ttl: float | None = None, priority: int = 0, cancel: Cancellation | None = None) -> Lock:
        """Waits until this process leads. Others see the value. The election is `elections/NAME` in etcdctl.

        :param priority: Of the waiting candidates, the one with the highest priority leads next.
        """
        return self._wrap(self._campaign(name, value, ttl, priority).wait(cancel))

    @mark_async
    def campaign_async(self, name: str, value: str, *, ttl: float | None = None) -> Pending[Lock]:
        """Like `campaign`, for asyncio."""
        return Pending(acquire_async(self._campaign(name, value, ttl, 0), self._wrap))

    def leader(self, name: str, *, cancel: Cancellation | None = None) -> Holder | None:
        """Returns the leader of an election, or None."""
        return self._core.call(lambda context: find_leader(context, name)).wait(cancel)

    def observe(self, name: str, *, cancel: Cancellation | None = None) -> Iterator[Holder | None]:
        """Yields the leader (or None), and then each change. It waits through outages, and can skip a leader that is quickly replaced."""
        known = self._core.call(lambda context: next_leader(context, name)).wait(cancel)
        while True:
            yield known
            known = self._core.call(lambda context: next_leader(context, name, known)).wait(cancel)

    def register(
        self, service: str, *, address: str, port: int = 0, id: str | None = None, ports: Mapping[str, int] | None = None,
        tags: Sequence[str] = (), metadata: Mapping[str, str] | None = None, zone: str = "", version: str = "", weight: int = 100,
        drain: float = 0.5, drain_timeout: float = 15.0,
    ) -> Registration:
        """Keeps an instance registered until the result or the client is closed. During an outage it returns, and registers later.

        :param id: The default is the host name with a random suffix.
        :param drain: The time for which a closing instance stays registered as draining, for callers without a proxy.
        :param drain_timeout: The longest wait after that for the last requests of the proxies.
        """
        instance = self._create_instance(
            service, id, drain, drain_timeout, ports, tags, metadata, address=address, port=port, zone=zone, version=version, weight=weight)
        self._core.register(instance).wait()
        return Registration(self._core.loop, instance)

    def instances(self, service: str, *, cancel: Cancellation | None = None) -> list[Instance]:
        """Reads the instances of a service that accept work, with their effective weights."""
        return self._core.call(lambda context: read_service(context, service)).wait(cancel).instances

    def discover(self, service: str, *, cancel: Cancellation | None = None) -> Service:
        """Returns the client's watched copy of a service. Only the first call for a name waits. During an outage, a new copy is empty."""
        return self._services.get(service) or self._discover(service).wait(cancel)

    def close(self) -> None:
        """Drains all instances, cancels all waits, and signals the work under all locks. A signal handler can call it.

        It then waits up to `stop_timeout` for the scopes of other threads to end. It releases only the locks without a scope that the
        caller has acquired itself, and only if no signal can have caused the close.
        """
        self._is_closed = True
        with suppress(CancelledError):
            closing = self._core.close(blocks_thread=True)
            if is_in_hub():
                closing.begin()
            else:
                closing.wait()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _wrap(self, position: Position | None) -> Lock:
        assert position is not None
        follow_threads(position.jobs)
        return Lock(self._core.loop, position)


def _run(work: Callable[[Lock], T], lock: Lock) -> T:
    result = work(lock)
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError("the work is a coroutine, which would run after the release; use AsyncClient")
    check_no_generator(result)
    if lock._position.jobs.has_tracked():
        lock._await_jobs().wait()
    return result


@contextmanager
def _stopping(lock: Lock, cancel: Cancellation | None) -> Iterator[None]:
    unsubscribe = cancel.subscribe(lock._stop) if cancel else None
    try:
        yield
    finally:
        if unsubscribe:
            unsubscribe()
