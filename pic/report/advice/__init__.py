"""Explains every reason of a notice: its cause, its remedy, and what becomes of a live host."""

from collections.abc import Mapping

from pic.model.notices import Reason
from pic.report.advice import files, hosts, records, routes, runs
from pic.report.advice.model import Advice, Fate

__all__ = ["ADVICE", "Advice", "Fate"]

# docs/notices.md is made from this table.
ADVICE: Mapping[Reason, Advice] = {
    reason: advice
    for module in (files, hosts, records, routes, runs)
    for reason, advice in module.ADVICE.items()
}
