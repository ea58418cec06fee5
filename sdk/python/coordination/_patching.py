import sys
from types import ModuleType


def replace(owner: object, name: str, replacement: object) -> None:
    """Replaces a function, also in the modules that have imported it by name."""
    original = getattr(owner, name)
    setattr(owner, name, replacement)
    for module in sys.modules.copy().values() if isinstance(owner, ModuleType) else ():
        if type(module) is ModuleType and vars(module).get(name) is original:
            setattr(module, name, replacement)
