"""Plans an example of each feature for each target, and says what becomes of it.

The table of docs/capabilities.md is made of this, so it says what the planner does.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime

from pic.model.ingress import (
    Ingress,
    IngressPath,
    PathType,
    Rule,
    Service,
    ServiceBackend,
    ServicePort,
)
from pic.model.notices import Level, Reason
from pic.model.operators import BOVF, OPERATORS, Schema
from pic.model.plan import Snapshot
from pic.planning.ownership.memory import Ownership
from pic.planning.sources import annotations
from pic.settings.parse import Settings, TargetName
from pic.snapshot import pangolin
from pic.targets.registry import build_plan

HOST = "app.example.com"
YES = "yes"
# A value for each annotation of access as code.
EXAMPLES: Mapping[str, str] = {
    "sso-roles": "Developers",
    "sso-users": "ann@example.com",
    "whitelist-emails": "*@example.com",
    "rules": "- deny country AQ",
    "host-header": "inner.example.com",
    "tls-server-name": "inner.example.com",
    "sticky-session": "true",
    "health-check-path": "/up",
    "health-check-interval": "30",
    "health-check-port": "8080",
    "rewrite-path": "/app",
    "rewrite-type": "stripPrefix",
}


@dataclass(frozen=True)
class Feature:
    """Something that an Ingress can ask for.

    Attributes:
        hosts: The hosts of the rules.
        paths: The paths of each rule, each with a Service of its own.
        options: The annotations, without the prefix.
        protocol: `appProtocol` of the ports.
    """

    name: str
    hosts: tuple[str, ...] = (HOST,)
    paths: tuple[str, ...] = ("/",)
    options: Mapping[str, str] = field(default_factory=dict)
    protocol: str = ""


FEATURES = (
    Feature("a host with one backend"),
    Feature("a host that is its own base domain", hosts=("example.com",)),
    Feature("more than 20 hosts", hosts=tuple(f"app{number}.example.com" for number in range(21))),
    Feature("several paths, each with its backend", paths=("/", "/api")),
    Feature("HTTP/2 without TLS, such as gRPC", protocol="kubernetes.io/h2c"),
    *(Feature(f"`{name}`", options={name: "true"}) for name in ("sso", "block-access")),
    *(Feature(f"`{name}`", options={name: EXAMPLES[name]}) for name in annotations.ACCESS_AS_CODE),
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
    Column("`pangolin-api`", TargetName.PANGOLIN_API, pangolin.SCHEMA_API),
)


def outcome(feature: Feature, column: Column) -> str:
    """Return what becomes of a feature: `yes`, or the reason why it is refused or pic warns."""
    settings = Settings(
        targets=(column.target,), domains=("example.com",), register_namespace="pic"
    )
    names = [f"web{number}" for number in range(len(feature.paths))]
    port = ServicePort("", 80, app_protocol=feature.protocol)
    snapshot = Snapshot(
        ingresses=(_ingress(feature, names),),
        services=tuple(Service("shop", name, ports=(port,)) for name in names),
        schema=column.schema,
        now=datetime(2026, 1, 1, tzinfo=UTC).isoformat(),
    )
    plan = build_plan(snapshot, settings, "pic.docs", Ownership(""))
    reasons = {it.reason for it in plan.notices if it.level is Level.WARNING}
    said = ", ".join(f"`{reason}`" for reason in sorted(reasons - {Reason.BLOCK_ACCESS}))
    if not plan.resources:
        return f"refused ({said})"
    return f"warned ({said})" if said else YES


def _ingress(feature: Feature, services: list[str]) -> Ingress:
    paths = tuple(
        IngressPath(path, PathType.PREFIX, ServiceBackend(service, 80))
        for path, service in zip(feature.paths, services, strict=True)
    )
    options = {f"{annotations.PREFIX}{name}": value for name, value in feature.options.items()}
    return Ingress(
        "shop",
        "web",
        "uid-web",
        class_name="pangolin",
        annotations=options,
        rules=tuple(Rule(host, paths) for host in feature.hosts),
    )
