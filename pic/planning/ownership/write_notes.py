"""Notes in a host's entry what the host was like before a write, in case that fails. No I/O.

pic first writes the host's entry in the register, its record of what it has deployed, and then the
live host in Pangolin. That write is unconfirmed until a run has seen it complete. If it fails, the
entry and the host differ, and the next run needs three notes to tell why:

- `dropped_denials` has the `deny` rules that the write was to remove. Without it, a leftover rule
  would look like one that someone has added since, and its removal would need an approval.
- `dropped_login` says the same of the host's single sign-on.
- `rules_while_open` says that the write was to give a public host its first password or allow list.
  Without it, a password that Pangolin has refused would look like one that the host has lost.
"""

from dataclasses import replace
from typing import Any

from pic.model.access_control.access import CREDENTIALS, DENY, AccessRule
from pic.model.access_control.coverage import is_open
from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource


def with_notes(
    entry: HostEntry, old: HostEntry, live: LiveResource, *, is_confirmed: bool
) -> HostEntry:
    """Return a planned entry with the notes for the write that this run is about to make.

    `old` is the host's previous entry, and `is_confirmed` says whether the write of `old` is known
    to be complete.
    """
    dropped = _list_dropped_denials(entry, old, live, is_confirmed=is_confirmed)
    open_rules = _find_rules_while_open(entry, old, live, is_confirmed=is_confirmed)
    had_login = old.sso or old.has_leftover_login(is_confirmed=is_confirmed)
    drops_login = had_login and not entry.sso and bool(live.spec.http.sso)
    if not (dropped or drops_login) and open_rules is None:
        return entry
    return replace(
        entry, dropped_denials=dropped, dropped_login=drops_login, rules_while_open=open_rules
    )


def _list_dropped_denials(
    entry: HostEntry, old: HostEntry, live: LiveResource, *, is_confirmed: bool
) -> tuple[AccessRule, ...]:
    """Return the live `deny` rules that this write removes, since the planned rules lack them."""
    planned = entry.access.rules
    if not planned or live.policy.shared:
        return ()
    rules = live.policy.rules
    if not (is_confirmed or live.policy.is_read(Part.RULES)):
        rules += old.dropped_denials
    denials = (rule for rule in rules if rule.action == DENY and rule not in planned)
    return tuple(dict.fromkeys(denials))


def _find_rules_while_open(
    entry: HostEntry, old: HostEntry, live: LiveResource, *, is_confirmed: bool
) -> tuple[AccessRule, ...] | None:
    """Return pic's rules of a public host that gets its first password or allow list; else None."""
    if not (entry.access.credentials or entry.access.rules) or entry.sso:
        return None
    if entry.key != old.key or _is_unprotected(entry.declared) or not is_seen_unprotected(live):
        return None
    if _is_unprotected(old.policy):
        return old.own_rules or ()
    return None if is_confirmed else old.rules_while_open


def without_withdrawn_protection(
    entry: HostEntry, live: LiveResource, planned: Resource
) -> HostEntry:
    """Return an unconfirmed entry without a first protection that was refused and then withdrawn.

    Say that the public wiki.example.com is to get a password. The write fails, so pic blocks the
    host. Then the owner removes the annotation again. The entry has the password, so lifting the
    block would seem to drop a protection. But the host never had that password or allow list, so
    pic's block ends without an approval.
    """
    if entry.rules_while_open is None or not is_seen_unprotected(live):
        return entry
    # pic's Pulumi provider may have shut the host during the failed write. Such a host shows as
    # disabled, but not as disabled by others.
    is_shut_by_provider = not (live.policy.enabled or live.is_disabled_by_others)
    if not (is_shut_by_provider or entry.has_temporary_block(is_confirmed=False)):
        return entry
    # While the plan still asks for a protection, the entry has to stay whole: it shows which rules
    # a user has approved together with that protection.
    if not _is_unprotected(planned.spec.policy):
        return entry
    no_credentials: dict[str, Any] = dict.fromkeys(CREDENTIALS)
    entry = replace(entry, access=replace(entry.access, **no_credentials))
    if _is_unprotected(entry.declared):
        return entry
    return replace(entry, access=replace(entry.access, rules=entry.rules_while_open))


def is_seen_unprotected(live: LiveResource) -> bool:
    """Say whether pic has read that a live host has neither a login nor an allow list."""
    is_unsure = live.access.why or live.read_failure or live.ambiguity or live.policy.shared
    return not is_unsure and _is_unprotected(live.policy)


def _is_unprotected(policy: AccessPolicy) -> bool:
    """Say whether a policy has neither a login nor an allow list, whether or not it is blocked."""
    return not policy.has_login and is_open(replace(policy, blocked=False, enabled=True))
