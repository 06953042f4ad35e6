"""Tests what the row of each host shows, and the summary of all of them."""

from collections.abc import Iterable
from dataclasses import replace

import pytest

from pic.model.ingress import Ingress
from pic.model.notices import Notice, Reason, Ref
from pic.model.problems import Link, State
from pic.model.register import HostEntry, RecordEntry
from pic.model.resources import LiveRecord, LiveResource
from pic.model.snapshot import Snapshot, Unreadable
from pic.planning.decision_log import FullDecisionLog
from pic.planning.dns.requests import REGISTER
from pic.planning.explain.past import Deployment, Happening, HostHistory, What
from pic.planning.explain.steps import Step
from pic.planning.host_views import HostState
from pic.report.explain import exposure
from pic.report.explain.exposure import Concern, ExposureReport, HostRow
from pic.run import explanation_inputs
from pic.run.readers import Reading
from pic.run.run_context import gather_context
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from tests.support.facts import numbers
from tests.support.memories import NOW, OURS, entry, register
from tests.support.tenants import PIHOLE, STACK, cluster, ingress, live, settled
from tests.support.wording import says

A, B, C = "a.example.com", "b.example.com", "c.example.com"
DNS = {"targets": PIHOLE, "pihole_target_ip": "192.0.2.1"}
ASKED: dict[str, str | None] = {REGISTER: "true"}


def shown(
    snapshot: Snapshot, settings: Settings | None = None, *, everything: bool = False
) -> dict[str, HostRow]:
    config = StackConfig(settings or settled(), STACK, OURS, ())
    explainer = explanation_inputs.build_explainer(
        gather_context(config, Reading(snapshot, observed=True), FullDecisionLog)
    )
    return {it.host: it for it in exposure.build_rows(explainer, everything=everything)}


def states(
    ingresses: Iterable[Ingress] = (),
    objects: Iterable[LiveResource] = (),
    remembered: Iterable[HostEntry] = (),
    *,
    everything: bool = False,
) -> dict[str, HostState]:
    snapshot = cluster(ingresses, objects, remembered)
    return {host: row.state for host, row in shown(snapshot, everything=everything).items()}


def story(row: HostRow, fact: str) -> list[str]:
    """Return the lines of a host's story that contain a fact."""
    return [f"{topic}: {text}" for topic, text in row.story if fact in text]


def test_a_host_shows_who_can_open_it_where_it_leads_and_whose_it_is() -> None:
    (row,) = shown(cluster([ingress(A, sso="true")], [], [])).values()

    assert replace(row, story=()) == HostRow(
        A,
        state=HostState.PLANNED,
        access="login",
        before="",
        change="new",
        tunnel="default",
        backends=("/ → web:80",),
        sources=("web",),
        namespace="prod",
    )
    assert says(story(row, "pangolin.ingress.k8s.io/sso"), "true", "prod/web")


def test_a_host_that_changes_shows_who_could_open_it_before() -> None:
    (row,) = shown(cluster([ingress(A, sso="true")], [live(A)], [entry(A)])).values()

    assert (row.state, row.change) == (HostState.LIVE, "changed")
    assert (row.before, row.access, row.since) == ("public", "login", "2025-01-01T00:00:00Z")


def test_each_ending_has_a_state() -> None:
    ingresses = [
        ingress(A, name="web"),
        ingress("*.example.com", name="wild"),
        replace(ingress(B, name="other"), class_name="nginx"),
    ]

    every = states(ingresses, [live(A), live(C)], [entry(A), entry(C)], everything=True)

    assert every == {
        "*.example.com": HostState.REFUSED,
        A: HostState.LIVE,
        B: HostState.IGNORED,
        C: HostState.LEAVING,
    }
    assert B not in states(ingresses)


def test_a_host_that_would_lose_its_login_is_held() -> None:
    snapshot = cluster([ingress(A)], [live(A, sso=True)], [entry(A, sso=True)])

    (row,) = shown(snapshot).values()

    assert (row.state, row.access, row.change) == (HostState.HELD, "login", "held")
    assert (row.notices, row.warns) == ((), True)


def test_a_host_that_is_gone_shows_when_it_went() -> None:
    gone = entry(A, gone="2026-01-01T00:00:00Z")

    (row,) = shown(cluster([], [], [gone]), everything=True).values()

    assert (row.state, row.since, row.namespace) == (HostState.GONE, gone.gone, "prod")
    assert row.access == ""


def test_hosts_with_dns_records_only_have_a_state() -> None:
    web = replace(ingress("new.lan", "kept.lan"), annotations=ASKED)
    records = [LiveRecord(f"{name}.lan", "192.0.2.1", ours=True) for name in ("gone", "kept")]

    known = register((), [RecordEntry(f"{it.host}/A", it.ip, "prod") for it in records])

    rows = shown(cluster([web], (), known, records=records), settled(**DNS))

    assert {host: (row.state, row.access, row.change) for host, row in rows.items()} == {
        "gone.lan": (HostState.LEAVING, "dns", "removed"),
        "kept.lan": (HostState.LIVE, "dns", ""),
        "new.lan": (HostState.PLANNED, "dns", "new"),
    }


def test_a_record_is_unknown_where_nothing_read_pihole() -> None:
    web = replace(ingress("new.lan"), annotations=ASKED)

    (row,) = shown(cluster([web]), settled(**DNS)).values()

    assert (row.state, row.change) == (HostState.UNKNOWN, "")
    assert says(story(row, "192.0.2.1"), "192.0.2.1")


def test_what_the_operator_says_is_the_state() -> None:
    config = StackConfig(settled(), STACK, OURS, ())
    read = Reading(cluster([ingress(A)], [live(A)], [entry(A)]))
    explainer = explanation_inputs.build_explainer(gather_context(config, read, FullDecisionLog))

    steps = [Step(Link.RESOURCE, State.BROKEN, "no certificate")]

    (row,) = exposure.build_rows(explainer, lambda _: ("error", steps))

    assert row.state is HostState.ERROR
    assert says(story(row, "no certificate"), "no certificate")


def test_a_contested_host_names_the_ingress_of_the_other_namespace() -> None:
    late = ingress(A, namespace="team", created="2025-06-01T00:00:00Z")

    (row,) = shown(cluster([ingress(A), late])).values()

    assert (row.namespace, row.sources) == ("prod", ("web", "team/web"))


def test_a_host_of_an_ingress_that_cannot_be_used_shows_what_is_known() -> None:
    web = replace(ingress(A, tunnel_name="not a tunnel"), namespace="team")
    broken = Unreadable("Ingress", "prod", "web", "spec must be a map", uid="uid-prod-web")
    snapshot = replace(cluster([web], [live(B)], [entry(B)]), unreadable=(broken,))

    rows = shown(snapshot)

    assert says(rows[A].tunnel, "not a tunnel")
    assert (rows[A].namespace, rows[A].state) == ("team", HostState.REFUSED)
    assert (rows[B].namespace, rows[B].state) == ("prod", HostState.KEPT)


def test_long_texts_and_long_lists_are_clipped() -> None:
    many = [ingress(A, name=f"web-{number}") for number in range(5)]
    long = ingress(f"{'y' * 1000}\u202e.com", name="long")

    rows = shown(cluster([*many, long]))

    *first, rest = rows[A].sources
    assert first == ["web-0", "web-1", "web-2"]
    assert says(rest, 2)
    (row,) = (it for host, it in rows.items() if host != A)
    assert len(row.host) == exposure.LONGEST_CELL
    assert all(len(text) <= exposure.LONGEST_ENTRY and text.isprintable() for _, text in row.story)


def test_a_review_begins_with_what_changes() -> None:
    changes = {
        "a": "",
        "b": "new",
        "c": "held",
        "d": "changed",
        "e": "removed",
        "f": "moved",
        "g": "",
    }
    rows = [HostRow(host, state=HostState.LIVE, change=change) for host, change in changes.items()]

    assert "".join(it.host for it in exposure.sort_by_change(rows)) == "cefdbag"


def test_the_notices_that_no_row_shows_remain() -> None:
    web = Ref("Ingress", "prod", "web")
    about = [
        Notice(Reason.HELD, web, "one", A),
        Notice(Reason.HELD, web, "two", hosts=(A, B)),
        Notice(Reason.HELD, web, "three", B),
        Notice(Reason.NO_RULES, web, "four"),
    ]

    rest = exposure.select_unplaced_notices(about, [HostRow(A, state=HostState.HELD)])

    assert [notice.message for notice in rest] == ["three", "four"]


ROWS = (
    HostRow(A, state=HostState.READY, access="public"),
    HostRow(B, state=HostState.ERROR, access="login"),
    HostRow(C, state=HostState.REFUSED),
    HostRow("d.example.com", state=HostState.GONE),
)
WEEK = "2025-12-27T00:00:00Z"
OLD = "2025-12-25T00:00:00Z"


def test_the_summary_counts_hosts_and_what_needs_a_look() -> None:
    assert says(exposure.format_counts(ExposureReport(title="x", rows=ROWS)), 3, 1)
    assert says(exposure.format_counts(ExposureReport(title="x", rows=ROWS[:1])), 1)


@pytest.mark.parametrize(
    ("past", "cut", "count"),
    [
        (HostHistory(), False, None),
        (HostHistory(deployments=1, since=OLD), False, 0),
        (
            HostHistory(
                (
                    Happening(WEEK, A, What.CHANGED, deployment=Deployment(2)),
                    Happening(WEEK, A, What.EXPOSED),
                    Happening(OLD, B, What.EXPOSED),
                    Happening("", C, What.EXPOSED),
                ),
                2,
                OLD,
            ),
            True,
            1,
        ),
        (HostHistory((Happening(WEEK, A, What.CHANGED),), 1, WEEK), True, 1),
    ],
    ids=["no past", "none", "all known", "cut short"],
)
def test_the_summary_counts_what_changed_this_week(
    past: HostHistory,
    cut: bool,  # noqa: FBT001 - a parameter of the table
    count: int | None,
) -> None:
    known = ExposureReport(title="x", rows=ROWS[:1], past=past, now=NOW, cut=cut)

    plain = exposure.format_counts(ExposureReport(title="x", rows=ROWS[:1]))
    added = exposure.format_counts(known).replace(plain, "")
    assert added == "" if count is None else says(added, count)


def test_removed_hosts_are_not_counted_among_the_listed_ones() -> None:
    happenings = (
        *(Happening(WEEK, host, What.REMOVED) for host in (A, B, C)),
        Happening(WEEK, A, What.EXPOSED),
    )
    known = ExposureReport(title="x", rows=ROWS[:1], past=HostHistory(happenings, 1, OLD), now=NOW)

    _, _, lately = exposure.format_counts(known).partition(". ")

    assert numbers(lately) == [1, 2]


def test_held_hosts_need_attention_first_and_then_those_that_become_public() -> None:
    warned, waits = (Concern("why"),), (Concern("why", "0123456789abcdef"),)
    rows = (
        HostRow("calm", state=HostState.READY, access="public"),
        HostRow("ignored", state=HostState.IGNORED, concerns=warned),
        HostRow("warned", state=HostState.READY, concerns=warned),
        HostRow("broken", state=HostState.ERROR),
        HostRow("opens", state=HostState.PLANNED, after="public"),
        HostRow("waits", state=HostState.LEAVING, concerns=waits),
    )

    assert [(it.host, it.label) for it in exposure.list_hosts_needing_attention(rows)] == [
        *(("waits", "held"), ("opens", "public"), ("broken", "error"), ("warned", "warning"))
    ]


def test_a_dropped_login_is_one_concern_with_its_digest() -> None:
    (row,) = shown(cluster([ingress(A)], [live(A, sso=True)], [])).values()

    (concern,) = row.concerns
    assert len(concern.digest) == 16
    assert says(concern.text, "PUBLIC", "prod/web", "login")
