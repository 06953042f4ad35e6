"""Parses a rule of an HTTPRoute as its Gateway serves it. No I/O."""

from pic.core.json_values import MalformedError, Raw, integer, maps, text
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
from pic.snapshot.loose import maps_at, part, word
from pic.snapshot.projection import hashed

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


def proxy_rule(body: Raw, namespace: str, title: str, *, redirects: bool) -> ProxyRule:
    """Parse a rule. A part that pic does not understand becomes an unknown filter.

    Args:
        body: The rule.
        namespace: That of the route.
        title: The route, as messages name it.
        redirects: Whether the rule redirects to HTTPS.

    Raises:
        MalformedError: Its matches are not a list of maps.
    """
    backends = list(maps_at(body, "backendRefs"))
    found = [_unknown(key, title) for key in sorted(body.keys() - _FIELDS) if body[key]]
    written: list[Raw] = []
    for holder in (body, *backends):
        try:
            written += maps(holder.get("filters") or None, "filters")
        except MalformedError:
            found.append(_unknown("filters", title))
    extensions = []
    for item in written:
        kind = text(item.get("type"))
        if kind == "ExtensionRef" and word(item, "extensionRef", "name"):
            named = part(item, "extensionRef")
            extensions.append(
                Reference(word(named, "group"), word(named, "kind"), namespace, word(named, "name"))
            )
        elif kind == "ExternalAuth":
            name = f"{kind} on {title}"
            spec_hash = hashed(item.get("externalAuth"))
            found.append(Filter(FilterKind.EXTERNAL_CHECK, name, spec_hash=spec_hash))
        elif kind not in _HARMLESS_FILTERS:
            found.append(_unknown(kind or "a filter without a type", title))
    matches = maps(body.get("matches"), "matches")
    headers = (word(it, "name") for match in matches for it in maps_at(match, "headers"))
    found += (Filter(FilterKind.ADDRESS_LIST, it) for it in headers if ADDRESS_HEADER.fullmatch(it))
    return ProxyRule(
        name=word(body, "name"),
        paths=tuple(map(_path, matches or [{}])),
        extensions=tuple(extensions),
        backends=tuple(_backend(it, namespace) for it in backends),
        filters=tuple(found),
        redirects=redirects,
    )


def _unknown(what: str, title: str) -> Filter:
    return Filter(FilterKind.UNKNOWN, f"{what[:80]} on {title}", "pic cannot read")


def _path(match: Raw) -> PathMatch:
    path = part(match, "path")
    kind = _MATCHES.get(text(path.get("type")) or "PathPrefix", MatchKind.EXPRESSION)
    conditional = any(value for key, value in match.items() if key != "path")
    return PathMatch(kind, text(path.get("value")) or "/", conditional)


def _backend(body: Raw, namespace: str) -> Reference:
    return Reference(
        word(body, "group"),
        word(body, "kind") or SERVICE,
        word(body, "namespace") or namespace,
        word(body, "name"),
        integer(body.get("port")),
    )
