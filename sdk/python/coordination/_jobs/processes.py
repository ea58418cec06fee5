"""Gives each asyncio subprocess of a lock's work a task, so that the rules for tasks apply to it."""

import asyncio
import functools
from asyncio.subprocess import Process
from collections.abc import Awaitable, Callable
from contextlib import suppress

from .._tasks import spawn
from .scope import find_scopes
from .wrapping import wrap_everywhere


@functools.cache
def install() -> None:
    _wrap(asyncio.create_subprocess_exec)
    _wrap(asyncio.create_subprocess_shell)


def _wrap(create: Callable[..., Awaitable[Process]]) -> None:
    async def create_tracked(*args: object, **options: object) -> Process:
        process = await create(*args, **options)
        if any(scope.package for scope in find_scopes()):
            spawn(_follow(process))
        return process

    wrap_everywhere(create, create_tracked)


async def _follow(process: Process) -> None:
    while process.returncode is None:
        try:
            await process.wait()
        except asyncio.CancelledError:
            if not find_scopes():
                raise
            with suppress(ProcessLookupError):
                process.terminate()
