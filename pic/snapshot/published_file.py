"""Writes Pangolin's live state to a snapshot file, and reads it from one.

A file holds the resources that pic made, and those of others whose host a rule of an Ingress names.
Of a password, a PIN or a basic login it says only that there is one.
"""

from collections.abc import Callable, Sequence

from pic.core.errors import PangolinError
from pic.core.json_values import MalformedError, Raw, as_int, as_list, as_map, as_str
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.rule_kinds import RULE_KINDS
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
from pic.model.read_failures import PANGOLIN_API, UnresponsiveTarget
from pic.model.resource_id import ResourceId
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.loose import get_bool
from pic.snapshot.strict import parse_list, parse_map


def serialise_published(raw: RawSnapshot, hosts: frozenset[str]) -> dict[str, object]:
    """Return a snapshot file's section on Pangolin, as JSON.

    Args:
        raw: The raw snapshot of the run.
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
        "sites": [_serialise_site(site) for site in published.sites],
        "domains": [
            [domain.id, domain.base, domain.verified, domain.exact] for domain in published.domains
        ],
        "resources": [
            _serialise_resource(row) for row in sorted(rows, key=lambda row: (row.host, row.id))
        ],
        **(_serialise_members(published.members) if published.members else {}),
        **({"privateUnread": published.private_unread} if published.private_asked else {}),
        **({} if headers is None else {"responseHeaders": headers}),
        **{_format_missing_kind_key(name): True for name in sorted(published.missing_rule_kinds)},
        **({} if published.providers is None else providers),
        **({} if published.own_providers is None else {"ownProviders": [*published.own_providers]}),
    }


def _serialise_site(site: Site) -> list[object]:
    row: list[object] = [site.id, site.nice_id, site.name, site.online, site.checks]
    # Other sites keep the row that earlier releases wrote, so an upgrade does not rewrite it.
    if site.bare_address:
        row += [site.wireguard, True]
    elif site.wireguard:
        row.append(True)
    return row


def _format_missing_kind_key(rule_kind: str) -> str:
    """Return the key that says that Pangolin lacks a kind of rule, such as `lacksCountryIsNot`."""
    return "lacks" + rule_kind.title().replace("-", "")


def _serialise_members(members: Members) -> dict[str, object]:
    return {
        "roles": [[role.id, role.name, role.admin] for role in members.roles],
        "users": [[user.id, user.email, user.username] for user in members.users],
        **({"unread": dict(members.unread)} if members.unread else {}),
    }


def _serialise_resource(row: PublicResource) -> dict[str, object]:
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
        "targets": [
            [backend.ip, backend.port, backend.site, backend.enabled, backend.health]
            for backend in row.targets
        ],
    }


def read(value: object) -> tuple[Published | None, UnresponsiveTarget | None]:
    """Parse a snapshot file's section on Pangolin: its state, or why it did not answer.

    Raises:
        MalformedError: It has another shape.
    """
    body = as_map(value, "pangolin")
    return _parse_published(body) if "org" in body else None, _parse_unresponsive(
        body.get("silent")
    )


def _parse_unresponsive(value: object) -> UnresponsiveTarget | None:
    if value is None:
        return None
    body = as_map(value, "silent")
    return UnresponsiveTarget(as_str(body.get("url")), PangolinError(as_str(body.get("problem"))))


def _parse_published(body: Raw) -> Published:
    providers = {key: as_str(value) for key, value in parse_map(body, "providers").items()}
    own_providers = tuple(map(as_str, parse_list(body, "ownProviders")))
    return Published(
        as_str(body.get("url")),
        as_str(body.get("org")),
        sites=_parse_rows(body, "sites", _parse_site),
        domains=_parse_rows(body, "domains", _parse_domain),
        resources=tuple(map(_parse_resource, parse_list(body, "resources"))),
        members=_parse_members(body) if "roles" in body else None,
        private_asked="privateUnread" in body,
        private_unread=as_str(body.get("privateUnread")),
        response_headers=get_bool(body, "responseHeaders"),
        missing_rule_kinds=frozenset(
            name for name in RULE_KINDS if _format_missing_kind_key(name) in body
        ),
        providers=providers if "providers" in body else None,
        providers_unread=as_str(body.get("providersUnread")),
        own_providers=own_providers if "ownProviders" in body else None,
    )


def _parse_members(body: Raw) -> Members:
    unread = parse_map(body, "unread")
    parts = {part: as_str(unread[part]) for part in ("roles", "users") if part in unread}
    return Members(
        _parse_rows(body, "roles", _parse_role), _parse_rows(body, "users", _parse_user), parts
    )


def _parse_rows[T](body: Raw, name: str, make: Callable[[Sequence[object]], T]) -> tuple[T, ...]:
    """Parse each row of the list `name` with `make`."""
    try:
        return tuple(make(as_list(row, name)) for row in as_list(body.get(name), name))
    except IndexError as error:
        raise MalformedError(f"{name} has a row that is too short") from error


def _parse_id(value: object) -> int:
    found = as_int(value)
    if found is None:
        raise MalformedError("an id is not a number")
    return found


def _parse_site(row: Sequence[object]) -> Site:
    # A file of an earlier version does not say whether the site checks health.
    checks = len(row) < 5 or row[4] is True
    wireguard = len(row) > 5 and row[5] is True
    bare_address = len(row) > 6 and row[6] is True
    return Site(
        _parse_id(row[0]),
        as_str(row[1]),
        as_str(row[2]),
        online=row[3] is True,
        checks=checks,
        wireguard=wireguard,
        bare_address=bare_address,
    )


def _parse_domain(row: Sequence[object]) -> BaseDomain:
    return BaseDomain(as_str(row[0]), as_str(row[1]), row[2] is True, exact=row[3] is True)


def _parse_role(row: Sequence[object]) -> Role:
    return Role(_parse_id(row[0]), as_str(row[1]), row[2] is True)


def _parse_user(row: Sequence[object]) -> User:
    return User(as_str(row[0]), as_str(row[1]), as_str(row[2]))


def _parse_resource(value: object) -> PublicResource:
    body = as_map(value, "resource")
    return PublicResource(
        ResourceId(_parse_id(body.get("id"))),
        as_str(body.get("niceId")),
        as_str(body.get("name")),
        host=as_str(body.get("host")),
        enabled=body.get("enabled") is True,
        sso=get_bool(body, "sso"),
        targets=_parse_rows(body, "targets", _parse_backend),
        whitelist=get_bool(body, "whitelist") if "whitelist" in body else False,
        credentials=frozenset(
            credential for credential in CREDENTIALS if credential in parse_list(body, "locks")
        ),
        http=body.get("http") is not False,
        certificate=body.get("certificate") is True,
        blocked=get_bool(body, "block"),
    )


def _parse_backend(row: Sequence[object]) -> PublicBackend:
    ip = as_str(row[0])
    health = as_str(row[4])
    ids = (_parse_id(row[1]), _parse_id(row[2]))
    return PublicBackend(ip, *ids, row[3] is True, health)
