"""Finds the signs that requests bypass with `target: routes`: filters, policies and conditions."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from pic.model.ingress import UNLISTED, HttpRoute, Ingress
from pic.model.proxies import ENVOY_ROUTE_FILTER, Filter, FilterKind, ProxyRule
from pic.model.signs import Sign
from pic.model.snapshot import Snapshot
from pic.planning.hosts.gateway.attachment import AttachedListener
from pic.planning.hosts.gateway.policy_precedence import list_policy_filters
from pic.planning.hosts.proxies.middlewares import format_middleware_name, is_middleware
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.foreign.signs import list_annotation_signs
from pic.settings import kinds

_PROTECTING_KINDS = {
    *kinds.REPLACING_POLICIES,
    kinds.PATCH_POLICY,
    kinds.ISTIO_POLICY,
    kinds.TLS_POLICY,
}
# The policies of Kuadrant and of NGINX Gateway Fabric that treat all visitors alike.
_HARMLESS_CONDITION = re.compile(
    r"(RateLimit|DNS|TLS|Observability|Telemetry|(Client|Upstream|Proxy)Settings)PolicyAffected$"
)


def list_rule_signs(route: HttpRoute) -> Iterator[Sign]:
    """Yield the signs among the filters of a route's rules and of their backends."""
    for rule, places in _list_rules(route):
        for found in rule.filters:
            # A match on a header with the visitor's address is a condition of its path.
            if found.kind is not FilterKind.ADDRESS_LIST:
                yield Sign(found.name, filters=(found,), places=places, is_of_rule=True)
        for extension in rule.extensions:
            sign = Sign("ExtensionRef", places=places, is_of_rule=True)
            if is_middleware(extension):
                yield replace(sign, middleware=format_middleware_name(extension))
            elif (extension.group, extension.kind) != ENVOY_ROUTE_FILTER:
                unknown = Filter(FilterKind.UNKNOWN, extension.title)
                yield replace(sign, key=f"ExtensionRef to {extension.title}", filters=(unknown,))


def list_gateway_signs(
    source: Ingress, route: HttpRoute, listeners_by_host: Mapping[str, Collection[AttachedListener]]
) -> Iterator[Sign]:
    """Yield the signs that are attached to a route, to its listeners, or to their Gateway."""
    for condition in route.affected_by:
        if not _HARMLESS_CONDITION.search(condition):
            unknown = Filter(FilterKind.UNKNOWN, condition)
            yield Sign(condition, within="its status", filters=(unknown,))
    for host, listeners in listeners_by_host.items():
        parents = {
            parent.key: parent
            for listener in listeners
            for parent in (listener.gateway.source, listener.parent)
        }
        annotated = (
            sign
            for parent in parents.values()
            for sign in list_annotation_signs(parent.annotations, parent.about)
            if not sign.key.startswith(PREFIX)
        )
        for sign in (*annotated, *_list_policy_signs(source, route, listeners)):
            yield replace(sign, host=host)


def _list_policy_signs(
    source: Ingress, route: HttpRoute, listeners: Iterable[AttachedListener]
) -> Iterator[Sign]:
    rules = list(_list_rules(route))
    filters: dict[str, dict[Filter, None]] = defaultdict(dict)
    covered: dict[str, set[str]] = defaultdict(set)
    for listener in listeners:
        for rule, places in rules:
            for found, is_replaced in list_policy_filters(source, rule.name, listener):
                if not is_replaced and found.kind is not FilterKind.HARMLESS:
                    filters[found.name][found] = None
                    covered[found.name] |= places
    every_place = {place for _, places in rules for place in places}
    for name in sorted(filters):
        some_places = None if covered[name] == every_place else frozenset(covered[name])
        yield Sign(name, filters=tuple(filters[name]), places=some_places)


def _list_rules(route: HttpRoute) -> Iterator[tuple[ProxyRule, frozenset[str]]]:
    """Yield each rule as its Gateway serves it, with the `where` of its paths."""
    places = {rule.where: frozenset(path.where for path in rule.paths) for rule in route.rules}
    for position, rule in enumerate(route.proxy_rules):
        if found := places.get(f"spec.rules[{position}]"):
            yield rule, found


def list_unread_policy_signs(snapshot: Snapshot) -> tuple[Sign, ...]:
    """Return a sign for each protecting kind that pic could not list, such as SecurityPolicy."""
    unread = {found.kind for found in snapshot.all_unreadable if found.name == UNLISTED}
    names = (f"any {kind}" for kind in sorted(unread & _PROTECTING_KINDS))
    return tuple(Sign(name, filters=(Filter.make_unread(name),)) for name in names)
