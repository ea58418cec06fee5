from contextlib import suppress

from ._errors import CancelledError
from ._lock import BaseLock
from ._recipes.registration import KeptInstance
from ._thread import Call, Loop


class BaseRegistration:
    """An instance that the client keeps in the registry. It belongs to the process that has registered it, not to its forks."""

    def __init__(self, loop: Loop, instance: KeptInstance) -> None:
        self.id = instance.id
        self._loop, self._instance = loop, instance

    @property
    def is_registered(self) -> bool:
        """Whether the instance is in the registry, as far as this process knows."""
        return not self._loop.is_inherited and self._instance.is_registered

    def _get_instance(self, loop: Loop) -> KeptInstance:
        if loop is not self._loop:
            raise ValueError("the registration and the leadership must belong to the same client and process")
        return self._instance

    def _announce(self, leadership: BaseLock) -> Call[None]:
        instance = self._get_instance(leadership._loop)
        return Call(self._loop, lambda: instance.announce(leadership._position))


class Registration(BaseRegistration):
    """A registration of a `Client`."""

    def announce(self, leadership: BaseLock) -> None:
        """Makes this instance the leader of its service, until the leader's work must stop."""
        self._announce(leadership).wait()

    def close(self) -> None:
        """Drains and removes the instance. Stop serving requests afterwards. It never fails: without a response, the instance expires."""
        with suppress(CancelledError):
            Call(self._loop, self._instance.close).wait()

    def __enter__(self) -> "Registration":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncRegistration(BaseRegistration):
    """A registration of an `AsyncClient`."""

    async def announce(self, leadership: BaseLock) -> None:
        """See `Registration.announce`."""
        await self._announce(leadership).wait_async()

    async def close(self) -> None:
        """See `Registration.close`."""
        with suppress(CancelledError):
            await Call(self._loop, self._instance.close).wait_async()

    async def __aenter__(self) -> "AsyncRegistration":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
