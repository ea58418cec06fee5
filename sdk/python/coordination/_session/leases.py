import math
import traceback
from collections.abc import Callable
from typing import Literal, NamedTuple

from .messages import Event

# The part of the TTL that the client relies on. The rest allows for clocks that run at different rates.
_TRUSTED_SHARE = 0.9

# More than any store writes. A restore skips a million revisions per second.
_REVISIONS_PER_SECOND_MAX = 500_000

# Members keep no more of an error.
_DETAIL_LENGTH_MAX = 200


def get_patience(ttl: float, attempt_timeout: float, late_links: int) -> float:
    """Returns the time for a response. A request that was late on other links gets more, because the cluster is probably slow."""
    return min(ttl / 6, attempt_timeout) if late_links == 0 else attempt_timeout * (1 << min(late_links - 1, 3))


class Ending(NamedTuple):
    """Why a lease is revoked, for the timelines of its keys. Members of release 0.3 ignore it."""

    reason: Literal["failed", "crashed", "expired"]
    detail: str = ""

    @staticmethod
    def of_failure(error: Exception) -> "Ending":
        text = "".join(traceback.format_exception_only(type(error), error)).strip()[:_DETAIL_LENGTH_MAX]
        return Ending("failed", text.encode(errors="replace").decode())


class Lease:
    """A lease with its deadline, which counts from the sending of the last successful request. An ended lease stays ended."""

    def __init__(self, id: int, ttl: float, sent_at: float) -> None:
        self.id, self.ttl = id, ttl
        #: The reason for its end.
        self.cause: str | None = None
        #: Set if its end is no ordinary release.
        self.ending: Ending | None = None
        self.valid_until = sent_at + ttl * _TRUSTED_SHARE
        self.due_at = sent_at + ttl / 3
        self.sent_at: float | None = None
        self.late_at = math.inf
        self.late_links = 0
        #: Whether it has had keys that were deleted. A restore can bring those back, and so ends the lease.
        self.is_reused = False
        self.on_end: Callable[[], None] | None = None
        self._cluster_id = self._term = self._revision = 0

    def remaining(self, now: float) -> float:
        """Any thread can call this."""
        remaining = self.valid_until - now
        if remaining <= 0 and not self.cause:
            self.ending = self.ending or Ending("expired")
            self.cause = "no member confirmed a renewal of the session in time"
        return 0.0 if self.cause else remaining

    def update_store(self, event: Event) -> bool:
        """Returns whether the store was restored since the last renewal. A lower revision means nothing, because members can lag."""
        if not event.revision:
            return False
        # Joining a partition also skips revisions, but keeps the term.
        is_same_term = event.raft_term == self._term != 0
        is_leap = not is_same_term and event.revision - self._revision > self.ttl * _REVISIONS_PER_SECOND_MAX
        is_restored = self._revision > 0 and (event.cluster_id != self._cluster_id or is_leap)
        self._cluster_id, self._term, self._revision = event.cluster_id, event.raft_term, max(self._revision, event.revision)
        return is_restored


class Renewals:
    """The part of the session machine that decides which renewals are due or late, and which leases have ended."""

    def __init__(self, attempt_timeout: float) -> None:
        self.leases: set[Lease] = set()
        #: The owner takes these.
        self.ended: list[Lease] = []
        self.is_late = False
        self._attempt_timeout = attempt_timeout
        self._next_at = math.inf

    def add(self, lease: Lease) -> None:
        self.leases.add(lease)
        self._next_at = min(self._next_at, lease.due_at)

    def restart(self, was_late: bool) -> None:
        """Called when the link has changed. Renewals without a result are due immediately."""
        for lease in self.leases:
            if lease.late_at != math.inf:
                lease.late_links += was_late
                lease.due_at, lease.sent_at, lease.late_at = -math.inf, None, math.inf
        self._next_at, self.is_late = -math.inf, False

    def take_due(self, now: float, is_connected: bool) -> list[Lease]:
        """Returns the leases to renew, including those that are due soon, because batches cost less."""
        if now < self._next_at:
            return []
        live = [lease for lease in list(self.leases) if self._check(lease, now)]
        idle = [lease for lease in live if is_connected and lease.sent_at is None]
        due = [lease for lease in idle if lease.due_at <= now + lease.ttl / 12] if any(lease.due_at <= now for lease in idle) else []
        for lease in due:
            lease.sent_at, lease.due_at = now, now + lease.ttl / 3
            lease.late_at = min(lease.late_at, now + get_patience(lease.ttl, self._attempt_timeout, lease.late_links))
        self.is_late = any(lease.late_at <= now for lease in live)
        self._next_at = min((min(lease.due_at, lease.late_at, lease.valid_until) for lease in live), default=math.inf)
        return due

    def receive(self, lease: Lease, event: Event, now: float) -> None:
        if lease.sent_at is None or lease not in self.leases or not self._check(lease, now):
            return
        sent_at, lease.sent_at = lease.sent_at, None
        if event.failure:
            # A denial is no fault of the member.
            lease.due_at, lease.late_at = (now + 1, math.inf) if event.failure.is_denied else (now + 0.1, lease.late_at)
            self.add(lease)
        elif event.ttl <= 0:
            lease.cause = "the session has expired or was revoked"
        elif lease.update_store(event) and lease.is_reused:
            lease.cause = "the cluster was restored"
        else:
            lease.valid_until, lease.late_at, lease.late_links = sent_at + event.ttl * _TRUSTED_SHARE, math.inf, 0
        self._check(lease, now)

    def _check(self, lease: Lease, now: float) -> bool:
        if lease.remaining(now) > 0:
            return True
        self.leases.remove(lease)
        self.ended.append(lease)
        return False
