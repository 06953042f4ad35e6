"""A resource that pic does not control fails the status only for the owner of its host."""

from itertools import count

import pytest

from dev.pangolin_api.store import ACTIONS
from pic.model.register import choose_bucket
from tests.histories import dashboard
from tests.support.narrowing import HOST, PASSWORD, UNRELATED_MISTAKE, new_host
from tests.support.wording import says

SSO = {"sso": "true"}
WEB = "/ web.red.svc.cluster.local:80"
FAILS = (6, {"not-in-force"})
PASSES = (0, set())


@pytest.fixture
def host():
    with new_host() as edited:
        edited.lab.up()
        yield edited


def create_by_hand(host, access, targets=(WEB,)):
    dashboard.create(host.server, "a", access, private=False, targets=list(targets))


def refuse_take_over(host, access):
    create_by_hand(host, access)
    host.lab.settings["takeOver"] = [HOST]
    host.extra |= UNRELATED_MISTAKE


def hold_take_over(host, access):
    create_by_hand(host, access, (WEB, "/old web.red.svc.cluster.local:81"))
    host.lab.settings["takeOver"] = [HOST]


@pytest.mark.parametrize("prepare", [refuse_take_over, hold_take_over])
@pytest.mark.parametrize(
    ("access", "annotations", "expected"),
    [
        ({}, SSO, FAILS),
        ({}, {"password_secret_ref": "late"}, FAILS),
        ({}, {"rules": "deny path /admin/*"}, FAILS),
        ({}, {"allowed_emails": "eve@example.org"}, FAILS),
        ({"sso": True, "users": ("ann@example.com",)}, {"sso_roles": "Ops"}, FAILS),
        ({"sso": True, "roles": ("Ops",)}, {"sso_roles": "Ops"}, PASSES),
        ({"sso": True, "roles": ("Ops",), "password": True}, SSO, PASSES),
        ({}, {}, PASSES),
    ],
)
@pytest.mark.slow
def test_a_take_over_that_waits_is_compared(host, prepare, access, annotations, expected):
    prepare(host, access)

    host.deploy(**annotations)

    assert host.check_status() == expected


def test_a_take_over_ends_the_alarm(host):
    create_by_hand(host, {})
    host.lab.settings["takeOver"] = [HOST]
    host.apply(**SSO)
    assert host.check_status() == FAILS

    host.lab.up()

    assert not host.admits("stranger")
    assert host.check_status() == PASSES


def test_a_refused_host_that_nothing_serves_raises_no_alarm(host):
    host.deploy(**SSO, tunnel_name="nowhere")

    assert host.check_status() == PASSES


def test_a_resource_that_pic_may_not_read_is_unverified(host):
    refuse_take_over(host, {"sso": True})
    host.deploy(**SSO)

    host.server.allow(host.server.key, "home", set(ACTIONS) - {"getResource"})

    assert host.check_status()[1] == {"unverified"}


@pytest.mark.parametrize("annotations", [{}, SSO, PASSWORD])
def test_a_tenant_has_no_say_in_a_resource_from_the_dashboard(host, annotations):
    create_by_hand(host, {})

    host.deploy(**annotations)

    assert host.check_status() == PASSES


def test_an_edited_identifier_is_named_by_each_report(host):
    host.deploy()
    host.edit_identifier("my-wiki")

    host.deploy(block_access="true")

    assert host.check_status() == FAILS
    assert says(host.ask("status").out, "identifier")
    assert HOST in host.ask("status", "--access", "public").out
    assert says(host.ask("explain", HOST).out.splitlines()[:6], "not in force", "lacks the block")
    page = host.ask("page").out
    assert "lacks the block" in page
    assert "2 public" in page


def test_an_identifier_that_only_looks_like_a_marker_hides_nothing(host):
    host.deploy()
    host.edit_identifier("pic-wiki")

    host.deploy(**SSO)

    assert host.check_status() == (6, {"unverified"})


def test_the_owner_of_an_edited_identifier_is_not_forgotten(host):
    host.deploy()
    host.edit_identifier("my-wiki")
    host.lab.up()
    host.site.pause(days=40)
    # The register drops expired entries when it writes their bucket.
    words = (f"n{number}" for number in count())
    bucket = choose_bucket(HOST)
    host.lab.expose(next(word for word in words if choose_bucket(f"{word}.example.com") == bucket))
    host.lab.up()

    host.deploy(**SSO)

    assert host.check_status() == FAILS


def test_another_namespace_has_no_say_after_an_edit_of_the_identifier(host):
    host.deploy()
    host.edit_identifier("my-wiki")
    host.site.delete("Ingress", "red", "a")
    host.lab.up()
    host.site.pause(days=2)

    host.apply_sibling("blue", **SSO)

    assert host.check_status() == PASSES
