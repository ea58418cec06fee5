"""Marks the jobs that outlast a wait for them. The application expects them to end, so they keep every kind of lock.

Other pool jobs and tasks can be endless in a program for release 0.3. So can the loser of a race, such as a wait for a stop event.
"""

import asyncio
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from typing import Any

from .scope import mark, share_mark


def wait(_: object, call: Callable[..., Any], /, fs: Any, *args: object, **options: object) -> object:
    fs, jobs = _read(fs)
    result = None
    try:
        return (result := call(fs, *args, **options))
    finally:
        _mark_unless_won(jobs, result, (*args, *options.values()))


async def wait_async(_: object, call: Callable[..., Any], /, fs: Any, *args: object, **options: object) -> object:
    fs, jobs = _read(fs)
    result = None
    try:
        return (result := await call(fs, *args, **options))
    finally:
        _mark_unless_won(jobs, result, options.values())


def iterate(_: object, call: Callable[..., object], /, fs: Any, *args: object, **options: object) -> object:
    """Wraps `as_completed`."""
    fs, jobs = _read(fs)
    _mark_all(jobs)
    return call(fs, *args, **options)


def combine(_: object, call: Callable[..., "asyncio.Future[Any]"], /, *args: object, **options: object) -> object:
    """Wraps `gather` and `shield`. Their future can end before its jobs, and this callback precedes the code that awaits it."""
    outer = call(*args, **options)
    jobs = getattr(outer, "_children", args)
    if outer.done():
        _mark_all(jobs)
    else:
        outer.add_done_callback(lambda _: _mark_all(jobs))
    return outer


def chain(_: object, call: Callable[..., None], source: object, destination: object) -> None:
    """A wait for the future of `run_in_executor` or `wrap_future` is a wait for the pool job."""
    call(source, destination)
    if asyncio.isfuture(destination):
        share_mark(source, destination)


def _read(jobs: Any) -> tuple[object, list[object]]:
    """Returns the argument for the call, and its items. The call itself rejects an invalid argument."""
    jobs = list(jobs) if isinstance(jobs, Iterator) else jobs
    return jobs, list(jobs) if isinstance(jobs, Collection) else []


def _mark_unless_won(jobs: list[object], result: Any, arguments: Iterable[object]) -> None:
    if not (result and result[0] and asyncio.FIRST_COMPLETED in arguments):
        _mark_all(result[1] if result else jobs)


def _mark_all(jobs: Iterable[object]) -> None:
    for job in jobs:
        # Some awaitables allow no weak reference.
        with suppress(TypeError):
            mark(job)
