"""A live second name waits for an approval whenever it becomes public."""

import pytest

from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.rebuilding import WAYS, digest, host, new_lab
from tests.support.wording import says

pytestmark = pytest.mark.slow

SECOND = host("b")
HELD = {SECOND: {"weakened"}}
SSO, NO_SSO = {"sso": "true"}, {"sso": "false"}
BLOCK, NO_BLOCK = {"block_access": "true"}, {"block_access": "false"}
COUNTRY = SSO | {"rules": "allow country NL"}
OFFICE = ("allow cidr 10.0.0.0/8", "deny cidr 0.0.0.0/0", "deny cidr ::/0")
# The annotations that a host gets in turn. The last ones make it public.
OPENINGS = {
    "no login": [SSO, NO_SSO],
    "country": [SSO, COUNTRY],
    "every path": [SSO, SSO | {"rules": "allow path /*"}],
    "not private": [{"visibility": "private"}, {"visibility": "public"}],
    "no address list": [{"rules": ", ".join(OFFICE)}, {}],
    "created blocked": [BLOCK, BLOCK, NO_BLOCK],
    "opened behind a block": [SSO, NO_SSO | BLOCK, NO_SSO | NO_BLOCK],
}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= {"autoApprove": "explicit", "hostPolicy": {"red": ["*.example.com"]}}
        lab.expose("a")
        lab.up()
        yield lab


def protect_first_name(lab):
    dashboard.edit(lab.server, "a", "password", value=True)


def deploy(lab, annotations, way="own"):
    lab.expose("b", way, **annotations)
    return lab.up()


def read_door(lab):
    [live] = dashboard.lives(lab.server.store, "b")
    return live.door


@pytest.mark.parametrize("opening", OPENINGS)
def test_a_second_name_keeps_its_access_until_its_opening_is_approved(lab, opening):
    *earlier, last = OPENINGS[opening]
    lab.settings["maxWeakened"] = 5
    protect_first_name(lab)
    assert not any(deploy(lab, annotations).code for annotations in earlier)
    before = read_door(lab)

    first, second = deploy(lab, last), lab.up()

    assert (first.held, first.report["held"]) == (HELD, second.report["held"])
    assert read_door(lab) == before
    assert (lab.up(acknowledge=digest(first, SECOND)).code, lab.up().code) == (0, 0)
    assert read_door(lab) != before


@pytest.mark.parametrize("opening", OPENINGS)
def test_the_second_name_of_a_public_host_opens_at_once(lab, opening):
    lab.settings["maxWeakened"] = 5

    assert {deploy(lab, annotations).code for annotations in OPENINGS[opening]} == {0}


@pytest.mark.parametrize("way", WAYS)
def test_an_ordinary_run_reads_the_address_list_for_each_kind_of_source(lab, way):
    deploy(lab, SSO, way)
    dashboard.edit(lab.server, "a", "rules", OFFICE)

    assert (deploy(lab, NO_SSO, way).held, read_door(lab).sso) == (HELD, True)


def test_the_comparison_changes_the_reason_of_a_hold_but_not_its_digest(lab):
    lab.settings["autoApprove"] = "none"
    deploy(lab, SSO)
    earlier = digest(deploy(lab, NO_SSO), SECOND)
    protect_first_name(lab)

    [held] = lab.up(autoApprove="explicit").report["held"]

    assert held["digest"] == earlier
    assert says(held["reason"], host("a"), "pic:autoApprove")


def test_a_new_name_waits_if_a_country_skips_its_login(lab):
    protect_first_name(lab)

    run = deploy(lab, COUNTRY)

    assert (run.held, SECOND in lab.ids) == (HELD, False)
    assert (lab.up(acknowledge=digest(run, SECOND)).code, lab.up().code) == (0, 0)
    assert deploy(lab, NO_SSO).held == HELD


def test_a_widening_that_leaves_strangers_out_is_deployed(lab):
    protect_first_name(lab)
    deploy(lab, SSO)

    assert deploy(lab, {"sso_roles": "Devs", "rules": "allow path /hook"}).code == 0


@pytest.mark.parametrize("is_older_than_password", [True, False])
def test_a_public_or_approved_name_is_not_held_when_a_block_ends(lab, is_older_than_password):
    if is_older_than_password:
        deploy(lab, {})
        protect_first_name(lab)
    else:
        protect_first_name(lab)
        lab.up(acknowledge=digest(deploy(lab, {}), SECOND))
    deploy(lab, {"password_secret_ref": "missing"})
    assert read_door(lab).blocked

    assert {deploy(lab, annotations).code for annotations in ({}, BLOCK, BLOCK, NO_BLOCK)} == {0}
    assert lab.server.reach(SECOND) == "open"


def test_a_block_is_no_way_around_the_hold_of_a_new_name(lab):
    protect_first_name(lab)
    deploy(lab, {})
    deploy(lab, BLOCK)
    lab.up(ingressClasses=["other"])

    assert (deploy(lab, NO_BLOCK).held, read_door(lab).blocked) == (HELD, True)


def test_access_can_be_taken_away_during_the_hold(lab):
    protect_first_name(lab)
    deploy(lab, SSO)
    deploy(lab, NO_SSO)

    run = deploy(lab, NO_SSO | {"rules": "deny path /admin/*"})

    assert (run.held, read_door(lab).sso, len(read_door(lab).rules)) == (HELD, True, 1)


def test_the_hold_outlasts_the_other_host_and_ends_with_the_edit(lab):
    protect_first_name(lab)
    deploy(lab, SSO)
    deploy(lab, NO_SSO)
    lab.expose("a", enabled="false")
    lab.up("--acknowledge", digest(lab.up(), host("a")))
    lab.up(ingressClasses=["other"])

    assert (lab.up().held, list(lab.ids)) == (HELD, [SECOND])
    assert (deploy(lab, SSO).code, deploy(lab, NO_SSO).code) == (0, 0)


def test_two_names_do_not_hold_each_other_after_a_kill(lab):
    lab.expose("a", **SSO)
    deploy(lab, SSO)
    for word in "ab":
        lab.expose(word, **NO_SSO)
    lab.server.luck = Luck(Kill(after=0, of="write"))
    lab.site.up("prod", lab.settings, full=False)
    assert lab.server.luck.struck
    lab.server.luck = Luck()

    assert (lab.up().code, lab.server.reach(SECOND)) == (0, "open")
