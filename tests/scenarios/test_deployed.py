"""Deploys each scenario that has the key `deployed`, for the rules that a plan does not show.

before      manifests that pic has deployed before the objects of the scenario are applied
register    by host, the fields of its entry that the scenario is about
status      every live host, with the state that `pic status` shows
"""

import json
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest

from tests.histories.site import Site
from tests.support import deployed_scenarios
from tests.support.scenarios import SCENARIOS, load

DEPLOYED = [it for it in SCENARIOS if "\ndeployed:" in it.read_text(encoding="utf-8")]
Json = dict[str, Any]


def deploy(site: Site, objects: list[Json], stack: str, settings: Json) -> None:
    for body in objects:
        metadata = body["metadata"]
        stored = site.put(body["kind"], metadata.get("namespace", ""), metadata["name"], body)
        # The simulated cluster would give the object another uid and another age.
        stored["metadata"].update(metadata)
    result = site.up(stack, settings, full=False)
    assert result.deploy_code == 0, result.out + result.err


@pytest.mark.parametrize("path", DEPLOYED, ids=lambda path: path.stem)
def test_a_deployment_leaves_the_expected_register_and_status(path: Path, tmp_path: Path) -> None:
    scenario, site = load(path), Site(tmp_path)
    stack, settings = scenario["stack"], deployed_scenarios.settings(scenario)
    site.cluster.now = datetime.fromisoformat(scenario["now"])
    before, after = deployed_scenarios.objects(scenario)
    if before:
        deploy(site, before, stack, settings)

    deploy(site, after, stack, settings)

    expected = scenario["deployed"]
    status = json.loads(site.ask(stack, settings, "status", "--output", "json").out)
    assert {it["host"]: it["state"] for it in status["resources"]} == expected["status"]
    buckets = site.register(settings["registerNamespace"]).values()
    entries = {key: json.loads(it) for bucket in buckets for key, it in bucket.items()}
    for host, fields in expected.get("register", {}).items():
        assert {name: entries[host].get(name) for name in fields} == fields
