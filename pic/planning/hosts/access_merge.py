"""Merges what the Ingresses of one host ask for, and says where they disagree. No I/O.

Pangolin protects a host as a whole, so only those pass whom all of its Ingresses let pass. One that
asks for a login lets no one around it whom it does not name itself. Otherwise an Ingress has no
opinion on a part that it does not name. About the parts that concern requests, the oldest decides.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, TypeVar

from pic.core.frozen import frozen
from pic.model.access import DENY, NO_ACCESS, Access, AccessRule, Health
from pic.model.notices import Reason
from pic.model.operators import Schema
from pic.model.plan import Target
from pic.planning.hosts.claims import Claim, Contest
from pic.planning.hosts.rules import HostRules, ResolvedTunnel
from pic.planning.sources import annotations
from pic.planning.sources.annotations import IngressOptions
from pic.planning.trail import NoticeLog, Problem

T = TypeVar("T")
# The annotation of each part, and what happens where Ingresses disagree on it.
_SHARED = "only what all of them name counts"
_STRICTER = {
    "roles": ("sso-roles", _SHARED),
    "users": ("sso-users", _SHARED),
    "emails": ("whitelist-emails", _SHARED),
    "rules": ("rules", "every deny of them counts, and else only what all of them name"),
}
_OLDEST = {
    "host_header": "host-header",
    "tls_server_name": "tls-server-name",
    "sticky": "sticky-session",
}
# What an Ingress asks for each of its paths, and so never disagrees on.
_PATHS = {
    "health": ("health-check-path", "health-check-interval", "health-check-port"),
    "rewrite": ("rewrite-path", "rewrite-type"),
}


def merged(claims: Sequence[Claim]) -> Access:
    """Return what the claims on a host ask for together, the oldest first."""
    access = [claim.options.access for claim in claims]
    if all(it is NO_ACCESS for it in access):
        return NO_ACCESS
    rules = _rules([it.rules for it in access if it.rules is not None])
    return Access(
        _shared(_opinions(claims, "roles")),
        _shared(_opinions(claims, "users")),
        _shared(_opinions(claims, "emails")),
        rules and _behind_login(rules, claims),
        _first(it.host_header for it in access),
        _first(it.tls_server_name for it in access),
        _first(it.sticky for it in access),
        headers=_first(it.headers for it in access),
    )


def _opinions(claims: Sequence[Claim], part: str) -> list[Any]:
    """Return the values that claims name for a part, and an empty one if another excludes them."""
    naming = [it for it in claims if getattr(it.options.access, part) is not None]
    named = [getattr(it.options.access, part) for it in naming]
    # Through a Gateway, namespaces share a host. None of them adds to the login of another.
    logins = {it.ingress.namespace for it in claims if it.options.sso and part in _STRICTER}
    is_foreign = not logins <= {it.ingress.namespace for it in naming}
    excluded = named and (is_foreign or any(_excludes(it.options, part) for it in claims))
    return [*named, ()] if excluded else named


def _excludes(options: IngressOptions, part: str) -> bool:
    """Say whether an Ingress lets no one pass by a part, since it asks for another login."""
    access = options.access
    if getattr(access, part) is not None:
        return False
    if part in ("roles", "users"):
        # `sso` alone leaves open which members of the organisation pass.
        return bool(access.roles or access.users or access.emails)
    return part in _STRICTER and bool(options.sso or access.emails)


def _behind_login(rules: tuple[AccessRule, ...], claims: Sequence[Claim]) -> tuple[AccessRule, ...]:
    """Return rules that lead no one around the login of an Ingress without rules."""
    if not any(_excludes(claim.options, "rules") for claim in claims):
        return rules
    # An `allow` may be an exception from a `deny` below it, so it cannot just go.
    return tuple(dict.fromkeys(rule.behind_login for rule in rules))


def _first(values: Iterable[T | None]) -> T | None:
    return next((value for value in values if value is not None), None)


def _shared(lists: Iterable[tuple[str, ...]]) -> tuple[str, ...] | None:
    named = [frozenset(listed) for listed in lists]
    return tuple(sorted(named[0].intersection(*named))) if named else None


def _rules(lists: Sequence[tuple[AccessRule, ...]]) -> tuple[AccessRule, ...] | None:
    if len(set(lists)) <= 1:
        return lists[0] if lists else None
    denied = dict.fromkeys(rule for listed in lists for rule in listed if rule.action == DENY)
    others = [it for it in lists[0] if it not in denied and all(it in listed for listed in lists)]
    return (*denied, *others)


def conflicts(claims: Sequence[Claim]) -> Iterator[tuple[str, str]]:
    """Yield the annotations on which claims disagree, each with what happens."""
    if len(claims) == 1:
        return
    first = claims[0].ingress.precedence
    views: Mapping[str, tuple[set[object], str]] = {
        "sso": ({claim.options.sso for claim in claims}, "true wins"),
        "block-access": ({claim.options.block_access for claim in claims}, "true wins"),
        "tunnel": ({_tunnel(claim) for claim in claims}, f"{first} decides"),
        "domain": ({(it.domain, it.subdomain) for it in claims}, f"{first} decides"),
    }
    yield from ((name, rule) for name, (values, rule) in views.items() if len(values) > 1)
    for part, (name, rule) in _STRICTER.items():
        if _disagree(claims, part):
            yield name, rule
    for part, name in _OLDEST.items():
        if _disagree(claims, part):
            yield name, f"{first} decides"


def _tunnel(claim: Claim) -> object:
    return claim.tunnel.ref if isinstance(claim.tunnel, ResolvedTunnel) else claim.tunnel


def _disagree(claims: Sequence[Claim], part: str) -> bool:
    opinions = set(_opinions(claims, part))
    if part == "rules":
        named = opinions - {()}
        return len(named) > 1 or any(_behind_login(it, claims) != it for it in named)
    return len(opinions) > 1


def unsupported(claims: Sequence[Claim], schema: Schema) -> Iterator[tuple[Claim, str]]:
    """Yield the claims that ask for protection that a target cannot express, with why."""
    for claim in claims:
        if not schema.access and claim.options.access.protects:
            names = [name for name in annotations.WHO_PASSES if _names(claim, name)]
            yield (
                claim,
                f"an operator of Pangolin cannot express {', '.join(names)}, so others could open"
                " the host: use the target pangolin-api, or remove the annotation",
            )


def _names(claim: Claim, name: str) -> bool:
    part = next(part for part, (it, _) in _STRICTER.items() if it == name)
    return getattr(claim.options.access, part) is not None


@frozen
class Can:
    """Leaves out what a target cannot do, where that is no protection, and reports it."""

    schema: Schema
    rules: HostRules
    notices: NoticeLog

    def say(self, contest: Contest) -> Contest:
        """Return a contest with what the target can do."""
        return Contest(contest.host, tuple(map(self._said, contest.claims)), contest.live)

    def _said(self, claim: Claim) -> Claim:
        cannot = [it for it in (*_OLDEST, *_PATHS) if _asks(claim.options, it)]
        who = "an operator of Pangolin"
        if self.schema.access:
            who = "a site that is no newt"
            cannot = [] if self._checks(claim) else [it for it in cannot if it == "health"]
        if self.schema.access and (rule := _spares_private(claim.options.access.rules or ())):
            message = (
                f"{rule} does not refuse private addresses, such as that of a proxy before"
                " Pangolin: to refuse everyone else, end the rules with deny path /*"
            )
            self.notices.add(claim.ingress, Problem(Reason.TARGET_CANNOT, message, claim.host))
        if not cannot:
            return claim
        names = ", ".join(name for part in cannot for name in _written(claim, part))
        message = f"{who} cannot do {names}: the host goes without it"
        self.notices.add(claim.ingress, Problem(Reason.TARGET_CANNOT, message, claim.host))
        return replace(claim, options=_without(claim.options, cannot))

    def _checks(self, claim: Claim) -> bool:
        tunnel = claim.tunnel
        return not isinstance(tunnel, ResolvedTunnel) or self.rules.checks_health(tunnel.ref)


def _spares_private(rules: Sequence[AccessRule]) -> AccessRule | None:
    """Return a rule that reads as if it refused all others, unless another one does that."""
    denied = [rule for rule in rules if rule.action == DENY]
    if any(rule.value in ("/*", "0.0.0.0/0") for rule in denied):
        return None
    return next((rule for rule in denied if rule.value == "ALL"), None)


def _asks(options: IngressOptions, part: str) -> bool:
    return getattr(options if part in _PATHS else options.access, part) is not None


def _written(claim: Claim, part: str) -> list[str]:
    names = _PATHS.get(part) or (_OLDEST[part],)
    written = claim.ingress.annotations
    return [name for name in names if f"{annotations.PREFIX}{name}" in written]


def _without(options: IngressOptions, parts: Sequence[str]) -> IngressOptions:
    of_access: dict[str, Any] = {part: None for part in parts if part in _OLDEST}
    of_paths: dict[str, Any] = {part: None for part in parts if part in _PATHS}
    return replace(options, access=replace(options.access, **of_access), **of_paths)


def with_checks(
    access: Access, targets: Sequence[Target], before: Access
) -> tuple[Access, tuple[Target, ...]]:
    """Return access and targets that end the health checks that no Ingress asks for any more.

    Args:
        access: What the Ingresses ask for.
        targets: The targets of the host.
        before: What pic has set so far.
    """
    if any(target.health for target in targets):
        access = replace(access, checked=True)
    if before.checked:
        ended = Health(enabled=False)
        targets = [it if it.health else replace(it, health=ended) for it in targets]
    return access.ending(before), tuple(targets)
