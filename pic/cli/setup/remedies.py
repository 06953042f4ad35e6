"""Makes a remedy work as it is printed: among several stacks, `pic init` needs the name of one."""

from contextlib import AbstractContextManager
from pathlib import Path

from pic.core import wording
from pic.settings.stack_file import list_stacks


def name_stack_in_commands(root: Path, stack: str | None) -> AbstractContextManager[None]:
    """Return a context in which commands name the stack, if the project has others."""
    renderer = wording.get_renderer()
    if stack and len(list_stacks(root)) > 1:
        renderer = renderer.with_stack(stack)
    return wording.use_renderer(renderer)
