"""Defines who gets into a host, whoever has set that, and the `AccessLevel` for it. No I/O.

Pangolin decides in this order: whether the host is served, the client certificate, the block, the
rules, and then any one login method. `pic.model.access_control.widening` compares two policies.

pic manages the parts that it declares, and leaves the others as they are in Pangolin.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from ipaddress import ip_network
from typing import Any

from pic.model.access_control.access import ALLOW, CREDENTIALS, DENY, PASS, Access, AccessRule

# In place of an `AccessLevel`, where something that pic could not read may let anyone in.
UNKNOWN = "unknown"
# Together these refuse every request. `deny path /*` misses a path of a hundred segments.
DENY_EVERY_ADDRESS = frozenset(AccessRule(DENY, "cidr", cidr) for cidr in ("0.0.0.0/0", "::/0"))


class Part(StrEnum):
    """A part of a policy. The values are the names of its fields."""

    ENABLED = "enabled"
    BLOCKED = "blocked"
    PRIVATE = "private"
    RULES = "rules"
    SSO = "sso"
    ROLES = "roles"
    USERS = "users"
    CLIENTS = "clients"
    EMAILS = "emails"
    PASSWORD = "password"  # noqa: S105 - the name of a part
    PINCODE = "pincode"
    BASIC_AUTH = "basic_auth"
    LINKS = "links"
    CERTIFICATE = "certificate"
    SHARED = "shared"


# Every declaration sets these, if only to off.
SWITCHES = frozenset({Part.ENABLED, Part.BLOCKED, Part.PRIVATE, Part.SSO})
MEMBERS = (Part.ROLES, Part.USERS)
LISTS = (Part.RULES, *MEMBERS, Part.EMAILS)
# The login methods with a secret value.
SECRETS = tuple(map(Part, CREDENTIALS))
LOGINS = frozenset({Part.SSO, *MEMBERS, Part.EMAILS, *SECRETS})
# A declaration sets these only if an annotation names them.
OPTIONAL = (*LISTS, *SECRETS)
# The names in reports of the parts that list or count something.
PART_LABELS = {
    Part.ROLES: "roles",
    Part.USERS: "users",
    Part.EMAILS: "whitelist",
    Part.RULES: "rules",
    Part.LINKS: "share links",
    Part.CLIENTS: "clients",
}


class AccessLevel(StrEnum):
    """Who can open a host. The values are public: JSON and the output `hosts` contain them.

    LOGIN: It asks for a login, or for a client certificate.
    LOGIN_OR_RULE: It has a login, which visitors skip whom a rule allows.
    RULES_ONLY: It has no login, and its rules refuse every address that they do not name.
    PRIVATE: Only Pangolin's clients reach it.
    """

    PUBLIC = "public"
    RULES_ONLY = "rules-only"
    LOGIN = "login"
    LOGIN_OR_RULE = "login-or-rule"
    PRIVATE = "private"
    BLOCKED = "blocked"
    OFF = "off"


WITHOUT_LOGIN = (AccessLevel.PUBLIC, AccessLevel.RULES_ONLY)


@dataclass(frozen=True, slots=True, kw_only=True)
class AccessPolicy:
    """Everything that decides whether a visitor gets into a host or a port. It holds no secret.

    Attributes:
        private: Whether only Pangolin's clients reach it, for `roles`, `users` and `clients`.
        rules: The rules that Pangolin applies, in their order.
        sso: Whether administrators, `roles` and `users` can log in.
        clients: How many machine clients reach a private host.
        emails: The addresses of the whitelist; None if it is off. An empty one lets nobody pass.
        password: The stamp of the Secret that pic has set it from, like `pincode` and
            `basic_auth`. It is empty if someone else has set it, and None if there is none.
        links: How many share links have not expired.
        certificate: Whether visitors need a client certificate.
        shared: The id of the shared policy that login and rules come from; 0 for none.
        managed: The parts that pic sets.
        remembered: The parts that pic has not asked for. They are as the register has them.
        unknown: Why pic failed to read a part. The part then has its remembered value, or none.
        unlistable: The unknown parts that the API key may not list.
        was_read_without_login: Whether Pangolin has shown that the live host has no login. Neither
            annotations nor the register can rule out a login from the dashboard.
        unseen_login: Whether it counts as having a login that pic has not seen, because of the
            annotation `require-login`.
    """

    enabled: bool = True
    blocked: bool = False
    private: bool = False
    rules: tuple[AccessRule, ...] = ()
    sso: bool = False
    roles: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    clients: int = 0
    emails: tuple[str, ...] | None = None
    password: str | None = None
    pincode: str | None = None
    basic_auth: str | None = None
    links: int = 0
    certificate: bool = False
    shared: int = 0
    managed: frozenset[Part] = frozenset()
    unknown: Mapping[Part, str] = frozendict()
    remembered: frozenset[Part] = frozenset()
    unlistable: frozenset[Part] = field(default=frozenset(), compare=False)
    was_read_without_login: bool = field(default=False, compare=False)
    unseen_login: bool = False

    @property
    def credentials(self) -> dict[Part, str]:
        """The login methods with a secret value that it has, each with its stamp."""
        return {part: stamp for part in SECRETS if (stamp := getattr(self, part)) is not None}

    @property
    def has_login(self) -> bool:
        """Whether a visitor whom no rule concerns has to log in."""
        return (
            self.sso
            or self.emails is not None
            or self.password is not None
            or self.pincode is not None
            or self.basic_auth is not None
            or self.unseen_login
        )

    @property
    def level(self) -> AccessLevel:
        """Whether and how the host is protected. No other code decides that."""
        if not self.enabled:
            return AccessLevel.OFF
        if self.blocked:
            return AccessLevel.BLOCKED
        if self.private:
            return AccessLevel.PRIVATE
        if self.certificate:
            return AccessLevel.LOGIN
        return _classify_login_and_rules(self)

    @property
    def widest_level(self) -> AccessLevel:
        """The level if each `allow` with an ambiguous path fits every request.

        Use it for reports, and to judge a widening. It must not decide whether a source asks for
        protection, because such a rule may just as well fit no request.
        """
        level = self.level
        if level is AccessLevel.LOGIN_OR_RULE:
            rules = select_reachable_rules(self.rules)
            if any(rule.action == ALLOW and rule.is_ambiguous for rule in rules):
                return AccessLevel.PUBLIC
        return level

    @property
    def label(self) -> str:
        """The level as reports show it: unknown if something that pic has not read may decide."""
        level = self.widest_level
        if level is AccessLevel.PUBLIC and refuses_everyone(self.rules):
            level = AccessLevel.RULES_ONLY
        if level in (AccessLevel.OFF, AccessLevel.BLOCKED) and not self.get_unread_reason(
            Part.BLOCKED
        ):
            return level.value  # The host is surely closed, so its rules do not matter.
        if self.unseen_login and level is not AccessLevel.PUBLIC:
            return UNKNOWN
        return UNKNOWN if self.get_unread_reason(Part.RULES) else level.value

    def get_unread_reason(self, part: Part) -> str:
        """Return why pic failed to read a part; empty if it has read it, or has not tried."""
        return self.unknown.get(part, "")

    def is_read(self, part: Part) -> bool:
        """Say whether a part is neither remembered nor unknown."""
        return part not in self.remembered and part not in self.unknown

    def with_unknown_parts(self, reasons: Mapping[Part, str]) -> AccessPolicy:
        """Return a copy in which some parts are unknown, each with why pic failed to read it."""
        remembered = self.remembered.difference(reasons)
        return replace(self, unknown={**self.unknown, **reasons}, remembered=remembered)

    def with_parts_from(self, other: AccessPolicy, parts: Iterable[Part]) -> AccessPolicy:
        """Return a copy that takes some parts from `other`.

        Each part brings along its value, and whether it is managed, unknown or remembered.
        """
        taken = frozenset(parts)
        values: dict[str, Any] = {part.value: getattr(other, part) for part in taken}
        unknown = {part: why for part, why in self.unknown.items() if part not in taken}
        unknown |= {part: why for part, why in other.unknown.items() if part in taken}
        managed = (self.managed - taken) | (other.managed & taken)
        remembered = (self.remembered - taken) | (other.remembered & taken)
        return replace(self, **values, managed=managed, unknown=unknown, remembered=remembered)

    def with_part(self, part: Part, value: object) -> AccessPolicy:
        """Return a copy in which a part has a value, and is managed by pic."""
        values: dict[str, Any] = {part.value: value}
        return self.with_parts_from(AccessPolicy(**values, managed=frozenset({part})), [part])

    def with_unmanaged_from(self, found: AccessPolicy) -> AccessPolicy:
        """Return the policy in force after pic writes this one to a resource that has `found`.

        The managed parts come from this policy, and all others from `found`.
        """
        if found is OPEN:
            return self
        unmanaged = replace(found, managed=_NO_PARTS) if found.managed else found
        return unmanaged.with_parts_from(self, self.managed)

    def to_access(self, access: Access) -> Access:
        """Return a copy of `access` with this policy's rules, members, whitelist and credentials.

        A part that this policy does not manage becomes None.
        """
        values: dict[str, Any] = {}
        for part in OPTIONAL:
            if part in self.managed:
                # In an `Access`, an empty value clears the part, and None leaves it as it is.
                empty = "" if part in SECRETS else ()
                values[part.value] = getattr(self, part) or empty
            else:
                values[part.value] = None
        return replace(access, **values)


OPEN = AccessPolicy()
UNSEEN_LOGIN = AccessPolicy(unseen_login=True)
_NO_PARTS: frozenset[Part] = frozenset()


# A cache would give a host the rules of another, because equal rules may differ in their spelling.
def make_declared_policy(
    access: Access, *, sso: bool, blocked: bool, enabled: bool = True
) -> AccessPolicy:
    """Return the policy that a declaration sets.

    The policy manages the `SWITCHES`, and each optional part that is not None in `access`.
    """
    return AccessPolicy(
        enabled=enabled,
        blocked=blocked,
        private=bool(access.private),
        rules=access.rules or (),
        sso=sso,
        roles=access.roles or (),
        users=access.users or (),
        emails=access.emails or None,
        password=access.password or None,
        pincode=access.pincode or None,
        basic_auth=access.basic_auth or None,
        managed=SWITCHES.union(part for part in OPTIONAL if getattr(access, part) is not None),
    )


def is_bypassed(in_force: AccessPolicy, asked: AccessPolicy) -> bool:
    """Say whether anyone gets into a host, although a protection is asked for."""
    return in_force.level is AccessLevel.PUBLIC and asked.level is not AccessLevel.PUBLIC


def opens_host(before: AccessPolicy | None, after: AccessPolicy) -> bool:
    """Say whether a host changes to a level without a login: public, or guarded only by rules.

    `before` is None for a new host. A host that was public is open already.
    """
    if before is None:
        return after.widest_level in WITHOUT_LOGIN
    # A host that only may have been public, because of an ambiguous path, can still lose its login.
    readings = ((before.level, after.level), (before.widest_level, after.widest_level))
    return any(
        new in WITHOUT_LOGIN and old not in (AccessLevel.PUBLIC, new) for old, new in readings
    )


def drop_origin_rules(policy: AccessPolicy) -> AccessPolicy:
    """Return a policy as visitors meet it whose country, region and network no rule names."""
    return replace(policy, rules=tuple(rule for rule in policy.rules if not rule.names_origin))


def select_reachable_rules(rules: tuple[AccessRule, ...]) -> tuple[AccessRule, ...]:
    """Return the rules that a request can reach.

    The first rule that fits decides. So the list ends at a total rule, or once all addresses of
    both IP versions are denied.
    """
    unseen_denials = set(DENY_EVERY_ADDRESS)
    for count, rule in enumerate(rules, start=1):
        unseen_denials.discard(rule)
        if rule.is_total or not unseen_denials:
            return rules[:count]
    return rules


def refuses_everyone(rules: tuple[AccessRule, ...]) -> bool:
    """Say whether some rules deny every request."""
    rules = select_reachable_rules(rules)
    # Nobody is in two countries at once.
    required = {it.value for it in rules if (it.action, it.match) == (DENY, "country-is-not")}
    if not (is_exhaustive(rules) or len(required - {"ALL"}) > 1):
        return False
    for position, rule in enumerate(rules):
        # An exception lets nobody through if a `deny` before it fits all of its requests.
        denials = (earlier for earlier in rules[:position] if earlier.action == DENY)
        if rule.action != DENY and not any(denial.covers(rule) for denial in denials):
            return False
    return True


def has_only_denials(rules: Iterable[AccessRule]) -> bool:
    """Say whether a list has no `allow` and no `pass`. That is also so for an empty one."""
    return all(rule.action == DENY for rule in rules)


def lets_everyone_in(rules: tuple[AccessRule, ...]) -> bool:
    """Say whether some rules let about every visitor skip the login."""
    allowing = [rule for rule in select_reachable_rules(rules) if rule.action == ALLOW]
    return any(rule.concerns_everyone for rule in allowing) or is_vast(allowing)


def is_exhaustive(rules: tuple[AccessRule, ...]) -> bool:
    """Say whether every request matches one of the rules."""
    return DENY_EVERY_ADDRESS.issubset(rules) or any(rule.is_total for rule in rules)


def is_evadable(policy: AccessPolicy) -> bool:
    """Say whether only `deny path /*` keeps strangers out. Pangolin gives up on very long paths."""
    if not policy.rules or policy.level not in (AccessLevel.PUBLIC, AccessLevel.RULES_ONLY):
        return False
    last = select_reachable_rules(policy.rules)[-1]
    is_relied_on = last.is_total and last.action == DENY and not policy.has_login
    return is_relied_on and not DENY_EVERY_ADDRESS.issubset(policy.rules)


def _classify_login_and_rules(policy: AccessPolicy) -> AccessLevel:
    """Return the level of a host that is served on the internet, and needs no certificate.

    An `allow` rule lets visitors skip the login, so one that fits everyone makes the host public.
    So does a list that allows some countries and refuses the rest, since nobody meets the login.
    """
    rules = select_reachable_rules(policy.rules)
    if not policy.has_login:
        return AccessLevel.RULES_ONLY if is_address_list(rules) else AccessLevel.PUBLIC
    allowing = [rule for rule in rules if rule.action == ALLOW]
    if any(rule.concerns_everyone for rule in allowing):
        return AccessLevel.PUBLIC
    is_login_unused = is_exhaustive(rules) and not any(rule.action == PASS for rule in rules)
    if is_login_unused and any(rule.names_origin for rule in allowing):
        return AccessLevel.PUBLIC
    return AccessLevel.LOGIN_OR_RULE if allowing else AccessLevel.LOGIN


def is_address_list(rules: tuple[AccessRule, ...]) -> bool:
    """Say whether rules refuse every visitor whom they do not name by address."""
    rules = select_reachable_rules(rules)
    if not is_exhaustive(rules):
        return False
    opening = [rule for rule in rules if rule.action != DENY]
    return all(rule.names_visitors for rule in opening) and not is_vast(opening)


def is_vast(rules: Iterable[AccessRule]) -> bool:
    """Say whether the address ranges of some rules are too large to keep strangers out.

    That is so if together they name an eighth of an IP version or more, as `0.0.0.0/1` does, or if
    a range cannot be read.
    """
    ranges = (rule.value for rule in rules if rule.match == "cidr")
    try:
        share_of_addresses = sum(0.5 ** ip_network(cidr, strict=False).prefixlen for cidr in ranges)
    except ValueError:
        return True
    # All public addresses of IPv6 are in an eighth, 2000::/3.
    return share_of_addresses >= 1 / 8
