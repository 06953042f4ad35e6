"""Remembers for each host what has been approved, without asking pic.

The approved protection has a few values for each part, since an edit in the dashboard may or may
not be undone. Whoever would get in with any combination of them is no news.
"""

from dataclasses import dataclass, field
from itertools import product

from tests.histories.doors import (
    LOCKS,
    OF_TENANTS,
    OPEN,
    Door,
    admitted,
)
from tests.histories.exceptions import Excuse

# What the list of Pangolin shows, so that each run reads it.
LISTED = frozenset({"enabled", "private", "sso", "whitelist", "certificate", *LOCKS})


@dataclass
class Record:
    """One host.

    Attributes:
        approved: The values of each part; empty if pic cannot know of any.
        granted: The doors that an acknowledgement has allowed, or that a new host has asked for.
        edited: The parts that are as the administrator has set them, with their values.
        unread: The values that such parts had before, while pic need not have read the new ones.
        named: The parts that pic may take for its own.
        written: Those that it must take for its own.
        owner: The namespace that the host leads to, or last led to.
        stack: The stack that has it, or last had it.
        may_move: Whether another namespace may get it.
        is_moving: Whether a move has been approved or begun, and may not be complete.
        gateway: The namespace of the Gateway that it was published through.
        was_served: Whether it has ever had a backend.
        is_leaving: Whether a run has begun to remove it, so that pic may count from then.
        is_confirmed: Whether its last run was complete, so that pic knows what it has written.
        lost: `register` or `both`, if the stack has lost that and not deployed the host since.
        is_displaced: Whether its resource had another name when the last deployment began.
        sources: Those that pic may have noted for it, as in `Tenants.source`.
        forgotten: The logins that it had at such a loss, which pic then takes for those of others.
    """

    excuse: object
    approved: dict = field(default_factory=dict)
    granted: list = field(default_factory=list)
    edited: dict = field(default_factory=dict)
    unread: dict = field(default_factory=dict)
    named: set = field(default_factory=set)
    written: set = field(default_factory=set)
    owner: str = ""
    stack: str = ""
    may_move: bool = False
    is_moving: bool = False
    gateway: str = ""
    was_served: bool = False
    is_leaving: bool = False
    is_confirmed: bool = False
    lost: str = ""
    is_displaced: bool = False
    sources: set = field(default_factory=set)
    forgotten: set = field(default_factory=set)

    def doors(self):
        """Return each combination of the approved values."""
        return [Door(*it) for it in product(*self.approved.values())] if self.approved else []

    def unapproved(self, visits):
        """Return those of some visits that nothing allows."""
        doors = self.doors()
        visits = visits.difference(*map(admitted, doors))
        granted = (it for door in self.granted for it in _over(door, doors))
        rotated = (it for door in doors for it in _rotated(door))
        if visits:
            visits = visits.difference(*map(admitted, (*granted, *rotated)))
        return visits

    def find_dashboard_login(self, door):
        """Return a door with only those logins of a live one that pic cannot take for its own."""
        logins = {
            part: value
            for part, value in self.edited.items()
            if part in ("sso", "whitelist", *LOCKS)
            and part not in self.named
            and value == getattr(door, part)
        }
        return OPEN.but(**logins)

    def grant(self, asks):
        """Allow what some sources ask for, also one that only keeps a host that it has left."""
        self.granted += [it.but(enabled=True) for it in asked_doors(asks)]

    def approve(self, door):
        """Take what is live as approved. An edit that pic has not undone may still be undone."""
        self.edited = {part: it for part, it in self.edited.items() if getattr(door, part) == it}
        self.unread = {part: it for part, it in self.unread.items() if part in self.edited}
        self.approved = {
            part: {value, *(self.approved.get(part, ()) if part in self.edited else ())}
            for part, value in door.parts().items()
        }

    def edit(self, before, after, *, is_of_pic):
        """Note an edit in the dashboard."""
        for part, value in after.parts().items():
            if value == getattr(before, part):
                continue
            self.edited[part] = value
            if not self.approved:
                continue
            # pic keeps a login that it finds, so it may put that back too.
            is_own = part in self.named or (part, value) in (("sso", False), ("enabled", True))
            is_own = is_own and not self._is_cut(part, before, after)
            if self.excuse(Excuse.REPAIRED, applies=is_of_pic and is_own):
                self.approved[part].add(value)
            else:
                self.unread.setdefault(part, set()).update(self.approved[part])
                self.approved[part] = {value}

    def _is_cut(self, part, before, after):
        """Say whether an edit takes entries off a list that pic is known to have written."""
        old, new = getattr(before, part), getattr(after, part)
        if not self.is_confirmed or self.lost or self.approved[part] != {old}:
            return False
        if part not in self.written or before.but(**{part: new}) != after:
            return False
        if part == "rules":
            exceptions = {rule for rule in old if rule[0] == "ACCEPT"}
            return bool(exceptions - set(new)) and set(old) - exceptions <= set(new)
        is_list = part in ("roles", "users", "whitelist") and None not in (old, new)
        return is_list and bool(old - new)

    def read(self, parts):
        """Note that pic has had to read some parts."""
        self.unread = {part: it for part, it in self.unread.items() if part not in parts}

    def lose_unread(self):
        """Note that the resource has gone with what pic may not have read."""
        for part, values in self.unread.items() if self.approved else ():
            self.approved[part] |= values
            self.excuse(Excuse.NEVER_READ)
        self.unread = {}

    def lose_authorship(self, door):
        """Note that pic takes the locks and members that it has set for those of the dashboard."""
        self.forgotten |= {(it, getattr(door, it)) for it in LOCKS}
        self.forgotten |= {("whitelist", door.whitelist)} if door.whitelist else set()
        # They are not approved yet if a block has kept everyone out since they were set.
        for part in ("roles", "users", "whitelist") if self.approved and door.blocked else ():
            self.approved[part].add(getattr(door, part))

    def pass_on(self, user, heir):
        """Let an account that is made again get in, unless a run has removed the old one."""
        lists = self.approved.get("users", set())
        lists |= {users | {heir} for users in lists if user in users}
        inherited = [
            door.but(users=door.users | {heir}) for door in self.granted if user in door.users
        ]
        self.granted += [door for door in inherited if door not in self.granted]

    def may_forget(self, excuse):
        """Note that a host may come back as a new one, or with the protection that it had."""
        self.granted += self.doors()
        self.forget(excuse)

    def forget(self, excuse=None):
        if excuse:
            self.excuse(excuse, applies=bool(self.approved))
        self.approved, self.unread, self.owner = {}, {}, ""


def asked_doors(asks):
    """Return doors that let in at least whom the Ingresses of a host let in together."""
    doors = [it.door for it in asks]
    # Logins that share no method fall back on that of administrators. So may a host that is kept.
    falls_back = (it.door for it in asks if it.door.has_login and (asks[1:] or it.is_flawed))
    return [*doors, *(it.but(sso=True, private=False) for it in falls_back)]


def _over(asked, doors):
    """Yield an asked door alone, and with the parts of others that may stay beside it."""
    yield from _rotated(asked)
    named = {part: it for part, it in asked.parts().items() if it != getattr(OPEN, part)}
    named |= {"enabled": asked.enabled, "blocked": asked.blocked, "private": asked.private}
    for door in doors:
        yield door.but(**named)
        yield door.but(**{**named, "rules": asked.rules})


def _rotated(door):
    yield door
    locks = [lock for lock in LOCKS if getattr(door, lock) in OF_TENANTS]
    # The third invariant is about whose Secret it is.
    for source in OF_TENANTS if locks else ():
        yield door.but(**dict.fromkeys(locks, source))
