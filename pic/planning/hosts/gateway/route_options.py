"""Combines the options of an HTTPRoute with the defaults of its Gateway."""

from collections.abc import Mapping
from dataclasses import replace

from pic.model.access_control.access import ALLOW, AccessRule
from pic.model.access_control.policy import (
    AccessPolicy,
    has_only_denials,
    make_declared_policy,
    refuses_everyone,
)
from pic.model.ingress import Ingress
from pic.model.notices import Problem, Reason
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim
from pic.planning.sources import annotations
from pic.planning.sources.annotations import PREFIX, IngressOptions
from pic.planning.sources.keys import REQUIRE_LOGIN
from pic.planning.sources.selection import (
    parse_options,
)
from pic.settings.parse import Settings


def select_gateway_defaults(gateway: Ingress) -> dict[str, str | None]:
    """Return the annotations that routes inherit from a Gateway: pic's own, even if misspelt."""
    return {
        key: value
        for key, value in gateway.annotations.items()
        if key.startswith(PREFIX)
        or key in annotations.NAMES
        or annotations.LOOK_ALIKES.resolve_typo(key)
        or annotations.is_bare_protection(gateway, key)
    }


def with_defaults(route: Ingress, defaults: Mapping[str, str | None]) -> Ingress:
    """Return a route with the annotations that it inherits."""
    return replace(route, annotations={**defaults, **route.annotations}) if defaults else route


def merge_route_options(
    route: Ingress,
    defaults: Mapping[str, str | None],
    inherited: IngressOptions,
    settings: Settings,
) -> IngressOptions:
    """Return the options of a route, combined with the options of its Gateway.

    A route can override a default, but it cannot let anyone in whom its Gateway keeps out. If the
    rules of one side only deny, they go first, and the other side's follow. If the first side also
    has a login of its own, the merge turns each `allow` of the other into `pass`.

    Args:
        route: The route, with only its own annotations.
        defaults: The annotations that it inherits.
        inherited: The options of the Gateway alone.
        settings: The settings of the stack.
    """
    own = parse_options(with_defaults(route, defaults), settings, inherited.access)
    # There is nothing to inherit.
    if inherited is annotations.NO_OPTIONS:
        return own
    asks_to_refuse = any(
        refuses_everyone(options.access.rules or ()) for options in (own, inherited)
    )
    rules = _merge_inherited_rules(own, inherited, is_written=f"{PREFIX}rules" in route.annotations)
    own = replace(own, access=replace(own.access, rules=rules))
    has_valid_requirement = inherited.require_login and REQUIRE_LOGIN not in inherited.unclear
    # `merge_access` takes claims, so each set of options is wrapped in a claim without a host.
    sides = [Claim("", route, options=options) for options in (own, inherited)]
    # Take the stricter side of each protection. What is unreadable on either side stays so.
    stricter = replace(
        annotations.with_block_of(own, [inherited]),
        sso=access_merge.has_sso((own, inherited)),
        require_login=own.require_login or inherited.require_login,
        access=access_merge.merge_access(sides),
        role_lists=tuple(access_merge.list_requested_values(sides, "roles")),
        unclear=own.unclear - {REQUIRE_LOGIN} if has_valid_requirement else own.unclear,
        unusable=own.unusable or inherited.unusable,
        mistakes=(*own.mistakes, *inherited.mistakes),
        stops_host=own.stops_host or inherited.stops_host,
        invalid_sso=own.invalid_sso or inherited.invalid_sso,
        has_imposed_sso=any(side.sso for side in (own, inherited))
        and all(side.has_imposed_sso for side in (own, inherited) if side.sso),
        credential_unreadable=own.credential_unreadable or inherited.credential_unreadable,
        protection_unreadable=own.protection_unreadable or inherited.protection_unreadable,
    )
    problems = (*own.problems, *inherited.problems)
    if refuses_everyone(stricter.access.rules or ()) and not asks_to_refuse:
        # Each host of the route reports this.
        return replace(stricter, has_rule_conflict=True, problems=problems)
    message = (
        "the route's annotations would let in more visitors than those of its Gateway, so a visitor"
        " gets in only if both allow it"
    )
    conflict = [Problem(Reason.ANNOTATION_CONFLICT, message)] if stricter != own else []
    return replace(stricter, problems=(*problems, *conflict))


def _merge_inherited_rules(
    route: IngressOptions, gateway: IngressOptions, *, is_written: bool
) -> tuple[AccessRule, ...] | None:
    """Return the rules of a route, joined with its Gateway's if one of the lists only denies.

    A route that only adds denials inherits its Gateway's list behind them. But no `allow` of that
    list may skip a login that the route has asked for by itself. `is_written` says whether
    the route has rules of its own, and not just its Gateway's as a default.
    """
    own = route.access.rules
    inherited = gateway.access.rules
    if not inherited:
        return own
    if has_only_denials(inherited):
        return tuple(dict.fromkeys((*inherited, *(own or ()))))
    route_login = _make_login_policy(route)
    gateway_login = _make_login_policy(gateway)
    has_own_login = route_login.has_login and route_login != gateway_login
    skips_login = has_own_login and any(rule.action == ALLOW for rule in inherited)
    if skips_login and not is_written:
        return None
    if own and has_only_denials(own) and not skips_login:
        return tuple(dict.fromkeys((*own, *inherited)))
    return own


def _make_login_policy(options: IngressOptions) -> AccessPolicy:
    """Return the login that some annotations ask for, as a policy without rules or a block."""
    login = make_declared_policy(
        replace(options.access, rules=None), sso=options.sso, blocked=False
    )
    return replace(login, unseen_login=options.require_login and not login.has_login)
