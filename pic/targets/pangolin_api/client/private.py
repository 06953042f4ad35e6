"""Reads private resources, which only Pangolin's clients reach, in the shape of public ones.

Only the list has their sites. They have one switch for both a block and a disabled host, so the
name says which of them is meant, such as `wiki.example.com (blocked)`.
"""

from pic.core.json_values import Raw, as_int, as_list, as_str
from pic.model.access_control.access import Asked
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


def format_path(resource: ResourceId) -> str:
    """Return the path of a private resource, in the spelling that all versions know."""
    return f"/site-resource/{resource.number}"


def fetch_resources(reader: Reader) -> tuple[PublicResource, ...]:
    """Return every private resource, by a request for each 1,000."""
    return tuple(row for row, _ in fetch_listing(reader))


def fetch_listing(reader: Reader) -> tuple[tuple[PublicResource, Live], ...]:
    """Return every private resource, as a row of the list and as a `Live` without members."""
    return reader.fetch_paged_list(
        f"{reader.org_path}/site-resources", "siteResources", LIST, _parse_row
    )


def fetch_live(reader: Reader, number: ResourceId, wanted: Asked | None = None) -> Live | None:
    """Read a private resource as `Reader.fetch_live` reads a public one; None if it is gone.

    Pangolin's list is read for that, unless the reader already has the resource's row. Roles and
    users are read only if `wanted` sets them.
    """
    found: Live | None
    if isinstance(reader, ResourceReader):
        found = _build_live_resource(reader.row, {"domainId": reader.row.domain_id})
    else:
        found = next(
            (resource for _, resource in fetch_listing(reader) if resource.id == number), None
        )
    if found is None or wanted is None:
        return found
    try:
        return reader.fetch_access_parts(found, wanted, format_path(found.id), ("roles", "users"))
    except GoneError:
        return None


def fetch_public_or_private(
    reader: Reader, number: ResourceId, wanted: Asked | None
) -> Live | None:
    """Read a public or a private resource; None if it is gone."""
    return (
        fetch_live(reader, number, wanted) if number.private else reader.fetch_live(number, wanted)
    )


def fetch_client_count(reader: Reader, number: ResourceId) -> int:
    """Count the machine clients that reach a private resource."""
    return len(
        reader.fetch_rows(f"{format_path(number)}/clients", "clients", "listResourceUsers", dict)
    )


def _parse_row(row: Raw) -> tuple[PublicResource, Live]:
    """Parse a row of the list of private resources, as a listed and as a live resource."""
    name = as_str(row.get("name"))
    is_on = parse.get_flag(row, ENABLED) is not False
    is_http = row.get("mode") == MODE
    sites = _parse_sites(row)
    ip = as_str(row.get("destination"))
    # In another mode it must equal no backend that is asked for.
    port = (as_int(row.get("destinationPort")) or 0) if is_http else 0
    listed = PublicResource(
        id=ResourceId.of_private(parse.require_number(row, "siteResourceId")),
        nice_id=as_str(row.get("niceId")),
        labels=parse.parse_labels(row),
        name=name.removesuffix(BLOCKED).removesuffix(BLOCKED_AND_DISABLED),
        host=(as_str(row.get("alias")) or as_str(row.get("fullDomain"))).lower(),
        enabled=is_on or name.endswith(BLOCKED),
        targets=tuple(PublicBackend(ip, port, site.id) for site in sites),
        domain_id=as_str(row.get("domainId")),
        ssl=parse.get_flag(row, "ssl") is True,
        http=is_http,
        sites=sites,
        blocked=not is_on and name.endswith((BLOCKED, BLOCKED_AND_DISABLED)),
        scheme=as_str(row.get("scheme")),
    )
    extra_fields = {key: row.get(key) for key in ("niceId", "domainId", "subdomain")}
    return listed, _build_live_resource(listed, extra_fields)


def _build_live_resource(listed: PublicResource, extra_fields: Raw) -> Live:
    """Return a private resource in the shape of a public one: `sso` on, a backend for each site.

    Its backends are no objects in Pangolin, so their ids are 0.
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
        LiveBackend(0, {"ip": backend.ip, "port": backend.port, **common, "siteId": backend.site})
        for backend in listed.targets
    )
    return Live(listed.id, listed.host, fields, backends)


def _parse_sites(row: Raw) -> tuple[ListedSite, ...]:
    """Return the sites of a private resource, which its row has as three parallel lists."""
    ids = [as_int(raw_id) or 0 for raw_id in as_list(row.get("siteIds"), "siteIds")]
    keys = [str(site_id) for site_id in ids]
    names = dict(zip(keys, as_list(row.get("siteNiceIds"), "siteNiceIds"), strict=False))
    onlines = dict(zip(keys, as_list(row.get("siteOnlines"), "siteOnlines"), strict=False))
    return tuple(
        ListedSite(site_id, as_str(names.get(key)), parse.get_flag(onlines, key))
        for site_id, key in zip(ids, keys, strict=True)
    )
