"""What holders and waiters publish about their process, in the format of HolderDocument.cs. `coordctl` and the console show it."""

import asyncio
import json
import math
import os
import re
import secrets
import socket
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timezone

from .._connection.http import segment
from .._connection.store import fields_of, is_created_at, put
from .._errors import log
from .._session.leases import Ending
from .._tasks import spawn
from .context import Context
from .position import Position

# Shorter holds cost no second write.
_DESCRIBED_AFTER_SECONDS = 1.0

_HOLDS_MAX = 8
_HOLDS_BYTES_MAX = 2048


@dataclass(frozen=True)
class LockHolder:
    """The holder of a lock at the time of a read. It describes its own process, and etcd's clients do not."""

    fencing_token: int
    host: str | None
    process: str | None
    pid: int | None
    #: By the holder's clock. It is None in the first second.
    acquired_at: datetime | None
    waiters: int


def name_candidate() -> str:
    """Returns a unique name in the form of UniqueId.cs. Containers can share a host name and a process id."""
    return f"{socket.gethostname()}-{secrets.token_hex(6)}-1"


def describe_process(holds: Sequence[tuple[str, str]] = ()) -> str:
    """:param holds: The locks that a waiter holds, which reveal deadlocks. Only the last ones fit."""
    process = {"host": socket.gethostname(), "process": os.path.basename(sys.argv[0]), "pid": os.getpid(), "since": _format_now()}
    holds = holds[-_HOLDS_MAX:]
    while len(json.dumps(holds)) > _HOLDS_BYTES_MAX:
        holds = holds[1:]
    return json.dumps({**process, "holds": dict(holds)} if holds else process)


def supervise_hold(position: Position, max_hold: float | None) -> None:
    """Publishes the time of the acquisition, by which the doctor finds stuck locks, and signals work that exceeds its maximum hold time."""
    async def describe() -> None:
        limit = {} if max_hold is None else {"maxHoldSeconds": -1 if max_hold == math.inf else max_hold}
        key, description = position.described
        value = json.dumps({**json.loads(description), "acquired": acquired, **limit})
        async with position.context.descriptions:
            if not position.has_ended():
                await position.context.store.commit([is_created_at(ticket.key, ticket.token)], put(key, value, position.lease.id))

    def exceed() -> None:
        if position.has_ended():
            return
        position.overdue = f"{ticket.key} has exceeded its max_hold of {max_hold} s; it stays held until its work ends"
        position.lease.ending = position.lease.ending or Ending("failed", "it exceeded its maximum hold time")
        log.warning("%s.", position.overdue)
        position.stop()

    loop, ticket, acquired = asyncio.get_running_loop(), position.ticket, _format_now()
    position.timers.append(loop.call_later(_DESCRIBED_AFTER_SECONDS, lambda: spawn(describe())))
    if max_hold and max_hold != math.inf:
        position.timers.append(loop.call_later(max_hold, exceed))


async def find_holder(context: Context, name: str) -> LockHolder | None:
    segment(name)
    prefix = f"locks/{name}/"
    if not (queue := [one for one in await context.store.read(prefix) if re.fullmatch("[0-9a-f]+", one.key.removeprefix(prefix))]):
        return None
    first = min(queue, key=lambda one: one.created)
    fields = fields_of(first)
    host, process = (value if isinstance(value := fields.get(field), str) else None for field in ("host", "process"))
    pid = fields["pid"] if isinstance(fields.get("pid"), int) else None
    return LockHolder(first.created, host, process, pid, _parse_time(fields.get("acquired")), len(queue) - 1)


def _format_now() -> str:
    return datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def _parse_time(value: object) -> datetime | None:
    """All clients write UTC."""
    with suppress(ValueError):
        return datetime.fromisoformat(str(value)[:19]).replace(tzinfo=timezone.utc)
    return None
