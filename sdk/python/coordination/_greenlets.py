"""Support for gevent. It runs threads as greenlets, but asyncio has one running loop per thread, so the client hides its own."""

import asyncio
import gc
import inspect
import sys
from collections.abc import Callable
from typing import Any
from weakref import WeakKeyDictionary


class _Switcher:
    """Swaps the running loop at each switch from or to the greenlet of a client."""

    def __init__(self, previous: Any) -> None:
        self._previous = previous
        self._loops: WeakKeyDictionary[object, Any] = WeakKeyDictionary()
        self._application_loop: Any = None

    def add(self, current: object) -> None:
        self._loops[current], self._application_loop = None, asyncio._get_running_loop()
        asyncio._set_running_loop(None)

    def __call__(self, event: str, greenlets: tuple[object, object]) -> None:
        origin, target = greenlets
        if origin in self._loops:
            self._loops[origin] = asyncio._get_running_loop()
            asyncio._set_running_loop(self._application_loop)
        if target in self._loops:
            self._application_loop = asyncio._get_running_loop()
            asyncio._set_running_loop(self._loops[target])
        if self._previous:
            self._previous(event, greenlets)


def isolate_loop() -> None:
    """Called by the client's thread before it runs its loop. It does nothing on a real thread."""
    greenlet = sys.modules.get("greenlet")
    if greenlet and greenlet.getcurrent().parent is not None:
        if not isinstance(greenlet.gettrace(), _Switcher):
            greenlet.settrace(_Switcher(greenlet.gettrace()))
        greenlet.gettrace().add(greenlet.getcurrent())


def is_in_hub() -> bool:
    """Returns whether gevent's event loop is the caller. It runs signal handlers, and cannot wait."""
    gevent = sys.modules.get("gevent")
    return gevent is not None and isinstance(gevent.getcurrent(), gevent.hub.Hub)


def follow_greenlet(handle: Any) -> Callable[[], bool]:
    """The `map` of a pool ends with its first failure, so it also counts as running while its other parts do."""
    def is_part(greenlet: Any) -> bool:
        """The link to a spawner is weak. If that was collected, it can have been a step of the map."""
        is_related = getattr(greenlet, "spawn_tree_locals", None) is handle.spawn_tree_locals
        spawner = getattr(greenlet, "spawning_greenlet", None)
        return greenlet is handle or (is_related and spawner is not None and (spawner() is None or is_part(spawner())))

    # The only link to the pool is one of its methods, in a private field.
    methods = filter(inspect.ismethod, (*gc.get_referents(handle), getattr(handle, "_run", None)))
    pools: list[Any] = [method.__self__ for method in methods if hasattr(method.__self__, "greenlets")]
    return lambda: not handle.ready() or any(is_part(one) for pool in pools for one in pool.greenlets.copy())
