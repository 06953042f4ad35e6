"""Says in one sentence who gets into a host in Pangolin, also by what pic did not set. No I/O.

It follows Pangolin's own order: switch, block, rules, and then any one login method.
"""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pic.core.frozen import frozen
from pic.model.access import ALLOW, DENY, LOCKS, AccessRule
from pic.model.plan import LiveResource
from pic.model.policy import MEMBERS, OPEN, WORDS, AccessPolicy, Part, is_exhaustive, reached
from pic.model.serialise import Json

if TYPE_CHECKING:
    from pic.planning.explain.explanation import Explanation

MOST_NAMED = 10
FOREIGN = " (not set by pic)"
# What neither the list of Pangolin nor the register shows.
_UNLISTED = "rules, members, share links or anything else that others may have set"
_SUBJECTS = {"cidr": "from", "ip": "from", "path": "for", "country": "from country"}
_WORDS = {**WORDS, Part.BLOCKED: "block"}


@frozen
class Ways:
    """The ways into a live host.

    Attributes:
        own: What pic has set there.
        is_read: Whether Pangolin was asked for them. If not, they rest on its list and on `own`.
    """

    live: LiveResource
    own: AccessPolicy
    is_read: bool

    @classmethod
    def of(cls, explained: "Explanation") -> "Ways | None":
        """Return those of a host; None unless it is in Pangolin itself."""
        live, entry, resource = explained.live, explained.entry, explained.resource
        if live is None or not live.published:
            return None
        own = entry.declared if entry else resource.spec.policy if resource else OPEN
        return cls(live, OPEN if live.offered else own, explained.is_read)

    @property
    def policy(self) -> AccessPolicy:
        """Who gets in."""
        return self.live.policy

    @property
    def _unread(self) -> dict[str, str]:
        """Why Pangolin did not show a part that counts, by words such as `share links`."""
        policy = self.policy
        counting = (it for it in _WORDS if policy.sso or it not in MEMBERS)
        return {_WORDS[it]: why for it in counting if (why := policy.unread(it))}

    @property
    def sentence(self) -> str:
        """Who gets in, and what pic has not read."""
        if why := self.live.twin or ("" if self.is_read else self.live.unread):
            return f"pic does not know who gets in: {why}."
        text = self._closed() or self._open()
        return f"{text[0].upper()}{text[1:]}."

    def _closed(self) -> str:
        """Return what makes rules and logins irrelevant; empty for nothing."""
        if not self.policy.enabled:
            return "nobody gets in, because the host is disabled in Pangolin"
        if self.live.is_bare:
            return "nobody gets in, because the host has no backend"
        if port := self.live.port:
            return (
                f"anyone gets in, because {port.protocol.upper()} port {port.number} has no login"
            )
        if self.policy.blocked:
            mark = self._mark(is_own=self.own.blocked)
            return f"nobody gets in, because the host is blocked{mark}"
        return ""

    def _open(self) -> str:
        if self.policy.private:
            text = (
                "the host is private, and admits only the Pangolin clients of"
                f" {_joined([*self._members()])}"
            )
        else:
            text = self._by_rules()
        if self.policy.certificate:
            text = f"of those who have a client certificate{FOREIGN}, {text}"
        if self.policy.shared:
            text = f"under shared policy {self.policy.shared}{FOREIGN}, {text}"
        if not self.is_read:
            return (
                f"judging by Pangolin's list and by what pic has set, {text}. pic has not read"
                f" {_UNLISTED}"
            )
        parts: dict[str, list[str]] = {}
        for part, why in sorted(self._unread.items()):
            parts.setdefault(why, []).append(part)
        unread = [f"{_joined(words)} ({why})" for why, words in parts.items()]
        return (
            f"as far as pic has read, {text}. pic could not read the {'; '.join(unread)}"
            if unread
            else text
        )

    def _by_rules(self) -> str:
        methods = list(self._methods())
        # Without a login, Pangolin does not look at a link.
        if methods and (count := self.policy.links):
            links = "the share link" if count == 1 else f"one of {count} share links"
            methods.append(f"whoever has {links}{self._mark(is_own=False)}")
        login = f"only {_joined(methods)} can log in" if methods else ""
        rules = reached(self.policy.rules)
        if not rules:
            return f"only {_joined(methods)} can get in" if methods else "anyone gets in"
        told = [self._rule(it, has_login=bool(methods)) for it in rules]
        if len(told) > MOST_NAMED + 1:
            rest = rules[MOST_NAMED:-1]
            allowing = sum(it.action == ALLOW for it in rest)
            told[MOST_NAMED:-1] = [f"{len(rest)} more rules follow, of which {allowing} allow"]
        is_total = is_exhaustive(rules)
        if not is_total:
            told.append(f"all others {'must log in' if methods else 'get in'}")
        asks = not is_total or any(it.action not in (ALLOW, DENY) for it in rules)
        return f"the first rule that matches decides: {', '.join(told)}" + (
            f"; {login}" if login and asks else ""
        )

    def _rule(self, rule: AccessRule, *, has_login: bool) -> str:
        subject = f"requests {_SUBJECTS.get(rule.match, f'from {rule.match}')} {rule.value}"
        fates = {ALLOW: "get in without a login" if has_login else "get in", DENY: "are refused"}
        fate = fates.get(rule.action, "must log in" if has_login else "get in")
        mark = self._mark(is_own=rule in self.own.rules)
        return f"{'all remaining requests' if rule.is_total else subject} {fate}{mark}"

    def _methods(self) -> Iterator[str]:
        """Yield who passes the login; nothing if there is none."""
        policy = self.policy
        if policy.sso:
            yield from self._members()
        yield from self._named("whoever reads the mail of", "emails")
        if policy.emails == ():
            which = "whitelist" if not policy.is_read(Part.EMAILS) else "empty whitelist"
            yield f"whoever is on its {which}{self._mark(is_own=False)}"
        for lock in policy.locks:
            yield f"whoever has the {LOCKS[lock]}{self._mark(is_own=lock in self.own.locks)}"

    def _members(self) -> Iterator[str]:
        yield f"administrators{self._mark(is_own=self.own.sso)}"
        yield from self._named("role", "roles")
        yield from self._named("user", "users")
        if count := self.policy.clients:
            yield f"{count} machine client{'' if count == 1 else 's'}{self._mark(is_own=False)}"

    def _named(self, noun: str, part: str) -> Iterator[str]:
        own = {it.lower() for it in getattr(self.own, part) or ()}
        # If some have to be left out, then those that a reader finds in the annotations.
        values = sorted(getattr(self.policy, part) or (), key=lambda it: it.lower() in own)
        for value in values[:MOST_NAMED]:
            yield f"{noun} {value}{self._mark(is_own=value.lower() in own)}"
        if rest := values[MOST_NAMED:]:
            yield f"{len(rest)} more of its {part}"

    def _mark(self, *, is_own: bool) -> str:
        # A policy is marked as a whole.
        return "" if is_own or self.policy.shared else FOREIGN

    def as_json(self) -> Json:
        """Return the sentence with all of its parts; one that was not read is null."""
        policy = self.policy

        def listed(part: Part) -> list[str] | None:
            counts = policy.sso or part not in MEMBERS
            values = [*map(str, getattr(policy, part) or ())] if counts else []
            return None if counts and not policy.is_read(part) and not values else values

        return {
            "sentence": self.sentence,
            "read": self.is_read,
            "enabled": policy.enabled,
            "block": policy.blocked,
            "sso": policy.sso,
            "policy": policy.shared or None,
            **{part.value: listed(part) for part in (Part.RULES, *MEMBERS, Part.EMAILS)},
            "locks": [LOCKS[lock] for lock in policy.locks],
            "clientCertificate": policy.certificate,
            "shareLinks": None if not policy.is_read(Part.LINKS) else policy.links,
            "unread": self._unread,
        }


def _joined(words: Sequence[str]) -> str:
    return f"{', '.join(words[:-1])} and {words[-1]}" if len(words) > 1 else words[0]
