"""Merges the access settings of the Ingresses of one host, and says where they disagree. No I/O.

Pangolin protects a host as a whole, so a visitor gets in only if all its sources agree. A source
that asks for a login also refuses the visitors whom only another source names. Apart from that, a
source has no say in a part of the access settings that it does not name. For headers and options
that pic passes through, the oldest source decides.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import takewhile
from typing import Any

from pic.model.access_control.access import (
    ALLOW,
    CREDENTIALS,
    DENY,
    NO_ACCESS,
    PASS,
    Access,
    AccessRule,
)
from pic.model.access_control.meant_rules import select_written_rules, with_meant_rules
from pic.model.access_control.policy import (
    AccessPolicy,
    has_only_denials,
    make_declared_policy,
    refuses_everyone,
)
from pic.model.backends import CHECK_OFF, Backend
from pic.model.host_kinds import HostKind
from pic.model.ingress import PathType
from pic.model.pass_through import OPTIONS, Option, OptionValues, Value
from pic.model.published import fold_user_name
from pic.planning.hosts.claims import Claim
from pic.planning.hosts.rules import ResolvedTunnel
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import PASSING, PREFIX, VISIBILITY
from pic.planning.sources.paths import has_pattern
lazy from pic.model.access_control.widening import list_common_members

# The outcome where Ingresses disagree on a part of `Access`.

_ONLY_COMMON_METHODS = "only the authentication methods that all of them have apply"
_OUTCOMES = {
    **dict.fromkeys(("roles", "users", "emails"), "only the entries that all of them list apply"),
    "rules": "every deny rule applies, and any other rule applies only if all of them have it",
    **dict.fromkeys(CREDENTIALS, _ONLY_COMMON_METHODS),
}


def merge_access(claims: Sequence[Claim]) -> Access:
    """Return the access that the claims on a host ask for together. The oldest claim is first.

    Roles, users and emails are those that all claims allow, and every `deny` rule applies. Headers
    and other options come from the oldest claim that sets them. A credential is an empty string if
    one claim names it and another claim asks for a different login.
    """
    access = [claim.options.access for claim in claims]
    if all(requested is NO_ACCESS for requested in access):
        return NO_ACCESS
    emails = list_requested_values(claims, "emails")
    return Access(
        _intersect_lists(list_requested_values(claims, "roles")),
        _intersect_lists(list_requested_values(claims, "users")),
        list_common_members(emails) if emails else None,
        _merge_claim_rules(claims),
        OptionValues(
            {option: next(iter(_list_option_values(claims, option)), None) for option in OPTIONS}
        ),
        headers=_find_first_value(requested.headers for requested in access),
        response_headers=_find_first_value(requested.response_headers for requested in access),
        password=_find_common_stamp(list_requested_values(claims, "password")),
        pincode=_find_common_stamp(list_requested_values(claims, "pincode")),
        basic_auth=_find_common_stamp(list_requested_values(claims, "basic_auth")),
        private=_find_first_value(requested.private for requested in access),
    )


def merge_policy(claims: Sequence[Claim]) -> AccessPolicy:
    """Return the access policy that the claims on a host ask for together."""
    options = [claim.options for claim in claims]
    return make_declared_policy(
        merge_access(claims),
        sso=has_sso(options),
        blocked=any(source_options.block_access for source_options in options),
    )


def names_credential(options: IngressOptions) -> bool:
    """Say whether a source names a password, a PIN or basic auth, even with an unusable Secret."""
    access = options.access
    return access is not NO_ACCESS and any(
        getattr(access, credential) is not None for credential in CREDENTIALS
    )


def has_other_login(options: IngressOptions) -> bool:
    """Say whether a source asks for an email whitelist or a credential."""
    return bool(options.access.emails) or names_credential(options)


def asks_for_login(options: IngressOptions) -> bool:
    """Say whether a source names any login method, or requires one from elsewhere."""
    return options.sso or options.require_login or has_other_login(options)


def may_name_login(options: IngressOptions) -> bool:
    """Say whether a source names a login, or has an unreadable protection that may be one."""
    return options.sso or options.protection_unreadable or has_other_login(options)


def has_sso(options: Sequence[IngressOptions]) -> bool:
    """Say whether a host gets the login `sso`, given the options of each of its sources.

    Usually one source that asks for `sso` is enough. But `sso` lets users in without a password, a
    PIN or basic auth. So if any source names such a credential, every source that asks for a login
    must also ask for `sso`.
    """
    if not any(source_options.sso for source_options in options):
        return False
    if any(map(names_credential, options)):
        return all(
            source_options.sso or not has_other_login(source_options) for source_options in options
        )
    return True


def has_disjoint_whitelists(claims: Sequence[Claim]) -> bool:
    """Say whether whitelists are the only login of some claims, and have no address in common."""
    options = [claim.options for claim in claims]
    if has_sso(options) or any(map(names_credential, options)):
        return False
    lists = list_requested_values(claims, "emails")
    return bool(lists) and not list_common_members(lists)


def _find_common_stamp(stamps: Sequence[str]) -> str | None:
    """Return the Secret that claims name for a credential; "" if they differ, None if none does."""
    if not stamps:
        return None
    return stamps[0] if len(set(stamps)) == 1 else ""


def list_requested_values(claims: Sequence[Claim], part: str) -> list[Any]:
    """Return the value of each claim that sets `part`, a field of `Access` such as "roles".

    The caller keeps what all values have in common. So `()`, which means nobody, is added if a
    claim or a namespace asks for a login that does not include this part.
    """
    setters = [claim for claim in claims if getattr(claim.options.access, part) is not None]
    values = [getattr(claim.options.access, part) for claim in setters]
    if not values:
        return values
    if part == "users" and len(values) > 1:
        values = [tuple(sorted(set(map(fold_user_name, names)))) for names in values]
    # Namespaces may share a host through a Gateway. If one asks for a login and does not set this
    # part, the others must not use the part to let in more visitors.
    login_namespaces = {
        claim.ingress.namespace
        for claim in claims
        if claim.options.sso or names_credential(claim.options)
    }
    without_part = login_namespaces - {claim.ingress.namespace for claim in setters}
    if without_part or any(_has_login_without(claim.options, part) for claim in claims):
        return [*values, ()]
    return values


def _has_login_without(options: IngressOptions, part: str) -> bool:
    """Say whether a source asks for a login that leaves out `part`, a field of `Access`.

    Such a source lets nobody in through that part. For example, a source with only a password
    admits no "emails", even if another source of the host lists some.
    """
    access = options.access
    if getattr(access, part) is not None:
        return False
    if part in ("roles", "users"):
        # `sso` alone does not say who may log in, so another source may name roles and users.
        has_credential_only = names_credential(options) and not options.sso
        # Empty roles count too: `sso-roles: Admin` is parsed as (), for administrators only.
        return access.roles is not None or bool(
            access.users or access.emails or has_credential_only
        )
    return options.sso or has_other_login(options)


def _merge_claim_rules(claims: Sequence[Claim]) -> tuple[AccessRule, ...] | None:
    """Return the rules of a host; None if no source has any."""
    lists = _collect_rule_lists(claims)
    if not lists:
        return None
    # The proof for an added rule needs the whole list, so they are added anew.
    return with_meant_rules(_keep_rules_behind_login(_merge_rule_lists(lists), claims))


def _collect_rule_lists(claims: Sequence[Claim]) -> list[tuple[AccessRule, ...]]:
    """Return the written list of rules of each claim that has one."""
    lists = (claim.options.access.rules for claim in claims)
    return [select_written_rules(rules) for rules in lists if rules is not None]


def _keep_rules_behind_login(
    rules: tuple[AccessRule, ...], claims: Sequence[Claim]
) -> tuple[AccessRule, ...]:
    """Return the rules, changed so that they do not skip a login that another source asks for.

    If a source has a login, and no rules or only denials, each `allow`, which skips the login,
    becomes `pass`, which asks for it. Otherwise the rules are unchanged.
    """
    with_login = (claim.options for claim in claims if asks_for_login(claim.options))
    if not any(has_only_denials(options.access.rules or ()) for options in with_login):
        return rules
    # An `allow` may be an exception from a `deny` below it, so it cannot just go.
    return tuple(dict.fromkeys(rule.behind_login for rule in rules))


def has_rule_conflict(claims: Sequence[Claim]) -> bool:
    """Say whether the merged rules refuse everyone, although no source or Gateway asks for that."""
    for options in (claim.options for claim in claims):
        if refuses_everyone(options.access.rules or ()) and not options.has_rule_conflict:
            return False
    return refuses_everyone(_merge_claim_rules(claims) or ())


def _find_first_value[T](values: Iterable[T | None]) -> T | None:
    """Return the first value that is not None."""
    return next((value for value in values if value is not None), None)


def _intersect_lists(lists: Iterable[tuple[str, ...]]) -> tuple[str, ...] | None:
    """Return the entries that all lists have, sorted; None if there is no list."""
    named = [frozenset(listed) for listed in lists]
    return tuple(sorted(named[0].intersection(*named))) if named else None


def _merge_rule_lists(lists: Sequence[tuple[AccessRule, ...]]) -> tuple[AccessRule, ...]:
    """Return one list of access rules from the lists of several sources.

    The denials with which any list begins go first, and so does a list of only denials. If the
    lists agree on the rest, it follows as it is. For example, `deny path /admin` and `pass country
    DE, deny path /*` give those three rules. Otherwise every `deny` rule comes first, followed by
    the other rules that all the remaining lists have.
    """
    first, rests = _split_at_denials(lists)
    if len(set(rests)) <= 1:
        return (*first, *rests[0]) if rests else first
    denied = dict.fromkeys(rule for listed in lists for rule in listed if rule.action == DENY)
    others = [
        rule for rule in rests[0] if rule not in denied and all(rule in rest for rest in rests)
    ]
    return (*denied, *others)


def _split_at_denials(
    lists: Sequence[tuple[AccessRule, ...]],
) -> tuple[tuple[AccessRule, ...], list[tuple[AccessRule, ...]]]:
    """Return the denials with which the lists begin, and the rest of each list that has more."""
    first = dict.fromkeys(
        rule for listed in lists for rule in takewhile(lambda rule: rule.action == DENY, listed)
    )
    rests = (tuple(rule for rule in listed if rule not in first) for listed in lists)
    return tuple(first), [rest for rest in rests if rest]


def find_conflicts(claims: Sequence[Claim], kind: HostKind) -> Iterator[tuple[str, str]]:
    """Yield each annotation on which a host's claims disagree, with the outcome as text.

    An example is `("block-access", "true wins")`. The oldest claim is first in `claims`.
    """
    oldest_decides = f"{claims[0].ingress.precedence} decides"
    options = [claim.options for claim in claims]
    # A private host implies `sso`, and a disagreement on privacy has a notice of its own.
    sso_values = {
        source_options.sso for source_options in options if not source_options.access.private
    }
    logins = set(map(asks_for_login, options))
    if len(logins) > 1 and not any(source_options.access.private for source_options in options):
        yield "sso" if len(sso_values) > 1 else "a login", _describe_shared_login(claims)
        sso_values = set()
    for name, values, outcome in (
        ("sso", sso_values, "true wins" if has_sso(options) else _ONLY_COMMON_METHODS),
        (VISIBILITY, {source_options.access.private for source_options in options}, "private wins"),
        ("block-access", {source_options.block_access for source_options in options}, "true wins"),
        (kind.tunnel, set(map(_make_tunnel_key, claims)), oldest_decides),
        ("domain", {(claim.domain, claim.subdomain) for claim in claims}, oldest_decides),
    ):
        if len(values) > 1:
            yield name, outcome
    for part, outcome in _OUTCOMES.items():
        if _has_disagreement(claims, part):
            yield PASSING[part], outcome
    for option in OPTIONS:
        if len(set(_list_option_values(claims, option))) > 1:
            yield option.annotation, oldest_decides


def _describe_shared_login(claims: Sequence[Claim]) -> str:
    """Say what visitors meet if only some claims ask for a login, and which rules confine it."""
    if any(claim.options.access.rules for claim in claims):
        return "the login wins, so visitors meet it at every path that no allow rule opens"
    outcome = "the login wins, so visitors meet it at every path"
    actions: dict[str, str] = {}
    for claim in sorted(claims, key=lambda claim: asks_for_login(claim.options)):
        if not claim.paths or has_pattern(claim.paths):
            return outcome
        for path in claim.paths:
            pattern = path.path if path.kind is PathType.EXACT else f"{path.path.rstrip('/')}/*"
            actions[pattern] = PASS if asks_for_login(claim.options) else ALLOW
    # The first rule that fits decides, and what no rule fits meets the login.
    patterns = sorted(actions, key=lambda it: (-len(it.rstrip("/*")), it.endswith("*"), it))
    while patterns and actions[patterns[-1]] == PASS:
        patterns.pop()
    if not patterns:
        return outcome
    rules = ", ".join(f"{actions[pattern]} path {pattern}" for pattern in patterns)
    advice = f'{outcome}. To keep it to its own paths, give each of them {PREFIX}rules: "{rules}"'
    is_rest_public = actions.get("/*") == ALLOW
    return advice + ". A later path then needs its own pass to get the login" * is_rest_public


def _list_option_values(claims: Sequence[Claim], option: Option) -> list[Value]:
    """Return the values of the claims that set an option, the oldest first."""
    named = (claim.options.access.pass_through for claim in claims)
    return [values[option] for values in named if values and option in values]


def _make_tunnel_key(claim: Claim) -> object:
    """Return a value that is equal for claims with the same tunnel, or the same tunnel problem."""
    return claim.tunnel.ref if isinstance(claim.tunnel, ResolvedTunnel) else claim.tunnel


def _has_disagreement(claims: Sequence[Claim], part: str) -> bool:
    """Say whether claims ask for different values of `part`, a field of `Access`."""
    if part != "rules":
        return len(set(list_requested_values(claims, part))) > 1
    # Denials that go first are no disagreement. A source without further rules disagrees only if
    # another source's `allow` would skip its login.
    _, rests = _split_at_denials(_collect_rule_lists(claims))
    return len(set(rests)) > 1 or any(
        _keep_rules_behind_login(rest, claims) != rest for rest in rests
    )


def without_unshared_credentials(access: Access) -> Access:
    """Return the access without each password, PIN or basic auth that the claims do not share.

    `merge_access` marks such a credential with an empty string, which becomes None here.
    """
    unshared: dict[str, Any] = {
        credential: None for credential in CREDENTIALS if getattr(access, credential) == ""
    }
    return replace(access, **unshared) if unshared else access


def with_unused_switched_off(
    access: Access, backends: Sequence[Backend], before: Access
) -> tuple[Access, tuple[Backend, ...]]:
    """Return the access and backends to declare, with each unwanted setting switched off.

    Pangolin keeps a setting that is merely left out. So each part of access that only `before` sets
    gets an empty value. Likewise, if pic has switched health checks on before, each backend without
    a check gets a disabled one. `Access.checked` remembers that a backend has a check.

    Args:
        access: The access that the Ingresses ask for.
        backends: The backends of the host.
        before: The access that pic has set so far.
    """
    if any(backend.health for backend in backends):
        access = replace(access, checked=True)
    if before.checked:
        backends = [
            backend if backend.health else replace(backend, health=CHECK_OFF)
            for backend in backends
        ]
    return access.with_cleared_parts(before), tuple(backends)
