import asyncio
import atexit
import ctypes
import functools
import multiprocessing.util
import os
import threading
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any, TypeVar

from ._errors import CancelledError, log
from ._processes import has_children
from ._recipes.context import Context, Settings
from ._recipes.position import Owner, Position
from ._recipes.registration import KeptInstance
from ._signals import call_before_fatal_signal, may_follow_signal
from ._tasks import Condition, spawn
from ._thread import Call, Loop

T = TypeVar("T")

_CHECK_SECONDS = 0.05

# A close and an exit wait this long for the holder of a lock without a scope. It may never call `release`.
_GRACE_SECONDS = 0.1

_cores: set["Core"] = set()


class Core:
    """A client in one process: its thread, what it holds, and the rule for closing it. Nothing is released while its work may still run.

    Any thread can call the public methods. Everything else runs on the client's thread, so an application that blocks its own event loop
    keeps its locks.
    """

    def __init__(self, settings: Settings) -> None:
        self.context, self.loop = Context(settings), Loop()
        self._holds: set[Position] = set()
        self._instances: set[KeptInstance] = set()
        self._waits: set[asyncio.Task[Any]] = set()
        self._changed = Condition()
        self._is_draining = self._is_closing = self._is_overdue = self._is_unreferenced = False
        self.loop.find_slack = lambda: 0 if self._holds or self.loop.calls or self._is_draining else settings.ttl / 4
        self._thread = threading.Thread(target=lambda: self.loop.serve(self._run()), name="coordination", daemon=True)

    def start(self) -> None:
        self._thread.start()
        _cores.add(self)
        _hook_worker_exit(os.getpid())

    def close_when_idle(self) -> None:
        """Called when the client was collected without being closed. Its locks and registrations can still be in use."""
        self._is_unreferenced = True
        self.loop.post(self._changed.notify)

    def call(self, work: Callable[[Context], Awaitable[T]], discard: Callable[[T], object] | None = None) -> Call[T]:
        """Prepares a call that the closing of the client cancels."""
        async def run() -> T:
            task = asyncio.current_task()
            if self._is_closing or not task:
                raise CancelledError("the client is closed")
            self._waits.add(task)
            try:
                if self.loop.releases:
                    await asyncio.wait(self.loop.releases)
                return await work(self.context)
            finally:
                self._waits.remove(task)
                self._changed.notify()

        return Call(self.loop, run, discard)

    def hold(self, acquire: Callable[[], Awaitable[Position | None]]) -> Call[Position | None]:
        owner = Owner.current()

        async def run(_: Context) -> Position | None:
            if position := await acquire():
                self._add(position, owner)
            return position

        return self.call(run, lambda position: position and position.leave())

    def register(self, instance: KeptInstance) -> Call[None]:
        async def run(_: Context) -> None:
            if self._is_draining:
                raise CancelledError("the client is closed")
            self._instances.add(instance)
            instance.on_closed = self._remove
            await instance.start()

        return self.call(run, lambda _: instance.close())

    def close(self, blocks_thread: bool) -> Call[None]:
        """Prepares the call that closes the client. It ends with a CancelledError when the client's thread has ended."""
        caller, is_own_end = Owner.current(), not may_follow_signal()

        def needs_caller(position: Position) -> bool:
            """A signal handler can have interrupted the work."""
            return position.owner == caller or bool(blocks_thread and position.owner and position.owner.thread is caller.thread)

        async def run() -> None:
            self._is_draining = True
            self._changed.notify()
            await self._changed.until(lambda: self._is_closing and not self._waits)

            # Programs for release 0.3 release by closing the client.
            for position in [one for one in self._holds if is_own_end and one.owner == caller and not one.is_scoped]:
                position.release()
            await self._await_scopes(needs_caller)

        if self._holds:
            call_before_fatal_signal(_exit_all)
        return Call(self.loop, run)

    def exit(self) -> None:
        """Called when the process ends. Completes the releases, and releases the locks of a closed client whose work ends with it."""
        def is_over(position: Position) -> bool:
            owner = position.owner
            return not (position.is_scoped or is_parent or (owner and owner.thread is not caller and owner.thread.is_alive()))

        async def finish() -> None:
            if self._is_draining and not all(map(is_over, self._holds)):
                await asyncio.sleep(_GRACE_SECONDS)
            ended = [one for one in self._holds if one.releasing or (self._is_draining and is_over(one))]
            ended = [one for one in ended if one.leaving or not one.jobs.find_running()]
            for position in self._holds.difference(ended) if self._is_draining else ():
                log.warning("%s is left to expire, because its work may still run. Release it before the exit.", position.ticket.key)
            if is_parent and self._holds.difference(ended):
                self.context.leases.disable_crash_proof()
            await asyncio.gather(*(position.leave() for position in ended))

        # A child process outlives this one, and can work under any of its locks.
        caller, is_parent = threading.current_thread(), has_children()
        with suppress(CancelledError):
            Call(self.loop, finish).wait()

    def _add(self, position: Position, owner: Owner) -> None:
        def remove() -> None:
            self._holds.discard(position)
            self._changed.notify()

        position.owner, position.on_end, position.jobs.state = owner, remove, "held"
        self._holds.add(position)
        if self._is_closing:
            position.stop()

    def _remove(self, instance: KeptInstance) -> None:
        self._instances.discard(instance)
        self._changed.notify()

    async def _await_scopes(self, needs_caller: Callable[[Position], bool]) -> None:
        """After the last release, the end of the client's thread cancels this."""
        await self._changed.until(lambda: not self._holds, _GRACE_SECONDS)
        while not self._holds or (not self._is_overdue and any(one.is_scoped and not needs_caller(one) for one in self._holds)):
            await asyncio.sleep(_CHECK_SECONDS)
        for position in (one for one in self._holds if not one.is_scoped):
            log.warning("%s stays held after the close, until you release it or the process ends.", position.ticket.key)

    async def _run(self) -> None:
        await self._changed.until(lambda: self._is_draining or (self._is_unreferenced and not (self._holds or self._instances)))

        # The last requests of an instance can still need locks.
        await asyncio.gather(*(instance.close() for instance in self._instances))
        self._is_closing = True
        for wait in self._waits:
            wait.cancel()
        for position in list(self._holds):
            position.stop()
        self._changed.notify()
        spawn(self._report_overdue())
        await self._changed.until(lambda: not self._holds and not self._waits)
        await self.context.leases.close()
        self.context.session.close()
        await asyncio.sleep(_CHECK_SECONDS)
        while tasks := asyncio.all_tasks() - {asyncio.current_task()}:
            for task in tasks:
                task.cancel()
            await asyncio.wait(tasks, timeout=_CHECK_SECONDS)
        await self.context.http.close()
        _cores.discard(self)

    async def _report_overdue(self) -> None:
        timeout = self.context.settings.stop_timeout
        await asyncio.sleep(timeout)
        self._is_overdue = True
        for position in (one for one in self._holds if one.is_scoped and not one.leaving):
            log.warning("%s was not released within %s s after the close; it stays held until its work ends.", position.ticket.key, timeout)


def _abandon_all() -> None:
    while _cores:
        core = _cores.pop()
        core.loop.abandon()
        _leak(core)


def _leak(core: Core) -> None:
    """Finalizers would run the cleanup of the parent's tasks and connections when the child exits."""
    if hasattr(ctypes, "pythonapi"):
        ctypes.pythonapi.Py_IncRef(ctypes.py_object((core, asyncio.all_tasks(core.loop))))


class _LastExitHandler:
    """The application's exit handlers can still work, or stop child processes. atexit drops its references after the last of them."""

    _is_exiting = False

    def __call__(self) -> None:
        self._is_exiting = True

    def __del__(self) -> None:
        if self._is_exiting:
            _exit_all()


def _exit_all() -> None:
    for core in _cores.copy():
        if core.loop.is_inherited:
            _leak(core)
        else:
            core.exit()


@functools.cache
def _hook_worker_exit(_process: int) -> None:
    """A worker of multiprocessing exits without atexit. A negative priority follows the end of its own workers."""
    if multiprocessing.parent_process():
        multiprocessing.util.Finalize(None, _exit_all, exitpriority=-100)


atexit.register(_LastExitHandler())
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_abandon_all)
