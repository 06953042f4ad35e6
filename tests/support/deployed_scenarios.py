"""Adapts a scenario to the simulated servers of the histories, where pic can deploy it."""

from typing import Any

import yaml

from tests.histories.site import PIHOLE_URL
from tests.support.scenarios import Scenario, raw_snapshot

Json = dict[str, Any]


def settings(scenario: Scenario) -> Json:
    # The simulated cluster has no CRD from which pic could read the schema.
    result = {"resourceSchema": "targets", "events": False, **scenario["settings"]}
    if "piholeUrl" in result:
        result["piholeUrl"] = PIHOLE_URL
    return result


def objects(scenario: Scenario) -> tuple[list[Json], list[Json]]:
    """Return the objects of an earlier deployment, if any, and those that are applied after it."""
    before = list(yaml.safe_load_all(scenario.get("deployed", {}).get("before", "")))
    by_kind = raw_snapshot(scenario).objects
    after = [{"kind": kind, **body} for kind in by_kind for body in by_kind[kind]]
    # Scenarios take their namespaces for granted.
    names = {body["metadata"].get("namespace", "default") for body in after}
    names.add(scenario["settings"]["registerNamespace"])
    namespaces = [{"kind": "Namespace", "metadata": {"name": it}} for it in sorted(names)]
    if before:
        return [*namespaces, *before], after
    return [], [*namespaces, *after]
