import logging

log = logging.getLogger("coordination")


class CoordinationError(Exception):
    """The base class of this package's errors."""


class UnavailableError(CoordinationError):
    """No member responded in time."""


class CancelledError(CoordinationError):
    """The call was cancelled, or the client was closed."""


class LockBusyError(CoordinationError):
    """The lock did not become available within the wait."""


class LockLostError(CoordinationError):
    """The lock may have another holder."""


class RefusedError(CoordinationError):
    """A member refused the request, for example because the user has no permission. `status` is the HTTP status."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status

    def __reduce__(self) -> tuple[type["RefusedError"], tuple[int, str]]:
        """A process pool pickles the errors of its workers."""
        return RefusedError, (self.status, str(self))


def has_status(error: BaseException, *statuses: int) -> bool:
    return isinstance(error, RefusedError) and error.status in statuses
