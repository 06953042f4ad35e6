"""Merges what the Ingresses of one host ask for, and says where they disagree. No I/O.

Pangolin protects a host as a whole, so only those pass whom all of its Ingresses let pass. One that
asks for a login lets no one around it whom it does not name itself. Otherwise an Ingress has no
opinion on a part that it does not name. About the parts that concern requests, the oldest decides.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from operator import attrgetter
from typing import Any, TypeVar

from pic.model.access import DENY, LOCKS, NO_ACCESS, Access, AccessRule
from pic.model.backends import CHECK_OFF, Backend
from pic.model.pass_through import OPTIONS, Option, OptionValues, Value
from pic.planning.hosts.claims import Claim
from pic.planning.hosts.rules import ResolvedTunnel
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import SECRET_REFS, VISIBILITY

T = TypeVar("T")
_HEALTH = attrgetter("health")
# The annotation of each part, and what happens where Ingresses disagree on it.
_SHARED = "only the entries that all of them list apply"
_COMMON = "only the authentication methods that all of them have apply"
_STRICTER = {
    "roles": ("sso-roles", _SHARED),
    "users": ("sso-users", _SHARED),
    "emails": ("whitelist-emails", _SHARED),
    "rules": (
        "rules",
        "every deny rule applies, and any other rule applies only if all of them have it",
    ),
    **{lock: (name, _COMMON) for lock, name in SECRET_REFS.items()},
}


def merged(claims: Sequence[Claim]) -> Access:
    """Return what the claims on a host ask for together, the oldest first.

    A lock is empty if one claim names it, and the login of another does not have it.
    """
    access = [claim.options.access for claim in claims]
    if all(it is NO_ACCESS for it in access):
        return NO_ACCESS
    rules = _rules([it.rules for it in access if it.rules is not None])
    return Access(
        _shared(_opinions(claims, "roles")),
        _shared(_opinions(claims, "users")),
        _shared(_opinions(claims, "emails")),
        rules and _behind_login(rules, claims),
        OptionValues({option: next(iter(_values(claims, option)), None) for option in OPTIONS}),
        headers=_first(it.headers for it in access),
        response_headers=_first(it.response_headers for it in access),
        password=_same(_opinions(claims, "password")),
        pincode=_same(_opinions(claims, "pincode")),
        basic_auth=_same(_opinions(claims, "basic_auth")),
        private=_first(it.private for it in access),
    )


def names_lock(options: IngressOptions) -> bool:
    """Say whether a source asks for a lock, also for one that it does not get."""
    access = options.access
    return access is not NO_ACCESS and any(getattr(access, it) is not None for it in LOCKS)


def has_other(options: IngressOptions) -> bool:
    """Say whether a source asks for another login method than `sso`."""
    return bool(options.access.emails) or names_lock(options)


def has_sso(options: Sequence[IngressOptions]) -> bool:
    """Say whether members can log in. Beside a lock they can only if each login lets them."""
    if len(options) == 1:
        return options[0].sso
    if not any(it.sso for it in options):
        return False
    return not any(map(names_lock, options)) or all(it.sso or not has_other(it) for it in options)


def _same(stamps: Sequence[str]) -> str | None:
    return (stamps[0] if len(set(stamps)) == 1 else "") if stamps else None


def _opinions(claims: Sequence[Claim], part: str) -> list[Any]:
    """Return the values that claims name for a part, and an empty one if another excludes them."""
    naming = [it for it in claims if getattr(it.options.access, part) is not None]
    named = [getattr(it.options.access, part) for it in naming]
    if not named:
        return named
    # Through a Gateway, namespaces share a host. None of them adds to the login of another.
    logins = {it.ingress.namespace for it in claims if it.options.sso or names_lock(it.options)}
    is_foreign = not logins <= {it.ingress.namespace for it in naming}
    excluded = is_foreign or any(_excludes(it.options, part) for it in claims)
    return [*named, ()] if excluded else named


def _excludes(options: IngressOptions, part: str) -> bool:
    """Say whether an Ingress lets no one pass by a part, since it asks for another login."""
    access = options.access
    if getattr(access, part) is not None:
        return False
    if part in ("roles", "users"):
        # `sso` alone leaves open which members of the organisation pass.
        is_locked = names_lock(options) and not options.sso
        # No role is left of `sso-roles: Admin`, which lets only administrators pass.
        return access.roles is not None or bool(access.users or access.emails or is_locked)
    return options.sso or has_other(options)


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
    first = claims[0].ingress.precedence
    options = [claim.options for claim in claims]
    # Privacy implies it, and has a notice of its own.
    ssos: set[object] = {it.sso for it in options if not it.access.private}
    views: Mapping[str, tuple[set[object], str]] = {
        "sso": (ssos, "true wins" if has_sso(options) else _COMMON),
        VISIBILITY: ({it.access.private for it in options}, "private wins"),
        "block-access": ({claim.options.block_access for claim in claims}, "true wins"),
        "tunnel": ({_tunnel(claim) for claim in claims}, f"{first} decides"),
        "domain": ({(it.domain, it.subdomain) for it in claims}, f"{first} decides"),
    }
    yield from ((name, rule) for name, (values, rule) in views.items() if len(values) > 1)
    for part, (name, rule) in _STRICTER.items():
        if _disagree(claims, part):
            yield name, rule
    for option in OPTIONS:
        if len(set(_values(claims, option))) > 1:
            yield option.annotation, f"{first} decides"


def _values(claims: Sequence[Claim], option: Option) -> list[Value]:
    """Return the values of the claims that set an option, the oldest first."""
    named = (claim.options.access.pass_through for claim in claims)
    return [values[option] for values in named if values and option in values]


def _tunnel(claim: Claim) -> object:
    return claim.tunnel.ref if isinstance(claim.tunnel, ResolvedTunnel) else claim.tunnel


def _disagree(claims: Sequence[Claim], part: str) -> bool:
    opinions = set(_opinions(claims, part))
    if part == "rules":
        named = opinions - {()}
        return len(named) > 1 or any(_behind_login(it, claims) != it for it in named)
    return len(opinions) > 1


def without_unshared(access: Access) -> Access:
    """Return the same without the locks that are empty, since pic may never have set them."""
    unshared: dict[str, Any] = {it: None for it in LOCKS if getattr(access, it) == ""}
    return replace(access, **unshared) if unshared else access


def with_checks(
    access: Access, targets: Sequence[Backend], before: Access
) -> tuple[Access, tuple[Backend, ...]]:
    """Return access and targets that end the health checks that no Ingress asks for any more.

    Args:
        access: What the Ingresses ask for.
        targets: The targets of the host.
        before: What pic has set so far.
    """
    if any(map(_HEALTH, targets)):
        access = replace(access, checked=True)
    if before.checked:
        targets = [it if it.health else replace(it, health=CHECK_OFF) for it in targets]
    return access.ending(before), tuple(targets)
