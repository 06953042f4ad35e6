"""Creates, lists and deletes redirects, which belong to a resource or to a base domain."""

from dev.pangolin_api import schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.listing import numbered_page
from dev.pangolin_api.messages import Answer, Refusal, Request, Row, success
from dev.pangolin_api.schema import Field, Fields

_OPTIONAL, _FLAG = Field("string", nullable=True, least=1), Field("boolean")
_MATCHES = ("exact", "prefix", "regex")
_BODY: Fields = {
    "name": Field("string", required=True, least=1),
    "destinationHost": Field("string", required=True, accepts=lambda url: url.count("/") == 2),
    "resourceId": Field("number", nullable=True, least=1),
    "priority": Field("number", nullable=True, least=1, most=1000),
    "pathMatchType": Field("string", choices=_MATCHES),
    "rewritePathType": Field("string", nullable=True, choices=(*_MATCHES, "stripPrefix")),
    **dict.fromkeys(("domainId", "subdomain", "matchPath", "rewritePath"), _OPTIONAL),
    **dict.fromkeys(("permanent", "ssl", "enabled"), _FLAG),
}
_DEFAULTS: Row = {
    **dict.fromkeys(_BODY),
    "pathMatchType": "regex",
    "priority": 100,
    "permanent": False,
    "ssl": True,
    "enabled": True,
}


class Redirects:
    """The handlers of redirects."""

    def __init__(self, installation: Installation) -> None:
        self._store = installation.store

    def create(self, org: str, request: Request) -> Answer:
        """Create a redirect. Without a path, it takes all requests of its host."""
        body = schema.check(request.json, _BODY)
        resource = body.get("resourceId")
        if bool(resource) == bool(body.get("domainId")):
            raise schema.invalid(at="resourceId")
        if resource and resource not in self._store.resources:
            raise Refusal(404, f"Resource with ID {resource} not found")
        number = self._store.next_id("redirect")
        row = _DEFAULTS | body | {"redirectId": number, "orgId": org, "niceId": f"calm-{number}"}
        self._store.redirects[number] = row
        return success({"redirect": row}, "Redirect created successfully", 201)

    def delete(self, _org: str, request: Request) -> Answer:
        """Delete a redirect."""
        del self._store.redirects[int(request.path.rpartition("/")[2])]
        return success(None, "Redirect deleted successfully")

    def list(self, org: str, request: Request) -> Answer:
        """List the redirects, the highest priority first, and then the newest."""
        own = [row for row in self._store.redirects.values() if row["orgId"] == org]
        own.sort(key=lambda row: (row["priority"], row["redirectId"]), reverse=True)
        return numbered_page("redirects", own, request, "Redirects", self._with_host)

    def _with_host(self, row: Row) -> Row:
        resource = self._store.resources.get(row["resourceId"], {})
        joined = {
            f"resource{name[0].upper()}{name[1:]}": resource.get(name)
            for name in ("name", "niceId", "fullDomain", "ssl", "domainId")
        }
        domain = self._store.domains.get(row["domainId"], {})
        return row | joined | {"baseDomain": domain.get("baseDomain")}
