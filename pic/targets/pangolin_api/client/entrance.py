"""Reads every way into a public resource that Pangolin holds, whoever has set it.

Under a shared policy, the proxy heeds the lists of the policy and those of the resource, whose
rules come first. A part that the key may not read is said to be unread, never taken for empty.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import TypeVar

from pic.core.errors import PangolinError
from pic.core.json_values import MalformedError, Raw, mapping, sequence
from pic.model.access import Access
from pic.model.names import port_of
from pic.model.published import Entrance, Members, PublicResource
from pic.targets.pangolin_api import access
from pic.targets.pangolin_api.client import answers, parse, reading
from pic.targets.pangolin_api.client.errors import NoRouteError, RejectedError
from pic.targets.pangolin_api.client.model import BLOCK, POLICY, RULED, SSO, WHITELIST, Live
from pic.targets.pangolin_api.client.reading import PAGE, POLICY_ACTION, Reader

LINKS, LINKS_ACTION = "share links", "listAccessTokens"
_PARTS = ("roles", "users", "emails", "rules")
_WORDS = {"emails": "whitelist"}
_MOST_LINKS = 20 * PAGE
_INLINE = "defaultResourcePolicyId"
Row = TypeVar("Row")


def read(reader: Reader, row: PublicResource, members: Members | None) -> Entrance:
    """Return who gets into a resource.

    Args:
        reader: Sends the requests.
        row: The resource in the list, which has the switches and the locks of the proxy.
        members: The roles and users of the organisation, for their names.

    Raises:
        GoneError: Pangolin does not have it any more.
        PangolinError: Pangolin does not answer.
    """
    listed = Entrance(row.enabled, sso=bool(row.sso), locks=row.locks)
    if port_of(row.host):
        return listed
    links, unread = _links(reader, row.id)
    try:
        live = reading.as_listed(reader.resource(row.id), [row])
    except RejectedError as error:
        unread |= _said(dict.fromkeys(("block", *_PARTS), error))
        return replace(listed, links=links, unread=unread)
    policy = live.policy
    live = _own(reader, live) if policy is None else _shared(reader, live)
    return replace(
        listed,
        block=bool(live.flag(BLOCK)),
        sso=bool(live.flag(SSO)),
        access=access.of(live, _asked(live, Access((), (), (), ())), members),
        links=links,
        policy=policy or 0,
        unread={**_said(dict(live.unread)), **unread},
    )


def _said(errors: dict[str, PangolinError]) -> dict[str, str]:
    return {_WORDS.get(part, part): str(error) for part, error in errors.items()}


def _asked(live: Live, parts: Access) -> Access:
    """Return the parts without the members, if no member can log in."""
    return replace(parts, roles=None, users=None) if live.flag(SSO) is False else parts


def _own(reader: Reader, live: Live) -> Live:
    """Read the lists of the resource, as far as they are switched on."""
    emails, rules = (None if live.flag(it) is False else () for it in (WHITELIST, RULED))
    live = reader.with_access(live, _asked(live, Access((), (), emails, rules)))
    if not live.hides_users:
        return live
    return replace(live, unread={**live.unread, "users": answers.lacks(POLICY_ACTION)})


def _shared(reader: Reader, live: Live) -> Live:
    """Return the resource as if all that its shared policy has were its own."""
    path = f"{reader.path(live.id)}/policies"
    live = replace(live, fields={**live.fields, POLICY: None, _INLINE: None})
    try:
        return _joined(reader, live, reader.request("GET", path, POLICY_ACTION))
    except MalformedError as error:
        why = answers.broken(f"GET {path}", str(error))
    except (RejectedError, NoRouteError) as error:
        why = error
    return replace(live, unread=dict.fromkeys(_PARTS, why))


def _joined(reader: Reader, live: Live, policies: Raw) -> Live:
    shared, inline = (mapping(policies.get(it), it) for it in ("sharedPolicy", "defaultPolicy"))
    rules = _rows(shared, "rules", parse.rule)
    is_ruled = parse.flag(shared.get(RULED))
    own = _own(reader, replace(live, fields={**live.fields, RULED: is_ruled}))
    last = max((rule.priority for _, rule in own.rules), default=0)
    # An address on the whitelist of the resource's own policy passes too.
    emails = [it for one in (shared, inline) for it in _rows(one, "emailWhiteList", parse.email)]
    return replace(
        own,
        rules=(*own.rules, *((at, replace(it, priority=last + it.priority)) for at, it in rules)),
        roles=own.roles.union(it.id for it in _rows(shared, "roles", parse.role)),
        users=own.users.union(it.id for it in _rows(shared, "users", parse.user)),
        emails=own.emails.union(emails),
    )


def _rows(policy: Raw, name: str, make: Callable[[Raw], Row]) -> list[Row]:
    return [make(mapping(row, name)) for row in sequence(policy.get(name), name)]


def _links(reader: Reader, resource: int) -> tuple[int, dict[str, str]]:
    """Count the links that have not expired.

    To the key of an organisation, Pangolin lists those of all resources, with a wrong total.
    """
    path = f"{reader.path(resource)}/access-tokens?limit={PAGE}&offset="
    owners: list[object] = []
    try:
        for offset in range(0, _MOST_LINKS, PAGE):
            owners += reader.rows(f"{path}{offset}", "accessTokens", LINKS_ACTION, _owner)
            if len(owners) < offset + PAGE:
                return owners.count(resource), {}
    except (RejectedError, NoRouteError) as error:
        return 0, {LINKS: str(error)}
    return 0, {LINKS: f"the organisation has {_MOST_LINKS} or more"}


def _owner(link: Raw) -> int:
    return parse.number(link, "resourceId")
