import threading
from collections.abc import Callable
from dataclasses import dataclass

from ._cancellation import Cancellation, any_of
from ._errors import CoordinationError, RefusedError
from ._session import Session
from ._time import backoff
from ._transport import Json, Request, Transport


@dataclass(frozen=True)
class Instance:
    """An instance of a service in the registry."""

    id: str
    address: str
    port: int
    ports: dict[str, int]
    tags: list[str]
    metadata: dict[str, str]
    zone: str
    version: str
    weight: int


class Registration:
    """Keeps an instance in the registry. It registers the instance again when its session was lost or its key was deleted."""

    def __init__(
        self, transport: Transport, path: str, id: str, fields: Json, ttl: float, cancel: Cancellation,
        on_closed: Callable[["Registration"], None],
    ) -> None:
        self.id = id
        self._transport, self._path, self._fields, self._ttl, self._on_closed = transport, path, fields, ttl, on_closed
        self._closed = Cancellation()
        self._keeper = threading.Thread(target=self._keep, args=[self._register(cancel)], name=f"coordination-{id}", daemon=True)
        self._keeper.start()

    def close(self) -> None:
        """Removes the instance. It never fails: without a response, the instance expires."""
        self._closed.cancel()
        self._keeper.join()
        self._on_closed(self)

    def __enter__(self) -> "Registration":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _register(self, cancel: Cancellation, draining: bool = False) -> Session:
        session = Session(self._transport, self._ttl, cancel)
        try:
            self._transport.call(Request("PUT", self._path, {**self._fields, "lease_id": session.id}), cancel)
            if draining:
                self._transport.call(Request("POST", f"{self._path}/drain", {}), cancel)
        except BaseException:
            session.end()
            raise
        return session

    def _keep(self, session: Session) -> None:
        failures = 0
        while not self._closed.is_cancelled:
            try:
                if session.lost.is_cancelled:
                    present = self._find(self._closed) or {}
                    if present.get("lease_id", "0") not in ("0", session.id):
                        # A successor has the id.
                        self._closed.wait(session.ttl / 3)
                        continue
                    # The old lease may still have the instance. Replacing it first leaves no gap; the lease then expires.
                    session = self._register(self._closed, present.get("draining", False))
                self._check(session)
                failures = 0
            except CoordinationError:
                # The instance returns when a member accepts it again.
                self._closed.wait(backoff(failures))
                failures += 1
        session.end()

    def _check(self, session: Session) -> None:
        with any_of(self._closed, session.lost) as cancel:
            cancel.wait(session.ttl / 3)
            if self._find(cancel) is None:
                session.lost.cancel()

    def _find(self, cancel: Cancellation) -> Json | None:
        try:
            instance: Json = self._transport.send(Request("GET", self._path), cancel)["instance"]
            return instance
        except RefusedError as refusal:
            # An instance that cannot be read exists, and has no known owner.
            return None if refusal.status == 404 else {}
