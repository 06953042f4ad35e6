"""Tests that a new target needs only its entry in the registry and a row of capabilities."""

import sys
from dataclasses import replace
from types import SimpleNamespace

import pytest

from pic.core.errors import TargetError
from pic.model.notices import Notice, Problem, Reason, Ref, Verdict
from pic.model.operators import Organization, Schema
from pic.model.read_failures import UnresponsiveTarget
from pic.model.spec import TunnelRef
from pic.planning.decision_log import FullDecisionLog
from pic.planning.hosts.rules import HostRules, ResolvedTunnel
from pic.planning.plan import plan_desired_hosts
from pic.report.plans.text import render_review
from pic.run import readers, stack_config
from pic.run.comparison import Comparison
from pic.run.run_context import gather_context
from pic.settings.targets import CAPABILITIES, Capabilities
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry
from pic.targets.base.interface import Declaration, Declarations, Provider, Target
from tests.support.memories import entry
from tests.support.tenants import cluster, in_pangolin, ingress, live, settled
from tests.support.wording import says

HOST, NEW = "a.example.com", "new.example.com"
RESERVED, UNCOVERED = "reserved.example.com", "c.example.net"
TYPE = "relay:index:Host"
TUNNEL = TunnelRef("relay")


class RelayRules(HostRules):
    def find_tunnel(self, _reference, _namespace):
        return ResolvedTunnel(TUNNEL, Organization("", "org", ("example.com",)), "cold")

    def describe_unready_tunnel(self, tunnel):
        return f"{tunnel.ref.name} is {tunnel.waiting}"

    def check_domain_coverage(self, placement):
        problem = Problem(Reason.DOMAIN_NOT_VERIFIED, f"no {placement.domain}", placement.host)
        return problem if placement.unverified else None

    def check_host_reservation(self, host):
        return Problem(Reason.HOST_CONFLICT, "reserved", host) if host == RESERVED else None


class Relay(Target):
    """Exposes hosts without objects in the cluster. It has one, with a login."""

    name = "relay"
    answers = True

    def read(self, raw, _settings, _environment, _timeouts=None):
        raw = replace(raw, schema=Schema(namespaced=False))
        if self.answers:
            return raw
        why = UnresponsiveTarget("memory:", TargetError("the relay is down"))
        return replace(raw, unread={**raw.unread, self.name: why})

    def resolve_ownership(self, snapshot, _memory, _settings):
        if self.name in snapshot.unread:
            return snapshot
        host = in_pangolin(live(HOST, sso=True, owned=False, tunnel=TUNNEL))
        return replace(snapshot, live=(host,))

    def plan(self, request, notices):
        return plan_desired_hosts(request, RelayRules(request.snapshot), notices)

    def finish_plan(self, _request, _desired, plan, notices):
        for held in plan.held:
            notices.put(Notice(Reason.TARGET_CANNOT, Ref("Relay", "", "relay"), held.host))
        return replace(plan, next_change="soon")

    def predict_live_resource(self, resource, _number, _settings):
        sso = resource.spec.http.sso
        return in_pangolin(live(resource.host, sso=sso, owned=False, tunnel=TUNNEL))

    def list_permissions(self, _settings):
        return iter(())

    def declare(self, plan, _snapshot, _settings):
        hosts = [Declaration(it.host, {"login": bool(it.spec.http.sso)}) for it in plan.resources]
        return Declarations(TYPE, "", Provider("relay", "relay", {}), "1m", hosts)


@pytest.fixture(autouse=True)
def relay(monkeypatch):
    target = Relay()
    monkeypatch.setitem(sys.modules, "relay.target", SimpleNamespace(TARGET=target))
    monkeypatch.setitem(registry.ENTRIES, "relay", registry.TargetEntry("relay.target", TYPE))
    monkeypatch.setitem(CAPABILITIES, "relay", Capabilities(hosts=True, direct=True))
    return target


def gathered(*ingresses, acknowledge=""):
    settings = settled(targets=("relay",), acknowledge=acknowledge)
    raw = readers.read_targets(RawSnapshot(), settings, {})
    snapshot = cluster(ingresses, [], [entry(HOST, sso=True, tunnel="prod/relay")])
    read = readers.Reading(replace(snapshot, schema=raw.schema, unread=raw.unread))
    return gather_context(stack_config.build("prod", settings), read, FullDecisionLog)


def logins(context):
    target = registry.load_host_target(context.settings)
    declared = target.declare(context.plan, context.snapshot, context.settings)
    return {it.name: it.inputs["login"] for it in declared.resources}


def report(context):
    return render_review(Comparison("prod", context).review)


def test_it_has_the_hosts_and_the_resources_of_its_package(relay):
    assert registry.load_host_target(settled(targets=("relay", "pihole"))) is relay
    assert registry.find_target_name(TYPE) == "relay"


def test_a_host_that_it_has_as_planned_is_no_change():
    context = gathered(ingress(HOST, sso="true"))

    assert logins(context) == {HOST: True}
    assert not context.changes
    assert says(report(context), "No changes")


def test_a_new_host_is_planned_and_reported():
    context = gathered(ingress(HOST, sso="true"), ingress(NEW, name="new"))

    assert logins(context) == {HOST: True, NEW: False}
    assert [it.host for it in context.changes.created] == [NEW]
    assert says(report(context), NEW)


def test_its_rules_decide_the_tunnel_and_what_obstructs_a_host():
    context = gathered(ingress(HOST, RESERVED, UNCOVERED, sso="true"))

    assert [(it.host, it.spec.tunnel) for it in context.plan.resources] == [(HOST, TUNNEL)]
    for words in ("relay is cold", "  reserved\n", "no example.net"):
        assert words in report(context).lower()


def test_a_dropped_login_is_held_until_its_digest_acknowledges_it():
    context = gathered(ingress(HOST))
    (held,) = context.changes.held

    assert (held.host, held.verdict) == (HOST, Verdict.WEAKENED)
    assert logins(context) == {HOST: True}
    assert f"pic up --stack prod --acknowledge {held.digest}" in report(context)

    acknowledged = gathered(ingress(HOST), acknowledge=held.digest)

    assert not acknowledged.changes.held
    assert logins(acknowledged) == {HOST: False}
    assert [it.host for it in acknowledged.changes.weakened] == [HOST]


def test_it_finishes_the_plan_that_the_guard_has_judged():
    plan = gathered(ingress(HOST)).plan

    assert [it.message for it in plan.notices if it.reason is Reason.TARGET_CANNOT] == [HOST]
    assert plan.next_change == "soon"


@pytest.mark.parametrize("ingresses", [[], [ingress(HOST, NEW)]], ids=["deleted", "opened"])
def test_unread_it_gets_no_change_and_the_register_keeps_its_login(relay, ingresses):
    relay.answers = False
    context = gathered(*ingresses)

    assert list(context.unread_targets) == ["relay"]
    assert (logins(context), context.changes.held) == ({}, ())
    assert context.plan.register.hosts == context.memory.stored.hosts
    assert says(report(context).splitlines()[:3], "relay", "the relay is down")
