"""Checks what a message says, and keeps its wording out of the tests.

A test names the facts: names, numbers, keys and flags. The whole text is compared with a file in
tests/expected, which `make expected` rewrites. So a reworded message changes no test, and the
review of that folder shows each sentence that a user will read differently.
"""

import re
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextvars import ContextVar
from pathlib import Path

import pytest
from syrupy.extensions.amber import AmberSnapshotExtension
from syrupy.location import PyTestLocation

from pic.core.version import RELEASE
from pic.planning.sources.keys import NAMES

TESTS = Path(__file__).parent.parent
EXPECTED = TESTS / "expected"

# The list of all annotations in a message, which a terminal may wrap.
_ANNOTATIONS = r",\s+".join(NAMES)
_LOG_TIME = {r"(?m)^\d{4}-\d\d-\d\dT[\d:]{8}\.\d{3}Z(?= [A-Z]+ )": "<time>"}

_request: ContextVar[pytest.FixtureRequest] = ContextVar("request")
_NICE_IDS = pytest.StashKey[list[Mapping[str, int]]]()


class _Expected(AmberSnapshotExtension):
    """Keeps the texts of tests/unit/cli/test_main.py in tests/expected/unit/cli/test_main.ambr."""

    @classmethod
    def dirname(cls, *, test_location: PyTestLocation) -> str:
        return str(EXPECTED / Path(test_location.filepath).parent.relative_to(TESTS))


def says(
    message: str | BaseException | Iterable[str],
    *facts: object,
    varying: Mapping[str, str] | None = None,
) -> bool:
    """Assert that a message contains each fact and has the expected wording, and return True.

    Args:
        message: A text, an error, or lines.
        facts: What the message must contain in any wording.
        varying: Patterns of what differs from run to run, each with the placeholder that the
            expected file has for it. Paths of this machine and loopback ports need none.
    """
    __tracebackhide__ = True
    text = str(message) if isinstance(message, str | BaseException) else "\n".join(message)
    missing = [fact for fact in facts if not _has(text, fact)]
    assert not missing, f"{missing} not in:\n{text}"
    request = _request.get()
    for pattern, placeholder in {**_LOG_TIME, **_of_this_run(request), **(varying or {})}.items():
        text = re.sub(pattern, placeholder, text)
    expected = request.getfixturevalue("snapshot")
    assert text == expected(extension_class=_Expected), "after a rewording, run `make expected`"
    return True


def mask_nice_ids(picked: Mapping[str, int]) -> None:
    """Keep the niceIds that a Pangolin picks out of the expected texts of the running test.

    Args:
        picked: The id of the resource for each niceId. The server adds to it during the test.
    """
    if request := _request.get(None):
        request.node.stash.setdefault(_NICE_IDS, []).append(picked)


def _has(text: str, fact: object) -> bool:
    """Say whether a text contains a fact. The number 5 is not in "15", nor in "0.5"."""
    if isinstance(fact, int):
        return re.search(rf"(?<!\d)(?<!\d[.,])({fact}|{fact:,})(?![.,]?\d)", text) is not None
    return str(fact) in text


def _of_this_run(request: pytest.FixtureRequest) -> dict[str, str]:
    temporary = request.getfixturevalue("tmp_path_factory").getbasetemp()
    nice_ids = {
        rf"(?<![\w-]){re.escape(nice_id)}(?![\w-])": f"<niceId {number}>"
        for picked in request.node.stash.get(_NICE_IDS, [])
        for nice_id, number in picked.items()
    }
    return {
        **nice_ids,
        # A new annotation changes no expected text, not even where the rest of its line wraps.
        _ANNOTATIONS: "<annotations>",
        r"<annotations>\s+\(its\s+hosts:\s+": "<annotations> (its hosts: ",
        re.escape(str(temporary)) + r"/[\w-]+": "<tmp>",
        re.escape(sys.executable): "<python>",
        re.escape(str(TESTS.parent)) + r"(?![\w-])": "<checkout>",
        r"(127\.0\.0\.1|localhost|\[::1\]):\d{5}\b": r"\1:<port>",
        rf"(?<![\d.]){re.escape(RELEASE)}(?!\.?\d)": "<version>",
    }


@pytest.fixture(autouse=True)
def _wording_of_this_test(request: pytest.FixtureRequest) -> Iterator[None]:
    token = _request.set(request)
    yield
    _request.reset(token)
