"""Words the protection of a host, for a digest and for a reader."""

from dataclasses import replace

from pic.model.policy import AccessLevel, AccessPolicy
from pic.model.secrets import Stamp
from pic.model.widening import BLOCK, LOGIN

_WORDS = {
    AccessLevel.PUBLIC: "",
    AccessLevel.RULES_ONLY: AccessLevel.RULES_ONLY.value,
    AccessLevel.PRIVATE: "private",
}


def token(policy: AccessPolicy) -> str:
    """Return what a digest calls a declared policy. These words must never change."""
    login = "private" if policy.private else LOGIN
    return _joined(login if policy.has_login else "", policy)


def in_full(policy: AccessPolicy) -> list[object]:
    """Return all that a declared policy says, as a digest names it."""
    # A review reads no Secret, so it knows the name and not the version.
    secrets = [(lock, Stamp.of(stamp).secret) for lock, stamp in policy.locks.items()]
    members = [sorted(it or ()) for it in (policy.roles, policy.users, policy.emails)]
    switches = [policy.enabled, policy.blocked, policy.private, policy.sso]
    return [switches, members, secrets, [str(rule) for rule in policy.rules]]


def shown(policy: AccessPolicy) -> str:
    """Return the protection of a host, as a report shows it."""
    level = replace(policy, enabled=True, blocked=False).level
    return _joined(_WORDS.get(level, LOGIN), policy)


def _joined(word: str, policy: AccessPolicy) -> str:
    return " and ".join(filter(None, (word, BLOCK if policy.blocked else ""))) or "public"
