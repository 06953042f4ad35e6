"""Says in one sentence who gets into a host in Pangolin, also by what pic did not set. No I/O.

It follows Pangolin's own order: switch, block, rules, and then any one login method.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pic.core.frozen import frozen
from pic.model import names
from pic.model.access import ALLOW, DENY, LOCKS, AccessRule
from pic.model.plan import HttpConfig, LiveResource, Spec
from pic.model.published import Entrance
from pic.model.serialise import Json
from pic.report.review import Access, access

if TYPE_CHECKING:
    from pic.planning.explain.explanation import Explanation

MOST_NAMED = 10
FOREIGN = " (not set by pic)"
# What neither the list of Pangolin nor the register shows.
_UNLISTED = "rules, members, share links and all else that others may have set"
_SUBJECTS = {"cidr": "from", "ip": "from", "path": "for", "country": "from country"}
WHITELIST = "whitelist"
_WORDS = {"emails": WHITELIST}


def access_by(entrance: Entrance, *, whitelisted: bool) -> Access:
    """Return the one word for who gets in; `whitelisted` is as in an `Explanation`."""
    http = HttpConfig(sso=entrance.sso, block_access=entrance.block)
    rules = _reached(entrance.access.rules or ())
    normal = tuple(replace(it, value="/*") if _is_total(it) else it for it in rules)
    spec = Spec(entrance.enabled, http=http, access=replace(entrance.access, rules=normal))
    return access(spec, {*entrance.locks, *([WHITELIST] if whitelisted else [])})


@frozen
class Ways:
    """The ways into a live host.

    Attributes:
        own: What pic has set there.
        is_read: Whether Pangolin was asked for them. If not, they rest on its list and on `own`.
    """

    live: LiveResource
    entrance: Entrance
    own: Spec
    is_read: bool
    whitelisted: bool = False

    @classmethod
    def of(cls, explained: "Explanation") -> "Ways | None":
        """Return those of a host; None unless it is in Pangolin itself."""
        live, entry = explained.live, explained.entry
        if live is None or not live.published:
            return None
        own = Spec()
        if entry and not live.offered:
            http = HttpConfig(sso=entry.sso, block_access=entry.block_access)
            own = Spec(http=http, access=entry.access)
        elif explained.resource and not live.offered:
            own = explained.resource.spec
        read = explained.entrance
        return cls(live, read or _listed(live), own, read is not None, explained.whitelisted)

    @property
    def sentence(self) -> str:
        """Who gets in, and what pic has not read."""
        if self.live.unread and not self.is_read:
            return f"pic does not know who gets in: {self.live.unread}."
        text = self._closed() or self._open()
        return f"{text[0].upper()}{text[1:]}."

    def _closed(self) -> str:
        """Return what makes rules and logins irrelevant; empty for nothing."""
        if not self.entrance.enabled:
            return "nobody gets in: it is disabled in Pangolin"
        if self.live.is_bare:
            return "nobody gets in: it has no target"
        if port := names.port_of(self.live.host):
            return f"anyone gets in: {port[0].upper()} port {port[1]} has no login"
        if self.entrance.block:
            mark = self._mark(is_own=bool(self.own.http.block_access))
            return f"nobody gets in: it is blocked{mark}"
        return ""

    def _open(self) -> str:
        if self.live.published < 0:
            text = f"only Pangolin's clients get in: those of {_joined([*self._members()])}"
        else:
            text = self._by_rules()
        if self.entrance.policy:
            text = f"by shared policy {self.entrance.policy}{FOREIGN}, {text}"
        if not self.is_read:
            return f"by Pangolin's list and what pic has set, {text}; not read: {_UNLISTED}"
        parts: dict[str, list[str]] = {}
        for part, why in sorted(self.entrance.unread.items()):
            parts.setdefault(why, []).append(part)
        unread = [f"{_joined(words)} ({why})" for why, words in parts.items()]
        return f"as far as pic has read, {text}; not read: {'; '.join(unread)}" if unread else text

    def _by_rules(self) -> str:
        methods = list(self._methods())
        # Without a login, Pangolin does not look at a link.
        if methods and (count := self.entrance.links):
            links = "the share link" if count == 1 else f"one of {count} share links"
            methods.append(f"whoever has {links}{self._mark(is_own=False)}")
        login = f"only {_joined(methods)} can log in" if methods else ""
        rules = _reached(self.entrance.access.rules or ())
        if not rules:
            return f"only {_joined(methods)} can get in" if methods else "anyone gets in"
        told = [self._rule(it, has_login=bool(methods)) for it in rules]
        if len(told) > MOST_NAMED + 1:
            rest = rules[MOST_NAMED:-1]
            allowing = sum(it.action == ALLOW for it in rest)
            told[MOST_NAMED:-1] = [f"{len(rest)} more rules follow, of which {allowing} allow"]
        is_total = _is_total(rules[-1])
        if not is_total:
            told.append(f"all others {'must log in' if methods else 'get in'}")
        asks = not is_total or any(it.action not in (ALLOW, DENY) for it in rules)
        return f"the first rule that fits decides: {', '.join(told)}" + (
            f"; {login}" if login and asks else ""
        )

    def _rule(self, rule: AccessRule, *, has_login: bool) -> str:
        subject = f"requests {_SUBJECTS.get(rule.match, f'from {rule.match}')} {rule.value}"
        fates = {ALLOW: "get in without a login" if has_login else "get in", DENY: "are refused"}
        fate = fates.get(rule.action, "must log in" if has_login else "get in")
        mark = self._mark(is_own=rule in (self.own.access.rules or ()))
        return f"{'all remaining requests' if _is_total(rule) else subject} {fate}{mark}"

    def _methods(self) -> Iterator[str]:
        """Yield who passes the login; nothing if there is none."""
        entrance = self.entrance
        if entrance.sso:
            yield from self._members()
        yield from self._named("whoever reads the mail of", "emails")
        if self.whitelisted and not entrance.access.emails:
            is_empty = self.is_read and WHITELIST not in entrance.unread
            which = "empty whitelist" if is_empty else WHITELIST
            yield f"whoever is on its {which}{self._mark(is_own=False)}"
        for lock, word in LOCKS.items():
            if lock in entrance.locks:
                yield f"whoever has the {word}{self._mark(is_own=lock in self.own.access.locks)}"

    def _members(self) -> Iterator[str]:
        yield f"administrators{self._mark(is_own=bool(self.own.http.sso))}"
        yield from self._named("role", "roles")
        yield from self._named("user", "users")
        if count := self.entrance.clients:
            yield f"{count} machine client{'' if count == 1 else 's'}{self._mark(is_own=False)}"

    def _named(self, noun: str, part: str) -> Iterator[str]:
        own = {it.lower() for it in getattr(self.own.access, part) or ()}
        # If some have to be left out, then those that a reader finds in the annotations.
        values = sorted(getattr(self.entrance.access, part) or (), key=lambda it: it.lower() in own)
        for value in values[:MOST_NAMED]:
            yield f"{noun} {value}{self._mark(is_own=value.lower() in own)}"
        if rest := values[MOST_NAMED:]:
            yield f"{len(rest)} more of its {part}"

    def _mark(self, *, is_own: bool) -> str:
        # A policy is marked as a whole.
        return "" if is_own or self.entrance.policy else FOREIGN

    def as_json(self) -> Json:
        """Return the sentence with all of its parts; one that was not read is null."""
        entrance, parts = self.entrance, self.entrance.access
        lists = {name: getattr(parts, name) for name in ("rules", "roles", "users", "emails")}
        unread: Collection[str] = entrance.unread if self.is_read else (*lists, "share links")
        return {
            "sentence": self.sentence,
            "read": self.is_read,
            "enabled": entrance.enabled,
            "block": entrance.block,
            "sso": entrance.sso,
            "policy": entrance.policy or None,
            **{
                name: None
                if it is None and _WORDS.get(name, name) in unread
                else [*map(str, it or ())]
                for name, it in lists.items()
            },
            "locks": [word for lock, word in LOCKS.items() if lock in entrance.locks],
            "shareLinks": None if "share links" in unread else entrance.links,
            "unread": dict(entrance.unread),
        }


def _listed(live: LiveResource) -> Entrance:
    """Return what the list of Pangolin and the register say."""
    spec = live.spec
    return Entrance(
        enabled=spec.enabled is not False,
        block=bool(spec.http.block_access),
        sso=bool(spec.http.sso),
        access=replace(spec.access, password=None, pincode=None, basic_auth=None),
        locks=live.locks,
        policy=live.policy,
    )


def _is_total(rule: AccessRule) -> bool:
    # A range is of one IP version, and the country `ALL` skips private addresses.
    return rule.match == "path" and set(filter(None, rule.value.split("/"))) == {"*"}


def _reached(rules: Sequence[AccessRule]) -> Sequence[AccessRule]:
    """Return the rules up to the first that fits every request."""
    return rules[: next((at + 1 for at, it in enumerate(rules) if _is_total(it)), None)]


def _joined(words: Sequence[str]) -> str:
    return f"{', '.join(words[:-1])} and {words[-1]}" if len(words) > 1 else words[0]
