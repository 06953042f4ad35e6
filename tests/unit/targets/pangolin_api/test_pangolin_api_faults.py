"""What others do in Pangolin at the same time, or in other organisations, from Ingress to route."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from dev.pangolin_api import Moment, Pangolin, Version
from pic.core.errors import FailureClass
from pic.model.notices import Reason
from tests.support.api import ingress
from tests.support.pangolin_client import fails
from tests.support.pangolin_server import REAL, on_each_profile
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.wording import says

LIST = "GET /org/home/resources?page=1&pageSize=1000"


@pytest.fixture
def version() -> Version | None:
    return None


@pytest.fixture
def publisher(tmp_path: Path, version: Version | None) -> Iterator[Publisher]:
    with publishing(tmp_path, version) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def add_by_hand(server: Pangolin, host: str) -> None:
    place = {"subdomain": host.removesuffix(".example.com"), "domainId": server.domain_id}
    body = {"name": "By hand", "http": True, "protocol": "tcp", **place}
    made = server.ask("PUT", "/org/home/resource", body).body
    number = json.loads(json.dumps(made))["data"]["resourceId"]
    nice = {"niceId": f"by-hand-{place['subdomain']}"}
    assert server.ask("POST", f"/resource/{number}", nice).status == 200


def test_sites_and_domains_of_another_organisation_do_not_count(publisher: Publisher) -> None:
    store = publisher.server.store
    store.org("other")
    store.domain("other", "example.org")
    store.site("other", "Attic")
    publisher.ingresses(
        ingress("web", "web.example.org"), ingress("attic", "a.example.com", tunnel_name="attic")
    )

    context = publisher.deploy()

    site, domain = context.plan.notices
    assert (site.reason, domain.reason) == (Reason.TUNNEL_NOT_FOUND, Reason.DOMAIN_NOT_VERIFIED)
    assert says(site.message, "home", "attic")
    assert says(domain.message, "home", "web.example.org")
    assert publisher.server.writes == []


@pytest.mark.slow
def test_nothing_of_430_resources_is_overlooked(publisher: Publisher) -> None:
    """The server returns 20 rows unless it is asked for more."""
    # A real one takes minutes for all of them, so it gets the last 25.
    hosts = [f"app-{number}.example.com" for number in range(405 if REAL else 0, 430)]
    for host in hosts:
        add_by_hand(publisher.server, host)
    publisher.ingresses(ingress("web", HOST, hosts[-1]))

    context = publisher.deploy()

    [notice] = context.plan.notices
    assert notice.reason is Reason.HOST_CONFLICT
    assert says(notice.message, "By hand", "by-hand-app-429", hosts[-1])
    assert publisher.server.reach(HOST) == "open"
    publisher.server.log.clear()
    assert not publisher.read_context().changes.needs_run
    assert [str(entry) for entry in publisher.server.log if "resources" in entry.path] == [LIST]


@on_each_profile
def test_a_host_that_someone_else_takes_between_list_and_create_is_theirs(
    publisher: Publisher,
) -> None:
    server = publisher.server
    declaration = publisher.declarations(publisher.read_context())[0]

    def take(moment: Moment) -> None:
        if str(moment.after) == LIST:
            server.watch = None
            add_by_hand(server, HOST)

    server.watch = take

    with fails(FailureClass.INVALID, "by-hand-web", "By hand", HOST):
        publisher.apply(declaration, 0)

    [row] = server.store.resources.values()
    assert (row["niceId"], server.store.targets) == ("by-hand-web", {})
