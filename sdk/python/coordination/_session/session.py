import asyncio
import math
import random
from collections.abc import Awaitable, Callable
from functools import partial

from .._connection.http import Http
from .._errors import CancelledError, UnavailableError
from .._tasks import Condition, spawn
from .._time import now
from .fallback import Fallback
from .machine import TICKS_PER_SECOND, Link, Machine
from .messages import Carrier, Event, Operation, Response
from .tickets import Ticket
from .websocket import WebSocket

# An observation is confirmed after each third of this time.
_OBSERVATION_TTL = 6.0


class Session:
    """Connects the session machine with its timer and its carriers."""

    def __init__(self, http: Http) -> None:
        self._http = http
        self._machine = Machine(http.endpoints.rank, http.attempt_timeout, now, random.Random().random)
        self._carriers: dict[Link, Carrier] = {}
        self._last_failure = "no member has responded in time"
        self._granting_link: Link | None = None
        self._is_scheduled = self._is_ticking = False

    @property
    def is_connected(self) -> bool:
        return self._machine.link is not None

    @property
    def grants_leases(self) -> bool:
        return self.is_connected and self._machine.link is self._granting_link

    async def call(self, call: Operation, on_late: Callable[[Awaitable[Event | None]], object] | None = None) -> Event | None:
        """Runs a call once on the current link. Returns None if another member may succeed.

        :param on_late: Receives the result if the task is cancelled after the call was sent.
        """
        ticket, changed = Ticket("", math.inf, call=call), Condition()
        ticket.on_change = changed.notify
        self.change().begin(ticket)
        try:
            return await self._finish(ticket, changed)
        except asyncio.CancelledError:
            if on_late and (ticket.number or ticket.result):
                on_late(spawn(self._finish(ticket, changed)))
            else:
                self.change().tickets.forget(ticket)
            raise

    def change(self) -> Machine:
        """Returns the machine for a change. All changes of one turn of the event loop share a message."""
        if not self._is_scheduled:
            self._is_scheduled = True
            asyncio.get_running_loop().call_soon(self._flush)
        return self._machine

    def describe_outage(self, ticket: Ticket) -> UnavailableError:
        return UnavailableError(ticket.failure.message if ticket.failure else self._last_failure)

    async def until_changed(self, key: str, revision: int) -> bool:
        """Waits until a key has another mod revision, and returns True. That of a missing key is 0."""
        ticket, changed = Ticket(key, _OBSERVATION_TTL), Condition()
        ticket.on_change = changed.notify
        self.change().begin(ticket)
        try:
            await changed.until(lambda: ticket.end or ticket.revision not in (None, revision))
            if ticket.end:
                raise ticket.failure.to_error() if ticket.failure else CancelledError("the client is closed")
            return True
        finally:
            self.change().tickets.forget(ticket)

    def close(self) -> None:
        self._machine.stop()
        self._flush()

    async def _finish(self, ticket: Ticket, changed: Condition) -> Event | None:
        if not await changed.until(lambda: ticket.end, self._http.request_timeout + self._http.attempt_timeout):
            self.change().tickets.forget(ticket)
            raise self.describe_outage(ticket)
        failure = ticket.result.failure if ticket.result else None
        if failure and failure.is_refusal:
            raise failure.to_error()
        return None if failure else ticket.result

    def _flush(self) -> None:
        machine, self._is_scheduled = self._machine, False
        effects, machine.effects = machine.effects, []
        for action, link, failure in effects:
            if action == "close":
                self._carriers.pop(link).close()
            elif link.is_fallback:
                self._carriers[link] = Fallback(self._http, link.address, partial(self._receive, link))
            else:
                self._carriers[link] = WebSocket(self._http, link, partial(self._receive, link))
            if failure:
                self._last_failure = f"{link.address} is unavailable: {failure.message}"
                self._http.leave(link.address)
        while machine.link and (request := machine.take_request()) is not None:
            self._carriers[machine.link].send(request)
        if not self._is_ticking and not machine.is_at_rest:
            self._is_ticking = True
            asyncio.get_running_loop().call_later(1 / TICKS_PER_SECOND, self._tick)
        self._notify()

    def _tick(self) -> None:
        self._is_ticking = False
        self.change().tick()

    def _receive(self, link: Link, response: Response) -> None:
        self.change().receive(link, response)
        if response.members and link is self._machine.link:
            self._http.learn_members(response.members)
            self._http.endpoints.current = link.address
            self._granting_link = link if response.grants_leases else None
        self._notify()

    def _notify(self) -> None:
        renewals, tickets = self._machine.renewals, self._machine.tickets
        callbacks = [lease.on_end for lease in renewals.ended] + [ticket.on_change for ticket in tickets.changed]
        renewals.ended, tickets.changed = [], []
        for callback in filter(None, callbacks):
            callback()
