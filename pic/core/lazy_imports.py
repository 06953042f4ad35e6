"""Finishes the lazy imports of a process that must not import later.

A user may upgrade pic while a watcher or a provider runs. A later import would then fail, or mix
the code of two releases.
"""

import sys
from collections.abc import Collection, Iterator
from types import LazyImportType


def resolve_names(unused: Collection[str] = ()) -> None:
    """Import all that the loaded modules of pic name lazily, and all that those name in turn.

    Args:
        unused: The names that this process never uses, each as `MODULE.NAME`.
    """
    while pending := [name for name in list_pending_names() if name not in unused]:
        for name in pending:
            module, _, attribute = name.rpartition(".")
            getattr(sys.modules[module], attribute)


def list_pending_names() -> Iterator[str]:
    """Yield each lazy name that nothing has used yet, as `MODULE.NAME`.

    The names of the package itself are left out, because they are only for users' programs.
    """
    for module_name, module in sys.modules.copy().items():
        if module_name.startswith("pic."):
            for name, value in vars(module).copy().items():
                if isinstance(value, LazyImportType):
                    yield f"{module_name}.{name}"
