"""Translates a host's `Access` between the form of a plan and that of Pangolin. No I/O.

A part of `Access` that is None is not managed by pic, and an empty part removes the value. A plan
has names of roles and users, where Pangolin has ids.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from pic.model.access_control.access import CREDENTIALS, Access, AccessRule, format_header_lines
from pic.model.published import Detail, Members
from pic.targets.pangolin_api import members as naming
from pic.targets.pangolin_api.client import model
from pic.targets.pangolin_api.provider.access_inputs import RESPONSE_HEADERS, Parts


def convert_live_access(live: model.Live, asked: Access, known: Members | None) -> Access:
    """Return the live values of the parts of access that `asked` sets and Pangolin has shown.

    Args:
        live: The resource, with the parts that were asked for.
        asked: Sets the parts to return.
        known: The roles and users, for their names.
    """
    fields = live.fields
    unread: dict[str, Any] = dict.fromkeys(_list_unread_parts(live))
    asked = replace(asked, **unread)
    response_headers = format_header_lines(fields.get(RESPONSE_HEADERS))
    # Pangolin keeps the addresses while the whitelist is off.
    emails = live.emails if live.get_flag(model.WHITELIST) else ()
    return Access(
        roles=None
        if asked.roles is None
        else _sort_names(naming.find_role_name(known, role_id) for role_id in live.roles),
        users=None
        if asked.users is None
        else _sort_names(naming.find_user_name(known, user_id) for user_id in live.users),
        emails=None if asked.emails is None else _sort_names(emails),
        rules=None if asked.rules is None else tuple(rule.planned for rule in live.rules_in_force),
        pass_through=asked.pass_through.parse_live_values(fields),
        headers=None if asked.headers is None else format_header_lines(fields.get("headers")),
        response_headers=None if asked.response_headers is None else response_headers,
        private=live.id.private or None,
    )


def _list_unread_parts(live: model.Live) -> Iterator[str]:
    """Yield the fields of `Access` whose effective value Pangolin has not shown.

    Under a shared policy (`live.policy`), the resource's own lists do not apply.
    """
    yield from live.unread
    if live.policy is not None:
        yield from ("roles", "users", "emails", "rules")
    if live.get_flag(model.WHITELIST) is None:
        yield "emails"


def _sort_names(names: Iterable[str]) -> tuple[str, ...]:
    return tuple(sorted(names))


def convert_wanted_access(wanted: model.Wanted, known: Members | None) -> Access:
    """Return the access that a deployment has declared, with names for the ids of members."""
    roles = wanted.roles
    users = wanted.users
    emails = wanted.emails
    return Access(
        roles=None
        if roles is None
        else _sort_names(naming.find_role_name(known, role_id) for role_id in roles),
        users=None
        if users is None
        else _sort_names(naming.find_user_name(known, user_id) for user_id in users),
        emails=None if emails is None else _sort_names(emails),
        rules=None
        if wanted.rules is None
        else tuple(rule.planned for rule in sorted(wanted.rules)),
        pass_through=wanted.pass_through,
        checked=any(target.health and target.health.enabled for target in wanted.targets) or None,
        headers=wanted.headers,
        response_headers=wanted.response_headers,
        password=wanted.credentials.get("password"),
        pincode=wanted.credentials.get("pincode"),
        basic_auth=wanted.credentials.get("basic_auth"),
        private=wanted.private or None,
    )


class Fields(Parts):
    """The fields of a wanted resource that say who passes, and how requests go on."""

    credentials: Mapping[str, str]
    private: bool


def build_wanted_fields(
    access: Access, known: Members | None, live: Detail | None = None
) -> Fields:
    """Return a planned access as fields of `model.Wanted`, with ids for the names of members.

    Args:
        access: The planned access.
        known: The roles and users of the organisation.
        live: The resource. Its role and user ids are kept if a name is ambiguous, or cannot be
            looked up.
    """
    members = known or Members()
    emails = access.emails
    users = access.users
    if known and users:
        users = known.drop_departed_users(users)  # Pangolin refuses a list with such an id.
    live_roles = {
        role_id: naming.find_role_name(members, role_id)
        for role_id in (live.role_ids if live else ())
    }
    live_users = {
        user_id: naming.find_user_name(members, user_id)
        for user_id in (live.user_ids if live else ())
    }
    find_role = partial(naming.find_role_id, members)
    find_user = partial(naming.find_user_id, members)
    return {
        "roles": _resolve_member_ids(
            access.roles, find_role, live_roles, "roles" in members.unread
        ),
        "users": _resolve_member_ids(users, find_user, live_users, "users" in members.unread),
        "emails": None if emails is None else frozenset(emails),
        "rules": None if access.rules is None else tuple(build_pangolin_rules(access.rules)),
        "pass_through": access.pass_through,
        "headers": access.headers,
        "response_headers": access.response_headers,
        "credentials": {
            credential: stamp
            for credential in CREDENTIALS
            if (stamp := getattr(access, credential)) is not None
        },
        "private": bool(access.private),
    }


def _resolve_member_ids[Id: (int, str)](
    names: Sequence[str] | None,
    find: Callable[[str], Id | None],
    live: Mapping[Id, str],
    is_unlisted: bool,  # noqa: FBT001 - one caller
) -> frozenset[Id] | None:
    """Return the ids of the roles or users in `names`; None if pic does not manage the list.

    `live` has the names of the resource's present members, by id. Those that are still named keep
    their ids, even if a name has become ambiguous. All of them stay if pic could not list the
    organisation's members (`is_unlisted`). A name without an id is dropped: a host that stays
    unchanged may remember a deleted member, who lets no one pass.
    """
    if names is None:
        return None
    if not names:
        return frozenset()
    staying = frozenset(
        member_id for member_id, name in live.items() if is_unlisted or name in names
    )
    return staying.union(member_id for member_id in map(find, names) if member_id is not None)


def build_pangolin_rules(rules: Sequence[AccessRule]) -> Iterator[model.PangolinRule]:
    """Yield rules as Pangolin has them; their priorities only say their order."""
    for at, rule in enumerate(rules, 1):
        # A held host keeps a rule as Pangolin has it, since some spellings never match there.
        match, value = rule.spelling
        match = match.upper().replace("-", "_")
        yield model.PangolinRule(at, model.ACTIONS[rule.action], match, value)
