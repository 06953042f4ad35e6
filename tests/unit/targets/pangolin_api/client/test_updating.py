"""Tests that an update reads a host's access back before anything relies on it."""

from collections.abc import Iterator

import pytest

from dev.pangolin_api import V1_22, Pangolin
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.client.errors import NotInForceError
from pic.targets.pangolin_api.client.lag import Lag
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.client.updating import ResourceUpdate
from tests.support.pangolin_api import HOST
from tests.support.pangolin_client import OTHER, TARGET, client_of, wanted

PUBLIC = wanted(sso=False)


@pytest.fixture
def server() -> Iterator[Pangolin]:
    with Pangolin(version=V1_22) as server:
        client_of(server).create_resource(PUBLIC)
        yield server


def prepare_update(server: Pangolin, after: Wanted, *, is_new: bool = False) -> ResourceUpdate:
    client = client_of(server)
    live = client.reader.fetch_live(1, after)
    assert live is not None
    server.log.clear()
    return ResourceUpdate(client.reader, client.sleep, live, after, is_new=is_new)


def list_backends(server: Pangolin) -> list[str]:
    return [row["ip"] for row in server.store.targets_of(1)]


def test_a_login_that_is_not_in_force_gets_no_new_backend(server: Pangolin) -> None:
    update = prepare_update(server, wanted(sso=True, targets=(OTHER,)))
    server.ignore("sso")

    with pytest.raises(NotInForceError):
        update.run(Lag())

    assert (server.reach(HOST), list_backends(server)) == ("nothing", [TARGET.ip])


def test_a_login_that_is_in_force_gets_its_new_backend(server: Pangolin) -> None:
    prepare_update(server, wanted(sso=True, targets=(OTHER,))).run(Lag())

    assert (server.reach(HOST), list_backends(server)) == ("login", [OTHER.ip])


def test_a_new_resource_is_read_back_even_if_its_login_needs_no_request(server: Pangolin) -> None:
    server.ask("POST", "/resource/1", {"sso": True})
    update = prepare_update(server, wanted(sso=True, targets=(OTHER,)), is_new=True)
    server.ask("POST", "/resource/1", {"sso": False})

    with pytest.raises(NotInForceError):
        update.run(Lag())

    assert list_backends(server) == [TARGET.ip]


def test_the_temporary_block_of_an_earlier_run_is_read_back(server: Pangolin) -> None:
    name = naming.format_temporary_block_name(HOST)
    server.ask("POST", "/resource/1", {"blockAccess": True, "name": name})
    update = prepare_update(server, wanted(sso=False, targets=(OTHER,)))
    server.ask("POST", "/resource/1", {"blockAccess": False})

    with pytest.raises(NotInForceError):
        update.run(Lag())

    assert list_backends(server) == [TARGET.ip]


def test_a_change_of_backends_alone_reads_nothing_back(server: Pangolin) -> None:
    prepare_update(server, wanted(sso=False, targets=(OTHER,))).run(Lag())

    assert "GET" not in {request.method for request in server.log}
    assert (server.reach(HOST), list_backends(server)) == ("open", [OTHER.ip])
