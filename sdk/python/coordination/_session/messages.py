"""The messages of lock_streams.proto that this client uses, and the meaning of their statuses."""

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol, TypedDict

from .._errors import RefusedError

UNIMPLEMENTED = 12
UNAVAILABLE = 14

# The gRPC codes that a repetition does not change, with their HTTP statuses.
_REFUSALS = {3: 400, 5: 404, 6: 409, 7: 403, 8: 429, 9: 400, 11: 400, 12: 405, 16: 401}


class Kind(enum.IntEnum):
    FAILED, QUEUED, GRANTED, BUSY, LOST, RELEASED, RENEWED, REGISTERED, CHANGED, CONFIRMED = range(10)


@dataclass(frozen=True)
class Status:
    code: int
    message: str

    @staticmethod
    def of(refusal: RefusedError) -> "Status":
        return Status(next((code for code, status in _REFUSALS.items() if status == refusal.status), 3), str(refusal))

    @property
    def is_token_rejected(self) -> bool:
        return self.message.removeprefix("etcdserver: ") in ("invalid auth token", "revision of auth store is old", "user name is empty")

    @property
    def is_password_rejected(self) -> bool:
        return self.message.startswith("etcdserver: authentication failed")

    @property
    def is_denied(self) -> bool:
        return self.code in (7, 16) or self.is_token_rejected or self.is_password_rejected

    @property
    def is_declined(self) -> bool:
        """Whether the member lacks the memory or the disk. Another one may serve the request."""
        return self.message == "etcdserver: too many requests" or self.message.endswith("; use another member")

    @property
    def is_refusal(self) -> bool:
        is_local = self.message.startswith(("etcdserver: no leader", "etcdserver: not leader", "coordination: this member is a witness"))
        return self.code in _REFUSALS and not self.is_declined and not is_local

    def to_error(self) -> RefusedError:
        return RefusedError(401 if self.is_denied and self.code != 7 else _REFUSALS.get(self.code, 400), self.message)


class Acquire(TypedDict, total=False):
    key: str
    value: str
    lease_id: int
    queue: str
    permits: int
    delay_marker: str
    is_try: bool
    fencing_token: int
    is_granted: bool


class Release(TypedDict, total=False):
    acquisition: int
    key: str
    fencing_token: int


class Operation(TypedDict, total=False):
    number: int
    acquire: Acquire
    release: Release
    renew: dict[str, int]
    grant: dict[str, int]
    revoke: dict[str, int | str]
    observe: dict[str, str]
    confirm: dict[str, int]


@dataclass
class Event:
    number: int
    kind: int
    fencing_token: int = 0
    is_delayed: bool = False
    failure: Status | None = None
    revision: int = 0
    ttl: float = 0
    cluster_id: int = 0
    lease_id: int = 0
    raft_term: int = 0


@dataclass
class Response:
    events: Sequence[Event] = ()
    token: str = ""
    members: Mapping[str, Sequence[str]] | None = None
    end: Status | None = None
    grants_leases: bool = False


class Carrier(Protocol):
    """Moves the messages of one link. It reports a failure as a response with `end`, and never calls back synchronously."""

    def send(self, operations: list[Operation]) -> None:
        ...

    def close(self) -> None:
        ...
