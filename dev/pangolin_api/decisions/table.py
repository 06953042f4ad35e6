"""Lists the policies and the visitors for which a real Pangolin's decisions are recorded.

No secret here has ever guarded anything.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from itertools import product

from dev.pangolin_api.visitors import Visitor

ADMIN, MEMBER = "administrator", "member"
# A host, its shared policy and its own rows each have other secrets, to show whose secret counts.
PLACES = ("inline", "shared", "own")
PASSWORDS = {place: f"example-{place}" for place in (*PLACES, "wrong")}
PINCODES = {place: str(number) * 6 for number, place in enumerate(PASSWORDS)}
BASIC_USER = "visitor"
# The links that a visitor can have. Their tokens are only known once they are made.
OWN_LINK, OTHER_LINK = "link of this host", "link of another host"
HOME, OFFICE, NEIGHBOUR, ABROAD, SIX = (
    "127.0.0.1",
    "127.0.1.9",
    "127.0.1.10",
    "203.0.113.7",
    "2001:db8::7",
)


@dataclass(frozen=True)
class Setup:
    """What is written to one place of a host's access.

    Attributes:
        roles: The names of the roles; the member has the role Member.
        user: Whether the member is named as a user.
        emails: The addresses, which are written even if the whitelist is then switched off.
        basic: The `extendedCompatibility` of the basic login; None for no basic login.
        rules: Priority, action, match and value; a fifth word disables the rule.
    """

    sso: bool = False
    roles: tuple[str, ...] = ()
    user: bool = False
    whitelist: bool = False
    emails: tuple[str, ...] = ()
    password: bool = False
    pincode: bool = False
    basic: bool | None = None
    rules: tuple[str, ...] = ()
    apply_rules: bool = True


@dataclass(frozen=True)
class Visit:
    """A request. The visitor's user is `ADMIN` or `MEMBER`, and the link one of the two links."""

    visitor: Visitor
    path: str = "/"


def _at_home(**fields: str) -> Visit:
    return Visit(replace(Visitor(HOME), **fields))  # type: ignore[arg-type]


LOGINS: Mapping[str, Visit] = {
    "anonymous": _at_home(),
    ADMIN: _at_home(user=ADMIN),
    MEMBER: _at_home(user=MEMBER),
    **{it: _at_home(email=it) for it in ("ann@a.test", "bob@a.test", "cy@b.test", "di@x.b.test")},
    **{f"{place} password": _at_home(password=it) for place, it in PASSWORDS.items()},
    **{f"{place} PIN": _at_home(pincode=it) for place, it in PINCODES.items()},
    **{f"{place} basic": _at_home(basic=f"{BASIC_USER}:{it}") for place, it in PASSWORDS.items()},
    **{it: _at_home(link=it) for it in (OWN_LINK, OTHER_LINK)},
}
PLACED: Mapping[str, Visit] = {
    f"{address} {path}{suffix}": Visit(replace(visitor, ip=address), path)
    for address in (HOME, OFFICE, NEIGHBOUR, ABROAD, SIX)
    for path in ("/", "/admin/x")
    for suffix, visitor in (("", Visitor()), (" with a link", Visitor(link=OWN_LINK)))
}
PATHS: Mapping[str, Visit] = {
    path: Visit(Visitor(HOME), path)
    for path in (
        *("/", "/admin", "/admin/", "/admin/x", "/admin/x/y", "/adminx", "/Admin", "/x/admin"),
        *("/a.png", "/x/a.png", "/aXpng", "/admin?x=1", "/x?y=/admin", "//admin", "/%61dmin"),
        *("/%2561dmin", "/x/../admin", "/admin/../x", "/x%2F..%2Fadmin", "/my%20files"),
    )
}
# Some backends ignore the case of letters, or what follows a semicolon.
SPELLINGS: Mapping[str, Visit] = {
    path: Visit(Visitor(HOME), path)
    for path in ("/", "/admin/x", "/Admin/x", "/admin;a/x", "/x/..;/admin/x", "/admin/..;/x")
}


@dataclass(frozen=True)
class Case:
    """A host, or a TCP port, and those who visit it. Each host has a share link.

    Attributes:
        shared: A shared policy, which is attached after `inline` is written.
        own: What is written to the host after that.
    """

    inline: Setup
    visits: Mapping[str, Visit]
    shared: Setup | None = None
    own: Setup | None = None
    enabled: bool = True
    blocked: bool = False
    is_port: bool = False


_EMAILS = ("ann@a.test", "*@b.test")
_SSO, _LOCKED = Setup(sso=True), Setup(password=True, pincode=True, basic=False)
_ALL = replace(_LOCKED, sso=True, roles=("Member",), user=True, whitelist=True, emails=_EMAILS)
_ALLOW, _DENY = "ACCEPT PATH /*", "DROP PATH /*"
_RULES: Mapping[str, tuple[str, ...]] = {
    "allow all": (f"1 {_ALLOW}",),
    "deny all": (f"1 {_DENY}",),
    "allow ip": (f"1 ACCEPT IP {OFFICE}",),
    "deny ip": (f"1 DROP IP {OFFICE}", f"2 DROP IP {SIX}"),
    "deny ip in another spelling": (f"1 DROP IP {SIX.upper()}",),
    "only cidr": ("1 ACCEPT CIDR 127.0.1.0/24", f"2 {_DENY}"),
    "deny cidr with host bits": ("1 DROP CIDR 127.0.1.9/31", "2 DROP CIDR 2001:db8::1/32"),
    "deny all of IPv4": ("1 DROP CIDR 0.0.0.0/0",),
    "deny all countries": ("1 DROP COUNTRY ALL",),
    "deny no country": ("1 DROP COUNTRY_IS_NOT ALL",),
    "deny all networks": ("1 DROP ASN ALL",),
    "pass before allow": ("1 PASS PATH /admin/*", f"2 {_ALLOW}"),
    "pass before deny": (f"1 PASS IP {OFFICE}", f"2 {_DENY}"),
    "the lower priority was made later": (f"10 {_ALLOW}", "9 DROP PATH /admin/*"),
    "equal priorities": ("1 DROP PATH /admin/*", f"1 {_ALLOW}"),
    "disabled rule": (f"1 {_ALLOW} disabled", "2 DROP PATH /admin/*"),
}
_GLOBS = ("/", "/*", "/admin", "/admin/*", "admin*", "/*/admin", "/*.png", "/my%20files")


def _methods() -> Iterator[tuple[str, Case]]:
    names = ("sso", "whitelist", "password", "pincode")
    for *switches, basic in product(*[(False, True)] * len(names), (None, False, True)):
        sso, whitelist, password, pincode = map(bool, switches)
        setup = Setup(sso=sso, whitelist=whitelist, password=password, pincode=pincode, basic=basic)
        words = [name for name, is_on in zip(names, switches, strict=True) if is_on]
        words += {None: [], False: ["basic"], True: ["basic with compatibility"]}[basic]
        # The role and the addresses are always there, to show that they count only if switched on.
        setup = replace(setup, roles=("Member",), emails=_EMAILS)
        yield ", ".join(words) or "public", Case(setup, LOGINS)
    yield "sso alone", Case(_SSO, LOGINS)
    yield "sso for another role", Case(replace(_SSO, roles=("Devs",)), LOGINS)
    yield "sso for a user", Case(replace(_SSO, roles=("Devs",), user=True), LOGINS)
    yield "a user without sso", Case(Setup(user=True, password=True), LOGINS)
    yield "empty whitelist", Case(Setup(whitelist=True), LOGINS)
    for name, setup in (("public", Setup()), ("all methods", _ALL)):
        allowed = replace(setup, rules=(f"1 {_ALLOW}",))
        yield f"{name}, allow all, blocked", Case(allowed, LOGINS, blocked=True)
        yield f"{name}, disabled", Case(setup, LOGINS, enabled=False)
    yield "all methods, deny all", Case(replace(_ALL, rules=(f"1 {_DENY}",)), LOGINS)
    yield "whitelist, allow all", Case(Setup(whitelist=True, rules=(f"1 {_ALLOW}",)), LOGINS)


def _rules() -> Iterator[tuple[str, Case]]:
    for (name, rules), sso in product(_RULES.items(), (False, True)):
        yield f"{'sso' if sso else 'public'}, {name}", Case(Setup(sso=sso, rules=rules), PLACED)
    yield "deny all, rules off", Case(Setup(rules=(f"1 {_DENY}",), apply_rules=False), PLACED)
    off = replace(_SSO, rules=(f"1 {_ALLOW}",), apply_rules=False)
    yield "sso, allow all, rules off", Case(off, PLACED)
    for glob in _GLOBS:
        yield f"deny path {glob}", Case(Setup(rules=(f"1 DROP PATH {glob}",)), PATHS)


def _shared() -> Iterator[tuple[str, Case]]:
    policies = {
        "open": Setup(),
        "sso": _SSO,
        "sso for a role": replace(_SSO, roles=("Member",)),
        "whitelist": Setup(whitelist=True, emails=("bob@a.test",)),
        "secrets": _LOCKED,
    }
    hosts = {
        "over all methods": (_ALL, None),
        "with own methods": (Setup(), replace(_LOCKED, sso=True, user=True, basic=True)),
        "over all methods, with own secrets": (_ALL, _LOCKED),
    }
    for (name, shared), (words, (inline, own)) in product(policies.items(), hosts.items()):
        yield f"shared {name}, {words}", Case(inline, LOGINS, shared, own)
    yield "shared open, blocked", Case(Setup(), LOGINS, Setup(), blocked=True)
    inline, own = Setup(rules=(f"1 {_DENY}",)), Setup(rules=(f"9 ACCEPT IP {OFFICE}",))
    for is_on in (True, False):
        shared = Setup(rules=("1 DROP PATH /admin/*",), apply_rules=is_on)
        yield f"shared rules {'on' if is_on else 'off'}", Case(inline, PLACED, shared, own)


def _ports() -> Iterator[tuple[str, Case]]:
    visits = {"anonymous": _at_home()}
    yield "port with secrets", Case(_LOCKED, visits, is_port=True)
    yield "disabled port", Case(Setup(), visits, enabled=False, is_port=True)


def _spellings() -> Iterator[tuple[str, Case]]:
    for name, setup in {
        "deny": Setup(rules=("1 DROP PATH /admin/*",)),
        "allow": Setup(sso=True, rules=("1 ACCEPT PATH /admin/*",)),
        "pass": Setup(sso=True, rules=("1 PASS PATH /admin/*", f"2 {_ALLOW}")),
    }.items():
        yield f"{name} in other spellings", Case(setup, SPELLINGS)


CASES: Mapping[str, Case] = dict([*_methods(), *_rules(), *_shared(), *_spellings(), *_ports()])
