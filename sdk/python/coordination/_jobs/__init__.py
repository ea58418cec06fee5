"""What the code under a lock starts is its work: tasks, pool jobs, threads and processes. The release follows the end of all of them."""

from . import starts
from .scope import Job, JobScope, background, find_running_jobs, waiting

__all__ = ["Job", "JobScope", "background", "enter_scope", "find_running_jobs", "waiting"]


def enter_scope(scope: JobScope | None = None) -> JobScope:
    """Adds the calling thread or task to the work of a scope, or of a new one."""
    starts.install()
    (scope := scope or JobScope()).enter()
    return scope
