import asyncio
import math
import os
import secrets
import sys
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TypeVar

from .._connection.http import Http, Request
from .._errors import RefusedError, UnavailableError, log
from .._tasks import spawn, within
from .._time import duration, now
from .crashes import SessionFile
from .leases import Ending, Lease
from .messages import Event, Operation
from .session import Session

T = TypeVar("T")

_SPARES_MAX = 1024
_SESSION_ATTEMPTS_MAX = 3

# A spare lease is revoked when it was not used for this time.
_SPARE_SECONDS = 15.0

# The wait for the revocations of a crashed predecessor, and for those at the end. Leases that remain expire.
_REVOCATIONS_SECONDS = 1.0


@dataclass(eq=False)
class _Spare:
    lease: Lease
    ttl: float
    queue: str
    since: float


class LeasePool:
    """Grants and revokes leases. Each lock has its own, so a revocation affects no other lock. A released lock leaves it for the next."""

    def __init__(self, http: Http, session: Session, directory: str | os.PathLike[str] | None) -> None:
        self._http, self._session, self._directory = http, session, directory
        self._spares: list[_Spare] = []
        self._unfinished: set[asyncio.Task[None]] = set()
        self._file: SessionFile | None = None
        self._recovery: asyncio.Task[bool] | None = None
        self._sweeping: asyncio.Task[None] | None = None
        self._is_closed = False

    def take_spare(self, ttl: float, queue: str) -> Lease | None:
        """Prefers the queue's last lease, because each new key stays in the members' index until a compaction."""
        for spares in ([spare for spare in self._spares if spare.queue == queue], self._spares):
            for spare in reversed(spares):
                if spare.ttl == ttl and spare.lease.remaining(now()) > spare.lease.ttl / 2:
                    self._spares.remove(spare)
                    return spare.lease
        return None

    async def grant(self, ttl: float) -> Lease:
        self._recovery = self._recovery or spawn(within(_REVOCATIONS_SECONDS, spawn(self._recover())))
        await asyncio.shield(self._recovery)
        return self._keep(await self._send(lambda: self._grant_by_session(ttl), lambda address: self._grant_at(address, ttl)))

    def add_spare(self, lease: Lease, ttl: float, queue: str) -> None:
        """Keeps a lease that has no key, and for which no request can create one."""
        lease.on_end = None
        if lease.cause or len(self._spares) == _SPARES_MAX:
            self.revoke(lease)
            return
        self.set_crash_proof(lease, True)
        if not lease.is_reused:
            # A renewal names the store, so that the next one reveals a restore.
            lease.is_reused, lease.due_at = True, now()
            self._session.change().renewals.add(lease)
        self._spares.append(_Spare(lease, ttl, queue, now()))
        self._sweeping = self._sweeping or spawn(self._sweep())

    def revoke(self, lease: Lease) -> "asyncio.Task[None]":
        """Begins to delete the keys of a lease. It retries until a member responds."""
        self._session.change().drop(lease)
        if self._file:
            self._file.remove(lease.id)
        return self._finish_before_close(spawn(self._revoke(lease.id, lease.ending)))

    def set_crash_proof(self, lease: Lease, is_enabled: bool) -> None:
        """Sets whether the next process may revoke a lease after a crash of this one. Its holder can call this on any thread."""
        if file := self._file:
            file.show(lease.id, is_enabled)

    def disable_crash_proof(self) -> None:
        """Called when work outlives this process. The next process must not revoke its leases."""
        if self._file:
            self._file.discard()

    async def close(self) -> None:
        self._is_closed = True
        while self._spares:
            self.revoke(self._spares.pop().lease)
        if self._unfinished:
            await asyncio.wait(self._unfinished, timeout=_REVOCATIONS_SECONDS)
        if self._file:
            self._file.close()
            self._file = None

    def _keep(self, lease: Lease) -> Lease:
        if self._file:
            self._file.add(lease.id)
        self._session.change().keep(lease)
        return lease

    def _finish_before_close(self, step: "asyncio.Task[None]") -> "asyncio.Task[None]":
        self._unfinished.add(step)
        step.add_done_callback(self._unfinished.discard)
        return step

    async def _send(self, by_session: Callable[[], Awaitable[T | None]], by_http: Callable[[str], Awaitable[T]]) -> T:
        """Uses the session, and HTTP while that connects or fails. A call that has waited for an HTTP connection checks again."""
        async def try_http(address: str) -> T | None:
            return None if self._session.grants_leases else await by_http(address)

        for _ in range(_SESSION_ATTEMPTS_MAX):
            if (result := await (by_session() if self._session.grants_leases else self._http.retry(try_http))) is not None:
                return result
        return await self._http.retry(by_http)

    def _create_id(self) -> int:
        """A recorded id is random, so that it names no other lease in a restored or different cluster."""
        return secrets.randbits(63) | 1 << 32 if self._file else 0

    async def _grant_by_session(self, ttl: float) -> Lease | None:
        def to_lease(granted: Event | None) -> Lease | None:
            return Lease(granted.lease_id, granted.ttl, sent_at) if granted else None

        async def adopt(late: Awaitable[Event | None]) -> None:
            """The lease of a cancelled call would count against the application's budget until it expires."""
            lease = to_lease(await late)
            if lease and self._is_closed:
                await self.revoke(lease)
            elif lease:
                self.add_spare(self._keep(lease), ttl, "")

        sent_at = now()
        grant: Operation = {"grant": {"lease_id": self._create_id(), "ttl": math.ceil(ttl)}}
        return to_lease(await self._session.call(grant, lambda late: self._finish_before_close(spawn(adopt(late)))))

    async def _grant_at(self, address: str, ttl: float) -> Lease:
        sent_at = now()
        if self._file:
            body = {"ID": str(self._create_id()), "TTL": math.ceil(ttl), "for_session": True}
            granted = await self._http.send(address, Request("POST", "/v3/lease/grant", body))
            return Lease(int(granted["ID"]), float(granted["TTL"]), sent_at)
        granted = await self._http.send(address, Request("POST", "/v1/sessions", {"ttl": duration(ttl)}))
        return Lease(int(granted["lease_id"]), float(granted["ttl"].removesuffix("s")), sent_at)

    async def _revoke(self, id: int, ending: Ending | None) -> None:
        # Of the HTTP routes, only etcd's has fields for the ending. A balancer or a flag can refuse it.
        why = ending._asdict() if ending else {}
        request = Request("POST", "/v3/lease/revoke", {"ID": str(id), **why}) if ending else Request("DELETE", f"/v1/sessions/{id}")
        while True:
            try:
                await self._send(lambda: self._session.call({"revoke": {"lease_id": id, **why}}), lambda to: self._http.send(to, request))
                return
            except RefusedError:
                # After a refusal without an ending, the lease expires.
                if ending:
                    await self._revoke(id, None)
                return
            except UnavailableError:
                await asyncio.sleep(1)

    async def _recover(self) -> None:
        if not self._directory or sys.platform != "linux":
            return
        try:
            self._file = SessionFile(self._directory)
            for path, leases in self._file.find_abandoned():
                await asyncio.gather(*(self._revoke(id, Ending("crashed")) for id in leases))
                path.unlink(missing_ok=True)
        except OSError as error:
            log.warning("Cannot use the session directory %s; after a crash, leases last for their TTL: %s", self._directory, error)

    async def _sweep(self) -> None:
        """Revokes one lease at a time, so that other calls do not wait."""
        while self._spares:
            await asyncio.sleep(_SPARE_SECONDS)
            while self._spares and now() - self._spares[0].since >= _SPARE_SECONDS:
                await self.revoke(self._spares.pop(0).lease)
        self._sweeping = None
