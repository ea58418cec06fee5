import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from .leases import Lease, Renewals
from .messages import UNAVAILABLE, Operation, Response, Status
from .tickets import Ticket, Tickets

TICKS_PER_SECOND = 20

_TICKS_PER_TICKET_CHECK = 5
_ATTEMPTS_MAX = 8
_IDLE_TICKS = 30 * TICKS_PER_SECOND

# A link that fails earlier counts as a failed attempt.
_STABLE_TICKS = TICKS_PER_SECOND

# The time between two attempts to replace the fallback, for example after an upgrade of the members.
_UPGRADE_TICKS = 60 * TICKS_PER_SECOND

# A frozen member delays a waiter's turn, but only the rare removal of a holder.
_WAITER_PING_TICKS = TICKS_PER_SECOND
_HOLDER_PING_TICKS = 6 * TICKS_PER_SECOND

_SILENT = Status(UNAVAILABLE, "no response in time")


@dataclass(eq=False)
class Link:
    """One connection, from the attempt to open it."""

    address: str
    #: Whether it uses HTTP calls, because the member or a balancer has refused the WebSocket.
    is_fallback: bool
    #: Whether it would only replace a fallback that works.
    is_optional: bool
    #: Empty to sign in with the password.
    token: str
    #: Timeouts count ticks, so a paused process does not look like a frozen member.
    ticks: int = 0


class Machine:
    """The session of a client, as a pure state machine without a timer or a connection; see docs/reference/sessions.md.

    It follows SessionMachine.cs, and replays the same scenarios. A late link stays open until another member has responded, because a
    slow cluster looks like a frozen member.
    """

    def __init__(
        self, rank: Callable[[], list[str]], attempt_timeout: float, now: Callable[[], float], random: Callable[[], float],
    ) -> None:
        self.effects: list[tuple[Literal["open", "close"], Link, Status | None]] = []
        self.renewals, self.tickets = Renewals(attempt_timeout), Tickets(attempt_timeout)
        self.link: Link | None = None
        self.token = ""
        self._rank, self._attempt_timeout, self._now, self._random = rank, attempt_timeout, now, random
        self._attempts: list[Link] = []
        self._tried: set[str] = set()
        self._avoided: str | None = None
        self._next_attempt_at = self._rejected_until = -math.inf
        self._rejection: tuple[Status, float] | None = None
        self._rounds = self._declines = self._ticks = self._idle_ticks = self._silent_ticks = 0
        self._ping_ticks: int | None = None
        self._has_failed = self._is_ping_due = self._are_tickets_late = False

    @property
    def is_at_rest(self) -> bool:
        return self._is_idle and not self.link and not self._attempts

    @property
    def _is_idle(self) -> bool:
        return not self.renewals.leases and not self.tickets.open

    @property
    def _is_working(self) -> bool:
        is_ping_late = (self._ping_ticks or 0) > self._attempt_timeout * TICKS_PER_SECOND / 3
        return self.link is not None and not (self.renewals.is_late or self._are_tickets_late or is_ping_late)

    def keep(self, lease: Lease) -> None:
        # The grant shows that the password works again.
        self._rejection, self._rejected_until = None, -math.inf
        self.renewals.add(lease)
        self._fail_over()

    def drop(self, lease: Lease) -> None:
        self.renewals.leases.discard(lease)

    def begin(self, ticket: Ticket) -> None:
        self.tickets.begin(ticket)
        if self._rejection and self._now() < self._rejected_until:
            self.tickets.refuse(ticket, self._rejection[0])
        self._fail_over()

    def take_request(self) -> list[Operation] | None:
        """Returns the next message for the link. One without operations is a ping."""
        if self._is_ping_due:
            self._is_ping_due = False
            return []
        return (self.tickets.take_operations(self._now(), self.link.is_fallback) or None) if self.link else None

    def receive(self, link: Link, response: Response) -> None:
        """Handles a message. The first one of an attempt makes it the link."""
        if link is not self.link and link not in self._attempts:
            return

        # An open link cannot send a new token.
        rejections = (one.failure for one in response.events if one.failure and one.failure.is_token_rejected and not link.is_fallback)
        if failure := response.end or next(rejections, None):
            self._fail(link, failure)
            return
        if link is not self.link:
            self._adopt(link)
        now = self._now()
        self.token, self._silent_ticks, self._ping_ticks = response.token or self.token, 0, None
        for event in response.events:
            if lease := self.tickets.receive(event, now):
                self.renewals.receive(lease, event, now)

    def tick(self) -> None:
        self._ticks += 1
        self._idle_ticks = self._idle_ticks + 1 if self._is_idle else 0
        for attempt in list(self._attempts):
            attempt.ticks += 1
            if attempt.ticks > self._attempt_timeout * TICKS_PER_SECOND:
                self._fail(attempt, _SILENT)
        if self._ticks % _TICKS_PER_TICKET_CHECK == 0:
            self._are_tickets_late = self.tickets.tick(self._now())
            self._ping()
        self._beat()
        if self._idle_ticks > _IDLE_TICKS:
            self._close_all()
        elif self.link and self._is_working:
            self._settle(self.link)
        self._fail_over()

    def stop(self) -> None:
        self.renewals.leases.clear()
        for ticket in list(self.tickets.open):
            self.tickets.forget(ticket)
        self._close_all()

    def _beat(self) -> None:
        if due := self.renewals.take_due(self._now(), self.link is not None):
            self.tickets.beat(due, self._now())

    def _ping(self) -> None:
        if self._ping_ticks is not None:
            self._ping_ticks += _TICKS_PER_TICKET_CHECK
        elif self.link:
            self._silent_ticks += _TICKS_PER_TICKET_CHECK
            is_waiting = any(ticket.stage == "waiting" for ticket in self.tickets.open)
            if self._silent_ticks >= (_WAITER_PING_TICKS if is_waiting else _HOLDER_PING_TICKS):
                self._is_ping_due, self._ping_ticks = True, 0

    def _fail(self, link: Link, status: Status) -> None:
        # Only the response to a hello without a token decides about access.
        can_retry = status.is_denied and (link is self.link or link.token != "")
        is_optional = link.is_optional and link is not self.link
        self._declines += status.is_declined
        is_declined_by_all = status.is_declined and self._declines >= len(self._rank())
        falls_back = not (link.is_fallback or is_optional or status.is_denied) and (status.is_refusal or is_declined_by_all)
        self._close(link, None if can_retry or falls_back or is_optional else status)
        if falls_back:
            self._open(link.address, is_fallback=True)
            return
        self._avoided, self._has_failed, self._next_attempt_at = link.address, True, -math.inf
        if can_retry:
            self.token = ""
        elif status.is_denied and not is_optional:
            # Members delay all sign-ins of an address that fails often.
            pause = min(2 * self._rejection[1], 30.0) if self._rejection and status.is_password_rejected else 1.0
            self._rejection, self._rejected_until = (status, pause), self._now() + pause
            self._close_all()
            for ticket in list(self.tickets.open):
                self.tickets.refuse(ticket, status)
        self._fail_over()

    def _fail_over(self) -> None:
        """Attempts overlap, so silent members cost a part of the remaining lease time. One address can be a balancer, and gets several."""
        now, due_at = self._now(), max(self._next_attempt_at, self._rejected_until)
        if self._is_working or self._is_idle or len(self._attempts) >= _ATTEMPTS_MAX or now < due_at:
            return
        addresses = self._rank()
        patience = min([self._attempt_timeout / 3, *(lease.remaining(now) / 8 for lease in self.renewals.leases)])
        has_failed, self._has_failed = self._has_failed, False
        if self._tried.issuperset(addresses):
            self._tried.clear()
            if has_failed:
                self._next_attempt_at = now + min((1 << self._rounds) / TICKS_PER_SECOND, 0.5, patience) * (1 - self._random() / 2)
                self._rounds = min(self._rounds + 1, 4)
                return
        address = min((one for one in addresses if one not in self._tried), key=lambda one: one == self._avoided)
        self._tried.add(address)
        self._next_attempt_at = now + max(1 / TICKS_PER_SECOND, patience)
        self._open(address)

    def _settle(self, link: Link) -> None:
        for attempt in [one for one in self._attempts if not one.is_optional]:
            self._close(attempt)
        link.ticks += 1
        if link.ticks >= _STABLE_TICKS:
            self._tried.clear()
            self._avoided, self._rounds, self._declines, self._has_failed, self._next_attempt_at = link.address, 0, 0, False, -math.inf
        if link.is_fallback and link.ticks % _UPGRADE_TICKS == 0:
            self._open(link.address, is_optional=True)

    def _adopt(self, link: Link) -> None:
        self._attempts.remove(link)
        if self.link:
            self._close(self.link, None if self._is_working else _SILENT)
        self._close_all()
        self.link, link.ticks, self._rejection = link, 0, None
        self.renewals.restart(was_late=False)
        self._beat()

    def _open(self, address: str, is_fallback: bool = False, is_optional: bool = False) -> None:
        self._attempts.append(Link(address, is_fallback, is_optional, self.token))
        self.effects.append(("open", self._attempts[-1], None))

    def _close(self, link: Link, failure: Status | None = None) -> None:
        self.effects.append(("close", link, failure))
        if link is not self.link:
            self._attempts.remove(link)
            return
        was_late = not self._is_working
        self.link, self._are_tickets_late, self._is_ping_due, self._ping_ticks = None, False, False, None
        self.tickets.disconnect(was_late)
        self.renewals.restart(was_late)

    def _close_all(self) -> None:
        for link in [*self._attempts, self.link]:
            if link:
                self._close(link)
