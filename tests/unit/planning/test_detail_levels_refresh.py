"""The plan of a run that refreshes has each edit, and that of `pulumi refresh` needs none."""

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


def test_the_program_of_a_refresh_reads_no_host_again_even_if_a_deep_read_is_due(tmp_path):
    with publishing(tmp_path, deep_read_hours=0) as publisher:
        publisher.ingresses(ingress("web", HOST, rules="deny path /admin/*"))
        deployed = publisher.deploy()
        publisher.server.log.clear()

        options = ReadOptions(ReadMode.DECLARE)
        context = read_and_plan(
            deployed.config, deployed.transport, publisher.environment, read_options=options
        )

        assert [entry for entry in publisher.server.log if "resource/" in str(entry)] == []
        assert context.snapshot.published.due
        assert [declaration.name for declaration in publisher.declarations(context)] == [HOST]
