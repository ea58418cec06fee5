"""Lock delays, with the keys of LockDelay.cs.

A holder writes a marker without a lease, and deletes it when it releases the lock. A waiter that finds the marker attaches it to a lease
that is never renewed, and waits until it has expired.
"""

import json
import math

from .._connection.http import Request
from .._connection.store import Entry, fields_of, is_created_at, is_unchanged, put, remove
from .._errors import RefusedError
from .._time import TTL_MAX, now
from .position import Position


async def await_delay(waiter: Position, key: str, deadline: float) -> bool:
    """Starts the delay of a lost holder, and returns whether it has ended in time."""
    context = waiter.context
    while marker := await _find_marker(waiter, key):
        milliseconds = fields_of(marker).get("delayMilliseconds")
        if marker.lease:
            if not await waiter.changed.race(context.session.until_changed(key, marker.modified), waiter.has_ended, deadline - now()):
                return False
        elif isinstance(milliseconds, int) and milliseconds > 0:
            grant = {"TTL": min(math.ceil(milliseconds / 1000), TTL_MAX), "for_session": True}
            lease = await context.http.call(Request("POST", "/v3/lease/grant", grant))
            await context.store.commit([is_unchanged(marker)], put(key, marker.value, int(lease["ID"])))
        else:
            await context.store.commit([is_unchanged(marker)], remove(key))
    return True


async def write_marker(holder: Position, key: str, delay: float) -> None:
    ticket, holder.marker = holder.ticket, key
    value = json.dumps({"token": ticket.token, "delayMilliseconds": math.ceil(delay * 1000)})
    if not await holder.context.store.commit([is_created_at(ticket.key, ticket.token)], put(key, value, 0)):
        holder.lose(f"the key {ticket.key} was removed")


async def _find_marker(waiter: Position, key: str) -> Entry | None:
    """A user who may not read the marker ignores it, as etcdctl does."""
    try:
        return await waiter.context.store.find(key)
    except RefusedError as refusal:
        if refusal.status != 403:
            raise
        return None
