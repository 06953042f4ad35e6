"""Parses an HTTPRoute into Ingress paths, and lists its unsupported fields. No I/O.

A field of a rule that this module does not know counts as unsupported: a later version of the
Gateway API may protect a path with it.
"""

import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence

from pic.core.json_values import Raw, as_int, as_list, as_map, as_str
from pic.core.text import describe_unfilled
from pic.model import names
from pic.model.access_control import access
from pic.model.access_control.access import Rewrite
from pic.model.backends import RewriteType
from pic.model.harmless import is_harmless_request_header
from pic.model.ingress import (
    Acceptance,
    HttpRoute,
    Ingress,
    IngressPath,
    PathType,
    Redirect,
    RouteRule,
    Rule,
    ServiceBackend,
)
from pic.model.notices import Reason
from pic.model.proxies import ENVOY_ROUTE_FILTER
from pic.settings.kinds import SERVICE
from pic.snapshot import parse
from pic.snapshot.gateways.gateway import format_condition, parse_parent_ref
from pic.snapshot.loose import get_map, get_maps, get_referent_kind, get_str
from pic.snapshot.proxies.route_rules import parse_proxy_rule
from pic.snapshot.strict import parse_list, parse_map, parse_maps

_PATH_TYPES = {
    "PathPrefix": PathType.PREFIX,
    "Exact": PathType.EXACT,
    "RegularExpression": PathType.IMPLEMENTATION_SPECIFIC,
}
_REWRITES = {
    "ReplacePrefixMatch": ("replacePrefixMatch", RewriteType.PREFIX),
    "ReplaceFullPath": ("replaceFullPath", RewriteType.EXACT),
}
_IGNORED = ("timeouts", "retry", "sessionPersistence")
# A match with one of these fields takes only some requests for its path.
_CONDITIONS = ("headers", "method", "queryParams")
_OF_RULE = frozenset({"name", "matches", "filters", "backendRefs", *_IGNORED})
_OF_BACKEND = frozenset({"group", "kind", "namespace", "name", "port", "weight"})
# Without `$`, which the proxy would take for a group of the expression.
_NEW_PATH = re.compile(r"/[-A-Za-z0-9/._~!&'()*+,;=:@%]{0,1023}")
# Pangolin takes a token as the name, and printable ASCII that is no template as the value.
_NAME = r"(?!(?i:host)(:|$))[-A-Za-z0-9!#$%&'*+.^_|~]+"
_HEADER = re.compile(_NAME + r": (?!.*\{\{)[ -~]+")
_OF_REQUEST = "requestHeaderModifier"
_OF_RESPONSE = "responseHeaderModifier"
_MODIFIERS = {"RequestHeaderModifier": _OF_REQUEST, "ResponseHeaderModifier": _OF_RESPONSE}
# These let each request reach the backend.
_PASSING_FILTERS = frozenset({"URLRewrite", "RequestMirror", "CORS", *_MODIFIERS})


def parse_route(body: Raw) -> Ingress:
    """Parse an HTTPRoute.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    head = parse.parse_source_metadata(body, names.HTTP_ROUTE)
    spec = parse_map(body, "spec")
    namespace = head.keywords["namespace"]
    hostnames = [as_str(hostname) for hostname in parse_list(spec, "spec.hostnames")]
    parents = [
        parse_parent_ref(reference, namespace) for reference in parse_maps(spec, "spec.parentRefs")
    ]
    written = parse_maps(spec, "spec.rules") or [{}]
    rules = [
        _RuleReader(f"spec.rules[{at}]", namespace).read(rule)
        for at, rule in enumerate(written)
        if not _redirects_to_https(rule, hostnames)
    ]
    title = f"{names.HTTP_ROUTE} {namespace}/{head.keywords['name']}"
    served = (
        parse_proxy_rule(rule, namespace, title, redirects=_has_redirect(rule, hostnames))
        for rule in written
    )
    parsed = HttpRoute(
        tuple(parents),
        tuple(rules),
        _parse_status(body, namespace),
        tuple(served),
        affected_by=_parse_affecting_policies(body),
    )
    return head(rules=tuple(map(Rule, hostnames)), route=parsed)


def _parse_status(body: Raw, namespace: str) -> tuple[Acceptance, ...] | None:
    status = parse_map(body, "status")
    if parse.PROPOSED in status:
        return None
    generation = as_int(parse_map(body, "metadata").get("generation")) or 0
    return tuple(
        Acceptance(
            parse_parent_ref(parse_map(entry, "parentRef"), namespace),
            ""
            if as_str(condition.get("status")).lower() == "true"
            else format_condition(condition),
            # Some controllers do not say which generation they have seen.
            stale=(as_int(condition.get("observedGeneration")) or generation) < generation,
        )
        for entry in parse_maps(status, "status.parents")
        for condition in parse_maps(entry, "conditions")
        if condition.get("type") == "Accepted"
    )


def _parse_affecting_policies(body: Raw) -> tuple[str, ...]:
    """Return the conditions by which a controller says that a policy applies to a route."""
    holding = {
        as_str(condition.get("type"))[:120]
        for entry in get_maps(body, "status", "parents")
        for condition in get_maps(entry, "conditions")
        if as_str(condition.get("status")).lower() == "true"
    }
    return tuple(sorted(kind for kind in holding if kind.endswith("Affected")))


def _is_sign(route_filter: Raw) -> bool:
    """Say whether a filter is judged as the sign of a protection, and so is no mistake."""
    named = tuple(get_str(route_filter, "extensionRef", key) for key in ("group", "kind"))
    kind = route_filter.get("type")
    return kind == "ExternalAuth" or (kind == "ExtensionRef" and named != ENVOY_ROUTE_FILTER)


def _has_redirect(rule: Raw, hostnames: Sequence[str]) -> bool:
    """Say whether a rule redirects to HTTPS, whatever its other filters do."""
    return any(
        _redirects_to_https({"filters": [route_filter]}, hostnames)
        for route_filter in get_maps(rule, "filters")
    )


def _redirects_to_https(rule: Raw, hostnames: Sequence[str]) -> bool:
    match rule.get("filters"):
        case [{"type": "RequestRedirect", "requestRedirect": {"scheme": "https", **rest}}]:
            is_same_host = not rest.get("hostname") or hostnames == [rest["hostname"]]
            return is_same_host and rest.get("port") in (None, 443) and not rest.get("path")
        case _:
            return False


def _parse_redirect(rule: Raw) -> Redirect | None:
    match [
        each for each in get_maps(rule, "filters") if as_str(each.get("type")) not in _MODIFIERS
    ]:
        case [{"type": "RequestRedirect", "requestRedirect": {**target}}]:
            path = get_map(target, "path")
            is_whole = path.get("type") == "ReplaceFullPath"
            return Redirect(
                as_str(target.get("scheme")),
                as_str(target.get("hostname")),
                as_str(path.get("replaceFullPath")) if is_whole else "",
            )
        case _:
            return None


class _RuleReader:
    """Collects the unsupported fields while it reads one rule."""

    def __init__(self, where: str, namespace: str) -> None:
        self.where = where
        self.namespace = namespace
        self.unsupported: list[str] = []
        self.ignored: list[str] = []
        self.mistakes: list[tuple[Reason, str]] = []
        self.filters: list[str] = []
        self.rewrite: Rewrite | None = None
        self.host_header: str | None = None
        self.may_guard = False
        self.headers: dict[str, tuple[str, ...]] = {}

    def read(self, body: Raw) -> RouteRule:
        self.record_unknown_fields(body, _OF_RULE, self.where)
        for where, item in self.list_items(body, "filters"):
            if not _is_sign(item):
                self.add_filter(item, where)
        backends = self.parse_backends(body)
        matches = self.list_items(body, "matches") or [(self.where, {})]
        self.ignored += (f"{self.where}.{name}" for name in _IGNORED if body.get(name))
        return RouteRule(
            self.where,
            paths=tuple(self.parse_path(item, where, backends) for where, item in matches),
            unsupported=tuple(dict.fromkeys(self.unsupported)),
            filters=tuple(self.filters),
            ignored=tuple(dict.fromkeys(self.ignored)),
            host_header=self.host_header,
            headers=self.headers.get(_OF_REQUEST) or None,
            mistakes=tuple(self.mistakes),
            response_headers=self.headers.get(_OF_RESPONSE) or None,
            redirect=_parse_redirect(body),
        )

    def list_items(self, body: Raw, name: str) -> list[tuple[str, Raw]]:
        where = f"{self.where}.{name}"
        return [(f"{where}[{at}]", item) for at, item in enumerate(parse_maps(body, where))]

    def record_unknown_fields(self, body: Raw, known: Collection[str], where: str) -> None:
        self.unsupported += sorted(f"{where}.{key}" for key in body.keys() - known if body[key])

    def record_mistake(self, reason: Reason, where: str, value: object, allowed: str) -> None:
        shown = as_str(value)[:80]
        variable = describe_unfilled(shown)
        message = f"{where} is {shown!r}{variable and f' ({variable})'}, but must be {allowed}"
        self.mistakes.append((reason, message))

    def parse_path(self, match: Raw, where: str, backends: Sequence[ServiceBackend]) -> IngressPath:
        self.record_unknown_fields(match, ("path",), where)
        path = parse_map(match, f"{where}.path")
        kind = _PATH_TYPES.get(as_str(path.get("type")) or "PathPrefix")
        needs_prefix = self.rewrite is not None and self.rewrite.kind == RewriteType.PREFIX
        if kind is None:
            allowed = f"one of {', '.join(_PATH_TYPES)}"
            self.record_mistake(
                Reason.ROUTE_UNSUPPORTED, f"{where}.path.type", path["type"], allowed
            )
        if kind is None or (needs_prefix and kind is not PathType.PREFIX):
            self.unsupported.append(f"{where}.path.type")
        first = next(iter(backends), None)
        others = tuple(backends[1:])
        value = as_str(path.get("value")) or "/"
        is_conditional = any(map(match.get, _CONDITIONS))
        return IngressPath(
            value,
            kind or PathType.EXACT,
            first,
            where,
            others,
            self.rewrite,
            is_conditional,
            self.may_guard,
        )

    def parse_backends(self, body: Raw) -> list[ServiceBackend]:
        weights: dict[ServiceBackend, int] = {}
        for where, item in self.list_items(body, "backendRefs"):
            weight = 1 if item.get("weight") is None else as_int(item["weight"])
            if weight is None or weight < 0:
                self.unsupported.append(f"{where}.weight")
            elif weight:
                backend = self.parse_backend(item, where)
                weights[backend] = weights.get(backend, 0) + weight
        if len(set(weights.values())) > 1:
            self.unsupported.append(f"{self.where}.backendRefs (unequal weights)")
        return list(weights)

    def parse_backend(self, body: Raw, where: str) -> ServiceBackend:
        filters = list(get_maps(body, "filters"))
        kinds = {as_str(each.get("type")) for each in filters if not _is_sign(each)}
        known = _OF_BACKEND | {"filters"} if filters and not kinds else _OF_BACKEND
        self.record_unknown_fields(body, known, where)
        self.may_guard |= not kinds <= _PASSING_FILTERS
        if (kind := get_referent_kind(body, SERVICE, group="")) != SERVICE:
            self.unsupported.append(f"{where}.kind ({kind[:80]})")
        if body.get("port") is not None and as_int(body["port"]) is None:
            allowed = "a number without quotes, because a route cannot refer to a port by name"
            self.record_mistake(Reason.BACKEND_INVALID, f"{where}.port", body["port"], allowed)
        namespace = as_str(body.get("namespace")) or self.namespace
        return ServiceBackend(as_str(body.get("name")), as_int(body.get("port")), namespace)

    def add_filter(self, body: Raw, where: str) -> None:
        kind = as_str(body.get("type"))[:80]
        if kind == "URLRewrite":
            self.add_url_rewrite(as_map(body.get("urlRewrite"), where), f"{where}.urlRewrite")
        # Snapshot files of earlier releases have only the type of a ResponseHeaderModifier.
        elif (name := _MODIFIERS.get(kind)) and (name in body or name == _OF_REQUEST):
            lines = self.parse_header_modifier(as_map(body.get(name), where), f"{where}.{name}")
            # The API server refuses a second filter of a type, and it would replace the first.
            if self.headers.setdefault(name, lines) != lines:
                self.unsupported.append(f"{where} (a second {kind})")
        else:
            self.unsupported.append(f"{where} ({kind})")
            self.may_guard |= kind not in _PASSING_FILTERS
            return
        self.filters.append(f"{where} ({kind})")

    def add_url_rewrite(self, body: Raw, where: str) -> None:
        self.host_header = as_str(body.get("hostname")) or None
        if self.host_header and not names.is_object_name(self.host_header):
            self.unsupported.append(f"{where}.hostname")
        if path := parse_map(body, f"{where}.path"):
            name, kind = _REWRITES.get(as_str(path.get("type")), ("", None))
            self.rewrite = Rewrite(as_str(path.get(name)) or "/", kind)
            if not kind or not _NEW_PATH.fullmatch(self.rewrite.path):
                self.unsupported.append(f"{where}.path")

    def parse_header_modifier(self, body: Raw, where: str) -> tuple[str, ...]:
        # Snapshot files of earlier releases say only whether `remove` lists anything.
        listed = None if isinstance(body.get("remove"), bool) else body.get("remove")
        self.record_unknown_fields(
            body, ("set", "add", "remove") if listed else ("set", "add"), where
        )
        rows = [*parse_maps(body, f"{where}.set"), *parse_maps(body, f"{where}.add")]
        removed = {
            as_str(name).lower(): as_str(name) for name in as_list(listed, f"{where}.remove")
        }
        # The proxy removes a header that has no value.
        removals = [f"{name}: " for name in removed.values()]
        lines = [*access.format_header_lines(rows), *removals]
        for line, problem in list(_check_headers(lines, removals)):
            name, _, value = line.partition(": ")
            if where.endswith(_OF_RESPONSE) or is_harmless_request_header(name, value):
                self.ignored.append(f"{where} ({problem})")
                lines.remove(line)
            else:
                self.unsupported.append(f"{where} ({problem})")
        return tuple(sorted(lines))


def _check_headers(lines: Sequence[str], removals: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield each line that Pangolin cannot apply, with its description."""
    counts = Counter(line.partition(": ")[0].lower() for line in lines)
    for line in lines:
        name = line.partition(": ")[0]
        if line in removals:
            if not re.fullmatch(_NAME, name := line.removesuffix(": ")):
                yield line, f"header {name[:80]}"
        elif access.is_secret_header(name):
            why = "may be a credential, which reviews and the state would show"
            yield line, f"header {name[:80]} {why}"
        elif counts[name.lower()] > 1 or not _HEADER.fullmatch(line):
            yield line, f"header {name[:80]}"
