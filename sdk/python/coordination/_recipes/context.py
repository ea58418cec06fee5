import asyncio
import os
from dataclasses import dataclass

from .._connection.endpoints import Endpoints
from .._connection.http import Http
from .._connection.store import Store
from .._connection.watcher import Watcher
from .._session.pool import LeasePool
from .._session.session import Session


@dataclass(frozen=True)
class Settings:
    endpoints: Endpoints
    ttl: float
    attempt_timeout: float
    request_timeout: float
    stop_timeout: float
    session_directory: str | os.PathLike[str] | None


class Context:
    """The parts of a client that its recipes share."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        #: The wait for a write that continues in the background. It allows for one failover.
        self.patience = 2 * settings.attempt_timeout
        self.http = Http(settings.endpoints, settings.attempt_timeout, settings.request_timeout)
        self.store, self.watcher, self.session = Store(self.http), Watcher(self.http), Session(self.http)
        self.leases = LeasePool(self.http, self.session, settings.session_directory)
        #: Holders describe themselves and ask about losses one at a time, so that a burst of locks delays no other call.
        self.descriptions = asyncio.Lock()
