"""Finds the tasks and pool jobs of a lock's work that outlive it. A timeout or a cancellation ends only the wait for them."""

from . import pools, processes, tasks
from .scope import JobScope, background

__all__ = ["JobScope", "background", "enter_scope"]


def enter_scope(scope: JobScope | None = None) -> JobScope:
    """Adds the calling thread or task to the work of a scope, or of a new one."""
    pools.install()
    processes.install()
    tasks.install()
    (scope := scope or JobScope()).enter()
    return scope
