"""Checks what a command line printed, without the words of its messages. See `says`."""

import re
from collections.abc import Mapping

from tests.support.wording import says

# The exit code, standard output and standard error, as `run_pic` returns them.
type Result = tuple[int, str, str]
type Varying = Mapping[str, str] | None

# Messages quote these, but they are the words of the operating system.
OS_ERRORS = {
    r"(\[Errno \d+\] )?(No such file or directory|Is a directory|File exists|Connection refused)": (
        "<error of the system>"
    )
}
TIME_AND_BUILD = {
    r"\d{4}-\d\d-\d\d[T ][\d:]+(Z| UTC)?": "<time>",
    r"<version>\+[0-9a-f]{8}": "<version>",
}


def prints(result: Result, code: int, *facts: object, varying: Varying = None) -> bool:
    """Assert the exit code, and that only standard output has a text, which `says` the facts."""
    assert (result[0], result[2]) == (code, ""), result
    return says(result[1], *facts, varying=varying)


def complains(result: Result, code: int, *facts: object, varying: Varying = None) -> bool:
    """Assert the exit code, and that only standard error has a text, which `says` the facts."""
    assert result[:2] == (code, ""), result
    return says(result[2], *facts, varying={**OS_ERRORS, **(varying or {})})


def lines_with(text: str, fact: str) -> list[str]:
    """Return the lines that contain a fact. A block of a report counts as one line."""
    lines = re.findall(r"^  [-+~!=*] .*(?:\n {6}.*)*|^.+", text, re.MULTILINE)
    return [line for line in lines if fact in line]


def digest_in(text: str) -> str:
    """Return the only digest that a text proposes to acknowledge."""
    (digest,) = set(re.findall(r"--acknowledge ([0-9a-f]+)", text))
    return str(digest)
