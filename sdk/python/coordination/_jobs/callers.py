"""Finds the code that starts a job, and distinguishes the application from its libraries."""

import functools
import os
import re
import sys
from contextlib import suppress
from pathlib import Path
from types import CodeType, FrameType, FunctionType, MethodType

_PACKAGE = __name__.rsplit(".", 2)[0]
_INSTALLED = re.compile(r"\b(site|dist)-packages[/\\]")


def find_caller(*forwarders: str) -> tuple[str, str]:
    """Returns the installed package of the code that has called this package, or "" for other code, and its line.

    :param forwarders: The modules that only act for their caller.
    """
    frame, skipped = sys._getframe(), tuple(f"{module}." for module in (_PACKAGE, "wrapt", *forwarders))
    callees: set[CodeType] = set()
    while True:
        module, path = getattr(frame.f_globals.get("__spec__"), "name", str(frame.f_globals.get("__name__"))), frame.f_code.co_filename
        package = module.partition(".")[0]
        is_installed = package in sys.stdlib_module_names or bool(_INSTALLED.search(path))

        # The event loop runs its callbacks in asyncio.events. The frames below that have not asked for the start.
        is_skipped = module != "asyncio.events" and (f"{module}.".startswith(skipped) or (is_installed and _is_wrapper(frame, callees)))
        if not (is_skipped and frame.f_back):
            return package if is_installed else "", f"{path}:{frame.f_lineno}"
        callees.add(frame.f_code)
        frame = frame.f_back


def is_application(package: str, known: set[str]) -> bool:
    """The application consists of the known packages, the main program, and what was installed together with one of them."""
    if package in sys.stdlib_module_names:
        return False
    return package in known or not _find_distribution(package).isdisjoint({*known, _find_program()})


def _is_wrapper(frame: FrameType, callees: set[CodeType]) -> bool:
    """The wrappers of monitoring libraries have the function that they call in a variable. Other objects can be lazy, and are not used."""
    values = list(frame.f_locals.values())
    functions = (one for one in values if type(one) in (FunctionType, MethodType) or type(one).__name__.endswith("FunctionWrapper"))
    return any(getattr(function, "__code__", None) in callees for function in functions)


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
