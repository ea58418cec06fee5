import inspect
import math
import os
import ssl
import weakref
from collections.abc import Mapping, Sequence
from contextlib import suppress

from ._connection.endpoints import Endpoints
from ._core import Core
from ._errors import CancelledError
from ._recipes.acquisition import Acquisition
from ._recipes.context import Context, Settings
from ._recipes.discovery import Service, follow_service, read_first, refresh_service
from ._recipes.leader import Candidacy
from ._recipes.position import Position
from ._recipes.registration import KeptInstance
from ._registration import BaseRegistration
from ._tasks import spawn
from ._thread import Call
from ._time import TTL_MAX, check_seconds


class BaseClient:
    """What `Client` and `AsyncClient` share. Each process gets its own session, so a client can be created before a fork."""

    def __init__(
        self, endpoints: Sequence[str], *, user: str | None = None, password: str = "", tls: ssl.SSLContext | None = None,
        ttl: float = 15.0, attempt_timeout: float = 3.0, request_timeout: float = 10.0, stop_timeout: float = 10.0,
        session_directory: str | os.PathLike[str] | None = None,
    ) -> None:
        """Sends no request, and starts no thread. All times are in seconds.

        :param endpoints: The client URLs of the members, such as `http://127.0.0.1:2379`, in the order of preference. One string can
            have several, with commas.
        :param user: The user, if the cluster has users. The default is that of an endpoint such as `https://alice:secret@host`, or of the
            client certificate.
        :param tls: The CA to trust, and the client certificate. The default is the CA of an endpoint with `#ca=...`.
        :param ttl: The time after which the locks and instances of a crashed process are removed.
        :param attempt_timeout: The time for one member to respond before the next one is tried.
        :param request_timeout: The time for which a request is retried before it fails with an UnavailableError.
        :param stop_timeout: The time for which `close` waits for the work under locks.
        :param session_directory: A local directory in which the next process can prove a crash of this one. The default is
            `COORDINATION_SESSION_DIRECTORY`.
        """
        self._settings = Settings(
            Endpoints(endpoints, user, password, tls), check_seconds("ttl", ttl, 1, TTL_MAX),
            check_seconds("attempt_timeout", attempt_timeout, 0.001), check_seconds("request_timeout", request_timeout),
            check_seconds("stop_timeout", stop_timeout),
            os.environ.get("COORDINATION_SESSION_DIRECTORY") if session_directory is None else session_directory)
        self._cores: dict[int, Core] = {}
        self._services: dict[str, Service] = {}
        self._is_closed = False

    @property
    def _core(self) -> Core:
        """It needs no mutex, which a fork or a signal handler could find locked."""
        if core := self._cores.get(os.getpid()):
            return core
        if self._is_closed:
            raise CancelledError("the client is closed")
        created, inherited = Core(self._settings), list(self._services.values())
        core = self._cores.setdefault(os.getpid(), created)
        if core is created:
            created.loop.post(lambda: [spawn(follow_service(created.context, service)) for service in inherited])
            created.start()
            weakref.finalize(self, created.close_when_idle).atexit = False
        else:
            created.loop.close()
        return core

    def _lock(
        self, name: str, ttl: float | None, lock_delay: float, wait: float = math.inf, max_hold: float | None = None,
    ) -> Call[Position | None]:
        return self._core.hold(Acquisition(self._core.context, name, None, ttl, wait, lock_delay, max_hold=max_hold).run)

    def _campaign(self, name: str, value: str, ttl: float | None, priority: int) -> Call[Position | None]:
        return self._core.hold(Acquisition(self._core.context, name, value or "", ttl, priority=priority).run)

    def _create_candidacy(
        self, name: str, work: object, value: str | None, ttl: float | None, priority: int, registration: BaseRegistration | None,
    ) -> Candidacy:
        if not callable(work):
            raise TypeError("the second argument must be the work, as a function that takes the leadership")
        instance = registration._get_instance(self._core.loop) if registration else None
        return Candidacy(self._core.context, name, value, ttl, priority, instance)

    def _create_instance(
        self, service: str, id: str | None, drain: float, drain_timeout: float, ports: Mapping[str, int] | None, tags: Sequence[str],
        metadata: Mapping[str, str] | None, **fields: object,
    ) -> KeptInstance:
        fields.update(ports=dict(ports or {}), tags=[tags] if isinstance(tags, str) else list(tags), metadata=dict(metadata or {}))
        return KeptInstance(self._core.context, service, id, fields, drain, drain_timeout)

    def _discover(self, name: str) -> Call[Service]:
        async def discover(context: Context) -> Service:
            service = Service(name, await read_first(context, name), self._resume)
            if self._services.setdefault(name, service) is service:
                spawn(follow_service(context, service))
            return self._services[name]

        return self._core.call(discover)

    def _resume(self, service: Service) -> None:
        with suppress(CancelledError):
            self._core.call(lambda context: refresh_service(context, service)).wait()


def check_no_generator(result: object) -> None:
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("the work is a generator, which would run after the release; return a list instead")
