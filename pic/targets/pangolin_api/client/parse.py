"""Parses the rows of Pangolin's responses into values. No I/O.

Raises `MalformedError` for a row without its id, because everything else has a default.
"""

import json

from pic.core.json_values import MalformedError, Raw, as_int, as_list, as_map, as_str
from pic.model.ports import TCP, UDP, Port
from pic.model.published import (
    BaseDomain,
    DashboardRedirect,
    Label,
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
# Each resource has the first field from Pangolin 1.25 on, and the second from 1.29 on.
IDENTITY_HEADERS = "forwardIdentityHeaders"
REQUEST_LOGGING = "requestLogging"
# Pangolin stores these switches for a port too, where nothing heeds them.
_OF_PORT = dict.fromkeys((SSO, WHITELIST, RULED, BLOCK), False)
_EXACT = "cname"  # the kind of a base domain that covers no host below it
_LOCAL = "local"  # the kind of a site that is no tunnel, so that nothing reports it as online
_CHECKING = "newt"  # the only kind of a site that checks the health of backends

# Each new set takes 200 bytes, even an empty one.
_NO_CREDENTIALS: frozenset[str] = frozenset()


def get_flag(row: Raw, name: str) -> bool | None:
    """Return a boolean field; None if it is missing or no boolean, which never counts as off.

    On SQLite, the switches that Pangolin computes in a query arrive as 0 and 1.
    """
    value = row.get(name)
    return bool(value) if isinstance(value, int) and value in (0, 1) else None


def require_number(row: Raw, name: str) -> int:
    """Return a field that must be a whole number."""
    value = as_int(row.get(name))
    if value is None:
        raise MalformedError(f"{name} is not a number")
    return value


def require_identifier(row: Raw, name: str) -> str:
    """Return a field that must be a text."""
    value = row.get(name)
    if not isinstance(value, str) or not value:
        raise MalformedError(f"{name} is not a text")
    return value


def parse_site(row: Raw) -> Site:
    """Parse a row of the list of sites."""
    kind = as_str(row.get("type"))
    address = as_str(row.get("address"))
    return Site(
        id=require_number(row, "siteId"),
        nice_id=as_str(row.get("niceId")),
        name=as_str(row.get("name")),
        online=get_flag(row, "online") is True or kind == _LOCAL,
        checks=kind == _CHECKING,
        wireguard=kind == "wireguard",
        bare_address=kind == _CHECKING and bool(address) and "/" not in address,
    )


def parse_domain(row: Raw) -> BaseDomain:
    """Parse a row of the list of domains."""
    return BaseDomain(
        require_identifier(row, "domainId"),
        as_str(row.get("baseDomain")).lower(),
        verified=get_flag(row, "verified") is True,
        exact=as_str(row.get("type")) == _EXACT,
    )


def parse_role(row: Raw) -> Role:
    """Parse a row of the list of roles, of the organisation or of a resource."""
    return Role(
        require_number(row, "roleId"), as_str(row.get("name")), get_flag(row, "isAdmin") is True
    )


def parse_user(row: Raw) -> User:
    """Parse a row of the list of users; the organisation and a resource name the id differently."""
    name = "userId" if "userId" in row else "id"
    origin = "local" if row.get("type") == "internal" else as_str(row.get("idpName"))
    return User(
        require_identifier(row, name), as_str(row.get("email")), as_str(row.get("username")), origin
    )


def parse_listed_resource(row: Raw) -> PublicResource:
    """Parse a row of the list of resources.

    A port has no login, whatever Pangolin has stored for it.
    """
    port = _parse_port_name(row)
    credential_ids: dict[str, int] = {}
    for name, endpoint in credentials.ROUTES.items():
        credential_id = as_int(row.get(endpoint.listed))
        if credential_id:
            credential_ids[name] = credential_id
    return PublicResource(
        id=ResourceId(require_number(row, "resourceId")),
        nice_id=as_str(row.get("niceId")),
        name=as_str(row.get("name")),
        host=port or as_str(row.get("fullDomain")).lower(),
        enabled=get_flag(row, "enabled") is not False,
        sso=False if port else get_flag(row, "sso"),
        whitelist=False if port else get_flag(row, "whitelist"),
        credentials=frozenset(credential_ids) if credential_ids and not port else _NO_CREDENTIALS,
        credential_ids={} if port else credential_ids,
        targets=tuple(
            _parse_listed_backend(as_map(backend, "targets[]"))
            for backend in as_list(row.get("targets"), "targets")
        ),
        domain_id=as_str(row.get("domainId")),
        sites=tuple(
            _parse_listed_site(as_map(site, "sites[]"))
            for site in as_list(row.get("sites"), "sites")
        ),
        ssl=get_flag(row, "ssl") is not False,
        http=not port and as_str(row.get("mode")) in ("", "http"),
        certificate=not port and get_flag(row, "mtls") is True,
        labels=parse_labels(row),
    )


def parse_labels(row: Raw) -> tuple[Label, ...]:
    """Parse the labels in a row of the list of public or of private resources."""
    labels = (as_map(label, "labels[]") for label in as_list(row.get("labels"), "labels"))
    return tuple(
        Label(require_number(label, "labelId"), as_str(label.get("name"))) for label in labels
    )


def parse_redirect(row: Raw) -> DashboardRedirect:
    """Parse a row of the list of redirects."""
    name = filter(None, (as_str(row.get("subdomain")), as_str(row.get("baseDomain"))))
    return DashboardRedirect(
        resource=as_int(row.get("resourceId")) or 0,
        host=(as_str(row.get("resourceFullDomain")) or ".".join(name)).lower(),
        path=as_str(row.get("matchPath")),
        destination=as_str(row.get("destinationHost")),
        enabled=get_flag(row, "enabled") is not False,
    )


def _parse_port_name(row: Raw) -> str:
    """Return a name such as `tcp:5432` if the resource is a TCP or UDP port; otherwise empty."""
    # Before 1.19 there is no mode, and a resource of HTTP has the protocol tcp.
    kind = row.get("mode")
    if not kind and get_flag(row, "http") is False:
        kind = row.get("protocol")
    if kind not in (TCP, UDP):
        return ""
    return Port(str(kind), as_int(row.get("proxyPort")) or 0).name


def _parse_listed_site(row: Raw) -> ListedSite:
    # The list of resources has had both names.
    nice_id = as_str(row.get("niceId")) or as_str(row.get("siteNiceId"))
    return ListedSite(require_number(row, "siteId"), nice_id, get_flag(row, "online"))


def _parse_listed_backend(row: Raw) -> PublicBackend:
    """Parse a backend as the list of resources shows it, which is without its path."""
    return PublicBackend(
        id=require_number(row, "targetId"),
        site=as_int(row.get("siteId")) or 0,
        ip=as_str(row.get("ip")),
        port=as_int(row.get("port")) or 0,
        enabled=get_flag(row, "enabled") is not False,
        health=as_str(row.get("healthStatus")) or "unknown",
    )


def parse_live_resource(row: Raw) -> Live:
    """Parse a resource, without its backends and rules."""
    switches = {name: get_flag(row, name) for name in (SSO, WHITELIST, RULED, BLOCK, ENABLED)}
    headers = _parse_headers(row.get(REQUEST_HEADERS) or row.get(HEADERS))
    port = _parse_port_name(row)
    fields = {**row, **switches, HEADERS: headers}
    if port:
        fields.update(_OF_PORT)
    if RESPONSE_HEADERS in row:
        fields[RESPONSE_HEADERS] = _parse_headers(row[RESPONSE_HEADERS])
    resource_id = ResourceId(require_number(row, "resourceId"))
    host = port or as_str(row.get("fullDomain")).lower()
    return Live(resource_id, host, fields)


def parse_backend(row: Raw) -> LiveBackend:
    """Parse a row of the list of a resource's backends."""
    switches = {
        "enabled": get_flag(row, "enabled") is not False,
        "hcEnabled": get_flag(row, "hcEnabled") is True,
    }
    fields = {**row, **switches, "hcHeaders": _parse_headers(row.get("hcHeaders"))}
    return LiveBackend(require_number(row, "targetId"), fields)


def _parse_headers(value: object) -> object:
    """Return a list of headers, or None; some responses have it as a text of JSON."""
    if not value:
        return None
    if not isinstance(value, str):
        return value
    try:
        return json.loads(value) or None
    except ValueError:
        # The error would quote the text, which may hold a credential.
        raise MalformedError("its headers are no JSON") from None


def parse_rule(row: Raw) -> tuple[int, PangolinRule]:
    """Parse a rule and its id."""
    return require_number(row, "ruleId"), PangolinRule(
        priority=require_number(row, "priority"),
        action=as_str(row.get("action")),
        match=as_str(row.get("match")),
        value=as_str(row.get("value")),
        enabled=get_flag(row, "enabled") is not False,
    )


def parse_email(row: Raw) -> str:
    """Parse a row of the whitelist."""
    return require_identifier(row, "email").lower()
