"""A rename in the dashboard does not let a blocked second name of a protected host open."""

import pytest

from tests.histories import dashboard
from tests.support.narrowing import HOST, new_host

NEW_NAME = "b.example.com"


@pytest.mark.parametrize(
    ("has_password", "was_public", "opens"),
    [
        (True, False, False),
        pytest.param(False, False, True, marks=pytest.mark.slow),
        pytest.param(True, True, True, marks=pytest.mark.slow),
    ],
    ids=["second name", "no password to bypass", "public before its block"],
)
def test_the_end_of_a_renamed_block_waits_only_if_it_newly_bypasses_a_password(
    has_password, was_public, opens
):
    with new_host() as host:
        host.lab.settings["autoApprove"] = "explicit"
        # This host has the same backend.
        host.lab.expose("d")
        if was_public:
            host.apply()
        host.lab.up()
        if has_password:
            dashboard.edit(host.server, "d", "password", value=True)
        host.deploy(block_access="true")
        host.server.store.resources[host.lab.ids[HOST]].update(subdomain="b", fullDomain=NEW_NAME)
        host.rename(NEW_NAME)
        assert host.deploy(block_access="true").code == 0

        run = host.deploy(block_access="false")

        assert (run.code, host.lets_in(NEW_NAME)) == (0 if opens else 8, opens)
