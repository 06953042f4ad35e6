"""Creates, lists, updates and deletes private (site) resources, and sets who may reach them.

Neither a host nor a niceId is unique among them, and a public resource may have the same host.
By the source, the mode http came in 1.18. Before 1.22 it needs a licence, and an update must name
all members.
"""

import re
from collections.abc import Mapping
from dataclasses import replace
from ipaddress import ip_network

from dev.pangolin_api import bodies, rows, schema
from dev.pangolin_api.domains import full_domain
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.listing import numbered_page
from dev.pangolin_api.messages import Answer, Refusal, Request, Row, success
from dev.pangolin_api.profiles import V1_18, V1_19, V1_22, V1_29
from dev.pangolin_api.schema import Field, Fields

_TEXT, _FLAG, _IDS = Field("string"), Field("boolean"), Field("array")
_MEMBERS = ("roleIds", "userIds", "clientIds")
_COMMON: Fields = {
    "name": Field("string", least=1, most=255),
    "niceId": _TEXT,
    "mode": Field("string", choices=("host", "cidr", "http", "ssh", "inference")),
    "scheme": Field("string", choices=("http", "https")),
    "destination": Field("string", nullable=True, least=1),
    "alias": Field("string", accepts=re.compile(r"([a-zA-Z0-9*?-]+\.)+[a-zA-Z0-9-]+").fullmatch),
    **dict.fromkeys(("siteId", "destinationPort", "authDaemonPort"), Field("number", least=1)),
    **dict.fromkeys(("siteIds", *_MEMBERS), _IDS),
    **dict.fromkeys(("ssl", "disableIcmp"), _FLAG),
    **dict.fromkeys(("tcpPortRangeString", "udpPortRangeString", "domainId", "subdomain"), _TEXT),
    **dict.fromkeys(("authDaemonMode", "pamMode"), _TEXT),
}
CREATE: Fields = {
    **_COMMON,
    **{it: replace(_COMMON[it], required=True) for it in ("name", "mode", *_MEMBERS)},
}
_FIRST_CREATE: Fields = {
    **CREATE,
    "mode": replace(CREATE["mode"], choices=("host", "cidr", "port")),
}
UPDATE: Fields = {
    **_COMMON,
    **{it: replace(_COMMON[it], nullable=True) for it in ("scheme", "destinationPort", "alias")},
    "niceId": bodies.NICE,
    "enabled": _FLAG,
}
QUERY = ("page", "pageSize", "query", "mode", "sort_by", "order", "siteId", "status", "labels")
_DEFAULTS: Row = {
    **dict.fromkeys(("defaultNetworkId", "scheme", "proxyPort", "destinationPort", "destination")),
    **dict.fromkeys(("alias", "domainId", "subdomain", "fullDomain")),
    **dict.fromkeys(("requiresExitNodeConnection", "ssl", "disableIcmp"), False),
    **dict.fromkeys(("tcpPortRangeString", "udpPortRangeString"), "*"),
    "enabled": True,
    "status": "approved",
    "authDaemonPort": 22123,
    "authDaemonMode": "site",
    "pamMode": "passthrough",
}
_DEFAULTS_OF_1_29: Row = {"cidrAlias": None, "jit": False, "allowAiTranslation": False}
_OF_HTTP: Row = {"tcpPortRangeString": "443,80", "udpPortRangeString": "", "disableIcmp": True}
_UNLICENSED = "are not included in your current plan. Please upgrade."
_SEARCHED = ("name", "niceId", "destination", "alias", "aliasAddress")  # not the host


class Private:
    """The handlers of private resources. A row of the store also has its sites and members."""

    def __init__(self, installation: Installation) -> None:
        self._store, self._version = installation.store, installation.version
        self._has_http = installation.licensed or installation.version >= V1_22

    def create(self, org: str, request: Request) -> Answer:
        """Create one. An unknown member fails the request, and leaves the resource behind."""
        body = schema.check(request.json, CREATE if self._version >= V1_18 else _FIRST_CREATE)
        _check({"siteIds": [], **body})
        if body.get("domainId") and body.get("alias"):
            raise Refusal(
                400, "Alias and domain cannot both be set. Please choose one or the other."
            )
        columns = self._columns(org, body, None)
        number = self._store.next_id("private")
        roles = self._store.roles.values()
        row = self._store.private[number] = {
            **_DEFAULTS,
            **(_DEFAULTS_OF_1_29 if self._version >= V1_29 else {}),
            "siteResourceId": number,
            "orgId": org,
            "networkId": number,
            "niceId": f"quiet-private-{number}",
            "aliasAddress": None if body["mode"] == "cidr" else f"100.96.128.{number % 256}",
            "roleIds": [it["roleId"] for it in roles if it["orgId"] == org and it["isAdmin"]],
            "userIds": [],
            "clientIds": [],
            **columns,
        }
        self._admit(row, body, ("roleIds", "userIds", "clientIds"), "create")
        for site in row["siteIds"]:
            if self._store.sites[site]["type"] != "newt":
                raise Refusal(404, f"Newt not found for site {site}")
        return success(_shown(row), "Site resource created successfully", 201)

    def update(self, name: str, request: Request) -> Answer:
        """Update what is sent; a body without any column of the resource fails."""
        needed = (*_MEMBERS, "siteIds") if self._version < V1_19 else _MEMBERS
        older = {it: replace(UPDATE[it], required=self._version < V1_22) for it in needed}
        row, body = self._store.private[int(name)], schema.check(request.json, {**UPDATE, **older})
        _check(body)
        columns = self._columns(row["orgId"], body, row)
        if not columns.keys() - {"siteIds"}:
            raise Refusal(500, "Failed to update site resource")
        row.update(columns)
        self._admit(row, body, ("clientIds", "userIds", "roleIds"), "update")
        return success(_shown(row), "Site resource updated successfully")

    def _columns(self, org: str, body: Row, own: Row | None) -> Row:
        if body.get("mode") == "http" and not self._has_http:
            raise Refusal(403, f"HTTP private resources {_UNLICENSED}")
        columns = rows.without(body, *_MEMBERS, "siteId", "subdomain")
        if "siteId" in body and body["siteId"] not in body.get("siteIds", ()):
            columns["siteIds"] = [*body.get("siteIds", ()), body["siteId"]]
        sites = columns.get("siteIds", ())
        known = {site for site, row in self._store.sites.items() if row["orgId"] == org}
        if len(known.intersection(sites)) != len(sites):
            raise Refusal(404, "Some site not found")
        if body.get("domainId"):
            host = full_domain(self._store, body["domainId"], body.get("subdomain"))
            columns |= {"fullDomain": host, "subdomain": body.get("subdomain")}
        elif body.get("mode", "http") != "http":
            columns |= {"fullDomain": None, "subdomain": None}
        others = (it for it in self._store.private.values() if it["orgId"] == org and it is not own)
        if body.get("alias") and any(it["alias"] == body["alias"] for it in others):
            raise Refusal(409, "Alias already in use by another site resource")
        return columns | (_OF_HTTP if body.get("mode") == "http" else {})

    def _admit(self, row: Row, body: Row, order: tuple[str, ...], verb: str) -> None:
        """Replace each kind of members that is sent; only the database checks their ids."""
        for field in (it for it in order if it in body):
            admins = (it for it in row["roleIds"] if self._store.roles[it]["isAdmin"])
            row[field] = [*admins][:1] if field == "roleIds" else []
            if not all(it in self._table(field) for it in body[field]):
                raise Refusal(500, f"Failed to {verb} site resource")
            row[field] += body[field]

    def _table(self, field: str) -> Mapping[int, Row] | Mapping[str, Row]:
        if field == "userIds":
            return self._store.users
        return self._store.roles if field == "roleIds" else self._store.clients

    def get(self, name: str, _: Request) -> Answer:
        """Show one. Older handlers want an organisation, which their route does not have."""
        if self._version < V1_29:
            raise schema.invalid(at="orgId")
        row = _shown(self._store.private[int(name)])
        return success(row, "Site resource retrieved successfully")

    def delete(self, name: str, _: Request) -> Answer:
        """Delete one."""
        del self._store.private[int(name)]
        message = "Site resource deleted successfully"
        return success({"message": message}, message)

    def list(self, org: str, request: Request) -> Answer:
        """List them with their sites, but without their members."""
        if self._version >= V1_22:
            schema.check_keys(request.query, QUERY)
        wanted, mode = request.query.get("query", "").lower(), request.query.get("mode")
        listed = [self._listed(it) for it in self._store.private.values() if it["orgId"] == org]
        found = [
            row
            for row in sorted(listed, key=lambda row: row["name"])
            if mode in {None, row["mode"]}
            and any(
                wanted in (it or "").lower() for it in (*map(row.get, _SEARCHED), *row["siteNames"])
            )
        ]
        return numbered_page("siteResources", found, request, "Site resources")

    def _listed(self, row: Row) -> Row:
        sites = [self._store.sites[it] for it in row["siteIds"] if it in self._store.sites]
        names = {"Ids": "siteId", "Names": "name", "NiceIds": "niceId", "Onlines": "online"}
        return {
            **rows.without(_shown(row), "status", "requiresExitNodeConnection"),
            **{f"site{name}": [it[column] for it in sites] for name, column in names.items()},
            "siteAddresses": [None] * len(sites),
            "labels": self._store.list_labels("siteResourceId", row["siteResourceId"]),
        }

    def members(self, name: str, request: Request) -> Answer:
        """List the roles, with the one of administrators, or the users, or the machine clients."""
        kind, row, store = (
            request.path.rpartition("/")[2],
            self._store.private[int(name)],
            self._store,
        )
        roles, clients = map(store.roles.__getitem__, row["roleIds"]), row["clientIds"]
        listed = {
            "roles": [rows.only(it, "roleId", "name", "description", "isAdmin") for it in roles],
            "users": [rows.member(store.users[it]) for it in row["userIds"]],
            "clients": [rows.without(store.clients[it], "orgId") for it in clients],
        }
        return success({kind: listed[kind]}, f"Site resource {kind} retrieved successfully")

    def set_members(self, name: str, request: Request) -> Answer:
        """Replace one of these; here the ids are checked first."""
        kind, row = request.path.rpartition("/")[2], self._store.private[int(name)]
        field = f"{kind.removesuffix('s')}Ids"
        body = schema.check(request.json, {field: replace(_IDS, required=True)})
        found = [it for key, it in self._table(field).items() if key in body[field]]
        if sum(it["orgId"] == row["orgId"] for it in found) != len(body[field]):
            if kind == "roles":
                raise Refusal(404, "One or more roles not found")
            raise Refusal(403, f"Key does not have access to one or more specified {kind}")
        if any(it.get("isAdmin") for it in found):
            raise Refusal(400, "Admin role cannot be assigned to site resources")
        self._admit(row, body, (field,), "update")
        return success({}, f"{kind.capitalize()} set for site resource successfully", 201)


def _shown(row: Row) -> Row:
    return rows.without(row, "siteIds", *_MEMBERS)


def _check(body: Row) -> None:
    mode, destination = body.get("mode"), body.get("destination") or ""
    is_valid = {
        "http": body.get("domainId")
        and body.get("scheme")
        and 0 < (body.get("destinationPort") or 0) <= 65535,
        "host": ("/" not in destination and _is_network(destination))
        or (bodies.NAME.fullmatch(destination) and body.get("alias")),
        "cidr": "/" in destination and _is_network(destination),
    }.get(mode or "", True)
    has_no_site = body.get("siteIds") == [] and "siteId" not in body
    if not is_valid or has_no_site or (mode and not destination):
        raise schema.invalid()


def _is_network(text: str) -> bool:
    try:
        ip_network(text, strict=False)
    except ValueError:
        return False
    return True
