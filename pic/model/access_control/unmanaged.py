"""Selects the protection that pic has not set, and defines its form in the register. No I/O.

If someone adds a password in Pangolin's dashboard, and the resource is deleted later, that password
is lost. Only this memory lets pic wait for an approval before the host returns without it. Roles,
users and share links only let visitors in, so they are not kept.
"""

from collections.abc import Iterator
from typing import Any

from pic.core.json_values import Raw, as_int, as_list, as_str
from pic.model import formats
from pic.model.access_control.access import AccessRule, parse_rule
from pic.model.access_control.policy import OPEN, SECRETS, AccessPolicy, Part

# A longer list of rules counts as unknown, and a longer whitelist is cut, so that nobody can fill
# the register from the dashboard.
MOST = 20
UNREAD = "pic could not read or keep them. The API key needs List Resource Rules to read them"


def select_protection(found: AccessPolicy, own: AccessPolicy) -> AccessPolicy:
    """Return the protection of a host in the parts that pic does not manage.

    Args:
        found: The policy in force.
        own: The policy that pic has set.
    """
    if found is OPEN:
        return OPEN
    unmanaged = {part for part in (Part.RULES, Part.EMAILS, *SECRETS) if part not in own.managed}
    # An empty value says that the credential exists, and that pic has not set it from a Secret.
    credentials: dict[str, Any] = {
        part.value: "" for part in found.credentials if part in unmanaged
    }
    emails = None
    if Part.EMAILS in unmanaged and found.emails is not None:
        emails = found.emails[:MOST]
    rules: tuple[AccessRule, ...] = ()
    unknown: dict[Part, str] = {}
    if Part.RULES in unmanaged:
        if len(found.rules) > MOST or found.get_unread_reason(Part.RULES):
            unknown[Part.RULES] = UNREAD
        else:
            rules = found.rules
    kept = AccessPolicy(
        rules=rules,
        emails=emails,
        certificate=found.certificate,
        shared=found.shared,
        unknown=unknown,
        **credentials,
    )
    return OPEN if kept == OPEN else kept


def describe_protections(policy: AccessPolicy) -> Iterator[str]:
    """Yield each protection of a policy without its value, such as "its share links (2)"."""
    if policy.sso:
        yield formats.LOST_SSO
    for credential in policy.credentials:
        yield formats.format_lost_credential(credential)
    if policy.certificate:
        yield formats.LOST_CERTIFICATE
    for part in formats.LOST_LISTS:
        if values := getattr(policy, part):
            count = values if isinstance(values, int) else len(values)
            yield formats.format_lost_list(part, count)


def as_json(policy: AccessPolicy) -> dict[str, object]:
    """Return the stored form; it is empty for no protection."""
    if policy is OPEN:
        return {}
    values = {
        "disabled": not policy.enabled,
        "block": policy.blocked,
        "login": policy.sso,
        "locks": [part.value for part in policy.credentials],
        "rules": [rule.written for rule in policy.rules],
        "unreadRules": bool(policy.get_unread_reason(Part.RULES)),
        "certificate": policy.certificate,
        "sharedPolicy": policy.shared,
    }
    stored: dict[str, object] = {name: value for name, value in values.items() if value}
    # An empty whitelist is stored too, since it lets nobody pass.
    if policy.emails is not None:
        stored["whitelist"] = list(policy.emails)
    return stored


def from_json(value: Raw) -> AccessPolicy:
    """Return the protection that a stored form names.

    Raises:
        MalformedError: A value that should be a list is not one.
    """
    if not value:
        return OPEN
    credential_names = as_list(value.get("locks"), "locks")
    credentials: dict[str, Any] = {part.value: "" for part in SECRETS if part in credential_names}
    emails = tuple(map(as_str, as_list(value.get("whitelist"), "whitelist")))
    return AccessPolicy(
        enabled=value.get("disabled") is not True,
        blocked=value.get("block") is True,
        sso=value.get("login") is True,
        rules=tuple(parse_rule(as_str(line)) for line in as_list(value.get("rules"), "rules")),
        emails=emails if "whitelist" in value else None,
        certificate=value.get("certificate") is True,
        shared=as_int(value.get("sharedPolicy")) or 0,
        unknown={Part.RULES: UNREAD} if value.get("unreadRules") is True else {},
        **credentials,
    )
