"""Says whether a change of a policy lets anyone else in, and what is left of it without that.

No other code decides whether a change opens a host. No I/O.
"""

from collections.abc import Collection, Iterator
from dataclasses import field, replace

from pic.core.frozen import frozen
from pic.model import rule_lists
from pic.model.access import LOCKS
from pic.model.policy import LOGINS, MEMBERS, SECRETS, AccessLevel, AccessPolicy, Part

# Digests are made of tokens, so no token may ever change.
LOGIN = "login"
BLOCK = "access block"
SSO_ADDED = "sso added"
_NOUNS = {Part.ROLES: "role", Part.USERS: "user", Part.EMAILS: "email"}


@frozen
class Widening:
    """One reason why a visitor might get in who could not before.

    Attributes:
        part: What changes. The end of the last login method counts as one of `sso`.
        token: Names the change in a digest, such as `role Devs added`.
        remark: What a reader needs to know besides; no digest has it.
        way_in: The login method or the member alone, such as `role Devs`; empty for other parts.
    """

    part: Part
    token: str
    remark: str = ""
    way_in: str = field(default="", compare=False)

    def __str__(self) -> str:
        return f"{self.token} ({self.remark})" if self.remark else self.token


def widenings(before: AccessPolicy, after: AccessPolicy) -> list[Widening]:
    """Return the reasons why a visitor might get in who could not before.

    If there is none, there is no such visitor. It may report too much: what changes behind a block
    counts too, since the block can be lifted later. Another value of a password that pic has set
    is a rotation, and no widening.
    """
    if before == after:
        return []
    return [*_served(before, after), *_logins(before, after), *_rules(before, after)]


def needing_approval(before: AccessPolicy, wanted: AccessPolicy) -> list[Widening]:
    """Return the widenings of a change without those that docs/safety.md names as allowed."""
    return [it for it in widenings(before, wanted) if not _is_allowed(it, before, wanted)]


def _is_allowed(widening: Widening, before: AccessPolicy, wanted: AccessPolicy) -> bool:
    if widening.token == SSO_ADDED:
        # Ingresses whose whitelists share no address fall back on a login for administrators.
        # Each role and user that comes with a login is a widening of its own.
        is_named = bool(wanted.roles or wanted.users)
        replaces_whitelist = wanted.emails is None and not widening.remark
        is_told = is_named and (wanted.private or not before.locks)
        return is_told or (not before.locks and (wanted.private or replaces_whitelist))
    # To leave the internet is worth more than the rules of a host that anyone can open.
    is_leaving = wanted.private and not before.has_login and not before.unread(Part.RULES)
    is_public = (
        is_leaving and replace(before, enabled=True, blocked=False).level is AccessLevel.PUBLIC
    )
    return widening.part is Part.RULES and is_public


def _served(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    if before.has_login and not after.has_login:
        yield Widening(Part.SSO, LOGIN)
    if before.blocked and not after.blocked:
        yield Widening(Part.BLOCKED, BLOCK)
    if before.private and not after.private:
        yield Widening(Part.PRIVATE, "no longer private")
    if after.enabled and not before.enabled:
        yield Widening(Part.ENABLED, "enabled again")
    if before.certificate and not after.certificate:
        yield Widening(Part.CERTIFICATE, "client certificate no longer needed")
    if before.shared and before.shared != after.shared:
        yield Widening(Part.SHARED, f"shared policy {before.shared} detached")


def _logins(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    """Yield each way in that joins a login: any one of them lets a visitor in."""
    if not before.has_login:
        return  # whoever passes a login passed before
    for lock, stamp in after.locks.items():
        if lock not in before.locks:
            yield Widening(lock, f"{LOCKS[lock]} added", way_in=LOCKS[lock])
        elif stamp and not before.locks[lock]:
            yield Widening(lock, f"{LOCKS[lock]} replaced", "pic did not set the old one")
    if after.sso and not before.sso:
        unread = next(filter(None, map(after.unread, MEMBERS)), "")
        yield Widening(Part.SSO, SSO_ADDED, unread, way_in="sso")
    yield from _members(before, after)


def _members(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    for part, noun in _NOUNS.items():
        known = _passing(before, part)
        for value in _passing(after, part):
            if not _passes(value, known):
                yield Widening(part, f"{noun} {value} added", way_in=f"{noun} {value}")
    for part, noun in ((Part.LINKS, "share link"), (Part.CLIENTS, "machine client")):
        if getattr(after, part) > getattr(before, part):
            yield Widening(part, f"{noun} added")


def _passing(policy: AccessPolicy, part: Part) -> list[str]:
    """Return the roles, users or addresses by which visitors pass the login."""
    is_in_force = policy.sso or part is Part.EMAILS
    return sorted(getattr(policy, part) or ()) if is_in_force else []


def _passes(value: str, known: Collection[str]) -> bool:
    """Say whether a role, a user or an address is among some; `*@` stands for a whole domain."""
    at = value.rfind("@")
    return value in known or (at >= 0 and f"*{value[at:]}" in known)


def _rules(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    if (why := before.unread(Part.RULES)) and not after.unread(Part.RULES):
        yield Widening(Part.RULES, "unread rules removed", why)
        return
    for phrase in rule_lists.openings(before.rules, after.rules, has_login=before.has_login):
        yield Widening(Part.RULES, phrase)


def restrict(before: AccessPolicy, wanted: AccessPolicy) -> AccessPolicy:
    """Return what to deploy while a change is held.

    It has no widening against `before`, and every part of `wanted` that only closes. The rules are
    one part: if their change opens anything, the old list stays as a whole.
    """
    opening = {it.part for it in widenings(before, wanted)}
    if not opening:
        return wanted
    kept = wanted.taking(before, opening - LOGINS)
    if not opening.isdisjoint(LOGINS):
        kept = kept.taking(_common_login(before, wanted), LOGINS)
    # A private host has members alone. One that needs anything else has to stay on the internet.
    needs_more = kept.rules or kept.certificate or kept.shared or kept.emails is not None
    if kept.private and not before.private and (needs_more or kept.locks or not kept.sso):
        return replace(kept, private=False)
    return kept


def _common_login(before: AccessPolicy, wanted: AccessPolicy) -> AccessPolicy:
    """Return the login that only those pass who pass both; the old one if no method is left."""
    joining = {it.part for it in _logins(before, wanted)}
    kept = wanted.taking(before, joining.intersection((Part.SSO, *SECRETS)))
    for part in joining.intersection(_NOUNS):
        old, new = _passing(before, part), _passing(wanted, part)
        both = {it for it in (*old, *new) if _passes(it, old) and _passes(it, new)}
        is_off = before.emails is None if part is Part.EMAILS else not before.sso
        kept = (
            kept.taking(before, [part])
            if is_off
            else _choosing(kept, part, tuple(sorted(both)), before)
        )
    return kept if kept.has_login else before


def _choosing(kept: AccessPolicy, part: Part, value: object, before: AccessPolicy) -> AccessPolicy:
    """Give a part a value. One that stays as others have set it does not become pic's by that."""
    is_same = value == getattr(before, part)
    return kept.taking(before, [part]) if is_same else kept.setting(part, value)
