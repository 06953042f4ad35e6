"""Words the protection of a host, for a digest and for a reader."""

from dataclasses import replace

from pic.model.policy import AccessLevel, AccessPolicy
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


def shown(policy: AccessPolicy) -> str:
    """Return the protection of a host, as a report shows it."""
    level = replace(policy, enabled=True, blocked=False).level
    return _joined(_WORDS.get(level, LOGIN), policy)


def _joined(word: str, policy: AccessPolicy) -> str:
    return " and ".join(filter(None, (word, BLOCK if policy.blocked else ""))) or "public"
