import base64
import http.client
import re
import socket
import ssl
import threading
from contextlib import suppress
from urllib.parse import urlsplit

from ._cancellation import Cancellation
from ._time import now

# Members and load balancers close idle connections, so older ones are not used again.
_IDLE_SECONDS_MAX = 30.0


class Endpoint:
    """The connections to one member. Thread-safe."""

    def __init__(self, url: str, tls: ssl.SSLContext | None) -> None:
        parts = urlsplit(url.strip())
        has_ca = tls is not None and tls.verify_mode != ssl.CERT_NONE
        if parts.scheme not in (("https",) if has_ca else ("http", "https")) or not parts.hostname:
            schemes = "https://, because a CA is set" if has_ca else "http:// or https://"
            shown = re.sub("[^/]*@", "", url)
            raise ValueError(f"the endpoint {shown!r} must begin with {schemes}")
        self._tls = (tls or ssl.create_default_context()) if parts.scheme == "https" else None
        self._host, self._port, self._base = parts.hostname, parts.port or (443 if self._tls else 80), parts.path.rstrip("/")
        self._mutex = threading.Lock()
        self._idle: list[tuple[http.client.HTTPConnection, float]] = []
        self.name = f"{parts.scheme}://{self._host}:{self._port}"

        #: Cancelled and replaced when a request fails. That ends the long polls, which cannot notice a frozen member.
        self.failure = Cancellation()

    def exchange(
        self, method: str, path: str, body: bytes | None, headers: dict[str, str], timeout: float, wait: float, cancel: Cancellation
    ) -> tuple[int, bytes, http.client.HTTPMessage]:
        """Returns the status, body and headers of the response, for which the member has `wait` seconds more than the timeout."""
        connection = self._take_idle() or self._connect(timeout)
        try:
            channel = connection.sock
            channel.settimeout(timeout + wait)
            unsubscribe = cancel.subscribe(lambda: _interrupt(channel))
            try:
                connection.request(method, self._base + path, body, headers)
                response = connection.getresponse()
                result = response.status, response.read(), response.headers
            finally:
                unsubscribe()
        except BaseException:
            connection.close()
            raise
        if response.will_close or cancel.is_cancelled:
            connection.close()
        else:
            with self._mutex:
                self._idle.append((connection, now()))
        return result

    def reset(self) -> None:
        """Ends the long polls, and closes the idle connections."""
        with self._mutex:
            failure, self.failure = self.failure, Cancellation()
            idle, self._idle = self._idle, []
        failure.cancel()
        for connection, _ in idle:
            connection.close()

    def _take_idle(self) -> http.client.HTTPConnection | None:
        with self._mutex:
            while self._idle and now() - self._idle[0][1] > _IDLE_SECONDS_MAX:
                self._idle.pop(0)[0].close()
            return self._idle.pop()[0] if self._idle else None

    def _connect(self, timeout: float) -> http.client.HTTPConnection:
        connection = (
            http.client.HTTPSConnection(self._host, self._port, timeout=timeout, context=self._tls) if self._tls
            else http.client.HTTPConnection(self._host, self._port, timeout=timeout)
        )
        connection.connect()
        return connection


def find_authority(urls: list[str]) -> ssl.SSLContext | None:
    """Returns a context that trusts only the CA of a connection setting that ends with `#ca=...`."""
    text = next((url.partition("#ca=")[2] for url in urls if "#ca=" in url), None)
    if text is None:
        return None
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        context.load_verify_locations(cadata=base64.urlsafe_b64decode(text + "=="))
    except (ValueError, ssl.SSLError) as error:
        raise ValueError("the certificate after #ca= in the endpoints is damaged; copy the whole setting again") from error
    return context


def _interrupt(channel: socket.socket) -> None:
    """Wakes the thread that reads. The method of a TLS socket would also discard state that this thread uses."""
    with suppress(OSError):
        socket.socket.shutdown(channel, socket.SHUT_RDWR)
