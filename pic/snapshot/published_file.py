"""Writes what Pangolin has to a snapshot file, and reads it from one.

A file holds the resources that pic made, and those of others whose host a rule of an Ingress names.
Of a password, a PIN or a basic login it says only that there is one.
"""

from collections.abc import Callable, Sequence
from typing import TypeVar

from pic.core.errors import PangolinError
from pic.core.json_values import MalformedError, Raw, integer, mapping, sequence, text
from pic.model.access import CREDENTIALS
from pic.model.plan import PANGOLIN_API, UnresponsiveTarget
from pic.model.published import (
    BaseDomain,
    Members,
    PublicBackend,
    PublicResource,
    Published,
    Role,
    Site,
    User,
)
from pic.model.resource_id import ResourceId
from pic.model.rule_kinds import RULE_KINDS
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.loose import flag
from pic.snapshot.strict import list_field, map_field

T = TypeVar("T")


def content(raw: RawSnapshot, hosts: frozenset[str]) -> dict[str, object]:
    """Return what a file says of Pangolin, as JSON.

    Args:
        raw: What the run read.
        hosts: The hosts of the rules of all Ingresses.
    """
    why = raw.unread.get(PANGOLIN_API)
    silent = why and {"url": why.url, "problem": str(why.error)}
    published = raw.published
    if published is None:
        return {"silent": silent}
    rows = [row for row in published.resources if row.is_of_pic or row.host in hosts]
    headers = published.response_headers
    providers = {"providers": published.providers, "providersUnread": published.providers_unread}
    return {
        "silent": silent,
        "url": published.url,
        "org": published.org,
        "sites": [_site_row(it) for it in published.sites],
        "domains": [[it.id, it.base, it.verified, it.exact] for it in published.domains],
        "resources": [_resource(row) for row in sorted(rows, key=lambda it: (it.host, it.id))],
        **(_members(published.members) if published.members else {}),
        **({"privateUnread": published.private_unread} if published.private_asked else {}),
        **({} if headers is None else {"responseHeaders": headers}),
        **{_lacks_key(name): True for name in sorted(published.missing_rule_kinds)},
        **({} if published.providers is None else providers),
        **({} if published.own_providers is None else {"ownProviders": [*published.own_providers]}),
    }


def _site_row(site: Site) -> list[object]:
    row: list[object] = [site.id, site.nice_id, site.name, site.online, site.checks]
    # Other sites keep the row that earlier releases wrote, so an upgrade does not rewrite it.
    if site.wireguard:
        row.append(True)
    return row


def _lacks_key(rule_kind: str) -> str:
    """Return the key that says that Pangolin lacks a kind of rule, such as `lacksCountryIsNot`."""
    return "lacks" + rule_kind.title().replace("-", "")


def _members(members: Members) -> dict[str, object]:
    return {
        "roles": [[it.id, it.name, it.admin] for it in members.roles],
        "users": [[it.id, it.email, it.username] for it in members.users],
        **({"unread": dict(members.unread)} if members.unread else {}),
    }


def _resource(row: PublicResource) -> dict[str, object]:
    return {
        "id": row.id,
        "niceId": row.nice_id,
        "name": row.name,
        "host": row.host,
        "enabled": row.enabled,
        "sso": row.sso,
        **({} if row.whitelist is False else {"whitelist": row.whitelist}),
        **({"locks": sorted(row.credentials)} if row.credentials else {}),
        **({} if row.http else {"http": False}),
        **({"certificate": True} if row.certificate else {}),
        **({} if row.blocked is None else {"block": row.blocked}),
        "targets": [[it.ip, it.port, it.site, it.enabled, it.health] for it in row.targets],
    }


def read(value: object) -> tuple[Published | None, UnresponsiveTarget | None]:
    """Return what a file says of Pangolin.

    Raises:
        MalformedError: It has another shape.
    """
    body = mapping(value, "pangolin")
    return _published(body) if "org" in body else None, _silent(body.get("silent"))


def _silent(value: object) -> UnresponsiveTarget | None:
    if value is None:
        return None
    body = mapping(value, "silent")
    return UnresponsiveTarget(text(body.get("url")), PangolinError(text(body.get("problem"))))


def _published(body: Raw) -> Published:
    providers = {key: text(it) for key, it in map_field(body, "providers").items()}
    own_providers = tuple(map(text, list_field(body, "ownProviders")))
    return Published(
        text(body.get("url")),
        text(body.get("org")),
        _rows(body, "sites", _site),
        _rows(body, "domains", _domain),
        tuple(map(_read_resource, list_field(body, "resources"))),
        members=_read_members(body) if "roles" in body else None,
        private_asked="privateUnread" in body,
        private_unread=text(body.get("privateUnread")),
        response_headers=flag(body, "responseHeaders"),
        missing_rule_kinds=frozenset(name for name in RULE_KINDS if _lacks_key(name) in body),
        providers=providers if "providers" in body else None,
        providers_unread=text(body.get("providersUnread")),
        own_providers=own_providers if "ownProviders" in body else None,
    )


def _read_members(body: Raw) -> Members:
    unread = map_field(body, "unread")
    parts = {part: text(unread[part]) for part in ("roles", "users") if part in unread}
    return Members(_rows(body, "roles", _role), _rows(body, "users", _user), parts)


def _rows(body: Raw, name: str, make: Callable[[Sequence[object]], T]) -> tuple[T, ...]:
    """Return what each row of a list is made into."""
    try:
        return tuple(make(sequence(it, name)) for it in sequence(body.get(name), name))
    except IndexError as error:
        raise MalformedError(f"{name} has a row that is too short") from error


def _number(value: object) -> int:
    found = integer(value)
    if found is None:
        raise MalformedError("an id is not a number")
    return found


def _site(row: Sequence[object]) -> Site:
    # A file of an earlier version does not say whether the site checks health.
    checks = len(row) < 5 or row[4] is True
    wireguard = len(row) > 5 and row[5] is True
    return Site(_number(row[0]), text(row[1]), text(row[2]), row[3] is True, checks, wireguard)


def _domain(row: Sequence[object]) -> BaseDomain:
    return BaseDomain(text(row[0]), text(row[1]), row[2] is True, exact=row[3] is True)


def _role(row: Sequence[object]) -> Role:
    return Role(_number(row[0]), text(row[1]), row[2] is True)


def _user(row: Sequence[object]) -> User:
    return User(text(row[0]), text(row[1]), text(row[2]))


def _read_resource(value: object) -> PublicResource:
    body = mapping(value, "resource")
    return PublicResource(
        ResourceId(_number(body.get("id"))),
        text(body.get("niceId")),
        text(body.get("name")),
        text(body.get("host")),
        body.get("enabled") is True,
        flag(body, "sso"),
        _rows(body, "targets", _target),
        flag(body, "whitelist") if "whitelist" in body else False,
        credentials=frozenset(it for it in CREDENTIALS if it in list_field(body, "locks")),
        http=body.get("http") is not False,
        certificate=body.get("certificate") is True,
        blocked=flag(body, "block"),
    )


def _target(row: Sequence[object]) -> PublicBackend:
    ip = text(row[0])
    health = text(row[4])
    ids = (_number(row[1]), _number(row[2]))
    return PublicBackend(ip, *ids, row[3] is True, health)
