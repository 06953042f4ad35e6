"""Tests a stack that changes Pangolin itself, from the Ingress to the routes, without an engine."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from pic.core.errors import FailureClass
from pic.model.notices import Reason, Verdict
from pic.model.published import format_nice_id_prefix
from pic.model.register import Register
from pic.run.context import RunContext
from pic.targets.pangolin_api.client import naming
from tests.support.api import STACK_ID, deselected_ingress, ingress
from tests.support.publishing import HOST, LISTS, Publisher, publishing
from tests.support.wording import says

OTHER = "shop.example.com"


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def reasons(context: RunContext) -> list[str]:
    return [str(notice.reason) for notice in context.plan.notices]


def messages(context: RunContext, reason: Reason) -> list[str]:
    return [notice.message for notice in context.plan.notices if notice.reason is reason]


def fields(context: RunContext) -> list[tuple[str, object, object]]:
    return [
        (field.path, field.old, field.new)
        for update in context.changes.updated
        for field in update.fields
    ]


def with_path(name: str, path: str) -> dict[str, Any]:
    body = ingress(name, HOST)
    body["spec"]["rules"][0]["http"]["paths"][0]["path"] = path
    return body


def test_an_ingress_is_published_and_then_nothing_is_left_to_do(publisher: Publisher) -> None:
    first = publisher.deploy()

    assert [it.host for it in first.changes.created] == [HOST]
    assert publisher.server.reach(HOST) == "open"
    publisher.server.log.clear()
    again = publisher.read_context()
    assert not again.changes.needs_run
    assert list(map(str, publisher.server.log)) == LISTS


def test_a_login_is_added_and_its_loss_is_held(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST, sso="true"))

    assert fields(publisher.deploy()) == [("spec.httpConfig.sso", False, True)]
    assert publisher.server.reach(HOST) == "login"

    publisher.ingresses(ingress("web", HOST))
    held = publisher.deploy()
    assert [(it.host, it.verdict) for it in held.plan.held] == [(HOST, Verdict.WEAKENED)]
    assert publisher.server.reach(HOST) == "login"


def test_a_path_that_the_list_does_not_show_is_compared_by_reading_the_resource(
    publisher: Publisher,
) -> None:
    publisher.deploy()
    publisher.ingresses(with_path("web", "/docs"))

    context = publisher.deploy()

    assert ("spec.targets[0].path", None, "^/docs(/|$)") in fields(context)
    assert publisher.server.reach(HOST) == "nothing"
    assert publisher.server.reach(HOST, "/docs") == "open"
    assert not publisher.read_context().changes.needs_run


def test_a_removed_host_is_gone_and_the_register_reserves_it(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST), ingress("shop", OTHER))
    publisher.deploy()
    publisher.ingresses(ingress("shop", OTHER))

    context = publisher.deploy()

    assert [live.host for live in context.changes.removed] == [HOST]
    assert [publisher.server.reach(host) for host in (HOST, OTHER)] == ["nothing", "open"]


def test_the_last_host_is_not_removed_without_a_word(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.ingresses(deselected_ingress(HOST))

    assert publisher.read_context().changes.no_host_survives


def test_a_name_and_a_protection_from_the_dashboard_stay(publisher: Publisher) -> None:
    publisher.deploy()
    number = publisher.id_of()
    changed = {"enabled": False, "name": "Renamed", "sso": True}
    publisher.server.ask("POST", f"/resource/{number}", changed)

    context = publisher.read_context()

    assert fields(context) == []
    assert [(it.verdict, it.old) for it in context.plan.held] == [
        (Verdict.WEAKENED, "login"),
        (Verdict.WEAKENED, "disabled state"),
    ]


def test_only_a_full_look_finds_a_block_of_the_dashboard(publisher: Publisher) -> None:
    publisher.deploy()
    number = publisher.id_of()
    publisher.server.ask("POST", f"/resource/{number}", {"blockAccess": True})

    assert not publisher.read_context().changes.needs_run
    [live] = publisher.read_context(everything=True).snapshot.live
    assert (live.routing.is_read, live.spec.http.block_access) == (True, True)


def test_a_resource_that_is_deleted_in_the_dashboard_is_made_again(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.client.delete_resource(publisher.id_of())

    assert [it.host for it in publisher.deploy().changes.created] == [HOST]
    assert publisher.server.reach(HOST) == "open"


def test_without_a_register_the_oldest_ingress_has_the_host(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.remember(Register())

    context = publisher.read_context()

    assert (context.changes.created, context.changes.updated) == ((), ())
    assert [live.namespace for live in context.snapshot.live] == ["prod"]
    assert [it.import_id for it in publisher.declarations(context)] == [str(publisher.id_of())]


def test_a_resource_of_ours_that_nothing_asks_for_is_found_without_a_register(
    publisher: Publisher,
) -> None:
    publisher.ingresses(ingress("web", HOST), ingress("shop", OTHER))
    publisher.deploy()
    publisher.remember(Register())
    publisher.ingresses(ingress("web", HOST))

    assert [(it.host, it.verdict) for it in publisher.read_context().plan.held] == [
        (OTHER, "removed")
    ]


def test_what_a_killed_create_left_is_taken_up(publisher: Publisher) -> None:
    publisher.remember(publisher.read_context().plan.register)
    publisher.server.ask(
        "PUT",
        "/org/home/resource",
        {
            "name": HOST,
            "http": True,
            "protocol": "tcp",
            "domainId": publisher.server.domain_id,
            "subdomain": "web",
        },
    )

    context = publisher.deploy()

    assert (context.plan.held, len(context.changes.updated)) == ((), 1)
    assert (publisher.server.reach(HOST), len(publisher.server.store.resources)) == ("open", 1)


def test_a_second_resource_of_a_host_is_deleted(publisher: Publisher) -> None:
    publisher.deploy()
    first = publisher.server.store.resources[publisher.id_of()]
    nice = f"{format_nice_id_prefix('prod', STACK_ID)}another"
    publisher.server.store.resource(
        "home", name=HOST, niceId=nice, fullDomain=HOST, domainId=first["domainId"]
    )

    context = publisher.read_context()

    assert [live.spec.name for live in context.changes.removed] == [HOST]
    assert context.changes.removed[0].pangolin_id != first["resourceId"]


def test_the_host_of_someone_else_is_refused_with_the_name_of_the_resource(
    publisher: Publisher,
) -> None:
    publisher.server.store.resource("home", name="By hand", niceId="by-hand", fullDomain=HOST)

    context = publisher.read_context()

    assert context.plan.resources == ()
    [message] = messages(context, Reason.HOST_CONFLICT)
    assert says(message, "By hand", "by-hand", HOST, "pic:takeOver")


def test_two_stacks_do_not_touch_each_other(publisher: Publisher) -> None:
    publisher.deploy()
    nice = naming.format_nice_id("staging", "11111111", OTHER)
    publisher.server.store.resource("home", name=OTHER, niceId=nice, fullDomain=OTHER)
    publisher.ingresses(ingress("web", HOST, OTHER))

    context = publisher.read_context()

    assert context.changes.removed == ()
    assert [it.host for it in context.plan.resources] == [HOST]
    [message] = messages(context, Reason.HOST_CONFLICT)
    assert says(message, OTHER, nice, "pic:adoptFrom", "staging", "pic:takeOver")


def test_a_host_that_no_verified_domain_covers_is_not_published(publisher: Publisher) -> None:
    publisher.server.store.domain("home", "example.org", verified=False)
    publisher.server.store.domain("home", "one.example.net", "cname")
    publisher.ingresses(
        ingress("web", HOST, "a.example.org", "one.example.net", "b.one.example.net")
    )

    context = publisher.deploy()

    assert [it.host for it in context.plan.resources] == ["one.example.net", HOST]
    unverified, exact = messages(context, Reason.DOMAIN_NOT_VERIFIED)
    assert says(unverified, "home", "a.example.org")
    assert says(exact, "home", "b.one.example.net")
    assert publisher.server.reach("one.example.net") == "open"


def test_a_live_host_stays_while_its_domain_is_not_verified(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.server.store.domains[publisher.server.domain_id]["verified"] = False

    context = publisher.read_context()

    assert (bool(context.changes), [it.kept for it in context.plan.resources]) == (
        False,
        [True],
    )
    assert says(messages(context, Reason.DOMAIN_NOT_VERIFIED))


def test_a_tunnel_is_a_site(publisher: Publisher) -> None:
    publisher.server.store.site("home", "Cellar", online=False)
    publisher.server.store.site("home", "Twin")
    twin = publisher.server.store.site("home", "Twin")
    publisher.server.store.sites[twin]["niceId"] = "twin-2"
    publisher.server.store.sites[twin - 1]["niceId"] = "twin-1"
    publisher.ingresses(
        ingress("named", "a.example.com", tunnel_name="Cellar"),
        ingress("unknown", "b.example.com", tunnel_name="attic"),
        ingress("placed", "c.example.com", tunnel_name="pangolin/home"),
        ingress("twin", "d.example.com", tunnel_name="Twin"),
    )

    context = publisher.deploy()

    assert [it.host for it in context.plan.resources] == ["a.example.com"]
    [offline] = messages(context, Reason.TUNNEL_NOT_READY)
    assert says(offline, "cellar")
    missing = messages(context, Reason.TUNNEL_NOT_FOUND)
    assert len(missing) == 3
    assert says(missing, "attic", "cellar", "Twin", "twin-1", "twin-2", "pangolin/home")


def test_a_host_whose_site_is_gone_stays(publisher: Publisher) -> None:
    publisher.deploy()
    row = publisher.server.store.sites.pop(publisher.server.site_id)
    publisher.server.store.site("home", "Other")

    context = publisher.read_context()

    assert ([it.kept for it in context.plan.resources], bool(context.changes)) == (
        [True],
        False,
    )
    [declaration] = publisher.declarations(context)
    assert f"'siteId': {row['siteId']}" in str(declaration.inputs)


def test_hosts_stay_as_they_are_while_pangolin_does_not_answer(publisher: Publisher) -> None:
    publisher.deploy()
    before = publisher.read_context()
    publisher.server.die("a test")

    context = publisher.read_context()

    assert [it.kind for it in context.unread_targets.values()] == [FailureClass.TEMPORARY]
    assert (context.plan.resources, context.changes.needs_run) == ((), False)
    assert context.plan.register == before.plan.register


def test_h2c_is_forwarded(publisher: Publisher) -> None:
    publisher.ingresses(ingress("web", HOST))
    body = {
        "metadata": {"name": "web", "namespace": "prod"},
        "spec": {"ports": [{"port": 80, "appProtocol": "kubernetes.io/h2c"}]},
    }
    publisher.api.set_objects("/api/v1/services", body)

    publisher.deploy()

    [target] = publisher.server.store.targets.values()
    assert target["method"] == "h2c"


def test_a_host_of_an_operator_is_refused(publisher: Publisher) -> None:
    publisher.api.set_objects(
        "/apis/tunnel.pangolin.io/v1alpha1/pangolinresources",
        {
            "metadata": {"namespace": "prod", "name": "theirs", "uid": "1"},
            "spec": {"httpConfig": {"domainName": "example.com", "subdomain": "web"}},
        },
    )

    context = publisher.read_context()

    assert context.plan.resources == ()
    assert says(messages(context, Reason.HOST_CONFLICT), "PangolinResource prod/theirs")


@pytest.mark.parametrize("status", [403, 404])
def test_the_crd_of_an_operator_is_not_needed(publisher: Publisher, status: int) -> None:
    path = "/apis/tunnel.pangolin.io/v1alpha1/pangolinresources"
    publisher.api.refuse(path, status, "no")

    assert [it.host for it in publisher.read_context().changes.created] == [HOST]
