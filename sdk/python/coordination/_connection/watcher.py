import asyncio
import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from .._errors import CoordinationError, UnavailableError, has_status
from .._tasks import Condition, spawn
from .._time import backoff, now
from .http import Http, Request
from .store import key_range

# Bounds the age of a copy whose watch is refused or silent.
_REFRESH_SECONDS = 5.0

# Changes within this time share one read.
_BATCH_SECONDS = 0.05

# A stream is replaced after this time, because a balancer can hide that its member is frozen.
_STREAM_SECONDS = 50.0


@dataclass(eq=False)
class _Follower:
    keys: list[str]
    is_outdated: bool = False


class Watcher:
    """Keeps copies current with one watch stream. An event only triggers a read, so compactions and restores need no handling."""

    def __init__(self, http: Http) -> None:
        self._http = http
        self._followers: set[_Follower] = set()
        self._changed = Condition()
        self._keys: list[str] = []
        self._address: str | None = None
        self._is_running = False
        self._failures = 0
        http.on_leave = self._leave

    async def follow(self, keys: list[str], read: Callable[[], Awaitable[bool]]) -> None:
        """Runs a read whenever one of the keys or prefixes may have changed, until it returns True. It waits through outages."""
        follower = _Follower(keys)
        self._followers.add(follower)
        if not self._is_running:
            self._is_running = True
            spawn(self._run())
        elif not set(keys) <= set(self._keys):
            self._leave(self._address)
        try:
            while True:
                began, follower.is_outdated = now(), False
                try:
                    if await read():
                        return
                except CoordinationError as error:
                    follower.is_outdated = isinstance(error, UnavailableError)
                    if not follower.is_outdated and not has_status(error, 429):
                        raise
                await self._changed.until(lambda: follower.is_outdated, _REFRESH_SECONDS)
                await asyncio.sleep(began + _BATCH_SECONDS - now())
        finally:
            self._followers.remove(follower)
            self._changed.notify()

    async def _run(self) -> None:
        await asyncio.sleep(_BATCH_SECONDS)
        while self._followers:
            self._keys = list({key for follower in self._followers for key in follower.keys})
            self._address = self._http.endpoints.current
            body = "\n".join(json.dumps({"create_request": {**key_range(key), "watch_id": id}}) for id, key in enumerate(self._keys, 1))
            stream = self._http.exchange(self._address, Request("POST", "/v3/watch", body, _STREAM_SECONDS, self._receive))
            try:
                await self._changed.race(stream, lambda: self._address is None or not self._followers)
            except CoordinationError:
                # The reads find a member that works.
                self._outdate(None)
            await asyncio.sleep(_BATCH_SECONDS + backoff(self._failures))
            self._failures += 1
        self._is_running = False

    def _receive(self, line: bytes) -> None:
        """The creation of a watch counts as a change, which covers the time since the last read."""
        id = int(json.loads(line).get("result", {}).get("watch_id", 0))
        if 0 < id <= len(self._keys):
            self._failures = 0
            self._outdate(self._keys[id - 1])

    def _outdate(self, key: str | None) -> None:
        for follower in self._followers:
            follower.is_outdated |= key is None or key in follower.keys
        self._changed.notify()

    def _leave(self, address: str | None) -> None:
        if self._address == address:
            self._address = None
            self._changed.notify()
