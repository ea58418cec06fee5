import asyncio
from collections.abc import Awaitable, Callable
from contextlib import nullcontext, suppress

from .._connection.http import CALLS_MAX, IDENTIFY, Http, Json, Request, segment
from .._connection.store import range_request, to_entries
from .._errors import RefusedError, UnavailableError
from .._tasks import spawn
from .._time import duration
from .messages import UNAVAILABLE, Acquire, Event, Kind, Operation, Response, Status

# The wait of a long poll. It bounds the cost of a dead connection.
_POLL_SECONDS = 5.0

# Each long poll needs a connection. Further holders learn of a removal from their heartbeats.
_WATCHED_MAX = 32

# Most holds end within this time, and so need no long poll.
_WATCH_DELAY_SECONDS = 0.1

# A balancer can send each request to another member, so a slow one is repeated this often within the attempt timeout.
_ATTEMPTS = 4


class Fallback:
    """Carries the operations of a session as HTTP calls, for members of release 0.3 and for balancers without WebSockets."""

    def __init__(self, http: Http, address: str, receive: Callable[[Response], None]) -> None:
        self._http, self._address, self._receive = http, address, receive
        self._tasks: dict[int, asyncio.Task[None]] = {}
        # Each reads the state of an acquisition or observation, and reports a change.
        self._checks: dict[int, Callable[[], Awaitable[object]]] = {}
        self._calls, self._renewals, self._watches = map(asyncio.Semaphore, (CALLS_MAX, 4 * CALLS_MAX, _WATCHED_MAX))

        # The member has just responded to the WebSocket.
        asyncio.get_running_loop().call_soon(receive, Response())

    def send(self, operations: list[Operation]) -> None:
        for operation in operations or [Operation(number=0)]:
            self._tasks[operation["number"]] = spawn(self._run(operation))

    def close(self) -> None:
        for task in self._tasks.values():
            task.cancel()

    async def _run(self, operation: Operation) -> None:
        try:
            await self._execute(operation["number"], operation)
        except RefusedError as refusal:
            number = operation["confirm"]["operation"] if "confirm" in operation else operation["number"]
            self._end(Event(number, Kind.FAILED, failure=Status.of(refusal)))
        except UnavailableError as error:
            self._receive(Response(end=Status(UNAVAILABLE, str(error).partition(" is unavailable: ")[2])))
        finally:
            self._tasks.pop(operation["number"], None)

    async def _execute(self, number: int, operation: Operation) -> None:
        if "acquire" in operation:
            await self._acquire(number, operation["acquire"])
        elif "observe" in operation:
            self._checks[number] = lambda: self._observe(number, operation["observe"]["key"])
            await self._checks[number]()
        elif "confirm" in operation:
            if check := self._checks.get(confirmed := operation["confirm"]["operation"]):
                await check()
                self._report(Event(confirmed, Kind.CONFIRMED))
        elif "renew" in operation:
            renewal = Request("POST", f"/v1/sessions/{operation['renew']['lease_id']}/renew")
            renewed = await _unless(self._call(renewal, self._renewals), 404)
            self._report(Event(number, Kind.RENEWED, ttl=float(renewed["ttl"].removesuffix("s")) if renewed else 0))
        elif "release" in operation:
            self._stop(operation["release"]["acquisition"])
            if operation["release"].get("fencing_token"):
                raise RefusedError(405, "the fallback releases a lock by revoking its lease")
        else:
            with suppress(RefusedError):
                await (next(iter(self._checks.values()))() if self._checks else self._call(IDENTIFY, self._calls))
            self._receive(Response())

    async def _observe(self, number: int, key: str) -> None:
        entries = to_entries(await self._call(range_request(key), self._calls))
        self._report(Event(number, Kind.CHANGED, revision=entries[0].modified if entries else 0))

    async def _acquire(self, number: int, acquire: Acquire) -> None:
        folder, _, name = acquire["queue"][:-1].partition("/")
        path = f"/v1/{folder}/{segment(name)}"
        token = acquire["fencing_token"] if acquire["is_granted"] else 0

        async def check(request: Request = Request("GET", path)) -> Json:
            expected = token
            holder: Json = (await self._call(request, self._watches if request.wait else self._calls)).get("holder", {})
            if expected and (holder.get("key"), holder.get("fencing_token")) != (acquire["key"], str(expected)):
                self._end(Event(number, Kind.LOST))
            return holder

        self._checks[number] = check
        if token:
            await check()
        elif not (token := await self._wait(number, f"{path}/{'acquire' if folder == 'locks' else 'campaign'}", acquire)):
            self._end(Event(number, Kind.BUSY))
            return

        # These routes ignore the delay marker, so the owner must read it.
        self._report(Event(number, Kind.GRANTED, token, is_delayed=bool(acquire["delay_marker"])))
        poll = Request("GET", f"{path}?fencing_token={token}&wait={duration(_POLL_SECONDS)}", wait=_POLL_SECONDS)
        await asyncio.sleep(_WATCH_DELAY_SECONDS)
        while number in self._checks:
            try:
                await check(poll)
            except (RefusedError, UnavailableError) as error:
                await _pause_after_poll(error)
                await check()

    async def _wait(self, number: int, path: str, acquire: Acquire) -> int:
        """Returns the fencing token, or 0 if a try has failed."""
        wait = 0.0
        while True:
            body = {"lease_id": str(acquire["lease_id"]), "value": acquire["value"], "keep_position": not acquire["is_try"]}
            request = Request("POST", path, {**body, "wait": duration(wait)}, wait)
            try:
                response = await _unless(self._call(request, None if wait else self._calls, can_overlap=False), 409)
            except (RefusedError, UnavailableError) as error:
                if not wait:
                    raise
                await _pause_after_poll(error)
                wait = 0
                continue
            if response or acquire["is_try"]:
                return int(response["holder"]["fencing_token"]) if response else 0
            self._report(Event(number, Kind.QUEUED))
            wait = _POLL_SECONDS

    async def _call(self, request: Request, limit: asyncio.Semaphore | None, can_overlap: bool = True) -> Json:
        """A change of the users can outdate one sign-in, so only a second 401 is definite."""
        attempts = _ATTEMPTS if can_overlap and not request.wait else 1
        async with limit or nullcontext():
            response = await _unless(self._send(request, attempts), 401)
            return await self._send(request, attempts) if response is None else response

    async def _send(self, request: Request, attempts: int) -> Json:
        sent: list[asyncio.Task[Json]] = []
        try:
            while not (ended := [one for one in sent if one.done()]):
                sent.append(spawn(self._http.send(self._address, request)))
                timeout = self._http.attempt_timeout / attempts if len(sent) < attempts else None
                await asyncio.wait(sent, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)
            return ended[0].result()
        finally:
            for one in sent:
                one.cancel()

    def _report(self, event: Event) -> None:
        self._receive(Response([event]))

    def _end(self, event: Event) -> None:
        self._stop(event.number)
        self._report(event)

    def _stop(self, number: int) -> None:
        self._checks.pop(number, None)
        if task := self._tasks.pop(number, None):
            task.cancel()


async def _pause_after_poll(error: RefusedError | UnavailableError) -> None:
    """A long poll can meet a frozen member, or exceed the application's budget for them. A short call then tests the address."""
    if isinstance(error, RefusedError) and error.status != 429:
        raise error
    await asyncio.sleep(1)


async def _unless(call: Awaitable[Json], status: int) -> Json | None:
    try:
        return await call
    except RefusedError as refusal:
        if refusal.status != status:
            raise
        return None
