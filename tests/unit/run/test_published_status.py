"""Tests what a status says of hosts in Pangolin itself."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from pic.cluster.readiness import ReadyState
from pic.core.errors import TargetError
from pic.model.resource_id import ResourceId
from pic.model.snapshot import Snapshot
from pic.planning.detail_levels import ReadMode
from pic.report.explain import explanation
from pic.run import explanation_inputs, https_probe, published_status
from pic.run.readers import Reading
from pic.run.run_context import gather_context
from pic.run.sources import Sources
from tests.support.api import ingress
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.wording import says

OTHER = "shop.example.com"


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def status(publisher: Publisher) -> list[tuple[str, str, str, str]]:
    report = published_status.Poller(publisher.read_context()).read()
    return [(row.host, row.readiness.value, row.phase, row.message) for row in report.rows]


def test_a_host_is_ready_once_it_is_published(publisher: Publisher) -> None:
    publisher.deploy()

    assert status(publisher) == [(HOST, "ready", "published", "")]
    [row] = published_status.Poller(publisher.read_context()).read().rows
    assert (row.url, row.namespace) == (f"https://{HOST}", "prod")


@pytest.mark.parametrize(
    ("sso", "action", "found", "access"),
    [
        ("false", "DROP", https_probe.ProbeOutcome.REFUSED, "rules-only"),
        ("true", "ACCEPT", https_probe.ProbeOutcome.BACKEND, "public"),
    ],
    ids=["closing", "opening"],
)
def test_a_probe_checks_the_rules_that_others_have_set(
    publisher, sso, action, found, access
) -> None:
    publisher.ingresses(ingress("web", HOST, sso=sso))
    context = publisher.deploy()
    path, rule = f"/resource/{publisher.id_of()}", {"match": "PATH", "value": "*", "priority": 1}
    publisher.server.ask("PUT", f"{path}/rule", {**rule, "action": action})
    publisher.server.ask("POST", path, {"applyRules": True})

    [row] = https_probe.read_and_probe(
        lambda: published_status.Poller(context).read(),
        lambda *_: https_probe.ProbeResult(found, "x"),
    ).rows

    is_open = access == "public"
    assert (row.access, row.readiness is ReadyState.ERROR) == (access, is_open)
    assert says(row.message, "allow path /*" if is_open else "deny path /*")


def test_a_report_after_a_run_knows_the_hosts_that_the_run_has_added(publisher: Publisher) -> None:
    before = publisher.deploy()

    report = published_status.Poller(before).read()

    assert [row.key for row in report.rows] == [it.key for it in before.plan.resources]


def test_a_host_without_a_register_is_reported_as_well(publisher: Publisher) -> None:
    publisher.deploy()
    context = publisher.read_context(register_namespace="")

    assert context.plan.register is None
    assert published_status.Poller(context).read().is_ready


def test_a_status_says_what_is_wrong(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    publisher.deploy()
    number = publisher.id_of()
    publisher.server.ask("POST", f"/resource/{number}", {"enabled": False})
    publisher.server.store.sites[publisher.server.site_id]["online"] = False
    for target in publisher.server.store.targets.values():
        target.update(hcEnabled=True, hcHealth="unhealthy")

    address = "web.prod.svc.cluster.local:80"
    other, disabled = status(publisher)
    assert (other[:3], disabled[:3]) == ((OTHER, "error", "published"), (HOST, "error", "disabled"))
    assert says(other[3], address, "home")
    assert says(disabled[3], address, "home")


def test_a_host_with_one_healthy_target_or_none_is_pending(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, OTHER))
    publisher.deploy()
    ours = publisher.server.store.targets_of(publisher.id_of())
    row = ours[0]
    publisher.server.store.targets[999] = {
        **row,
        "targetId": 999,
        "hcHealth": "unhealthy",
        "hcEnabled": True,
    }
    for target in publisher.server.store.targets_of(publisher.id_of(OTHER)):
        del publisher.server.store.targets[target["targetId"]]

    rows = published_status.Poller(publisher.read_context()).read().rows
    pending = [
        (row.host, it.link) for row in rows for it in row.problems if it.readiness == "pending"
    ]
    assert set(pending) == {(OTHER, "resource"), (HOST, "endpoints")}


def test_a_blocked_host_is_ready_and_says_so(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, block_access="true"))
    publisher.deploy()

    assert status(publisher) == [(HOST, "ready", "blocked", "")]


def test_a_plain_run_sees_a_block_that_was_lifted_by_hand(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, block_access="true"), ingress("shop", OTHER))
    publisher.deploy()
    publisher.server.store.resources[publisher.id_of()]["blockAccess"] = False
    publisher.ingresses(
        ingress("web", HOST, block_access="true"), ingress("shop", OTHER, sso="true")
    )

    assert [it.resource.host for it in publisher.read_context().changes.updated] == [OTHER, HOST]
    login, block = (row[3] for row in status(publisher))
    assert says(login, "login", "pic up")
    assert says(block, "block", "pic up")


def test_an_explanation_says_what_a_status_says(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST, block_access="true"))
    publisher.deploy()
    publisher.server.store.resources[publisher.id_of()]["blockAccess"] = False

    world = explanation_inputs.read_status(publisher.config(), Sources(publisher.environment))
    explained = explanation_inputs.build_explainer(world.context).explain(HOST)
    text = explanation.render(explained, world.trace_request(explained))

    assert says(
        text,
        HOST,
        "public",
        "home",
        world.get_row(explained).problems[0].message,
        varying={r"\d{4}-\S+Z": "<time>"},
    )


def test_a_pangolin_that_does_not_answer_is_an_error(publisher: Publisher) -> None:
    context = publisher.deploy()
    publisher.server.die("a test")

    with pytest.raises(TargetError):
        published_status.Poller(context).read()


def test_what_was_not_read_has_no_rows(publisher: Publisher) -> None:
    report = published_status.build_report(gather_context(publisher.config(), Reading(Snapshot())))

    assert (report.rows, report.counts[ReadyState.READY]) == ((), 0)


def test_a_look_finds_the_hosts_that_are_still_there(publisher: Publisher) -> None:
    publisher.deploy()
    context = publisher.read_context()
    (live,) = context.snapshot.live
    assert published_status.fetch_remaining_hosts(context, [live]) == ([HOST], [])

    # Another resource of the same host is not the one that was removed.
    removed = replace(live, pangolin_id=ResourceId(99))
    assert published_status.fetch_remaining_hosts(context, [removed]) == ([], [HOST])


@pytest.mark.parametrize("sso", ["false", "true"])
def test_a_host_without_the_password_that_it_asks_for_is_not_ready(publisher, sso) -> None:
    publisher.ingresses(ingress("web", HOST, sso=sso))
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST, sso=sso, password_secret_ref="door"))  # noqa: S106

    [row] = status(publisher)
    assert row[:3] == (HOST, "error", "published")
    assert says(row[3], "Secret prod/door")
    [resource] = publisher.read_context().plan.resources
    assert resource.policy.blocked == (sso == "false")


def test_a_wait_reads_only_the_written_hosts_and_those_only_once(publisher):
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST), ingress("shop", OTHER))
    poller = published_status.Poller(publisher.deploy(), ReadMode.PLAN)
    publisher.server.store.sites[publisher.server.site_id]["online"] = False

    first = poller.read()
    publisher.server.forbid("listTargets")
    second = poller.read()

    assert first == second
    assert {it.host: it.knowledge["paths"].basis for it in second.rows} == {
        HOST: "remembered",
        OTHER: "read",
    }


def test_a_wait_reads_a_host_again_whose_fault_the_list_does_not_show(publisher):
    poller = published_status.Poller(publisher.deploy(), ReadMode.PLAN)
    [target] = publisher.server.store.targets.values()
    before = dict(target)
    target.update(path="/old", pathMatchType="prefix")
    assert not poller.read().is_ready

    target.update(before)
    assert poller.read().is_ready
