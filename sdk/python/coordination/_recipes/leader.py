import asyncio
from dataclasses import dataclass, field

from .._connection.http import Request, segment
from .._errors import CancelledError, CoordinationError, has_status, log
from .._session.leases import Ending
from .._tasks import spawn
from .acquisition import Acquisition
from .context import Context
from .holder import name_candidate
from .position import Position
from .registration import KeptInstance

_RETRY_SECONDS = 1.0

# A leader's work is signalled this long before its lease can end.
_STOP_MARGIN_SECONDS = 1.0


@dataclass(frozen=True)
class Holder:
    """The leader of an election."""

    value: str
    fencing_token: int


async def find_leader(context: Context, name: str) -> Holder | None:
    holder = (await context.http.call(Request("GET", f"/v1/elections/{segment(name)}"))).get("holder")
    return Holder(holder["value"], int(holder["fencing_token"])) if holder else None


async def next_leader(context: Context, name: str, *known: Holder | None) -> Holder | None:
    leader = None

    async def read() -> bool:
        nonlocal leader
        leader = await find_leader(context, name)
        return leader not in known

    await context.watcher.follow([f"elections/{name}/"], read)
    return leader


@dataclass
class Candidacy:
    """The campaigns of one `run_as_leader`. The caller's thread or task runs the work between them."""

    context: Context
    name: str
    value: str | None
    ttl: float | None
    priority: int
    instance: KeptInstance | None
    is_work_done: bool = False
    _name: str = field(default_factory=name_candidate)
    _last: Position | None = None
    _has_failed: bool = False

    @property
    def is_over(self) -> bool:
        """An instance continues to serve as the leader when the work is done."""
        return self.is_work_done and not self.instance

    def report_end(self, was_signalled: bool) -> None:
        """The work can have handled the failure of a job, so that is no reason to repeat it."""
        self.is_work_done = not was_signalled

        # Work that resigns at once would otherwise be repeated without a break.
        self._has_failed = bool(self._last and self._last.releasing)
        if self.is_work_done and self._last and (failure := self._last.jobs.failure):
            log.warning("The work of the leader of %s has returned, so its failed job is not retried.", self.name, exc_info=failure)

    def report_failure(self, error: Exception, was_signalled: bool) -> None:
        if was_signalled and isinstance(error, CancelledError):
            return
        if self._last and not was_signalled:
            self._last.lease.ending = Ending.of_failure(error)
        self._has_failed = True
        log.exception("The work of the leader of %s has failed, and starts again with the next leadership.", self.name)

    async def win(self) -> Position:
        """Campaigns through outages. Fails only for a refusal before the first leadership, or when the instance is closed."""
        if last := self._last:
            # After a loss, the jobs of the last work can still run.
            await last.changed.until(lambda: last and last.leaving)
        has_warned = False
        while True:
            await asyncio.sleep(_RETRY_SECONDS if self._has_failed else 0)
            self._has_failed = False
            try:
                if position := await self._campaign():
                    self._last, position.is_scoped = position, True
                    spawn(self._supervise(position))
                    return position
            except CoordinationError as error:
                if isinstance(error, CancelledError):
                    raise
                if not last and has_status(error, 400, 401, 403):
                    # The exception of a background task appears only when the task is awaited.
                    log.error("Cannot take part in the election %s: %s", self.name, error)
                    raise
                if not has_warned:
                    log.warning("Cannot take part in the election %s; retrying: %s", self.name, error)
                has_warned = self._has_failed = True

    async def _campaign(self) -> Position | None:
        default = self.instance.id if self.instance else self._name
        acquisition = Acquisition(self.context, self.name, default if self.value is None else self.value, self.ttl, priority=self.priority)
        if not self.instance:
            return await acquisition.run()
        instance, position = self.instance, None

        async def campaign() -> bool:
            nonlocal position
            if position := await acquisition.run():
                await instance.announce(position)
            return True

        await instance.until_usable(f"elections/{self.name}")
        is_won: bool | None = False
        try:
            is_won = await instance.changed.race(campaign(), lambda: not instance.is_usable)
            return position if is_won else None
        finally:
            if position and not is_won:
                await position.leave()

    async def _supervise(self, position: Position) -> None:
        """Signals the work for a handover, for a drain and before a loss. Reports work that ignores the signal."""
        async def until_over() -> None:
            margin = min(_STOP_MARGIN_SECONDS, position.lease.ttl / 5)
            while (left := position.remaining() - margin) > 0:
                if await position.changed.until(lambda: position.stopped.is_cancelled or position.is_handover_requested, min(left, 1)):
                    return
            if position.remaining():
                position.lease.ending = position.lease.ending or Ending("expired")

        instance = self.instance
        await (instance.changed.race(until_over(), lambda: instance and not instance.is_usable) if instance else until_over())
        position.stop()
        if not await position.changed.until(lambda: position.leaving, self.context.settings.stop_timeout):
            log.error("The work of the leader of %s ignores its signal, and still runs.", self.name)
