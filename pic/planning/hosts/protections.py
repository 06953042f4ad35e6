"""Describes the access policy of a host, for a digest and for a report."""

from dataclasses import replace

from pic.model.access_control.policy import AccessLevel, AccessPolicy, drop_origin_rules
from pic.model.access_control.secrets import Stamp
from pic.model.access_control.widening import BLOCK, LOGIN

_LEVEL_LABELS = {
    AccessLevel.PUBLIC: "",
    AccessLevel.RULES_ONLY: AccessLevel.RULES_ONLY.value,
    AccessLevel.PRIVATE: "private",
}


def format_digest_token(policy: AccessPolicy) -> str:
    """Return the text for a policy in a digest. It must never change.

    Examples are "public", "private", "login", "access block" and "login and access block".
    """
    login = "private" if policy.private else LOGIN
    return _describe_with_block(login if policy.has_login else "", policy)


def serialise_policy(policy: AccessPolicy) -> list[object]:
    """Return every part of a policy as plain values, from which a digest is made."""
    # Use only the name of each Secret, because a review does not know its version.
    secrets = [
        (credential, Stamp.of(stamp).secret) for credential, stamp in policy.credentials.items()
    ]
    visitors = [sorted(listed or ()) for listed in (policy.roles, policy.users, policy.emails)]
    switches = [policy.enabled, policy.blocked, policy.private, policy.sso]
    return [switches, visitors, secrets, [rule.written for rule in policy.rules]]


def describe_policy(policy: AccessPolicy) -> str:
    """Return the text for a policy in a report, such as "private" or "public"."""
    # The `level` of a blocked or disabled host says only that, and not whether it has a login.
    level = replace(policy, enabled=True, blocked=False).widest_level
    return _describe_with_block(_LEVEL_LABELS.get(level, LOGIN), policy)


def describe_for_digest(policy: AccessPolicy) -> str:
    """Return the text that a digest has in place of `describe_policy`. It must never change.

    The two differ only for a list that admits some countries or an ambiguous path, which a digest
    does not call public.
    """
    level = replace(drop_origin_rules(policy), enabled=True, blocked=False).level
    return _describe_with_block(_LEVEL_LABELS.get(level, LOGIN), policy)


def _describe_with_block(label: str, policy: AccessPolicy) -> str:
    """Return `label`, with the label for a block if the policy has one; "public" for neither."""
    return " and ".join(filter(None, (label, BLOCK if policy.blocked else ""))) or "public"
