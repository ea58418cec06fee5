"""Finds the code that starts a job, and distinguishes the application from its libraries."""

import asyncio
import functools
import os
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from types import CodeType, CoroutineType, FrameType, FunctionType, MethodType
from typing import Any

_PACKAGE = __name__.rsplit(".", 2)[0]
_INSTALLED = re.compile(r"\b(site|dist)-packages[/\\]")

# These modules keep idle threads and processes until their shutdown.
_POOLS = {"concurrent.futures.thread", "concurrent.futures.process", "multiprocessing.pool", "multiprocessing.queues",
          "multiprocessing.managers", "logging.handlers", "anyio._backends._asyncio"}

#: The caller of a pool's own worker. Each job of the worker belongs to the code that has submitted it.
POOL = "<pool>"


def find_caller(*forwarders: str, finds_pools: bool = False) -> tuple[str, str] | None:
    """Returns the installed package of the code that has called this package, or "" for other code, and its line.

    The standard library only acts for its caller. The result is None if the current job, task or callback has no other code.

    :param forwarders: Other modules that only act for their caller.
    :param finds_pools: Whether the result can be `POOL`.
    """
    frame: FrameType | None = sys._getframe()
    skipped, callees = tuple(f"{module}." for module in (_PACKAGE, "wrapt", *forwarders)), set[CodeType]()
    loop = asyncio._get_running_loop()
    task = asyncio.current_task() if loop else None
    while frame:
        module, path = _get_module(frame.f_globals), frame.f_code.co_filename
        package, is_installed = module.partition(".")[0], bool(_INSTALLED.search(path))

        # The frames below a job or an event loop have not asked for the start. uvloop has no frames of its own.
        if (module, frame.f_code.co_name) == (f"{__package__}.scope", "run") or (loop and module in ("asyncio.events", "asyncio.runners")):
            return None
        if finds_pools and module in _POOLS:
            return POOL, f"{path}:{frame.f_lineno}"
        if not (package in sys.stdlib_module_names or f"{module}.".startswith(skipped) or (is_installed and _is_wrapper(frame, callees))):
            return package if is_installed else "", f"{path}:{frame.f_lineno}"
        callees.add(frame.f_code)
        frame = None if task and frame is getattr(task.get_coro(), "cr_frame", None) else frame.f_back
    return None


def is_application(package: str, known: set[str]) -> bool:
    """The application consists of the known packages, the main program, and what was installed together with one of them."""
    return package in known or not _find_distribution(package).isdisjoint({*known, _find_program()})


def is_application_code(code: CodeType, variables: dict[str, Any], known: set[str]) -> bool:
    """:param variables: The code's globals. They identify the module of generated code."""
    package = _get_module(variables).partition(".")[0]
    if package in sys.stdlib_module_names or package == _PACKAGE:
        return False
    return not _INSTALLED.search(f"{code.co_filename} {variables.get('__file__')}") or is_application(package, known)


def is_pool_code(frame: FrameType) -> bool:
    return _get_module(frame.f_globals) in _POOLS


def _get_module(variables: dict[str, Any]) -> str:
    return str(getattr(variables.get("__spec__"), "name", variables.get("__name__")))


def _is_wrapper(frame: FrameType, callees: set[CodeType]) -> bool:
    """The wrappers of monitoring libraries have the function that they call in a variable. Other objects can be lazy, and are not used."""
    return any(code in callees for code in _find_code(list(frame.f_locals.values())))


def _find_code(values: list[Any]) -> Iterator[object]:
    for one in values:
        if type(one) is functools.partial:
            yield from _find_code([one.func, *one.args])
        elif type(one) is CoroutineType:
            yield one.cr_code
        elif type(one) in (FunctionType, MethodType) or type(one).__name__.endswith("FunctionWrapper"):
            yield getattr(one, "__code__", None)


def _find_program() -> str:
    """Returns the package of `python -m`, or the script in the form of `_read_distributions`."""
    main = sys.modules.get("__main__")
    spec = getattr(main, "__spec__", None)
    return str(spec.name).partition(".")[0] if spec else f"bin/{os.path.basename(getattr(main, '__file__', None) or '')}"


@functools.cache
def _find_distribution(package: str) -> set[str]:
    return {package}.union(*(names for names in _read_distributions() if package in names))


@functools.cache
def _read_distributions() -> list[set[str]]:
    """Returns the top-level packages and scripts of each distribution. importlib.metadata would block the caller for much longer."""
    distributions = []
    for folder in sys.path:
        with suppress(OSError):
            for record in Path(folder).glob("*.dist-info/RECORD"):
                text = record.read_text(errors="replace")
                distributions.append({*re.findall(r"(?m)^(\w+)(?:/|\.py,)", text), *re.findall(r"(?m)^(?:\.\./)+(bin/[^,]+)", text)})
    return distributions
