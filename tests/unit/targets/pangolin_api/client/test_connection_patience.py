"""A dead Pangolin costs the retries of a few requests, however many hosts wait."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from dev.pangolin_api import Fault, Pangolin
from pic.core.errors import FailureClass
from pic.targets.pangolin_api.client.connection import FAILURES, IN_FLIGHT, open_connection
from tests.support.pangolin_client import QUICK, client_of, fails, wanted

SITES = "/org/home/sites"
TRIES = QUICK.retries + 1


@pytest.mark.parametrize("fault", [Fault("drop", times=999), Fault("answer", times=999)])
def test_a_dead_pangolin_is_not_tried_for_each_host(fault: Fault) -> None:
    with Pangolin() as server, ThreadPoolExecutor(32) as pool:
        client = client_of(server)
        client.create_resource(wanted())
        server.log.clear()
        server.inject(fault)
        pauses: list[float] = []
        client.sleep = pauses.append

        deletes = [pool.submit(client.delete_resource, number) for number in range(100)]

        assert all(delete.exception() for delete in deletes)
        with fails(FailureClass.TEMPORARY, server.url):
            client.create_resource(wanted("other.example.com"))
        assert FAILURES * TRIES <= len(server.log) < (FAILURES + IN_FLIGHT) * TRIES
        assert pauses == []


def test_an_answer_begins_the_count_again() -> None:
    with Pangolin() as server:
        connection = open_connection(server.url, server.key, QUICK)
        for _ in range(2):
            server.inject(Fault("answer", times=(FAILURES - 1) * TRIES))
            statuses = [connection.send("GET", SITES).status for _ in range(FAILURES)]
            assert statuses == [*[503] * (FAILURES - 1), 200]


@pytest.mark.parametrize(("method", "status"), [("PUT", 503), ("GET", 500)])
def test_neither_a_single_try_nor_an_error_of_pangolin_counts(method: str, status: int) -> None:
    with Pangolin() as server:
        connection = open_connection(server.url, server.key, QUICK)
        server.inject(Fault("answer", status=status, times=999))
        assert {connection.send(method, SITES).status for _ in range(FAILURES + 1)} == {status}
