"""Which identity providers an organisation gets, by the edition of Pangolin and by the key."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from dev.pangolin_api import Fault, Pangolin
from dev.pangolin_api.store import ACTIONS
from pic.core.errors import PangolinError
from pic.targets.pangolin_api.client.identity_providers import Providers, fetch_providers
from pic.targets.pangolin_api.client.openapi import Dialect
from pic.targets.pangolin_api.client.reading import Reader
from tests.support.pangolin_client import client_of

OF_SERVER, OF_ORG, ORGS = "/v1/idp", "/v1/org/home/idp", "/v1/orgs"
ALL = {"Google": "", "Theirs": "3", "Shared": "4"}


@contextmanager
def reading(server: Pangolin, dialect: Dialect | None = None) -> Iterator[Reader]:
    with server:
        server.store.provider("Google", "home")
        server.store.provider("Google", "other")
        server.store.provider("Theirs", "other")
        server.store.provider("Shared")
        reader = client_of(server, dialect=dialect).reader
        server.log.clear()
        yield reader


def asked(server: Pangolin) -> list[str]:
    return [it.path.partition("?")[0] for it in server.log]


@pytest.mark.parametrize(
    ("dialect", "paths"), [(None, [OF_SERVER]), (Dialect("resource"), [OF_ORG, OF_SERVER])]
)
def test_in_the_free_edition_every_provider_serves(
    dialect: Dialect | None, paths: list[str]
) -> None:
    server = Pangolin()
    with reading(server, dialect) as reader:
        assert fetch_providers(reader) == Providers(ALL, ("Google", "Shared", "Theirs"))
    assert asked(server) == paths


def test_a_key_of_the_organisation_gets_only_its_providers() -> None:
    server = Pangolin(licensed=True)
    server.allow(server.key, "home", (*ACTIONS, "listIdps"))
    with reading(server) as reader:
        assert fetch_providers(reader) == Providers({"Google": "1"}, ("Google",))
    assert asked(server) == [OF_ORG, ORGS]


@pytest.mark.parametrize("more", [(), ("listOrgs",)])
def test_a_root_key_prefers_those_of_the_organisation(more: tuple[str, ...]) -> None:
    server = Pangolin(licensed=True)
    server.allow(server.key, None, (*ACTIONS, "listIdps", *more))
    with reading(server) as reader:
        assert fetch_providers(reader) == Providers({**ALL, "Google": "1"}, ("Google",))


@pytest.mark.parametrize("lacking", ["action", "licence"])
def test_without_the_list_of_the_organisation_a_unique_name_still_works(lacking: str) -> None:
    server = Pangolin(enterprise=True, licensed=lacking != "licence")
    with reading(server) as reader:
        assert fetch_providers(reader) == Providers(ALL, None)
    assert asked(server) == [OF_ORG, OF_SERVER]


def test_a_list_that_fails_is_not_replaced_by_that_of_the_server() -> None:
    server = Pangolin(licensed=True)
    with reading(server) as reader:
        server.inject(Fault("answer", status=500, body={"message": "Broken"}, times=9))
        with pytest.raises(PangolinError):
            fetch_providers(reader)
    assert set(asked(server)) == {OF_ORG}
