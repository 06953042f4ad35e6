"""Converts a host's rules, members, headers and options to Pulumi properties, and back. No I/O.

An absent property leaves the value that Pangolin has, so that the dashboard can manage that value.
But if the last deployment set the property, its absence clears the value.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, TypedDict

from pic.core.json_values import MalformedError, Raw, as_int, as_list, as_map, as_str
from pic.model.access_control import access
from pic.model.pass_through import OPTIONS, OptionValues
from pic.targets.pangolin_api.client.model import WHITELIST, Live, PangolinRule, Wanted

RULES = "rules"
ROLES = "roleIds"
USERS = "userIds"
EMAILS = "emails"
HEADERS = "headers"
RESPONSE_HEADERS = "responseHeaders"
LISTS = (RULES, ROLES, USERS, EMAILS, HEADERS, RESPONSE_HEADERS)
NAMES = (*LISTS, *(option.field for option in OPTIONS))
RULE_TYPE = "pangolin:index:Rule"
ACTIONS = ("ACCEPT", "DROP", "PASS")
# A host whose change waits for approval may have to keep a rule of a kind that pic does not know.
# The client checks the name against those that the server has.
_MATCH = re.compile(r"[A-Z][A-Z0-9_]*")
_TEXT = {"type": "string"}
_FLAG = {"type": "boolean"}
_NUMBER = {"type": "integer"}
_SCHEMAS = {str: _TEXT, bool: _FLAG, int: _NUMBER}
_RULE_FIELDS = ("action", "match", "value")
TYPES: Mapping[str, object] = {
    RULE_TYPE: {
        "type": "object",
        "properties": dict.fromkeys(_RULE_FIELDS, _TEXT),
        "required": [*_RULE_FIELDS],
    },
}
FIELDS: Mapping[str, Mapping[str, object]] = {
    RULES: {
        "type": "array",
        "items": {"$ref": f"#/types/{RULE_TYPE}"},
        "description": "What opens, refuses or passes on before the login; the first one counts.",
    },
    ROLES: {"type": "array", "items": _NUMBER, "description": "The roles that pass the login."},
    USERS: {"type": "array", "items": _TEXT, "description": "The users that pass the login."},
    EMAILS: {"type": "array", "items": _TEXT, "description": "Who passes with a code by email."},
    HEADERS: {"type": "array", "items": _TEXT, "description": "Request headers, as Name: value."},
    RESPONSE_HEADERS: {"type": "array", "items": _TEXT, "description": "The same for responses."},
    **{
        option.field: {
            **_SCHEMAS[option.type.python],
            "description": f"The annotation {option.annotation}.",
        }
        for option in OPTIONS
    },
}


class Parts(TypedDict):
    """The fields of a wanted resource that this module knows."""

    rules: tuple[PangolinRule, ...] | None
    roles: frozenset[int] | None
    users: frozenset[str] | None
    emails: frozenset[str] | None
    headers: tuple[str, ...] | None
    response_headers: tuple[str, ...] | None
    pass_through: OptionValues


def encode(wanted: Wanted) -> dict[str, Any]:
    """Return the properties of this module. None stands for a property that is absent."""
    lists = {
        ROLES: wanted.roles,
        USERS: wanted.users,
        EMAILS: wanted.emails,
        HEADERS: wanted.headers,
        RESPONSE_HEADERS: wanted.response_headers,
    }
    return {
        RULES: None if wanted.rules is None else [*map(_encode_rule, sorted(wanted.rules))],
        **{name: None if entries is None else sorted(entries) for name, entries in lists.items()},
        **wanted.pass_through.index_by_field(),
    }


def _encode_rule(rule: PangolinRule) -> Raw:
    return {"action": rule.action, "match": rule.match, "value": rule.value}


def decode(properties: Raw) -> Parts:
    """Return the fields of `Wanted` that the properties set. An absent list becomes None.

    Raises:
        MalformedError: A property has the wrong type.
    """
    rules = _get_optional_list(properties, RULES)
    roles = _get_optional_list(properties, ROLES)
    users = _get_optional_list(properties, USERS)
    emails = _get_optional_list(properties, EMAILS)
    headers = _get_optional_list(properties, HEADERS)
    response_headers = _get_optional_list(properties, RESPONSE_HEADERS)
    given = (option for option in OPTIONS if properties.get(option.field) is not None)
    return {
        "rules": None if rules is None else _decode_rules(rules),
        "roles": None if roles is None else frozenset(map(_decode_role_id, roles)),
        "users": None if users is None else frozenset(map(as_str, users)),
        "emails": None if emails is None else frozenset(map(as_str, emails)),
        "headers": _decode_header_lines(headers),
        "response_headers": _decode_header_lines(response_headers),
        "pass_through": OptionValues(
            {option: option.type.from_json(properties[option.field]) for option in given}
        ),
    }


def _get_optional_list(properties: Raw, name: str) -> Sequence[object] | None:
    value = properties.get(name)
    return None if value is None else as_list(value, name)


def _decode_header_lines(values: Sequence[object] | None) -> tuple[str, ...] | None:
    return None if values is None else tuple(map(as_str, values))


def _decode_rules(values: Sequence[object]) -> tuple[PangolinRule, ...]:
    """Return the rules of a list. The position of a rule, from 1, is its priority."""
    rules = []
    for priority, value in enumerate(values, start=1):
        row = as_map(value, "a rule")
        rule = PangolinRule(
            priority=priority,
            action=as_str(row.get("action")),
            match=as_str(row.get("match")),
            value=as_str(row.get("value")),
        )
        rules.append(rule)
    return tuple(rules)


def _decode_role_id(value: object) -> int:
    number = as_int(value)
    if number is None:
        raise MalformedError("the id of a role is no number")
    return number


def check_list(name: str, value: object) -> Iterator[str]:
    """Yield the problems of one of the `LISTS`. Only rules are checked beyond their type.

    Raises:
        MalformedError: The property has the wrong type.
    """
    for rule in decode({name: value})["rules"] or ():
        if rule.action not in ACTIONS or not _MATCH.fullmatch(rule.match) or not rule.value:
            yield f"{rule.action} {rule.match} {rule.value} is no rule"


def normalise(properties: Raw) -> dict[str, object]:
    """Return the properties as the state stores them: sets sorted, and empty values left out."""
    parts = decode(properties)
    values: dict[str, object] = {
        RULES: [
            {**_encode_rule(rule), "value": rule.planned.value} for rule in parts["rules"] or ()
        ],
        ROLES: sorted(parts["roles"] or ()),
        USERS: sorted(parts["users"] or ()),
        EMAILS: sorted(parts["emails"] or ()),
        HEADERS: sorted(parts["headers"] or ()),
        RESPONSE_HEADERS: sorted(parts["response_headers"] or ()),
        **parts["pass_through"].index_by_field(),
    }
    return {name: value for name, value in values.items() if value}


def with_removals(before: Raw, properties: Raw) -> dict[str, object]:
    """Return `properties` with an empty value for each property that is no longer declared.

    For example, if the last deployment set `emails` and this one does not, the result has `emails:
    []`, which clears the whitelist. An absent property would leave the whitelist as it is.

    Args:
        before: The properties that the engine stores of the last deployment.
        properties: The properties that are declared now.
    """
    ended = {}
    for name, old_value in normalise(before).items():
        if properties.get(name) is None:
            ended[name] = type(old_value)()  # The empty value of its type: [], "", 0 or False.
    return {**properties, **ended}


def encode_live(live: Live, asked: Raw) -> dict[str, object]:
    """Return the live value of each property that `asked` sets.

    pic does not manage the other properties, so a change of those in the dashboard is no drift.
    """
    parts = decode(asked)
    fields = live.fields
    emails = live.emails if live.get_flag(WHITELIST) else ()
    users = live.users
    if live.hides_users:
        # Pangolin does not list all users, so assume that those whom pic has written are there.
        users = users | (parts["users"] or set())
    found: dict[str, object] = {
        RULES: [*map(_encode_rule, live.rules_in_force)],
        ROLES: sorted(live.roles),
        USERS: sorted(users),
        EMAILS: sorted(emails),
        HEADERS: list(access.format_header_lines(fields.get(HEADERS))),
        RESPONSE_HEADERS: list(access.format_header_lines(fields.get(RESPONSE_HEADERS))),
        **parts["pass_through"].parse_live_values(fields).index_by_field(),
    }
    return {name: value for name, value in found.items() if asked.get(name) is not None}
