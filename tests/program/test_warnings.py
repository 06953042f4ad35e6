"""Tests the Events with warnings that a run posts, and how it remembers them."""

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.cluster import events, listing
from pic.cluster.events import EVENTS_A_RUN
from pic.engine.declare import stack_resources
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.declare.hooks import Hooks
from pic.model.ingress import Owner
from pic.report.event_texts import EventText
from pic.run import run_context, stack_config
from pic.settings.parse import Settings
from tests.support import driving, engine
from tests.support.api import CLUSTER, Answer, Api, fill_cluster, ingress, live_object
from tests.support.engine import ProgramRun
from tests.support.programs import RunProgram
from tests.support.wording import says

EVENTS = "/api/v1/namespaces/prod/events"


def posted(api: Api) -> list[dict[str, Any]]:
    return [json.loads(request.body) for request in api.requests if request.method == "POST"]


def test_a_warning_is_posted_for_its_ingress_and_stored_in_the_outputs(
    api: Api, run: RunProgram
) -> None:
    fill_cluster(api, [ingress("odd", "")])

    registered = run()

    [event] = posted(api)
    suffix = registered.outputs["told"][0]
    assert event["metadata"]["name"].startswith(f"odd.{suffix}")
    assert (len(registered.outputs["told"]), event["type"], event["reason"]) == (
        1,
        "Warning",
        "EmptyHost",
    )
    assert says(event["message"])
    assert event["involvedObject"]["uid"] == "uid-prod-odd"


@pytest.mark.parametrize(("config", "preview"), [({"pic:events": "false"}, False), ({}, True)])
def test_nothing_is_posted_in_a_preview_or_with_events_off(
    api: Api, run: RunProgram, config: dict[str, str], *, preview: bool
) -> None:
    fill_cluster(api, [ingress("odd", "")])

    registered = run(config, preview=preview)

    assert posted(api) == []
    assert len(registered.outputs["told"]) == (1 if preview else 0)


def test_a_warning_of_the_last_run_is_not_posted_again(api: Api, tmp_path: Path) -> None:
    fill_cluster(api, [ingress("odd", "")])
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
    config = stack_config.load_for_deployment(
        {"clusterId": CLUSTER, "tunnelNamespaces": "."}, "prod", environment
    )
    transport = listing.connect(config.settings, environment)

    def deploy(reported: tuple[str, ...]) -> ProgramRun:
        context = run_context.read_and_plan(config, transport, environment)

        def declare() -> None:
            hooks = Hooks()
            final = driving.final(context)
            reporting = replace(final.context, reported_warnings=reported)
            engine_pass = replace(EnginePass.for_deployment(final), context=reporting)
            stack_resources.bind_hook_context(engine_pass, hooks)
            stack_resources.declare(engine_pass, hooks)

        return engine.run(declare)

    first = deploy(())
    again = deploy(tuple(first.outputs["told"]))

    assert again.outputs["told"] == first.outputs["told"]
    assert len(posted(api)) == 1


@pytest.mark.parametrize(("status", "levels"), [(409, []), (403, ["INFO"])])
def test_an_existing_event_counts_as_posted_and_a_refused_one_does_not_fail_the_run(
    api: Api, run: RunProgram, status: int, levels: list[str]
) -> None:
    fill_cluster(api, [ingress("odd", "")])
    api.refuse(EVENTS, status, "no")

    registered = run()

    assert (registered.error, len(registered.outputs["told"])) == (None, 1)
    assert [level for level, _ in registered.log[1:]] == levels
    assert not levels or says(registered.log[1][1], 1)


def test_a_large_deployment_posts_warnings_but_no_events_for_its_hosts(
    api: Api, run: RunProgram
) -> None:
    hosts = [f"h{number}.example.com" for number in range(EVENTS_A_RUN + 1)]
    fill_cluster(api, [ingress("web", *hosts), ingress("odd", "")], live_object("old.example.com"))

    registered = run({"pic:maxRemovals": "1"})

    assert [event["reason"] for event in posted(api)] == ["EmptyHost"]
    assert "UntrackedOrphan" in str(registered.error)


def test_a_plain_run_posts_only_what_its_last_deployment_has_not(api, run, state_engine) -> None:
    fill_cluster(api, [ingress("odd", "")])
    state_engine.stored = run().outputs
    run()
    assert len(posted(api)) == 1

    state_engine.stored = {"told": []}
    run()

    assert len(posted(api)) == 2


def test_a_warning_that_returns_is_no_conflict_with_its_old_event(api: Api, tmp_path: Path) -> None:
    api.set_answers(EVENTS, Answer({}))
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
    transport = listing.connect(Settings(), environment)
    warning = EventText(Owner("prod", "web", "uid"), "Held", "it would become public")

    for since in ("2026-01-01T10:00:00Z", "2026-01-01T10:00:00Z", "2026-01-01T10:24:00Z"):
        events.post_warning(transport, warning, since)

    first, second_pass, returned = (it["metadata"]["name"] for it in posted(api))
    assert first == second_pass != returned


def test_pulumi_displays_only_the_hosts_and_their_number(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress("web", "app.example.com"), ingress("odd", "")])

    registered = run()

    assert sorted(registered.exported) == ["__internal", "held", "hosts", "resources"]
    assert {"digest", "deployed", "told"} <= registered.outputs.keys()
