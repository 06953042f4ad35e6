"""Parses the filter that an AuthorizationPolicy of Istio puts in front of a Gateway. No I/O."""

from collections.abc import Iterator

from pic.core.json_values import Raw, as_list, as_str
from pic.model.proxies import Filter, FilterKind, coarsen_ranges
from pic.snapshot.loose import get_map
from pic.snapshot.strict import parse_maps

# By action: the fields of a source, and the field of a condition, with the addresses that get in.
_ADMITTING = {
    "ALLOW": (("ipBlocks", "remoteIpBlocks"), "values"),
    "DENY": (("notIpBlocks", "notRemoteIpBlocks"), "notValues"),
}
_TOKENS = {"ALLOW": "requestPrincipals", "DENY": "notRequestPrincipals"}


def parse_authorization_policy(spec: Raw, title: str) -> Iterator[Filter]:
    """Yield the filter of a policy, from its projected spec.

    Raises:
        MalformedError: A field has the wrong type.
    """
    action = as_str(spec.get("action")) or "ALLOW"
    rules = parse_maps(spec, "spec.rules")
    has_catch_all = any(not any(rule.values()) for rule in rules)
    if action == "AUDIT" or (action == "ALLOW" and has_catch_all):
        return
    lists = [_list_admitted_ranges(rule, action) for rule in rules]
    if any(map(_names_hosts, rules)):
        # As an address list, it would block the other hosts of the Gateway too.
        yield Filter(FilterKind.UNKNOWN, title, "has rules for some hosts")
    elif any(lists):
        ranges = coarsen_ranges(cidr for listed in lists for cidr in listed) if all(lists) else ()
        # Only ALLOW refuses the requests that no rule is about.
        is_narrowed = action != "ALLOW" and all(rule.get("to") for rule in rules)
        is_partial = is_narrowed or not all(lists)
        yield Filter(FilterKind.ADDRESS_LIST, title, ranges=ranges, is_partial=is_partial)
    elif action == "CUSTOM" and has_catch_all:
        yield Filter(FilterKind.EXTERNAL_CHECK, title)
    elif rules and all(_asks_for_token(rule, action) for rule in rules):
        yield Filter(FilterKind.LOGIN, title)
    else:
        yield Filter(FilterKind.UNKNOWN, title, "denies some requests")


def _list_sources(rule: Raw) -> list[Raw]:
    return [get_map(origin, "source") for origin in parse_maps(rule, "from")]


def _names_hosts(rule: Raw) -> bool:
    operations = (get_map(destination, "operation") for destination in parse_maps(rule, "to"))
    return any(operation.get("hosts") or operation.get("notHosts") for operation in operations)


def _list_admitted_ranges(rule: Raw, action: str) -> list[str]:
    # CUSTOM picks the requests to check, as DENY picks those to refuse.
    of_source, of_condition = _ADMITTING.get(action, _ADMITTING["DENY"])
    lists = [source.get(key) for source in _list_sources(rule) for key in of_source]
    conditions = parse_maps(rule, "when")
    lists += (
        condition.get(of_condition)
        for condition in conditions
        if condition.get("key") in ("source.ip", "remote.ip")
    )
    return [as_str(cidr) for listed in lists for cidr in as_list(listed, "a list of addresses")]


def _asks_for_token(rule: Raw, action: str) -> bool:
    sources = _list_sources(rule)
    if not sources or rule.get("to") or rule.get("when"):
        return False
    return all(list(source) == [_TOKENS.get(action)] for source in sources)
