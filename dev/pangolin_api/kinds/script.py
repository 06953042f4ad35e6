"""Sends the requests for locks, share links, ports and private resources, good and bad.

The organisation is that of the first script. No secret here has ever guarded anything.
"""

from dev.pangolin_api.messages import Row
from dev.pangolin_api.script import Send

_ORG = "/org/home"
_PAGES, _OFFSETS = "page=1&pageSize=1000", "limit=1000&offset=0"
_LIST, _PRIVATE_LIST = f"{_ORG}/resources?{_PAGES}", f"{_ORG}/site-resources?{_PAGES}"
_TARGET: Row = {"siteId": 1, "ip": "10.0.0.1", "port": 80}
_BASIC: Row = {"user": "user", "password": "example", "extendedCompatibility": True}
_PRIVATE: Row = {"name": "in", "siteIds": [1], "userIds": [], "roleIds": [], "clientIds": []}
_WEB: Row = {"mode": "http", "scheme": "http", "destination": "in.shop.svc", "destinationPort": 80}
_AT: Row = {"domainId": "domain1", "subdomain": "in"}


def run(send: Send) -> None:
    """Send all requests; the first resource has the id 1."""
    body = {"name": "app", "mode": "http", "domainId": "domain1", "subdomain": "app"}
    send("PUT", f"{_ORG}/resource", body)
    for part in (_locks, _links, _checks, _ports, _private, _members, _aliases):
        part(send)


def _locks(send: Send) -> None:
    one = "/resource/1"
    for _ in range(2):
        send("POST", f"{one}/password", {"password": "example"})
        send("POST", f"{one}/pincode", {"pincode": "000000"})
        send("POST", f"{one}/header-auth", _BASIC)
        send("POST", one, {"sso": False})
        send("GET", _LIST)
    send("GET", one)
    send("GET", f"{one}/policies")
    for password in ("abc", "a" * 101, 1234):
        send("POST", f"{one}/password", {"password": password})
    for pincode in ("12345", "123456\n", 123456):
        send("POST", f"{one}/pincode", {"pincode": pincode})
    for body in ({}, {**_BASIC, "user": "ann"}, {"user": "user", "password": "example"}):
        send("POST", f"{one}/header-auth", body)
    send("POST", f"{one}/password", {})
    send("POST", f"{one}/password", {"password": None})
    send("POST", f"{one}/pincode", {"pincode": None})
    send("POST", f"{one}/header-auth", {**_BASIC, "extendedCompatibility": None})
    send("GET", _LIST)
    send("POST", f"{one}/header-auth", dict.fromkeys(_BASIC))


def _links(send: Send) -> None:
    one = "/resource/1/access-token"
    send("GET", f"{one}s?{_OFFSETS}")
    send("POST", one, {})
    send("POST", one, {"title": "guest", "validForSeconds": 3600, "path": "/a"})
    send("POST", one, {"validForSeconds": 0})
    for path in (f"{one}s?{_OFFSETS}", f"{one}s?{_PAGES}", f"{_ORG}/access-tokens?limit=1"):
        send("GET", path)


def _checks(send: Send) -> None:
    target = {**_TARGET, "method": "http", "hcEnabled": True, "hcHostname": "10.0.0.1"}
    send("PUT", "/resource/1/target", {**target, "hcMode": "tcp", "hcPort": 80, "hcInterval": 5})
    send("PUT", "/resource/1/target", {**target, "hcMode": "http", "hcStatus": 401})
    send("GET", f"/resource/1/targets?{_OFFSETS}")
    send("POST", "/resource/1", {"headers": [{"name": "X-Gone", "value": ""}]})
    send("POST", "/resource/1", {"responseHeaders": [{"name": "X-New", "value": "a"}]})
    send("GET", "/resource/1")
    send("DELETE", "/resource/1")
    send("GET", f"{_ORG}/access-tokens")


def _ports(send: Send) -> None:
    path, port, one = f"{_ORG}/resource", {"name": "db", "proxyPort": 15432}, "/resource/2"
    send("PUT", path, {**port, "mode": "tcp"})
    send("PUT", path, {**port, "name": "db2", "http": False, "protocol": "tcp"})
    send("PUT", path, {**port, "name": "dns", "http": False, "protocol": "udp"})
    for bad in ({"proxyPort": 0}, {"proxyPort": 65536}, {"domainId": "domain1"}, {"mode": "http"}):
        send("PUT", path, {**port, "mode": "tcp", **bad})
    send("PUT", path, {"name": "db", "mode": "tcp"})
    send("PUT", path, {"name": "db", "http": True, "protocol": "udp"})
    send("PUT", f"{one}/target", _TARGET)
    send("PUT", f"{one}/target", {**_TARGET, "method": None, "hcEnabled": False})
    for body in (
        {"niceId": "pic-db", "enabled": False},
        {"enabled": True, "proxyPort": 15433, "stickySession": False, "proxyProtocol": True},
        {},
        {"sso": False},
        {"blockAccess": True},
        {"ssl": False, "headers": None},
    ):
        send("POST", one, body)
    send("POST", "/resource/3", {"niceId": "pic-db"})
    rule = {"action": "DROP", "match": "IP", "value": "192.0.2.1", "priority": 1}
    send("PUT", f"{one}/rule", rule)
    send("POST", f"{one}/roles", {"roleIds": [3]})
    send("POST", f"{one}/password", {"password": "example"})
    send("POST", "/resource/3/access-token", {"title": "of another resource"})
    send("GET", f"{one}/access-tokens")
    for part in ("", "/targets", "/rules", "/roles", "/users", "/whitelist", "/policies"):
        send("GET", f"{one}{part}")
    send("GET", _LIST)


def _private(send: Send) -> None:
    path, one, web = f"{_ORG}/site-resource", "/site-resource/1", _PRIVATE | _WEB | _AT
    send("GET", _PRIVATE_LIST)
    send("PUT", path, {**web, "niceId": "pic-in", "ssl": True, "roleIds": [3]})
    send("PUT", f"{_ORG}/private-resource", {**web, "name": "twin", "niceId": "pic-in"})
    send("PUT", f"{_ORG}/resource", {"name": "in", "mode": "http", **_AT})
    send("PUT", path, {**web, "name": "web", "subdomain": "WEB", "userIds": ["user-1"]})
    send("PUT", path, {**_PRIVATE, **_WEB, "name": "zone", "domainId": "domain1"})
    bad: Row
    body: Row
    for bad in (
        {"siteIds": []},
        {"siteIds": [99]},
        {"roleIds": [99]},
        {"userIds": ["nobody"]},
        {"clientIds": [99]},
        {"enabled": False},
        {"subdomain": None},
        {"domainId": "nowhere"},
        {"alias": "in.internal"},
        {"scheme": "h2c"},
        {"destinationPort": 65536},
    ):
        send("PUT", path, {**web, **bad})
    for absent in ("scheme", "destination", "domainId", "clientIds"):
        send("PUT", path, {name: web[name] for name in web if name != absent})
    send("GET", f"{_ORG}/private-resources?{_PAGES}")
    send("GET", f"{_ORG}/site-resources?{_OFFSETS}")
    send("GET", one)
    for body in (
        {"enabled": False},
        {**_WEB, **_AT, "subdomain": "moved", "destinationPort": 81, "enabled": True, "ssl": False},
        {"mode": "http"},
        {"siteIds": []},
        {"niceId": "pic_in"},
        {},
    ):
        send("POST", one, body)
    send("POST", one, {"userIds": []})
    send("POST", "/site-resource/2", {"niceId": "pic-in"})
    for query in ("pic-in", "moved"):
        send("GET", f"{_PRIVATE_LIST}&query={query}")


def _members(send: Send) -> None:
    one = "/site-resource/1"
    for roles in ([1], [99], [2]):
        send("POST", f"{one}/roles", {"roleIds": roles})
    for users in (["nobody"], ["user-1"]):
        send("POST", f"{one}/users", {"userIds": users})
    for clients in ([99], []):
        send("POST", f"{one}/clients", {"clientIds": clients})
    for body in ({"name": "in"}, {"name": "in", "roleIds": [3], "userIds": [], "clientIds": []}):
        send("POST", one, body)
        for part in ("roles", "users", "clients"):
            send("GET", f"{one}/{part}")
    send("POST", one, {"name": "in", "roleIds": [99]})
    send("GET", f"{one}/roles")
    for method in ("DELETE", "DELETE", "GET"):
        send(method, one)


def _aliases(send: Send) -> None:
    path = f"{_ORG}/site-resource"
    host = {**_PRIVATE, "name": "host", "mode": "host", "destination": "in.shop.svc"}
    ports = {"tcpPortRangeString": "80", "udpPortRangeString": "", "disableIcmp": True}
    send("PUT", path, host)
    for _ in range(2):
        send("PUT", path, {**host, **ports, "alias": "host.example.com"})
    send("PUT", path, {**host, "name": "ip", "destination": "10.0.0.1"})
    send("GET", f"{_PRIVATE_LIST}&mode=host")
