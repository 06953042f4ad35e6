"""A printed digest approves its change, whatever the dashboard has added to the host."""

import json
import re

import pytest

from tests.support.narrowing import HOST, PASSWORD, new_host
from tests.support.rebuilding import digest

SSO = {"sso": "true"}
WHITELIST = {"whitelist_emails": "eve@example.org"}


@pytest.fixture
def host():
    with new_host() as host:
        yield host


def test_the_digest_for_sso_covers_a_dormant_role(host):
    host.deploy()
    host.edit_in_dashboard("whitelist", ("eve@example.org",))
    host.edit_in_dashboard("roles", ("Devs",))
    shown = digest(host.deploy(**SSO), HOST)

    assert (host.lab.up(acknowledge=shown).code, host.admitted) == (0, {"eve", "dev"})


@pytest.mark.slow
@pytest.mark.parametrize("old", [WHITELIST, PASSWORD, WHITELIST | PASSWORD, SSO])
@pytest.mark.parametrize(
    "new",
    [
        {},
        SSO | WHITELIST,
        {"sso_roles": "Ops"},
        {"sso_users": "ann@example.com", "visibility": "private"},
    ],
)
def test_a_review_a_run_and_the_job_print_one_digest_that_works(host, old, new):
    host.deploy(**old)
    host.edit_in_dashboard("roles", ("Devs",))
    host.edit_in_dashboard("users", ("bob@example.com",))
    host.edit_in_dashboard("link", value=True)
    host.deploy(**new)

    (held,) = json.loads(host.ask("diff", "--output", "json").out)["held"]
    runs = host.lab.up(), host.lab.up("--check-protection")

    assert {digest(run, HOST) for run in runs} == {held["digest"]}
    assert host.lab.up(acknowledge=held["digest"]).code == 0


@pytest.mark.slow
@pytest.mark.parametrize("old", [WHITELIST, SSO])
def test_the_digests_of_an_offered_move_work(host, old):
    host.deploy(**old)
    host.edit_in_dashboard("roles", ("Devs",))
    host.edit_in_dashboard("users", ("bob@example.com",))
    host.site.pause(hours=1)
    host.lab.expose("a", namespace="blue", sso_roles="Devs, Ops")

    offered = ",".join(re.findall(r"\b[0-9a-f]{16}\b", host.lab.up().err))
    moved = host.lab.up(acknowledge=offered)
    assert "approves" not in moved.err
    host.lab.up(acknowledge=",".join(held["digest"] for held in moved.report["held"]))

    assert host.admits("ops")


@pytest.mark.slow
def test_a_digest_does_not_cover_a_role_that_was_added_since(host):
    host.deploy(**WHITELIST)
    shown = digest(host.deploy(**WHITELIST, **SSO), HOST)
    host.edit_in_dashboard("roles", ("Devs",))

    assert (host.lab.up(acknowledge=shown).code, host.admitted) == (8, {"eve"})
