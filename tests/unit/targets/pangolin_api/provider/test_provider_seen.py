"""The provider relies on what the run has just read of a resource."""

from collections.abc import Iterator

import pytest

from dev.pangolin_api import Pangolin
from pic.targets.pangolin_api.provider import seen
from pic.targets.pangolin_api.provider.seen import Seen
from tests.support.pangolin_client import client_of, wanted
from tests.support.pangolin_provider import properties, with_provider
from tests.support.pangolin_server import serve
from tests.support.provider import failure

AFTER = properties(wanted(sso=False))


@pytest.fixture
def server() -> Iterator[Pangolin]:
    """A server with one resource, which an earlier run has created; its id is 1."""
    with serve() as server:
        with_provider(server, lambda calls: calls.create(properties()))
        yield server


def seen_on(server: Pangolin) -> Seen:
    """Return what a run hands over that has read the only resource now."""
    live = client_of(server).reader.live(1)
    assert live is not None
    server.log.clear()
    return Seen(seen.variables(server.url, {1: seen.encode(live)}, 0), lambda: 1.0)


def test_an_update_sends_only_the_change_and_reads_it_back(server: Pangolin) -> None:
    given = seen_on(server)

    with_provider(server, lambda calls: calls.update("1", properties(), AFTER), given=given)

    assert list(map(str, server.log)) == [
        "GET /openapi.json",
        "POST /resource/1",
        "GET /org/home/resources?page=1&pageSize=1000&query=app.example.com",
    ]


def test_what_was_deleted_meanwhile_is_found_out(server: Pangolin) -> None:
    given = seen_on(server)
    server.ask("DELETE", "/resource/1")

    message = with_provider(
        server, lambda calls: failure(calls.update("1", properties(), AFTER)), given=given
    )

    assert "its resource 1 was deleted in Pangolin: run pic again" in message
