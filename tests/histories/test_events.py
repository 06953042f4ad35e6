"""Tests the Events of a hold that comes and goes, through whole runs of `pic up`."""

import pytest

from tests.histories.replaying import new_world
from tests.histories.steps import Apply, Kill, Set, Up

pytestmark = pytest.mark.slow

MEMBERS = {"sso-roles": "Devs"}


def record_holds(cluster):
    """Return the set in which the cluster keeps the name of each Event `Held` from now on."""
    names, answer = set(), cluster.answer

    def recording(method, target, body=None):
        if target.endswith("/events") and body["reason"] == "Held":
            names.add(body["metadata"]["name"])
        return answer(method, target, body)

    cluster.answer = recording
    return names


@pytest.mark.parametrize("between", [(), (Apply("red/b"), Kill(0), Up())], ids=["calm", "killed"])
def test_a_hold_gets_one_event_each_time_that_it_begins(between):
    with new_world() as world:
        cluster = world.site.cluster
        names, counts = record_holds(cluster), []
        world.do(Set({"events": True}))
        for annotations in (MEMBERS, {}, {}, MEMBERS, {}):
            cluster.advance(minutes=5)
            for step in (*between, Apply("red/a", annotations), Up()):
                world.do(step)
            counts.append(len(names))

    assert counts == [0, 1, 1, 1, 2]
