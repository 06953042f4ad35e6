"""Tests that a status says each thing once, whole, and no more than it has read."""

import re

import pytest

from pic.cli.views.status_view import Shown
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow
from pic.model.host_status import label_hosts
from pic.model.problems import HostProblem, Link
from pic.planning.decision_log import FullDecisionLog
from pic.report.plans import accounts
from pic.report.plans.text import USUAL, View
from pic.run.readers import Reading
from pic.run.run_context import gather_context
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing
from tests.support.rebuilding import WAYS, new_lab
from tests.support.wording import says

LONG = f"{'why ' * 60}run kubectl label"


def said(shown):
    return shown.format_text("", USUAL)


def test_remedies_are_whole() -> None:
    problem = HostProblem(Link.RESOURCE, ReadyState.ERROR, LONG)
    report = StatusReport(
        (StatusRow(HOST, "prod", "web", readiness=ReadyState.READY).with_problems(problem),)
    )
    asked = {"state": "refused", "host": HOST, "namespace": "prod", "ingress": "web"}
    shown = Shown(report=report, asked=[{**asked, "reason": "", "message": LONG}], is_direct=True)

    assert said(shown).count(LONG) == 2


def test_a_hold_is_shown_once(tmp_path) -> None:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST, sso="true"))
        publisher.deploy()
        publisher.ingresses(ingress("web", HOST))
        now = publisher.read_context()
        now = gather_context(
            now.config, Reading(now.snapshot, now.transport, now.detail_reader), FullDecisionLog
        )
    asked = list(accounts.serialise_unexposed_hosts(now.plan, now.changes))

    text = said(
        Shown(
            report=StatusReport(),
            held=now.plan.held,
            sources=now.plan.sources,
            asked=asked,
            labels=label_hosts(now.plan.statuses),
        )
    )

    assert [it["state"] for it in asked] == ["held"]
    assert says(text, HOST, varying={r"\b[0-9a-f]{16}\b": "<digest>"})


def test_a_narrow_screen_splits_no_url() -> None:
    urls = {"docs.example.com": "https://docs.example.com", "b.example.com": "http://b.example.com"}
    rows = tuple(
        StatusRow(
            host,
            "team-a",
            "web",
            readiness=ReadyState.READY,
            phase="Ready",
            url=url,
            binding="Created",
            access="login",
        )
        for host, url in urls.items()
    )

    text = Shown(report=StatusReport(rows)).format_text("", View(width=80))

    assert [it for it in text.split() if "://" in it] == ["http://b.example.com"]
    assert urls.keys() <= set(text.split())
    assert "https://docs.example.com" in said(Shown(report=StatusReport(rows)))


def test_a_source_is_named_with_its_kind() -> None:
    asked = {"state": "refused", "host": "udp:27015", "namespace": "team-a", "reason": ""}

    text = said(
        Shown(report=StatusReport(), asked=[{**asked, "ingress": "Service/game", "message": ""}])
    )

    assert "Service team-a/game" in text
    assert "INGRESS" not in text


def test_a_kept_host_is_kept_in_both_tables(tmp_path) -> None:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()
        publisher.ingresses(ingress("web", HOST, backend_scheme="ftp"))
        now = publisher.read_context()
        now = gather_context(
            now.config, Reading(now.snapshot, now.transport, now.detail_reader), FullDecisionLog
        )
    report = StatusReport((StatusRow(HOST, "prod", "web", readiness=ReadyState.READY),))
    asked = list(accounts.serialise_unexposed_hosts(now.plan, now.changes))

    lines = said(
        Shown(
            report=report,
            held=(),
            sources=now.plan.sources,
            asked=asked,
            labels=label_hosts(now.plan.statuses),
        )
    ).splitlines()

    assert ["kept" in line.partition(HOST)[0] for line in lines if HOST in line] == [True, True]


@pytest.mark.slow
@pytest.mark.parametrize("way", WAYS[::3])
def test_the_status_and_the_page_name_a_state_alike(way):
    rules = "- allow cidr {}.0/24\n- deny cidr 0.0.0.0/0\n- deny cidr ::/0"
    with new_lab() as lab:
        for word in ("calm", "opened", "deleted"):
            lab.expose(word, way, sso="true")
        lab.expose("office", way, rules=rules.format("203.0.113"))
        lab.up()
        lab.expose("opened", way)
        lab.delete("deleted")
        lab.expose("office", way, rules=rules.format("198.51.100"))

        status = lab.pic("status", maxRemovals=0).out
        page = lab.pic("page", maxRemovals=0).out

    in_status = re.findall(r"^(\w+(?: \(\w+\))?) +(\w+)\.example", status, re.MULTILINE)
    on_page = re.findall(r'"row">(\w+)\.example.*?"state"><[^>]*>([^<]*)', page, re.DOTALL)
    assert {word: state for state, word in in_status} == dict(on_page)
    assert dict(on_page) == {
        "calm": "ready",
        "deleted": "ready (held)",
        "office": "error (held)",
        "opened": "ready (held)",
    }
    assert "(extra rule allow cidr 203.0.113.0/24)" in " ".join(status.split())
    assert "more visitors in. More visitors" not in page
