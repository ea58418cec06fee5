import asyncio
import base64
import json
import math
import re
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypeVar
from urllib.parse import quote

import aiohttp
from yarl import URL

from .._errors import RefusedError, UnavailableError, log
from .._tasks import spawn
from .._time import backoff, now
from .cluster import CLUSTER_HEADER
from .endpoints import Endpoints

CALLS_MAX = 4

# Calls come in bursts. Between them, the session is the client's only connection.
_IDLE_SECONDS = 1.0

Json = dict[str, Any]
T = TypeVar("T")


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    body: Json | str | None = None
    #: How long the member may wait before it responds.
    wait: float = 0.0
    #: Receives each line of a streamed response.
    on_line: Callable[[bytes], None] | None = None


# A request without a user, whose response names the member's cluster.
IDENTIFY = Request("GET", "/version")


class Http:
    """Sends the calls for which the session has no operation. Each of them is safe to repeat."""

    def __init__(self, endpoints: Endpoints, attempt_timeout: float, request_timeout: float) -> None:
        self.endpoints, self.attempt_timeout, self.request_timeout = endpoints, attempt_timeout, request_timeout
        #: Called when a member has failed.
        self.on_leave: Callable[[str], None] = lambda _: None
        self._calls = asyncio.Semaphore(CALLS_MAX)
        self._outage: tuple[float, str] | None = None
        self._pool: aiohttp.ClientSession | None = None

    def create_pool(self) -> aiohttp.ClientSession:
        tls: Json = {"ssl": self.endpoints.tls} if self.endpoints.tls else {}
        connector = aiohttp.TCPConnector(
            limit=0, keepalive_timeout=_IDLE_SECONDS, ttl_dns_cache=1, resolver=aiohttp.ThreadedResolver(), **tls)
        return aiohttp.ClientSession(connector=connector, cookie_jar=aiohttp.DummyCookieJar(), timeout=aiohttp.ClientTimeout())

    async def call(self, request: Request) -> Json:
        """Sends a request until a member responds."""
        return await self.retry(lambda address: self.send(address, request))

    async def retry(self, attempt: Callable[[str], Awaitable[T]]) -> T:
        """Repeats an attempt while members are unavailable, until the request timeout has passed since the first failure."""
        began, deadline, failures = now(), math.inf, 0
        while True:
            async with self._calls:
                # Otherwise each call in the queue would wait for its own timeout.
                if self._outage and now() > max(began, self._outage[0]) + self.request_timeout + self.attempt_timeout:
                    raise UnavailableError(self._outage[1])
                try:
                    return await attempt(self.endpoints.current)
                except UnavailableError:
                    deadline = min(deadline, now() + self.request_timeout)
                    if now() >= deadline:
                        raise
            await asyncio.sleep(backoff(failures))
            failures += 1

    async def send(self, address: str, request: Request) -> Json:
        """Sends a request once, and leaves a member that fails."""
        try:
            response = await self.exchange(address, request)
        except RefusedError as refusal:
            self._outage = None
            if refusal.status == 429:
                # Another member may have the memory that this one lacks.
                self.endpoints.leave(address)
            raise
        except UnavailableError as error:
            self._outage = (self._outage[0] if self._outage else now(), str(error))
            self.leave(address)
            raise
        self._outage = None
        return response

    async def exchange(self, address: str, request: Request) -> Json:
        """Sends a request once."""
        self._pool = self._pool or self.create_pool()
        expected, has_responded = self.endpoints.pin.name, False
        headers = {**({"Connection": "close"} if request is IDENTIFY else self._create_headers()), CLUSTER_HEADER: expected or "any"}
        body = json.dumps(request.body) if isinstance(request.body, dict) else request.body
        try:
            async with self._pool.request(
                request.method, URL(address + request.path, encoded=True), data=body, headers=headers, allow_redirects=False,
                timeout=aiohttp.ClientTimeout(total=self.attempt_timeout + request.wait),
            ) as response:
                has_responded = True
                self._check_cluster(address, expected, request, response)
                return _parse(response.status, await _read(response, request.on_line if response.status == 200 else None))
        except (aiohttp.ClientError, asyncio.TimeoutError, OSError, ValueError) as error:
            if not has_responded:
                self.endpoints.pin.observe(address, None, False)
            raise UnavailableError(f"{address} is unavailable: {str(error) or 'no response in time'}") from error

    def learn_members(self, members: Mapping[str, Sequence[str]]) -> None:
        """Called with the client URLs of each member that an endpoint has listed."""
        self.endpoints.discover(members)
        if self.endpoints.pin.set_members(list(members)):
            self._identify_others(None)

    def leave(self, address: str) -> None:
        self.endpoints.leave(address)
        self.on_leave(address)

    async def close(self) -> None:
        if self._pool:
            await self._pool.close()

    def _create_headers(self) -> dict[str, str]:
        headers = {"Content-Type": "application/json"}
        if credentials := self.endpoints.read_credentials():
            headers["Authorization"] = "Basic " + base64.b64encode(":".join(credentials.values()).encode()).decode()
        return headers

    def _identify_others(self, known: str | None) -> None:
        """Finds the cluster's other endpoints while it is alive. The one in use may not return after a restore."""
        for other in set(self.endpoints.all) - {known}:
            spawn(self.exchange(other, IDENTIFY))

    def _check_cluster(self, address: str, expected: str | None, request: Request, response: aiohttp.ClientResponse) -> None:
        known = self.endpoints.pin.name
        problem = self.endpoints.check_cluster(address, expected, response.headers)
        if self.endpoints.pin.name != known:
            self._identify_others(address)
            if known:
                log.warning("cluster %s was restored or replaced; using cluster %s at %s", known, self.endpoints.pin.name, address)
        if problem and request is IDENTIFY:
            log.warning("%s is not used: %s", address, problem)
        if problem:
            raise ValueError(problem)


def segment(name: str) -> str:
    """Encodes a name as one part of a path."""
    if not isinstance(name, str) or name in ("", ".", "..") or "\0" in name:
        raise ValueError(f"{name!r} cannot be a name")
    return quote(name, safe="")


async def _read(response: aiohttp.ClientResponse, on_line: Callable[[bytes], None] | None) -> bytes:
    if on_line is None:
        return await response.read()
    rest = b""
    async for chunk in response.content.iter_any():
        *lines, rest = (rest + chunk).split(b"\n")
        for line in lines:
            on_line(line)
    return rest


def _parse(status: int, body: bytes) -> Json:
    content: Json = json.loads(body) if body.startswith(b"{") else {}
    if status == 200 and body.startswith(b"{"):
        return content

    # A load balancer's error says nothing about a session. Neither does a member of an earlier release, which lacks the route.
    message = content.get("message")
    if not isinstance(message, str) or status >= 499 or status == 408 or re.match("there is no [A-Z]+ /", message):
        raise ValueError(f"status {status}: {message or body[:200].decode(errors='replace')}")
    raise RefusedError(status, message)
