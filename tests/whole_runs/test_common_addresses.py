"""A source that admits a whole domain takes none of its addresses from a kept host."""

import pytest

from tests.support.narrowing import new_host

PASSWORD = {"password_secret_ref": "door"}


@pytest.mark.parametrize(
    ("sibling", "admitted"),
    [("*@example.org", {"eve"}), ("*@example.net", {"password"})],
)
def test_an_address_stays_if_each_source_admits_it(sibling, admitted):
    with new_host() as host:
        host.deploy(whitelist_emails="eve@example.org", **PASSWORD)
        host.apply_sibling(whitelist_emails=sibling)

        host.lab.up()

        assert host.admitted == admitted
