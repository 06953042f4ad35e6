"""Says which edits `pic:autoApprove: explicit` deploys, by the manual's table.

`find_allowed` is the most that pic may deploy, and `is_plain` the least that it must. Between the
two, pic may be in doubt.
"""

from typing import NamedTuple

from tests.histories import strange_keys
from tests.histories.asks import SECRET_REFS, Ask
from tests.histories.doors import LOCKS, OPEN, STRANGERS, Door, admitted, find_decided

# The part of a door that each annotation for a login sets.
_LOGINS = {"sso-roles": "roles", "sso-users": "users", "whitelist-emails": "whitelist"}
_LOGINS |= SECRET_REFS
_ASKING_FOR_SSO = {"sso", "sso-roles", "sso-users", "sso-provider"}
_SETTING_NOTHING = {"require-login", *strange_keys.DOUBTFUL, *strange_keys.HARMLESS}


class Source(NamedTuple):
    """One Ingress or route, as a run has found it.

    Attributes:
        identity: As in `Tenants.source`.
        inherited: What its Gateway alone asks for.
    """

    identity: tuple
    annotations: dict
    ask: Ask
    inherited: Door


def is_set(settings):
    return settings.get("autoApprove") == "explicit"


def find_allowed(record, door, old, new):
    """Yield what a door may become if the owner's sources, by name, go from `old` to `new`."""
    edited = door
    for name, source in new.items():
        keys = _list_new_values([old[name]] if name in old else old.values(), source)
        if not any("block-access" in earlier.annotations for earlier in old.values()):
            keys.discard("block-access")
        alone = _apply_values(record, door, source, keys)
        edited = _apply_values(record, edited, source, keys)
        for allowed in dict.fromkeys((alone, edited)):
            if allowed == door or find_doubt(door, allowed, old, new):
                continue
            if not _has_held_widening(record, door, allowed, old, new):
                yield allowed


def find_doubt(before, after, old, new):
    """Name what leaves in doubt whether the change of a door is meant; empty if nothing does."""
    if _skips_login_by_origin(before, after):
        return "an allow rule for an origin"
    if list_shadowed(after.rules) & set(before.rules) - list_shadowed(before.rules):
        return "a rule that loses its effect"
    return _find_doubt_of_lost_login(old, new) if loses_login(before, after) else ""


def _find_doubt_of_lost_login(old, new):
    for name, source in new.items():
        # The filter of a route is no annotation.
        has_filter = source.ask.loses_filter and not source.ask.gateway
        if has_filter or strange_keys.has_any(source.annotations, strange_keys.DOUBTFUL):
            return "a doubtful key"
        if _is_open_list(source.ask.door.rules):
            return "a list that leaves the host public"
        was_required = name in old and old[name].ask.requires_login
        if was_required and "require-login" not in source.annotations:
            return "a deleted require-login"
    return ""


def loses_login(before, after):
    return before.has_login and not after.has_login


def _skips_login_by_origin(before, after):
    """Say whether a new rule lets someone skip a login, by neither an address nor a path."""
    if before.rules == after.rules or not (before.has_login or after.has_login):
        return False
    known = admitted(before.but(blocked=False, enabled=True))
    old_rules = {rule for rule, _ in find_decided(before.rules)}
    return any(
        action == "ACCEPT" and match not in ("IP", "CIDR", "PATH") and visits - known
        for (action, match, value), visits in find_decided(after.rules)
        if (action, match, value) not in old_rules
    )


def list_shadowed(rules):
    """Return each `deny` and `pass` for which the first rule that covers it is an `allow`."""
    shadowed = set()
    for rule in rules:
        first = next(other for other in rules if _covers(other, rule))
        if first[0] == "ACCEPT" and rule[0] != "ACCEPT":
            shadowed.add(rule)
    return shadowed


def _covers(outer, inner):
    (_, match, value), (_, inner_match, inner_value) = outer, inner
    if match == inner_match == "PATH" and value.endswith("/*"):
        return inner_value.startswith(value.removesuffix("*"))
    return (match, value) in (("PATH", "/*"), (inner_match, inner_value))


def _is_open_list(rules):
    """Say whether some rules pick visitors, and would still leave a host without a login public."""
    picks_visitors = any(action != "DROP" for (action, _, _), _ in find_decided(rules))
    return picks_visitors and _is_public(OPEN.but(rules=rules))


def _list_new_values(earlier, source):
    """Return the annotations whose value none of some earlier sources has had."""
    known = {pair for other in earlier for pair in other.annotations.items()}
    return {key for key, _ in source.annotations.items() - known}


def _apply_values(record, door, source, keys):
    """Return a door with those new values of a source that the table deploys."""
    asked, by_hand = source.ask.door, record.find_dashboard_login(door)
    parts = {_LOGINS[key]: getattr(asked, _LOGINS[key]) for key in keys & _LOGINS.keys()}
    if asked.sso and keys & _ASKING_FOR_SSO:
        parts["sso"] = True
    elif "sso" in keys and not (door.but(sso=False).has_login or by_hand.sso):
        parts["sso"] = False
    if "block-access" in keys and not asked.blocked and not record.edited.get("blocked"):
        # The block of a private host is its switch.
        parts |= {"blocked": False, "enabled": record.edited.get("enabled", True)}
    if "visibility" in keys and door.private and not asked.private and asked.has_login:
        parts |= {"private": False, "sso": asked.sso}
    edited = door.but(**parts)
    if "rules" in keys and _may_replace_rules(record, edited, asked.rules):
        return edited.but(rules=asked.rules)
    return edited


def _may_replace_rules(record, door, rules):
    ruled = door.but(rules=rules)
    if _is_public(ruled) and not _is_public(door):
        return False
    gained = admitted(ruled) - admitted(door)
    if record.find_dashboard_login(door).has_login:
        # An anonymous visitor would skip that login.
        return all(visit.who != "anonymous" for visit in gained) and _keeps_rules(record, gained)
    return _keeps_rules(record, gained)


def _keeps_rules(record, gained):
    """Say whether the rules from the dashboard admit some further visits."""
    if "rules" in record.named:
        return True
    return gained <= admitted(OPEN.but(rules=record.edited.get("rules", ())))


def _is_public(door):
    strangers = admitted(door.but(blocked=False, enabled=True)) & STRANGERS
    return strangers == STRANGERS if door.has_login else bool(strangers)


def _has_held_widening(record, door, allowed, old, new):
    """Say whether a lower row of the table fits too, so that every widening waits."""
    gained = admitted(allowed) - admitted(door)
    for name, source in old.items():
        if name not in new:
            if _has_successor(source, old, new):
                continue
            limit = source.ask.door
        elif new[name].inherited != source.inherited:
            limit = source.inherited
        else:
            continue
        if gained - admitted(limit):
            return True
    first, *others = new.values()
    if others or first.ask.is_flawed or first.inherited != OPEN or record.edited:
        return False
    # A lock follows its Secret without an approval.
    locks = {lock for lock in LOCKS if getattr(allowed, lock) and getattr(first.ask.door, lock)}
    missing = {part: getattr(first.ask.door, part) for part in record.written - locks}
    return bool(admitted(allowed.but(**missing)) - admitted(allowed) - admitted(door))


def _has_successor(source, old, new):
    """Say whether a host's only source is replaced by one that sets all that it has set."""
    keys = source.annotations.keys() - _SETTING_NOTHING - {"sso"}
    return len(old) == len(new) == 1 and all(keys <= it.annotations.keys() for it in new.values())


def find_own_doubt(old, new):
    """Do as `find_doubt` for the edit of a host's only source."""
    return find_doubt(old.ask.door, new.ask.door, {"": old}, {"": new})


def is_plain(old, new):
    """Say whether nothing but the table's first rows fits the edit of a host's only source."""
    before, after = old.ask.door, new.ask.door
    keys = _list_new_values([old], new) - _SETTING_NOTHING
    deleted = old.annotations.keys() - new.annotations.keys()
    logins = {*_LOGINS, *_ASKING_FOR_SSO}
    is_listed = keys and keys <= {*logins, "rules", "block-access", "visibility"}
    if not is_listed or find_own_doubt(old, new):
        return False
    # Only another login method makes up for a deleted annotation.
    if deleted and not (deleted <= logins and keys & logins and after.has_login):
        return False
    if "rules" in keys and _is_public(after) and (before.has_login or not _is_public(before)):
        return False
    if before.private != after.private:
        return before.private and after.has_login
    return True
