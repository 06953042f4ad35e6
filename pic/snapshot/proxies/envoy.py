"""Parses the filters that a policy of Envoy Gateway puts in front of its referents. No I/O.

Each function takes a projected spec and the title of the policy, and may raise `MalformedError`.
The projection has dropped the harmless fields, so a field that is left over is unknown.
"""

from collections.abc import Iterator

from pic.core.json_values import Raw, as_map, as_str
from pic.model.proxies import CERTIFICATE, Filter, FilterKind, coarsen_ranges
from pic.settings.kinds import POLICY_LOGINS
from pic.snapshot.loose import get_map, get_str
from pic.snapshot.strict import parse_list, parse_map, parse_maps

_REFERENT_FIELDS = ("targetRef", "targetRefs", "targetSelectors")
_ADDRESS_HEADERS = ("forwarded", "-ip", "address", "country", "internal")


def parse_security_policy(spec: Raw, title: str) -> Iterator[Filter]:
    """Yield the filters of a SecurityPolicy."""
    for key in POLICY_LOGINS:
        if key == "jwt" and any(
            get_map(spec, key).get(option) for option in ("optional", "failOpen")
        ):
            yield Filter(FilterKind.UNKNOWN, title, "also admits visitors without a token")
        elif spec.get(key):
            yield Filter(FilterKind.LOGIN, title)
    if spec.get("extAuth"):
        yield Filter(FilterKind.EXTERNAL_CHECK, title, spec_hash=as_str(spec["extAuth"]))
    if spec.get("authorization") is not None:
        yield from _parse_authorization(as_map(spec["authorization"], "spec.authorization"), title)
    yield from parse_unknown_fields(
        spec, title, "authorization", "extAuth", "mergeType", *POLICY_LOGINS
    )


def parse_client_traffic_policy(spec: Raw, title: str) -> Iterator[Filter]:
    """Yield the filters of a ClientTrafficPolicy."""
    written = parse_map(spec, "spec.tls").get("clientValidation")
    if written is not None:
        validation = as_map(written, "spec.tls.clientValidation")
        default = "VerifyIfGiven" if validation.get("optional") is True else "RequireAndVerify"
        if (get_str(validation, "mode") or default) not in ("Request", "VerifyIfGiven"):
            yield Filter(FilterKind.ADDRESS_LIST, title, CERTIFICATE)
    yield from parse_unknown_fields(spec, title, "tls")


def parse_unknown_fields(spec: Raw, title: str, *known: str) -> Iterator[Filter]:
    """Yield one filter for all other fields, such as `lua` of an EnvoyExtensionPolicy."""
    others = [key[:80] for key in spec if spec[key] and key not in (*_REFERENT_FIELDS, *known)]
    if others:
        yield Filter(FilterKind.UNKNOWN, title, f"has {', '.join(others)}")


def _parse_authorization(body: Raw, title: str) -> Iterator[Filter]:
    rules = parse_maps(body, "spec.authorization.rules")
    allowing = [rule for rule in rules if rule.get("action") == "Allow"]
    # Without a default action, the policy denies.
    denies = body.get("defaultAction") != "Allow"
    if not denies and allowing == rules:
        return
    lists = [parse_list(get_map(rule, "principal"), "clientCIDRs") for rule in allowing]
    if any(lists):
        # If a visitor can also get in otherwise, the ranges do not say who is kept out.
        is_whole = all(lists) and denies
        ranges = (
            coarsen_ranges(as_str(cidr) for listed in lists for cidr in listed) if is_whole else ()
        )
        yield Filter(FilterKind.ADDRESS_LIST, title, ranges=ranges, is_partial=not is_whole)
        if allowing == rules:
            return
    if allowing and denies and all(map(_asks_for_identity, rules)):
        yield Filter(FilterKind.LOGIN, title)
    else:
        yield Filter(FilterKind.UNKNOWN, title, "denies some requests")


def _asks_for_identity(rule: Raw) -> bool:
    """Say whether a rule depends on a token or on headers, and not on the visitor's address."""
    principal = get_map(rule, "principal")
    tested = {key for key in principal if principal[key]}
    if not tested or tested - {"jwt", "headers"}:
        return False
    if any(rule[key] for key in rule.keys() - {"name", "action", "operation", "principal"}):
        return False
    headers = [get_str(header, "name").lower() for header in parse_maps(principal, "headers")]
    return not any(sign in header for header in headers for sign in _ADDRESS_HEADERS)
