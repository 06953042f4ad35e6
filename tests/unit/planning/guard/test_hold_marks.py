"""What a limit has held stays held until it is approved or undone, or the limit is raised."""

from dataclasses import replace

import pytest

from pic.planning.dns.requests import REGISTER
from tests.support.tenants import PIHOLE, cluster, deployed, ingress, plan, settled
from tests.support.wording import says

HOSTS = [f"h{at}.example.com" for at in range(6)]
NEXT_YEAR = "2027-01-02T00:00:00Z"
OTHER = ingress("other.example.com", name="other")
BEFORE = ingress(*HOSTS, sso="true")
# The settings, the change that exceeds their limit of five, and the setting of that limit.
CASES = {
    "removed": ({}, replace(BEFORE, class_name="typo"), "max_removals"),
    "weakened": ({"max_weakened": 5}, ingress(*HOSTS), "max_weakened"),
    "moved": ({"max_moves": 5}, ingress(*HOSTS, namespace="team", sso="true"), "max_moves"),
    "retargeted": (
        {"max_retargeted": 5},
        ingress(*HOSTS, sso="true", tunnel_name="edge"),
        "max_retargeted",
    ),
}
each_limit = pytest.mark.parametrize(("fields", "changed", "limit"), CASES.values(), ids=CASES)


class Stack:
    def __init__(self, **fields):
        self.fields, self.world = fields, cluster(records=[] if "targets" in fields else None)

    def up(self, *ingresses, **fields):
        """Deploy, and return the digests of what is held, by host."""
        world = replace(self.world, ingresses=(*ingresses, OTHER))
        self.plan = plan(world, settled(**self.fields | fields))
        self.world = deployed(world, self.plan)
        return {it.host: it.digest for it in self.plan.held}


def with_five_held(fields, changed):
    stack = Stack(**fields)
    stack.up(BEFORE)
    held = stack.up(changed)
    stack.up(changed, acknowledge=held.pop(HOSTS[0]))
    return stack, held


@each_limit
def test_the_others_wait_after_one_approval_until_the_limit_rises(fields, changed, limit):
    stack, held = with_five_held(fields, changed)
    register = stack.plan.register

    assert (len(held), stack.up(changed), stack.plan.register) == (5, held, register)
    assert stack.up(changed, **{limit: 6}) == {}


@each_limit
def test_a_lower_limit_releases_nothing(fields, changed, limit):
    stack, held = with_five_held(fields, changed)
    stack.up(changed, acknowledge=",".join(held.pop(it) for it in HOSTS[1:-1]))

    assert (len(held), stack.up(changed, **{limit: 4}).keys()) == (1, held.keys())
    assert stack.up(changed, **{limit: 6}) == {}


@each_limit
def test_a_change_that_stays_held_says_that_waiting_will_not_release_it(fields, changed, limit):
    stack, held = with_five_held(fields, changed)
    stack.up(changed)
    [reason] = {it.reason for it in stack.plan.held}

    assert says(reason, "exceeded the limit", "waiting will not release it")
    stack.world = replace(stack.world, now=NEXT_YEAR)
    # Only a name that its owner has given up becomes free.
    assert stack.up(changed) == ({} if "pic:moveAfter" in reason else held)
    assert ("pic:moveAfter" in reason) == (limit == "max_moves")


def sources(count, prefix="h", annotations=None):
    made = [ingress(f"{prefix}{at}.example.com", name=f"{prefix}{at}") for at in range(count)]
    return [replace(it, annotations=annotations or {}) for it in made]


def given_up(*ingresses):
    # Kubernetes itself would delete the object of a deleted Ingress.
    return [replace(it, class_name="nginx", annotations={}) for it in ingresses]


@pytest.mark.parametrize(
    ("fields", "name"),
    [({}, HOSTS[0]), ({"targets": PIHOLE, "pihole_target_ip": "192.0.2.1"}, f"{HOSTS[0]}/A")],
    ids=["host", "record"],
)
def test_one_of_13_removals_stays_held_after_the_others_are_restored(fields, name):
    stack = Stack(**fields)
    last, *restored, staying = sources(14, annotations={REGISTER: "true"})
    stack.up(last, *restored, staying)
    at_first = stack.up(*given_up(last, *restored), staying)
    stack.world = replace(stack.world, now=NEXT_YEAR)
    in_the_end = (*given_up(last), *restored, staying)

    assert (len(at_first), stack.up(*in_the_end)) == (13, {name: at_first[name]})
    [held] = stack.plan.held
    assert says(held.reason, "exceeded the limit", "waiting will not release it")
    assert stack.up(*in_the_end, acknowledge=at_first[name]) == {}


def test_only_the_removals_that_wait_for_the_window_pass_in_time():
    stack = Stack()
    (last, *restored), others = sources(6), sources(5, "n")
    stack.up(last, *restored, *others)
    stack.up(*given_up(last, *restored), *others)
    stack.up(*restored, *given_up(last, *others[:3]), *others[3:])
    in_the_end = (*restored, *given_up(last, *others))

    # With the three recent removals, the two new ones and the marked one exceed the limit of five.
    stack.up(*in_the_end)

    stays = {it.host: "waiting will not release it" in it.reason for it in stack.plan.held}
    assert stays == {HOSTS[0]: True, "n3.example.com": False, "n4.example.com": False}
    stack.world = replace(stack.world, now=NEXT_YEAR)
    assert stack.up(*in_the_end).keys() == {HOSTS[0]}


@pytest.mark.parametrize("case", ["removed", "retargeted"])
def test_new_hosts_release_nothing(case):
    fields, changed, _ = CASES[case]
    stack, held = with_five_held(fields, changed)
    new = ingress(*(f"n{at}.example.com" for at in range(40)), name="new", sso="true")

    assert stack.up(changed, new) == stack.up(changed, new) == held


@pytest.mark.parametrize("case", ["weakened", "retargeted"])
def test_a_passing_error_releases_nothing(case):
    fields, changed, _ = CASES[case]
    stack, held = with_five_held(fields, changed)

    stack.up(ingress(*HOSTS, backend_scheme="ftp"))

    assert stack.up(changed).keys() == held.keys()


def test_a_change_that_was_undone_counts_anew():
    stack, _ = with_five_held({"max_weakened": 5}, ingress(*HOSTS))

    stack.up(BEFORE)

    assert stack.up(ingress(*HOSTS[:5], sso="true"), ingress(HOSTS[5], name="open")) == {}


def test_the_other_records_wait_after_one_approval():
    asking = replace(BEFORE, annotations={REGISTER: "true"})
    stack = Stack(targets=PIHOLE, max_retargeted=5, pihole_target_ip="192.0.2.2")
    stack.up(asking, pihole_target_ip="192.0.2.1")
    held = stack.up(asking)

    stack.up(asking, acknowledge=held.pop(f"{HOSTS[0]}/A"))

    assert (len(held), stack.up(asking)) == (5, held)


@pytest.mark.parametrize("owned", [None, frozenset(), frozenset({"httpConfig.subdomain"})])
def test_a_held_removal_does_not_declare_a_host_that_a_tenant_has_written_into_it(owned):
    stack = Stack()
    stack.up(BEFORE)
    first, *others = stack.world.live
    http = replace(first.spec.http, subdomain="other")
    edited = replace(first, host="other.example.com", spec=replace(first.spec, http=http))
    stack.world = replace(stack.world, live=(replace(edited, owned=owned), *others))

    assert HOSTS[0] in stack.up(*given_up(BEFORE))

    declared = {it.host: it.spec.http.subdomain for it in stack.plan.resources}
    assert (declared[HOSTS[0]], declared["other.example.com"]) == (None, "other")
