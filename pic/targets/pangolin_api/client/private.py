"""Reads private resources, which only Pangolin's clients reach, in the shape of public ones.

Only the list has their sites. They have one switch for both a block and a disabled host, so the
name says which of them is meant, such as `wiki.example.com (blocked)`.
"""

from pic.core.json_values import Raw, integer, sequence, text
from pic.model.access import Asked
from pic.model.published import ListedSite, PublicBackend, PublicResource
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client import parse
from pic.targets.pangolin_api.client.errors import GoneError
from pic.targets.pangolin_api.client.model import BLOCK, ENABLED, SSO, WHITELIST, Live, LiveBackend
from pic.targets.pangolin_api.client.reading import Reader, ResourceReader

LIST = "listSiteResources"
CREATE = "createSiteResource"
UPDATE = "updateSiteResource"
DELETE = "deleteSiteResource"
# The site answers as a proxy on port 80. The other modes open addresses and their ports.
MODE = "http"
BLOCKED = " (blocked)"
BLOCKED_AND_DISABLED = " (blocked, disabled)"


def path(resource: ResourceId) -> str:
    """Return the path of a private resource, by the word that all versions know."""
    return f"/site-resource/{resource.number}"


def resources(reader: Reader) -> tuple[PublicResource, ...]:
    """Return every private resource, by a request for each 1,000."""
    return tuple(row for row, _ in listing(reader))


def listing(reader: Reader) -> tuple[tuple[PublicResource, Live], ...]:
    """Return every private resource, as a row of the list and as a `Live` without members."""
    return reader.pages(f"{reader.org_path}/site-resources", "siteResources", LIST, _parsed)


def live(reader: Reader, number: ResourceId, wanted: Asked | None = None) -> Live | None:
    """Read a private resource as `Reader.live` reads a public one; None if it is gone.

    Pangolin's list is read for that, unless the reader already has the resource's row. Roles and
    users are read only if `wanted` sets them.
    """
    found: Live | None
    if isinstance(reader, ResourceReader):
        found = _as_live(reader.row, {"domainId": reader.row.domain_id})
    else:
        found = next((it for _, it in listing(reader) if it.id == number), None)
    if found is None or wanted is None:
        return found
    try:
        return reader.with_parts(found, wanted, path(found.id), ("roles", "users"))
    except GoneError:
        return None


def of_either_kind(reader: Reader, number: ResourceId, wanted: Asked | None) -> Live | None:
    """Read a public or a private resource; None if it is gone."""
    return live(reader, number, wanted) if number.private else reader.live(number, wanted)


def clients(reader: Reader, number: ResourceId) -> int:
    """Count the machine clients that reach a private resource."""
    return len(reader.rows(f"{path(number)}/clients", "clients", "listResourceUsers", dict))


def _parsed(row: Raw) -> tuple[PublicResource, Live]:
    """Parse a row of the list of private resources, as a listed and as a live resource."""
    name = text(row.get("name"))
    is_on = parse.flag(row, ENABLED) is not False
    is_http = row.get("mode") == MODE
    sites = _sites(row)
    ip = text(row.get("destination"))
    # In another mode it must equal no backend that is asked for.
    port = (integer(row.get("destinationPort")) or 0) if is_http else 0
    listed = PublicResource(
        id=ResourceId.of_private(parse.number(row, "siteResourceId")),
        nice_id=text(row.get("niceId")),
        name=name.removesuffix(BLOCKED).removesuffix(BLOCKED_AND_DISABLED),
        host=(text(row.get("alias")) or text(row.get("fullDomain"))).lower(),
        enabled=is_on or name.endswith(BLOCKED),
        targets=tuple(PublicBackend(ip, port, site.id) for site in sites),
        domain_id=text(row.get("domainId")),
        ssl=parse.flag(row, "ssl") is True,
        http=is_http,
        sites=sites,
        blocked=not is_on and name.endswith((BLOCKED, BLOCKED_AND_DISABLED)),
        scheme=text(row.get("scheme")),
    )
    extra_fields = {key: row.get(key) for key in ("niceId", "domainId", "subdomain")}
    return listed, _as_live(listed, extra_fields)


def _as_live(listed: PublicResource, extra_fields: Raw) -> Live:
    """Return a private resource in the shape of a public one: `sso` on, a target for each site.

    Its targets are no objects in Pangolin, so their ids are 0.
    """
    fields = {
        **extra_fields,
        "name": listed.name,
        SSO: True,
        WHITELIST: False,
        ENABLED: listed.enabled,
        BLOCK: listed.blocked,
    }
    common = {"method": listed.scheme, ENABLED: True}
    backends = tuple(
        LiveBackend(0, {"ip": it.ip, "port": it.port, **common, "siteId": it.site})
        for it in listed.targets
    )
    return Live(listed.id, listed.host, fields, backends)


def _sites(row: Raw) -> tuple[ListedSite, ...]:
    """Return the sites of a private resource, which its row has as three parallel lists."""
    ids = [integer(it) or 0 for it in sequence(row.get("siteIds"), "siteIds")]
    keys = [str(site_id) for site_id in ids]
    names = dict(zip(keys, sequence(row.get("siteNiceIds"), "siteNiceIds"), strict=False))
    onlines = dict(zip(keys, sequence(row.get("siteOnlines"), "siteOnlines"), strict=False))
    return tuple(
        ListedSite(site_id, text(names.get(key)), parse.flag(onlines, key))
        for site_id, key in zip(ids, keys, strict=True)
    )
