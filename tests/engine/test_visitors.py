"""From an Ingress to a visitor's request, through a real Pangolin, its proxy and its tunnel.

tests/README.md says what these tests need.
"""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.gateway_api.objects import gateway, route
from dev.toolchain import Toolchain
from pic.run import https_probe
from tests.engine.visited_site import ROOT, Paths, Site, needs_proxy, open_site
from tests.engine.visiting import LOGIN, NO_ROUTE, REFUSED, Member

pytestmark = needs_proxy

LONG = "/" + "k" * 44
REGEX = "ImplementationSpecific"
DOCS: Paths = (("/docs", "Prefix", "a"),)


def rules(*lines: str) -> dict[str, str]:
    return {"rules": "\n".join(f"- {line}" for line in lines)}


def beside_root(kind: str, *paths: str) -> Paths:
    return (*ROOT, *((path, kind, name) for path, name in zip(paths, "bc", strict=False)))


def rewrite(kind: str, path: str = "/app") -> dict[str, str]:
    return {"rewrite-type": kind, "rewrite-path": path}


# The first label of each host, with its annotations, its paths, and what each request finds.
INGRESSES: Mapping[str, tuple[Mapping[str, str], Paths, Mapping[str, str]]] = {
    "public": ({}, ROOT, {"/": "a /", "/x?y=1": "a /x?y=1"}),
    "wiki.team": ({}, ROOT, {"/": "a /"}),
    "removed": ({}, ROOT, {"/": "a /"}),
    "login": ({"sso": "true"}, ROOT, {"/": LOGIN}),
    "roles": ({"sso-roles": "Devs"}, ROOT, {"/": LOGIN}),
    "mail": ({"whitelist-emails": "*@example.org"}, ROOT, {"/": LOGIN}),
    "blocked": ({"block-access": "true"}, ROOT, {"/": REFUSED}),
    "office": ({"sso": "true", **rules("allow cidr 127.0.0.0/8")}, ROOT, {"/": "a /"}),
    "admin": (
        rules("deny path /admin/*"),
        ROOT,
        {"/": "a /", "/admin/x": REFUSED, "/admin": REFUSED},
    ),
    "only": (rules("allow ip 203.0.113.7", "deny path /*"), ROOT, {"/": REFUSED}),
    # As the warning says, a visitor with a private address is not refused.
    "countries": (rules("allow ip 203.0.113.7", "deny country ALL"), ROOT, {"/": "a /"}),
    "passing": (
        {"sso": "true", **rules("pass path /in/*", "allow path /*")},
        ROOT,
        {"/": "a /", "/in/x": LOGIN},
    ),
    "checked": ({"health-check-path": "/up"}, ROOT, {"/": "a /"}),
    "often": ({"health-check-path": "/up", "health-check-interval": "5"}, ROOT, {"/": "a /"}),
    "grpc": ({"health-check-path": "/"}, (("/", "Prefix", "h2c"),), {"/": "h2c"}),
    "secure": (
        {"backend-scheme": "https", "tls-server-name": "inner.example.com"},
        (("/", "Prefix", "tls"),),
        {"/": "tls /"},
    ),
    "header": ({"host-header": "inner.example.com"}, ROOT, {"/": "a / inner.example.com"}),
    "sticky": ({"sticky-session": "true"}, ROOT, {"/": "a /"}),
    "docs": ({}, DOCS, {"/docs": "a /docs", "/docsx": NO_ROUTE, "/": NO_ROUTE}),
    "prefix": ({}, beside_root("Prefix", "/p", "/p/q"), {"/p/x": "b /p/x", "/p/q": "c /p/q"}),
    "exact": ({}, beside_root("Exact", "/e"), {"/e": "b /e", "/e/x": "a /e/x"}),
    "long": (
        {},
        beside_root("Prefix", f"{LONG}1", f"{LONG}2"),
        {f"{LONG}1": f"b {LONG}1", f"{LONG}2/x": f"c {LONG}2/x", f"{LONG}3": f"a {LONG}3"},
    ),
    "long-exact": (
        {},
        beside_root("Exact", f"{LONG}kkkk1", f"{LONG}kkkk2"),
        {f"{LONG}kkkk1": f"b {LONG}kkkk1", f"{LONG}kkkk2": f"c {LONG}kkkk2"},
    ),
    "space": (
        {},
        beside_root("Prefix", "/my%20files", "/a%3bb"),
        {"/my%20files/x": "b /my%20files/x", "/a%3Bb": "c /a%3Bb"},
    ),
    "accent": (
        {},
        beside_root("Exact", "/caf%C3%A9", "/%E2%82%AC"),
        {"/caf%C3%A9": "b /caf%C3%A9", "/%E2%82%AC": "c /%E2%82%AC"},
    ),
    "named": (
        {"path-regex": "true", **rewrite("regex", "/user/$1")},
        (("/u/(?P<n>[a-z]+)", REGEX, "a"),),
        {"/u/ann": "a /user/ann", "/u/1": NO_ROUTE},
    ),
    "moved": (rewrite("prefix"), DOCS, {"/docs/x": "a /app/x"}),
    "stripped": ({"rewrite-type": "stripPrefix"}, DOCS, {"/docs/x": "a /x"}),
    "replaced": (rewrite("exact"), DOCS, {"/docs/x": "a /app"}),
    "spaced": (rewrite("prefix"), (("/my%20files", "Prefix", "a"),), {"/my%20files/x": "a /app/x"}),
}
_PREFIXED = {"path": {"type": "ReplacePrefixMatch", "replacePrefixMatch": "/app"}}
_STAGED = {"set": [{"name": "X-Stage", "value": "blue"}]}
# The same for HTTPRoutes: their filters, and what a request for /docs/x finds.
ROUTES: Mapping[str, tuple[list[dict[str, Any]], str]] = {
    "route": ([], "a /docs/x"),
    "route-rewrite": ([{"type": "URLRewrite", "urlRewrite": _PREFIXED}], "a /app/x"),
    "route-header": (
        [{"type": "RequestHeaderModifier", "requestHeaderModifier": _STAGED}],
        "a /docs/x blue",
    ),
}


@pytest.fixture
def site(plane: ControlPlane, tools: Toolchain, tmp_path: Path) -> Iterator[Site]:
    with open_site(plane, tools, tmp_path) as site:
        yield site


def with_routes(site: Site) -> None:
    stage = site.stage
    stage.plane.install_gateway_api()
    # No controller runs that would accept the routes.
    entry = {"gateway": f"{stage.name}/public", "status": "ignore"}
    stage.settings(sources=["ingress", "httproute"], gateways=[entry])
    site.gateway_api(gateway(key=f"{stage.name}/public"))
    backends = [{"name": "a", "port": site.port_of("a")}]
    for word, (filters, _) in ROUTES.items():
        matches = [{"path": {"type": "PathPrefix", "value": "/docs"}}]
        rule = {"matches": matches, "filters": filters, "backendRefs": backends}
        place = {"hostnames": [site.host(word)], "parentRefs": [{"name": "public"}]}
        site.gateway_api(route(rule, key=f"{stage.name}/{word}", **place))


def test_each_visitor_finds_what_ingresses_and_routes_ask_for(site: Site) -> None:
    with_routes(site)
    for word, (options, paths, _) in INGRESSES.items():
        site.ingress(word, options, paths)

    assert site.up().changed == {"create": 33}

    site.finds(
        {(word, path): it for word, row in INGRESSES.items() for path, it in row[2].items()}
        | {(word, "/docs/x"): answer for word, (_, answer) in ROUTES.items()}
    )
    assert site.up().is_idle
    assert site.stage.pic("drift", "--expect-no-changes").code == 0
    assert site.stage.pic("status", "--wait", "60").code == 0
    ask = https_probe.make_prober(site.proxy.pool())
    kinds = [ask(site.host(word), "/").kind for word in ("public", "login", "blocked")]
    assert kinds == [
        https_probe.ProbeOutcome.BACKEND,
        https_probe.ProbeOutcome.LOGIN,
        https_probe.ProbeOutcome.REFUSED,
    ]

    site.stage.cluster.delete("Ingress", site.stage.name, "removed")
    for word in ("header", "login", "roles", "mail", "blocked", "only", "checked"):
        site.ingress(word, {})
    site.ingress("public", {"sso": "true", **rules("deny country XX")})
    site.ingress("sticky", {"block-access": "true", "sso-roles": "No such role"})
    assert "InvalidAnnotation" in site.up(code=6).err

    opened = ("header", "login", "roles", "mail", "blocked", "only", "checked")
    site.finds(
        {("removed", "/"): NO_ROUTE, ("public", "/"): LOGIN, ("sticky", "/"): REFUSED}
        | {(word, "/"): "a /" for word in opened}
    )
    site.ingress("public", {"sso": "true"})
    site.up()
    assert site.stage.pic("drift", "--expect-no-changes").code == 0


def test_a_user_who_is_removed_is_out(site: Site) -> None:
    member = Member.of()
    if member is None:
        pytest.skip("no user can sign in: set PANGOLIN_TEST_USER and what goes with it")
    site.ingress("users", {"sso-users": member.email})
    site.up()
    site.finds({("users", "/"): LOGIN})
    host, resource = site.host("users"), site.id_of("users")
    assert member.visit(site.proxy, host, resource) == "a /"

    site.ingress("users", {"sso": "true"})
    site.up()

    assert member.visit(site.proxy, host, resource) in (LOGIN, REFUSED)


def test_no_visitor_reaches_the_new_backend_under_the_old_access(site: Site) -> None:
    """Four hosts switch four times between public with a, and a login with b."""
    words = [f"switch-{number}" for number in range(4)]

    def switch(turn: int) -> None:
        is_public = {word: (turn + number) % 2 == 0 for number, word in enumerate(words)}
        for word, public in is_public.items():
            options = {} if public else {"sso": "true"}
            site.ingress(word, options, (("/", "Prefix", "a" if public else "b"),))
        site.up()
        site.finds({(word, "/"): "a /" if public else LOGIN for word, public in is_public.items()})

    switch(0)
    with ExitStack() as stack:
        answers = [stack.enter_context(site.proxy.visited(site.host(it))) for it in words]
        for turn in range(1, 5):
            switch(turn)

    assert [{"a /", LOGIN} <= set(it) for it in answers] == [True] * 4
    assert [it for seen in answers for it in seen if it.startswith("b ")] == []


def test_the_root_switches_beside_a_stale_path_and_a_hidden_one_stays_closed(site: Site) -> None:
    hidden = ("/internal", "Prefix", "nowhere")
    site.ingress("paths", {}, (*ROOT, ("/old", "Prefix", "b"), hidden))
    site.up()
    site.finds({("paths", "/"): "a /", ("paths", "/old"): "b /old", ("paths", "/internal"): "502"})

    site.ingress("paths", {}, (("/", "Prefix", "c"), ("/old", "Prefix", "gone"), hidden))
    assert "StalePath" in site.up(code=6).err

    site.finds(
        {("paths", "/"): "c /", ("paths", "/old"): "b /old", ("paths", "/internal/x"): "502"}
    )
    assert not site.up(code=6).changed
