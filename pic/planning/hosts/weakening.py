"""Says by which of its values a change of access as code lets more visitors pass. No I/O.

Rules count in their order, before the login. So it matters which rules come and go, and which of
two kept ones comes first. Where pic cannot tell whether anyone profits, it says so all the same: an
acknowledgement is cheaper than an open host.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from typing import Any

from pic.core.frozen import frozen
from pic.model.access import ALLOW, DENY, LOCKS, OPENNESS, PASS, Access, AccessRule
from pic.model.plan import LiveResource, Resource, Spec
from pic.model.register import HostEntry
from pic.planning.sources.access_values import is_possible

# How a phrase names one value of each part that lists who may pass.
_NOUNS = {"roles": "role", "users": "user", "emails": "email"}
# The parts that are no list: any member's login, and that only Pangolin's clients reach a host.
SSO, PRIVATE = "sso", "private"


@frozen
class Posture:
    """What decides who passes at a host.

    Attributes:
        sso: Whether members of the organisation can log in.
        access: Its parts; one that is None is unknown, and changes nothing.
        others: The locks that Pangolin has, and that pic has not set.
    """

    sso: bool
    access: Access
    others: frozenset[str] = frozenset()

    @classmethod
    def of(cls, spec: Spec) -> "Posture":
        """Return that of a spec."""
        return cls(bool(spec.http.sso), spec.access)

    @classmethod
    def of_live(cls, live: LiveResource) -> "Posture":
        """Return that of what is live."""
        spec = live.spec
        return cls(bool(spec.http.sso), spec.access, live.locks.difference(spec.access.locks))

    @classmethod
    def known(cls, entry: HostEntry, live: LiveResource | None) -> "Posture":
        """Return that of a host: what pic has set counts, and else what is live."""
        spec = live.spec if live else Spec()
        access = entry.access.over(spec.access)
        rules = access.rules and tuple(filter(is_possible, access.rules))
        others = live.locks.difference(access.locks) if live else frozenset()
        return cls(entry.sso or bool(spec.http.sso), replace(access, rules=rules), others)

    @property
    def locks(self) -> frozenset[str]:
        """The locks that let a visitor in, whoever has set them."""
        return self.others.union(self.access.locks)

    @property
    def has_login(self) -> bool:
        """Whether a visitor whom no rule concerns has to log in."""
        return bool(self.sso or self.access.has_login or self.others)

    def passing(self, part: str) -> frozenset[str]:
        """Return the values of a part by which visitors pass the login."""
        is_in_force = self.sso or part == "emails"
        return frozenset(getattr(self.access, part) or ()) if is_in_force else frozenset()


def lost(resource: Resource, objects: Sequence[LiveResource]) -> Iterator[str]:
    """Yield what a resource loses or loosens, compared with the live objects of its host."""
    spec = resource.spec
    if not spec.has_login and any(live.spec.has_login for live in objects):
        yield "sso"
    if any(live.spec.http.block_access for live in objects) and not spec.http.block_access:
        yield "blockAccess"
    if may_loosen(resource, objects):
        before, after = map(Posture.of_live, objects), Posture.of(spec)
        yield from dict.fromkeys(it for old in before for it in phrases(old, after))


def may_loosen(resource: Resource, objects: Sequence[LiveResource]) -> bool:
    """Say whether `weakened` can find anything; for most hosts it cannot."""
    for live in objects:
        if live.locks or live.spec.access.private:
            return True
    return resource.spec.access.protects


def phrases(before: Posture, after: Posture) -> tuple[str, ...]:
    """Return what weakens a host, such as `role Devs added`; empty if nothing does."""
    return tuple(phrase for it in weakened(before, after) for phrase in it[1])


def weakened(before: Posture, after: Posture) -> Iterator[tuple[str, list[str]]]:
    """Yield each part that weakens a host, with the phrases that say how, if no other says it."""
    if before.access.private and not after.access.private:
        public = replace(before, access=replace(before.access, private=None))
        yield PRIVATE, ["no longer private", *phrases(public, after)]
        return
    yield from _methods(before, after)
    for part, noun in _NOUNS.items():
        # Whoever passes a login passed before, if there was none.
        if before.has_login and getattr(after.access, part) is not None:
            known = before.passing(part)
            added = [it for it in sorted(after.passing(part)) if not _passed(it, known)]
            if added:
                yield part, [f"{noun} {value} added" for value in added]
    if after.access.rules is not None and (found := list(_rules(before, after))):
        yield "rules", found


def _methods(before: Posture, after: Posture) -> Iterator[tuple[str, list[str]]]:
    """Yield each method that joins a login: any one of them lets a visitor in."""
    if not before.has_login:
        return
    for lock in after.access.locks:
        if lock not in before.locks:
            yield lock, [f"{LOCKS[lock]} added"]
    # A private host has no lock, and its members come in by their clients alone.
    # In place of a whitelist, `sso` is what Ingresses fall back on that share no address.
    is_added = after.sso and not before.sso and (before.locks or after.access.emails)
    if is_added and not after.access.private:
        is_named = not before.locks and (after.access.roles or after.access.users)
        # Digests are made of the phrases, and those of roles and users say it already.
        yield SSO, [] if is_named else ["sso added"]


def _passed(value: str, before: Collection[str]) -> bool:
    """Say whether a role, a user or an address passed before; `*@` stands for a whole domain."""
    at = value.rfind("@")
    return value in before or (at >= 0 and f"*{value[at:]}" in before)


def _rules(before: Posture, after: Posture) -> Iterator[str]:
    old, new = before.access.rules or (), after.access.rules or ()
    if old == new:
        return
    is_closed = before.has_login or any(rule.action != ALLOW for rule in old)
    old = tuple(_successor(rule, old, new) for rule in old)
    for at, rule in enumerate(new):
        if (
            rule not in old
            and is_closed
            and _opens(rule, [it for it in new[at + 1 :] if it in old])
        ):
            yield f"{rule} added"
    for at, rule in enumerate(old):
        if rule not in new and _closes(rule, [it for it in old[at + 1 :] if it in new]):
            yield f"{rule} removed"
    yield from _reordered(old, new)


def _successor(
    rule: AccessRule, old: Sequence[AccessRule], new: Sequence[AccessRule]
) -> AccessRule:
    """Return the `pass` that replaces an `allow`, which opens nothing in its place, or the rule."""
    stricter = rule.behind_login
    return stricter if rule not in new and stricter in new and stricter not in old else rule


def _opens(rule: AccessRule, below: Sequence[AccessRule]) -> bool:
    # To pass on to the login is only then more than before, if another rule would refuse.
    return rule.action == ALLOW or (rule.action == PASS and _has(DENY, below))


def _closes(rule: AccessRule, below: Sequence[AccessRule]) -> bool:
    return rule.action == DENY or (rule.action == PASS and _has(ALLOW, below))


def _has(action: str, rules: Sequence[AccessRule]) -> bool:
    return any(rule.action == action for rule in rules)


def _reordered(old: Sequence[AccessRule], new: Sequence[AccessRule]) -> Iterator[str]:
    kept = [(rule, old.index(rule)) for rule in new if rule in old]
    for (first, was_first), (second, was_second) in combinations(kept, 2):
        is_turned = was_first > was_second
        if is_turned and OPENNESS.index(first.action) > OPENNESS.index(second.action):
            yield f"{first} before {second}"


def with_login(resource: Resource, entry: HostEntry) -> Resource:
    """Return a resource that keeps the login it had: the same visitors pass it."""
    return _with_methods(resource, Posture(entry.sso or not entry.has_login, entry.access))


def _with_methods(resource: Resource, before: Posture) -> Resource:
    had, spec = before.access, resource.spec
    locks: dict[str, Any] = had.locks
    access = Access(had.roles, had.users, had.emails, **locks).over(spec.access)
    http = replace(spec.http, sso=bool(spec.http.sso) or before.sso)
    return replace(resource, spec=replace(spec, http=http, access=access))


def as_strict(resource: Resource, before: Posture) -> Resource:
    """Return a resource of the same visibility that lets only those pass who passed before.

    Rules stay as they were, since a part of them may mean something else without the rest.
    """
    after = Posture.of(resource.spec)
    parts = [part for part, _ in weakened(before, after)]
    values: dict[str, Any] = {it: _strict(it, before, after) for it in parts if it != SSO}
    access, sso = replace(after.access, **values), after.sso and SSO not in parts
    strict = replace(resource.spec, http=replace(resource.spec.http, sso=sso), access=access)
    resource = replace(resource, spec=strict)
    # Where the method has to wait that comes in place of the login, the login stays.
    is_open = after.has_login and not (strict.has_login or before.others)
    return _with_methods(resource, before) if is_open else resource


def _strict(part: str, before: Posture, after: Posture) -> object:
    if part in LOCKS:
        return None
    old, new = getattr(before.access, part) or (), getattr(after.access, part) or ()
    kept = old if part == "rules" else tuple(it for it in new if _passed(it, old))
    # An empty whitelist would be none.
    return kept or (old if part == "emails" else ())
