import asyncio
import threading
import weakref
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import Context, ContextVar
from typing import Literal, TypeVar

from .callers import find_caller, is_application

T = TypeVar("T")

# Keeps the cost of an acquisition constant for a thread with many locks.
_NESTING_MAX = 100

# The marks of futures, coroutines and threads, by their id. A mark is a set that is not empty.
_marks: dict[int, set[bool]] = {}

# The scopes that the caller has entered. `background` puts None here, which also hides the scopes of the caller's job.
_scopes: ContextVar[tuple["JobScope | None", ...]] = ContextVar("coordination_scopes", default=())

_task_job: ContextVar["Job | None"] = ContextVar("coordination_job", default=None)

# The job that each thread runs. `to_thread` would replace a context variable, and greenlets can share a `threading.local`.
_thread_jobs: dict[int, "Job"] = {}

# The scopes whose release waits for jobs.
_releasing: set["JobScope"] = set()


class JobScope:
    """The unfinished jobs of a lock. Any thread can use it. It has no mutex, which a signal handler could find locked."""

    def __init__(self) -> None:
        self.state: Literal["waiting", "working", "released"] = "waiting"
        self.queue, self.is_entered = "", False
        #: The thread, task or job that has requested the lock.
        self.holder = find_runner()
        #: The installed packages that count as the application.
        self.packages = {"", _find_origin()[0]}
        self.jobs: set[Job] = set()
        #: Whether the application has declared the work done. Then only interrupted jobs keep the lock.
        self.is_done = False
        #: Whether daemon threads keep the lock. In the API of release 0.3, they declare that no code waits for them.
        self.awaits_daemons = True
        #: Whether the death of this process terminates the processes of the work.
        self.is_guarded = False

    def enter(self) -> None:
        outer = (scope for scope in _scopes.get() if scope and scope is not self and scope.state != "released")
        _scopes.set((*outer, self)[-_NESTING_MAX:])

    def release(self) -> None:
        """The caller leaves. If the lock was handed to it, the holder's jobs for other locks leave too."""
        self.state, runner = "released", find_runner()

        # `to_thread(lock.release)` hands nothing over, because no code of the application runs there.
        is_handed = runner is not self.holder and (caller := find_caller()) and is_application(caller[0], self.packages)
        others = (job for job in self.jobs.copy() if is_handed and job.is_shared and job.starter != id(runner))
        for job in (*find_running_jobs(), *others, *(job for job in self.jobs.copy() if job.is_over_for_caller())):
            job.leave(self)

    def find_jobs(self) -> list["Job"]:
        for job in self.jobs.copy():
            # A quick job can leave before `begin` adds it.
            if self not in job.scopes or not job.is_running():
                job.leave(self)
        jobs = (job for job in self.jobs.copy() if self.awaits_daemons or not job.is_daemon())
        return [job for job in jobs if (not self.is_done or job.is_interrupted()) and (job.is_own or job.is_work(self.packages))]

    @contextmanager
    def releasing(self) -> Iterator[None]:
        _releasing.add(self)
        try:
            yield
        finally:
            _releasing.discard(self)

    def break_deadlocks(self) -> None:
        """A job cannot keep a lock that it needs, either directly or through the releases of other locks in this process."""
        for job in self.jobs.copy():
            needed, pending = set(), job.awaited.copy()
            while pending:
                if (queue := pending.pop()) not in needed:
                    needed.add(queue)
                    others = (other for scope in _releasing.copy() if scope.queue == queue for other in scope.jobs.copy())
                    pending += (each for other in others for each in other.awaited.copy()) if queue != self.queue else ()
            if self.queue in needed:
                job.leave(self)


class Job:
    """A task, pool job, thread or process that the caller is about to start."""

    def __init__(self, kind: str, scopes: set[JobScope], *forwarders: str, can_be_worker: bool = False) -> None:
        """:param forwarders: The libraries that start it for their caller."""
        package, place = self.origin = _find_origin(*forwarders, finds_pools=can_be_worker)
        self.kind, self.name, self.scopes, self.starter = kind, f"a {kind} from {place}", scopes, id(find_runner())
        #: Whether the application starts it.
        self.is_own = any(is_application(package, scope.packages) for scope in scopes)
        #: Libraries start endless tasks and threads on first use. These are work only while they run the code of these packages.
        self.is_work: Callable[[set[str]], bool] = lambda _: True
        #: Whether it may be meant for only one of several locks, which no `with` has entered.
        self.is_shared = sum(not scope.is_entered for scope in scopes) > 1
        #: Whether the application has tried to end it, or an exception has ended the wait for its result.
        self.is_interrupted: Callable[[], bool] = lambda: False
        self.is_daemon: Callable[[], bool] = lambda: False
        #: Whether it is a task that has ended on the caller's event loop, which still has to run its callbacks.
        self.is_over_for_caller: Callable[[], bool] = lambda: False
        #: The queues in which it waits without a limit, and the keys of the locks in whose `wait_lost` it waits.
        self.awaited: list[str] = []
        #: The coroutine of `run_coroutine_threadsafe`. Its task is no second job.
        self.coroutine: object = None
        self.stop: Callable[[], object] = lambda: None
        self.close_pipes: Callable[[], object] = lambda: None

    def begin(self, is_running: Callable[[], bool]) -> None:
        self.is_running = is_running
        for scope in self.scopes.copy():
            scope.jobs.add(self)

    @contextmanager
    def submitting(self) -> Iterator[None]:
        """A pool can run the job before the submission has returned. The block must call `begin`."""
        self.begin(lambda: True)
        try:
            yield
        except BaseException:
            self.end()
            raise

    def leave(self, scope: JobScope) -> None:
        self.scopes.discard(scope)
        scope.jobs.discard(self)

    def end(self, *_: object) -> None:
        for scope in self.scopes.copy():
            self.leave(scope)

    def run(self, func: Callable[..., T], /, *args: object, **options: object) -> T:
        outer = _thread_jobs.get(thread := threading.get_ident())
        _thread_jobs[thread] = self
        try:
            return func(*args, **options)
        finally:
            if outer:
                _thread_jobs[thread] = outer
            else:
                _thread_jobs.pop(thread, None)

    def create_task(self, create: Callable[..., T], /, *args: object, **options: object) -> T:
        if isinstance(context := options.get("context"), Context):
            # `asyncio.run` passes its own context. Only the caller's current one cannot be entered.
            with suppress(RuntimeError):
                context.run(_task_job.set, self)
        token = _task_job.set(self)
        try:
            return create(*args, **options)
        finally:
            _task_job.reset(token)


@contextmanager
def background() -> Iterator[None]:
    """The tasks, pool jobs, threads and processes that start in this block belong to no lock. They delay no release."""
    scopes, job = _scopes.set((None,)), _task_job.set(None)
    try:
        yield
    finally:
        _scopes.reset(scopes)
        _task_job.reset(job)


def find_scopes() -> set[JobScope]:
    """Returns the scopes whose work the caller does. The code after a release has the scope's context, but is no longer its work."""
    entered = _scopes.get()
    inherited = () if None in entered else (scope for job in find_running_jobs() for scope in job.scopes.copy())
    return {*inherited, *(scope for scope in entered if scope and scope.state == "working")}


@contextmanager
def waiting(jobs: list[Job], name: str) -> Iterator[None]:
    """Adds a name to `Job.awaited` for the time of a wait."""
    for job in jobs:
        job.awaited.append(name)
    try:
        yield
    finally:
        for job in jobs:
            job.awaited.remove(name)


def mark_interrupted(_: object, call: Callable[..., T], handle: object, /, *args: object, **options: object) -> T:
    """Wraps a method after which its future should have ended."""
    try:
        return call(handle, *args, **options)
    finally:
        mark(handle)


def mark(handle: object) -> None:
    get_mark(handle).add(True)


def get_mark(handle: object) -> set[bool]:
    """The result can outlive the handle."""
    if (key := id(handle)) not in _marks:
        weakref.finalize(handle, lambda: _marks.pop(key, None)).atexit = False
    return _marks.setdefault(key, set())


def share_mark(handle: object, alias: object) -> None:
    get_mark(alias)
    _marks[id(alias)] = get_mark(handle)


def is_marked(handle: object) -> bool:
    return bool(_marks.get(id(handle)))


def find_runner() -> object:
    task = asyncio.current_task() if asyncio._get_running_loop() else None
    return task or _thread_jobs.get(threading.get_ident()) or threading.current_thread()


def find_running_jobs() -> list[Job]:
    return [job for job in (_task_job.get(), _thread_jobs.get(threading.get_ident())) if job]


def _find_origin(*forwarders: str, finds_pools: bool = False) -> tuple[str, str]:
    """A job such as `to_thread(subprocess.run)` acts for the code that has started it."""
    if caller := find_caller(*forwarders, finds_pools=finds_pools):
        return caller
    jobs = find_running_jobs()
    return jobs[0 if asyncio._get_running_loop() else -1].origin if jobs else ("", "a callback")
