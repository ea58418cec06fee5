"""Locks, leader elections, service registration and discovery for a Coordination cluster."""

from ._async_client import AsyncClient
from ._cancellation import Cancellation
from ._client import Client
from ._errors import CancelledError, CoordinationError, LockBusyError, LockLostError, RefusedError, UnavailableError
from ._lock import AsyncLock, Lock
from ._recipes.discovery import Instance, Service
from ._recipes.holder import LockHolder
from ._recipes.leader import Holder
from ._registration import AsyncRegistration, Registration

__all__ = [
    "AsyncClient", "AsyncLock", "AsyncRegistration", "Cancellation", "CancelledError", "Client", "CoordinationError", "Holder", "Instance",
    "Lock", "LockBusyError", "LockHolder", "LockLostError", "RefusedError", "Registration", "Service", "UnavailableError",
]
