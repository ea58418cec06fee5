import asyncio
import math

from .._awaited_threads import find_holds
from .._connection.http import segment
from .._connection.store import put
from .._errors import RefusedError, UnavailableError, has_status
from .._session.messages import Acquire
from .._tasks import spawn
from .._time import TTL_MAX, backoff, check_seconds, now
from .context import Context
from .delay import await_delay, write_marker
from .holder import describe_process, supervise_hold
from .position import Position
from .succession import Succession

# The limits of the HTTP API. A member ends the whole session for an operation that is too large.
_NAME_LENGTH_MAX = 255
_VALUE_BYTES_MAX = 4096


class Acquisition:
    """One wait for a lock or, with a proposal, for a leadership. It starts again at the end of the queue when it loses its position."""

    def __init__(
        self, context: Context, name: str, proposal: str | None, ttl: float | None, wait: float = math.inf, lock_delay: float = 0,
        priority: int = 0, max_hold: float | None = None,
    ) -> None:
        self._is_lock = self._names_marker = proposal is None
        prefix, verb = ("locks/", "lock") if self._is_lock else ("elections/", "campaign")
        segment(name)
        if name.startswith(prefix):
            raise RefusedError(400, f"name: begins with {prefix}, which the client adds; leave it out")
        if not isinstance(priority, int) or abs(priority) >= 1 << 31:
            raise ValueError(f"priority is {priority!r}; give a whole number of up to 32 bits")
        if not isinstance(proposal, str | None):
            raise TypeError("the value of a candidate must be a string")
        if len(name) > _NAME_LENGTH_MAX:
            raise RefusedError(400, f"name: is longer than {_NAME_LENGTH_MAX} characters")
        if len((proposal or "").encode()) > _VALUE_BYTES_MAX:
            raise RefusedError(400, f"value: is longer than {_VALUE_BYTES_MAX} bytes")
        self._context, self._name, self._grant = context, prefix + name, f"{verb} {name}"
        self._proposal, self._priority = proposal, priority
        self._ttl = context.settings.ttl if ttl is None else check_seconds("ttl", ttl, 1, TTL_MAX)
        self._delay = check_seconds("lock_delay", lock_delay, 0, TTL_MAX)
        self._max_hold = None if max_hold is None else check_seconds("max_hold", max_hold, 0.001)
        self._deadline = now() + check_seconds("wait", wait, -math.inf)
        self._has_waited = False
        self._holds = find_holds()

    async def run(self) -> Position | None:
        """Returns None if another process still holds the lock when the time is up."""
        failures, began, session = 0, now(), self._context.session
        while True:
            position = None
            try:
                position = await self._create_position()
                is_held = await self._wait(position)
                if position.remaining():
                    if is_held:
                        supervise_hold(position, self._max_hold)
                        return position
                    await position.leave()
                    return None
                if position.ticket.end == "refused" and position.ticket.failure:
                    raise position.ticket.failure.to_error()
                if not session.is_connected and now() - began >= self._context.settings.request_timeout:
                    # The lease has expired during an outage.
                    raise session.describe_outage(position.ticket)
            except (Exception, asyncio.CancelledError) as error:
                if not self._prepare_retry(error, position):
                    leaving = position.leave() if position else None
                    if leaving and not isinstance(error, UnavailableError):
                        await leaving
                    if has_status(error, 403) and str(error).endswith("permission denied"):
                        raise RefusedError(403, f"{error}; an application needs the grant '{self._grant}'") from None
                    raise
            if position and (left := position.leave()) and session.is_connected:
                await left
            await asyncio.sleep(0 if self._has_waited and position and position.ticket.token else backoff(failures))
            failures += 1

    async def _create_position(self) -> Position:
        queue, value = f"{self._name}/", describe_process(self._holds) if self._proposal is None else self._proposal
        marker = f"{self._name}.delay" if self._names_marker else ""
        leases = self._context.leases
        lease = (leases.take_spare(self._ttl, queue) if self._is_lock else None) or await leases.grant(self._ttl)
        acquire = Acquire(
            key=f"{queue}{lease.id:x}", value=value, lease_id=lease.id, queue=queue, permits=1, delay_marker=marker,
            is_try=now() >= self._deadline)
        return Position(self._context, lease, acquire, self._ttl if self._is_lock else None)

    async def _wait(self, position: Position) -> bool:
        session, settings, ticket, changed = self._context.session, self._context.settings, position.ticket, position.changed
        if self._priority:
            await Succession(position, self._name).publish(self._priority)
        if not position.remaining():
            return False
        session.change().begin(ticket)
        if not await changed.until(lambda: ticket.stage != "entering", settings.request_timeout + settings.attempt_timeout):
            raise session.describe_outage(ticket)
        if not self._is_lock and not ticket.end:
            position.described = (f"{self._name}.holders/{position.lease.id:x}", describe_process())
            position.description = spawn(self._context.store.commit([], put(*position.described, position.lease.id)))
            spawn(changed.race(Succession(position, self._name).follow(), position.has_ended))
        self._has_waited |= ticket.stage == "waiting"
        if not await changed.until(lambda: ticket.stage != "waiting", self._deadline - now()) and not session.is_connected:
            raise session.describe_outage(ticket)
        if ticket.stage != "holding":
            return False
        is_delayed = ticket.is_delayed or (self._is_lock and not self._names_marker)
        if is_delayed and not await await_delay(position, f"{self._name}.delay", self._deadline):
            return False
        if self._delay:
            await write_marker(position, f"{self._name}.delay", self._delay)
        return True

    def _prepare_retry(self, error: BaseException, position: Position | None) -> bool:
        """Returns whether another attempt can succeed."""
        if position and position.ticket.end == "refused" and self._names_marker and has_status(error, 400, 403):
            # The marker can lack the queue's permission, or be in another partition.
            self._names_marker = False
            return True
        if isinstance(error, UnavailableError):
            return self._has_waited and now() < self._deadline

        # The lease has ended, or a restore has brought back its key.
        return position is not None and has_status(error, 404, 409)
