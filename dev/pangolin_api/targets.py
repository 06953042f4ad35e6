"""Creates, lists, updates and deletes targets, with the traps of each."""

from ipaddress import ip_address, ip_network

from dev.pangolin_api import bodies, rows, schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.listing import offset_page
from dev.pangolin_api.messages import Answer, Refusal, Request, Row, success
from dev.pangolin_api.profiles import V1_19, V1_22, V1_27, V1_29

_NO_HOSTNAME = "hcHostname is required when hcEnabled is true"


def is_checked(target: Row) -> bool:
    """Say whether newt gets the health check of a target; one that lacks a field never runs."""
    http = () if (target["hcMode"] or "").lower() == "tcp" else ("hcPath", "hcMethod")
    return all(target[name] for name in ("hcEnabled", "hcHostname", "hcPort", "hcInterval", *http))


class Targets:
    """The handlers of targets."""

    def __init__(self, installation: Installation) -> None:
        self._store, self._version = installation.store, installation.version

    def list(self, name: str, request: Request) -> Answer:
        """List all fields but the internal port."""
        if self._version >= V1_22:
            schema.check_keys(request.query, bodies.OFFSETS)
        listed = [
            rows.without(row, "internalPort", "name") | self._of(row)
            for row in self._store.targets_of(int(name))
        ]
        return offset_page("targets", listed, request)

    def _of(self, row: Row) -> Row:
        site = self._store.sites.get(row["siteId"], {})
        return {"siteType": site.get("type"), "siteName": site.get("name")}

    def create(self, name: str, request: Request) -> Answer:
        """Create a target; one that equals another is accepted, and counts twice."""
        fields, resource = (
            bodies.target(self._version, is_update=False),
            self._store.resources[int(name)],
        )
        body = schema.check(request.json, fields)
        if self._version >= V1_22 and body.get("hcEnabled") and not body.get("hcHostname"):
            raise schema.invalid(_NO_HOSTNAME, "hcHostname")
        site = self._site(body, resource)
        if site["type"] == "wireguard" and not _is_inside(body["ip"], site["subnet"]):
            raise Refusal(400, "Target IP is not within the site subnet")
        number = self._store.next_id("target")
        row: Row = {
            "targetId": number,
            "resourceId": int(name),
            "name": f"Resource {resource['name']} - {body['ip']}:{body['port']}",
            **{field: body.get(field) for field in fields},
            **({"mode": body.get("mode", resource["mode"])} if self._version >= V1_19 else {}),
            **({"providerId": None} if self._version >= V1_22 else {}),
            "enabled": body.get("enabled", True),
            "priority": body.get("priority") or 100,
            "hcEnabled": body.get("hcEnabled", False),
            "hcHealth": "unhealthy" if body.get("hcEnabled") else "unknown",
            "internalPort": self._store.port(),
        }
        self._store.targets[number] = row
        # From 1.29 on, a target has a name of its own, which hides that of its health check here.
        own_name = {"name": None} if self._version >= V1_29 else {}
        return success(self._written(row) | own_name, "Target created successfully", 201)

    def update(self, name: str, request: Request) -> Answer:
        """Update a target; a health check that is not sent is off, but its last verdict stays."""
        row = self._store.targets[int(name)]
        body = schema.check(request.json, bodies.target(self._version, is_update=True))
        site, after = self._site(body, self._store.resources[row["resourceId"]]), row | body
        if self._version >= V1_22 and after["hcEnabled"] and not after["hcHostname"]:
            raise Refusal(400, _NO_HOSTNAME)
        if not body.get("hcEnabled", True) or site["type"] != "newt":
            after["hcHealth"] = "unknown"
        elif after["hcEnabled"] and not row["hcEnabled"]:
            after["hcHealth"] = "unhealthy"
        if "pathMatchType" in body and body["pathMatchType"] is None:
            after["rewritePath"] = after["rewritePathType"] = None
        row.update(after, hcEnabled=bool(body.get("hcEnabled")), hcHeaders=body.get("hcHeaders"))
        row["internalPort"] = self._store.port()
        return success(self._written(row), "Target updated successfully")

    def _written(self, row: Row) -> Row:
        """Return the answer of a write, which from 1.19 has a secret of the target."""
        org, number = self._store.resources[row["resourceId"]]["orgId"], row["targetId"]
        secret = {"authToken": f"token-of-target-{number}"} if self._version >= V1_19 else {}
        check = {"targetHealthCheckId": number, "hcHeaders": rows.as_text(row["hcHeaders"])}
        return row | check | secret | {"orgId": org}

    def delete(self, name: str, _: Request) -> Answer:
        """Delete a target."""
        del self._store.targets[int(name)]
        return success(None, "Target deleted successfully")

    def _site(self, body: Row, resource: Row) -> Row:
        site = self._store.sites.get(body["siteId"])
        if site is None:
            raise Refusal(404, f"Site with ID {body['siteId']} not found")
        if self._version >= V1_27 and site["orgId"] != resource["orgId"]:
            raise Refusal(400, "The site is of another organization")
        return site


def _is_inside(ip: str, subnet: str) -> bool:
    try:
        return ip_address(ip) in ip_network(subnet, strict=False)
    except ValueError:
        # Pangolin throws when it reads a name as an address.
        raise Refusal(500, "An error occurred") from None
