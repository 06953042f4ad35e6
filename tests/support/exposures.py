"""Builds what a page shows: a few hosts of every kind, and reviews of them."""

from itertools import cycle, islice

from pic.model.notices import (
    Ending,
    Held,
    HostOutcome,
    Notice,
    Reason,
    Ref,
    SourceAccount,
    Stop,
    Verdict,
)
from pic.model.plan import Plan
from pic.planning.changes import Changes
from pic.planning.explain.past import Deployment, Happening, HostHistory, What
from pic.planning.guard.refusals import Refusal
from pic.planning.host_views import HostState
from pic.report import page
from pic.report.explain import exposure
from pic.report.explain.exposure import ExposureReport, HostRow
from pic.report.plans.review import Review, StackRef, build
from pic.snapshot.operator_object import OperatorObject
from tests.support.deployed import wanted

NOW = "2026-11-29T09:00:00Z"
NAMES = ("shop", "admin", "grafana", "api", "docs", "status", "git", "mail", "wiki", "auth")
WEB = Ref("Ingress", "apps", "web")


def story(host: str, namespace: str) -> tuple[tuple[str, str], ...]:
    """Return an explanation as long as a real one."""
    return (
        ("source", f"Ingress {namespace}/web (deploy/{namespace}.yaml:12), rule {host}"),
        ("class", "pangolin (spec.ingressClassName)"),
        ("tunnel", f"{namespace}/default (default)"),
        ("domain", "example.com (Public Suffix List)"),
        ("sso", "false (default)"),
        ("path", f"path / → http://web.{namespace}.svc.cluster.local:80 (scheme: default)"),
        ("guard", "lets it through"),
        ("object", f"{namespace}/pic-{namespace}-web-319defdb, as planned"),
        ("since", "2026-03-01T08:15:00Z, by the register"),
    )


def host_row(number: int, state: HostState, access: str) -> HostRow:
    """Return a row that has everything."""
    namespace = f"team-{number % 7}"
    turn = f"-{number // len(NAMES)}" if number >= len(NAMES) else ""
    host = f"{NAMES[number % len(NAMES)]}{turn}.example.com"
    is_odd = state in (HostState.REFUSED, HostState.ERROR, HostState.HELD)
    return HostRow(
        host,
        state=state,
        access="" if state is HostState.REFUSED else access,
        change="new" if state is HostState.PLANNED else "",
        tunnel=f"{namespace}/default",
        backends=(f"/ → http://web.{namespace}.svc.cluster.local:80",),
        sources=("web",),
        namespace=namespace,
        since="" if state is HostState.PLANNED else "2026-03-01T08:15:00Z",
        notices=("TunnelNotReady",) if is_odd else (),
        warns=is_odd,
        story=story(host, namespace),
    )


def shown(count: int, title: str = "What stack prod exposes") -> ExposureReport:
    """Return what a page of some hosts shows."""
    shares = cycle(
        (
            *((HostState.READY, "public"), (HostState.READY, "login"), (HostState.READY, "login")),
            *((HostState.ERROR, "login"), (HostState.PLANNED, "public"), (HostState.HELD, "login")),
            *((HostState.READY, "blocked"), (HostState.REFUSED, ""), (HostState.PENDING, "login")),
        )
    )
    rows = [host_row(at, *share) for at, share in enumerate(islice(shares, count))]
    made = Deployment(7, "2026-11-27T10:00:00Z", "succeeded", "alice", "0123456789ab", "job 12")
    past = HostHistory(
        (
            Happening(
                made.time, "shop.example.com", What.EXPOSED, "team-0/web", "public", (), made
            ),
            Happening("2026-11-02T08:00:00Z", "old.example.com", What.REMOVED, "team-1/old"),
        ),
        7,
        "2026-10-01T00:00:00Z",
    )
    return ExposureReport(
        title=title,
        rows=tuple(sorted(rows, key=lambda it: it.host)),
        notices=(Notice(Reason.NO_RULES, WEB, "it has no rules"),),
        sources=(
            SourceAccount(
                WEB,
                Ending.REFUSED,
                Stop(Reason.NO_RULES, "it has no rules"),
                (HostOutcome("", Ending.REFUSED),),
            ),
        ),
        past=past,
        now=NOW,
        footer=f"stack prod · cluster 1111 · read at {NOW} · pic 0.1.0",
    )


def review(*refusals: Refusal) -> Review:
    """Return a review in which something becomes public, goes, and is held."""
    created = wanted("shop.example.com")
    gone = OperatorObject("apps", "pic-apps-old", "uid", host="old.example.com")
    why = "no Ingress asks for its login any more"
    waits = Held(
        "admin.example.com",
        Verdict.WEAKENED,
        "apps",
        old="login",
        new="",
        reason=why,
        digest="dea6b2c4b0ea53d5",
    )
    changes = Changes(
        "pic.prod",
        "cluster-1",
        live_count=3,
        planned_count=4,
        created=(created,),
        removed=(gone,),
        held=(waits,),
        removal_reasons={gone.key: "Ingress apps/old is gone"},
    )
    plan = Plan(resources=(created,), notices=(Notice(Reason.HELD, WEB, why, "admin.example.com"),))
    return build(StackRef("pic", "prod"), plan, changes, refusals=refusals)


def page_of(count: int) -> str:
    """Return a page of some hosts."""
    return page.render(shown(count))


def review_of(count: int) -> str:
    """Return the page of a review that the guard refuses, of a stack with some hosts."""
    about = shown(count, "Changes to stack prod: refused")
    rows = exposure.sort_by_change(about.rows)
    refusal = Refusal("would remove 2 of 4 hosts, but at most 1 may go within 1 h")
    return page.render(
        ExposureReport(title=about.title, rows=rows, footer=about.footer), review(refusal)
    )
