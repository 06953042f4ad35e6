"""Sends the requests about redirects and labels, which Pangolin's API has from 1.25 on."""

from dev.pangolin_api.script import Send

_ORG = "/org/home"
_PAGES = "page=1&pageSize=1000"


def run(send: Send) -> None:
    """Send all requests. The public and the private resource both have the id 1."""
    place = {"mode": "http", "domainId": "domain1"}
    send("PUT", f"{_ORG}/resource", {**place, "name": "app", "subdomain": "app"})
    backend = {"siteIds": [1], "destination": "in.shop.svc", "destinationPort": 80}
    members: dict[str, list[int]] = {"userIds": [], "roleIds": [], "clientIds": []}
    private = {**place, **backend, **members, "name": "in", "subdomain": "in", "scheme": "http"}
    send("PUT", f"{_ORG}/site-resource", private)
    send("POST", "/resource/1", {"forwardIdentityHeaders": False, "requestLogging": False})
    send("GET", "/resource/1")
    _send_labels(send)
    _send_redirects(send)


def _send_labels(send: Send) -> None:
    attach = f"{_ORG}/label/1/attach"
    send("POST", f"{_ORG}/labels", {"name": "shop", "color": "#ff0000"})
    for body in ({}, {"resourceId": 1}, {"resourceId": 1}, {"siteResourceId": 1}):
        send("PUT", attach, body)
    send("GET", f"{_ORG}/resources?{_PAGES}")
    send("GET", f"{_ORG}/site-resources?{_PAGES}")
    send("DELETE", f"{_ORG}/label/1")
    send("PUT", attach, {"resourceId": 1})
    send("PUT", attach, {})


def _send_redirects(send: Send) -> None:
    listing = f"{_ORG}/redirects?{_PAGES}"
    redirect = {"name": "old", "destinationHost": "https://new.example.org"}
    send("GET", listing)
    for more in (
        {"resourceId": 1},
        {"resourceId": 1, "matchPath": "/old", "pathMatchType": "prefix", "enabled": False},
        {"domainId": "domain1", "subdomain": "app", "matchPath": "^/a", "priority": 7},
        {"resourceId": 1, "destinationHost": "https://new.example.org/path"},
        {},
    ):
        send("PUT", f"{_ORG}/redirect", {**redirect, **more})
    send("GET", listing)
    # Only the redirect of the domain outlives the resource.
    send("DELETE", "/resource/1")
    send("GET", listing)
    send("DELETE", f"{_ORG}/redirects/3")
