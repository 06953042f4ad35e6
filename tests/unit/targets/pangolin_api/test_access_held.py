"""Tests hosts with access as code that stay as they are while an Ingress is not understood."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.planning.sources.access_annotations import summarise
from pic.run.context import RunContext
from tests.support.api import ingress
from tests.support.pass_through import passing
from tests.support.publishing import HOST, Publisher, publishing

FULL = {"sso_roles": "Member", "rules": "- deny country AQ", "host_header": "in.example.com"}


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST, **FULL))
        publisher.deploy()
        yield publisher


def deployed(publisher: Publisher, **options: str) -> RunContext:
    publisher.ingresses(ingress("web", HOST, **options))
    return publisher.deploy()


def on_the_server(publisher: Publisher) -> dict[str, Any]:
    store = publisher.server.store
    row = store.resources[publisher.id_of()]
    members = [role for role, _ in store.role_resources if not store.roles[role]["isAdmin"]]
    rules = [(it["action"], it["value"]) for it in store.rules.values()]
    return {"row": dict(row), "roles": members, "rules": rules}


@pytest.mark.slow
@pytest.mark.parametrize(
    "options",
    [
        {**FULL, "rules": "- alow country AQ"},
        {**FULL, "sso_provider": "Nobody", "rules": "- deny country AQ"},
        {"rules": "- alow country AQ"},
        {**FULL, "tunnel_name": "nowhere"},
    ],
)
def test_what_cannot_be_understood_changes_nothing_and_forgets_nothing(
    options: dict[str, str], publisher: Publisher
) -> None:
    before, known = on_the_server(publisher), publisher.read_context().plan.register

    held = deployed(publisher, **options)

    assert [it.kept for it in held.plan.resources] == [True]
    assert on_the_server(publisher) == before
    assert held.plan.register is not None
    assert known is not None
    expected = known.hosts[HOST]
    if options.get("sso_provider") == "Nobody":
        # pic can read these annotations, and they ask for no further visitor, so it records them.
        expected = replace(expected, annotations=summarise(held.snapshot.ingresses))
    assert held.plan.register.hosts[HOST] == expected
    assert not deployed(publisher, **FULL).changes.updated


def test_what_the_dashboard_has_set_is_not_taken_over_while_a_host_is_held(
    publisher: Publisher,
) -> None:
    deployed(publisher)  # the removal of roles and rules waits
    number = publisher.id_of()
    publisher.server.ask("POST", f"/resource/{number}", {"tlsServerName": "by.hand.example"})

    held = deployed(publisher, **FULL, tunnel_name="nowhere")

    assert held.plan.register is not None
    assert held.plan.register.hosts[HOST].access.pass_through == passing(
        host_header="in.example.com"
    )
    assert on_the_server(publisher)["row"]["tlsServerName"] == "by.hand.example"
