"""By default, uWSGI forks without Python's hooks. A worker then hangs if another thread was waiting for the interpreter lock."""

import functools
import sys
import threading

from ._errors import log

_HOOK_OPTIONS = ("py-call-uwsgi-fork-hooks", "py-call-fork-hooks", "py-call-osafterfork")


def is_before_unsafe_fork() -> bool:
    """Returns whether the caller loads the application in such a master."""
    uwsgi = sys.modules.get("uwsgi")
    if not uwsgi or uwsgi.worker_id() != 0 or uwsgi.mule_id() != 0 or any(option in uwsgi.opt for option in _HOOK_OPTIONS):
        return False
    _warn()
    return threading.current_thread() is threading.main_thread()


@functools.cache
def _warn() -> None:
    log.warning("The client runs in uWSGI's master, so workers can hang after a fork. Add --lazy-apps or --py-call-uwsgi-fork-hooks.")
