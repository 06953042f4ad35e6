"""Makes a remedy work as it is printed: among several stacks, `pic init` needs the name of one."""

from contextlib import AbstractContextManager
from pathlib import Path

from pic.core import wording
from pic.settings.stack_file import stacks


def naming_stack(root: Path, stack: str | None) -> AbstractContextManager[None]:
    """Return a context in which commands name the stack, if the project has others."""
    renderer = wording.current()
    if stack and len(stacks(root)) > 1:
        renderer = renderer.for_stack(stack)
    return wording.using(renderer)
