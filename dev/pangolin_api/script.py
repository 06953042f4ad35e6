"""Sends each kind of request that pic sends, in a good and a bad form, and walks into each trap.

The organisation has the roles Admin (1), Member (2) and Devs (3), and the user `user-1`.
"""

from typing import Any, Protocol

from dev.pangolin_api.messages import Row

_ORG = "/org/home"
_PAGES, _OFFSETS = "page=1&pageSize=1000", "limit=1000&offset=0"
_CREATE: Row = {"name": "app", "http": True, "protocol": "tcp", "domainId": "domain1"}
_TARGET: Row = {"siteId": 1, "ip": "10.0.0.1", "port": 80, "method": "http"}
_CHECK: Row = {"hcEnabled": True, "hcHostname": "10.0.0.1", "hcPort": 80, "hcPath": "/up"}
_HEADERS = [{"name": "X-Team", "value": "a"}]
_RULES = {
    "CIDR": ("192.0.2.0/24", "192.0.2.9/24", "192.0.2.9", "2001:db8::/32"),
    "IP": ("192.0.2.9", "192.0.2.0/24"),
    "PATH": ("/admin/*", "/a%20b", "/a b", "/a//b", "/a?", "/a%"),
    "COUNTRY": ("NL", "ALL", "UK", "XX", "XK", "nl"),
    "COUNTRY_IS_NOT": ("NL",),
    "ASN": ("AS64500", "ALL", "64500"),
    "REGION": ("150", "Europe"),
    "METHOD": ("GET",),
}


class Send(Protocol):
    """Sends a request to a path below `/v1`, and returns the data of its answer."""

    def __call__(self, method: str, path: str, body: object = None, key: str | None = None) -> Any:
        """Send it; `key` replaces the key of the organisation."""


def run(send: Send) -> None:
    """Send all requests; the first resource has the id 1."""
    for part in (_keys, _lists, _creates, _updates, _targets, _rules, _members, _deletes):
        part(send)


def _keys(send: Send) -> None:
    send("GET", "/", key="")
    send("GET", "/openapi.json", key="")
    for key in ("", "wrong.secret", "without-a-dot"):
        send("GET", f"{_ORG}/sites", key=key)
    send("GET", "/org/another/sites")
    send("GET", "/orgs")
    send("GET", "/nothing")


def _lists(send: Send) -> None:
    for kind in ("sites", "domains", "roles", "users", "resources", "public-resources"):
        for query in (_PAGES, _OFFSETS):
            send("GET", f"{_ORG}/{kind}?{query}")
    send("GET", f"{_ORG}/resources?page=x&pageSize=-1")
    send("GET", f"{_ORG}/domains?limit=x")


def _creates(send: Send) -> None:
    path, app = f"{_ORG}/resource", {**_CREATE, "subdomain": "app"}
    send("PUT", path, app)
    send("GET", "/resource/1")
    send("GET", "/resource/1/policies")
    send("GET", f"{_ORG}/resources?{_PAGES}")
    send("PUT", path, {**_CREATE, "name": "apex", "subdomain": None})
    for bad in (
        {"sso": False},
        {"niceId": "a", "ssl": True},
        {"name": ""},
        {"name": 1},
        {"domainId": None},
        {"domainId": "nowhere"},
        {"subdomain": ""},
        {"subdomain": "a b"},
        {"subdomain": "*"},
    ):
        send("PUT", path, {**app, **bad})
    bare = {"name": "new", "domainId": "domain1", "subdomain": "new"}
    for where, body in (
        (path, {**app, "subdomain": "APP"}),
        (path, bare),
        (path, {**bare, "mode": "http"}),
        (f"{_ORG}/public-resource", {**bare, "mode": "http"}),
    ):
        created = send("PUT", where, body)
        if created:
            send("DELETE", f"/resource/{created['resourceId']}")


def _updates(send: Send) -> None:
    one = "/resource/1"
    send("POST", one, {"niceId": "pic-app", "name": "app.example.com"})
    send("POST", one, {"sso": False, "blockAccess": True, "applyRules": True, "enabled": False})
    send("GET", one)
    send("GET", f"{_ORG}/resources?{_PAGES}&query=APP.example")
    proxy = {"stickySession": True, "setHostHeader": "in.test", "tlsServerName": "in.test"}
    send("POST", one, {**proxy, "headers": _HEADERS, "sso": True, "enabled": True, "ssl": False})
    send("GET", "/public-resource/1")
    send("GET", one)
    send("POST", one, {"setHostHeader": "", "tlsServerName": None, "headers": []})
    send("GET", one)
    send("POST", one, {"headers": None, "subdomain": "alone", "maintenanceModeEnabled": True})
    send("POST", one, {"subdomain": "moved", "domainId": "domain1"})
    for body in (
        {},
        {"sso": None},
        {"sso": 1},
        {"niceId": "pic_app"},
        {"setHostHeader": "in.test:80"},
        {"headers": [{"name": "a b", "value": ""}]},
        {"headers": [{"name": "a", "value": "\u00e9"}]},
        {"headers": [{"name": "a", "value": "{{b}}"}]},
        {"requestHeaders": _HEADERS},
        {"resourcePolicyId": 10**6},
        {"resourcePolicyId": None},
    ):
        send("POST", one, body)
    send("POST", "/resource/2", {"niceId": "pic-app"})


def _targets(send: Send) -> None:
    path, address = "/resource/1/target", {"siteId": 1, "ip": "10.0.0.2"}
    route = {"path": "/a", "pathMatchType": "prefix", "rewritePath": "/", "priority": 7}
    send("PUT", path, _TARGET)
    send("PUT", path, {**_TARGET, **route, "rewritePathType": "prefix"})
    send("PUT", path, {**_TARGET, **_CHECK, "hcHeaders": _HEADERS})
    send("GET", f"{path}s?{_OFFSETS}")
    send("GET", f"{path}s?{_PAGES}")
    send("GET", f"{_ORG}/resources?{_PAGES}&query=pic-app")
    send("POST", "/target/1", {**address, **_CHECK, "hcInterval": 30, "hcMethod": "GET"})
    send("POST", "/target/1", {**address, "hcEnabled": False})
    send("POST", "/target/2", {**address, "pathMatchType": None})
    send("POST", "/target/2", {**address, "hcEnabled": True})
    send("POST", "/target/3", address)
    send("POST", "/target/3", {"ip": "10.0.0.2"})
    for odd in (
        {"siteId": 99},
        {"port": 0},
        {"ip": "a b"},
        {"priority": 1001},
        {"pathMatchType": "glob"},
        {"weight": 1},
        {"mode": "http"},
        {"hcEnabled": True},
        {"path": "/`", "pathMatchType": "exact"},
    ):
        send("PUT", path, {**_TARGET, **odd})
    for _ in range(2):
        send("DELETE", "/target/1")


def _rules(send: Send) -> None:
    path = "/resource/1/rule"
    rule = {"action": "DROP", "match": "IP", "value": "192.0.2.1", "priority": 2}
    send("PUT", path, rule)
    send("PUT", path, {**rule, "action": "ACCEPT", "priority": 1, "enabled": False})
    send("GET", f"{path}s?{_OFFSETS}")
    send("GET", f"{path}s?{_PAGES}")
    send("PUT", path, {name: rule[name] for name in ("action", "match", "value")})
    for match, values in _RULES.items():
        for value in values:
            send("PUT", "/resource/2/rule", {**rule, "match": match, "value": value})
    for _ in range(2):
        send("DELETE", f"{path}/1")


def _members(send: Send) -> None:
    one = "/resource/1"
    for roles in ([3, 2], [1], [99], [3]):
        send("POST", f"{one}/roles", {"roleIds": roles})
    for users in (["user-1"], ["nobody"]):
        send("POST", f"{one}/users", {"userIds": users})
    send("POST", f"{one}/whitelist", {"emails": ["b@example.org"]})
    send("POST", one, {"emailWhitelistEnabled": True})
    for emails in (["B@example.org", "*@example.net"], ["b*@example.org"]):
        send("POST", f"{one}/whitelist", {"emails": emails})
    send("POST", "/resource/2", {"emailWhitelistEnabled": True})
    send("POST", "/resource/2/whitelist", {"emails": [f"{n}@a.test" for n in range(51)]})
    send("GET", f"{_ORG}/resources?{_PAGES}&query=pic-app")
    send("POST", one, {"emailWhitelistEnabled": False})
    for part in ("roles", "users", "whitelist", "policies"):
        send("GET", f"{one}/{part}")
    send("POST", f"{one}/roles", {"roleIds": []})
    send("POST", f"{one}/users", {"userIds": []})
    for part in ("roles", "users", "policies"):
        send("GET", f"{one}/{part}")


def _deletes(send: Send) -> None:
    for path in ("/resource/2", "/resource/1", "/resource/1", "/target/2"):
        send("DELETE", path)
    send("GET", "/resource/1")
    send("GET", "/resource/1/targets")
