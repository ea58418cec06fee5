import dataclasses
import json
import math
import os
import socket
import ssl
import sys
import uuid
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime, timezone
from functools import partial

from ._async import acquire_in_thread
from ._cancellation import Cancellation, any_of
from ._errors import CancelledError, RefusedError, UnavailableError
from ._lock import Lock, next_holder
from ._registration import Instance, Registration
from ._session import Session
from ._time import duration, now
from ._transport import POLL_SECONDS, Json, Request, Transport, segment


@dataclasses.dataclass(frozen=True)
class Holder:
    """The leader of an election."""

    value: str
    fencing_token: int


class Client:
    """A client of a cluster. Thread-safe. All times are in seconds.

    Each lock, leadership and registration has its own session, and ending that session releases it. So no delayed request can acquire a
    lock again, and a cancelled wait leaves nothing behind.
    """

    def __init__(
        self, endpoints: Sequence[str], *, user: str | None = None, password: str = "", tls: ssl.SSLContext | None = None,
        ttl: float = 15.0, attempt_timeout: float = 3.0, request_timeout: float = 10.0,
    ) -> None:
        """Sends no request.

        :param endpoints: The client URLs of the members, such as `http://127.0.0.1:2379`, in the order of preference. One string can
            have several, with commas.
        :param user: The user, if the cluster has users. The default is that of an endpoint such as `https://alice:secret@host`, or of the
            client certificate.
        :param tls: The CA to trust, and the client certificate. The default is the CA of an endpoint with `#ca=...`.
        :param ttl: The time after which the locks and instances of a crashed process are removed.
        :param attempt_timeout: The time for one member to respond before the next one is tried.
        :param request_timeout: The time for which a request is retried before it fails with an UnavailableError.
        """
        self._transport = Transport(endpoints, user, password, tls, attempt_timeout, request_timeout)
        self._ttl = ttl
        self._closed = Cancellation()
        self._sessions: set[Session] = set()
        self._registrations: set[Registration] = set()

    def lock(self, name: str, *, ttl: float | None = None, cancel: Cancellation | None = None) -> Lock:
        """Waits in FIFO order until the lock is acquired. It is `locks/NAME` in etcdctl."""
        lock = self.try_lock(name, wait=math.inf, ttl=ttl, cancel=cancel)
        assert lock is not None
        return lock

    async def lock_async(self, name: str, *, ttl: float | None = None) -> Lock:
        """Like `lock`, for asyncio. A cancelled task leaves the queue."""
        return await acquire_in_thread(lambda cancel: self.lock(name, ttl=ttl, cancel=cancel))

    def try_lock(self, name: str, *, wait: float = 0.0, ttl: float | None = None, cancel: Cancellation | None = None) -> Lock | None:
        """Acquires the lock if it becomes available in time. Returns None if another process still holds it."""
        path = f"/v1/locks/{segment(name)}"

        # A failed try needs no session, so it writes nothing.
        if wait <= 0 and "holder" in self._call(Request("GET", path), cancel):
            return None
        return self._acquire(path, "acquire", _describe_process(), now() + wait, ttl, cancel)

    def campaign(self, name: str, value: str, *, ttl: float | None = None, cancel: Cancellation | None = None) -> Lock:
        """Waits in FIFO order until this process leads. Others see the value. The election is `elections/NAME` in etcdctl."""
        leadership = self._acquire(f"/v1/elections/{segment(name)}", "campaign", value, math.inf, ttl, cancel)
        assert leadership is not None
        return leadership

    async def campaign_async(self, name: str, value: str, *, ttl: float | None = None) -> Lock:
        """Like `campaign`, for asyncio. A cancelled task is no longer a candidate."""
        return await acquire_in_thread(lambda cancel: self.campaign(name, value, ttl=ttl, cancel=cancel))

    def leader(self, name: str, *, cancel: Cancellation | None = None) -> Holder | None:
        """Returns the leader of an election, or None."""
        return _to_holder(self._call(Request("GET", f"/v1/elections/{segment(name)}"), cancel))

    def observe(self, name: str, *, cancel: Cancellation | None = None) -> Iterator[Holder | None]:
        """Yields the leader (or None), and then each change. It waits through outages, and can skip a leader that is quickly replaced."""
        known = leader = self.leader(name, cancel=cancel)
        yield known
        while True:
            with suppress(UnavailableError):
                leader = _to_holder(self._call(next_holder(f"/v1/elections/{segment(name)}", known.fencing_token if known else 0), cancel))
            if leader != known:
                known = leader
                yield known

    def register(
        self, service: str, *, address: str, port: int = 0, id: str | None = None, ports: Mapping[str, int] | None = None,
        tags: Sequence[str] = (), metadata: Mapping[str, str] | None = None, zone: str = "", version: str = "", weight: int = 100,
    ) -> Registration:
        """Registers an instance until the result or the client is closed. The default id is the host name with a random suffix."""
        id = f"{socket.gethostname()}-{uuid.uuid4().hex[:8]}" if id is None else id
        fields = {
            "address": address, "port": port, "ports": dict(ports or {}), "tags": [tags] if isinstance(tags, str) else list(tags),
            "metadata": dict(metadata or {}), "zone": zone, "version": version, "weight": weight,
        }
        path = f"/v1/services/{segment(service)}/instances/{segment(id)}"
        registration = Registration(self._transport, path, id, fields, self._ttl, self._closed, self._registrations.discard)
        self._registrations.add(registration)

        # A concurrent close may have missed it.
        if self._closed.is_cancelled:
            registration.close()
            self._closed.check()
        return registration

    def instances(self, service: str, *, cancel: Cancellation | None = None) -> list[Instance]:
        """Returns the instances of a service that accept work."""
        found = self._call(Request("GET", f"/v1/services/{segment(service)}"), cancel)["instances"]
        return [Instance(*(one[field.name] for field in dataclasses.fields(Instance))) for one in found]

    def close(self) -> None:
        """Cancels all waits, releases all locks and removes all instances."""
        self._closed.cancel()
        sessions = self._sessions.copy()
        for session in sessions:
            session.stop()
        for registration in self._registrations.copy():
            registration.close()
        for session in sessions:
            self._end(session)
        self._transport.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _call(self, request: Request, cancel: Cancellation | None) -> Json:
        with any_of(cancel, self._closed) as cancelled:
            return self._transport.call(request, cancelled)

    def _acquire(self, path: str, action: str, value: str, deadline: float, ttl: float | None, cancel: Cancellation | None) -> Lock | None:
        """Starts again at the end of the queue when the session is lost during the wait."""
        with any_of(cancel, self._closed) as cancelled:
            while True:
                session = Session(self._transport, self._ttl if ttl is None else ttl, cancelled)
                lock = None
                try:
                    self._sessions.add(session)
                    with any_of(cancelled, session.lost) as ended:
                        holder = self._wait(path, action, {"lease_id": session.id, "value": value}, deadline, ended)
                    cancelled.check()
                    if holder is None:
                        return None
                    if session.remaining() > 0:
                        lock = Lock(self._transport, session, path, holder, partial(self._end, session))
                        return lock
                except CancelledError:
                    cancelled.check()
                except RefusedError as refusal:
                    if refusal.status != 404:
                        raise
                finally:
                    if lock is None:
                        self._end(session)

    def _wait(self, path: str, action: str, fields: Json, deadline: float, cancel: Cancellation) -> Json | None:
        """Returns None if another session holds the lock when the time is up."""
        def attempt() -> Json:
            wait = max(0.0, min(deadline - now(), POLL_SECONDS))
            body = {**fields, "wait": duration(wait), "keep_position": wait > 0}
            holder: Json = self._transport.send(Request("POST", f"{path}/{action}", body, wait, probe=path), cancel)["holder"]
            return holder

        status = None
        while True:
            try:
                return self._transport.retry(attempt, cancel)
            except RefusedError as refusal:
                # A change of the users can outdate the sign-in of a long wait, so only a second 401 is definite.
                earlier, status = status, refusal.status
                if status == 401 and earlier != 401:
                    continue
                if status != 409:
                    raise
                if now() >= deadline:
                    return None
            except UnavailableError:
                # An outage ends the wait only when the time is up, or the session is lost.
                if now() >= deadline:
                    raise

    def _end(self, session: Session) -> None:
        session.end()
        self._sessions.discard(session)


def _to_holder(response: Json) -> Holder | None:
    holder = response.get("holder")
    return Holder(holder["value"], int(holder["fencing_token"])) if holder else None


def _describe_process() -> str:
    """Returns the value of a lock's key, which `coordctl locks` and the console show."""
    since = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    return json.dumps({"host": socket.gethostname(), "process": os.path.basename(sys.argv[0]), "pid": os.getpid(), "since": since})
