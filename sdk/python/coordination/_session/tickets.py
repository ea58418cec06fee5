import math
from collections.abc import Callable, Iterator
from itertools import islice
from typing import Literal, TypeVar

from .leases import Lease, get_patience
from .messages import Acquire, Event, Kind, Operation, Status

_OPERATIONS_MAX = 128

# A request ends after this many characters of keys and values. It then stays below the member's limit of 512 KiB.
_TEXT_MAX = 32 * 1024

# A member stops reading at 2,048 running steps, and renewals must still get through.
_UNANSWERED_MAX = 1024
_CONFIRMATIONS_MAX = 256

# The fallback runs few calls at a time, so a long queue would look like a frozen member.
_FALLBACK_UNANSWERED_MAX = 16

T = TypeVar("T")
End = Literal["busy", "lost", "unconfirmed", "released", "refused", "forgotten", "answered"]
_ENDS: dict[int, End] = {Kind.BUSY: "busy", Kind.LOST: "lost", Kind.RELEASED: "released"}


class Ticket:
    """One position in a queue, from its entry to its release; or one attempt of a call; or, without either, the observation of a key."""

    def __init__(self, key: str, ttl: float, acquire: Acquire | None = None, call: Operation | None = None) -> None:
        self.key, self.ttl, self.acquire, self.call = key, ttl, acquire, call
        self.result: Event | None = None
        self.stage: Literal["entering", "waiting", "holding", "releasing", "ended"] = "entering"
        self.end: End | None = None
        self.failure: Status | None = None
        self.token = 0
        self.is_delayed = False
        #: The mod revision of an observed key; 0 if it does not exist.
        self.revision: int | None = None
        #: Whether an attempt without a known outcome can still create the key. Only a revocation of the lease then leaves the queue.
        self.may_arrive_late = False
        #: The number of its operation on the current link, and of the acquisition that its release ends; 0 for none.
        self.number = self.released_number = 0
        #: The time since which the current link owes it a response.
        self.asked_at = math.inf
        self.confirmed_at = 0.0
        self.late_links = 0
        self.on_change: Callable[[], None] | None = None


class Tickets:
    """The part of the session machine that numbers operations, repeats them on each new link, and ends unconfirmed holds.

    Dictionaries without values serve as ordered sets.
    """

    def __init__(self, attempt_timeout: float) -> None:
        self.open: dict[Ticket, None] = {}
        #: The owner takes these.
        self.changed: list[Ticket] = []
        self._attempt_timeout = attempt_timeout
        self._unsent: dict[Ticket, None] = {}
        self._sent: dict[int, Ticket] = {}
        self._unanswered: dict[Ticket, None] = {}
        self._failed: dict[Ticket, None] = {}
        self._unsent_renewals: dict[Lease, None] = {}
        self._sent_renewals: dict[int, Lease] = {}
        self._forgotten: dict[int, None] = {}

        # The due and the sent ones of locks, and those of observations, which must not delay them from a partition without a majority.
        self._confirmations: list[tuple[dict[Ticket, None], dict[Ticket, None]]] = [({}, {}), ({}, {})]
        self._last_number = 0

    def begin(self, ticket: Ticket) -> None:
        self.open[ticket] = self._unsent[ticket] = None

    def try_release(self, ticket: Ticket) -> bool:
        """Begins to delete the key. Returns False if the owner must revoke the lease instead."""
        if ticket.end or not ticket.token or ticket.may_arrive_late:
            return False
        ticket.stage, ticket.released_number, ticket.asked_at = "releasing", ticket.number, math.inf
        self._detach(ticket)
        self._unsent[ticket] = None
        return True

    def forget(self, ticket: Ticket, end: End = "forgotten") -> None:
        """Ends a ticket without deleting its key."""
        if not ticket.end:
            if ticket.number:
                self._forgotten[ticket.number] = None
            self._end(ticket, end)

    def refuse(self, ticket: Ticket, failure: Status) -> None:
        ticket.failure = failure
        self._end(ticket, "unconfirmed" if ticket.stage == "holding" else "refused")

    def beat(self, leases: list[Lease], now: float) -> None:
        """Renews leases ahead of all other operations, and confirms their keys."""
        ids = {lease.id for lease in leases}
        self._unsent_renewals.update(dict.fromkeys(leases))
        for ticket in self.open:
            if ticket.acquire and ticket.acquire["lease_id"] in ids and ticket.confirmed_at < now:
                self._confirm(ticket)

    def disconnect(self, was_late: bool) -> None:
        """Called when the link has ended. Its member may still run the operations that it has received."""
        for ticket in list(self.open):
            ticket.may_arrive_late |= ticket.number != 0 and ticket.token == 0
            ticket.late_links += was_late and ticket.asked_at != math.inf
            ticket.released_number, ticket.asked_at = 0, math.inf
            self._detach(ticket)
            self._unsent[ticket] = None
            if ticket.call:
                self._end(ticket, "forgotten")
        self._forgotten, self._unsent_renewals, self._sent_renewals = {}, {}, {}

    def take_operations(self, now: float, is_fallback: bool) -> list[Operation]:
        operations: list[Operation] = []

        def take(queue: dict[T, None], room: int = _OPERATIONS_MAX) -> Iterator[tuple[T, int]]:
            for item in list(islice(queue, max(0, min(room, _OPERATIONS_MAX - len(operations))))):
                del queue[item]
                self._last_number += 1
                yield item, self._last_number

        for lease, number in take(self._unsent_renewals):
            self._sent_renewals[number] = lease
            operations.append({"number": number, "renew": {"lease_id": lease.id}})
        for due, sent in self._confirmations:
            for ticket, number in take(due, _CONFIRMATIONS_MAX - len(sent)):
                sent[ticket], ticket.asked_at = None, now
                operations.append({"number": number, "confirm": {"operation": ticket.number}})
        for acquisition, number in take(self._forgotten):
            operations.append({"number": number, "release": {"acquisition": acquisition}})
        text_length = 0
        for ticket, number in take(self._unsent, (_FALLBACK_UNANSWERED_MAX if is_fallback else _UNANSWERED_MAX) - len(self._unanswered)):
            ticket.may_arrive_late |= is_fallback
            operations.append(self._send(ticket, number, now))
            text_length += len(ticket.key) + len(ticket.acquire.get("value", "") if ticket.acquire else "")
            if text_length > _TEXT_MAX:
                break
        return operations

    def receive(self, event: Event, now: float) -> Lease | None:
        """Handles an event. Returns the lease if it is the result of a renewal."""
        ticket = self._sent.get(event.number)
        if ticket and not self._expire(ticket, now):
            ticket.token = event.fencing_token or ticket.token
            if ticket.call:
                ticket.result = event
                self._end(ticket, "answered")
            elif event.failure:
                self._fail(ticket, event.failure)
            else:
                self._advance(ticket, event, now)
        return self._sent_renewals.pop(event.number, None)

    def tick(self, now: float) -> bool:
        """Ends and confirms tickets by their age, and retries failed ones. Returns whether the link is late."""
        is_late = False
        for ticket in list(self.open):
            if now - ticket.confirmed_at > ticket.ttl / 3 + 0.25 and not self._expire(ticket, now):
                self._confirm(ticket)
            if (ticket.acquire or ticket.call) and ticket.asked_at < now:
                ttl = ticket.ttl if ticket.stage == "holding" else math.inf
                is_late |= now - ticket.asked_at > get_patience(ttl, self._attempt_timeout, ticket.late_links)
        self._unsent.update(self._failed)
        self._failed.clear()
        return is_late

    def _expire(self, ticket: Ticket, now: float) -> bool:
        if ticket.stage == "holding" and now - ticket.confirmed_at > ticket.ttl:
            self.forget(ticket, "unconfirmed")
        return ticket.stage == "ended"

    def _confirm(self, ticket: Ticket) -> None:
        due, sent = self._confirmations[ticket.acquire is None]
        if ticket.number and ticket not in sent and ticket not in self._unanswered:
            due[ticket] = None

    def _send(self, ticket: Ticket, number: int, now: float) -> Operation:
        ticket.number, ticket.asked_at = number, min(ticket.asked_at, now)
        self._sent[number], self._unanswered[ticket] = ticket, None
        if ticket.call:
            ticket.call["number"] = number
            return ticket.call
        if ticket.acquire is None:
            return {"number": number, "observe": {"key": ticket.key}}
        if ticket.stage == "releasing":
            return {"number": number, "release": {"acquisition": ticket.released_number, "key": ticket.key, "fencing_token": ticket.token}}
        acquire = ticket.acquire.copy()
        acquire["fencing_token"], acquire["is_granted"] = ticket.token, ticket.stage == "holding"
        return {"number": number, "acquire": acquire}

    def _advance(self, ticket: Ticket, event: Event, now: float) -> None:
        # Like a renewal, the confirmation of a hold counts from its request.
        ticket.confirmed_at = min(ticket.asked_at, now) if ticket.stage == "holding" else now
        pending = self._confirmations[ticket.acquire is None][1] if event.kind == Kind.CONFIRMED else self._unanswered
        if ticket in pending:
            del pending[ticket]
            ticket.asked_at, ticket.late_links = math.inf, 0
        if event.kind in _ENDS:
            self._end(ticket, _ENDS[event.kind])
        elif event.kind == Kind.CHANGED:
            ticket.revision = event.revision
            self.changed.append(ticket)
        elif event.kind != Kind.CONFIRMED and ticket.stage != "holding":
            ticket.stage = "holding" if event.kind == Kind.GRANTED else "waiting"
            ticket.is_delayed = event.is_delayed
            self.changed.append(ticket)

    def _fail(self, ticket: Ticket, failure: Status) -> None:
        """A limit on requests does not end a hold or an observation."""
        if failure.is_denied or (failure.is_refusal and ticket.acquire and ticket.stage != "holding"):
            self.refuse(ticket, failure)
        else:
            ticket.failure = failure
            ticket.may_arrive_late |= ticket.token == 0
            self._detach(ticket)
            self._failed[ticket] = None

    def _end(self, ticket: Ticket, end: End) -> None:
        ticket.end, ticket.stage = end, "ended"
        self._detach(ticket)
        self.open.pop(ticket, None)
        self.changed.append(ticket)

    def _detach(self, ticket: Ticket) -> None:
        for tickets in (self._unsent, self._unanswered, self._failed, *self._confirmations[ticket.acquire is None]):
            tickets.pop(ticket, None)
        self._sent.pop(ticket.number, None)
        ticket.number = 0
