import asyncio
from collections.abc import Callable
from contextlib import suppress

import aiohttp

from .._connection.cluster import CLUSTER_HEADER
from .._connection.http import Http
from .._tasks import spawn
from .codec import decode, encode, encode_hello
from .machine import Link
from .messages import UNAVAILABLE, UNIMPLEMENTED, Operation, Response, Status

# A frozen member does not respond to the close frame.
_CLOSE_SECONDS = 0.02


class WebSocket:
    """Carries a session on a WebSocket."""

    def __init__(self, http: Http, link: Link, receive: Callable[[Response], None]) -> None:
        self._http, self._address, self._receive = http, link.address, receive
        self._unsent: asyncio.Queue[bytes] = asyncio.Queue()
        self._unsent.put_nowait(encode_hello({"token": link.token} if link.token else http.endpoints.read_credentials()))
        self._task = spawn(self._run())

    def send(self, operations: list[Operation]) -> None:
        self._unsent.put_nowait(encode(operations))

    def close(self) -> None:
        self._task.cancel()

    async def _run(self) -> None:
        expected = self._http.endpoints.pin.name
        status = Status(UNAVAILABLE, "the connection was closed")
        try:
            # An idle connection of the calls could lead to the frozen member that this link replaces.
            async with self._http.create_pool() as pool:
                headers = {CLUSTER_HEADER: expected or "any"}
                await self._read(await pool.ws_connect(f"{self._address}/v1/attach", protocols=["coordination.v1"], headers=headers))
        except aiohttp.WSServerHandshakeError as refusal:
            received = {str(name).lower(): value for name, value in dict(refusal.headers or {}).items()}
            problem = self._http.endpoints.check_cluster(self._address, expected, received)
            is_unavailable = problem or (refusal.status >= 500 and refusal.status != 501)
            status = Status(UNAVAILABLE if is_unavailable else UNIMPLEMENTED, problem or f"status {refusal.status}")
        except Exception as error:
            # Any failure of the connection or of a message ends only this link.
            status = Status(UNAVAILABLE, str(error) or repr(error))
        self._receive(Response(end=status))

    async def _read(self, socket: aiohttp.ClientWebSocketResponse) -> None:
        writing = spawn(self._write(socket))
        try:
            while (message := await socket.receive()).type == aiohttp.WSMsgType.BINARY:
                self._receive(decode(message.data))
        finally:
            writing.cancel()
            with suppress(asyncio.TimeoutError):
                await asyncio.wait_for(socket.close(), _CLOSE_SECONDS)

    async def _write(self, socket: aiohttp.ClientWebSocketResponse) -> None:
        # The reader reports the end of the connection.
        with suppress(OSError, aiohttp.ClientError):
            while True:
                await socket.send_bytes(await self._unsent.get())
