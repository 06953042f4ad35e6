"""Tests what a plan adopts and which labels it sets."""

from pic.model.backends import Backend
from pic.model.ingress import Ingress, IngressPath, Owner, PathType, Rule, ServiceBackend
from pic.model.names import make_label_value, make_labels, make_object_name
from pic.model.plan import Plan
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig, Spec, TunnelRef
from pic.planning.ownership.owner_kinds import Ownership
from pic.settings.parse import Settings, TargetName
from pic.snapshot.operator_object import OperatorObject
from pic.targets.registry import build_plan

HOST = "app.example.com"
WEB = Ingress(
    "prod",
    "web",
    "uid-1",
    class_name="pangolin",
    rules=(Rule(HOST, (IngressPath("/", PathType.PREFIX, ServiceBackend("web", 80)),)),),
)
NAME = make_object_name("prod", "web", HOST)


def resource(name: str, stack: str, *, adopts: bool) -> Resource:
    return Resource(
        HOST,
        "prod",
        name,
        owners=(Owner("prod", "web", "uid-1"),),
        labels=make_labels(stack, "prod", "web", "uid-1"),
        spec=Spec(
            enabled=True,
            name=HOST,
            protocol="http",
            tunnel=TunnelRef("default"),
            http=HttpConfig("example.com", "app", sso=False, block_access=False),
            targets=(Backend("web.prod.svc.cluster.local", 80, "http"),),
        ),
        adopts=adopts,
    )


def live(name: str, host: str = HOST) -> LiveResource:
    return OperatorObject(
        "prod", name, "u", host=host, labels=make_labels("pic.prod", "prod", "web", "uid-1")
    )


def planned(*objects: LiveResource, stack: str = "pic.prod") -> Plan:
    snapshot = Snapshot(ingresses=(WEB,), live=objects)
    return build_plan(snapshot, Settings(), stack, Ownership(make_label_value(stack)))


def test_an_empty_snapshot_gives_an_empty_plan() -> None:
    both = Settings(targets=(TargetName.PANGOLIN, TargetName.PIHOLE))

    assert build_plan(Snapshot(), both, "pic.prod", Ownership("pic.prod")) == Plan()


def test_a_new_host_adopts_nothing() -> None:
    assert planned() == Plan(resources=(resource(NAME, "pic.prod", adopts=False),))


def test_a_live_object_of_ours_is_adopted_under_its_name() -> None:
    assert planned(live("old")) == Plan(resources=(resource("old", "pic.prod", adopts=True),))


def test_a_live_object_of_ours_with_the_planned_name_is_adopted_whatever_its_host() -> None:
    assert planned(live(NAME, "edited.example.com")) == Plan(
        resources=(resource(NAME, "pic.prod", adopts=True),)
    )


def test_a_long_stack_name_is_a_legal_label() -> None:
    stack = f"pic.{'s' * 80}"

    assert planned(stack=stack) == Plan(
        resources=(resource(NAME, make_label_value(stack), adopts=False),)
    )
