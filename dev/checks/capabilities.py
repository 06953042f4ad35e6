"""Plans an example of each feature for each target, and says what becomes of it.

A test keeps the results as its expected text, so a review shows each change of them.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime

from dev.gateway_api.objects import Object, filtered, gateway, route
from pic.core.json_values import Raw
from pic.model.host_kinds import SCHEMA_API
from pic.model.names import HTTP_ROUTE, INGRESS, SERVICE
from pic.model.notices import Level, Reason
from pic.model.operators import BOVF, OPERATORS, Schema
from pic.model.pass_through import OPTIONS
from pic.model.plan import Plan
from pic.model.ports import TCP, UDP
from pic.model.published import BaseDomain, PublicBackend, PublicResource, Published, Site
from pic.model.resource_id import ResourceId
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.sources import annotations
from pic.run import plan_steps
from pic.run.stack_config import StackConfig
from pic.settings.parse import TargetName, parse
from pic.snapshot import assemble, pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.targets.registry import build_plan

STACK, STACK_ID = "pic.docs", "0123456789ab"
HOST = "app.example.com"
YES = "yes"
# A value for each annotation of access as code.
EXAMPLES: Mapping[str, str] = {
    "sso-roles": "Developers",
    "sso-users": "ann@example.com",
    "whitelist-emails": "*@example.com",
    "rules": "- deny country AQ",
    "password-secret-ref": "door",
    "pincode-secret-ref": "door",
    "basic-auth-secret-ref": "door",
    "visibility": "private",
    **{option.annotation: option.type.example for option in OPTIONS},
    "health-check-path": "/up",
    "health-check-interval": "30",
    "health-check-port": "80",
    "health-check-mode": "tcp",
    "health-check-status": "204",
    "rewrite-path": "/app",
    "rewrite-type": "stripPrefix",
}
_TITLES = {
    "password-secret-ref": "password",
    "pincode-secret-ref": "PIN",
    "basic-auth-secret-ref": "basic authentication",
    "visibility": "private",
}
# These only confirm what was asked for.
_AS_ASKED = {Reason.BLOCK_ACCESS, Reason.RESOURCE_TAKEN_OVER}
_SITES = (Site(1, "default", "default"),)
# It has a password, so its new backend needs no approval.
_BY_HAND = PublicResource(
    ResourceId(7),
    "by-hand",
    "by hand",
    host=HOST,
    sso=False,
    targets=(PublicBackend("10.0.0.1", 80, 1),),
    credentials=frozenset({"password"}),
)


@dataclass(frozen=True)
class Feature:
    """Something that an Ingress can ask for.

    Attributes:
        hosts: The hosts of the rules.
        paths: The paths of each rule, each with a Service of its own.
        options: The annotations, without the prefix.
        protocol: `appProtocol` of the ports.
        kind: What asks for it.
        taken: Whether someone has made the host in Pangolin, and `pic:takeOver` names it.
    """

    name: str
    hosts: tuple[str, ...] = (HOST,)
    paths: tuple[str, ...] = ("/",)
    options: Mapping[str, str] = field(default_factory=dict)
    protocol: str = ""
    kind: str = INGRESS
    taken: bool = False


def title(annotation: str) -> str:
    """Return the name of the row of an annotation."""
    return f"{_TITLES[annotation]} (`{annotation}`)" if annotation in _TITLES else f"`{annotation}`"


def _annotated(name: str) -> Feature:
    # A private host is for someone.
    members = {"sso-roles": EXAMPLES["sso-roles"]} if name == "visibility" else {}
    return Feature(title(name), options={name: EXAMPLES[name], **members})


FEATURES = (
    Feature("a host with one backend"),
    Feature("a host that is its own base domain", hosts=("example.com",)),
    Feature("more than 20 hosts", hosts=tuple(f"app{number}.example.com" for number in range(21))),
    Feature("several paths, each with its backend", paths=("/", "/api")),
    Feature("HTTP/2 without TLS, such as gRPC", protocol="kubernetes.io/h2c"),
    *(Feature(f"`{name}`", options={name: "true"}) for name in ("sso", "block-access")),
    *map(_annotated, annotations.ACCESS_AS_CODE),
    *(
        Feature(f"{it} (`{it}-ports`)", options={f"{it}-ports": "15432:80"}, kind=SERVICE)
        for it in (TCP, UDP)
    ),
    Feature("several sites (`tunnel-name`)", options={"tunnel-name": "default, other"}),
    Feature("take-over of a resource made by hand (`pic:takeOver`)", taken=True),
    Feature("removal of a request header, in an HTTPRoute", kind=HTTP_ROUTE),
)


@dataclass(frozen=True)
class Column:
    """A target, with the operator that carries it out if it needs one."""

    title: str
    target: TargetName
    schema: Schema


COLUMNS = (
    *(
        Column(
            f"`pangolin` with {operator.name}",
            TargetName.PANGOLIN,
            pangolin.SCHEMA_TARGET if operator is BOVF else pangolin.SCHEMA_TARGETS,
        )
        for operator in OPERATORS
    ),
    Column("`pangolin-api`", TargetName.PANGOLIN_API, SCHEMA_API),
)


def outcome(feature: Feature, column: Column) -> str:
    """Return what becomes of a feature: `yes`, or the reason why it is refused or pic warns."""
    plan = _plan(feature, column)
    reasons = {it.reason for it in plan.notices if it.level is Level.WARNING}
    said = ", ".join(f"`{it}`" for it in sorted(reasons - _AS_ASKED))
    if not plan.resources:
        return f"refused ({said})"
    return f"warned ({said})" if said else YES


def _plan(feature: Feature, column: Column) -> Plan:
    """Plan the example of a feature, with the settings that it needs."""
    values = {
        "targets": column.target.value,
        "domains": "example.com",
        "registerNamespace": "pic",
        "readSecrets": True,
        "stackId": STACK_ID,
        "portPolicy": {"shop": ["tcp:15432", "udp:15432"]},
        **({"takeOver": HOST} if feature.taken else {}),
        **({"sources": "httproute", "gateways": "*/*"} if feature.kind == HTTP_ROUTE else {}),
    }
    settings, _ = parse(values, {})
    objects: dict[str, list[Raw]] = {}
    for body in _objects(feature):
        objects.setdefault(body["kind"], []).append(body)
    snapshot = assemble.build_snapshot(RawSnapshot(objects, schema=column.schema))
    snapshot = replace(snapshot, now=datetime(2026, 1, 1, tzinfo=UTC).isoformat())
    ownership = Ownership("")
    if feature.taken and settings.capabilities.direct:
        ownership = Ownership(STACK, stack_id=STACK_ID)
        published = Published(
            sites=_SITES, domains=(BaseDomain("1", "example.com"),), resources=(_BY_HAND,)
        )
        snapshot = plan_steps.with_ownership(
            StackConfig(settings, STACK, ownership, ()),
            replace(snapshot, published=published, registers={}),
        )
    return build_plan(snapshot, settings, STACK, ownership)


def _objects(feature: Feature) -> Iterator[Object]:
    if feature.kind == HTTP_ROUTE:
        yield from (gateway(), route(filtered("RequestHeaderModifier", remove=["X-Team"])))
        return
    options = {f"{annotations.PREFIX}{name}": value for name, value in feature.options.items()}
    backends = {path: f"web{number}" for number, path in enumerate(feature.paths)}
    port = {"port": 80, **({"appProtocol": feature.protocol} if feature.protocol else {})}
    for name in backends.values():
        yield {
            "kind": SERVICE,
            "metadata": _metadata(name, options if feature.kind == SERVICE else {}),
            "spec": {"ports": [{**port, "protocol": it} for it in ("TCP", "UDP")]},
        }
    paths = [
        {
            "path": path,
            "pathType": "Prefix",
            "backend": {"service": {"name": name, "port": {"number": 80}}},
        }
        for path, name in backends.items()
    ]
    if feature.kind == INGRESS:
        rules = [{"host": host, "http": {"paths": paths}} for host in feature.hosts]
        spec = {"ingressClassName": "pangolin", "rules": rules}
        yield {"kind": INGRESS, "metadata": _metadata("web", options), "spec": spec}


def _metadata(name: str, options: Mapping[str, str]) -> Object:
    return {"namespace": "shop", "name": name, "uid": f"uid-{name}", "annotations": options}
