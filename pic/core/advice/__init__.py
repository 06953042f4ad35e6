"""Explains every reason of a notice: its cause, its remedy, and what becomes of a live host."""

from collections.abc import Mapping

from pic.core.advice import files, hosts, records, routes, runs
from pic.core.advice.model import Advice, Fate
from pic.core.notices import Reason

__all__ = ["ADVICE", "Advice", "Fate"]

# docs/notices.md is made from this table.
ADVICE: Mapping[Reason, Advice] = {
    reason: advice
    for module in (files, hosts, records, routes, runs)
    for reason, advice in module.ADVICE.items()
}
