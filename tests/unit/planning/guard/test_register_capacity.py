"""No bucket of the register passes the size of a ConfigMap, and none forgets anything for it."""

import base64
import hashlib
import itertools
import json
from dataclasses import replace

import pytest

from pic.core.errors import RefusedError
from pic.model import bucket_data, names
from pic.model.access_control.access import Access, AccessRule
from pic.model.ingress import Owner
from pic.model.plan import Plan
from pic.model.register import choose_bucket
from pic.model.resources import Record, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig, Spec
from pic.planning import plan as planning
from pic.planning.desired import Desired
from pic.planning.guard import register_capacity
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import Settings
from pic.snapshot import register as stored_form
from pic.snapshot.operator_object import OperatorObject
from pic.targets.base import register as declaring
from tests.support.api import ingress
from tests.support.memories import CLUSTER, NOW, OURS, STACK_ID, entry, register
from tests.support.publishing import publishing
from tests.support.wording import says

pytestmark = pytest.mark.slow

SETTINGS = Settings(stack_id=STACK_ID, register_namespace="pic")


def hosts(count, word="app"):
    """Return hosts of one bucket."""
    every = (f"{word}-{number}.example.com" for number in itertools.count())
    return list(itertools.islice((it for it in every if choose_bucket(it) == "0"), count))


def addresses(seed):
    noise = hashlib.shake_128(str(seed).encode()).digest(400)
    values = (".".join(map(str, noise[at : at + 4])) for at in range(0, 400, 4))
    return Access(rules=tuple(AccessRule("deny", "cidr", f"{it}/32") for it in values))


def noise(seed):
    """Return as many bytes of rules as an annotation takes, which no compression shortens."""
    # pic compares each pair of rules, so a few long ones are quicker than many short ones.
    sources = (hashlib.shake_128(f"{seed} {at}".encode()) for at in range(5))
    values = (base64.urlsafe_b64encode(it.digest(9000)).decode() for it in sources)
    return Access(rules=tuple(AccessRule("deny", "path", f"/{it}") for it in values))


def resource(host, namespace, access):
    name = names.make_object_name(namespace, "web", host)
    return Resource(
        host,
        namespace,
        name,
        owners=(Owner(namespace, "web", "uid"),),
        labels={},
        spec=Spec(access=access),
    )


class Asking:
    def __init__(self, resources, records):
        self._desired = Desired(resources=tuple(resources), records=tuple(records))

    def plan(self, *_):
        return self._desired

    def finish_plan(self, _request, _desired, plan, _notices):
        return plan


def planned(resources, before=None, records=()):
    live = tuple(
        OperatorObject(
            namespace=it.namespace,
            name=it.name,
            uid=it.host,
            host=it.host,
            labels={names.STACK_LABEL: OURS.stack},
            owners=it.owners,
            spec=it.spec,
        )
        for it in (before.resources if before else ())
    )
    stored = {OURS.stack: reread(before.register)} if before else {}
    snapshot = Snapshot(CLUSTER, registers=stored, now=NOW, live=live, records=())
    request = PlanRequest(snapshot, SETTINGS, OURS.stack, assemble_memory(snapshot, OURS, SETTINGS))
    return planning.build(request, [Asking(resources, records)])


def body(data):
    labels = {names.STACK_LABEL: OURS.stack, names.BUCKET_LABEL: "0"}
    return {"metadata": {"labels": labels}, "data": data}


def reread(written):
    data = stored_form.serialise_buckets(written)["0"]
    assert bucket_data.count_bytes(data) <= bucket_data.MOST_BYTES
    return stored_form.read([body(data)])[OURS.stack]


# A sixteenth of ten thousand hosts is 625; the fullest bucket has some more.
@pytest.mark.parametrize("count", [40, 700])
def test_a_bucket_of_many_hosts_with_a_hundred_rules_each_forgets_nothing(count) -> None:
    plan = planned([resource(it, "prod", addresses(it)) for it in hosts(count)])

    assert len(plan.resources) == count
    assert reread(plan.register) == plan.register


@pytest.fixture(scope="module")
def filled():
    wanted = [resource(it, "greedy", noise(it)) for it in hosts(20, "big")]
    wanted.append(resource(hosts(1)[0], "greedy", addresses(0)))
    return wanted, planned(wanted)


def test_a_tenant_who_fills_a_bucket_waits_and_others_do_not(filled) -> None:
    wanted, first = filled
    others = [resource(it, "shop", addresses(it)) for it in hosts(8, "shop")]

    second = planned([*wanted, *others], first)

    assert 10 < len(first.resources) < len(wanted)
    assert reread(second.register).hosts.keys() == {it.host for it in (*first.resources, *others)}
    assert planned([*wanted, *others], second).register == second.register


def test_a_live_host_that_would_grow_keeps_its_rules_and_gets_its_login(filled) -> None:
    wanted, first = filled
    small = wanted[-1]
    grown = replace(small, spec=Spec(access=noise(0), http=HttpConfig(sso=True)))

    after = planned([*(it for it in first.resources if it != small), grown], first)

    (held,) = (it for it in after.resources if it.kept)
    assert (held.host, held.spec.access, held.spec.http.sso) == (small.host, addresses(0), True)
    assert reread(after.register).hosts[small.host].access == addresses(0)


def test_records_that_do_not_fit_wait_and_those_that_do_have_room_to_go() -> None:
    owners = (Owner("greedy", "n" * 253, "uid"),)
    wanted = [Record(it, "192.0.2.1", owners) for it in hosts(2500, "a" * 55)]

    plan = planned([], records=wanted)

    assert 1000 < len(plan.records) == len(plan.register.records) < len(wanted)
    gone = [replace(it, gone=NOW, gone_by="acknowledged") for it in plan.register.records.values()]
    assert len(reread(register(records=gone)).records) == len(plan.records)


def test_a_small_bucket_stays_readable() -> None:
    (host,) = hosts(1)

    data = stored_form.serialise_buckets(register([entry(host, access=addresses(0))]))["0"]

    assert len(json.loads(data[host])["access"]["rules"]) == 100


@pytest.mark.parametrize("packed", ["", "AAAA", "eJyrBQAA", 3])
def test_damaged_lists_make_the_bucket_unreadable_and_not_empty(packed) -> None:
    data = {"_bucket": json.dumps({"packed": packed})}

    assert stored_form.read([body(data)])[OURS.stack].unreadable == ("0",)


def test_what_cannot_wait_is_refused_before_a_write() -> None:
    plan = Plan(register=register(entry(it, access=noise(it)) for it in hosts(20)))

    with pytest.raises(RefusedError) as caught:
        declaring.build_declarations(plan, Snapshot(CLUSTER), SETTINGS, "pic.prod")

    assert says(caught.value, "1 MiB", "pic/pic-prod-0")


def test_with_pangolin_what_waits_is_told_and_keeps_its_rules(tmp_path, monkeypatch) -> None:
    old, new = hosts(2)
    short = "- deny ip 192.0.2.1"
    long = "\n".join(f"- deny ip 192.0.2.{it}" for it in range(1, 100))
    monkeypatch.setattr(register_capacity, "SOFT_LIMIT", 1000)
    monkeypatch.setattr(register_capacity, "_HARD_LIMIT", 1000)
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("old", old, rules=short))
        first = publisher.deploy().plan
        publisher.ingresses(ingress("old", old, rules=long), ingress("new", new, rules=long))

        plan = publisher.deploy().plan

        assert publisher.read_context().plan.register == plan.register
    assert plan.register.hosts == first.register.hosts
    assert [(it.host, it.kept) for it in plan.resources] == [(old, True)]
    assert {it.host for it in plan.notices if it.reason == "RegisterFull"} == {old, new}
