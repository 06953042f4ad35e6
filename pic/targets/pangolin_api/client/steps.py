"""Decides which requests bring a resource about, and in which order. No I/O.

The order is safety: at no moment may more visitors pass than either before or after.

    tighten  →  new targets  →  changed targets  →  old targets go  →  loosen

A resource without targets is not public, so a new one gets everything else before its first target.
Pangolin asks for a login, by `sso`, by a whitelist of emails or at a lock, and a visitor passes
with any of them. So one that replaces another is switched on before the other is switched off.
Where locks change and no login stays, the host is blocked meanwhile. Rules come before the login:
`ACCEPT` opens, `DROP` closes, `PASS` asks for the login.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from ipaddress import IPv6Address
from typing import TypeVar

from pic.core.frozen import frozen
from pic.core.json_values import Raw
from pic.model.access import header_rows
from pic.model.backends import Backend
from pic.model.pass_through import SSO_PROVIDER
from pic.targets.pangolin_api.client import locks, naming, parse, rules, targets
from pic.targets.pangolin_api.client.errors import invalid
from pic.targets.pangolin_api.client.model import (
    BLOCK,
    ENABLED,
    RULED,
    SSO,
    WHITELIST,
    Live,
    PangolinRule,
    Wanted,
)
from pic.targets.pangolin_api.client.openapi import Dialect

METHODS = ("http", "https", "h2c")
_LAST_PRIORITY = 1000
_NONE: frozenset[str] = frozenset()
Member = TypeVar("Member", int, str)


@frozen
class WriteStep:
    """One request.

    Attributes:
        path: The path below the one of the resource, or a whole one if it begins with `/target`.
        action: The action of the key that it wants.
        lock: The lock that it removes, or without a body sets: no step has a secret.
    """

    method: str
    path: str
    action: str
    body: Raw | None = None
    lock: str = ""


@frozen
class Steps:
    """All requests of an update, in this order.

    Attributes:
        wait_for_health: Whether the new targets must be healthy before `old` is sent.
        closes: Whether `tighten` changes who may pass; `loosen` always does.
        is_blocked: Whether the proxy must have the block before `loosen` is sent.
        reopen: Lifts that block, once all else is in force.
        provider: Sets the identity provider, alone and last. If the provider has been deleted,
            Pangolin drops the whole request, also a login or a block in it.
    """

    tighten: tuple[WriteStep, ...]
    new: tuple[WriteStep, ...]
    old: tuple[WriteStep, ...]
    loosen: tuple[WriteStep, ...]
    wait_for_health: bool
    closes: bool
    is_blocked: bool
    reopen: tuple[WriteStep, ...]
    provider: tuple[WriteStep, ...]

    @property
    def all(self) -> tuple[WriteStep, ...]:
        """All requests in their order."""
        return (*self.tighten, *self.new, *self.old, *self.loosen, *self.reopen, *self.provider)


def problems(wanted: Wanted) -> tuple[str, ...]:
    """Return why a resource must not be sent: Pangolin would accept it, and serve something else.

    Pangolin does not escape a path, so a backtick in one ends the rule and can add another host. It
    builds a wrong URL of an IPv6 address, and takes any method.
    """
    if wanted.port:
        is_protected = wanted.declared.has_login or wanted.rules or wanted.roles or wanted.users
        if is_protected:
            return ("a port has no login and no rules, so nothing would protect it",)
        wanted = replace(wanted, targets=tuple(replace(it, method="http") for it in wanted.targets))
    return tuple(problem for target in wanted.targets for problem in _target_problems(target))


def of_port(wanted: Wanted) -> Wanted:
    """Return what a port can have of a resource. It has no block, so it is disabled for one.

    With a sticky session for TCP, Traefik would refuse the routes of all resources.
    """
    bare = tuple(Backend(it.ip, it.port, site=it.site, enabled=it.enabled) for it in wanted.targets)
    is_enabled = wanted.enabled and not wanted.block
    return Wanted(wanted.host, wanted.nice_id, "", None, bare, sso=False, enabled=is_enabled)


def _target_problems(target: Backend) -> Iterator[str]:
    where = f"target {target.ip}:{target.port}"
    for name, value in (("path", target.path), ("rewrite path", target.rewrite)):
        if value and "`" in value:
            yield f"{where}: the {name} {value!r} has a backtick, which would end the rule"
    if _is_ipv6(target.ip):
        yield f"{where}: Pangolin cannot reach an IPv6 address; use a name or an IPv4 address"
    if target.method not in METHODS:
        yield f"{where}: the method is {target.method!r}; use one of {', '.join(METHODS)}"
    if (target.path is None) != (target.match is None):
        yield f"{where}: a path needs a match type, and a match type needs a path"
    if target.rewrite_type and not target.rewrite:
        yield f"{where}: a rewrite type has no effect without a rewrite path"
    if target.priority is not None and not 1 <= target.priority <= _LAST_PRIORITY:
        yield f"{where}: the priority {target.priority} is not between 1 and {_LAST_PRIORITY}"


def _is_ipv6(text: str) -> bool:
    try:
        IPv6Address(text.strip("[]"))
    except ValueError:
        return False
    return True


def plan(live: Live, wanted: Wanted, dialect: Dialect) -> Steps:
    """Return the requests that make a live resource the wanted one; none if nothing differs.

    Raises:
        PangolinError: This Pangolin does not have a field that is needed.
    """
    rules.check(wanted.rules or (), dialect.matches)
    change = targets.compare(live.targets, wanted.targets, dialect.target)
    moves = bool(change.creates or change.updates or change.deletes)
    access = _Access(live, wanted, moves=moves)
    neutral = _neutral(live, wanted, dialect)
    reopen = _update({})
    neutral.pop(SSO_PROVIDER.field, None)
    if access.needs_block and not wanted.block:
        access = _Access(live, replace(wanted, block=True), moves=moves)
        reopen = _update({BLOCK: False, "name": wanted.host})
        neutral.pop("name", None)
    tighten = access.tighten()
    loosen = access.loosen()
    if reopen and not live.flag(BLOCK):
        tighten = _joined(tighten, {"name": naming.changing(wanted.host)})
    if not live.targets:
        tighten = _merged([*tighten, *loosen])
        loosen = []
    closes = bool(tighten)
    # Fields that neither tighten nor loosen go into an update that is sent anyway.
    if _updates(loosen) and not _updates(tighten):
        loosen = _joined(loosen, neutral)
    else:
        tighten = _joined(tighten, neutral)
    for body in _updates([*tighten, *loosen]):
        _check(body, dialect.update, "a resource")
    for body in [*change.creates, *(body for _, body in change.updates)]:
        _check(body, dialect.target, "a target")
    return Steps(
        tuple(tighten),
        tuple(_new_targets(change)),
        tuple(
            WriteStep("DELETE", f"/target/{target}", "deleteTarget") for target in change.deletes
        ),
        tuple(loosen),
        change.wait_for_health,
        closes,
        access.needs_block,
        tuple(reopen),
        tuple(_provider(live, wanted)),
    )


def leaves_a_backend(live: Live, wanted: Wanted) -> bool:
    """Say whether a resource leads to an address that it should no longer lead to."""
    addresses = {it.ip for it in wanted.targets}
    return any(it.fields.get("ip") not in addresses for it in live.targets)


def protection(live: Live, wanted: Wanted) -> Raw:
    """Return the fields by which a block or a first login arrives, whatever else fails."""
    fields: dict[str, object] = {}
    if wanted.block and not live.flag(BLOCK):
        fields[BLOCK] = True
    if not wanted.enabled and live.flag(ENABLED) is not False:
        fields[ENABLED] = False
    if (wanted.sso or wanted.emails) and not live.in_force.has_login and live.policy is None:
        fields[SSO if wanted.sso else WHITELIST] = True
    return fields


def _new_targets(change: targets.TargetChanges) -> Iterator[WriteStep]:
    for body in change.creates:
        yield WriteStep("PUT", "/target", "createTarget", body)
    for target, body in change.updates:
        yield WriteStep("POST", f"/target/{target}", "updateTarget", body)


def _update(fields: Raw) -> list[WriteStep]:
    return [WriteStep("POST", "", "updateResource", fields)] if fields else []


def _updates(steps: Iterable[WriteStep]) -> list[Raw]:
    return [step.body or {} for step in steps if step.action == "updateResource"]


def _merged(steps: list[WriteStep]) -> list[WriteStep]:
    """Make one update of all those that nothing has to come between: there is no route yet.

    The whitelist must be on while its emails are set, so the update comes early, unless it ends the
    whitelist. The rules that go come before it, because `applyRules` would wake them.
    """
    fields: dict[str, object] = {}
    for body in _updates(steps):
        fields.update(body)
    early = {"deleteResourceRule"}
    if fields.get(WHITELIST) is False:
        early.add("setResourceWhitelist")
    going = [step for step in steps if step.action in early]
    others = [step for step in steps if step.action != "updateResource" and step not in going]
    return [*going, *_update(fields), *others]


def _joined(steps: list[WriteStep], fields: Raw) -> list[WriteStep]:
    """Add fields to the first update, or begin with one."""
    for at, step in enumerate(steps):
        if step.action == "updateResource":
            return [*steps[:at], *_update({**fields, **(step.body or {})}), *steps[at + 1 :]]
    return [*_update(fields), *steps]


def _neutral(live: Live, wanted: Wanted, dialect: Dialect) -> dict[str, object]:
    fields: dict[str, object] = {
        "niceId": wanted.nice_id,
        "name": wanted.host,
        **({} if wanted.ssl is None else {"ssl": wanted.ssl}),
        **{it.field: it.type.to_pangolin(value) for it, value in wanted.pass_through.items()},
    }
    headers = {parse.HEADERS: wanted.headers, parse.RESPONSE_HEADERS: wanted.response_headers}
    fields |= {name: header_rows(it) or None for name, it in headers.items() if it is not None}
    changed = _changed(live, fields)
    if _is_suspended(live):
        del changed["name"]  # it says who has disabled the host, so it changes with that
    if parse.HEADERS in changed and parse.REQUEST_HEADERS in dialect.update:
        changed[parse.REQUEST_HEADERS] = changed.pop(parse.HEADERS)
    if live.host != wanted.host:
        # A subdomain without its domain changes nothing, without an error.
        place = {"subdomain": wanted.subdomain, "domainId": wanted.domain_id}
        changed |= {"proxyPort": wanted.port.number} if wanted.port else place
    return changed


def _provider(live: Live, wanted: Wanted) -> list[WriteStep]:
    """Return the request that changes the identity provider; none if that stays."""
    number = wanted.pass_through.get(SSO_PROVIDER)
    if number is None:
        return []
    return _update(_changed(live, {SSO_PROVIDER.field: int(number) if number else None}))


def _is_suspended(live: Live) -> bool:
    return live.flag(ENABLED) is False and live.fields.get("name") == naming.suspended(live.host)


def _changed(live: Live, fields: Mapping[str, object]) -> dict[str, object]:
    # An empty text and null are the same for Pangolin.
    return {
        name: value
        for name, value in fields.items()
        if (live.fields.get(name) or None) != (value or None)
    }


def _check(body: Raw, fields: frozenset[str], what: str) -> None:
    unknown = sorted(body.keys() - fields)
    if unknown:
        raise invalid(
            f"this Pangolin does not support {', '.join(unknown)} of {what}. Update Pangolin, or"
            " remove the annotation that needs it"
        )


def _is_on(live: Live, switch: str, wanted: object) -> bool:
    """Return a switch. An unknown one counts as the opposite of what is wanted, so it is sent."""
    known = live.flag(switch)
    return (wanted is not None and not wanted) if known is None else known


def _kinds(*, sso: bool, whitelist: bool) -> set[str]:
    return ({SSO} if sso else set()) | ({WHITELIST} if whitelist else set())


def _switched(start: set[str], end: set[str]) -> dict[str, object]:
    return {name: name in end for name in (SSO, WHITELIST) if (name in start) != (name in end)}


class _Access:
    """Decides which part of a change of access comes before the targets change, and which after.

    Between the two, only those pass who pass before and after.

    Attributes:
        needs_block: Whether only a block can see to that, or a killed run has left one for it.
    """

    def __init__(self, live: Live, wanted: Wanted, *, moves: bool) -> None:
        self._live = live
        self._wanted = wanted
        self._is_ruled = _is_on(live, RULED, wanted.rules)
        has_whitelist = _is_on(live, WHITELIST, wanted.emails)
        wants_whitelist = has_whitelist if wanted.emails is None else bool(wanted.emails)
        self._before = _kinds(sso=_is_on(live, SSO, wanted.sso), whitelist=has_whitelist)
        self._after = _kinds(sso=wanted.sso, whitelist=wants_whitelist)
        change = locks.compare(live, wanted)
        had = replace(live.in_force, sso=SSO in self._before, emails=() if has_whitelist else None)
        self._had_login = had.has_login
        has_login = wanted.declared.filled_from(had).has_login
        is_replaced = not (self._before & self._after or change.staying)
        is_replaced &= self._had_login and has_login
        # In a move, the Secret of one namespace must never stand before the backend of the other.
        is_mixed = self._had_login != has_login and leaves_a_backend(live, wanted)
        is_bare = (is_replaced or is_mixed) and bool(change.going or change.coming)
        is_left = live.fields.get("name") == naming.changing(wanted.host)
        self.needs_block = bool(live.targets) and (is_bare or is_left)
        # The locks that come and go before the targets change; the others do so afterwards.
        self._locks = change
        self._early = locks.LockChange(change.staying, _NONE, _NONE)
        if not self._had_login:
            self._between = self._after
            if not is_bare:
                self._early = change
        elif is_bare or not has_login:
            self._between = self._before
        else:
            # A whitelist without emails asks for a login that no visitor has.
            self._between = {WHITELIST} if is_replaced else self._before & self._after
            going = change.going if moves else change.going - change.coming
            self._early = replace(self._early, going=going)
        logins = rules.LoginPhases(before=self._had_login, between=self._had_login or has_login)
        # Rules that pic does not set neither come nor go.
        live_rules = () if wanted.rules is None else live.rules
        self._rules = rules.RuleChange(
            live_rules, wanted.rules or (), logins, is_ruled=self._is_ruled
        )

    def tighten(self) -> list[WriteStep]:
        """Return what lets fewer visitors pass."""
        fields = _switched(self._before, self._between)
        if self._wanted.block or (WHITELIST in fields and self._has_old_emails()):
            fields |= _changed(self._live, {"blockAccess": True})
        if not self._wanted.enabled and self._live.flag(ENABLED) is not False:
            fields["enabled"] = False
        if self._starts_rules() and self._has_closing_rule():
            fields["applyRules"] = True
        return [
            *_lock_steps(self._early.coming, self._early.going),
            *self._rules_closing(),
            *_update(fields),
            *_emails(self._live.emails, self._emails_between()),
            *self._members(before=True),
        ]

    def loosen(self) -> list[WriteStep]:
        """Return what lets more visitors pass."""
        between = self._emails_between()
        after = self._emails_wanted() if WHITELIST in self._after else between
        first: dict[str, object] = {}
        if WHITELIST in self._after - self._between:
            first = {WHITELIST: True}
            first |= {"blockAccess": True} if self._has_old_emails() else {}
        fields = _switched(self._between | first.keys(), self._after)
        was_blocked = self._live.flag(BLOCK) is not False or self._has_old_emails()
        if was_blocked and not self._wanted.block:
            fields["blockAccess"] = False
        if self._wanted.enabled and not self._live.flag(ENABLED):
            fields["enabled"] = True
            fields |= {"name": self._wanted.host} if _is_suspended(self._live) else {}
        if self._starts_rules() and not self._has_closing_rule():
            fields["applyRules"] = True
        if self._is_ruled and self._wanted.rules == ():
            fields["applyRules"] = False
        return [
            *self._members(before=False),
            *_update(first),
            *_emails(between, after),
            *self._late_locks(),
            *map(_rule_step, self._rules.opening),
            *_update(fields),
            *map(_gone, self._rules.last),
        ]

    def _late_locks(self) -> list[WriteStep]:
        all_ = self._locks
        early = self._early
        return _lock_steps(all_.coming - early.coming, all_.going - early.going - all_.coming)

    # Emails. Pangolin accepts them only while the whitelist is on, and keeps them while it is off.

    def _has_old_emails(self) -> bool:
        """Say whether the whitelist begins with emails that must not pass, so a block is needed.

        Where all visitors pass before, the emails are replaced before the targets change.
        """
        begins = WHITELIST in self._after - self._before and self._had_login
        allowed = self._emails_wanted() if SSO in self._after else frozenset()
        return begins and bool(self._live.emails - allowed)

    def _emails_between(self) -> frozenset[str]:
        live = self._live.emails
        if WHITELIST not in self._between or not self._after:
            return live
        if WHITELIST in self._before:
            return live & self._emails_wanted()
        return live if self._had_login else self._emails_wanted()

    def _emails_wanted(self) -> frozenset[str]:
        """Return whom the whitelist lets pass in the end."""
        if WHITELIST not in self._after:
            return frozenset()
        return self._live.emails if self._wanted.emails is None else self._wanted.emails

    # Roles and users

    def _members(self, *, before: bool) -> list[WriteStep]:
        roles = _replaced(self._live.roles, self._wanted.roles, before=before)
        users = _replaced(self._live.users, self._wanted.users, before=before)
        if self._live.hides_users:
            # Whom pic cannot see, it cannot take away in any other way.
            users = self._wanted.users if before else None
        steps = []
        if roles is not None:
            steps.append(
                WriteStep("POST", "/roles", "setResourceRoles", {"roleIds": sorted(roles)})
            )
        if users is not None:
            steps.append(
                WriteStep("POST", "/users", "setResourceUsers", {"userIds": sorted(users)})
            )
        return steps

    # Rules

    def _starts_rules(self) -> bool:
        return bool(self._wanted.rules) and not self._is_ruled

    def _has_closing_rule(self) -> bool:
        return any(rule.action != "ACCEPT" for rule in self._wanted.rules or ())

    def _rules_closing(self) -> list[WriteStep]:
        parts = self._rules.closing
        return [step for it in parts for step in (*map(_rule_step, it.new), *map(_gone, it.old))]


def _lock_steps(coming: Iterable[str], going: Iterable[str]) -> list[WriteStep]:
    def step(name: str, body: Raw | None) -> WriteStep:
        return WriteStep("POST", locks.ROUTES[name].path, locks.ROUTES[name].action, body, name)

    return [
        *(step(name, None) for name in sorted(coming)),
        *(step(name, locks.body(name, None)) for name in sorted(going)),
    ]


def _emails(start: frozenset[str], end: frozenset[str]) -> list[WriteStep]:
    if start == end:
        return []
    return [WriteStep("POST", "/whitelist", "setResourceWhitelist", {"emails": sorted(end)})]


def _gone(rule: int) -> WriteStep:
    return WriteStep("DELETE", f"/rule/{rule}", "deleteResourceRule")


def _replaced(
    live: frozenset[Member], wanted: frozenset[Member] | None, *, before: bool
) -> frozenset[Member] | None:
    if wanted is None:
        return None
    between = live & wanted
    if before:
        return between if between != live else None
    return wanted if wanted != between else None


def _rule_step(rule: PangolinRule) -> WriteStep:
    body = {
        "action": rule.action,
        "match": rule.match,
        "value": rule.value,
        "priority": rule.priority,
        "enabled": rule.enabled,
    }
    return WriteStep("PUT", "/rule", "createResourceRule", body)
