"""A run that is refused for removing everything plans its closings, and nothing else."""

from dataclasses import replace

import pytest

from pic.planning.changes import compute_changes
from pic.planning.dns.requests import REGISTER
from pic.planning.guard.refusals import may_add_protection
from pic.planning.ownership.memory_builder import assemble_memory
from pic.settings.parse import TargetName
from pic.targets.registry import build_plan
from tests.support.memories import OURS
from tests.support.tenants import STACK, cluster, deployed, ingress, plan, settled

A, B, C = "a.example.com", "b.example.com", "c.example.com"
SETTINGS = settled(
    targets=(TargetName.PANGOLIN, TargetName.PIHOLE), pihole_target_ip="192.0.2.1", max_weakened=1
)
DNS = replace(ingress("dns.lan", name="dns"), class_name="nginx", annotations={REGISTER: "true"})
START = cluster([ingress(A), ingress(B, name="b", sso="true"), DNS], records=[])
LIVE = deployed(START, plan(START, SETTINGS))


def run(world, *, protects_only):
    planned = build_plan(world, SETTINGS, STACK, OURS, protects_only=protects_only)
    return planned, compute_changes(world, planned, STACK, assemble_memory(world, OURS, SETTINGS))


@pytest.mark.parametrize(("asked", "field"), [("block_access", "blockAccess"), ("sso", "sso")])
def test_only_the_closing_is_planned_and_the_digest_stays(asked, field):
    edited = ingress(A, C, tunnel_name="edge", **{asked: "true"}), ingress(B, name="b")
    world = replace(LIVE, ingresses=tuple(replace(it, class_name="typo") for it in edited))
    refused = run(world, protects_only=False)[1]

    planned, changes = run(world, protects_only=True)

    assert may_add_protection(refused, SETTINGS)
    assert changes.names == {A}
    assert [it.path for it in changes.updated[0].fields] == [f"spec.httpConfig.{field}"]
    assert planned.register.records == LIVE.registers[STACK].records
    assert planned.register.hosts.keys() == {A, B}
    after = deployed(world, planned)
    assert run(after, protects_only=False)[1].digest == refused.digest
    assert not run(after, protects_only=True)[1].needs_run


def test_a_run_that_doubts_its_cluster_or_its_stack_may_close_nothing():
    refused = run(replace(LIVE, ingresses=()), protects_only=False)[1]

    assert not may_add_protection(refused, replace(SETTINGS, cluster_id="another"))
    assert not may_add_protection(replace(refused, other_stack_id="another"), SETTINGS)
