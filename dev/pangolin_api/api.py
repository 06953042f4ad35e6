"""Answers the requests of the API: finds the route, checks the key, and calls the handler."""

import re
from collections.abc import Callable
from contextlib import suppress
from copy import deepcopy
from dataclasses import dataclass, replace

from dev.pangolin_api.access import Access
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.kinds.locks import Locks
from dev.pangolin_api.kinds.private import Private
from dev.pangolin_api.labels import Labels
from dev.pangolin_api.listing import Listing
from dev.pangolin_api.messages import Answer, Refusal, Request, no_route, plain, success
from dev.pangolin_api.openapi import document
from dev.pangolin_api.profiles import V1_17, V1_19, V1_22, V1_27, Version
from dev.pangolin_api.redirects import Redirects
from dev.pangolin_api.resources import Resources
from dev.pangolin_api.sites import Sites
from dev.pangolin_api.store import Key
from dev.pangolin_api.tampering import without_fields
from dev.pangolin_api.targets import Targets

# A handler gets the id in the path and the request; for rules, the path holds the second id.
type Handler = Callable[[str, Request], Answer]


@dataclass(frozen=True)
class _Route:
    method: str
    path: re.Pattern[str]
    action: str
    handler: Handler


class Api:
    """The handlers, and the keys that may call them.

    Attributes:
        ignored: The fields and actions that it accepts without applying them.
    """

    def __init__(self, installation: Installation) -> None:
        self._installation = installation
        self._store, self._version = installation.store, installation.version
        self._routes = [
            _Route(method, _pattern(path, self._version), action, handler)
            for method, path, action, handler in _table(installation)
        ]
        self.ignored: set[str] = set()

    def is_public(self, request: Request) -> bool:
        """Say whether a request needs no key, and so costs no argon2."""
        path = plain(request.path)
        if path == "/v1/openapi.json":
            return self._version >= V1_17
        return path in {"/v1", "/v1/"}

    def answer(self, request: Request) -> Answer:
        """Answer a request.

        Raises:
            Refusal: It is refused.
        """
        if request.method == "GET" and self.is_public(request):
            return self._public(request)
        if not request.path.startswith("/v1/"):
            return no_route(request)
        key = self._key(request.authorization)
        if (request.method, request.path) == ("GET", "/v1/idp"):
            return Listing(self._installation).providers(request)  # any key may ask
        for route in self._routes:
            match = route.path.fullmatch(request.path)
            if match and route.method == request.method:
                if route.action == "listIdps" and not self._installation.licensed:
                    raise Refusal(403, "No valid licence")
                self._authorise(key, match[1], match[2])
                if route.action not in key.actions:
                    raise Refusal(403, "Key does not have permission perform this action")
                return self._handle(route, match[2], request)
        return no_route(request)

    def _public(self, request: Request) -> Answer:
        if "openapi" in request.path:
            return Answer(200, document(self._version, is_enterprise=self._installation.enterprise))
        return Answer(200, {"message": "Healthy"})

    def _handle(self, route: _Route, name: str, request: Request) -> Answer:
        applied = without_fields(request, self.ignored)
        if applied is request and route.action not in self.ignored:
            return route.handler(name, request)
        # A copy answers, so that nothing in the answer betrays what was left out.
        copy = replace(self._installation, store=deepcopy(self._store), midway=lambda: None)
        answer = Api(copy).answer(request)
        if route.action not in self.ignored:
            with suppress(Refusal):  # nothing may be left of the body
                route.handler(name, applied)
        return answer

    def _key(self, authorization: str) -> Key:
        kind, _, token = authorization.partition(" ")
        if kind != "Bearer" or not token:
            raise Refusal(401, "API key required")
        name, _, secret = token.partition(".")
        key = self._store.keys.get(name)
        if key is None or key.secret != secret:
            raise Refusal(401, "Invalid API key")
        return key

    def _authorise(self, key: Key, kind: str, name: str) -> None:
        """Check that what the path names exists, and that the key is of its organisation."""
        if kind == "orgs":
            if key.org is not None:
                raise Refusal(403, "Key does not have root access")
            return
        finders = {
            "resource": self._org_of_resource,
            "public-resource": self._org_of_resource,
            "site-resource": self._org_of_private,
            "private-resource": self._org_of_private,
            "site": self._org_of_site,
            "role": self._org_of_role,
            "target": self._org_of_target,
        }
        org = finders[kind](name) if kind in finders else name
        if key.org not in {None, org}:
            raise Refusal(403, "Key does not have access to this organization")

    def _org_of_target(self, name: str) -> str:
        target = self._store.targets.get(_number(name))
        if target is None:
            raise Refusal(404, f"Target with ID {name} not found")
        return self._org_of_resource(str(target["resourceId"]))

    def _org_of_role(self, name: str) -> str:
        row = self._store.roles.get(_number(name))
        if row is None:
            raise Refusal(404, "One or more roles not found")
        return str(row["orgId"])

    def _org_of_site(self, name: str) -> str:
        row = self._store.sites.get(_number(name))
        if row is None:
            raise Refusal(404, f"Site with ID {name} not found")
        return str(row["orgId"])

    def _org_of_private(self, name: str) -> str:
        row = self._store.private.get(_number(name))
        if row is None:
            raise Refusal(404, "Site resource not found")
        return str(row["orgId"])

    def _org_of_resource(self, name: str) -> str:
        row = self._store.resources.get(_number(name))
        if row is None:
            raise Refusal(404, f"Resource with ID {name} not found")
        return str(row["orgId"])


def _number(text: str) -> int:
    if not text.isdigit() or int(text) == 0:
        raise Refusal(400, "Validation error: Invalid input: expected number")
    return int(text)


def _pattern(path: str, version: Version) -> re.Pattern[str]:
    if version >= V1_22:
        path = re.sub("(?<!-)resource", "(?:public-)?resource", path)
        path = path.replace("site-resource", "(?:site|private)-resource")
    kind, _, rest = path.partition("/")
    tail = rest.replace("{}", "([^/]+)", 1).replace("{}", "[^/]+")
    return re.compile(f"/v1/({kind})/{tail}" if rest else f"/v1/({kind})()")


def _table(installation: Installation) -> list[tuple[str, str, str, Handler]]:
    store, listing, access = installation.store, Listing(installation), Access(installation)
    resources, targets = Resources(installation), Targets(installation)
    locks, private = Locks(installation), Private(installation)
    policies = ("GET", "resource/{}/policies", "getResourcePolicy", access.policies)
    providers = ("GET", "org/{}/idp", "listIdps", listing.own_providers)
    redirects, labels = Redirects(installation), Labels(installation)
    redirects_and_labels: list[tuple[str, str, str, Handler]] = [
        ("GET", "org/{}/redirects", "listRedirects", redirects.list),
        ("PUT", "org/{}/redirect", "createRedirect", redirects.create),
        ("DELETE", "org/{}/redirects/{}", "deleteRedirect", redirects.delete),
        ("POST", "org/{}/labels", "createOrgLabel", labels.create),
        ("DELETE", "org/{}/label/{}", "deleteOrgLabel", labels.delete),
        ("PUT", "org/{}/label/{}/attach", "attachLabelToItem", labels.attach),
    ]
    return [
        ("GET", "orgs", "listOrgs", lambda _, __: success({"orgs": sorted(store.orgs)}, "Orgs")),
        ("GET", "org/{}/domains", "listOrgDomains", listing.domains),
        ("GET", "org/{}/sites", "listSites", listing.sites),
        ("GET", "site/{}", "getSite", Sites(installation).get),
        ("GET", "org/{}/pick-site-defaults", "createSite", Sites(installation).pick_defaults),
        ("PUT", "org/{}/site", "createSite", Sites(installation).create),
        ("GET", "org/{}/roles", "listRoles", listing.roles),
        ("GET", "org/{}/users", "listUsers", listing.users),
        ("GET", "org/{}/user-by-username", "getOrgUser", listing.get_user),
        ("GET", "role/{}", "getRole", listing.get_role),
        ("GET", "org/{}/resources", "listResources", listing.resources),
        ("PUT", "org/{}/resource", "createResource", resources.create),
        ("GET", "resource/{}", "getResource", resources.get),
        ("POST", "resource/{}", "updateResource", resources.update),
        ("DELETE", "resource/{}", "deleteResource", resources.delete),
        ("GET", "resource/{}/targets", "listTargets", targets.list),
        ("PUT", "resource/{}/target", "createTarget", targets.create),
        ("POST", "target/{}", "updateTarget", targets.update),
        ("DELETE", "target/{}", "deleteTarget", targets.delete),
        ("GET", "resource/{}/rules", "listResourceRules", access.rules),
        ("PUT", "resource/{}/rule", "createResourceRule", access.create_rule),
        ("POST", "resource/{}/rule/{}", "updateResourceRule", access.update_rule),
        ("DELETE", "resource/{}/rule/{}", "deleteResourceRule", access.delete_rule),
        ("GET", "resource/{}/roles", "listResourceRoles", access.roles),
        ("POST", "resource/{}/roles", "setResourceRoles", access.set_roles),
        ("GET", "resource/{}/users", "listResourceUsers", access.users),
        ("POST", "resource/{}/users", "setResourceUsers", access.set_users),
        ("GET", "resource/{}/whitelist", "getResourceWhitelist", access.whitelist),
        ("POST", "resource/{}/whitelist", "setResourceWhitelist", access.set_whitelist),
        ("POST", "resource/{}/password", "setResourcePassword", locks.set),
        ("POST", "resource/{}/pincode", "setResourcePincode", locks.set),
        ("POST", "resource/{}/header-auth", "setResourceHeaderAuth", locks.set),
        ("POST", "resource/{}/access-token", "generateAccessToken", locks.share),
        ("GET", "resource/{}/access-tokens", "listAccessTokens", locks.links),
        ("GET", "org/{}/access-tokens", "listAccessTokens", locks.all_links),
        ("GET", "org/{}/site-resources", "listSiteResources", private.list),
        ("PUT", "org/{}/site-resource", "createSiteResource", private.create),
        ("GET", "site-resource/{}", "getSiteResource", private.get),
        ("POST", "site-resource/{}", "updateSiteResource", private.update),
        ("DELETE", "site-resource/{}", "deleteSiteResource", private.delete),
        ("GET", "site-resource/{}/roles", "listResourceRoles", private.members),
        ("POST", "site-resource/{}/roles", "setResourceRoles", private.set_members),
        ("GET", "site-resource/{}/(?:users|clients)", "listResourceUsers", private.members),
        ("POST", "site-resource/{}/(?:users|clients)", "setResourceUsers", private.set_members),
        *([policies] if installation.version >= V1_19 else []),
        *(redirects_and_labels if installation.version >= V1_27 else []),
        *([providers] if installation.enterprise else []),
    ]
