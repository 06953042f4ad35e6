"""Merges what the Ingresses of one host ask for, and says where they disagree. No I/O.

Pangolin protects a host as a whole, so a visitor gets in only if all its sources agree. A source
that asks for a login also refuses the visitors whom only another source names. Apart from that, a
source has no say in a part of the access settings that it does not name. For headers and options
that pic passes through, the oldest source decides. A lock is a password, a PIN or basic auth.
"""

from collections.abc import Iterable, Iterator, Sequence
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
    """Return the access that the claims on a host ask for together. The oldest claim is first.

    A lock is an empty string if one claim names it and another claim asks for a different login.
    """
    access = [claim.options.access for claim in claims]
    if all(it is NO_ACCESS for it in access):
        return NO_ACCESS
    rules = _merged_rules([it.rules for it in access if it.rules is not None])
    return Access(
        _intersection(_requested(claims, "roles")),
        _intersection(_requested(claims, "users")),
        _intersection(_requested(claims, "emails")),
        rules and _behind_login(rules, claims),
        OptionValues({option: next(iter(_values(claims, option)), None) for option in OPTIONS}),
        headers=_first(it.headers for it in access),
        response_headers=_first(it.response_headers for it in access),
        password=_common_stamp(_requested(claims, "password")),
        pincode=_common_stamp(_requested(claims, "pincode")),
        basic_auth=_common_stamp(_requested(claims, "basic_auth")),
        private=_first(it.private for it in access),
    )


def names_lock(options: IngressOptions) -> bool:
    """Say whether a source asks for a password, a PIN or basic auth, even if it gets none."""
    access = options.access
    return access is not NO_ACCESS and any(getattr(access, it) is not None for it in LOCKS)


def has_other_login(options: IngressOptions) -> bool:
    """Say whether a source asks for an email whitelist or a lock."""
    return bool(options.access.emails) or names_lock(options)


def has_sso(options: Sequence[IngressOptions]) -> bool:
    """Say whether the host gets `sso`. Next to a lock, each source with a login must ask for it."""
    if len(options) == 1:
        return options[0].sso
    if not any(it.sso for it in options):
        return False
    if any(map(names_lock, options)):
        return all(it.sso or not has_other_login(it) for it in options)
    return True


def _common_stamp(stamps: Sequence[str]) -> str | None:
    """Return the Secret that all claims name for a lock; "" if they differ, None if none does."""
    if not stamps:
        return None
    return stamps[0] if len(set(stamps)) == 1 else ""


def _requested(claims: Sequence[Claim], part: str) -> list[Any]:
    """Return the values that claims name for `part`, plus an empty value if a claim excludes it."""
    naming = [it for it in claims if getattr(it.options.access, part) is not None]
    named = [getattr(it.options.access, part) for it in naming]
    if not named:
        return named
    # Through a Gateway, namespaces share a host. None of them adds to the login of another.
    logins = {it.ingress.namespace for it in claims if it.options.sso or names_lock(it.options)}
    silent_namespaces = logins - {it.ingress.namespace for it in naming}
    if silent_namespaces or any(_excludes(it.options, part) for it in claims):
        return [*named, ()]
    return named


def _excludes(options: IngressOptions, part: str) -> bool:
    """Say whether a source asks for another login, and so lets nobody in through `part`."""
    access = options.access
    if getattr(access, part) is not None:
        return False
    if part in ("roles", "users"):
        # `sso` alone leaves open which members of the organisation pass.
        is_locked = names_lock(options) and not options.sso
        # No role is left of `sso-roles: Admin`, which lets only administrators pass.
        return access.roles is not None or bool(access.users or access.emails or is_locked)
    return options.sso or has_other_login(options)


def _behind_login(rules: tuple[AccessRule, ...], claims: Sequence[Claim]) -> tuple[AccessRule, ...]:
    """Return the rules so that none skips the login of a source that has no rules itself."""
    if not any(_excludes(claim.options, "rules") for claim in claims):
        return rules
    # An `allow` may be an exception from a `deny` below it, so it cannot just go.
    return tuple(dict.fromkeys(rule.behind_login for rule in rules))


def _first(values: Iterable[T | None]) -> T | None:
    """Return the first value that is not None."""
    return next((value for value in values if value is not None), None)


def _intersection(lists: Iterable[tuple[str, ...]]) -> tuple[str, ...] | None:
    """Return the entries that all lists have, sorted; None if there is no list."""
    named = [frozenset(listed) for listed in lists]
    return tuple(sorted(named[0].intersection(*named))) if named else None


def _merged_rules(lists: Sequence[tuple[AccessRule, ...]]) -> tuple[AccessRule, ...] | None:
    """Return every `deny` rule of the lists, followed by the other rules that all lists have."""
    if len(set(lists)) <= 1:
        return lists[0] if lists else None
    denied = dict.fromkeys(rule for listed in lists for rule in listed if rule.action == DENY)
    others = [it for it in lists[0] if it not in denied and all(it in listed for listed in lists)]
    return (*denied, *others)


def conflicts(claims: Sequence[Claim]) -> Iterator[tuple[str, str]]:
    """Yield the annotations on which claims disagree, each with what happens."""
    oldest_decides = f"{claims[0].ingress.precedence} decides"
    options = [claim.options for claim in claims]
    # A private host implies `sso`, and a disagreement on privacy has a notice of its own.
    ssos = {it.sso for it in options if not it.access.private}
    for name, values, rule in (
        ("sso", ssos, "true wins" if has_sso(options) else _COMMON),
        (VISIBILITY, {it.access.private for it in options}, "private wins"),
        ("block-access", {it.block_access for it in options}, "true wins"),
        ("tunnel", set(map(_tunnel, claims)), oldest_decides),
        ("domain", {(it.domain, it.subdomain) for it in claims}, oldest_decides),
    ):
        if len(values) > 1:
            yield name, rule
    for part, (name, rule) in _STRICTER.items():
        if _disagree(claims, part):
            yield name, rule
    for option in OPTIONS:
        if len(set(_values(claims, option))) > 1:
            yield option.annotation, oldest_decides


def _values(claims: Sequence[Claim], option: Option) -> list[Value]:
    """Return the values of the claims that set an option, the oldest first."""
    named = (claim.options.access.pass_through for claim in claims)
    return [values[option] for values in named if values and option in values]


def _tunnel(claim: Claim) -> object:
    """Return what identifies the tunnel of a claim, for a comparison."""
    return claim.tunnel.ref if isinstance(claim.tunnel, ResolvedTunnel) else claim.tunnel


def _disagree(claims: Sequence[Claim], part: str) -> bool:
    """Say whether the claims ask for different values of one part of the access settings."""
    opinions = set(_requested(claims, part))
    if part == "rules":
        named = opinions - {()}
        return len(named) > 1 or any(_behind_login(it, claims) != it for it in named)
    return len(opinions) > 1


def without_unshared(access: Access) -> Access:
    """Return the access settings without the locks on which the claims have not agreed."""
    unshared: dict[str, Any] = {it: None for it in LOCKS if getattr(access, it) == ""}
    return replace(access, **unshared) if unshared else access


def with_checks(
    access: Access, targets: Sequence[Backend], before: Access
) -> tuple[Access, tuple[Backend, ...]]:
    """Return access and targets so that health checks which no source asks for are turned off.

    Args:
        access: What the Ingresses ask for.
        targets: The targets of the host.
        before: What pic has set so far.
    """
    if any(map(_HEALTH, targets)):
        access = replace(access, checked=True)
    if before.checked:
        targets = [it if it.health else replace(it, health=CHECK_OFF) for it in targets]
    return access.clearing(before), tuple(targets)
