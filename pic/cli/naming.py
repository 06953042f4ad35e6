"""Makes hints name the command that the user typed. `pic` is also a program of groff."""

import re
import sys
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, redirect_stderr, redirect_stdout
from pathlib import Path
from typing import Any, TextIO, cast

from pic.cli.verbs import SUMMARIES

FIRST, SECOND = "pic", "picctl"
_HINT = re.compile(rf"(?<![\w./-]){FIRST}(?=\s(?:{'|'.join(SUMMARIES)}|VERB|--help)(?![\w-]))")


def invoked() -> str:
    """Return the name by which this process was started."""
    return SECOND if Path(sys.argv[0]).stem == SECOND else FIRST


@contextmanager
def in_hints(*, stdout: bool = True, stderr: bool = True) -> Iterator[None]:
    """Put that name into the commands that these streams propose, while the block runs."""
    with ExitStack() as stack:
        if stdout and invoked() == SECOND:
            stack.enter_context(redirect_stdout(cast("TextIO", _Renaming(sys.stdout))))
        if stderr and invoked() == SECOND:
            stack.enter_context(redirect_stderr(cast("TextIO", _Renaming(sys.stderr))))
        yield


class _Renaming:
    """A stream of text for a person. Hints come from every layer, and all of them pass here."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream

    def write(self, text: str) -> int:
        self._stream.write(_HINT.sub(SECOND, text))
        return len(text)

    def writelines(self, lines: Iterable[str]) -> None:
        self.write("".join(lines))

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)
