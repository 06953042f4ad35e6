"""Reads who gets into a resource, whoever has set it.

Under a shared policy, the proxy heeds the lists of the policy and those of the resource, whose
rules come first. A part that the key may not read is said to be unknown, never taken for empty.

A part is one aspect of access, such as the rules or the share links. "The list" is the list of all
resources, and `row` is an entry of it. `LISTS` are the parts that take a request of their own.
Members are roles and users. A shared policy is a set of access settings in Pangolin that several
resources use. An `AccessPolicy` marks the parts that were not requested as `remembered`, and those
whose request failed as `unknown`.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from functools import cache
from typing import Any, TypeVar

from pic.core.errors import PangolinError
from pic.core.json_values import MalformedError, Raw, mapping, sequence
from pic.model.access import Access, Asked
from pic.model.policy import MEMBERS, AccessPolicy, Part
from pic.model.published import Members, PublicResource
from pic.targets.pangolin_api import access
from pic.targets.pangolin_api.client import parse, private, reading, responses
from pic.targets.pangolin_api.client.errors import (
    GoneError,
    NoRouteError,
    RejectedError,
    is_not_allowed,
)
from pic.targets.pangolin_api.client.model import BLOCK, INLINE, POLICY, RULED, SSO, WHITELIST, Live
from pic.targets.pangolin_api.client.reading import PAGE, POLICY_ACTION, Reader

# Each of these takes a request of its own.
LISTS = (Part.RULES, *MEMBERS, Part.EMAILS)
# The lists that keep visitors out.
PROTECTION = (Part.RULES, Part.EMAILS)
EVERYTHING = (*LISTS, Part.LINKS, Part.CLIENTS)
_SWITCHES = {Part.RULES: RULED, Part.ROLES: SSO, Part.USERS: SSO, Part.EMAILS: WHITELIST}
_MOST_LINKS = 20 * PAGE
# The most requests that `whole` sends for one host: the resource, its targets, its policies and the
# four lists. A list with more than `PAGE` rows takes one more for each further page.
MOST_REQUESTS = 7
Row = TypeVar("Row")


def listed(row: PublicResource) -> AccessPolicy:
    """Return the access policy as far as the list of resources shows it, without a request.

    The list has the login that the proxy uses. The parts that it lacks are marked as `remembered`.
    """
    if row.port:
        return AccessPolicy(enabled=row.enabled)
    credentials: dict[str, Any] = dict.fromkeys(row.credentials, "")
    unlisted = [*MEMBERS, Part.CLIENTS if row.private else Part.LINKS]
    if not row.private:
        unlisted.append(Part.RULES)
    if row.whitelist:
        unlisted.append(Part.EMAILS)
    if row.blocked is None:
        unlisted.append(Part.BLOCKED)
    return AccessPolicy(
        enabled=row.enabled,
        blocked=bool(row.blocked),
        private=row.private,
        sso=bool(row.sso),
        emails=() if row.whitelist else None,
        certificate=row.certificate,
        remembered=_set_of(*unlisted),
        was_read_without_login=row.sso is False and row.whitelist is False and not credentials,
        **credentials,
    )


@cache
def _set_of(*parts: Part) -> frozenset[Part]:
    """Return one set for all hosts with these parts, since a set is larger than a whole policy."""
    return frozenset(parts)


def whole(
    reader: Reader, row: PublicResource, members: Members | None, asked: Access
) -> tuple[Live | RejectedError, AccessPolicy]:
    """Return a resource with its targets, and all that decides who gets in.

    A public host takes two requests, one with rules three, and one with a login four: the proxy
    also lets in users of the resource itself, whom the answer for its policies leaves out.

    Args:
        reader: Sends the requests. It keeps the share links and what the
            key may not do for all hosts, so each round of reading needs a new one.
        row: The resource in the list.
        members: The roles and users of the organisation, for their names.
        asked: The lists that the resource is to come with, even if they are switched off.

    Returns:
        In place of the resource, the error if Pangolin rejects to show it or its targets.

    Raises:
        GoneError: Pangolin does not have it any more.
        PangolinError: Pangolin does not answer.
    """
    host_reader = reader.for_host(row)
    try:
        live = existing(host_reader, row, asked)
    except RejectedError as error:
        return error, read(host_reader, row, members, EVERYTHING)
    return live, read(host_reader, row, members, EVERYTHING)


def existing(reader: Reader, row: PublicResource, asked: Access) -> Live:
    """Read a resource of the list with the parts that are asked for, or raise a `GoneError`."""
    live = private.of_either_kind(reader, row.id, asked)
    if live is None:
        raise GoneError(f"the resource of {row.host} was deleted during this run")
    return live


def read(
    reader: Reader, row: PublicResource, members: Members | None, parts: Collection[Part]
) -> AccessPolicy:
    """Return who gets into a resource, by one request and one for each part that is switched on.

    Args:
        reader: Sends the requests.
        row: The resource in the list.
        members: The roles and users of the organisation, for their names.
        parts: Which of `EVERYTHING` to read.

    Raises:
        GoneError: Pangolin does not have it any more.
        PangolinError: Pangolin does not answer.
    """
    if row.port:
        return listed(row)
    if row.private:
        return _of_private(reader, row, members) if Part.CLIENTS in parts else listed(row)
    try:
        live = reader.resource(row.id)
    except RejectedError as error:
        policy = _with_unknown_parts(listed(row), dict.fromkeys((Part.BLOCKED, *LISTS), error))
    else:
        live = _with_lists(reader, reading.as_listed(live, [row]), parts)
        policy = _policy_of(reader, live, row, members, _switched_on(live, parts))
    return _with_links(reader, row.id, policy) if Part.LINKS in parts else policy


def completed(
    reader: Reader,
    live: Live,
    row: PublicResource,
    members: Members | None,
    have: Asked,
) -> AccessPolicy:
    """Return who gets into a resource that was read with the lists that `have` names.

    Rules and a whitelist that others have switched on take one more request each.
    """
    already_read = {it for it in LISTS if getattr(have, it) is not None}
    live = _with_lists(reader, reading.as_listed(live, [row]), {*PROTECTION} - already_read)
    return _policy_of(reader, live, row, members, already_read.union(PROTECTION))


def _policy_of(
    reader: Reader,
    live: Live,
    row: PublicResource,
    members: Members | None,
    asked: Collection[Part],
) -> AccessPolicy:
    """Return the access policy of a resource whose lists named in `asked` have been read.

    If the resource has a shared policy, that is read here, with all lists.
    """
    if row.port:
        return listed(row)
    shared_policy_id = live.policy
    if shared_policy_id is not None:
        live = _with_shared_policy(reader, live)
        asked = LISTS
    # A list whose switch is off lets nobody in, and keeps nobody out.
    switched_off = {it for it in LISTS if not live.flag(_SWITCHES[it])}
    asked_lists = set(asked).intersection(LISTS)
    known = (asked_lists | switched_off.difference(MEMBERS)) - live.unread.keys()
    found = access.of(live, _asking_for(known), members)
    policy = replace(
        listed(row),
        blocked=bool(live.flag(BLOCK)),
        sso=bool(live.flag(SSO)),
        rules=found.rules or (),
        roles=found.roles or (),
        users=found.users or (),
        emails=(found.emails or ()) if live.flag(WHITELIST) else None,
        shared=shared_policy_id or 0,
    )
    read_parts = set(known)
    if live.flag(BLOCK) is not None:
        read_parts.add(Part.BLOCKED)
    is_login_read = shared_policy_id is None and None not in (live.flag(SSO), live.flag(WHITELIST))
    policy = replace(
        policy,
        remembered=policy.remembered - read_parts,
        was_read_without_login=is_login_read and not policy.has_login,
    )
    errors = {Part(name): error for name, error in live.unread.items()}
    if live.hides_users:
        errors[Part.USERS] = live.hides_users
    return _with_unknown_parts(policy, errors)


def _with_unknown_parts(policy: AccessPolicy, errors: Mapping[Part, PangolinError]) -> AccessPolicy:
    """Return a policy in which the parts that could not be read are unknown, with the reasons.

    A part that the key may not read, or whose endpoint Pangolin lacks, is also `unlistable`.
    """
    if not errors:
        return policy
    unlistable = policy.unlistable.union(part for part in errors if is_not_allowed(errors[part]))
    failing = policy.failing({part: str(error) for part, error in errors.items()})
    return replace(failing, unlistable=unlistable)


def _asking_for(parts: Collection[Part]) -> Access:
    """Return an `Access` that only names these lists: a reader reads each that is not None."""
    named: dict[str, Any] = {part.value: () for part in LISTS if part in parts}
    return Access(**named)


def _with_lists(reader: Reader, live: Live, parts: Collection[Part]) -> Live:
    """Return a resource with those of the given lists read that are switched on."""
    return reader.with_access(live, _asking_for(_switched_on(live, parts)))


def _switched_on(live: Live, parts: Collection[Part]) -> list[Part]:
    """Return those of `parts` that are lists whose switch is on.

    Roles and users also count while only the whitelist is on, because `sso` may replace it.
    """
    is_on = {part: live.flag(_SWITCHES[part]) for part in LISTS}
    is_on |= dict.fromkeys(MEMBERS, live.flag(SSO) or live.flag(WHITELIST))
    return [part for part in parts if is_on.get(part)]


def _of_private(reader: Reader, row: PublicResource, members: Members | None) -> AccessPolicy:
    """Read the access policy of a private resource: its roles, users and machine clients."""
    asked = Access(roles=(), users=())
    live = private.live(reader, row.id, asked)
    if live is None:
        raise GoneError(f"the private resource of {row.host} was deleted during this run")
    policy = completed(reader, live, row, members, asked)
    try:
        clients = private.clients(reader, row.id)
    except RejectedError as error:
        return _with_unknown_parts(policy, {Part.CLIENTS: error})
    return policy.taking(AccessPolicy(clients=clients), [Part.CLIENTS])


def _with_shared_policy(reader: Reader, live: Live) -> Live:
    """Return the resource as if all that its shared policy has were its own.

    If the shared policy cannot be read, all lists are marked as unread.
    """
    path = f"{reader.path(live.id)}/policies"
    live = replace(live, fields={**live.fields, POLICY: None, INLINE: None})
    why: PangolinError
    try:
        return _merged_with_shared(reader, live, reader.get(path, POLICY_ACTION))
    except MalformedError as error:
        why = responses.broken(f"GET {path}", str(error))
    except (RejectedError, NoRouteError) as error:
        why = error
    return replace(live, unread=dict.fromkeys(LISTS, why))


def _merged_with_shared(reader: Reader, live: Live, policies: Raw) -> Live:
    """Read a resource's own lists, and add those of `policies`, the answer for its policies."""
    shared = mapping(policies.get("sharedPolicy"), "sharedPolicy")
    inline = mapping(policies.get("defaultPolicy"), "defaultPolicy")
    shared_rules = _rows(shared, "rules", parse.rule)
    is_ruled = parse.flag(shared, RULED)
    own = _with_lists(reader, replace(live, fields={**live.fields, RULED: is_ruled}), LISTS)
    last_priority = max((rule.priority for _, rule in own.rules), default=0)
    # An address on the whitelist of the resource's own policy passes too.
    emails = _rows(shared, "emailWhiteList", parse.email)
    emails += _rows(inline, "emailWhiteList", parse.email)
    # The resource's own rules come first.
    rules_after_own = [
        (rule_id, replace(rule, priority=last_priority + rule.priority))
        for rule_id, rule in shared_rules
    ]
    return replace(
        own,
        rules=(*own.rules, *rules_after_own),
        roles=own.roles.union(it.id for it in _rows(shared, "roles", parse.role)),
        users=own.users.union(it.id for it in _rows(shared, "users", parse.user)),
        emails=own.emails.union(emails),
    )


def _rows(policy: Raw, name: str, make: Callable[[Raw], Row]) -> list[Row]:
    return [make(mapping(row, name)) for row in sequence(policy.get(name), name)]


def _with_links(reader: Reader, resource: int, policy: AccessPolicy) -> AccessPolicy:
    """Return a policy with the number of the resource's share links that have not expired.

    Pangolin lists those of all resources even if it is asked for one, and with a wrong total.
    """
    path = f"{reader.org_path}/access-tokens?limit={PAGE}&offset="
    linked_resources: list[object] = []
    try:
        for offset in range(0, _MOST_LINKS, PAGE):
            linked_resources += reader.rows(
                f"{path}{offset}", "accessTokens", "listAccessTokens", _resource_of_link
            )
            if len(linked_resources) < offset + PAGE:
                links = linked_resources.count(resource)
                return policy.taking(AccessPolicy(links=links), [Part.LINKS])
    except (RejectedError, NoRouteError) as error:
        return _with_unknown_parts(policy, {Part.LINKS: error})
    return policy.failing({Part.LINKS: f"the organisation has {_MOST_LINKS} or more"})


def _resource_of_link(link: Raw) -> int:
    return parse.number(link, "resourceId")
