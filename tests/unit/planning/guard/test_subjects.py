"""Tests which hosts with an unconfirmed write may lead elsewhere without an acknowledgement."""

from dataclasses import replace

import pytest

from pic.model.access import NO_ACCESS
from pic.model.backends import Backend
from pic.model.ingress import Grant
from pic.model.notices import Verdict
from pic.model.resource_id import ResourceId
from pic.model.writes import Writes
from tests.support.memories import entry
from tests.support.tenants import STACK, cluster, ingress, live, plan, settled

HOST = "web.example.com"
IN_PANGOLIN, OF_OPERATOR = ResourceId(1), ResourceId(0)
FOREIGN = Backend("db.data.svc.cluster.local", 80, "http")
GRANT = Grant("data", frozenset({"prod"}), frozenset({"db"}))


def verdicts(published: ResourceId, *grants: Grant) -> list[Verdict]:
    """Plan a host of namespace prod that changes from a backend in data to one of its own."""
    before = live(HOST)
    before = replace(before, published=published, spec=replace(before.spec, targets=(FOREIGN,)))
    snapshot = replace(
        cluster([ingress(HOST)], [before], [entry(HOST)]),
        grants=grants,
        writes={STACK: Writes({HOST: NO_ACCESS})},
    )
    return [it.verdict for it in plan(snapshot, settled(max_retargeted=0)).held]


def test_leaving_a_granted_backend_counts_against_the_limit() -> None:
    assert verdicts(IN_PANGOLIN, GRANT) == [Verdict.RETARGETED]


def test_an_object_of_the_operator_is_never_in_the_middle_of_a_move() -> None:
    assert verdicts(OF_OPERATOR) == [Verdict.RETARGETED]


@pytest.mark.parametrize(
    "grant",
    [GRANT._replace(origins=frozenset({"shop"})), GRANT._replace(services=frozenset({"cache"}))],
    ids=["other namespace", "other service"],
)
def test_no_limit_keeps_a_host_at_a_backend_that_its_namespace_may_not_use(grant: Grant) -> None:
    assert verdicts(IN_PANGOLIN, grant) == []
