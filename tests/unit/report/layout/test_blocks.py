"""Tests the layout of a review: its sections, and what becomes of hundreds of hosts."""

from dataclasses import replace

from pic.model.backends import Backend
from pic.model.host_kinds import IN_PANGOLIN, OF_OPERATOR
from pic.model.ingress import Owner
from pic.model.notices import Held, Notice, Reason, Verdict, format_approval_digests
from pic.model.plan import Plan
from pic.model.resources import FieldChange, LiveResource, Resource
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Changes, Update
from pic.report.plans import text
from pic.report.plans.review import Review, StackRef, build
from pic.report.plans.text import View
from pic.snapshot.operator_object import OperatorObject
from tests.support.wording import says

OWNER = Owner("apps", "web", "uid-1")
HOSTS = [f"h{at:03}.org" for at in range(300)]


def host(name: str, *, sso: bool = True) -> Resource:
    spec = Spec(http=HttpConfig(sso=sso), targets=(Backend("web.apps.svc.lan", 80, "http"),))
    return Resource(name, "apps", "pic-apps-web-1f", owners=(OWNER,), labels={}, spec=spec)


def live(name: str) -> LiveResource:
    return OperatorObject(
        "apps", "pic-apps-web-1f", "u", host=name, owners=(OWNER,), spec=host(name).spec
    )


def reviewed(*notices: Notice, **parts: object) -> Review:
    changes = replace(Changes("s", ""), **parts)
    return replace(build(StackRef("pic", "prod"), Plan(notices=notices), changes), kind=IN_PANGOLIN)


def test_held_changes_and_warnings_come_before_the_changes_and_the_counts() -> None:
    warning = Notice(
        Reason.FOREIGN_PROTECTION, OWNER.about, "No effect. To fix: add sso", "new.org"
    )
    review = reviewed(
        warning,
        held=(
            Held(
                "admin.org",
                Verdict.WEAKENED,
                "apps",
                old="login",
                new="public",
                ends_as_public=True,
                reason="why",
                digest="0a",
            ),
        ),
        created=(host("new.org", sso=False), host("safe.org")),
        removed=(live("old.org"),),
    )

    report = text.render_review(review)

    order = [text.HELD, "admin.org", text.WARNINGS, "To fix", text.CHANGES, "old.org", "2 to add"]
    assert sorted(order, key=report.index) == order
    assert says(report, "Ingress apps/web", "/ → web:80", "1 held")
    assert report.count("No effect") == 1
    marked = {line.split()[1] for line in report.splitlines()[:-1] if "PUBLIC" in line}
    assert marked == {"admin.org", "new.org"}


def test_only_verbose_names_an_object_and_only_if_it_exists() -> None:
    review = reviewed(created=(host("a.org"),), removed=(live("b.org"),))
    views = (View(), View(verbose=True), View(verbose=True, kind=IN_PANGOLIN))

    assert [text.render_review(review, it).count("pic-apps-web") for it in views] == [0, 2, 0]
    plans = (text.render_plan(Plan(resources=(host("a.org"),)), it) for it in views)
    assert [it.count("pic-apps-web") for it in plans] == [0, 1, 0]


def test_a_removal_warns_above_the_changes_if_pangolin_may_keep_the_host() -> None:
    review = replace(reviewed(removed=(live("a.org"),)), kind=OF_OPERATOR)

    report = text.render_review(review)

    assert report.index(text.STILL_SERVED) < report.index(text.CHANGES)
    assert text.STILL_SERVED not in text.render_review(replace(review, kind=IN_PANGOLIN))


def test_a_screen_counts_harmless_hosts_but_names_each_public_and_removed_one() -> None:
    created = tuple(host(it, sso=at % 20 > 0) for at, it in enumerate(HOSTS))
    review = reviewed(created=created, removed=tuple(live(f"old-{it}") for it in HOSTS[:15]))

    screen, pipe = (text.render_review(review, View(width=it)) for it in (80, 0))

    assert says(screen, *HOSTS[::20], *(f"old-{it}" for it in HOSTS[:15]), 273, 300, "--verbose")
    assert len(screen.splitlines()) < 50
    assert [pipe.count(f"+ {it}") for it in HOSTS] == [1] * 300


def test_a_change_of_many_hosts_is_said_once() -> None:
    fields = (FieldChange("spec.tunnelRef.name", "old", "new"),)
    review = reviewed(updated=tuple(Update(host(it), live(it), fields) for it in HOSTS))

    report = text.render_review(review, View(width=80))

    assert says(report, 300)
    assert report.count("tunnel: old → new") == 1


def test_many_held_changes_have_one_line_each_with_their_digest() -> None:
    held = [
        Held(it, Verdict.REMOVED, "apps", old="apps", new="", reason="too many", digest=f"d-{it}")
        for it in HOSTS
    ]

    lines = text.render_held(held).splitlines()

    assert [line.split()[-1] for line in lines[6:306]] == [it.digest for it in held]
    command = f"pic up --acknowledge {format_approval_digests(held)}"
    assert says([*lines[:6], *lines[306:]], 300, "Too many", command)
