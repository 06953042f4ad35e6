"""Tests how a review shows locks, ports, private hosts, several sites and a take-over."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import Access
from pic.model.access_control.policy import AccessPolicy
from pic.model.backends import Backend
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resource_id import ResourceId
from pic.model.resources import FieldChange, Resource
from pic.model.spec import HttpConfig, Spec, TunnelRef
from pic.planning.changes import Changes, Update, Weakening
from pic.report import hosts_output
from pic.report.plans import ingress_words, markdown, review, summary, tables, text
from pic.targets.pangolin_api.host import PangolinHost
from tests.support.wording import says

HOST, STAMP = "a.example.com", "apps/door uid-1 5"
WEB = (Backend("web", 80, "http"),)


def resource(host=HOST, *, sso=False, **access):
    spec = Spec(http=HttpConfig(sso=sso), targets=WEB, access=Access(**access))
    return Resource(host, "apps", "web", owners=(), labels={}, spec=spec)


def live(of, **others):
    return PangolinHost(
        "apps", "web", "7", host=of.host, spec=of.spec, pangolin_id=ResourceId(7), **others
    )


def reviewed(*resources, notices=(), **changes):
    plan = Plan(resources=resources, notices=notices)
    return review.build(review.StackRef("pic", "prod"), plan, Changes("prod", "", **changes))


PORT = Resource(
    "tcp:15432",
    "db",
    "pg",
    owners=(),
    labels={},
    spec=Spec(protocol="tcp", targets=(Backend("pg", 5432),)),
)


@pytest.mark.parametrize(
    ("planned", "level"),
    [
        (resource(password=STAMP), "login"),
        (resource(sso=True, pincode=STAMP, basic_auth=STAMP), "login"),
        (resource(sso=True, roles=("Devs",), private=True), "private"),
        (PORT, "public"),
    ],
    ids=["password", "three methods", "private", "port"],
)
def test_the_access_names_each_method(planned, level) -> None:
    assert says(tables.describe_access(planned), level)


def test_a_new_port_is_public_and_comes_before_public_hosts() -> None:
    shown = reviewed(created=(resource(), PORT, resource("b.example.com", sso=True, private=True)))

    items = [it for it in markdown.render_review(shown).splitlines() if it.startswith("| `")]
    assert says(summary.format_totals(shown), 1, 3)
    assert [it["host"] for it in review.as_json(shown)["public"]] == ["tcp:15432", HOST]
    assert "tcp:15432" in text.render_changes(shown.changes).splitlines()[2]
    assert says(items[0], "tcp:15432", "public**")
    assert tables.format_backends(PORT) == ["pg:5432"]


@pytest.mark.parametrize(
    ("name", "old", "new", "facts"),
    [
        ("password", None, "apps/door", []),
        ("pincode", STAMP, "", [5]),
        ("password", STAMP, "apps/door uid-1 6", [5, 6]),
        ("basicAuth", STAMP, "apps/b", [5, "apps/b"]),
    ],
    ids=["added", "removed", "new version", "other secret"],
)
def test_a_credential_is_shown_by_its_secret(name, old, new, facts) -> None:
    assert says(
        ingress_words.format_field_change(FieldChange(f"spec.access.{name}Secret", old, new)),
        "apps/door",
        *facts,
    )


@pytest.mark.parametrize(("password", "after"), [(None, "login"), ("", "public")])
def test_a_host_becomes_public_only_if_no_credential_stays(password, after) -> None:
    by_hand = AccessPolicy(password="")
    planned = replace(resource(password=password), unmanaged=by_hand)
    before = live(resource(sso=True), found=by_hand)

    shown = reviewed(
        planned, updated=(Update(planned, before, ()),), weakened=(Weakening(planned, "sso"),)
    )

    assert [loss.after for loss in shown.losses] == [after]
    assert len(shown.openings) == (after == "public")


def test_a_take_over_shows_every_field_and_its_notice_also_with_a_branch() -> None:
    planned = resource()
    fields = tuple(FieldChange(f"spec.f{n}", 0, 1) for n in range(text.MAX_FIELDS + 1))
    notice = Notice(Reason.RESOURCE_TAKEN_OVER, Ref("Ingress", "apps", "web"), "it keeps", HOST)
    update = Update(planned, live(planned, offered=True), fields)

    shown = review.hide_notices(reviewed(updated=(update,), notices=(notice,)), [notice])

    names = (field.path.removeprefix("spec.") for field in fields)
    assert says(text.render_changes(shown.changes), HOST, 7, *names)
    assert shown.notices == (notice,)
    assert says(summary.format_totals(shown), 1)
    assert review.as_json(shown)["updated"][0]["takenOver"] == 7
    assert says(markdown.render_review(shown), HOST, 7, *(field.path[5:] for field in fields))


def test_each_site_is_named() -> None:
    spec = Spec(tunnel=TunnelRef.from_sites(["b", "a"]))

    assert tables.format_tunnel(replace(resource(), spec=spec)) == "a, b"


def test_the_output_gives_a_private_host_a_url_without_tls() -> None:
    assert (
        hosts_output.serialise_hosts([resource(sso=True, private=True)])[HOST]["url"]
        == f"http://{HOST}"
    )


def test_the_output_gives_a_port_no_url() -> None:
    assert hosts_output.serialise_hosts([PORT])["tcp:15432"] == {
        "url": "",
        "protocol": "tcp",
        "port": 15432,
        "access": "public",
        "namespace": "db",
        "sources": [],
    }
