"""Makes a remedy work as it is printed: among several stacks, `pic init` needs the name of one."""

import re
from pathlib import Path

from pic.settings.stack_file import stacks

_WITHOUT_STACK = re.compile(r"pic init\b(?! --stack| in an empty folder)")


def for_stack(text: str, root: Path, stack: str | None) -> str:
    """Return a text in which each `pic init` names the stack, if the project has others."""
    if not stack or not _WITHOUT_STACK.search(text) or len(stacks(root)) < 2:
        return text
    return _WITHOUT_STACK.sub(lambda it: f"{it[0]} --stack {stack}", text)
