"""Two accounts are two users, even if they have one address."""

import re

import pytest
import yaml

from pic.planning.sources.access_values import parse_names
from pic.planning.sources.keys import PREFIX
from tests.histories import dashboard
from tests.histories.pangolin import ANN, BOB
from tests.support.narrowing import HOST, UNRELATED_MISTAKE, new_host
from tests.whole_runs.test_member_ids import edit_register, forget_ids

ADDRESS, FAMILY = "ann@example.com", "family@example.com"
TEAM = f"{ADDRESS}, bob@example.com"
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def list_users(host):
    return set(host.server.store.deciding(host.lab.ids[HOST]).users)


def set_users(host, *users):
    host.server.store.deciding(host.lab.ids[HOST]).users[:] = users


@pytest.mark.parametrize("way", ["own", pytest.param("gateway", marks=slow)])
def test_one_account_replaces_another_with_the_same_address(host, way):
    host.way = way
    kim = host.add_account("kim", FAMILY)
    host.deploy(sso_users="kim")
    lee = host.add_account("lee", FAMILY)

    assert (host.run_job().code, list_users(host)) == (0, {kim})
    assert (host.deploy(sso_users="lee").code, list_users(host)) == (0, {lee})
    assert host.check_status() == (0, set())


@slow
def test_the_second_account_needs_an_approval_by_default(host):
    host.lab.settings |= {"autoApprove": "none"}
    kim = host.add_account("kim", FAMILY)
    host.add_account("lee", FAMILY)
    host.deploy(sso_users="kim")

    assert (host.deploy(sso_users="kim, lee").code, list_users(host)) == (8, {kim})
    assert (host.deploy(sso_users="lee").code, list_users(host)) == (8, set())


@pytest.mark.parametrize("stays", [True, pytest.param(False, marks=slow)], ids=["added", "swapped"])
def test_a_namesake_from_the_dashboard_goes(host, stays):
    host.deploy(sso_users=TEAM)
    namesake = host.add_account("ann.idp", ADDRESS)
    host.run_job()
    set_users(host, namesake, BOB, *[ANN] * stays)

    assert host.check_status() == (6, {"not-in-force"})
    assert (host.run_job().code, list_users(host)) == ((0, {ANN, BOB}) if stays else (8, {BOB}))


@slow
def test_status_sees_an_intruder_whom_only_an_id_names(host):
    host.add_account("ann.idp", ADDRESS)
    host.deploy(sso_users="ann.idp")

    set_users(host, ANN, *list_users(host))

    assert host.check_status() == (6, {"not-in-force"})


def test_a_shared_address_admits_nobody_new_and_each_proposed_spelling_works(host):
    namesake = host.add_account("ann.idp", ADDRESS)

    run = host.deploy(sso_users=TEAM)

    assert list_users(host) == {BOB}
    advice = re.search(r"Write the one that you mean: (.*?)\. pic", run.out + run.err)[1]
    spellings = [choice.split()[0] for choice in advice.split(" or ")]
    for spelling, user in zip(spellings, (ANN, namesake), strict=True):
        assert (host.deploy(sso_users=spelling).code, list_users(host)) == (0, {user})


@slow
@pytest.mark.parametrize("has_ids", [True, False])
@pytest.mark.parametrize("extra", [{}, UNRELATED_MISTAKE], ids=["sound", "kept"])
def test_a_deployed_account_stays_when_a_namesake_appears(host, has_ids, extra):
    host.deploy(sso_users=TEAM)
    if not has_ids:
        edit_register(host, forget_ids)
    host.add_account("ann.idp", ADDRESS)
    host.apply(sso_users=TEAM, **extra)

    for _ in range(2):
        assert (host.lab.up().report["held"], list_users(host)) == ([], {ANN, BOB})


@slow
def test_a_namesake_inherits_nothing_when_the_deployed_account_leaves(host):
    host.deploy(sso_users=TEAM)
    host.add_account("ann.idp", ADDRESS)
    host.lab.up()

    host.server.remove_user(ANN)

    assert (host.lab.up().code, list_users(host)) == (8, {BOB})


@slow
def test_two_deployed_users_who_come_to_share_an_address_stay_two(host):
    kim, lee = host.add_account("kim", FAMILY), host.add_account("lee", "lee@example.com")
    host.deploy(sso_users="kim, lee")
    host.server.store.users[lee]["email"] = FAMILY

    assert (host.run_job().code, list_users(host)) == (0, {kim, lee})
    assert (host.deploy(sso_users="lee").code, list_users(host)) == (0, {lee})


@slow
def test_a_username_does_not_turn_into_the_former_address_of_another(host):
    host.deploy(sso_users=ADDRESS)
    dashboard.change_address(host.server.store, ANN, "anna@example.com")
    heir = host.add_account("heir", ADDRESS)

    assert (host.deploy(sso_users="heir").code, list_users(host)) == (0, {heir})


@pytest.mark.parametrize("written", ["Carla", pytest.param("CARLA@Example.com", marks=slow)])
def test_letter_case_does_not_matter(host, written):
    carla = host.add_account(written.lower(), "")

    assert (host.deploy(sso_users=written).code, list_users(host)) == (0, {carla})


@slow
def test_a_name_is_an_address_before_it_is_a_username(host):
    host.add_account(ADDRESS, "other@example.com")

    assert (host.deploy(sso_users=ADDRESS.upper()).code, list_users(host)) == (0, {ANN})


@slow
def test_two_ingresses_agree_on_a_user_whatever_the_case(host):
    host.apply_sibling(sso_users=ADDRESS.upper())

    assert (host.deploy(sso_users=ADDRESS).code, list_users(host)) == (0, {ANN})


@slow
def test_the_import_proposes_a_spelling_for_each_account(host):
    namesake = host.add_account("ann.idp", ADDRESS)
    host.deploy(sso_users=f"ann.idp, #{ANN}")
    host.edit_identifier("by-hand")
    host.lab.delete("a")
    host.lab.rebuild()

    (ingress,) = filter(None, yaml.safe_load_all(host.ask("import", "--output", "yaml").out))

    proposed = ingress["metadata"]["annotations"][f"{PREFIX}sso-users"]
    assert list_users(host) == {ANN, namesake}
    assert parse_names(proposed) == (f"#{ANN}", "ann.idp")
