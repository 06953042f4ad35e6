"""A Pi-hole v6 that restarts after a write."""

import pytest

from dev.pihole import Fault, PiHole
from pic.core.errors import FailureClass
from pic.targets.pihole.client.hosts_lines import make_rules
from pic.targets.pihole.client.http import PiholeClient
from pic.targets.pihole.client.v6 import HOSTS_PATH, V6
from pic.targets.pihole.client.v6_session import RESTART_PAUSES, Session
from tests.support.pihole_fakes import CLUSTER, a, ours, refused
from tests.support.pihole_v6 import FOREIGN, pihole


def read_back(kind: str, times: int) -> Fault:
    return Fault(kind, method="GET", path=f"{HOSTS_PATH}$", skip=1, times=times, status=502)


@pytest.mark.parametrize("kind", ["drop", "answer"])
def test_the_records_are_read_back_once_it_answers_again(kind: str) -> None:
    with pihole(FOREIGN) as (server, hosts):
        server.inject(read_back(kind, RESTART_PAUSES))

        assert hosts.apply_edits([a("web")]) == {}
        assert (server.lines, server.writes) == ([*FOREIGN, ours("192.0.2.9", "web")], 1)


@pytest.mark.parametrize("kind", ["drop", "answer"])
def test_the_wait_has_an_end(kind: str) -> None:
    with pihole(FOREIGN) as (server, hosts):
        server.inject(read_back(kind, RESTART_PAUSES + 1))

        assert refused(lambda: hosts.apply_edits([a("web")]))[0] == FailureClass.TEMPORARY
        assert not server.faults_left


def test_a_closed_port_and_a_lost_session_do_not_fail_the_write() -> None:
    with PiHole(records=FOREIGN) as server:
        pauses: list[float] = []

        def come_back(seconds: float) -> None:
            pauses.append(seconds)
            if len(pauses) == 3:
                server.restart()

        server.inject(read_back("die", 1))
        with Session(PiholeClient(server.url), server.password, come_back) as session:
            assert V6(session, make_rules(CLUSTER, "")).apply_edits([a("web")]) == {}

        assert server.lines == [*FOREIGN, ours("192.0.2.9", "web")]


def test_before_a_write_nothing_is_repeated() -> None:
    with pihole(FOREIGN) as (server, hosts):
        server.inject(Fault("drop", method="GET"))

        assert refused(hosts.read)[0] == FailureClass.TEMPORARY
