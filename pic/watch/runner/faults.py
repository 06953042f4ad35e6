"""Finds the faults that keep the watcher from working, in the report of a run. No I/O.

A held change, an invalid object of one tenant, and a refusal that a user can approve are no faults.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from pic.core.errors import EngineError, FailedError, FailureClass, RefusedError
from pic.core.json_values import MalformedError, Raw, as_maps, as_str

# Stands in place of a target for a fault of the settings, the state or the engine.
RUN = "run"
_UNREACHABLE = "the last run could not reach a system that it needs; see its log"


@dataclass(frozen=True, slots=True)
class Fault:
    """Why a check of readiness fails.

    Attributes:
        reason: For the probes, which anyone in the cluster can read. It has no host or error text.
        cause: For the log and the Event. It says what to correct.
    """

    reason: str
    cause: str


def find_run_faults(report: Raw, targets: Sequence[str]) -> dict[str, Fault]:
    """Return the faults of a run, by target or under `RUN`."""
    code = report.get("exitCode")
    try:
        failures = as_maps(report.get("failures"), "failures")
    except MalformedError:
        failures = []
    if faults := _find_target_faults(failures):
        return faults
    is_expected = is_refusal(report) or (code == FailedError.exit_code and failures)
    if code == 0 or (is_expected and not report.get("unfinished")):
        return {}
    cause = as_str(report.get("error")) or "the run ended without a report"
    if code == EngineError.exit_code:
        # A run that names no target has not reached the cluster or the state, which all need.
        return dict.fromkeys((RUN, *targets), Fault(_UNREACHABLE, cause))
    return {RUN: Fault("the last one has failed; see its log", cause)}


def is_refusal(report: Raw) -> bool:
    """Say whether the guard has refused a run that a user can approve."""
    return report.get("exitCode") == RefusedError.exit_code and bool(report.get("acknowledge"))


def make_unresponsive_fault(error: Exception) -> Fault:
    """Return the fault of a target that the watcher itself has asked in vain."""
    return Fault("the watcher cannot read it; see the log", str(error))


def _find_target_faults(failures: Sequence[Raw]) -> dict[str, Fault]:
    by_target: dict[str, list[Raw]] = {}
    for failure in failures:
        # A failure without a host is one of the whole target, such as a wrong address.
        if failure.get("class") != FailureClass.INVALID.value or not failure.get("host"):
            by_target.setdefault(as_str(failure.get("target")), []).append(failure)
    return {target: _summarise_failures(found) for target, found in by_target.items()}


def _summarise_failures(failures: Sequence[Raw]) -> Fault:
    counts: Mapping[str, int] = Counter(as_str(failure.get("class")) for failure in failures)
    summary = ", ".join(f"{count} {name}" for name, count in sorted(counts.items()))
    # The failure of the whole target sorts first, and explains those of its hosts.
    first = min(failures, key=lambda failure: as_str(failure.get("host")))
    return Fault(f"the last run failed: {summary}", as_str(first.get("message")))
