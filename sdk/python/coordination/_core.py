import asyncio
import atexit
import ctypes
import functools
import multiprocessing.util
import os
import threading
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from typing import Any, TypeVar

from ._errors import CancelledError, log
from ._jobs import Job, background, find_running_jobs, waiting
from ._jobs.processes import has_workers
from ._jobs.stacks import Daemons, may_work
from ._recipes.context import Context, Settings
from ._recipes.position import Position
from ._recipes.registration import KeptInstance
from ._signals import call_before_fatal_signal
from ._tasks import Condition, spawn
from ._thread import Call, Loop, OwnThread

T = TypeVar("T")

# The time between two checks whether the application's other threads have ended.
_CHECK_SECONDS = 0.05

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
        self._thread = OwnThread(target=lambda: self.loop.serve(self._run()), name="coordination", daemon=True)

    def start(self) -> None:
        with background():
            self._thread.start()
        _cores.add(self)
        _hook_worker_exit(os.getpid())
        call_before_fatal_signal(_exit_all)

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

    def hold(self, acquire: Callable[[], Awaitable[Position | None]], queue: str = "") -> Call[Position | None]:
        """:param queue: The lock or election, if the wait has no limit."""
        owner, jobs = threading.current_thread(), list[Job]()

        async def run(_: Context) -> Position | None:
            with waiting(jobs, queue):
                position = await acquire()
            if position:
                self._add(position, owner)
            return position

        call: Call[Position | None] = self.call(run, lambda position: position and position.leave())
        call.on_begin = lambda: jobs.extend(find_running_jobs() if queue else ())
        return call

    def register(self, instance: KeptInstance) -> Call[None]:
        async def run(_: Context) -> None:
            if self._is_draining:
                raise CancelledError("the client is closed")
            self._instances.add(instance)
            instance.on_closed = self._remove
            await instance.start()

        return self.call(run, lambda _: instance.close())

    def close(self, blocked: threading.Thread | None, is_work_over: Callable[[Position], bool]) -> Call[None]:
        """Prepares the call that closes the client. It ends with a CancelledError when the client's thread has ended.

        :param blocked: The caller's thread. Its locks are not awaited, because a signal handler can have interrupted their work.
        :param is_work_over: Returns whether the work of a lock without a scope has ended.
        """
        def begin() -> Awaitable[None]:
            self._is_draining = True
            self._changed.notify()
            return self._await_close(blocked, is_work_over)

        return Call(self.loop, begin)

    def exit(self) -> None:
        """Called when the process ends. Completes the releases that wait for processes, and releases the locks of a closed client."""
        def is_over(position: Position) -> bool:
            """The holder can be a daemon thread."""
            is_holder_done = position.owner is caller or not (position.owner and position.owner.is_alive())
            is_ended = position.is_released or (is_closed and (is_alone or (is_holder_done and not position.is_scoped)))

            # The caller's tasks never continue.
            return is_ended and not any(job.kind == "process" or not is_alone for job in position.find_jobs())

        async def finish() -> None:
            await self._await_processes()
            if any(job.kind == "process" for one in self._holds for job in one.find_jobs()):
                self.context.leases.disable_crash_proof()
            ended = [one for one in self._holds if one.leaving or is_over(one)]
            for position in self._holds.difference(ended) if self._is_draining else ():
                log.warning("%s is left to expire, because its work may still run. Release it before the exit.", position.ticket.key)
            await asyncio.gather(*(position.leave() for position in ended))

        caller = threading.current_thread()
        packages = {package for position in self._holds.copy() for package in position.packages}
        is_closed, is_alone = self._is_draining and _is_alone(caller, packages, "pools"), _is_alone(caller, packages, "all")
        for job in (job for position in self._find_awaited() for job in position.find_jobs()):
            job.close_pipes()
        with suppress(CancelledError):
            Call(self.loop, finish).wait()

    async def _await_processes(self) -> None:
        """A child outlives this process, and the lease would expire beside it. After a loss, the release needs a turn to terminate it."""
        while held := self._find_awaited():
            # Work on a daemon thread must not start further processes.
            self._is_closing = True
            for position in held:
                position.stop()
            is_lost = not any(position.remaining() for position in held)
            await asyncio.sleep(2 * _CHECK_SECONDS)
            if is_lost:
                return

    def _find_awaited(self) -> list[Position]:
        """A program for release 0.3 can start a server under a lock, and exit without a release."""
        holds = (one for one in self._holds.copy() if one.is_released or one.has_runner)
        return [one for one in holds if any(job.kind == "process" for job in one.find_jobs())]

    def _add(self, position: Position, owner: threading.Thread) -> None:
        def remove() -> None:
            self._holds.discard(position)
            self._changed.notify()

        position.owner, position.on_end = owner, remove
        self._holds.add(position)
        if self._is_closing:
            position.stop()

    def _remove(self, instance: KeptInstance) -> None:
        self._instances.discard(instance)
        self._changed.notify()

    async def _await_close(self, blocked: threading.Thread | None, is_work_over: Callable[[Position], bool]) -> None:
        await self._changed.until(lambda: self._is_closing and not self._waits)
        spawn(self._release_unscoped(is_work_over))
        await asyncio.sleep(0)
        while not (self._holds and (self._is_overdue or (blocked and all(_needs_caller(one, blocked) for one in self._holds)))):
            await asyncio.sleep(_CHECK_SECONDS)
        for position in () if self._is_overdue else [one for one in self._holds if not one.is_scoped]:
            log.warning("%s stays held after the close, until you release it or the process ends.", position.ticket.key)

    async def _release_unscoped(self, is_work_over: Callable[[Position], bool]) -> None:
        while unscoped := [one for one in self._holds if not (one.is_scoped or one.leaving)]:
            for position in filter(is_work_over, unscoped):
                position.leave()
            await asyncio.sleep(_CHECK_SECONDS)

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
        for position in [one for one in self._holds if not one.leaving]:
            outcome = "its work ends" if position.is_scoped else "you release it, or the process ends"
            log.warning("%s was not released within %s s after the close; it stays held until %s.", position.ticket.key, timeout, outcome)


def is_idle(position: Position, thread: threading.Thread, own: Sequence[Job] = (), daemons: Daemons = "all") -> bool:
    """Returns whether only this thread can still work under a lock. `own` has the jobs that it runs."""
    return all(job in own for job in position.find_jobs()) and _is_alone(thread, position.packages, daemons)


def _needs_caller(position: Position, caller: threading.Thread) -> bool:
    """Returns whether only the caller of `close` can release a lock, so that a wait cannot succeed."""
    return not position.leaving and (position.owner is caller or (not position.is_scoped and is_idle(position, caller, (), "application")))


def _is_alone(thread: threading.Thread, packages: set[str], daemons: Daemons) -> bool:
    """Returns whether the application has no other thread that may work, and no worker process."""
    others = (one for one in threading.enumerate() if one is not thread and not isinstance(one, OwnThread))
    return not any(may_work(one, packages, daemons) for one in others) and not has_workers()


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
