"""Private resources are created as they are wanted."""

import pytest

from pic.core.errors import PangolinError
from pic.targets.pangolin_api.client import private, private_writing
from tests.support.pangolin_client import pangolin, wanted


@pytest.mark.parametrize("host", ["example.com", "app.example.com"])
def test_a_host_is_created_at_a_base_domain_and_below_it(host: str) -> None:
    with pangolin() as (_, client):
        number = private_writing.create_resource(client.reader, wanted(host, private=True))

        assert [(it.id, it.host) for it in private.fetch_resources(client.reader)] == [
            (number, host)
        ]


def test_a_new_host_without_a_backend_is_refused_before_any_request() -> None:
    with pangolin() as (server, client):
        with pytest.raises(PangolinError):
            private_writing.create_resource(client.reader, wanted(private=True, targets=()))

        assert list(server.log) == []
