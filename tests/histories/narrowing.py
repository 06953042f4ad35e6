"""Says what the statements about a host must take away from its door, and what they must leave.

Between these two bounds the manual leaves pic a choice.
"""

from tests.histories.doors import LOCKS, NOBODY, OPEN, VISITORS
from tests.histories.statements import METHODS

# Each list of members, with its login method.
LISTS = {"roles": "sso", "users": "sso", "whitelist": "whitelist"}
_EMAILS = frozenset(visitor.email for visitor in VISITORS.values() if visitor.email)


def list_parts(door):
    return {part for part, value in door.parts().items() if value != getattr(OPEN, part)}


def list_methods(door):
    return {"sso", "private"} if door.private else list_parts(door) & METHODS


def find_revoked(door, statements, *, removable, by_hand):
    """Yield each part that has to be stricter, with its value.

    Args:
        door: That of the host after a run.
        statements: Those that pic has to read.
        removable: The parts that go when no annotation names them.
        by_hand: The parts that may come from the dashboard.
    """
    methods = list_methods(door) - by_hand
    speakers = [statement for statement in statements if statement.parts & methods]
    if speakers:
        yield from _find_revoked_methods(methods, speakers, removable)
        for part in sorted(LISTS.keys() & list_parts(door) - by_hand):
            is_deleted = part in removable - METHODS and _is_absent(part, statements)
            yield part, NOBODY if is_deleted else _find_listed(door, part, speakers)
    for speaker in speakers:
        for lock in sorted(methods.intersection(LOCKS, speaker.values) - speaker.invalid):
            yield lock, speaker.values[lock]
    if "rules" not in by_hand and ("rules" in removable or not door.rules):
        rules = _join_rules(statements)
        if rules is not None:
            yield "rules", rules


def _find_revoked_methods(methods, speakers, removable):
    # A source that has only invalid annotations takes no method from another.
    valid = [speaker for speaker in speakers if speaker.values] or speakers
    shared = methods.intersection(*(speaker.methods for speaker in speakers))
    whitelists = [each.values["whitelist"] for each in speakers if "whitelist" in each.values]
    # Only the entries that all sources list apply. Without one, the host keeps its other logins.
    if whitelists and not frozenset.intersection(*whitelists):
        shared.discard("whitelist")
    if shared:
        for method in sorted(methods & removable & METHODS):
            if any(_is_absent(method, [speaker]) for speaker in valid):
                yield method, getattr(OPEN, method)


def _find_listed(door, part, speakers):
    """Return the members of a door whom every valid list has."""
    members = _expand(getattr(door, part))
    for speaker in speakers:
        if part in speaker.values and part not in speaker.invalid:
            members &= _expand(speaker.values[part])
    # An empty list takes nobody off the list of another source.
    if not speakers[1:] and part in speakers[0].salvaged:
        members &= _expand(speakers[0].salvaged[part])
    return members


def empties_whitelist(door, statements):
    """Say whether some statements leave nobody on a whitelist that is a door's only login."""
    if list_methods(door) != {"whitelist"}:
        return False
    lists = ({**each.salvaged, **each.values}.get("whitelist") for each in statements)
    return not _expand(door.whitelist).intersection(
        *(_expand(it) for it in lists if it is not None)
    )


def _is_absent(part, statements):
    return not any(part in statement.parts | statement.doubted for statement in statements)


def _expand(members):
    return _EMAILS if "*@example.org" in members else members


def _join_rules(statements):
    """Return the list that some statements ask for together; None if that is not plain."""
    if not statements or any("rules" in each.invalid | each.doubted for each in statements):
        return None
    lists = dict.fromkeys(statement.values.get("rules", ()) for statement in statements)
    denying = [rules for rules in lists if all(action == "DROP" for action, _, _ in rules)]
    others = [rules for rules in lists if rules not in denying]
    if others[1:]:
        return None
    return tuple(rule for rules in (*denying, *others) for rule in rules)


def _sso_replaces_whitelist(speakers):
    """Say whether a source asks only for SSO, which wins unless another one names a lock."""
    if any(speaker.methods.intersection(LOCKS) for speaker in speakers):
        return False
    return any("sso" in speaker.values and speaker.methods == {"sso"} for speaker in speakers)


def find_lasting_login(before, after, statements, *, fixed):
    """Return a door with the logins and members of an old one that no statement takes away.

    Args:
        before: The door of the host before a run.
        after: The door after that run, which may have got an approved login.
        statements: Those that pic may read.
        fixed: The parts that stay although no annotation names them.
    """
    methods = list_methods(before) | list_methods(after)
    speakers = [each for each in statements if (each.parts | each.doubted) & methods]
    shared = methods.intersection(*(speaker.parts | speaker.doubted for speaker in speakers))
    # A method that no source names may go, even if the sources share none of the others.
    unnamed = (method for method in methods - fixed if speakers and _is_absent(method, speakers))
    door = before.but(rules=(), **{method: getattr(OPEN, method) for method in unnamed})
    if after.sso and _sso_replaces_whitelist(speakers):
        if "whitelist" not in fixed:
            door = door.but(whitelist=NOBODY)
        # Every source must admit a visitor, and a whitelist admits no role or user.
        if any(statement.methods == {"whitelist"} for statement in statements):
            door = door.but(**dict.fromkeys({"roles", "users"} - fixed, NOBODY))
    for speaker in speakers:
        for part in list_parts(door) & {*METHODS, *LISTS}:
            listed = {**speaker.salvaged, **speaker.values}
            if part in LISTS and part in listed:
                members = _expand(getattr(door, part)) & _expand(listed[part])
                door = door.but(**{part: members - speaker.unsure})
            elif part not in speaker.parts | fixed and (shared or LISTS.get(part) in speaker.parts):
                door = door.but(**{part: getattr(OPEN, part)})
    return door
