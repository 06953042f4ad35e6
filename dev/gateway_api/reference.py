"""Plans a rule with each field of an HTTPRoute, and says what becomes of it."""

from collections.abc import Iterable, Iterator, Mapping

from dev.gateway_api.objects import WEB, Object, filtered, gateway, route, rule
from pic.model.host_kinds import SCHEMA_API
from pic.model.plan import Plan
from pic.planning.ownership.owner_kinds import Ownership
from pic.settings.parse import parse
from pic.snapshot import assemble, pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.targets.registry import build_plan

TARGETS = ("pangolin", "pangolin-api")
_OTHER, _TEAM = {"name": "other", "port": 80}, {"name": "X-Team", "value": "blue"}
_HEADERS = "RequestHeaderModifier"
FIELDS: Mapping[str, Object] = {
    "`PathPrefix`": rule("/api"),
    "`Exact`": rule("/api", "Exact"),
    "`RegularExpression`": rule("/v[0-9]+", "RegularExpression"),
    "a match on `headers`": rule(matches=[{"headers": [_TEAM]}]),
    "a match on `queryParams`": rule(matches=[{"queryParams": [_TEAM]}]),
    "a match on `method`": rule(matches=[{"method": "GET"}]),
    "equal weights": rule(backendRefs=[WEB, _OTHER]),
    "weight 0": rule(backendRefs=[WEB, {**_OTHER, "weight": 0}]),
    "unequal weights": rule(backendRefs=[WEB, {**_OTHER, "weight": 9}]),
    "no backend": rule(backendRefs=[]),
    "a backend that is no Service": rule(backendRefs=[{**WEB, "kind": "Bucket"}]),
    "another namespace, no ReferenceGrant": rule(backendRefs=[{**WEB, "namespace": "other"}]),
    "filters of a backend": rule(backendRefs=[{**WEB, "filters": [{"type": _HEADERS}]}]),
    "`URLRewrite` of the prefix": filtered(
        "URLRewrite", "/api", path={"type": "ReplacePrefixMatch", "replacePrefixMatch": "/"}
    ),
    "`URLRewrite` of the full path": filtered(
        "URLRewrite", "/api", path={"type": "ReplaceFullPath", "replaceFullPath": "/a"}
    ),
    "`URLRewrite` of the hostname, in all rules": filtered("URLRewrite", hostname="web.internal"),
    f"`{_HEADERS}`: `set` or `add`, in all rules": filtered(_HEADERS, set=[_TEAM]),
    f"`{_HEADERS}`: a credential": filtered(_HEADERS, set=[{**_TEAM, "name": "Authorization"}]),
    f"`{_HEADERS}`: `remove`, in all rules": filtered(_HEADERS, remove=["X-Team"]),
    "`ResponseHeaderModifier`, in all rules, from Pangolin 1.24": filtered(
        "ResponseHeaderModifier", set=[_TEAM], remove=["Server"]
    ),
    "`RequestRedirect` to HTTPS": filtered("RequestRedirect", scheme="https"),
    "another `RequestRedirect`": filtered("RequestRedirect", hostname="example.org"),
    **{
        f"`{kind}`": filtered(kind)
        for kind in ("RequestMirror", "CORS", "ExtensionRef", "ExternalAuth")
    },
    "`timeouts`": rule(timeouts={"request": "1s"}),
    "`retry`": rule(retry={"attempts": 2}),
    "`sessionPersistence`": rule(sessionPersistence={"type": "Cookie"}),
}


def plan(objects: Iterable[Object], target: str, entry: object) -> Plan:
    """Plan objects without a cluster, for a target and one entry of `pic:gateways`."""
    values = {"targets": target, "sources": "httproute", "gateways": [entry]}
    settings, _ = parse({**values, "pathRouting": "trusted"}, {})
    by_kind: dict[str, list[Object]] = {}
    for body in objects:
        by_kind.setdefault(body["kind"], []).append(body)
    schema = SCHEMA_API if settings.capabilities.direct else pangolin.SCHEMA_TARGETS
    snapshot = assemble.build_snapshot(RawSnapshot(by_kind, schema=schema))
    return build_plan(snapshot, settings, "pic.reference", Ownership(""))


def rows() -> Iterator[tuple[str, ...]]:
    """Yield each field with what becomes of it: for each target, and through the Gateway."""
    trusted = ["GatewayClass any"]
    through = {"gateway": "*/*", "target": "gateway", "service": "proxy:80", "trusted": trusted}
    ways = [*((target, "*/*") for target in TARGETS), (TARGETS[0], through)]
    for name, body in FIELDS.items():
        yield name, *(_outcome(plan([gateway(), route(body)], *way)) for way in ways)


def _outcome(planned: Plan) -> str:
    reasons = ", ".join(sorted({f"`{notice.reason}`" for notice in planned.notices}))
    if planned.resources and reasons == "`UnknownFilter`":
        return "yes, with a warning"
    if planned.resources:
        return f"no effect: {reasons}" if reasons else "yes"
    if reasons == "`UnknownFilter`":
        return "held, unless pic knows the filter"
    return f"refused: {reasons}" if reasons else "nothing to do"
