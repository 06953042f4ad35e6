"""`pic drift` fails without a flag exactly if a host admits someone whom the deployment refused."""

import pytest

from pic.model.resource_types import CREDENTIAL_IDS
from pic.targets.pangolin_api.provider import credentials
from tests.histories import dashboard
from tests.histories.pangolin import ANN
from tests.support.narrowing import HOST, NO_REMOVALS, PASSWORD, TEAM, new_host
from tests.support.wording import says

pytestmark = pytest.mark.slow

SSO = {"sso": "true"}
OPS = {"sso_roles": "Ops"}


@pytest.fixture
def host():
    with new_host() as edited:
        yield edited


@pytest.mark.parametrize(
    ("annotations", "part", "value", "code"),
    [
        (SSO, "sso", False, 7),
        (SSO, "rule", "allow path /*", 7),
        (SSO, "rule", "allow path /api/*", 7),
        (OPS, "roles", ("Devs", "Ops"), 7),
        (PASSWORD, "password", False, 7),
        (PASSWORD, "password", True, 7),
        ({"rules": "deny path /admin/*"}, "applyRules", False, 7),
        ({"block_access": "true"}, "blocked", False, 7),
        (SSO, "header", True, 0),
        (SSO, "password", True, 0),
        (SSO, "roles", ("Devs",), 0),
        (SSO, "rule", "deny path /admin/*", 0),
        (OPS, "roles", (), 0),
        ({}, "rule", "allow path /*", 0),
    ],
)
def test_an_edit_in_the_dashboard(host, annotations, part, value, code):
    host.deploy(**annotations)

    host.edit_in_dashboard(part, value)

    assert host.ask("drift").code == code


def test_a_required_login_that_is_gone(host):
    host.deploy()
    host.edit_in_dashboard("password", value=True)
    host.deploy(require_login="true")
    assert host.ask("drift", "--expect-no-changes").code == 0

    host.edit_in_dashboard("password", value=False)

    result = host.ask("drift")
    assert result.code == 7
    assert says(result.out, HOST, "require-login")


def test_an_annotation_that_is_not_deployed_is_no_drift(host):
    host.deploy()

    host.apply(**SSO)

    assert host.ask("drift", "--expect-no-changes").code == 0


def test_a_former_user_and_a_renamed_role_admit_nobody_new(host):
    host.deploy(**TEAM)

    host.server.remove_user(ANN)
    dashboard.rename_role(host.server)

    assert host.ask("drift").code == 0


@pytest.mark.parametrize(("has_sso", "code"), [(True, 0), (False, 7)])
def test_a_resource_with_an_edited_identifier_is_read(host, has_sso, code):
    host.deploy(**SSO)

    host.edit_identifier("my-wiki")
    host.edit_in_dashboard("sso", has_sso)

    result = host.ask("drift")
    assert result.code == code
    assert says(result.out, HOST)


def test_without_the_state_the_register_says_what_was_deployed(host):
    host.deploy(**SSO)
    host.site.lose_state("prod")
    assert host.ask("drift").code == 0

    host.edit_in_dashboard("rule", "allow path /*")

    result = host.ask("drift")
    assert result.code == 7
    assert says(result.out, HOST, "allow path /*")


def test_a_run_during_a_held_removal_takes_out_an_added_role(host):
    host.deploy(**OPS)
    host.lab.settings |= NO_REMOVALS
    host.site.delete("Ingress", "red", "a")
    host.lab.up()
    assert host.ask("drift").code == 0
    host.edit_in_dashboard("roles", ("Devs", "Ops"))

    assert host.ask("drift").code == 7
    assert says(host.read_status()[1]["message"], "Devs")

    host.lab.up()

    assert (host.admitted, host.ask("drift").code) == ({"ops"}, 0)


def test_a_password_that_a_refresh_has_doubted_is_not_said_to_have_another_secret(host):
    host.deploy(**PASSWORD)
    host.edit_in_dashboard("password", value=True)
    (resource,) = (row for row in host.site.states["prod"] if "locks" in row.get("outputs", {}))
    outputs = resource["outputs"]
    refreshed = credentials.build_refreshed_outputs(outputs, {"password": 99})
    del outputs[CREDENTIAL_IDS]
    outputs |= refreshed
    resource["inputs"] |= refreshed

    result = host.ask("drift")

    assert (result.code, "was deployed as" in result.out) == (7, False)
    assert says(result.out, HOST, "red/door")
