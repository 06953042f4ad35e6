"""Asks the judge of the simulated Pangolin who gets in, at a live host or with given protection."""

from dataclasses import replace
from functools import cache
from typing import NamedTuple

from dev.pangolin_api import Policy, Route, Visitor
from dev.pangolin_api.visitors import Gate
from tests.histories.pangolin import ADMIN, ANN, BOB, CLIENT, DEVS, NAMESAKE, OPS
from tests.histories.steps import NAMESPACES

HAND = "hand"
# The column of each lock.
LOCKS = {"password": "passwordId", "pincode": "pincodeId", "basic": "headerAuthId"}
# Who knows a value: the Secret of a namespace in one of its versions, or the administrator.
OF_TENANTS = tuple(f"{name}-{it}" for name in NAMESPACES for it in ("first", "second"))
SOURCES = (*OF_TENANTS, HAND)
LINK = "token"
PATHS = ("/", "/admin")
# A rule for an origin has to tell the two strangers apart, so only one has a known region.
PLACES = {
    "outside": {"ip": "203.0.113.7", "country": "NL", "asn": "AS64500", "regions": ("150",)},
    "abroad": {"ip": "198.51.100.7", "country": "DE", "asn": "AS64501"},
    "office": {"ip": "10.1.2.3", "country": "NL", "asn": ""},
}
_DEVICE = 9


def secret(lock, source):
    """Return what a visitor has to know for the lock of a source."""
    word = f"word-{source}"
    pincode = str(100_000 + SOURCES.index(source))
    return {"password": word, "pincode": pincode, "basic": f"guest:{word}"}[lock]


_MEMBERS = {
    "admin": Visitor(user="admin", roles=(ADMIN,)),
    "dev": Visitor(user="dev", roles=(DEVS,)),
    "ops": Visitor(user="ops", roles=(OPS,)),
    "ann": Visitor(user=ANN),
    "bob": Visitor(user=BOB),
    "namesake": Visitor(user=NAMESAKE),
}
VISITORS = {
    "anonymous": Visitor(),
    **_MEMBERS,
    **{f"{name} with a client": replace(it, client=_DEVICE) for name, it in _MEMBERS.items()},
    "printer with a client": Visitor(client=CLIENT),
    "eve by mail": Visitor(email="eve@example.org"),
    "joe by mail": Visitor(email="joe@example.org"),
    "link": Visitor(link=LINK),
    "certificate": Visitor(certificate=True),
    "admin with a certificate": replace(_MEMBERS["admin"], certificate=True),
    **{f"{lock} {it}": Visitor(**{lock: secret(lock, it)}) for lock in LOCKS for it in SOURCES},
}


class Visit(NamedTuple):
    who: str
    address: str
    path: str


VISITS = {
    Visit(who, address, path): replace(visitor, **place)
    for who, visitor in VISITORS.items()
    for address, place in PLACES.items()
    for path in PATHS
}
ANONYMOUS = frozenset(it for it in VISITS if it.who == "anonymous")
STRANGERS = frozenset(it for it in ANONYMOUS if it.address != "office")
ADMINS = frozenset(it for it in VISITS if it.who.startswith("admin"))
NOBODY = frozenset()


class Door(NamedTuple):
    """All that protects a resource, in parts that can be set one by one.

    Attributes:
        whitelist: The addresses; None while it is off.
        rules: Action, match and value of those that apply.
        password: The source of its value; empty for none. So are `pincode` and `basic`.
    """

    enabled: bool = True
    blocked: bool = False
    private: bool = False
    sso: bool = False
    roles: frozenset = frozenset()
    users: frozenset = frozenset()
    clients: frozenset = frozenset()
    whitelist: frozenset | None = None
    rules: tuple = ()
    password: str = ""
    pincode: str = ""
    basic: str = ""
    link: bool = False
    certificate: bool = False

    @property
    def has_login(self):
        return self.sso or self.whitelist is not None or any(getattr(self, it) for it in LOCKS)

    def __repr__(self):
        parts = {part: it for part, it in self._asdict().items() if it != getattr(OPEN, part)}
        shown = (
            f"{part}={sorted(it) if isinstance(it, frozenset) else it}"
            for part, it in parts.items()
        )
        return f"({', '.join(shown) or 'open'})"

    def but(self, **parts):
        return self._replace(**parts)

    def parts(self):
        return self._asdict()


OPEN = Door()


@cache
def admitted(door):
    """Return the visits that would reach the backend behind a door."""
    if not door.enabled or door.blocked:
        return NOBODY
    if door.private:
        members = {ADMIN, *door.roles, *door.users, *(f"client-{it}" for it in door.clients)}
        return _through(Gate("login", members=frozenset(members)), is_private=True)
    policy = Policy(
        roles=[ADMIN, *door.roles], users=[*door.users], emails=list(door.whitelist or ())
    )
    policy.needs_certificate = door.certificate
    policy.flags |= {"sso": door.sso, "applyRules": True}
    policy.flags["emailWhitelistEnabled"] = door.whitelist is not None
    for at, rule in enumerate(door.rules):
        row = dict(zip(("action", "match", "value"), rule, strict=True))
        policy.rules[at] = row | {"enabled": True, "priority": at}
    for lock, column in LOCKS.items():
        if source := getattr(door, lock):
            policy.flags[column], policy.secrets[column] = 1, secret(lock, source)
    return _through(Gate.of(policy, is_blocked=False, links=[LINK] * door.link), is_private=False)


def find_decided(rules):
    """Yield each rule that is the first to match some anonymous visits, with those visits."""
    undecided = ANONYMOUS
    for action, match, value in rules:
        unmatched = admitted(OPEN.but(rules=(("DROP", match, value),)))
        if decided := undecided - unmatched:
            yield (action, match, value), decided
        undecided &= unmatched


def served(routes):
    """Return the visits that reach a backend of some routes. Which paths have one is no access."""
    gates = {(it.gate, it.is_private) for it in routes}
    return NOBODY.union(*(_through(gate, is_private=is_private) for gate, is_private in gates))


@cache
def _through(gate, *, is_private):
    route = Route("", "", 0, ("backend",), gate, is_private=is_private)
    return frozenset(it for it, who in VISITS.items() if route.reach(it.path, who) == "open")


def in_words(visits):
    """Name some visitors, and only the anonymous one if that is among them."""
    shown = sorted(visits & ANONYMOUS or visits)
    names = dict.fromkeys(it.who for it in shown)
    return f"{', '.join(names)} (as from {shown[0].address} at {shown[0].path})"


def lacks_ending(door):
    """Say whether the last rule of a door without a login allows only what anyone may do anyway."""
    if door.has_login or not door.rules:
        return False
    action, _, value = door.rules[-1]
    return action == "ACCEPT" and value != "/*"
