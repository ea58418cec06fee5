"""Locks, leader elections and service registration for a Coordination cluster."""

from ._cancellation import Cancellation
from ._client import Client, Holder
from ._errors import CancelledError, CoordinationError, RefusedError, UnavailableError
from ._lock import Lock
from ._registration import Instance, Registration

__all__ = [
    "Cancellation", "CancelledError", "Client", "CoordinationError", "Holder", "Instance", "Lock", "RefusedError", "Registration",
    "UnavailableError",
]
