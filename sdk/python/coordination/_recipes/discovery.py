import asyncio
import dataclasses
import os
import random
from collections.abc import Callable
from contextlib import suppress

from .._connection.http import Json, Request, segment
from .._errors import CoordinationError, RefusedError, UnavailableError, log
from .context import Context

_REFUSED_PAUSE_SECONDS = 5.0

# The application may seed the shared generator alike in all its processes.
_random = random.SystemRandom()


@dataclasses.dataclass(frozen=True)
class Instance:
    """An instance of a service in the registry. Its weight includes rollouts and splits."""

    id: str
    address: str
    port: int
    ports: dict[str, int]
    tags: list[str]
    metadata: dict[str, str]
    zone: str
    version: str
    weight: int


@dataclasses.dataclass(frozen=True)
class Snapshot:
    instances: list[Instance]
    draining: list[Instance]
    leader: Instance | None


class Service:
    """A watched copy of a service. It needs no request, and keeps its last state during an outage. Thread-safe."""

    def __init__(self, name: str, first: Snapshot, resume: Callable[["Service"], object]) -> None:
        """:param resume: Starts the client again in a forked process, and refreshes the copy."""
        self.name = name
        self._snapshot, self._resume, self._process = first, resume, os.getpid()

    @property
    def instances(self) -> list[Instance]:
        """The instances that accept work, with their effective weights."""
        return list(self._read().instances)

    @property
    def leader(self) -> Instance | None:
        """The instance that has announced the latest leadership."""
        return self._read().leader

    def pick(self, *, id: str | None = None, tag: str | None = None, zone: str | None = None, version: str | None = None) -> Instance:
        """Chooses an instance at random by weight, and a draining one only if no other matches. Raises UnavailableError if none does."""
        snapshot = self._read()
        for instances in (snapshot.instances, snapshot.draining):
            if found := [
                one for one in instances
                if id in (None, one.id) and tag in (None, *one.tags) and zone in (None, one.zone) and version in (None, one.version)
            ]:
                weights = [one.weight for one in found]
                return _random.choices(found, weights if any(weights) else None)[0]
        wanted = {name: value for name, value in {"id": id, "tag": tag, "zone": zone, "version": version}.items() if value is not None}
        raise UnavailableError(f"the service {self.name} has no usable instance" + (f" with {wanted}" if wanted else ""))

    def _read(self) -> Snapshot:
        if self._process != os.getpid():
            self._resume(self)
            self._process = os.getpid()
        return self._snapshot


async def refresh_service(context: Context, service: Service) -> None:
    """The copy from before a fork can be hours old. During an outage, it stays in use."""
    with suppress(CoordinationError, asyncio.TimeoutError):
        service._snapshot = await asyncio.wait_for(read_service(context, service.name), context.settings.attempt_timeout)


async def follow_service(context: Context, service: Service) -> None:
    has_warned = False

    async def read() -> bool:
        nonlocal has_warned
        service._snapshot, has_warned = await read_service(context, service.name), False
        return False

    while True:
        try:
            await context.watcher.follow([f"services/{service.name}/", f"services-rollouts/{service.name}", "config/proxy/state"], read)
        except RefusedError as refusal:
            if not has_warned:
                log.warning("Cannot follow the service %s; its last instances stay in use: %s", service.name, refusal)
            has_warned = True
            await asyncio.sleep(_REFUSED_PAUSE_SECONDS)


async def read_first(context: Context, name: str) -> Snapshot:
    """An outage does not stop a program that starts."""
    try:
        return await read_service(context, name)
    except UnavailableError as error:
        log.warning("The service %s has no instances until a member responds: %s", name, error)
        return Snapshot([], [], None)


async def read_service(context: Context, name: str) -> Snapshot:
    path = f"/v1/services/{segment(name)}?all=true"
    try:
        listed = (await context.http.call(Request("GET", f"{path}&split=true")))["instances"]
    except RefusedError as refusal:
        # Release 0.3 refuses the parameter.
        if refusal.status != 400:
            raise
        listed = (await context.http.call(Request("GET", path)))["instances"]
    leader = max((one for one in listed if int(one["leader_token"])), key=lambda one: int(one["leader_token"]), default=None)
    usable = [one for one in listed if one["status"] != "critical" and one.get("split_weight") != 0]
    return Snapshot(
        [_to_instance(one) for one in usable if not one["draining"]], [_to_instance(one) for one in usable if one["draining"]],
        _to_instance(leader) if leader and leader["status"] != "critical" else None)


def _to_instance(listed: Json) -> Instance:
    fields = {**listed, "weight": listed.get("split_weight") or listed["weight"]}
    return Instance(*(fields[field.name] for field in dataclasses.fields(Instance)))
