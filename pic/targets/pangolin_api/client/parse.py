"""Parses the rows of Pangolin's answers into values. No I/O.

Raises `MalformedError` for a row without its id, because everything else has a default.
"""

import json

from pic.core.json_values import MalformedError, Raw, integer, mapping, sequence, text
from pic.model.ports import TCP, UDP, Port
from pic.model.published import (
    BaseDomain,
    ListedSite,
    PublicBackend,
    PublicResource,
    Role,
    Site,
    User,
)
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client import credentials
from pic.targets.pangolin_api.client.model import (
    BLOCK,
    ENABLED,
    RULED,
    SSO,
    WHITELIST,
    Live,
    LiveBackend,
    PangolinRule,
)

# Pangolin 1.24 renamed the request headers. Past this module they have the older name.
HEADERS = "headers"
REQUEST_HEADERS = "requestHeaders"
RESPONSE_HEADERS = "responseHeaders"
# Pangolin stores these switches for a port too, where nothing heeds them.
_OF_PORT = dict.fromkeys((SSO, WHITELIST, RULED, BLOCK), False)
_EXACT = "cname"  # the kind of a base domain that covers no host below it
_LOCAL = "local"  # the kind of a site that is no tunnel, so that nothing reports it as online
_CHECKING = "newt"  # the only kind of a site that checks the health of targets

# Each new set takes 200 bytes, even an empty one.
_NO_CREDENTIALS: frozenset[str] = frozenset()


def flag(row: Raw, name: str) -> bool | None:
    """Return a boolean field; None if it is missing or no boolean, which never counts as off.

    On SQLite, the switches that Pangolin computes in a query arrive as 0 and 1.
    """
    value = row.get(name)
    return bool(value) if isinstance(value, int) and value in (0, 1) else None


def number(row: Raw, name: str) -> int:
    """Return a field that must be a whole number."""
    value = integer(row.get(name))
    if value is None:
        raise MalformedError(f"{name} is not a number")
    return value


def identifier(row: Raw, name: str) -> str:
    """Return a field that must be a text."""
    value = row.get(name)
    if not isinstance(value, str) or not value:
        raise MalformedError(f"{name} is not a text")
    return value


def site(row: Raw) -> Site:
    """Parse a row of the list of sites."""
    kind = text(row.get("type"))
    return Site(
        id=number(row, "siteId"),
        nice_id=text(row.get("niceId")),
        name=text(row.get("name")),
        online=flag(row, "online") is True or kind == _LOCAL,
        checks=kind == _CHECKING,
        wireguard=kind == "wireguard",
    )


def domain(row: Raw) -> BaseDomain:
    """Parse a row of the list of domains."""
    return BaseDomain(
        identifier(row, "domainId"),
        text(row.get("baseDomain")).lower(),
        verified=flag(row, "verified") is True,
        exact=text(row.get("type")) == _EXACT,
    )


def role(row: Raw) -> Role:
    """Parse a row of the list of roles, of the organisation or of a resource."""
    return Role(number(row, "roleId"), text(row.get("name")), flag(row, "isAdmin") is True)


def user(row: Raw) -> User:
    """Parse a row of the list of users; the organisation and a resource name the id differently."""
    name = "userId" if "userId" in row else "id"
    return User(identifier(row, name), text(row.get("email")), text(row.get("username")))


def listed(row: Raw) -> PublicResource:
    """Parse a row of the list of resources.

    A port has no login, whatever Pangolin has stored for it. A lock is a password, a PIN or basic
    authentication.
    """
    port = _port(row)
    credential_ids: dict[str, int] = {}
    for name, endpoint in credentials.ROUTES.items():
        credential_id = integer(row.get(endpoint.listed))
        if credential_id:
            credential_ids[name] = credential_id
    return PublicResource(
        id=ResourceId(number(row, "resourceId")),
        nice_id=text(row.get("niceId")),
        name=text(row.get("name")),
        host=port or text(row.get("fullDomain")).lower(),
        enabled=flag(row, "enabled") is not False,
        sso=False if port else flag(row, "sso"),
        whitelist=False if port else flag(row, "whitelist"),
        credentials=frozenset(credential_ids) if credential_ids and not port else _NO_CREDENTIALS,
        credential_ids={} if port else credential_ids,
        targets=tuple(
            _listed_target(mapping(backend, "targets[]"))
            for backend in sequence(row.get("targets"), "targets")
        ),
        domain_id=text(row.get("domainId")),
        sites=tuple(
            _listed_site(mapping(site, "sites[]")) for site in sequence(row.get("sites"), "sites")
        ),
        ssl=flag(row, "ssl") is not False,
        http=not port and text(row.get("mode")) in ("", "http"),
        certificate=not port and flag(row, "mtls") is True,
    )


def _port(row: Raw) -> str:
    """Return a name such as `tcp:5432` if the resource is a TCP or UDP port; otherwise empty."""
    # Before 1.19 there is no mode, and a resource of HTTP has the protocol tcp.
    kind = row.get("mode")
    if not kind and flag(row, "http") is False:
        kind = row.get("protocol")
    if kind not in (TCP, UDP):
        return ""
    return Port(str(kind), integer(row.get("proxyPort")) or 0).name


def _listed_site(row: Raw) -> ListedSite:
    # The list of resources has had both names.
    nice_id = text(row.get("niceId")) or text(row.get("siteNiceId"))
    return ListedSite(number(row, "siteId"), nice_id, flag(row, "online"))


def _listed_target(row: Raw) -> PublicBackend:
    """Parse a target as the list of resources shows it, which is without its path."""
    return PublicBackend(
        id=number(row, "targetId"),
        site=integer(row.get("siteId")) or 0,
        ip=text(row.get("ip")),
        port=integer(row.get("port")) or 0,
        enabled=flag(row, "enabled") is not False,
        health=text(row.get("healthStatus")) or "unknown",
    )


def live(row: Raw) -> Live:
    """Parse a resource, without its targets and rules."""
    switches = {name: flag(row, name) for name in (SSO, WHITELIST, RULED, BLOCK, ENABLED)}
    headers = _headers(row.get(REQUEST_HEADERS) or row.get(HEADERS))
    port = _port(row)
    fields = {**row, **switches, HEADERS: headers}
    if port:
        fields.update(_OF_PORT)
    if RESPONSE_HEADERS in row:
        fields[RESPONSE_HEADERS] = _headers(row[RESPONSE_HEADERS])
    resource_id = ResourceId(number(row, "resourceId"))
    host = port or text(row.get("fullDomain")).lower()
    return Live(resource_id, host, fields)


def target(row: Raw) -> LiveBackend:
    """Parse a target."""
    switches = {
        "enabled": flag(row, "enabled") is not False,
        "hcEnabled": flag(row, "hcEnabled") is True,
    }
    fields = {**row, **switches, "hcHeaders": _headers(row.get("hcHeaders"))}
    return LiveBackend(number(row, "targetId"), fields)


def _headers(value: object) -> object:
    """Return a list of headers, or None; some answers have it as a text of JSON."""
    if not value:
        return None
    if not isinstance(value, str):
        return value
    try:
        return json.loads(value) or None
    except ValueError:
        # The error would quote the text, which may hold a credential.
        raise MalformedError("its headers are no JSON") from None


def rule(row: Raw) -> tuple[int, PangolinRule]:
    """Parse a rule and its id."""
    return number(row, "ruleId"), PangolinRule(
        priority=number(row, "priority"),
        action=text(row.get("action")),
        match=text(row.get("match")),
        value=text(row.get("value")),
        enabled=flag(row, "enabled") is not False,
    )


def email(row: Raw) -> str:
    """Parse a row of the whitelist."""
    return identifier(row, "email").lower()
