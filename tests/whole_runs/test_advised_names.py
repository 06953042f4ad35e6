"""What pic advises an owner to write admits the account that it means."""

import re

import pytest
import yaml

from pic.planning.sources import annotations
from tests.histories.pangolin import ANN
from tests.support.narrowing import new_host
from tests.support.wording import says

pytestmark = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        yield host


def test_an_advised_id_survives_yaml(host):
    host.deploy(sso_users="ann@example.com, bob@example.com")
    host.add_account("ann@example.com")
    advised = re.search(r"applies the list with (\S+)\. Write", host.lab.up().err)[1]

    run = host.deploy(**yaml.safe_load(f"sso_users: bob@example.com, {advised}"))

    assert (run.code, host.lets_in(user=ANN), "Warning" in run.err) == (0, True, False)


def test_accounts_that_differ_only_in_their_provider_are_described_apart(host):
    second = host.add_account("ann@example.com", "ann@example.com")
    host.server.store.users[second]["idpName"] = "Keycloak"

    run = host.deploy(sso_users="ann@example.com")

    assert says(run.err, f'"#{ANN}" (the local account', f'"#{second}" (the Keycloak account')


def test_an_id_without_quotes_is_said_to_be_dropped_by_kubectl():
    written = yaml.safe_load(f"{annotations.PREFIX}sso-users: #k3x9")

    (problem,) = annotations.read(written).problems

    assert says(problem.message, "kubectl apply", "may be public", "quotes")
