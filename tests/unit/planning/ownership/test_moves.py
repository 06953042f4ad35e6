"""A move is recorded, and never leaves a host open with parts of two namespaces."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import NO_ACCESS
from pic.model.notices import Reason
from pic.model.register import LastMove
from pic.model.writes import Writes
from tests.support.memories import entry
from tests.support.tenants import (
    STACK,
    cluster,
    deployed,
    in_pangolin,
    ingress,
    live,
    plan,
    settled,
)
from tests.support.wording import says

HOST = "web.example.com"
OLD, NEW = "web.old.svc.cluster.local", "web.prod.svc.cluster.local"
MOVE = LastMove("old", (f"{OLD}:80",))
STRICT = settled(max_retargeted=0, host_policy={"prod": (HOST,)})


def resource_of(namespace, backend):
    return in_pangolin(live(HOST, namespace), 1, spec=live(HOST, backend).spec)


def interrupted(source, move=MOVE):
    """Return a cluster whose register has the host in prod, while it still leads to old."""
    world = cluster([source], [resource_of("prod", "old")], [entry(HOST, last_move=move)])
    return replace(world, writes={STACK: Writes({HOST: NO_ACCESS})})


def result(planned):
    [resource] = planned.resources
    return resource.namespace, resource.spec.targets[0].ip, resource.policy.level


def test_a_move_whose_backend_is_held_waits_whole_and_is_recorded_when_it_passes():
    world = cluster([ingress(HOST, sso="true")], [resource_of("old", "old")], [entry(HOST, "old")])

    held = plan(world, STRICT)
    moved = plan(world, replace(STRICT, acknowledge=held.held[0].digest))

    assert (result(held), held.register.hosts[HOST].last_move) == (("old", OLD, "public"), None)
    assert result(moved) == ("prod", NEW, "login")
    assert deployed(world, moved).registers[STACK].hosts[HOST].last_move == MOVE


@pytest.mark.parametrize(("move", "backend"), [(MOVE, NEW), (None, OLD)])
def test_only_a_recorded_move_is_finished_without_an_approval(move, backend):
    assert result(plan(interrupted(ingress(HOST), move), STRICT)) == ("prod", backend, "public")


def test_a_move_that_cannot_be_finished_blocks_the_host_until_it_can():
    world = interrupted(ingress(HOST, backend_scheme="ftp"))

    kept = plan(world, STRICT)
    after = deployed(world, kept)
    blocked = in_pangolin(after.live[0], 1)
    mended = plan(replace(after, live=(blocked,), ingresses=(ingress(HOST),), writes={}), STRICT)

    assert result(kept) == ("prod", OLD, "blocked")
    assert says([it.message for it in kept.notices if it.reason is Reason.HOST_FAILED], HOST)
    assert (result(mended), mended.held) == (("prod", NEW, "public"), ())


def test_a_hold_names_the_unfinished_move_as_the_cause_of_its_block():
    world = interrupted(ingress("other.example.com"))

    [held] = plan(world, settled(max_removals=0, max_removal_ratio=0)).held

    assert says(held.reason, "move to another namespace was interrupted", "block the host")


def test_the_record_of_a_finished_move_goes_with_the_next_change():
    def record(source):
        world = cluster([source], [resource_of("prod", "prod")], [entry(HOST, last_move=MOVE)])
        return plan(world).register.hosts[HOST].last_move

    assert (record(ingress(HOST)), record(ingress(HOST, sso="true"))) == (MOVE, None)
