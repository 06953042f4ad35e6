"""Parses a rule of an HTTPRoute as its Gateway serves it. No I/O."""

from pic.core.json_values import MalformedError, Raw, as_int, as_maps, as_str
from pic.model import formats
from pic.model.proxies import (
    ADDRESS_HEADER,
    Filter,
    FilterKind,
    MatchKind,
    PathMatch,
    ProxyRule,
    Reference,
)
from pic.settings.kinds import SERVICE
from pic.snapshot.loose import get_map, get_maps, get_str
from pic.snapshot.projection import hash_value

_MATCHES = {"PathPrefix": MatchKind.ELEMENTS, "Exact": MatchKind.EXACT}
_HARMLESS_FILTERS = (
    "CORS",
    "RequestHeaderModifier",
    "RequestMirror",
    "RequestRedirect",
    "ResponseHeaderModifier",
    "URLRewrite",
)
_FIELDS = ("name", "matches", "filters", "backendRefs", "timeouts", "retry", "sessionPersistence")


def parse_proxy_rule(body: Raw, namespace: str, title: str, *, redirects: bool) -> ProxyRule:
    """Parse a rule. A part that pic does not understand becomes an unknown filter.

    Args:
        body: The rule.
        namespace: The namespace of the route.
        title: The route, as messages name it.
        redirects: Whether the rule redirects to HTTPS.

    Raises:
        MalformedError: Its matches are not a list of maps.
    """
    backends = list(get_maps(body, "backendRefs"))
    found = [_make_unknown_filter(key, title) for key in sorted(body.keys() - _FIELDS) if body[key]]
    written: list[Raw] = []
    for holder in (body, *backends):
        try:
            written += as_maps(holder.get("filters") or None, "filters")
        except MalformedError:
            found.append(_make_unknown_filter(formats.RULE_FILTERS, title))
    extensions = []
    for item in written:
        kind = as_str(item.get("type"))
        if kind == "ExtensionRef" and get_str(item, "extensionRef", "name"):
            named = get_map(item, "extensionRef")
            extensions.append(
                Reference(
                    get_str(named, "group"),
                    get_str(named, "kind"),
                    namespace,
                    get_str(named, "name"),
                )
            )
        elif kind == "ExternalAuth":
            name = formats.format_field_filter(kind, title)
            spec_hash = hash_value(item.get("externalAuth"))
            found.append(Filter(FilterKind.EXTERNAL_CHECK, name, spec_hash=spec_hash))
        elif kind not in _HARMLESS_FILTERS:
            found.append(_make_unknown_filter(kind or formats.UNTYPED_FILTER, title))
    matches = as_maps(body.get("matches"), "matches")
    headers = (
        get_str(header, "name") for match in matches for header in get_maps(match, "headers")
    )
    found += (
        Filter(FilterKind.ADDRESS_LIST, header)
        for header in headers
        if ADDRESS_HEADER.fullmatch(header)
    )
    return ProxyRule(
        name=get_str(body, "name"),
        paths=tuple(map(_parse_path_match, matches or [{}])),
        extensions=tuple(extensions),
        backends=tuple(_parse_backend(backend, namespace) for backend in backends),
        filters=tuple(found),
        redirects=redirects,
    )


def _make_unknown_filter(what: str, title: str) -> Filter:
    return Filter(
        FilterKind.UNKNOWN, formats.format_field_filter(what[:80], title), "pic cannot read"
    )


def _parse_path_match(match: Raw) -> PathMatch:
    path = get_map(match, "path")
    kind = _MATCHES.get(as_str(path.get("type")) or "PathPrefix", MatchKind.EXPRESSION)
    conditional = any(value for key, value in match.items() if key != "path")
    return PathMatch(kind, as_str(path.get("value")) or "/", conditional)


def _parse_backend(body: Raw, namespace: str) -> Reference:
    return Reference(
        get_str(body, "group"),
        get_str(body, "kind") or SERVICE,
        get_str(body, "namespace") or namespace,
        get_str(body, "name"),
        as_int(body.get("port")),
    )
