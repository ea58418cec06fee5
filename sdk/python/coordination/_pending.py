import asyncio.coroutines
import inspect
from collections.abc import Callable, Coroutine, Generator
from contextlib import AbstractAsyncContextManager, AsyncExitStack
from typing import Any, TypeVar

T = TypeVar("T", bound=AbstractAsyncContextManager[Any] | None)
F = TypeVar("F", bound=Callable[..., Any])


class Pending(Coroutine[Any, Any, T]):
    """A coroutine that also works in `async with`, which then releases its result."""

    def __init__(self, coroutine: Coroutine[Any, Any, T]) -> None:
        self._coroutine = coroutine
        self._scope = AsyncExitStack()

    def __await__(self) -> Generator[Any, None, T]:
        return self._coroutine.__await__()

    def send(self, value: Any) -> Any:
        return self._coroutine.send(value)

    def throw(self, *error: Any, **_: Any) -> Any:
        return self._coroutine.throw(*error)

    def close(self) -> None:
        self._coroutine.close()

    async def __aenter__(self) -> T:
        result = await self._coroutine
        scope: AbstractAsyncContextManager[Any] | None = result
        if scope is not None:
            await self._scope.enter_async_context(scope)
        return result

    async def __aexit__(self, *failure: Any) -> None:
        await self._scope.__aexit__(*failure)


def mark_async(method: F) -> F:
    """Makes mocks and decorators treat a method as `async def`. A real one could not enter its scope in the caller's task."""
    if mark := getattr(inspect, "markcoroutinefunction", None):
        mark(method)
    else:
        setattr(method, "_is_coroutine", getattr(asyncio.coroutines, "_is_coroutine"))
    return method
