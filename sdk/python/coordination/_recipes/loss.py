"""Finds out why a lock or a leadership was lost, in the words of its timeline."""

from urllib.parse import quote

from .._connection.http import Request
from .._errors import CoordinationError, LockLostError, log
from .._session.leases import Lease
from .._session.tickets import Ticket
from .._tasks import spawn, within
from .context import Context

# The exception of a scope waits for the reason, so the time is short.
_LOOKUP_SECONDS = 1.0

_EXPIRED = "expired: its lease was not renewed"


async def explain_loss(context: Context, ticket: Ticket, lease: Lease, loss: LockLostError) -> None:
    """Adds the reason to the error of a lost hold, and logs the loss."""
    lookup = spawn(_find_reason(context, ticket))
    try:
        reason = lookup.result() if await within(_LOOKUP_SECONDS, lookup) else None
    finally:
        lookup.cancel()
    if not reason and lease.ending and lease.ending.reason == "expired":
        reason = _EXPIRED
    log.warning("Lost %s with the token %s (%s).", ticket.key, ticket.token, reason or str(loss))
    if reason:
        loss.args = (f"{loss} ({reason})",)


async def _find_reason(context: Context, ticket: Ticket) -> str | None:
    path = f"/v1/timeline?name={quote(ticket.key.rpartition('/')[0], safe='')}&fencing_token={ticket.token}"
    try:
        async with context.descriptions:
            entries = (await context.http.call(Request("GET", path))).get("entries", ())
    except CoordinationError:
        # The member has an earlier release, or does not respond.
        return None
    return next((str(one["description"]) for one in entries if one["reason"] in ("expired", "crashed", "removed")), None)
