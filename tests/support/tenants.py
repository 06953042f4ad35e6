"""Builds small clusters in which namespaces compete for hosts, and plans them with a register."""

from collections.abc import Iterable
from dataclasses import fields, replace
from unittest.mock import ANY

from pic.model.backends import Backend
from pic.model.ingress import Ingress, IngressPath, Owner, PathType, Rule, ServiceBackend
from pic.model.names import make_labels, make_object_name
from pic.model.notices import Held, Verdict, format_approval_digests
from pic.model.plan import Plan
from pic.model.register import HostEntry, RecordEntry, Register
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveRecord, LiveResource
from pic.model.snapshot import Snapshot
from pic.model.spec import HttpConfig, Spec, TunnelRef
from pic.planning.decision_log import DecisionLog
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.sources.annotations import PREFIX
from pic.settings.parse import Settings, TargetName
from pic.snapshot.operator_object import OperatorObject
from pic.snapshot.register import read as read_registers
from pic.targets.pangolin_api.host import PangolinHost
from pic.targets.registry import build_plan
from tests.support.api import config_maps_of
from tests.support.memories import CLUSTER, NOW, OURS, STACK_ID, register

STACK = "pic.prod"
SINCE = "2025-01-01T00:00:00Z"
RECENTLY = "2026-01-01T12:00:00Z"
PIHOLE = (TargetName.PIHOLE,)
DEFAULT = TunnelRef("default")


def ingress(
    *hosts: str, namespace: str = "prod", name: str = "web", created: str = SINCE, **options: str
) -> Ingress:
    """Return an Ingress; `_` in the name of an annotation means `-`."""
    path = IngressPath("/", PathType.PREFIX, ServiceBackend("web", 80))
    return Ingress(
        namespace,
        name,
        f"uid-{namespace}-{name}",
        created=created,
        class_name="pangolin",
        annotations={f"{PREFIX}{key.replace('_', '-')}": value for key, value in options.items()},
        rules=tuple(Rule(host, (path,)) for host in hosts),
    )


def live(  # noqa: PLR0913 - one argument for each thing that tests vary
    host: str,
    namespace: str = "prod",
    ingress_name: str = "web",
    *,
    sso: bool = False,
    block: bool = False,
    owned: bool = True,
    stack_id: str = STACK_ID,
    tunnel: TunnelRef | None = DEFAULT,
) -> LiveResource:
    """Return the live object that pic has made for the host of an Ingress."""
    subdomain, _, domain = host.partition(".")
    uid = f"uid-{namespace}-{ingress_name}"
    return OperatorObject(
        namespace,
        make_object_name(namespace, ingress_name, host),
        f"uid-of-{host}",
        host=host,
        labels=make_labels(STACK, namespace, ingress_name, uid, stack_id),
        owners=(Owner(namespace, ingress_name, uid),) if owned else (),
        spec=Spec(
            enabled=True,
            name=host,
            protocol="http",
            tunnel=tunnel,
            http=HttpConfig(domain, subdomain, sso=sso, block_access=block),
            targets=(Backend(f"web.{namespace}.svc.cluster.local", 80, "http"),),
        ),
    )


def in_pangolin(host: LiveResource, number: int = 7, **changes) -> PangolinHost:
    """Return the same host as a resource in Pangolin itself."""
    common = {it.name: getattr(host, it.name) for it in fields(LiveResource)}
    return PangolinHost(**{**common, "pangolin_id": ResourceId(number), **changes})


def cluster(
    ingresses: Iterable[Ingress] = (),
    objects: Iterable[LiveResource] = (),
    remembered: Register | Iterable[HostEntry] | None = None,
    *,
    records: Iterable[LiveRecord] | None = None,
    now: str = NOW,
) -> Snapshot:
    """Return a cluster with a register; None for one whose register does not exist yet."""
    if not isinstance(remembered, Register | None):
        remembered = register(remembered)
    return Snapshot(
        CLUSTER,
        ingresses=tuple(ingresses),
        live=tuple(objects),
        records=None if records is None else tuple(records),
        registers={} if remembered is None else {STACK: remembered},
        now=now,
    )


def plan(
    snapshot: Snapshot,
    settings: Settings | None = None,
    ownership: Ownership = OURS,
    log: DecisionLog | None = None,
) -> Plan:
    """Plan a cluster with a stack that has an id and a register."""
    return build_plan(snapshot, settings or settled(), STACK, ownership, log)


def settled(**fields: object) -> Settings:
    """Return settings with which no notice is about the register."""
    return Settings(stack_id=STACK_ID, register_namespace="pic", **fields)  # type: ignore[arg-type]


def held(
    verdict: Verdict,
    entry: HostEntry | RecordEntry,
    change: tuple[str, str],
    reason: str,
    namespace: str | None = None,
) -> Held:
    """Return a held change of what an entry remembers, with any digest."""
    name = entry.host if isinstance(entry, HostEntry) else entry.record
    place = entry.namespace if namespace is None else namespace
    old, new = change
    return Held(name, verdict, place, old=old, new=new, reason=reason, digest=ANY)


def digest(snapshot: Snapshot, settings: Settings | None = None) -> str:
    """Return the digest that a review shows for all that is held."""
    return format_approval_digests(plan(snapshot, settings).held)


def deployed(snapshot: Snapshot, planned: Plan) -> Snapshot:
    """Return a cluster that has the objects, the records and the register of a plan."""
    objects = (
        OperatorObject(
            it.namespace,
            it.name,
            f"uid-of-{it.host}",
            host=it.host,
            labels=it.labels,
            owners=it.owners,
            spec=it.spec,
        )
        for it in planned.resources
    )
    records = tuple(LiveRecord(it.host, it.ip, ours=True) for it in planned.records)
    return replace(
        snapshot,
        live=tuple(objects),
        records=None if snapshot.records is None else records,
        registers=read_registers(config_maps_of(planned.register)),
    )


def places(plan: Plan) -> dict[str, str]:
    """Return the namespace of each planned host."""
    return {resource.host: resource.namespace for resource in plan.resources}
