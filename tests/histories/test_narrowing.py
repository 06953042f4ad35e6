"""Narrowing a kept or held host takes no more than the annotations say, and a mistake is cheap."""

import pytest

from tests.histories import objects, steps
from tests.histories.luck import Luck
from tests.support.narrowing import (
    HOST,
    NO_REMOVALS,
    NOBODY_ELSE,
    OFFICE,
    PASSWORD,
    TEAM,
    UNRELATED_MISTAKE,
    VISITORS,
    new_host,
)
from tests.support.rebuilding import WAYS, digest

MEMBERS = {"ann", "bob", "dev", "ops"}
ROLE = {"sso_roles": "Ops"}
OTHER_PASSWORD = {"password_secret_ref": "door2"}
PIN = {"pincode_secret_ref": "door"}


@pytest.fixture
def host():
    with new_host() as edited:
        edited.lab.settings |= NO_REMOVALS
        yield edited


@pytest.mark.parametrize(
    ("mistake", "users"),
    [
        ({"sso_users": ""}, set()),
        ({"sso_user": "ann@example.com"}, {"ann"}),
        ({"so_usrs": "ann@example.com"}, {"ann", "bob"}),
        ({"/sso-users": "ann@example.com"} | UNRELATED_MISTAKE, {"ann"}),
    ],
    ids=["invalid", "one typo", "two typos", "no prefix"],
)
def test_a_mistaken_list_keeps_whom_it_may_name(host, mistake, users):
    host.deploy(**TEAM)

    host.deploy(**ROLE, **mistake)

    assert host.admitted == {"ops", *users}


def test_an_invalid_list_of_rules_loses_the_range_that_it_no_longer_names(host):
    host.deploy(rules=f"{OFFICE}, {NOBODY_ELSE}")

    host.deploy(rules=f"alow ip 192.0.2.7, {NOBODY_ELSE}")

    assert host.admitted == set()


def test_a_missing_secret_keeps_only_its_own_method(host):
    host.deploy(**ROLE, **PIN, **PASSWORD)

    host.deploy(**OTHER_PASSWORD | {"pincode_secret_ref": "late"})

    assert host.admitted == {"pin", "new-password"}


def test_a_password_stays_until_its_secret_is_back(host):
    host.deploy(**PASSWORD)
    host.site.delete("Secret", "red", "door")
    host.lab.up()
    assert host.admitted == {"password"}

    host.rotate_password()

    assert (host.lab.up().code, host.admitted) == (0, {"new-password"})


@pytest.mark.parametrize("mistake", [{}, UNRELATED_MISTAKE], ids=["held", "kept"])
@pytest.mark.parametrize(("old", "new"), [(ROLE, {}), (ROLE, PASSWORD), (PASSWORD, ROLE)])
def test_a_login_stays_while_its_loss_or_replacement_waits(host, old, new, mistake):
    host.deploy(**old)
    admitted = host.admitted

    host.deploy(**new, **mistake)

    assert host.admitted == admitted
    assert host.deploy(**old).code == 0


def test_a_kept_host_gets_no_new_way_in(host):
    host.deploy(**ROLE)

    host.deploy(**TEAM, **PASSWORD, rules=OFFICE, **UNRELATED_MISTAKE)

    assert host.admitted == {"ops"}


def test_a_whitelist_without_an_old_address_blocks_a_kept_host(host):
    host.deploy(whitelist_emails="eve@example.org")
    host.extra = {"enabled": "ture"}

    for _ in range(2):
        run = host.deploy(whitelist_emails="joe@example.org")
        assert host.admitted == set()
        assert "ProtectionMissing" in run.out + run.err

    assert (host.deploy(whitelist_emails="eve@example.org").code, host.admitted) == (0, {"eve"})


def test_what_comes_from_the_dashboard_stays(host):
    host.deploy(**TEAM)
    host.edit_in_dashboard("password", value=True)
    host.edit_in_dashboard("rule", OFFICE)

    host.deploy(**ROLE, **UNRELATED_MISTAKE)

    assert host.admitted == {"ops", "dashboard-password", "office"}


@pytest.mark.parametrize("is_deleted", [True, False], ids=["deleted", "without class and values"])
def test_an_ingress_that_says_nothing_takes_nothing(host, is_deleted):
    host.deploy(**TEAM, rules=OFFICE)
    host.spec = {"ingressClassName": "nginx"}
    host.apply()
    if is_deleted:
        host.lab.delete("a")

    assert (host.lab.up().code, host.admitted) == (8, MEMBERS | {"office"})


@pytest.mark.parametrize("namespace", ["red", "blue"])
def test_an_ingress_that_never_had_the_host_takes_nothing(host, namespace):
    host.deploy(**TEAM)
    host.lab.delete("a")
    host.apply_sibling(namespace, "nginx", **ROLE)

    for _ in range(2):
        assert (host.lab.up().code, host.admitted) == (8, MEMBERS)


@pytest.mark.parametrize("cause", ["lost login", "mistake", "lost class", "missing Service"])
def test_what_a_deleted_sibling_had_set_stays(host, cause):
    own = {} if cause == "lost login" else {"sso": "true"}
    host.apply_sibling(**TEAM)
    host.deploy(**own)
    host.site.delete("Ingress", "red", "a2")
    host.extra = UNRELATED_MISTAKE if cause == "mistake" else {}
    host.spec = {"ingressClassName": "typo"} if cause == "lost class" else {}
    if cause == "missing Service":
        host.site.delete("Service", "red", "web")

    for _ in range(2):
        host.deploy(**own)
        assert host.admitted == MEMBERS


@pytest.mark.parametrize("class_name", ["pangolin", "typo"])
def test_a_sibling_that_has_lost_its_class_still_narrows_its_login(host, class_name):
    host.deploy()
    host.apply_sibling(**TEAM, **PASSWORD)
    host.lab.up()
    host.spec = {"ingressClassName": class_name}
    host.apply_sibling(class_name="typo", **TEAM, **PASSWORD)
    held = host.deploy()

    host.apply_sibling(class_name="typo", **ROLE, **OTHER_PASSWORD)

    assert (host.lab.up().code, host.admitted) == (8, {"ops", "new-password"})
    assert digest(host.lab.up(), HOST) == digest(held, HOST)


@pytest.mark.parametrize("way", ["gateway", "backends"])
def test_what_a_deleted_gateway_had_set_stays(host, way):
    host.way = way
    host.annotate_gateways(**TEAM, rules=OFFICE)
    host.deploy(sso="true")
    host.delete_gateways()

    for _ in range(2):
        host.deploy(**ROLE)
        assert host.admitted == {"ann", "bob", "ops", "office"}


@pytest.mark.parametrize("way", ["gateway", "backends"])
@pytest.mark.parametrize("is_deleted", [True, False], ids=["deleted route", "invalid route"])
def test_a_gateway_narrows_its_hosts_by_itself(host, way, is_deleted):
    host.way = way
    host.annotate_gateways(**TEAM)
    host.deploy()
    host.apply(sso_roles="")
    if is_deleted:
        host.lab.delete("a")

    host.annotate_gateways(**ROLE)
    host.lab.up()

    assert host.admitted == {"ops"}


def test_the_default_login_counts_as_named(host):
    host.lab.settings["defaultLogin"] = True
    host.deploy(**ROLE)

    host.deploy(**UNRELATED_MISTAKE)

    assert host.admitted == set()


@pytest.mark.parametrize("writes", range(3))
@pytest.mark.parametrize("class_name", ["pangolin", "typo"], ids=["kept", "held"])
def test_the_run_after_a_failed_one_finishes_the_narrowing(host, class_name, writes):
    host.deploy(**TEAM, **PASSWORD, **PIN, rules=OFFICE)
    host.spec = {"ingressClassName": class_name}
    host.rotate_password()
    host.server.luck = Luck(steps.Fail(writes, 500))
    assert host.deploy(**ROLE, **PASSWORD, **UNRELATED_MISTAKE).code == 6

    host.server.luck = Luck()
    host.lab.up()

    assert host.admitted == {"ops", "new-password"}


@pytest.mark.parametrize(
    ("own", "sibling"),
    [(TEAM | {"rules": OFFICE}, {"basic_auth_secret_ref": "door"}), (PASSWORD, {"sso": "true"})],
)
def test_a_host_whose_sources_share_no_method_stays_as_it_is(host, own, sibling):
    host.deploy(**own)
    admitted = host.admitted

    host.apply_sibling(**sibling)
    host.lab.up()

    assert host.admitted == admitted
    assert len({target["ip"] for target in host.server.store.targets_of(host.lab.ids[HOST])}) == 1
    host.site.delete("Ingress", "red", "a2")
    assert (host.lab.up().code, host.admitted) == (0, admitted)


def test_sources_that_split_the_methods_keep_both(host):
    host.deploy(**TEAM, **PASSWORD)

    host.apply_sibling(**PASSWORD)
    host.deploy(**ROLE)

    assert host.admitted == {"ops", "password"}


def test_a_rotation_arrives_while_the_sources_name_different_secrets(host):
    host.deploy(**PASSWORD)
    host.apply_sibling(**OTHER_PASSWORD)
    host.rotate_password()

    host.lab.up()

    assert host.admitted == {"new-password"}


def test_the_mistake_of_a_sibling_takes_no_method_or_rule(host):
    host.deploy(**ROLE, **PASSWORD, rules=OFFICE)

    host.apply_sibling(sso_roles="")
    host.lab.up()

    assert host.admitted == {"ops", "password", "office"}


def test_a_narrowed_whitelist_keeps_the_digest_of_a_removal(host):
    host.deploy(whitelist_emails="*@example.org")
    host.spec = {"ingressClassName": "typo"}

    held = host.deploy(whitelist_emails="joe@example.org")

    assert (host.admitted, digest(host.lab.up(), HOST)) == ({"joe"}, digest(held, HOST))


def test_a_refused_run_that_narrows_costs_no_later_approval(host):
    host.lab.settings["autoApprove"] = "explicit"
    host.deploy(**TEAM)
    host.apply(**ROLE)
    assert host.lab.up(ingressClasses=["typo"]).code == 3

    assert (host.deploy(**ROLE, **PASSWORD).code, host.admitted) == (0, {"ops", "password"})


@pytest.mark.parametrize(
    ("mistake", "reason"),
    [
        ({"sso_role": "Ops"}, "UnknownAnnotation"),
        ({"password_secret_ref": "late"}, "SecretUnusable"),
    ],
)
def test_the_mistake_of_an_ingress_without_its_class_is_named(host, mistake, reason):
    host.deploy()
    host.spec = {"ingressClassName": "typo"}

    run = host.deploy(**mistake)

    assert host.admitted == set()
    assert reason in run.out + run.err


def test_a_login_whose_loss_is_held_stops_no_second_name(host):
    host.deploy(**PASSWORD, require_login="true")
    host.lab.expose("b")

    run = host.deploy(require_login="true")

    assert [held["host"] for held in run.report["held"]] == [HOST]


MISTAKES = [
    {"rules": "deny country UK"},
    {"sso_roles": ""},
    {"require_login": ""},
    {"sso_role": "Ops"},
    {"visibility": ""},
    {"sso_provider": "nobody"},
    {"sso_provder": "nobody"},
    {"pasword_secret_ref": "door"},
    {"whitelist_emails": "eve"},
]


@pytest.mark.parametrize(
    ("way", "mistake"),
    [(way, mistake) for way in WAYS for mistake in MISTAKES[: None if way == "own" else 3]],
    ids=str,
)
def test_the_block_for_a_mistake_ends_with_it(host, way, mistake):
    host.way = way
    host.deploy()

    host.deploy(**mistake)
    assert host.server.reach(HOST) == "blocked"

    assert (host.deploy().code, host.admitted) == (0, set(VISITORS))


def test_a_corrected_login_arrives_with_its_members(host):
    host.deploy()
    host.deploy(sso_role="Ops")

    assert (host.deploy(**ROLE).code, host.admitted) == (0, {"ops"})


@pytest.mark.parametrize(
    ("old", "mistake"),
    [
        ({"sso": "true"}, {"sso": "ture"}),
        ({}, {"ssso": "true"}),
        ({"block_access": "true"}, {"block_access": "ture"}),
        (ROLE, {"sso_roles": ""}),
    ],
    ids=str,
)
def test_a_real_protection_does_not_end_by_way_of_a_mistake(host, old, mistake):
    host.lab.settings["autoApprove"] = "explicit"
    host.deploy(**old)
    host.deploy(**mistake, **UNRELATED_MISTAKE)

    assert (host.deploy().code, host.admits("stranger")) == (8, False)


def test_an_unreadable_ingress_takes_nothing(host):
    host.deploy(**TEAM, rules=OFFICE)

    host.site.put("Ingress", "red", "a", objects.ingress("a", {}, 80) | {"spec": {"rules": 1}})
    host.lab.up()

    assert host.admitted == MEMBERS | {"office"}
