import asyncio
import json
import math
import socket
import uuid
from collections.abc import Callable
from contextlib import suppress

from .._connection.http import Json, Request, segment
from .._connection.store import Entry, fields_of, is_unchanged, put
from .._errors import CancelledError, CoordinationError, RefusedError, has_status, log
from .._session.leases import Lease
from .._tasks import Condition, spawn, within
from .._time import backoff, check_seconds, now
from .context import Context
from .position import Position

_DRAIN_REPORTS = "services-proxies-draining/"

# A proxy that takes longer than its report lives is cut off.
_REPORT_TTL = 5.0

# The time in which callers learn that a leader has withdrawn.
_NOTICE_SECONDS = 0.1

# A closing leader keeps its leadership this long for its last requests, as in .NET.
_REQUESTS_SECONDS = 2.0


class KeptInstance:
    """Keeps an instance in the registry. It registers the instance again when its lease was lost or its key was deleted."""

    def __init__(self, context: Context, service: str, id: str | None, fields: Json, drain: float, drain_timeout: float) -> None:
        self.id = f"{socket.gethostname()}-{uuid.uuid4().hex[:8]}" if id is None else id
        self.changed = Condition()
        self.on_closed: Callable[[KeptInstance], None] = lambda _: None
        self._context, self._name = context, f"{service}/{self.id}"
        self._path = f"/v1/services/{segment(service)}/instances/{segment(self.id)}"
        self._fields = json.loads(json.dumps(fields))
        self._drain, self._drain_timeout = check_seconds("drain", drain), check_seconds("drain_timeout", drain_timeout)

        # The fields that this process changes. All others stay as they are stored, so the changes of an operator survive.
        self._wanted: Json = {}
        self._stored: Json = {}

        # An operator's drain, which outlives the registration. Only a candidate reads it.
        self._drain_mark: Entry | None = None

        # The last one is in use. The key can still have an earlier one.
        self._leases: list[Lease] = []
        #: A restore can bring back its key with any earlier lease.
        self._lease_ids = {0}
        self._has_registered = self._has_started = self._is_outdated = False
        self._failure: CoordinationError | None = None
        self._keeping: asyncio.Task[None] | None = None
        self._closing: asyncio.Task[None] | None = None

    @property
    def is_registered(self) -> bool:
        """Any thread can read this."""
        return bool(self._stored) and self._leases[-1].remaining(now()) > 0

    @property
    def is_usable(self) -> bool:
        is_draining = self._closing or self._drain_mark or self._stored.get("draining")
        return "election" in self._stored and not is_draining and self._stored.get("status") != "critical"

    async def start(self) -> None:
        """Fails if a member refuses the instance. During an outage it returns, and the instance is registered later."""
        self._keeping = spawn(self._keep())
        try:
            timeout = self._context.settings.request_timeout
            if not await self.changed.until(lambda: self._stored or isinstance(self._failure, RefusedError), timeout):
                log.warning("No member has responded yet; %s is registered as soon as one does.", self._name)
            elif self._failure and not self._stored:
                raise self._failure
        except (RefusedError, asyncio.CancelledError):
            await self.close()
            raise
        self._has_started = True

    async def announce(self, leadership: Position) -> None:
        token = leadership.ticket.token

        async def withdraw() -> None:
            await leadership.changed.until(lambda: leadership.stopped.is_cancelled)
            if self._wanted["leaderToken"] == token:
                await self._change(leaderToken=None)
                await asyncio.sleep(_NOTICE_SECONDS)
                if self._closing:
                    await within(_REQUESTS_SECONDS, self._closing)

        leadership.before_release.append(spawn(withdraw()))
        await self._change(election=leadership.ticket.key.rpartition("/")[0], leaderToken=token)

    async def until_usable(self, election: str) -> None:
        if (earlier := self._wanted.get("election", election)) != election:
            raise ValueError(f"{self._name} already announces {earlier}; pass the registration to only one election")
        await self._change(election=election)
        await self.changed.until(lambda: self.is_usable or self._closing)
        if self._closing:
            raise CancelledError("the registration is closed")

    def close(self) -> "asyncio.Future[None]":
        self._closing = self._closing or spawn(self._close())
        self.changed.notify()
        return asyncio.shield(self._closing)

    def _is_written(self, stored: Json) -> bool:
        return all(stored.get(name) == value for name, value in self._wanted.items())

    def _outdate(self) -> None:
        self._is_outdated = True
        self.changed.notify()

    async def _change(self, **fields: object) -> bool:
        """Returns whether the change was stored in time. Otherwise that continues in the background."""
        self._wanted.update(fields)
        self._outdate()
        return await self.changed.until(lambda: not self._stored or self._is_written(self._stored), self._context.patience)

    async def _keep(self) -> None:
        failures, warned = 0, None
        while True:
            self._is_outdated = False
            try:
                entry = await self._reconcile()
                failures, warned = 0, None
                if entry:
                    await self.changed.race(self._until_changed(entry), lambda: self._is_outdated)
            except CoordinationError as error:
                if has_status(error, 404) and self._leases:
                    self._leases[-1].cause = str(error)
                    await asyncio.sleep(_NOTICE_SECONDS)
                    continue
                if self._has_started and warned is not type(error):
                    warned = type(error)
                    log.warning("Cannot register %s; retrying: %s", self._name, error)
                self._failure = error
                self.changed.notify()
                await asyncio.sleep(backoff(failures) * (10 if isinstance(error, RefusedError) else 1))
                failures += 1

    async def _until_changed(self, entry: Entry) -> None:
        revisions = {entry.key: entry.modified}
        if "election" in self._wanted:
            revisions[f"{entry.key}/drained"] = self._drain_mark.modified if self._drain_mark else 0
        waits = [spawn(self._context.session.until_changed(key, revision)) for key, revision in revisions.items()]
        try:
            done, _ = await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
            done.pop().result()
        finally:
            for wait in waits:
                wait.cancel()

    async def _reconcile(self) -> Entry | None:
        """Makes one write, or returns the stored key if it needs none."""
        context = self._context
        if not self._leases or not self._leases[-1].remaining(now()):
            self._leases.append(await context.leases.grant(context.settings.ttl))
            self._leases[-1].on_end = self._outdate
        lease = self._leases[-1].id
        self._lease_ids.add(lease)
        entry = await context.store.find(f"services/{self._name}") if self._has_registered else None
        stored = fields_of(entry)
        if entry and entry.lease not in self._lease_ids:
            # A successor has the id.
            stored = {}
        elif not entry or "address" not in stored:
            await context.http.call(Request("PUT", self._path, {**self._fields, "lease_id": str(lease)}))
            self._has_registered = True
            return None
        elif entry.lease != lease or not self._is_written(stored):
            value = json.dumps({name: value for name, value in {**stored, **self._wanted}.items() if value is not None})
            await context.store.commit([is_unchanged(entry)], put(entry.key, value, lease))
            return None
        while len(self._leases) > 1:
            context.leases.revoke(self._leases.pop(0))
        self._drain_mark = await context.store.find(f"{entry.key}/drained") if "election" in self._wanted else None
        self._stored = stored
        self.changed.notify()
        return entry

    async def _close(self) -> None:
        """Proxies still use a draining instance if it is the only one, so it deregisters before it waits for their last requests."""
        is_used = False
        if self.is_registered and await self._change(draining=True):
            is_used, _ = await asyncio.gather(self._await_proxies(True, _REPORT_TTL), asyncio.sleep(self._drain))
        if self._keeping:
            self._keeping.cancel()
        self._stored = {}
        self.changed.notify()
        await within(self._context.patience, asyncio.gather(*map(self._context.leases.revoke, self._leases), return_exceptions=True))
        if is_used and await self._await_proxies(False, math.inf):
            log.warning("The drain timeout of %s is over, but proxies still have requests for it.", self._name)
        self.on_closed(self)

    async def _await_proxies(self, is_listed: bool, timeout: float) -> bool:
        """Waits until all proxies list the instance, or none does. Returns whether any does."""
        listings: list[bool] = []

        async def read() -> bool:
            reports = [fields_of(report).get("instances") for report in await self._context.store.read(_DRAIN_REPORTS)]
            listings[:] = [self._name in names for names in reports if isinstance(names, list)]
            return all(listing == is_listed for listing in listings)

        # The user may not read the reports.
        with suppress(RefusedError):
            await self.changed.race(self._context.watcher.follow([_DRAIN_REPORTS], read), lambda: False, min(timeout, self._drain_timeout))
        return any(listings)
