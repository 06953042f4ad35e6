"""Reads how a targeted pass ended from what the CLI displays without a terminal.

That is a line for each step as it begins and ends, and then the messages of each resource. Whether
the pass succeeded does not depend on it: the exit code says that.
"""

import re
from collections.abc import Iterable

from pic.engine.outcome import Outcome, host_of
from pic.model.plan import RECORD_TYPE, is_host

_STEP = re.compile(r" [-+~=<> ]{2} (\S+) (\S+) (\*\*)?([a-z]+)( replacement| original)?")
_HEADING = re.compile(r"  (\S+) \((\S+)\):")
_MESSAGE = re.compile(r"    (?:(error|warning): )?(.*)")
_BEGUN = {
    "creating": "create",
    "updating": "update",
    "deleting": "delete",
    "importing": "import",
    "replacing": "replace",
}
_ENDED = frozenset({"created", "updated", "deleted", "imported", "replaced"})
_PARTS = {" replacement": "-replacement", " original": "-replaced", None: ""}


class Display:
    """Adds the lines of one pass to its outcome."""

    def __init__(self, outcome: Outcome, urns: Iterable[str]) -> None:
        self._outcome = outcome
        self._urns = {_key(urn.split("::")[-2], host_of(urn)): urn for urn in urns}
        self._urn: str | None = None
        self._error: list[str] | None = None

    def add_line(self, line: str) -> None:
        """Add one line of the engine's output."""
        if heading := _HEADING.fullmatch(line):
            self._urn, self._error = self._urns.get(_key(*heading.groups()), ""), None
        elif self._urn is not None and (message := _MESSAGE.fullmatch(line)):
            self._add_message(self._urn, *message.groups())
        elif step := _STEP.match(line):
            self._add_step(step)
        elif line:
            self._urn = None

    def _add_step(self, step: re.Match[str]) -> None:
        token, name, has_failed, word, part = step.groups()
        urn, outcome = self._urns.get(_key(token, name)), self._outcome
        if urn is None:
            return
        if word in _BEGUN:
            # A step that takes long is displayed again.
            begun = outcome.steps.setdefault(f"{_BEGUN[word]}{_PARTS[part]}", [])
            begun += {urn}.difference(begun)
            outcome.failed_urns += [urn] if has_failed else []
        elif word in _ENDED and (is_host(urn) or RECORD_TYPE in urn):
            outcome.done |= {name}

    def _add_message(self, urn: str, severity: str | None, text: str) -> None:
        if severity == "error":
            self._error = self._outcome.errors.setdefault(urn, [])
            self._error.append(text)
        elif severity == "warning":
            # A line without a severity may be a remark of its own, so a warning is one line.
            self._error = None
            self._outcome.warnings.append(text)
        elif self._error:
            self._error[-1] += f"\n{text}"


def _key(token: str, name: str) -> tuple[str, str]:
    # The display shortens the module in the middle of a type.
    return token.rpartition(":")[2], name
