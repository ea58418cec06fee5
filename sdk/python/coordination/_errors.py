class CoordinationError(Exception):
    """The base class of this package's errors."""


class UnavailableError(CoordinationError):
    """No member responded in time."""


class CancelledError(CoordinationError):
    """The call was cancelled, or the client was closed."""


class RefusedError(CoordinationError):
    """A member refused the request, for example because the user has no permission. `status` is the HTTP status."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status
