"""An edit that arrives between Pangolin's list and the host's own reading is not undone."""

import pytest

from dev.pangolin_api import PROFILES
from dev.pangolin_api.profiles import V1_18, V1_19, label
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing

EDITS = {
    "login": ({"sso": True}, "login"),
    "disabled": ({"enabled": False}, "nothing"),
    "whitelist": ({"emailWhitelistEnabled": True}, "login"),
}


def deploy_with_late_edit(publisher, edit):
    """Deploy, and let an edit follow the list. It comes with a path that pic will repair."""
    server, number = publisher.server, publisher.id_of()

    def edit_after_list(moment):
        if "/org/home/sites" in str(moment.after):
            server.watch = None
            server.store.targets_of(number)[0].update(path="/old", pathMatchType="prefix")
            edit(server.store, number)

    server.watch = edit_after_list
    return publisher.deploy(everything=True)


def count_lists(server):
    return sum("resources?" in str(entry) for entry in server.log)


@pytest.mark.parametrize("version", PROFILES, ids=label)
@pytest.mark.parametrize(("columns", "reach"), EDITS.values(), ids=EDITS)
@pytest.mark.slow
def test_the_edit_stays_while_the_path_is_repaired(tmp_path, version, columns, reach):
    with publishing(tmp_path, version) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()

        context = deploy_with_late_edit(
            publisher, lambda store, number: store.resources[number].update(columns)
        )

        assert publisher.server.reach(HOST) == reach
        assert publisher.server.store.targets_of(publisher.id_of())[0]["path"] is None
        # pic sets no whitelist here, so it has no removal of one to hold.
        is_held = "emailWhitelistEnabled" not in columns
        assert [held.host for held in context.plan.held] == [HOST] * is_held


@pytest.mark.parametrize("version", [number for number in PROFILES if number > V1_18], ids=label)
def test_a_shared_policy_with_a_login_stays(tmp_path, version):
    with publishing(tmp_path, version) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()

        deploy_with_late_edit(
            publisher, lambda store, number: store.attach(number, store.policy(sso=True))
        )

        assert publisher.server.reach(HOST) == "login"


@pytest.mark.parametrize(
    ("version", "is_shared"), [(V1_19, False), (V1_19, True), (PROFILES[-1], True)]
)
@pytest.mark.parametrize("has_login", [True, False])
def test_the_list_decides_where_the_two_differ_for_good(tmp_path, version, is_shared, has_login):
    with publishing(tmp_path, version) as publisher:
        server = publisher.server
        publisher.ingresses(ingress("web", HOST, sso=str(has_login).lower()))
        publisher.deploy()
        if is_shared:
            server.store.attach(publisher.id_of(), server.store.policy(sso=has_login))
            server.store.resources[publisher.id_of()]["sso"] = not has_login
        server.log.clear()

        context = publisher.read_context(everything=True)

        [live] = context.snapshot.live
        assert (live.policy.sso, context.changes.updated) == (has_login, ())
        assert count_lists(server) == 1
