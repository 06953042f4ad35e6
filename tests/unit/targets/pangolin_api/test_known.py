"""Tests what a run reads of an organisation, and when the deep read is due."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from pic.model.notices import Reason
from pic.model.register import format_time, parse_time
from pic.run.context import RunContext
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import ingress
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.wording import says

TARGET = PangolinApi()


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def messages(context: RunContext, reason: Reason) -> list[str]:
    return [notice.message for notice in context.plan.notices if notice.reason is reason]


def test_a_new_site_is_found(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.server.store.site("home", "Cellar")
    publisher.ingresses(ingress("web", HOST, tunnel_name="cellar"))

    [update] = publisher.read_context().changes.updated
    assert update.fields[0].path == "spec.tunnelRef.name"


def test_a_site_that_changes_its_name_is_read_again(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.server.store.sites[publisher.server.site_id]["niceId"] = "house"

    assert says(messages(publisher.read_context(), Reason.TUNNEL_NOT_FOUND), "house")


def test_after_an_update_of_pangolin_everything_is_read_again(tmp_path: Path) -> None:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.remember(publisher.read_context().plan.register)
        register = publisher.read_context().plan.register
        assert register is not None
        assert register.known is not None
        publisher.remember(
            replace(register, known=replace(register.known, resource_segment="thing"))
        )

        assert publisher.deploy().changes.created[0].host == HOST
        assert publisher.server.reach(HOST) == "open"


def test_an_offline_site_is_told_from_the_list(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.server.store.sites[publisher.server.site_id]["online"] = False

    assert says(messages(publisher.read_context(), Reason.TUNNEL_NOT_READY), "home")


def test_an_organisation_that_is_gone_is_an_error(publisher: Publisher) -> None:
    publisher.deploy()
    for table in ("sites", "domains", "resources"):
        getattr(publisher.server.store, table).clear()

    silent = publisher.read_context().snapshot.hosts_unread
    assert silent is not None
    assert says(silent.error, "pic:pangolinOrg")


def test_after_some_hours_everything_is_read_one_by_one(publisher: Publisher) -> None:
    publisher.deploy()
    publisher.server.ask("POST", f"/resource/{publisher.id_of()}", {"blockAccess": True})
    assert not publisher.read_context().changes.needs_run

    due = publisher.read_context(deep_read_hours=0)

    assert [it.old for it in due.plan.held] == ["access block"]
    assert due.plan.register is not None
    assert due.plan.register.known is not None
    assert due.plan.register.known.read == format_time(parse_time(due.snapshot.now))
