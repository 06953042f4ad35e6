"""Says what a policy of Envoy Gateway puts in front of its targets. No I/O.

Each function takes a projected spec and the title of the policy, and may raise `MalformedError`.
The projection has dropped the harmless fields, so a field that is left over is unknown.
"""

from collections.abc import Iterator

from pic.core.json_values import Raw, mapping, text
from pic.model.proxies import CERTIFICATE, Filter, FilterKind, coarse_ranges
from pic.settings.kinds import POLICY_LOGINS
from pic.snapshot.loose import part, word
from pic.snapshot.strict import list_field, map_field, maps_field

_REFERENT_FIELDS = ("targetRef", "targetRefs", "targetSelectors")
_ADDRESS_HEADERS = ("forwarded", "-ip", "address", "country", "internal")


def security(spec: Raw, title: str) -> Iterator[Filter]:
    """Yield the filters of a SecurityPolicy."""
    for key in POLICY_LOGINS:
        if key == "jwt" and any(part(spec, key).get(it) for it in ("optional", "failOpen")):
            yield Filter(FilterKind.UNKNOWN, title, "also admits visitors without a token")
        elif spec.get(key):
            yield Filter(FilterKind.LOGIN, title)
    if spec.get("extAuth"):
        yield Filter(FilterKind.EXTERNAL_CHECK, title, spec_hash=text(spec["extAuth"]))
    if spec.get("authorization") is not None:
        yield from _authorization(mapping(spec["authorization"], "spec.authorization"), title)
    yield from unknown_fields(spec, title, "authorization", "extAuth", "mergeType", *POLICY_LOGINS)


def client_traffic(spec: Raw, title: str) -> Iterator[Filter]:
    """Yield the filters of a ClientTrafficPolicy."""
    written = map_field(spec, "spec.tls").get("clientValidation")
    if written is not None:
        validation = mapping(written, "spec.tls.clientValidation")
        default = "VerifyIfGiven" if validation.get("optional") is True else "RequireAndVerify"
        if (word(validation, "mode") or default) not in ("Request", "VerifyIfGiven"):
            yield Filter(FilterKind.ADDRESS_LIST, title, CERTIFICATE)
    yield from unknown_fields(spec, title, "tls")


def unknown_fields(spec: Raw, title: str, *known: str) -> Iterator[Filter]:
    """Yield one filter for all other fields, such as `lua` of an EnvoyExtensionPolicy."""
    others = [key[:80] for key in spec if spec[key] and key not in (*_REFERENT_FIELDS, *known)]
    if others:
        yield Filter(FilterKind.UNKNOWN, title, f"has {', '.join(others)}")


def _authorization(body: Raw, title: str) -> Iterator[Filter]:
    rules = maps_field(body, "spec.authorization.rules")
    allowing = [it for it in rules if it.get("action") == "Allow"]
    # Without a default action, the policy denies.
    denies = body.get("defaultAction") != "Allow"
    if not denies and allowing == rules:
        return
    lists = [list_field(part(it, "principal"), "clientCIDRs") for it in allowing]
    if any(lists):
        # If a visitor can also get in otherwise, the ranges do not say who is kept out.
        is_whole = all(lists) and denies
        ranges = coarse_ranges(text(it) for listed in lists for it in listed) if is_whole else ()
        yield Filter(FilterKind.ADDRESS_LIST, title, ranges=ranges)
        if allowing == rules:
            return
    if allowing and denies and all(map(_asks_for_identity, rules)):
        yield Filter(FilterKind.LOGIN, title)
    else:
        yield Filter(FilterKind.UNKNOWN, title, "denies some requests")


def _asks_for_identity(rule: Raw) -> bool:
    """Say whether a rule depends on a token or on headers, and not on the visitor's address."""
    principal = part(rule, "principal")
    tested = {key for key in principal if principal[key]}
    if not tested or tested - {"jwt", "headers"}:
        return False
    if any(rule[key] for key in rule.keys() - {"name", "action", "operation", "principal"}):
        return False
    headers = [word(it, "name").lower() for it in maps_field(principal, "headers")]
    return not any(sign in header for header in headers for sign in _ADDRESS_HEADERS)
