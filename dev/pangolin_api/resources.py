"""Creates, reads, updates and deletes resources."""

import re

from dev.pangolin_api import bodies, rows, schema
from dev.pangolin_api.domains import check_subdomain, full_domain, refuse_taken, unlicensed
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.messages import Answer, Refusal, Request, Row, success
from dev.pangolin_api.policies import FLAGS
from dev.pangolin_api.profiles import V1_19, V1_22, V1_24, V1_27, V1_29
from dev.pangolin_api.routes import routes_of
from dev.pangolin_api.store import PORTS

_HEADER = re.compile(r"[a-zA-Z0-9!#$%&'*+\-.^_`|~]+")
_HEADER_VALUE = re.compile(r"(?!.*\{\{[^}]+\}\})[\t\x20-\x7E]*")
_NO_FIELD = "At least one field must be provided for update"
_HEADERS = ("headers", "requestHeaders", "responseHeaders")


class Resources:
    """The handlers of resources."""

    def __init__(self, installation: Installation) -> None:
        self._installation = installation
        self._store, self._version = installation.store, installation.version

    def create(self, org: str, request: Request) -> Answer:
        """Create a resource with a login and without targets; from 1.19 the answer hides it."""
        if org not in self._store.orgs:
            raise Refusal(404, f"Organization with ID {org} not found")
        mode = self._mode(request.json)
        if isinstance(request.json, dict) and isinstance(request.json.get("proxyPort"), int):
            return self._create_port(org, request, mode)
        body = schema.check(request.json, bodies.create(self._version))
        check_subdomain(self._installation, body.get("subdomain"))
        host = full_domain(self._store, body["domainId"], body.get("subdomain"))
        refuse_taken(self._installation, host, None)
        columns = rows.without(body, "http", "protocol") | {"fullDomain": host, "mode": mode}
        return success(self._insert(org, columns), "Http resource created successfully", 201)

    def _create_port(self, org: str, request: Request, mode: str) -> Answer:
        """Create a raw resource, also on a port that is taken. Its login is on, and idle."""
        if not self._installation.raw:
            raise Refusal(400, "Raw resources are not allowed")
        body = schema.check(request.json, bodies.create_raw(self._version))
        if mode not in PORTS:
            raise schema.invalid(at="mode")
        columns = rows.only(body, "name", "proxyPort") | {"mode": mode, "ssl": False}
        return success(self._insert(org, columns), "Non-http resource created successfully", 201)

    def _insert(self, org: str, columns: Row) -> Row:
        roles = self._store.roles.values()
        admins = [role["roleId"] for role in roles if role["orgId"] == org and role["isAdmin"]]
        number = self._store.resource(org, **columns)["resourceId"]
        self._store.inline[number].roles, self._store.own[number].roles = admins[:1], admins[:1]
        return self._row(number, is_bare=True)

    def _mode(self, body: object) -> str:
        sent = body if isinstance(body, dict) else {}
        if self._version < V1_19 and not isinstance(sent.get("http"), bool):
            raise Refusal(400, "http field is required")
        if "mode" not in sent and not ("http" in sent and "protocol" in sent):
            raise Refusal(400, "mode is required when deprecated fields are not provided")
        if "mode" in sent:
            return str(sent["mode"])
        if sent["http"] and sent["protocol"] == "udp" and self._version >= V1_19:
            raise Refusal(400, "Invalid deprecated http/protocol combination")
        return "http" if sent["http"] else str(sent["protocol"])

    def get(self, name: str, _: Request) -> Answer:
        """Return all columns; under a shared policy, the flags are not those that count."""
        row = self._row(int(name), is_read=True)
        if V1_19 <= self._version < V1_22 and row["resourcePolicyId"] is None:
            row |= {flag: row[flag] or None for flag in FLAGS}
        return success(row, "Resource retrieved successfully")

    def _row(self, number: int, *, is_read: bool = False, is_bare: bool = False) -> Row:
        is_own = is_bare and self._version >= V1_19
        flags = (self._store.own[number] if is_own else self._store.written(number)).flags
        return rows.resource(self._installation, number, rows.only(flags, *FLAGS), is_read=is_read)

    def update(self, name: str, request: Request) -> Answer:
        """Update the fields that are sent; a subdomain alone does not move the host."""
        number, row = int(name), self._store.resources[int(name)]
        if row["mode"] in PORTS:
            return self._update_port(row, request)
        body = self._check_update(request, bodies.update(self._version))
        check_subdomain(self._installation, body.get("subdomain"))
        is_free = self._version >= V1_29 and not self._installation.licensed
        if is_free and body.get("maintenanceModeEnabled"):
            raise unlicensed("Maintenance page", self._version, "maintenanceModeEnabled")
        self._check_certificates(row, body)
        self._leave_policy(row, body)
        self._refuse_name(row, body.get("niceId"))
        if body.get("skipToIdpId") and body["skipToIdpId"] not in self._store.providers:
            # A foreign key of the database refuses it, so nothing else of the request is stored.
            raise Refusal(500, "An error occurred")
        if body.get("domainId"):
            host = full_domain(self._store, body["domainId"], body.get("subdomain"))
            refuse_taken(self._installation, host, number)
            row["fullDomain"] = host
        # The policy that the resource had before this request decides where the flags land.
        self._store.own[number].flags |= dict.fromkeys(() if row["resourcePolicyId"] else FLAGS)
        written = self._store.written(number)
        written.flags.update({flag: body[flag] for flag in FLAGS if flag in body})
        written.needs_certificate = body.get("mtlsEnabled", written.needs_certificate)
        row.update(self._columns(body))
        is_bare = self._version < V1_22 or not written.number
        return success(self._row(number, is_bare=is_bare), "HTTP resource updated successfully")

    def _update_port(self, row: Row, request: Request) -> Answer:
        body = self._check_update(request, bodies.update_raw(self._version))
        if "proxyPort" in body and not self._installation.raw:
            raise schema.invalid("Cannot update proxyPort")
        self._refuse_name(row, body.get("niceId"))
        if body.get("stickySession"):
            self._store.served = routes_of(self._store, self._version)
        self._store.erase_own(row["resourceId"])
        row.update(body)
        shown = self._row(row["resourceId"], is_bare=True)
        return success(shown, "Non-http Resource updated successfully")

    def _check_update(self, request: Request, fields: schema.Fields) -> Row:
        sent = request.json
        try:
            body = schema.check(sent, fields)
        except Refusal as refusal:
            if self._version >= V1_29 and isinstance(sent, dict) and fields.keys().isdisjoint(sent):
                raise Refusal(400, f"{refusal}; {_NO_FIELD}") from None
            raise
        _check(body)
        return body

    def _check_certificates(self, row: Row, body: Row) -> None:
        written = self._store.written(row["resourceId"])
        if body.get("mtlsEnabled") and not written.has_authority:
            raise Refusal(400, "Add at least one trusted CA certificate before enabling mTLS.")
        if body.get("mtlsEnabled", written.needs_certificate) and not body.get("ssl", row["ssl"]):
            advice = "Disable mTLS before turning SSL off."
            raise Refusal(400, f"mTLS requires SSL to be enabled for this resource. {advice}")

    def _leave_policy(self, row: Row, body: Row) -> None:
        wanted = body.get("resourcePolicyId")
        if wanted is not None and not self._installation.licensed:
            raise unlicensed("Resource policies", self._version, "resourcePolicyId")
        if wanted is not None and wanted not in self._store.shared:
            raise Refusal(404, f"Resource policy with ID {wanted} not found")
        # Before 1.25, an update that omits the id erases the rows as one that changes it.
        counts = "resourcePolicyId" in body or self._version < V1_27
        if counts and wanted != row["resourcePolicyId"]:
            self._store.erase_own(row["resourceId"])

    def _refuse_name(self, row: Row, nice_id: str | None) -> None:
        if nice_id and any(
            other["niceId"] == nice_id and other["orgId"] == row["orgId"] and other is not row
            for other in self._store.resources.values()
        ):
            raise Refusal(409, f'A resource with niceId "{nice_id}" already exists')

    def _columns(self, body: Row) -> Row:
        columns = rows.without(body, *FLAGS, "requestHeaders", "mtlsEnabled")
        if self._version >= V1_24 and body.keys() & {"headers", "requestHeaders"}:
            joined = [*(body.get("headers") or ()), *(body.get("requestHeaders") or ())]
            columns["headers"] = joined or None
        paid = () if self._installation.licensed else [it for it in body if "maintenance" in it]
        return rows.without(columns, *paid)

    def delete(self, name: str, _: Request) -> Answer:
        """Delete a resource; its routers are gone at once."""
        self._store.delete_resource(int(name))
        return success(None, "Resource deleted successfully")


def _check(body: Row) -> None:
    if not body:
        raise schema.invalid(_NO_FIELD)
    for field in ("tlsServerName", "setHostHeader"):
        if body.get(field) and not bodies.NAME.fullmatch(body[field]):
            raise schema.invalid(f"Invalid {field}")
    for header in (it for field in _HEADERS for it in body.get(field) or ()):
        if not (_HEADER.fullmatch(header["name"]) and _HEADER_VALUE.fullmatch(header["value"])):
            raise schema.invalid("Invalid header")
