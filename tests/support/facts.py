"""Checks the facts in a message without its wording, for tests that `make expected` does not run.

Those tests need an engine, a cluster or a browser. All others use `says` of `wording.py`.
"""

import re
from collections.abc import Sequence


def mentions(message: object, *facts: object) -> bool:
    """Assert that a message contains each fact, and return True."""
    __tracebackhide__ = True
    missing = _missing(str(message), facts)
    assert not missing, f"{missing} not in:\n{message}"
    return True


def mention_each(messages: Sequence[str], *groups: Sequence[object]) -> bool:
    """Assert that there is one message for each group of facts, in any order, and return True."""
    __tracebackhide__ = True
    left = list(messages)
    for facts in groups:
        found = [it for it in left if not _missing(it, facts)]
        assert found, f"no message has {facts}: {left}"
        left.remove(found[0])
    assert not left, f"more messages than expected: {left}"
    return True


def numbers(text: str) -> list[int]:
    """Return the whole numbers in a text. They may have commas between their thousands."""
    return [int(it.replace(",", "")) for it in re.findall(r"\d+(?:,\d{3})*", text)]


def _missing(text: str, facts: Sequence[object]) -> list[object]:
    return [it for it in facts if it not in (numbers(text) if isinstance(it, int) else text)]
