"""Checks the findings of the doctor, without the words of their messages. See `says`."""

from collections.abc import Iterable, Sequence

from pic.report.findings import UNREACHABLE, Finding
from tests.support.command_line import Varying
from tests.support.wording import says


def passes(finding: Finding, name: str, *facts: object, varying: Varying = None) -> bool:
    """Assert that a check passed, and that its message and advice have the facts."""
    assert (finding.name, finding.result, finding.exit_code) == (name, "pass", 0), finding
    return says(_text(finding), *facts, varying=varying)


def fails(
    finding: Finding, name: str, *facts: object, code: int = UNREACHABLE, varying: Varying = None
) -> bool:
    """Assert that a check failed with an exit code, and that message and remedy have the facts."""
    assert (finding.name, finding.result, finding.exit_code) == (name, "fail", code), finding
    return says(_text(finding), *facts, varying=varying)


def skips(findings: Iterable[Finding], names: Sequence[str], *facts: object) -> bool:
    """Assert that the findings are of these checks, all skipped for one reason with the facts."""
    found = list(findings)
    assert [(it.name, it.result) for it in found] == [(it, "skipped") for it in names], found
    (text,) = set(map(_text, found))
    return says(text, *facts)


def _text(finding: Finding) -> str:
    return f"{finding.message}\nremedy: {finding.remedy}" if finding.remedy else finding.message
