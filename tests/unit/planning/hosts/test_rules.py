"""Tests that planning serves a target of which it knows only the rules and the schema."""

from dataclasses import replace

from pic.model.notices import Notice, Reason, Ref
from pic.model.operator_objects import Organization
from pic.model.plan import Plan, TunnelRef
from pic.planning import plan as planning
from pic.planning.hosts import resources
from pic.planning.hosts.rules import HostRules, ResolvedTunnel
from pic.planning.notice_log import Problem
from pic.planning.ownership.memory import recall
from pic.planning.ownership.request import PlanRequest
from pic.settings.parse import Settings
from tests.support.memories import OURS, entry
from tests.support.tenants import cluster, ingress, live

OPEN, RESERVED, UNCOVERED = "a.example.com", "b.example.com", "c.example.net"


class Relays(HostRules):
    def find(self, _reference, _namespace):
        return ResolvedTunnel(TunnelRef("relay"), Organization("", "org", ("example.com",)), "cold")

    def not_ready(self, tunnel):
        return f"{tunnel.ref.name} is {tunnel.waiting}"

    def uncovered(self, placement):
        problem = Problem(Reason.DOMAIN_NOT_VERIFIED, f"no {placement.domain}", placement.host)
        return problem if placement.unverified else None

    def reserved(self, host):
        return Problem(Reason.HOST_CONFLICT, "reserved", host) if host == RESERVED else None


class Relayed:
    def plan(self, request, notices):
        return Plan(resources=resources.plan(request, Relays(request.snapshot), notices))

    def finish(self, _request, plan, notices):
        held = " ".join(it.host for it in plan.held)
        notices.put(Notice(Reason.TARGET_CANNOT, Ref("Relay", "", "relay"), f"held: {held}"))
        return replace(plan, next_change="soon")


def built(snapshot):
    settings = Settings()
    request = PlanRequest(snapshot, settings, OURS.stack, recall(snapshot, OURS, settings))
    return planning.build(request, [Relayed()])


def test_the_rules_decide_the_tunnel_and_what_obstructs_a_host():
    plan = built(cluster([ingress(OPEN), ingress(RESERVED), ingress(UNCOVERED)], [], []))

    assert [(it.host, it.spec.tunnel) for it in plan.resources] == [(OPEN, TunnelRef("relay"))]
    assert {"relay is cold", "reserved", "no example.net"} <= {it.message for it in plan.notices}


def test_a_target_finishes_the_plan_that_the_guard_has_judged():
    plan = built(cluster([ingress(OPEN)], [live(OPEN, sso=True)], [entry(OPEN, sso=True)]))

    assert f"held: {OPEN}" in {it.message for it in plan.notices}
    assert plan.next_change == "soon"
