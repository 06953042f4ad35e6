"""Plans each scenario of this folder: one YAML file with manifests, settings and the whole plan.

Each scenario shows one rule. Its notices have no `message`: that is in tests/expected. A notice may
have `mentions`, the names and numbers that its message must contain in any wording.
"""

import json
from pathlib import Path
from typing import Any

import pytest

from dev.checks.fuzz import GATEWAYS
from pic.model import serialise
from pic.planning.decision_log import FullDecisionLog
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.plan import build, decide_plan
from pic.planning.sources.unreadable import with_sources_only
from pic.run.stack_config import OFFLINE_STACK, format_stack_label
from pic.settings.parse import parse
from pic.snapshot import assemble
from pic.snapshot.files.branch import read_offline_snapshot
from pic.targets.registry import build_plan, load_active_targets
from tests.support.scenarios import SCENARIOS, Scenario, load, raw_snapshot, with_secrets
from tests.support.wording import says

HERE = Path(__file__).parent
EXAMPLES = HERE.parent.parent / "dev" / "examples"
Json = dict[str, Any]


def request_of(scenario: Scenario) -> PlanRequest:
    settings, _ = parse(scenario.get("settings", {}), {})
    stack = scenario.get("stack")
    label = format_stack_label(stack or OFFLINE_STACK)
    earlier = format_stack_label(settings.adopt_from) if settings.adopt_from else ""
    ownership = Ownership(
        label if stack else "",
        adopt=settings.adopt,
        earlier=earlier,
        stack_id=settings.stack_id,
    )
    snapshot = with_secrets(assemble.build_snapshot(raw_snapshot(scenario)), scenario, settings)
    snapshot = with_sources_only(snapshot, settings)
    return PlanRequest(snapshot, settings, label, assemble_memory(snapshot, ownership, settings))


def planned(scenario: Scenario) -> Json:
    request = request_of(scenario)
    return json.loads(
        json.dumps(serialise.dump_plan(build(request, load_active_targets(request.settings))))
    )


def facts(notice: Json) -> Json:
    return {key: value for key, value in notice.items() if key not in ("message", "mentions")}


def unworded(plan: Json) -> Json:
    """Return a plan with only the facts of its notices, in an order that no wording decides."""
    notices = sorted(map(facts, plan["notices"]), key=lambda it: json.dumps(it, sort_keys=True))
    return {**plan, "notices": notices}


def line(notice: Json) -> str:
    subject = filter(None, (*notice["object"].values(), notice["host"]))
    return f"{notice['reason']} ({' '.join(subject)}): {notice['message']}"


def check(plan: Json, expected: Json, what: str) -> None:
    assert unworded(plan) == unworded(expected), what
    for wanted in expected["notices"]:
        messages = [it["message"] for it in plan["notices"] if facts(it) == facts(wanted)]
        mentions = [str(fact) for fact in wanted.get("mentions", ())]
        assert any(all(fact in text for fact in mentions) for text in messages), (wanted, messages)
    if plan["notices"]:
        assert says(map(line, plan["notices"]))


@pytest.mark.parametrize("path", SCENARIOS, ids=lambda path: path.stem)
def test_the_plan_of_a_scenario_is_the_expected_one(path: Path) -> None:
    scenario = load(path)

    check(planned(scenario), scenario["plan"], scenario["what"])


@pytest.mark.parametrize(
    "folder",
    sorted(path for path in EXAMPLES.iterdir() if path.is_dir()),
    ids=lambda folder: folder.name,
)
def test_the_plan_of_an_example_is_the_expected_one(folder: Path) -> None:
    settings, _ = parse({"sources": "ingress,httproute", "gateways": GATEWAYS}, {})
    snapshot = read_offline_snapshot([str(folder)], settings, complete=True)

    plan = build_plan(snapshot, settings, format_stack_label(OFFLINE_STACK), Ownership(""))

    expected = json.loads((HERE / "examples" / f"{folder.name}.json").read_text(encoding="utf-8"))
    check(json.loads(json.dumps(serialise.dump_plan(plan))), expected, folder.name)


def test_a_log_that_discards_everything_changes_no_decision() -> None:
    # Only a scenario with a stack reaches the guard.
    guarded = [it for it in SCENARIOS if "\nstack:" in it.read_text(encoding="utf-8")]
    assert guarded
    for path in guarded:
        request = request_of(load(path))
        planners = load_active_targets(request.settings)

        unlogged = decide_plan(request, planners, NoticeLog())

        assert unlogged == decide_plan(request, planners, FullDecisionLog()), path.stem
