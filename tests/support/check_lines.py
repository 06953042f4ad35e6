"""Splits the findings of `pic doctor` into their facts and their wording."""

from collections.abc import Iterable

from pic.report.findings import Finding

Outcome = tuple[str, str, int]


def verdicts(findings: Iterable[Finding]) -> list[Outcome]:
    """Return the check, the verdict and the exit code of each finding."""
    return [(it.name, it.result.value, it.exit_code) for it in findings]


def words(*findings: Finding) -> list[str]:
    """Return the messages and the remedies, for `says`."""
    return [f"{it.name}: {it.message}" + (it.remedy and f" → {it.remedy}") for it in findings]
