"""Names the actions that a key lacks to tell who gets in."""

from pathlib import Path

import pytest

import pic
from pic.targets.pangolin_api import doctor_audit
from pic.targets.pangolin_api.client.responses import format_action_label
from tests.support.pangolin_client import pangolin, wanted
from tests.support.pangolin_server import on_each_profile

ACTIONS = [*doctor_audit.OF_RESOURCE, *doctor_audit.OF_ORG]


def examined(client):
    return list(
        doctor_audit.check_audit_permissions(client.reader, client.reader.fetch_resources())
    )


@on_each_profile
def test_a_full_key_gets_no_warning(version):
    with pangolin(version) as (_, client):
        client.create_resource(wanted())

        assert examined(client) == []


@pytest.mark.parametrize("action", ACTIONS)
def test_a_lacking_action_is_a_warning(action):
    with pangolin() as (server, client):
        client.create_resource(wanted())
        server.forbid(action)

        (found,) = examined(client)

    assert (found.is_warning, found.exit_code) == (True, 0)
    assert [it for it in ACTIONS if format_action_label(it) in found.message] == [action]


def test_the_manual_asks_every_stack_for_these_actions():
    page = Path(pic.__file__).parent.parent / "docs" / "pangolin-api.md"
    rows = "".join(it for it in page.read_text().splitlines() if it.startswith("| every stack"))

    assert [it for it in ACTIONS if format_action_label(it) not in rows] == []


@pytest.mark.parametrize(
    ("used", "lacking", "fails"),
    [
        (["roles"], ["listRoles"], True),
        (["roles"], ["getResourcePolicy", "listResourceUsers"], True),
        (["users"], ["getResourcePolicy", "listResourceRoles"], True),
        (["emails"], ["getResourcePolicy", "getResourceWhitelist"], True),
        (["rules"], ["getResourcePolicy", "listResourceRules"], True),
        (["private"], ["listResourceUsers"], True),
        (["roles"], ["setResourceRoles"], True),
        (["rules"], ["createResourceRule"], True),
        (["rules"], ["listResourceRules"], False),
        (["rules"], ["getResourcePolicy", "listResourceUsers", "listRoles"], False),
        (["roles", "users", "emails", "rules"], ["listAccessTokens"], False),
    ],
    ids=str,
)
def test_a_lacking_action_is_a_failure_if_a_run_would_fail_for_it(used, lacking, fails):
    with pangolin() as (server, client):
        client.create_resource(wanted())
        server.forbid(*lacking)
        resources, routes = client.reader.fetch_resources(), server.routes

        found = doctor_audit.check_audit_permissions(client.reader, resources, resources, used)

        assert (any(finding.is_failure for finding in found), server.routes) == (fails, routes)


def test_members_on_pangolin_1_19_fail_with_the_version_that_offers_the_action():
    with pangolin((1, 19)) as (server, client):
        client.create_resource(wanted())
        server.forbid("getResourcePolicy")
        resources = client.reader.fetch_resources()

        found, _ = doctor_audit.check_audit_permissions(client.reader, resources, (), ["roles"])

    assert (found.is_failure, "1.20" in found.message) == (True, True)
