"""A protection that pic cannot place, on a host that is new, live, or back after a rebuild."""

import pytest

from tests.support.rebuilding import WAYS, host, new_lab

pytestmark = pytest.mark.slow

A = host("a")
LOGIN = {"pangolin.ingress.k8s.io/login": "true"}


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize(
    ("keys", "access"),
    [({"sso": "true"}, "login"), ({"sso-roles": "Devs"}, "blocked"), (LOGIN, "blocked")],
)
def test_a_new_host_waits_and_a_live_one_keeps_strangers_out(way, keys, access):
    with new_lab() as lab:
        lab.expose("a", way, bare=keys)
        assert (lab.up().code, lab.ids) == (0, {})

        lab.expose("a", way)
        lab.up()
        ids = lab.ids
        lab.expose("a", way, bare=keys)
        assert (lab.up().code, lab.server.reach(A)) == (6 if access == "blocked" else 0, access)

        lab.rebuild()
        lab.up()
        lab.expose("a", way, bare=keys)
        # Without its register, pic cannot tell its own block from one of the dashboard.
        code = 8 if access == "blocked" else 0
        assert (lab.up().code, lab.ids, lab.server.reach(A)) == (code, ids, access)
