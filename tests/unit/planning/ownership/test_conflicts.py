"""Tests whole plans of two stacks that share a cluster and the namespace of their registers."""

from dataclasses import replace
from datetime import timedelta

import pytest

from pic.model.access_control.access import Access
from pic.model.ingress import Deletion
from pic.model.notices import Reason, Verdict
from pic.model.register import Register, format_time, parse_time
from pic.model.resources import LiveRecord, Maker
from pic.model.snapshot import Snapshot
from pic.planning.dns.requests import REGISTER, TARGET_IP
from pic.planning.ownership.owner_kinds import Ownership
from pic.settings.parse import Settings, Tenants
from pic.snapshot.operator_object import OperatorObject
from pic.targets.registry import build_plan
from tests.support.memories import CLUSTER, NOW, entry, register
from tests.support.tenants import PIHOLE, ingress, places
from tests.support.wording import says

HOST = "web.example.com"
SHOP, WIKI = ingress(HOST, namespace="shop", sso="true"), ingress(HOST, namespace="wiki")
ORDERS = pytest.mark.parametrize("order", [("shop", "wiki"), ("wiki", "shop")])


class Stacks:
    """A cluster in which each stack is named after its namespace. A run takes a minute."""

    def __init__(self, **settings):
        self.settings, self.now = settings, NOW
        self.registers, self.objects, self.records = {}, {}, {}

    def plan(self, name, *ingresses, **more):
        fields = {"namespaces": (name,), "stack_id": name * 2, **self.settings, **more}
        settings, label = Settings(register_namespace="pic", **fields), f"pic.{name}"
        listed = settings.namespaces
        objects = (it for of_stack in self.objects.values() for it in of_stack)
        records = (
            LiveRecord(it.host, it.ip, ours=True)
            if stack == name
            else LiveRecord(it.host, it.ip, maker=Maker.OTHER_STACK)
            for stack, of_stack in self.records.items()
            for it in of_stack
        )
        snapshot = Snapshot(
            CLUSTER,
            ingresses=ingresses,
            live=tuple(it for it in objects if not listed or it.namespace in listed),
            records=tuple(records) if settings.pihole_url else None,
            registers=dict(self.registers),
            now=self.now,
        )
        return build_plan(snapshot, settings, label, Ownership(label, stack_id=settings.stack_id))

    def apply(self, name, plan):
        self.registers[f"pic.{name}"], self.records[name] = plan.register, plan.records
        self.objects[name] = [
            OperatorObject(
                it.namespace,
                it.name,
                "uid",
                host=it.host,
                labels=it.labels,
                owners=it.owners,
                spec=it.spec,
            )
            for it in plan.resources
        ]
        return plan

    def run(self, name, *ingresses, **more):
        self.wait(minutes=1)
        return self.apply(name, self.plan(name, *ingresses, **more))

    def wait(self, **time):
        self.now = format_time(parse_time(self.now) + timedelta(**time))

    def race(self, asked, first, second, seconds, **more):
        """Let both plan before either has written."""
        early = self.plan(first, asked[first], **more)
        self.wait(seconds=seconds)
        self.apply(second, self.plan(second, asked[second], **more))
        self.apply(first, early)


def said(plan, reason):
    return " ".join(it.message for it in plan.notices if it.reason is reason)


def given_up(source=SHOP, **settings):
    stacks = Stacks(**settings)
    stacks.run("shop", source)
    stacks.objects["shop"] = []
    stacks.run("shop")
    return stacks


def test_a_host_that_another_stack_gave_up_moves_by_an_acknowledgement_that_works_once():
    stacks = given_up()

    waiting = stacks.run("wiki", WIKI)

    [held] = waiting.held
    assert (places(waiting), held.verdict) == ({}, Verdict.MOVED)
    assert says(said(waiting, Reason.HELD), "pic.shop", "login")
    assert waiting.next_change == "2026-01-03T00:02:00Z"
    assert places(stacks.plan("shop", SHOP)) == {HOST: "shop"}
    assert places(stacks.run("wiki", WIKI, acknowledge=held.digest)) == {HOST: "wiki"}
    assert stacks.run("wiki", WIKI).notices == ()
    back = stacks.run("shop", SHOP)
    assert (places(back), "pic.wiki" in said(back, Reason.HOST_CONFLICT)) == ({}, True)

    stacks.objects["wiki"] = []
    stacks.run("wiki")
    [again] = stacks.run("shop", SHOP).held
    stacks.run("shop", SHOP, acknowledge=again.digest)
    stacks.objects["shop"] = []
    stacks.run("shop")
    assert places(stacks.run("wiki", WIKI, acknowledge=held.digest)) == {}


@pytest.mark.parametrize("namespaces", [("wiki",), ()], ids=["by namespaces", "all"])
def test_a_collected_host_is_a_conflict_until_its_stack_has_run(namespaces):
    stacks = Stacks()
    stacks.run("shop", SHOP)
    stacks.objects["shop"] = []

    plan = stacks.run("wiki", WIKI, namespaces=namespaces)

    assert (places(plan), plan.held) == ({}, ())
    assert says(said(plan, Reason.HOST_CONFLICT), "pic.shop", HOST)


def test_the_limits_are_those_of_one_stack():
    stacks = given_up()
    allowed = stacks.plan("wiki", WIKI, host_policy={"wiki": (HOST,)})

    assert [it.verdict for it in allowed.held] == [Verdict.WEAKENED]
    assert allowed.resources[0].spec.http.sso
    assert places(stacks.plan("wiki", WIKI, tenants=Tenants.ONE)) == {HOST: "wiki"}
    stacks.wait(hours=24)
    assert places(stacks.plan("wiki", WIKI)) == {HOST: "wiki"}


@pytest.mark.parametrize("has_run", [True, False])
@pytest.mark.parametrize("namespaces", [("shop",), ()], ids=["namespace", "component"])
def test_a_namespace_takes_its_host_and_its_login_to_another_stack(has_run, namespaces):
    stacks, opened = Stacks(namespaces=namespaces), ingress(HOST, namespace="shop")
    stacks.run("shop", SHOP)
    stacks.objects["shop"] = []
    if has_run:
        stacks.run("shop")
    same = stacks.plan("wiki", SHOP)
    assert (places(same), same.held) == ({HOST: "shop"}, ())

    first, second = stacks.run("wiki", opened), stacks.run("wiki", opened)

    [held] = first.held
    assert (held.verdict, first.resources[0].spec.http.sso) == (Verdict.WEAKENED, True)
    assert second.held[0].digest == held.digest
    assert not stacks.run("wiki", opened, acknowledge=held.digest).resources[0].spec.http.sso
    stacks.run("shop")
    assert stacks.run("wiki", opened).notices == ()


def test_the_namespace_of_another_stack_s_entry_precedes_an_older_claim():
    older = replace(WIKI, created="2020-01-01T00:00:00Z")

    plan = given_up().plan("wiki", older, SHOP, namespaces=("shop", "wiki"))

    assert places(plan) == {HOST: "shop"}


def test_a_private_host_does_not_become_public_in_another_stack():
    stacks = Stacks()
    private = entry(HOST, "wiki", gone=NOW, access=Access(private=True))
    stacks.registers["pic.shop"] = register([private])

    plan = stacks.run("wiki", WIKI)

    assert (places(plan), [it.verdict for it in plan.held]) == ({}, [Verdict.WEAKENED])
    stacks.wait(hours=48)
    assert places(stacks.run("wiki", WIKI)) == {}


@pytest.mark.parametrize("gone", ["", NOW])
def test_a_register_of_another_cluster_blocks_nothing(gone):
    stacks = Stacks()
    stacks.registers["pic.shop"] = register([entry(HOST, "shop", gone=gone)], cluster_id="other")

    assert places(stacks.plan("wiki", WIKI)) == {HOST: "wiki"}


@ORDERS
@pytest.mark.parametrize("namespaces", [{}, {"namespaces": ()}], ids=["by namespaces", "all"])
@pytest.mark.parametrize(
    ("first", "seconds", "winner"), [("shop", 5, "shop"), ("wiki", 5, "wiki"), ("wiki", 0, "shop")]
)
def test_two_stacks_that_created_one_host_settle(order, namespaces, first, seconds, winner):
    stacks = Stacks(max_removals=0, max_removal_ratio=0, **namespaces)
    asked = {"shop": SHOP, "wiki": WIKI}
    [loser], [second] = asked.keys() - {winner}, asked.keys() - {first}
    stacks.race(asked, first, second, seconds)
    at_once = {name: places(stacks.plan(name, asked[name])) for name in order}

    plans = {name: stacks.run(name, asked[name]) for name in order}

    assert at_once == {it: places(plans[it]) for it in order} == {winner: {HOST: winner}, loser: {}}
    assert (plans[loser].held, plans[loser].no_host_survives) == ((), False)
    # Only where wiki wins does the host lose a login, which both notices then say.
    assert says(said(plans[winner], Reason.CREATED_TWICE), f"pic.{loser}")
    assert says(said(plans[loser], Reason.HOST_CONFLICT), f"pic.{winner}")
    stacks.wait(hours=25)
    assert {it: places(stacks.run(it, asked[it])) for it in order} == at_once
    assert stacks.plan(winner, asked[winner]).notices == ()


def test_the_loser_of_a_race_does_not_get_the_host_when_the_winner_loses_its_ingress():
    stacks = Stacks()
    stacks.race({"shop": SHOP, "wiki": WIKI}, "shop", "wiki", 5)
    stacks.run("wiki", WIKI)
    stacks.objects["shop"] = []

    assert places(stacks.run("wiki", WIKI)) == {}
    stacks.run("shop")
    assert places(stacks.run("wiki", WIKI)) == {}
    assert places(stacks.run("shop", SHOP)) == {HOST: "shop"}


@pytest.mark.parametrize("going", [None, Deletion(NOW)], ids=["failed", "under way"])
def test_the_loser_of_a_race_does_not_declare_again_what_it_is_deleting(going):
    stacks = Stacks(tenants=Tenants.ONE)
    stacks.race({"shop": SHOP, "wiki": WIKI}, "shop", "wiki", 5)
    [live] = stacks.objects["wiki"]
    stacks.run("wiki", WIKI)
    stacks.objects["wiki"] = [replace(live, going=going)]

    assert places(stacks.plan("wiki", WIKI)) == {}


def test_a_damaged_entry_displaces_no_live_host():
    stacks = Stacks()
    stacks.run("wiki", WIKI)
    stacks.registers["pic.shop"] = register([entry(HOST, "", since="")])

    assert places(stacks.plan("wiki", WIKI)) == {HOST: "wiki"}


class OnlyLookedUp(dict):
    def __iter__(self):
        raise AssertionError

    items = values = keys = __len__ = __iter__


DNS = {"targets": PIHOLE, "pihole_url": "https://dns.lan", "pihole_target_ip": "192.0.2.9"}
NAMES = {
    name: replace(it, annotations={REGISTER: "true", TARGET_IP: f"192.0.2.{number}"})
    for number, (name, it) in enumerate({"shop": SHOP, "wiki": WIKI}.items(), 1)
}


@pytest.mark.parametrize("settings", [{}, DNS], ids=["hosts", "records"])
def test_no_plan_iterates_over_the_entries_of_another_stack(settings):
    stacks = Stacks(**settings)
    theirs: Register = stacks.run("shop", NAMES["shop"]).register
    lazy = replace(theirs, hosts=OnlyLookedUp(theirs.hosts), records=OnlyLookedUp(theirs.records))
    stacks.registers["pic.shop"] = lazy

    plan = stacks.plan("wiki", NAMES["wiki"])

    assert (plan.resources, plan.records) == ((), ())
    assert "pic.shop" in said(plan, Reason.HOST_CONFLICT) + said(plan, Reason.RECORD_CONFLICT)


def test_a_record_is_reserved_across_the_stacks_of_one_pihole():
    stacks = Stacks(**DNS)
    stacks.run("shop", NAMES["shop"])
    stacks.records["shop"] = ()
    assert "pic.shop" in said(stacks.run("wiki", NAMES["wiki"]), Reason.HOST_CONFLICT)
    stacks.run("shop")

    waiting = stacks.run("wiki", NAMES["wiki"])

    [held] = waiting.held
    assert (waiting.records, "pic.shop" in said(waiting, Reason.HELD)) == ((), True)
    assert stacks.plan("wiki", NAMES["wiki"], pihole_url="https://other.lan").records
    assert stacks.plan("wiki", NAMES["shop"], namespaces=("shop",)).records
    assert stacks.run("wiki", NAMES["wiki"], acknowledge=held.digest).records
    assert stacks.run("shop", NAMES["shop"]).records == ()


@ORDERS
def test_two_stacks_that_created_one_record_settle(order):
    stacks = Stacks(max_removals=0, max_removal_ratio=0, **DNS)
    stacks.race(NAMES, "wiki", "shop", 5)

    plans = {name: stacks.run(name, NAMES[name]) for name in order}

    lost = plans["shop"]
    assert (lost.records, lost.held, lost.no_record_survives) == ((), (), False)
    assert [it.ip for it in plans["wiki"].records] == ["192.0.2.2"]
    assert says(said(lost, Reason.HOST_CONFLICT), "pic.wiki")
    assert says(said(plans["wiki"], Reason.CREATED_TWICE), "pic.shop")
    assert stacks.run("shop", NAMES["shop"]).records == ()


def test_the_loser_of_a_race_does_not_declare_again_a_record_that_it_failed_to_delete():
    stacks = Stacks(**DNS)
    stacks.race(NAMES, "wiki", "shop", 5)
    live = stacks.records["shop"]
    stacks.run("shop", NAMES["shop"])
    stacks.records["shop"] = live

    again = stacks.run("shop", NAMES["shop"])

    assert (again.records, again.held, again.no_record_survives) == ((), (), False)


def test_a_record_stays_reserved_for_a_winner_that_removes_it_as_the_loser_does():
    stacks = Stacks(**DNS)
    stacks.race(NAMES, "wiki", "shop", 5)
    stacks.run("shop", NAMES["shop"])
    stacks.records["wiki"] = ()
    stacks.apply("wiki", stacks.plan("wiki"))

    waiting = stacks.run("shop", NAMES["shop"])

    assert (waiting.records, [it.verdict for it in waiting.held]) == ((), [Verdict.MOVED])
