"""Says how the access that Pangolin's proxy will use differs from the wanted access. No I/O.

That Pangolin has accepted a request says little: several versions store a switch in a place that
the proxy does not read.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from pic.core import wording
from pic.model.access_control.access import CREDENTIALS, Asked
from pic.targets.pangolin_api.client.model import (
    BLOCK,
    ENABLED,
    SSO,
    WHITELIST,
    Live,
    PangolinRule,
    Wanted,
)

_NOUNS = {
    SSO: "the login",
    WHITELIST: "the whitelist",
    BLOCK: "the block",
    ENABLED: "the host",
}
_MOST_SHOWN = 3
_OLD_GRANTS = (
    "Pangolin cannot revoke what was granted before version 1.19, so delete the resource in its"
    " dashboard"
)


@dataclass(frozen=True, slots=True)
class Mismatch:
    """One difference between the access in force and the wanted access.

    Attributes:
        opens: Whether visitors may pass by it who were not asked for.
    """

    text: str
    opens: bool


def describe_unknown_access(live: Live, wanted: Asked) -> str:
    """Return why pic does not know who passes at a host; empty if it does."""
    for part, error in live.unread.items():
        return f"pic cannot read its {part}: {error}"
    # The switch of the rules is null on 1.19 while it is off. To send it once more does no harm.
    needed = [SSO, BLOCK]
    if wanted.emails is not None:
        needed.append(WHITELIST)
    silent = [name for name in needed if live.get_flag(name) is None]
    if not silent:
        return ""
    return (
        f"Pangolin does not say whether {_NOUNS[silent[0]]} is on ({silent[0]}). Run"
        f" {wording.format_command('doctor')} --self-test, and update pic if it is older than your"
        " Pangolin"
    )


def describe_shared_policy_conflict(live: Live, wanted: Wanted) -> str:
    """Return why a host under a shared policy is not as asked; empty if it is, or has none."""
    parts = {
        "login": wanted.sso and not live.get_flag(SSO),
        "roles": wanted.roles,
        "users": wanted.users,
        "whitelist": wanted.emails,
        "rules": wanted.rules,
        **{CREDENTIALS[name]: stamp for name, stamp in wanted.credentials.items()},
    }
    asked = [name for name, value in parts.items() if value]
    if live.policy is None or not asked:
        return ""
    return (
        f"shared policy {live.policy} decides who gets in, so pic cannot set the"
        f" {' and '.join(asked)} of this host. Detach the policy in the dashboard of Pangolin, or"
        " set the access there and remove the annotations"
    )


def find_mismatches(
    live: Live, wanted: Wanted, ended: Mapping[str, int] | None = None, *, is_final: bool = True
) -> list[Mismatch]:
    """Return the differences. A switch that `live` does not have was not read.

    Args:
        live: The resource as it was read back, with the parts that `wanted` names.
        wanted: The resource as it was asked for.
        ended: The ids that credentials had before they were replaced or removed.
        is_final: Whether all requests were sent. Before that, only a mismatch that opens counts.
    """
    switches = [*_compare_switch(live, BLOCK, wanted.block, opens=wanted.block)]
    switches += _compare_switch(live, ENABLED, wanted.enabled, opens=not wanted.enabled)
    access = [*_compare_logins(live, wanted, is_final=is_final), *_compare_members(live, wanted)]
    access += _compare_credentials(live, wanted, ended or {})
    access += _compare_rules(live, wanted, is_final=is_final)
    if wanted.block and live.get_flag(BLOCK):
        access = [Mismatch(mismatch.text, opens=False) for mismatch in access]
    return [mismatch for mismatch in (*switches, *access) if mismatch.opens or is_final]


def _compare_switch(live: Live, name: str, wanted: bool, *, opens: bool) -> Iterator[Mismatch]:  # noqa: FBT001
    """Yield a mismatch, with the given `opens`, if a switch was read and is not as wanted."""
    value = live.get_flag(name)
    if name in live.fields and value is not wanted:
        state = {True: "on", False: "off", None: "unknown"}[value]
        yield Mismatch(f"{_NOUNS[name]} is {state}", opens)


def _compare_logins(live: Live, wanted: Wanted, *, is_final: bool) -> Iterator[Mismatch]:
    """Yield the mismatches of `sso`, of the whitelist's switch and of its emails."""
    # Each kind of login is one more way in, so one too many opens, as none at all does.
    lacks_login = wanted.declared.has_login and not live.in_force.has_login
    sso_opens = lacks_login if wanted.sso else wanted.declared.has_login
    yield from _compare_switch(live, SSO, wanted.sso, opens=sso_opens)
    if wanted.emails is None:
        return
    yield from _compare_switch(
        live, WHITELIST, bool(wanted.emails), opens=lacks_login and bool(wanted.emails)
    )
    # While its emails are replaced, a whitelist that begins is behind a block.
    if live.get_flag(WHITELIST) is not False and (is_final or not live.get_flag(BLOCK)):
        yield from _compare_lists(
            "email", live.emails, wanted.emails, opens=wanted.declared.has_login
        )


def _compare_credentials(
    live: Live, wanted: Wanted, ended: Mapping[str, int]
) -> Iterator[Mismatch]:
    """Yield a mismatch for each credential that is missing, or was not removed or replaced.

    An empty stamp asks to remove a credential. A credential gets a new id with each value, so one
    that still has its id in `ended` was not replaced.
    """
    for name, stamp in sorted(wanted.credentials.items()):
        if name not in live.credentials:
            if stamp:
                yield Mismatch(
                    f"the {CREDENTIALS[name]} is missing", opens=not live.in_force.has_login
                )
        elif not stamp or live.credentials[name] == ended.get(name):
            yield Mismatch(
                f"the old {CREDENTIALS[name]} is still in force", opens=wanted.declared.has_login
            )


def _compare_members(live: Live, wanted: Wanted) -> Iterator[Mismatch]:
    """Yield the mismatches of the roles and users that pic sets.

    If pic cannot see all users, the wanted ones count as present.
    """
    if wanted.roles is not None:
        yield from _compare_lists("role", live.roles, wanted.roles, opens=wanted.sso)
    if wanted.users is not None:
        users = live.users | wanted.users if live.hides_users else live.users
        for mismatch in _compare_lists("user", users, wanted.users, opens=wanted.sso):
            if mismatch.opens and live.has_inline_policy:
                yield Mismatch(f"{mismatch.text} ({_OLD_GRANTS})", opens=True)
            else:
                yield mismatch


def _compare_lists(
    noun: str, live: frozenset[object], wanted: frozenset[object], *, opens: bool
) -> Iterator[Mismatch]:
    """Yield one mismatch for surplus entries, and one for missing ones, which never opens."""
    if surplus := live - wanted:
        yield Mismatch(f"{noun} {_format_first_few(surplus)} is still there", opens)
    if missing := wanted - live:
        yield Mismatch(f"{noun} {_format_first_few(missing)} is missing", opens=False)


def _compare_rules(live: Live, wanted: Wanted, *, is_final: bool) -> Iterator[Mismatch]:
    """Yield the rules that are missing or surplus, or that their order differs.

    A missing DROP opens, and so does a surplus ACCEPT.
    """
    if wanted.rules is None:
        return
    used = {_format_rule(rule): rule.action for rule in live.rules_in_force}
    asked = {_format_rule(rule): rule.action for rule in sorted(wanted.rules)}
    # Of a PASS, only its place says whether it opens, and that is settled at the end.
    passes = ("PASS",) if is_final else ()
    for line, action in asked.items():
        if line not in used:
            yield Mismatch(f"rule {line} is not in force", opens=action in ("DROP", *passes))
    for line, action in used.items():
        if line not in asked:
            yield Mismatch(f"rule {line} is still in force", opens=action in ("ACCEPT", *passes))
    if used == asked and list(used) != list(asked):
        yield Mismatch("the rules are in another order", opens=is_final)


def _format_rule(rule: PangolinRule) -> str:
    return f"{rule.action} {rule.match} {rule.planned.value}"


def _format_first_few(values: frozenset[object]) -> str:
    """Return the first values for a message, such as `a, b, c and 2 more`."""
    shown = sorted(map(str, values))
    rest = f" and {len(shown) - _MOST_SHOWN} more" if len(shown) > _MOST_SHOWN else ""
    return f"{', '.join(shown[:_MOST_SHOWN])}{rest}"
