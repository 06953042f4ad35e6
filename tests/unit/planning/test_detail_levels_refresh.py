"""The plan of a run that refreshes has each edit that the engine will undo."""

from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.run.run_context import read_and_plan
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing


def test_a_role_from_the_dashboard_is_a_planned_change(tmp_path):
    with publishing(tmp_path) as publisher:
        store = publisher.server.store
        publisher.ingresses(ingress("web", HOST, sso_roles="Member"))
        deployed = publisher.deploy()
        store.role("home", "Devs")
        store.deciding(publisher.id_of()).roles.append(max(store.roles))

        options = ReadOptions(ReadMode.REFRESH)
        context = read_and_plan(
            deployed.config, deployed.transport, publisher.environment, read_options=options
        )

    assert [update.resource.host for update in context.changes.updated] == [HOST]
