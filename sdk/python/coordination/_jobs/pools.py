"""Follows the jobs of `multiprocessing.pool`. All items of a map are one job."""

import functools
import threading
import weakref
from collections.abc import Callable
from multiprocessing.pool import ThreadPool
from typing import Any

from .processes import is_worker_alive
from .scope import Job, JobScope, get_mark


def apply(
    scopes: set[JobScope], submit: Callable[..., object], pool: Any, /, func: Any, args: object = (), kwds: object = {},
    callback: Any = None, error_callback: Any = None,
) -> object:
    job = Job("pool job", scopes)
    func = _bind(job, func) if isinstance(pool, ThreadPool) else func
    with job.submitting():
        result = submit(pool, func, args, kwds, _bind(job, callback), _bind(job, error_callback))
        _follow(job, pool, result)
    return result


def generate(scopes: set[JobScope], create: Callable[..., object], pool: Any, key: int, func: Any, /, *args: object) -> object:
    """Wraps the function that every kind of map calls before it queues its items. An empty map has already ended."""
    job = Job("pool job", scopes)
    if (result := pool._cache.get(key)) is not None:
        for name in vars(result).keys() & {"_callback", "_error_callback"}:
            setattr(result, name, _bind(job, getattr(result, name)))
        _follow(job, pool, result)
    return create(pool, key, _bind(job, func) if isinstance(pool, ThreadPool) else func, *args)


def _bind(job: Job, func: Callable[..., object] | None) -> object:
    return functools.partial(job.run, func) if func else func


def _follow(job: Job, pool: Any, result: Any) -> None:
    """A pool keeps a result in its cache until the callbacks have run. After `terminate`, it stays there, and threads finish their jobs."""
    key, cache, workers, handler, mark = result._job, pool._cache, pool._pool, pool._result_handler, get_mark(result)
    ready = getattr(result, "_event", threading.Event())

    def is_alive(worker: object) -> bool:
        return worker in threading.enumerate() if isinstance(worker, threading.Thread) else is_worker_alive(worker)

    job.is_interrupted = lambda: bool(mark) or handler._state == "TERMINATE"
    job.begin(lambda: key in cache and not ready.is_set() and any(map(is_alive, (handler, *workers))))

    # A long leadership must not collect ended jobs. The job keeps an unfinished result alive through the cache.
    end = weakref.WeakMethod(job.end)
    weakref.finalize(result, lambda: (end() or bool)()).atexit = False
