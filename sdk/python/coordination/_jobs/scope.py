import asyncio
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from typing import Any, Literal, Union
from weakref import WeakKeyDictionary, WeakSet

Job = Union[Future[Any], asyncio.Future[Any]]

# Keeps the cost of an acquisition constant for a thread with many locks.
_NESTING_MAX = 100

_scopes: ContextVar[tuple["JobScope", ...]] = ContextVar("coordination_scopes", default=())

#: The `scopes` of the job that a pool's thread runs, and the last job that a thread has `submitted`.
running = threading.local()

#: The scopes in which each task was started.
origins: "WeakKeyDictionary[Job, set[JobScope]]" = WeakKeyDictionary()

#: The jobs that some code has waited for, or has tried to cancel.
awaited: "WeakSet[Job]" = WeakSet()


class JobScope:
    """The unfinished jobs of a lock's work: of the thread or task that requests or enters the lock, and of its tasks and jobs."""

    def __init__(self) -> None:
        self.state: Literal["waiting", "working", "draining", "ended"] = "waiting"
        #: The package of the work of an `AsyncClient`; otherwise empty.
        self.package = ""
        #: The tasks that this work has started, without those of libraries.
        self.tasks: WeakSet[Job] = WeakSet()
        self._jobs: set[Job] = set()
        self._on_drained: Callable[[], object] = lambda: None

    def __str__(self) -> str:
        return ", ".join(map(repr, list(self._jobs)[:3]))

    def enter(self) -> None:
        outer = (scope for scope in _scopes.get() if scope is not self and scope.state != "ended")
        _scopes.set((*outer, self)[-_NESTING_MAX:])

    def add(self, job: Job) -> None:
        if job not in self._jobs:
            self._jobs.add(job)
            job.add_done_callback(self._remove)

    def keep(self, job: Job) -> None:
        """Adds a job that keeps the lock, even if the work ends normally."""
        if not job.done():
            awaited.add(job)
            self.add(job)

    def find_tasks(self) -> list["asyncio.Future[Any]"]:
        return [job for job in {*self.tasks, *self._jobs.copy()} if isinstance(job, asyncio.Future) and not job.done()]

    def drain(self, is_interrupted: bool, on_drained: Callable[[], object]) -> bool:
        """Returns True if jobs still run, and then calls back after the last. Work that ends normally can leave jobs in the background."""
        if self.state == "working":
            self._jobs -= {job for job in self._jobs.copy() if job.done() or not (is_interrupted or job in awaited)}
            self._on_drained, self.state = on_drained, "draining"
        if not self._jobs:
            self.state = "ended"
        return self.state == "draining"

    def _remove(self, job: Job) -> None:
        self._jobs.discard(job)
        if self.state == "draining" and not self._jobs:
            self.state = "ended"
            self._on_drained()


@contextmanager
def background() -> Iterator[None]:
    """The tasks and pool jobs that start in this block belong to no lock. They delay no release, and the client never cancels them."""
    token, inherited, running.scopes = _scopes.set(()), getattr(running, "scopes", ()), ()
    try:
        yield
    finally:
        _scopes.reset(token)
        running.scopes = inherited


def find_scopes() -> set[JobScope]:
    """Returns the scopes whose work the caller does. The code after a `with` block has its context, but is no longer its work."""
    entered, inherited = _scopes.get(), set(getattr(running, "scopes", ()))
    with suppress(RuntimeError):
        if entered and (task := asyncio.current_task()):
            inherited.update(origins.get(task, ()))
    return {scope for scope in inherited if scope.state != "ended"} | {scope for scope in entered if scope.state == "working"}
