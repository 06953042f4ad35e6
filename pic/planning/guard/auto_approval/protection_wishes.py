"""Finds signs that a host with `sso: "false"` is still meant to be protected. No I/O.

`pic:autoApprove` takes `sso: "false"` as a deliberate end of the login. But whoever replaces SSO
with another protection writes `sso: "false"` too. If that protection has no effect, for example
because the user has guessed the name of its annotation, the host would become public by mistake. So
any such *wish* for protection keeps the setting from approving the change.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pic.model.access_control.access import DENY
from pic.model.access_control.coverage import is_open
from pic.model.access_control.policy import AccessPolicy, select_reachable_rules
from pic.model.ingress import Ingress
from pic.model.notices import Misplaced
from pic.model.proxies import FilterKind
from pic.model.resources import Resource
from pic.planning.guard.auto_approval.objections import (
    Objection,
    PlainObjection,
    SeemingRestriction,
    UnappliedProtection,
)
from pic.planning.hosts.signs import of_routes
from pic.planning.sources import annotations
from pic.planning.sources.foreign import lost_annotations, signs
from pic.planning.sources.foreign.table import Topic

if TYPE_CHECKING:
    from pic.planning.hosts.proxies.virtual_hosts import VirtualHost


def find_wish(
    planned: Resource,
    sources: Sequence[Ingress],
    wanted: AccessPolicy,
    virtual_host: VirtualHost | None,
    *,
    drops_requirement: bool,
) -> Objection | None:
    """Return a sign that a host should stay protected despite `sso: "false"`; else None.

    Args:
        planned: The host that would lose its login.
        sources: Its Ingresses, routes and Gateways.
        wanted: The access that it would get.
        virtual_host: The routes and filters that an ingress controller or Gateway serves for the
            host; None if the host leads straight to its Services.
        drops_requirement: Whether the same edit deletes `require-login`.
    """
    if planned.requires_login:
        return PlainObjection.LOGIN_REQUIRED
    if drops_requirement:
        return PlainObjection.REQUIREMENT_DELETED
    for source in sources:
        keys = (*_find_unapplied_keys(source), *_find_foreign_protections(source, virtual_host))
        if keys:
            return UnappliedProtection(source.about, keys[0])
    if is_open(replace(wanted, blocked=False, enabled=True)):
        for rule in select_reachable_rules(wanted.rules):
            if rule.action != DENY:
                return SeemingRestriction(rule)
    return None


def _find_unapplied_keys(source: Ingress) -> Iterator[Misplaced]:
    """Yield the keys that seem meant for pic, but are unknown, lack its prefix or are misplaced."""
    for key in sorted(source.annotations):
        if annotations.is_meant_for_pic(key) or annotations.is_bare_protection(source, key):
            yield Misplaced(key)
    yield from source.misplaced


def _find_foreign_protections(
    source: Ingress, virtual_host: VirtualHost | None
) -> Iterator[Misplaced]:
    """Yield the annotations and policies of other tools that may be meant to keep visitors out."""
    # Behind Traefik, pic has read the Middlewares, and so knows if they only set headers.
    has_harmless_proxy = virtual_host is not None and not virtual_host.filters
    for sign in lost_annotations.list_signs(source):
        # A host with only a deny list or a firewall is meant to be public.
        is_of_public_host = signs.has_topic(sign, Topic.DENIED, Topic.FIREWALL)
        if not (is_of_public_host or (has_harmless_proxy and sign.middleware)):
            yield Misplaced(sign.key, sign.on)
    if virtual_host is None:
        # Pangolin sends requests straight to the Service, so the policies and filters of the
        # Gateway never apply.
        for proxy_filter in source.filters:
            if proxy_filter.kind is not FilterKind.HARMLESS:
                yield Misplaced(proxy_filter.name)
        yield from of_routes.list_rule_signs(source.route) if source.route else ()
