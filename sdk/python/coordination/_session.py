import threading
from collections.abc import Callable
from contextlib import suppress

from ._cancellation import Cancellation
from ._errors import CoordinationError, RefusedError
from ._time import backoff, duration, now
from ._transport import Request, Transport

# The part of the TTL that the client relies on. The rest allows for clocks that run at different rates.
_TRUSTED_SHARE = 0.9

# Timeouts stand still while the machine is suspended, so the deadline is checked at least this often.
_CHECK_SECONDS = 1.0


class Session:
    """A lease that is renewed in the background. Thread-safe.

    It counts as lost before a member can let it expire: its deadline is measured from the sending of the last confirmed request. A lost
    session stays lost. The deadline has its own thread, because a renewal can block in a name lookup.
    """

    def __init__(self, transport: Transport, ttl: float, cancel: Cancellation) -> None:
        request = Request("POST", "/v1/sessions", {"ttl": duration(ttl)})
        self._confirmed, response = transport.retry(lambda: (now(), transport.send(request, cancel)), cancel)
        self.id: str = response["lease_id"]
        self.ttl = float(response["ttl"].removesuffix("s"))
        self.lost = Cancellation()
        self._transport = transport
        self._mutex = threading.RLock()
        self._ending = threading.RLock()
        self._is_ended = False
        self._is_stopped = False
        self.repeat(self._renew)
        self.repeat(lambda: self.lost.wait(min(self.remaining(), _CHECK_SECONDS)))

    def remaining(self) -> float:
        """Reads the clock, so it is also right directly after a pause of the process."""
        with self._mutex:
            remaining = self._deadline() - now()
        if remaining <= 0:
            self.lost.cancel()
        return 0.0 if self.lost.is_cancelled else remaining

    def on_lost(self, callback: Callable[[], object]) -> None:
        """Calls back when the session is lost, but not when its owner stops it."""
        self.lost.subscribe(lambda: self._is_stopped or callback())

    def repeat(self, step: Callable[[], object]) -> None:
        """Starts a thread that repeats a step until the session is lost. A definite refusal of the step loses the session."""
        def run() -> None:
            failures, is_user_rejected = 0, False
            try:
                while not self.lost.is_cancelled:
                    try:
                        step()
                        failures, is_user_rejected = 0, False
                    except CoordinationError as error:
                        # A change of the users can outdate one sign-in. Each request signs in again, so a second 401 is definite.
                        status = error.status if isinstance(error, RefusedError) else None
                        if status == 403 or (status == 401 and is_user_rejected):
                            return
                        is_user_rejected = status == 401

                        # Other failures may pass. If they stop the renewals, the deadline ends the session.
                        self.lost.wait(backoff(failures))
                        failures += 1
            finally:
                self.lost.cancel()

        threading.Thread(target=run, name=f"coordination-session-{self.id}", daemon=True).start()

    def stop(self) -> None:
        """Stops the renewals, and wakes the threads that wait for a loss."""
        if self.remaining() > 0:
            self._is_stopped = True
        self.lost.cancel()

    def end(self) -> None:
        """Ends the session, which deletes its keys. If no member accepts that, the session expires."""
        self.stop()
        with self._ending, suppress(CoordinationError):
            if not self._is_ended:
                self._is_ended = True
                self._transport.call(Request("DELETE", f"/v1/sessions/{self.id}"), Cancellation())

    def _deadline(self) -> float:
        return self._confirmed + self.ttl * _TRUSTED_SHARE

    def _renew(self) -> None:
        self.lost.wait(self._confirmed + self.ttl / 3 - now())
        sent = now()
        try:
            self._transport.send(Request("POST", f"/v1/sessions/{self.id}/renew", timeout=self.ttl / 4), self.lost)
        except RefusedError as refusal:
            if refusal.status == 404:
                self.lost.cancel()
            raise
        with self._mutex:
            is_in_time = now() < self._deadline()
            if is_in_time:
                self._confirmed = sent
        if not is_in_time:
            self.lost.cancel()
