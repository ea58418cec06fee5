import asyncio
import math
import threading
from collections.abc import Awaitable, Callable
from typing import Any, NamedTuple

from .._cancellation import Cancellation
from .._connection.store import is_created_at, remove
from .._errors import LockLostError, log
from .._jobs import Jobs
from .._session.leases import Ending, Lease
from .._session.messages import Acquire
from .._session.tickets import Ticket
from .._tasks import Condition, spawn, within
from .._time import now
from .context import Context
from .loss import explain_loss

_CHECK_SECONDS = 0.05

# A leader that ends at once waits this long for its description, so that the timeline names its process.
_DESCRIPTION_SECONDS = 0.25


class Owner(NamedTuple):
    """The thread, and the task on it, that runs the work of a lock."""

    thread: threading.Thread
    task: object

    @staticmethod
    def current() -> "Owner":
        return Owner(threading.current_thread(), asyncio.current_task() if asyncio._get_running_loop() else None)


class Position:
    """A key in the queue of a lock or election, with its lease. Other threads use only its cancellations and `remaining`."""

    def __init__(self, context: Context, lease: Lease, acquire: Acquire, spare_ttl: float | None) -> None:
        """:param spare_ttl: The TTL for which the next lock can reuse the lease; None if it has other keys."""
        self.context, self.lease = context, lease
        self.ticket = Ticket(acquire["key"], lease.ttl, acquire)
        self.changed = Condition()
        #: Says why it may no longer be in the queue.
        self.loss: LockLostError | None = None
        #: Says that it has exceeded its maximum hold time.
        self.overdue: str | None = None
        #: They end with the hold.
        self.timers: list[asyncio.TimerHandle] = []
        self.lost = Cancellation()
        #: Cancelled when the work must stop.
        self.stopped = Cancellation()
        self.is_handover_requested = False
        #: Whether its release is certain: it has a scope, or `release` was called.
        self.is_scoped = False
        self.jobs = Jobs()
        self.owner: Owner | None = None
        #: It ends with `leaving`, which begins after the jobs.
        self.releasing: asyncio.Task[None] | None = None
        #: The delay marker that this holder has written.
        self.marker: str | None = None
        #: The key and value that describe its process. A candidate has a second key for that.
        self.described = (acquire["key"], acquire["value"])
        #: The write of a candidate's description.
        self.description: asyncio.Task[Any] | None = None
        self.before_release: list[Awaitable[object]] = []
        self.on_end: Callable[[], None] = lambda: None
        self.leaving: asyncio.Task[None] | None = None
        self._queue, self._spare_ttl = acquire["queue"], spare_ttl
        self._has_warned = False
        self._explaining: asyncio.Task[None] | None = None
        self.ticket.on_change = lease.on_end = self.check

    def has_ended(self) -> bool:
        return self.loss is not None or self.leaving is not None

    def remaining(self) -> float:
        """Reads the clock, so it is also right directly after a pause of the process."""
        ticket, time = self.ticket, now()
        confirmed = ticket.confirmed_at + ticket.ttl - time if ticket.stage == "holding" else math.inf
        return 0.0 if self.has_ended() or ticket.end not in (None, "busy") else max(0.0, min(self.lease.remaining(time), confirmed))

    def check(self) -> None:
        if not self.remaining():
            if self.ticket.stage == "holding" and not (self.has_ended() or self.lease.cause):
                self.lease.ending = self.lease.ending or Ending("expired")
            cause = self.ticket.failure.message if self.ticket.failure else "no response in time"
            problem = "was removed" if self.ticket.end == "lost" else f"was not confirmed: {cause}"
            self.lose(self.lease.cause or f"the key {self.ticket.key} {problem}")
        self.changed.notify()

    def stop(self) -> None:
        """Signals the work. The key stays."""
        self.stopped.cancel()
        self.changed.notify()

    def lose(self, reason: str) -> None:
        """Stops the renewals. The key stays until it expires or its owner leaves, because work may still run."""
        if not self.has_ended():
            self.loss = LockLostError(reason)
            if self.jobs.state != "waiting":
                self._explaining = spawn(explain_loss(self.context, self.ticket, self.lease, self.loss))
            self.context.session.change().drop(self.lease)
            self.context.session.change().tickets.forget(self.ticket)
            self.stop()
            self.lost.cancel()
            if not self.is_scoped:
                self.on_end()

    async def await_jobs(self, find: Callable[[], object]) -> None:
        """Waits until no job is found, without a time limit. The code that awaits a job can track the next one, so it checks twice."""
        began = now()
        while find():
            while find():
                if now() - began >= self.context.settings.stop_timeout and not self._has_warned:
                    self._has_warned, names = True, sorted({job.name for job in self.jobs.find_running()})
                    log.warning("The release of %s waits for %s.", self.ticket.key, ", ".join(names))
                await asyncio.sleep(min((now() - began) / 4, _CHECK_SECONDS))
            await asyncio.sleep(_CHECK_SECONDS / 10)

    def release(self) -> "asyncio.Task[None]":
        """Signals the work, and deletes the key when the jobs have ended."""
        if not self.releasing:
            self.is_scoped, self.owner = True, None
            self.stop()
            self.releasing = spawn(self._release())
        return self.releasing

    def leave(self) -> "asyncio.Future[None]":
        """Deletes the key. It never fails, and cannot be cancelled."""
        if not self.leaving:
            self.check()
            self.leaving = spawn(self._leave())
            self.stop()
        return asyncio.shield(self.leaving)

    async def _release(self) -> None:
        await self.await_jobs(self.jobs.find_running)
        self.jobs.state = "released"
        await self.await_jobs(self.jobs.find_running)
        await self.leave()

    async def _leave(self) -> None:
        context, ticket, is_in_time = self.context, self.ticket, True
        for timer in self.timers:
            timer.cancel()
        for step in self.before_release:
            await step
        if self.description and ticket.stage == "holding":
            await within(_DESCRIPTION_SECONDS, self.description)
        # A lost holder leaves its marker, so the lock delay applies. An abnormal ending leaves the key to the revocation.
        if self.marker and not self.loss:
            keys = [self.marker] if self.lease.ending else [ticket.key, self.marker]
            deletion = context.store.commit([is_created_at(ticket.key, ticket.token)], *map(remove, keys))
            is_in_time = await within(context.patience, spawn(deletion))
        elif not self.lease.ending and context.session.change().tickets.try_release(ticket):
            is_in_time = await self.changed.until(lambda: ticket.end, context.patience)
        context.session.change().tickets.forget(ticket)
        if self._spare_ttl and not self.loss and not ticket.may_arrive_late and ticket.end in ("released", "busy"):
            context.leases.add_spare(self.lease, self._spare_ttl, self._queue)
        else:
            await within(context.patience if is_in_time else 0, context.leases.revoke(self.lease))
        if self._explaining:
            await within(math.inf, self._explaining)
        self.on_end()
