"""Holds the findings of `pic doctor`, and shows them as text or JSON. No I/O."""

import textwrap
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum

from pic.core import wording
from pic.core.errors import EngineError, PicError, SettingsError
from pic.core.text import format_count, format_json

# Of the JSON: it changes when readers have to change.
VERSION = 1
USAGE = SettingsError.exit_code
UNREACHABLE = EngineError.exit_code
WARN = "warn"
# Readers of the JSON rely on the names. In the text, a lock is only what guards the state.
_TITLES = {"pangolin locks": "pangolin logins"}
# A narrower column of messages is harder to read than lines that the terminal breaks.
_NARROWEST = 40


class CheckStatus(StrEnum):
    """The result of a check. A check is skipped if it could not run."""

    PASS = "pass"  # noqa: S105 - not a password
    FAIL = "fail"
    SKIPPED = "skipped"


@dataclass(frozen=True, slots=True)
class Finding:
    """One line of the doctor.

    Attributes:
        remedy: What to do if the check failed; advice if it passed.
        exit_code: The exit code of a run that fails for this reason; 0 if the check did not fail.
        is_warning: The check passed, but found a risk. Its result stays `pass`, on which readers
            of the JSON rely.
        is_needed: False for a check of an operator that the stack does not use.
        ends_checks: The checks that follow make no sense after this failure.
    """

    name: str
    result: CheckStatus
    message: str
    remedy: str = ""
    exit_code: int = 0
    is_warning: bool = False
    is_needed: bool = True
    ends_checks: bool = False

    @property
    def title(self) -> str:
        """The name that the user sees."""
        return _TITLES.get(self.name, self.name)

    @property
    def level(self) -> str:
        """The label that the user sees: `warn`, or else the result."""
        return WARN if self.is_warning else self.result.value

    @property
    def is_failure(self) -> bool:
        """Whether the check failed."""
        return self.result is CheckStatus.FAIL


def make_pass(name: str, message: str, advice: str = "") -> Finding:
    """Return the finding of a check that passed."""
    return Finding(name, CheckStatus.PASS, message, advice)


def make_warning(name: str, message: str, advice: str = "") -> Finding:
    """Return the finding of a check that found a risk, but nothing that stops a run."""
    return Finding(name, CheckStatus.PASS, message, advice, is_warning=True)


def make_failure(
    name: str, message: str, remedy: str = "", exit_code: int = UNREACHABLE
) -> Finding:
    """Return the finding of a check that failed."""
    return Finding(name, CheckStatus.FAIL, message, remedy, exit_code)


def make_skip(name: str, message: str) -> Finding:
    """Return the finding of a check that could not run."""
    return Finding(name, CheckStatus.SKIPPED, message)


def make_operator_skip(name: str) -> Finding:
    """Return the finding of a check of the operator, for a stack without one."""
    message = f"needed only with pangolin in {wording.name_setting('targets')}"
    return Finding(name, CheckStatus.SKIPPED, message, is_needed=False)


def run_check(name: str, check: Callable[[], Iterable[Finding]]) -> list[Finding]:
    """Run one check. An error in it becomes a finding, so that the other checks still run."""
    # A check yields its findings one by one, so those before an error are not lost.
    findings: list[Finding] = []
    try:
        findings.extend(check())
    except PicError as error:
        findings.append(make_failure(name, str(error), exit_code=error.exit_code))
    except Exception as error:  # noqa: BLE001 - one broken check must not stop the others
        findings.append(make_failure(name, f"unexpected {type(error).__name__}: {error}"))
    return findings


def choose_exit_code(findings: Sequence[Finding]) -> int:
    """Return 0 if nothing failed, 2 if settings have to change, and 5 for any other failure."""
    codes = {finding.exit_code for finding in findings if finding.is_failure}
    # Wrong settings often cause the other failures, so the user should fix them first.
    return USAGE if USAGE in codes else UNREACHABLE if codes else 0


def as_text(findings: Sequence[Finding], columns: int = 0) -> str:
    """Return each finding, and a last line with their counts.

    Args:
        findings: The results of the checks.
        columns: The width of the terminal. With 0, each finding is one line, as grep needs it.
    """
    # These checks are of an operator, which the stack does not use. The JSON keeps them.
    findings = [finding for finding in findings if finding.is_needed]
    width = max((len(finding.title) for finding in findings), default=0)
    return "\n".join(
        [
            *(_format_finding(finding, width, columns) for finding in findings),
            "",
            _format_counts(findings),
        ]
    )


def _format_finding(finding: Finding, width: int, columns: int) -> str:
    head = f"{finding.level:<7}  {finding.title:<{width}}  "
    message = finding.message.splitlines()
    remedy = [f"→ {finding.remedy}"] if finding.remedy else []
    if not columns:
        return head + " ".join(["; ".join(message), *remedy])
    room = max(columns - len(head), _NARROWEST)
    wrap = textwrap.TextWrapper(room, break_long_words=False, break_on_hyphens=False).wrap
    lines = (line for part in (*message, *remedy) for line in wrap(part))
    return head + f"\n{' ' * len(head)}".join(lines)


def _format_counts(findings: Sequence[Finding]) -> str:
    counts = Counter(finding.level for finding in findings)
    warnings = f"{format_count(counts[WARN], 'warning')}, " if counts[WARN] else ""
    return (
        f"{counts['pass']} passed, {warnings}{counts['fail']} failed, {counts['skipped']} skipped"
    )


def as_json(findings: Sequence[Finding]) -> str:
    """Return the findings and their counts as JSON; `version` changes when readers have to."""
    counts = Counter(finding.result for finding in findings)
    checks = [
        {
            "name": finding.name,
            "verdict": finding.result.value,
            "level": finding.level,
            "message": finding.message,
            "remedy": finding.remedy,
        }
        for finding in findings
    ]
    totals = {result.value: counts[result] for result in CheckStatus}
    return format_json({"version": VERSION, "counts": totals, "checks": checks})
