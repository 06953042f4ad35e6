"""`explicit` approves no edit that takes away a `deny` or `pass`, and brings a new doubt."""

import pytest

from dev.pangolin_api import V1_27
from tests.histories import asks
from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.narrowing import NOBODY_ELSE, OFFICE, VPN, new_host
from tests.support.wording import says

NO_ADMIN = "- deny path /admin/*"
THREE = "deny ip 192.0.2.1, deny ip 192.0.2.2, deny ip 192.0.2.3"
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def edit_rules(host, old, new, **others):
    host.deploy(rules=old, **others)
    host.apply(rules=new, **others)
    return host.run_job()


def list_hold_reasons(run):
    return [held["reason"] for held in run.report["held"]]


def test_a_second_path_after_a_comma_does_not_open_the_first(host):
    run = edit_rules(host, NO_ADMIN, "- deny path /admin/*,/metrics")

    assert (host.admits("stranger"), host.admits("stranger/admin/x")) == (True, False)
    assert (host.admits("stranger/metrics"), list_hold_reasons(run)) == (False, [])


def test_a_comment_that_swallows_a_deployed_deny_is_held(host):
    run = edit_rules(host, THREE, THREE.replace(", deny", ", # deny", 1))

    assert (host.admits("stranger"), host.lets_in(ip="192.0.2.3")) == (True, False)
    assert says(list_hold_reasons(run)[0], "deny ip 192.0.2.2", "comment")


@slow
@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
@pytest.mark.parametrize(
    "new",
    [
        "deny path /admin/",
        "deny path /#/admin/*",
        "- deny path /admin/*;",
        "- deny path /x # - deny path /admin/*",
        "deny path /x,\n# the console deny path /admin/*",
    ],
)
def test_each_slip_is_held_for_each_kind_of_source_until_it_is_corrected(host, way, new):
    host.way = way

    assert edit_rules(host, NO_ADMIN, new).report["held"]
    assert (host.admits("stranger"), host.admits("stranger/admin/x")) == (True, False)
    assert host.deploy(rules=NO_ADMIN).code == 0


def test_a_final_slash_in_place_of_the_star_does_not_open_the_folder(host):
    run = edit_rules(host, NO_ADMIN, "deny path /admin/")

    assert (host.admits("stranger"), host.admits("stranger/admin/x")) == (True, False)
    assert says(list_hold_reasons(run)[0], "deny path /admin/ replaces deny path /admin/*")


@slow
@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("deny path /admin/*", "deny path /admin"),
        ("deny path /admin/*", "pass path /admin/"),
        ("deny path /*", "deny path /"),
        ("pass path /admin/*, allow path /*", "pass path /admin/, allow path /*"),
    ],
)
def test_a_rule_that_loses_its_star_is_held_beside_a_login(host, old, new):
    run = edit_rules(host, old, new, sso_roles="Ops")

    assert (run.code, len(run.report["held"])) == (8, 1)


@slow
@pytest.mark.parametrize("trouble", ["kill", "lost state", "lost register"])
def test_a_folder_that_loses_its_star_stays_shut_after_trouble(host, trouble):
    host.deploy(sso_roles="Devs, Ops", rules=NO_ADMIN)
    host.apply(sso_roles="Ops", rules="deny path /admin/")
    if trouble == "kill":
        host.server.luck = Luck(Kill(0, of="write"))
        assert host.run_job().code is None
        host.server.luck = Luck()
    elif trouble == "lost state":
        host.lab.site.lose_state("prod")
    else:
        host.lab.site.lose_register("prod", host.lab.settings["registerNamespace"])

    for _ in range(2):
        assert host.run_job().report["held"]
        assert (host.admitted, host.admits("ops/admin/x")) == ({"ops"}, False)


@pytest.mark.parametrize("ending", ["deny cidr 0.0.0.0/0", pytest.param(NOBODY_ELSE, marks=slow)])
@pytest.mark.parametrize("wide", ["pass path /*", pytest.param("pass cidr 0.0.0.0/0", marks=slow)])
def test_an_older_doubt_about_an_ending_does_not_excuse_a_rule_that_covers_it(host, wide, ending):
    old, new = f"pass cidr 10.0.0.0/8, {ending}", f"{wide}, {ending}"

    run = edit_rules(host, old, new, sso_roles="Ops")

    assert (len(run.report["held"]), host.admitted) == (1, set())


def test_an_older_doubt_about_an_ending_excuses_itself(host):
    old, new = (f"pass cidr {net}, deny cidr 0.0.0.0/0" for net in ("10.0.0.0/8", "192.0.2.0/24"))

    assert edit_rules(host, old, new, sso_roles="Ops").code == 0


BOTH_FORMS = "{0} path /admin, {0} path /admin/*"


def test_a_folder_in_both_forms_may_get_a_login(host):
    old, new = (f"{BOTH_FORMS.format(action)}, allow path /*" for action in ("deny", "pass"))

    run = edit_rules(host, old, new, sso_roles="Ops")

    assert run.code == 0
    assert (host.admits("ops/admin/x"), host.admits("stranger/admin/x")) == (True, False)


@pytest.mark.parametrize(
    ("old", "new", "login"),
    [
        (BOTH_FORMS.format("deny"), BOTH_FORMS.format("pass"), {}),
        pytest.param(
            "deny path /admin/*, allow path /*",
            "pass path /admin, allow path /*, pass path /admin/*",
            {"sso_roles": "Ops"},
            marks=slow,
        ),
    ],
    ids=["without a login", "below an allow"],
)
def test_a_pass_that_shuts_nothing_does_not_replace_the_folder(host, old, new, login):
    run = edit_rules(host, old, new, **login)

    assert (bool(run.report["held"]), host.admits("stranger/admin/x")) == (True, False)


def test_a_folder_that_another_rule_covers_needs_no_star(host):
    old, new = "deny path /admin/x/*, deny path /y", "deny path /admin/x, deny path /admin/*"

    assert (edit_rules(host, old, new).code, host.admits("stranger/y")) == (0, True)


@slow
@pytest.mark.parametrize(
    ("old", "new"),
    [
        (NO_ADMIN, "deny path /admin*"),
        ("pass path /admin/*, allow path /*", "pass path /admin*, allow path /*"),
        (f"pass cidr 10.0.0.0/8, {NOBODY_ELSE}", "pass cidr 10.0.0.0/8, deny cidr 0.0.0.0/0"),
    ],
)
def test_a_slip_whose_meaning_pic_adds_opens_nothing_and_is_not_held(host, old, new):
    run = edit_rules(host, old, new, sso="true")

    assert (run.code, host.admits("stranger/admin/users")) == (0, False)
    assert set(map(asks.rule, old.split(", "))) <= set(host.door.rules)


@slow
def test_the_digest_approves_a_doubted_edit(host):
    (held,) = edit_rules(host, NO_ADMIN, "deny path /admin/").report["held"]

    assert (host.lab.up(acknowledge=held["digest"]).code, host.admits("stranger/admin/x")) == (
        0,
        True,
    )


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (f"- deny path /old*\n{NO_ADMIN}", "- deny path /old*"),
        pytest.param(NO_ADMIN, "deny path /manage/*", marks=slow),
        pytest.param(
            "deny path /admin/*, deny path /x  # staff only",
            "deny path /x  # staff only",
            marks=slow,
        ),
        pytest.param(f"- deny path /x\n{NO_ADMIN}", f"- deny path /x\n# {NO_ADMIN}", marks=slow),
        pytest.param(NO_ADMIN, "- deny path /x  # was: deny path /admin/*\n", marks=slow),
        (f"- deny path /admin/\n{NO_ADMIN}", "deny path /admin/"),
    ],
    ids=["older doubt", "moved", "older comment", "line commented out", "note", "older slash"],
)
def test_a_removal_without_a_new_doubt_is_deployed(host, old, new):
    assert (edit_rules(host, old, new).code, host.admits("stranger/admin/x")) == (0, True)


@slow
def test_a_new_doubt_without_a_removal_is_deployed(host):
    host.lab.server.version = V1_27  # Later ones cut the rule at its semicolon.
    new = f"{NO_ADMIN}\n- deny path /*;/*\n- allow path /hook/*"

    run = edit_rules(host, NO_ADMIN, new, sso_roles="Ops")

    assert (run.code, host.admits("stranger/hook/x")) == (0, True)


@slow
def test_a_member_goes_at_once_while_the_rules_wait(host):
    host.deploy(sso_roles="Devs, Ops", rules=NO_ADMIN)

    run = host.deploy(sso_roles="Ops", rules="deny path /admin/")

    assert (run.code, host.admitted, host.admits("ops/admin/x")) == (8, {"ops"}, False)


@slow
def test_a_removed_range_goes_at_once_while_the_rest_of_its_list_waits(host):
    old = f"deny path /admin/*, {OFFICE}, {VPN}, {NOBODY_ELSE}"

    run = edit_rules(host, old, f"deny path /admin/, {OFFICE}, {NOBODY_ELSE}")

    assert (run.code, host.admitted, host.admits("office/admin/x")) == (8, {"office"}, False)


@slow
def test_the_end_of_a_block_that_was_set_during_a_hold_is_held_for_a_true_reason(host):
    for annotations in ({"sso_roles": "Ops"}, {}, {"block_access": "true"}):
        host.deploy(**annotations)

    run = host.deploy(sso_roles="Ops", block_access="false")

    assert says(list_hold_reasons(run)[-1], "block-access", "no held change")


@slow
def test_the_end_of_a_block_after_a_mistyped_end_is_held_for_a_true_reason(host):
    for annotations in ({}, {"block_access": "true"}, {"block_access": "flase"}):
        host.deploy(**annotations)

    run = host.deploy(block_access="false")

    assert says(list_hold_reasons(run)[-1], "block-access", "directly after")
