import base64
import http.client
import itertools
import json
import math
import os
import re
import ssl
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import quote, unquote, urlsplit

from ._cancellation import Cancellation, any_of
from ._cluster import CLUSTER_HEADER, RESTORED_HEADER, ClusterPin
from ._endpoint import Endpoint, find_authority
from ._errors import CoordinationError, RefusedError, UnavailableError
from ._time import backoff, now

# The longest wait of one request. It is below the idle timeouts of load balancers, and bounds the cost of a dead connection.
POLL_SECONDS = 30.0

# The wait of a holder's watch. It bounds how late a removal is noticed if only the connection of the watch has died.
WATCH_SECONDS = 5.0

# A long poll cannot tell a frozen member from a held lock, so a member with long polls gets a short read at this interval.
_PROBE_SECONDS = 2.0

Json = dict[str, Any]
T = TypeVar("T")


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    body: Json | None = None
    #: How long the member may wait before it responds.
    wait: float = 0.0
    #: Lowers the attempt timeout.
    timeout: float = math.inf
    #: The path of the short read that checks the member during the wait.
    probe: str = ""


class Transport:
    """Sends requests to one member, and moves to the next when it fails. Every request of this package is safe to repeat."""

    def __init__(
        self, endpoints: Sequence[str], user: str | None, password: str, tls: ssl.SSLContext | None, attempt_timeout: float,
        request_timeout: float,
    ) -> None:
        urls = [url.strip() for url in (endpoints if isinstance(endpoints, str) else ",".join(endpoints)).split(",") if url.strip()]
        tls = tls or find_authority(urls)
        self._endpoints = [Endpoint(url, tls) for url in urls]
        if not self._endpoints:
            raise ValueError("endpoints is empty; name at least one member")
        self._current = self._endpoints[0]
        self._pin = ClusterPin(len(self._endpoints))
        self._attempt_timeout, self._request_timeout = attempt_timeout, request_timeout
        self._mutex = threading.Lock()

        # The probe paths of the long polls. A member has an entry while a thread probes it.
        self._polls: dict[Endpoint, list[str]] = {}
        for parts in map(urlsplit, urls):
            if user is None and parts.username:
                user, password = unquote(parts.username), unquote(parts.password or "")
        self._user, self._password = user, password

    def call(self, request: Request, cancel: Cancellation) -> Json:
        """Sends a request until a member responds."""
        return self.retry(lambda: self.send(request, cancel), cancel)

    def retry(self, attempt: Callable[[], T], cancel: Cancellation) -> T:
        """Repeats an attempt while members are unavailable, until the request timeout has passed since the first failure."""
        deadline = math.inf
        failures = itertools.count()
        while True:
            try:
                return attempt()
            except UnavailableError:
                deadline = min(deadline, now() + self._request_timeout)
                if now() >= deadline:
                    raise
            cancel.wait(backoff(next(failures)))

    def send(self, request: Request, cancel: Cancellation) -> Json:
        """Sends a request once."""
        cancel.check()
        endpoint = self._current
        if not request.wait:
            return self._send_to(endpoint, request, cancel)
        with self._probing(endpoint, request.probe):
            return self._send_to(endpoint, request, cancel)

    def close(self) -> None:
        for endpoint in self._endpoints:
            endpoint.reset()

    def _create_headers(self) -> dict[str, str]:
        headers = {"Content-Type": "application/json"}
        if self._user is not None:
            headers["Authorization"] = "Basic " + base64.b64encode(f"{self._user}:{self._password or _read_token()}".encode()).decode()
        return headers

    def _send_to(self, endpoint: Endpoint, request: Request, cancel: Cancellation) -> Json:
        headers = self._create_headers()
        with any_of(cancel, endpoint.failure if request.wait else None) as interruption:
            try:
                return _parse(*self._exchange(endpoint, request, headers, interruption))
            except RefusedError as refusal:
                # Another member may have the memory that this one lacks.
                if refusal.status == 429:
                    self._leave(endpoint)
                raise
            except (OSError, http.client.HTTPException, ValueError) as error:
                cancel.check()
                if not interruption.is_cancelled:
                    self._leave(endpoint)
                    endpoint.reset()
                raise UnavailableError(f"{endpoint.name} is unavailable: {error}") from error

    def _exchange(self, endpoint: Endpoint, request: Request, headers: dict[str, str], cancel: Cancellation) -> tuple[int, bytes]:
        body = None if request.body is None else json.dumps(request.body).encode()
        expected, timeout = self._pin.id, min(self._attempt_timeout, request.timeout)
        try:
            status, content, received = endpoint.exchange(
                request.method, request.path, body, {**headers, CLUSTER_HEADER: expected or "any"}, timeout, request.wait, cancel)
        except (OSError, http.client.HTTPException):
            self._pin.observe(endpoint, None, False)
            raise
        named, restored = received.get(CLUSTER_HEADER), int(received.get(RESTORED_HEADER, "0"))
        cluster = named.removesuffix(";no-leader") if named else None
        if self._pin.observe(endpoint, cluster, cluster is not None and cluster == named, restored):
            # Find the cluster's other endpoints while it is alive. This one may not return after a restore.
            for other in set(self._endpoints) - {endpoint}:
                threading.Thread(target=self._identify, args=[other], name="coordination-identify", daemon=True).start()
        own = expected or self._pin.id
        if cluster and own and cluster != own:
            raise http.client.HTTPException(
                f"it belongs to cluster {cluster}, but this client uses cluster {own}; list the endpoints of one cluster only")
        return status, content

    def _identify(self, endpoint: Endpoint) -> None:
        with suppress(OSError, http.client.HTTPException, ValueError):
            self._exchange(endpoint, Request("GET", "/version"), {"Connection": "close"}, Cancellation())

    @contextmanager
    def _probing(self, endpoint: Endpoint, path: str) -> Iterator[None]:
        with self._mutex:
            if endpoint not in self._polls:
                threading.Thread(target=self._probe, args=[endpoint], name="coordination-probe", daemon=True).start()
            paths = self._polls.setdefault(endpoint, [])
            paths.append(path)
        try:
            yield
        finally:
            with self._mutex:
                paths.remove(path)

    def _probe(self, endpoint: Endpoint) -> None:
        """Runs while the member has long polls. Like any failed request, a failed probe ends them."""
        while True:
            time.sleep(_PROBE_SECONDS)
            with self._mutex:
                if not self._polls[endpoint]:
                    del self._polls[endpoint]
                    return
                path = self._polls[endpoint][0]
            with suppress(CoordinationError):
                self._send_to(endpoint, Request("GET", path), Cancellation())

    def _leave(self, endpoint: Endpoint) -> None:
        if self._current is endpoint:
            self._current = self._endpoints[(self._endpoints.index(endpoint) + 1) % len(self._endpoints)]


def segment(name: str) -> str:
    """Encodes a name as one part of a path."""
    if name in ("", ".", "..") or "\0" in name:
        raise ValueError(f"{name!r} cannot be a name")
    return quote(name, safe="")


def _parse(status: int, body: bytes) -> Json:
    content: Json = json.loads(body) if body.startswith(b"{") else {}
    if status == 200 and body.startswith(b"{"):
        return content

    # A load balancer's error says nothing about a session. Neither does a member of an earlier release, which lacks the route.
    message = content.get("message")
    if not isinstance(message, str) or status >= 499 or re.match("there is no [A-Z]+ /", message):
        raise http.client.HTTPException(f"status {status}: {message or body[:200].decode(errors='replace')}")
    raise RefusedError(status, message)


def _read_token() -> str:
    """Returns a pod's service account token, or nothing. It reads the file each time, because the kubelet replaces it."""
    try:
        return Path(os.environ.get("COORDINATION_TOKEN_FILE") or "/var/run/secrets/coordination/token").read_text("utf-8").strip()
    except (OSError, UnicodeError):
        return ""
