"""Tests how often and how fast the watcher posts the Events of its alarms."""

import pytest

from pic.core.errors import ClusterError
from pic.model.ingress import Owner
from pic.model.problems import Risk
from pic.watch.monitor.alarm_events import EVENTS_A_ROUND, RETRY_SECONDS, AlarmEvents
from pic.watch.monitor.findings import ProtectionFault
from pic.watch.schedule import NEVER
from tests.support.wording import says


class Cluster:
    def __init__(self, error=None, delay=0.0):
        self.time, self.error, self.delay = 0.0, error, delay
        self.posted, self.lines = [], []
        self.events = AlarmEvents(self, lambda _, line: self.lines.append(line), lambda: self.time)

    def request(self, _method, _path, body):
        self.time += self.delay
        self.posted.append(body)
        if self.error:
            raise self.error


def alarms(count, namespace="prod", kind="Ingress"):
    finding = ProtectionFault(
        Risk.NOT_IN_FORCE, "it is open", (Owner(namespace, "web", "1", kind),)
    )
    return {f"h{number}.{namespace}.example.com": finding for number in range(count)}


@pytest.mark.parametrize("kind", ["Ingress", "HTTPRoute", "Service"])
def test_an_event_is_posted_once_and_again_before_it_expires(kind):
    cluster, raised = Cluster(), alarms(1, kind=kind)

    again = cluster.events.post(raised)
    cluster.time = again - 1
    cluster.events.post(raised)

    (event,) = cluster.posted
    assert (event["type"], event["reason"]) == ("Warning", "ProtectionNotInForce")
    assert event["involvedObject"]["kind"] == kind
    assert again < 3600
    cluster.time = again
    cluster.events.post(raised)
    assert (len(cluster.posted), cluster.events.post({})) == (2, NEVER)


def test_namespaces_share_a_round_and_the_rest_follows_after_a_pause():
    cluster, raised = Cluster(), alarms(30, "a") | alarms(1, "z")

    cluster.events.post(raised)
    cluster.time = cluster.events.post(raised)

    assert len(cluster.posted) == EVENTS_A_ROUND
    assert {it["metadata"]["namespace"] for it in cluster.posted} == {"a", "z"}
    cluster.events.post(raised)
    assert len(cluster.posted) == len(raised)


def test_a_slow_api_server_ends_the_round():
    cluster = Cluster(delay=2.0)

    assert cluster.events.post(alarms(5)) > cluster.time
    assert len(cluster.posted) == 1


def test_failed_posts_are_logged_once_and_retried():
    cluster = Cluster(ClusterError("no answer"))

    cluster.time = cluster.events.post(alarms(2))
    cluster.events.post(alarms(2))

    (line,) = cluster.lines
    assert (cluster.time, len(cluster.posted)) == (RETRY_SECONDS, 4)
    assert says(line, "no answer")


def test_a_further_cause_gets_an_event():
    cluster, sources = Cluster(), (Owner("prod", "web", "1"),)

    for message in ("a rule", "a rule; a role", "a rule; a role"):
        cluster.events.post({"h": ProtectionFault(Risk.NOT_IN_FORCE, message, sources)})
        cluster.time += 10

    assert [it["message"] for it in cluster.posted] == ["h: a rule", "h: a rule; a role"]
