"""Finds executor jobs that outlive a cancellation. asyncio cancels the wait for `to_thread`, but the thread continues its work."""

import asyncio
from collections.abc import Callable
from concurrent.futures import Executor, Future
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

_scopes: ContextVar[tuple["JobScope", ...]] = ContextVar("coordination_scopes", default=())


class JobScope:
    """The executor jobs of the current task, and of the tasks that it creates. Only for the thread of its event loop."""

    def __init__(self) -> None:
        self.is_open = True
        self._jobs: dict[Future[Any], asyncio.Future[Any]] = {}
        loop = asyncio.get_running_loop()
        if not isinstance(loop.run_in_executor, _Submitter):
            # asyncio has no hook for this. A loop without attributes keeps its own method.
            with suppress(AttributeError):
                setattr(loop, "run_in_executor", _Submitter(loop))
        _scopes.set((*(scope for scope in _scopes.get() if scope.is_open), self))

    def add(self, job: "Future[Any]", result: "asyncio.Future[Any]") -> None:
        self._jobs[job] = result
        job.add_done_callback(self._jobs.pop)

    def close(self) -> list["Future[Any]"]:
        """Returns the jobs that were cancelled too late to stop them."""
        self.is_open = False
        return [job for job, result in self._jobs.copy().items() if result.cancelled() and not job.cancel()]


class _Submitter:
    """Wraps the `run_in_executor` of an event loop."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop, self._submit = loop, loop.run_in_executor

    def __call__(self, executor: Executor | None, func: Callable[..., Any], *args: Any) -> "asyncio.Future[Any]":
        scopes = [scope for scope in _scopes.get() if scope.is_open]
        if not scopes:
            return self._submit(executor, func, *args)
        job: Future[Any] = executor.submit(func, *args) if executor else Future()
        if executor:
            result = asyncio.wrap_future(job, loop=self._loop)
        else:
            # The default executor is private, so the job reports its own state.
            result = self._submit(None, _run, job, func, args)
            result.add_done_callback(lambda _: job.cancel())
        for scope in scopes:
            scope.add(job, result)
        return result


def _run(job: "Future[None]", func: Callable[..., object], args: tuple[object, ...]) -> object:
    if not job.set_running_or_notify_cancel():
        return None
    try:
        return func(*args)
    finally:
        job.set_result(None)
