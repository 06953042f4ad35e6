"""Writes what Pangolin has to a snapshot file, and reads it from one.

A file holds the resources that pic made, and those of others whose host a rule of an Ingress names.
Of a password, a PIN or a basic login it says only that there is one.
"""

from collections.abc import Sequence

from pic.core.errors import PangolinError
from pic.core.json_values import Raw, mapping, sequence, text
from pic.model.access import LOCKS
from pic.model.plan import PANGOLIN_API, Unanswered
from pic.model.published import Members, PublicResource, PublicTarget, Published, Role, User
from pic.model.resource_id import ResourceId
from pic.snapshot import organisation
from pic.snapshot.assemble import RawSnapshot

_MARK = "pic-"  # how the niceId of a resource begins that a stack of pic made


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
    rows = [
        row for row in published.resources if row.nice_id.startswith(_MARK) or row.host in hosts
    ]
    headers = published.response_headers
    providers = {"providers": published.providers, "providersUnread": published.providers_unread}
    return {
        "silent": silent,
        "url": published.url,
        "org": published.org,
        "sites": organisation.sites(published.sites),
        "domains": organisation.domains(published.domains),
        "resources": [_resource(row) for row in sorted(rows, key=lambda it: (it.host, it.id))],
        **(_members(published.members) if published.members else {}),
        **({"privateUnread": published.private_unread} if published.private_asked else {}),
        **({} if headers is None else {"responseHeaders": headers}),
        **({"lacksCountryIsNot": True} if published.lacks_country_is_not else {}),
        **({} if published.providers is None else providers),
    }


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
        **({"locks": sorted(row.locks)} if row.locks else {}),
        **({} if row.http else {"http": False}),
        **({"certificate": True} if row.certificate else {}),
        **({} if row.blocked is None else {"block": row.blocked}),
        "targets": [[it.ip, it.port, it.site, it.enabled, it.health] for it in row.targets],
    }


def read(value: object) -> tuple[Published | None, Unanswered | None]:
    """Return what a file says of Pangolin.

    Raises:
        MalformedError: It has another shape.
    """
    body = mapping(value, "pangolin")
    return _published(body) if "org" in body else None, _silent(body.get("silent"))


def _silent(value: object) -> Unanswered | None:
    if value is None:
        return None
    body = mapping(value, "silent")
    return Unanswered(text(body.get("url")), PangolinError(text(body.get("problem"))))


def _published(body: Raw) -> Published:
    providers = {key: text(it) for key, it in mapping(body.get("providers"), "providers").items()}
    return Published(
        text(body.get("url")),
        text(body.get("org")),
        organisation.read_sites(body),
        organisation.read_domains(body),
        tuple(map(_read_resource, organisation.list_of(body, "resources"))),
        members=_read_members(body) if "roles" in body else None,
        private_asked="privateUnread" in body,
        private_unread=text(body.get("privateUnread")),
        response_headers=_known(body.get("responseHeaders")),
        lacks_country_is_not="lacksCountryIsNot" in body,
        providers=providers if "providers" in body else None,
        providers_unread=text(body.get("providersUnread")),
    )


def _read_members(body: Raw) -> Members:
    roles = organisation.rows_of(body, "roles", _role)
    users = organisation.rows_of(body, "users", _user)
    unread = mapping(body.get("unread"), "unread")
    parts = {part: text(unread[part]) for part in ("roles", "users") if part in unread}
    return Members(tuple(roles), tuple(users), parts)


def _role(row: Sequence[object]) -> Role:
    return Role(organisation.number(row[0]), text(row[1]), organisation.flag(row[2]))


def _user(row: Sequence[object]) -> User:
    return User(text(row[0]), text(row[1]), text(row[2]))


def _read_resource(value: object) -> PublicResource:
    body = mapping(value, "resource")
    return PublicResource(
        ResourceId(organisation.number(body.get("id"))),
        text(body.get("niceId")),
        text(body.get("name")),
        text(body.get("host")),
        organisation.flag(body.get("enabled")),
        _known(body.get("sso")),
        tuple(organisation.rows_of(body, "targets", _target)),
        _known(body.get("whitelist", False)),
        locks=frozenset(it for it in LOCKS if it in sequence(body.get("locks"), "locks")),
        http=body.get("http") is not False,
        certificate=body.get("certificate") is True,
        blocked=_known(body.get("block")),
    )


def _known(value: object) -> bool | None:
    return value if isinstance(value, bool) else None


def _target(row: Sequence[object]) -> PublicTarget:
    ip, health = text(row[0]), text(row[4])
    ids = (organisation.number(row[1]), organisation.number(row[2]))
    return PublicTarget(ip, *ids, organisation.flag(row[3]), health)
