import functools
import sys
from collections.abc import Callable
from types import ModuleType
from typing import Any

PACKAGE = __name__.rsplit(".", 2)[0] + "."


def wrap_everywhere(original: Callable[..., Any], wrapper: Callable[..., Any]) -> None:
    """Replaces a library's function that has no hook, also in the modules of the application that have imported it by name."""
    functools.update_wrapper(wrapper, original)
    for path, module in sys.modules.copy().items():
        if type(module) is ModuleType and not path.startswith(PACKAGE):
            vars(module).update({name: wrapper for name, value in vars(module).copy().items() if value is original})
