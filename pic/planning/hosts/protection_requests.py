"""Says whether a source asks to keep strangers out of its hosts, whatever pic can deploy. No I/O.

The guard blocks a live host that would be public in spite of such a request.
"""

from collections.abc import Iterable
from dataclasses import replace

from pic.model.ingress import Ingress
from pic.model.policy import AccessLevel, AccessPolicy, lets_everyone_in
from pic.planning.desired import ProtectionRequest
from pic.planning.hosts import access_merge, unclear_protection
from pic.planning.sources.annotations import NO_OPTIONS, IngressOptions
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN


def is_open(policy: AccessPolicy) -> bool:
    """Say whether a host is public, or its rules let about everyone skip its login."""
    if policy.level is AccessLevel.LOGIN_OR_RULE:
        return lets_everyone_in(policy.rules)
    return policy.level is AccessLevel.PUBLIC


def find_request(
    sources: Iterable[tuple[Ingress, IngressOptions]], *, has_dashboard: bool
) -> ProtectionRequest | None:
    """Return the request of the first source that keeps strangers out; None if none does.

    Args:
        sources: The sources of one host, each with its parsed annotations.
        has_dashboard: Whether a login from Pangolin's dashboard counts. pic sees none through an
            operator.
    """
    for source, options in sources:
        if options is NO_OPTIONS:
            continue
        if cause := _describe_request(source, options, has_dashboard=has_dashboard):
            return ProtectionRequest(source.about, cause)
    return None


def _describe_request(source: Ingress, options: IngressOptions, *, has_dashboard: bool) -> str:
    """Return the cause of a block, in case the host lacks the protection; "" for no request."""
    title = unclear_protection.name_source(source)
    names_login = options.sso or access_merge.has_other_login(options)
    rules_alone = AccessPolicy(rules=options.access.rules or ())
    would_login_protect = not is_open(replace(rules_alone, sso=True))
    may_mean_login = names_login or options.protection_unreadable
    if (may_mean_login and would_login_protect) or not is_open(rules_alone):
        return (
            f"{title} asks for a protection that pic cannot deploy yet. Correct what the other"
            " warnings name"
        )
    if options.require_login and would_login_protect:
        advice = f"Add {PREFIX}sso or {PREFIX}password-secret-ref"
        if not has_dashboard:
            advice = (
                f"With an operator, a login from the dashboard does not count. Add {PREFIX}sso, or"
                f" use the Integration API for {PREFIX}password-secret-ref"
            )
        return f"{title} has {PREFIX}{REQUIRE_LOGIN}, and visitors would meet no login. {advice}"
    return unclear_protection.describe_unapplied_key(source, options)
