"""From an Ingress to a visitor's request, through a real Pangolin, its proxy and its tunnel.

CONTRIBUTING.md says what these tests need.
"""

import json
import os
import re
from collections.abc import Iterator, Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.controlplane.api import APPLY
from dev.controlplane.crds import GATEWAY_API
from dev.gateway_api.objects import gateway, route
from dev.pangolin_api.messages import Request
from dev.pangolin_api.real import URL, Real, data_of, listing
from dev.toolchain import Toolchain
from pic.planning.sources.annotations import PREFIX
from pic.run import probing
from tests.engine.stage import PicRun, Stage, open_stage
from tests.engine.visiting import LOGIN, NO_ROUTE, PROXY, REFUSED, Member, Proxy, backend
from tests.support.waiting import until

pytestmark = pytest.mark.skipif(
    not (os.environ.get(URL) and os.environ.get(PROXY)),
    reason=f"only a real Pangolin has a proxy: set {URL} and {PROXY}",
)

LONG = "/" + "k" * 44
REGEX = "ImplementationSpecific"
Paths = tuple[tuple[str, str, str], ...]
ROOT: Paths = (("/", "Prefix", "a"),)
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


@dataclass(frozen=True)
class Site:
    """A stack that publishes in the real Pangolin."""

    stage: Stage
    real: Real
    proxy: Proxy
    domain: str

    def host(self, word: str) -> str:
        return f"{word}.{self.domain}"

    def ingress(self, word: str, options: Mapping[str, str], paths: Paths = ROOT) -> None:
        rows = [
            {"path": path, "pathType": kind, "backend": {"service": self._service(name)}}
            for path, kind, name in paths
        ]
        rule = {"host": self.host(word), "http": {"paths": rows}}
        annotations = {f"{PREFIX}{key}": value for key, value in options.items()}
        spec = {"ingressClassName": "pangolin", "rules": [rule]}
        self.stage.cluster.apply("Ingress", self.stage.name, word, spec, annotations)

    def _service(self, name: str) -> dict[str, object]:
        return {"name": name, "port": {"name": "web"}}

    def gateway_api(self, body: dict[str, Any]) -> None:
        kind, name = f"{body['kind'].lower()}s", body["metadata"]["name"]
        path = f"{GATEWAY_API}/namespaces/{self.stage.name}/{kind}/{name}?fieldManager=test"
        self.stage.cluster.api.request("PATCH", path, json.dumps(body), APPLY)

    def up(self) -> PicRun:
        """Deploy, and acknowledge at once what is held."""
        run = self.stage.pic("up")
        if run.code == 8:
            digest = re.findall(r"--acknowledge ([0-9a-f]+)", run.out + run.err)[-1]
            run = self.stage.pic("up", "--acknowledge", digest)
        assert run.code == 0, run
        return run

    def finds(self, expected: Mapping[tuple[str, str], str]) -> None:
        """Wait until each request finds what is expected."""
        found: dict[tuple[str, str], str] = {}

        def has_arrived() -> bool:
            left = [it for it in expected if found.get(it) != expected[it]]
            found.update({it: self.proxy.visit(self.host(it[0]), it[1]) for it in left})
            return found == expected

        try:
            until(has_arrived, "the proxy serves what is asked for", 60, longest_pause=1)
        finally:
            assert found == expected

    def id_of(self, word: str) -> int:
        path = f"/v1{listing(self.real.org, 'resources')}"
        rows = data_of(self.real.send(Request("GET", path, f"Bearer {self.real.key}")))["resources"]
        return next(int(it["resourceId"]) for it in rows if it["fullDomain"] == self.host(word))


@pytest.fixture
def site(plane: ControlPlane, tools: Toolchain, tmp_path: Path) -> Iterator[Site]:
    real = Real.of(os.environ)
    assert real is not None
    real.claim()
    with ExitStack() as stack:
        stack.callback(real.clear)
        stage = stack.enter_context(open_stage(plane, tools, PANGOLIN_API_KEY=real.key))
        stage.settings(
            targets=["pangolin-api"],
            pangolinUrl=real.url,
            pangolinOrg=real.org,
            defaultTunnel=real.rows("sites")[0]["niceId"],
            allowExternalName=True,
            maxRetargeted=100,
            **({"pangolinCa": real.ca} if real.ca else {}),
        )
        for name in ("a", "b", "c", "tls", "h2c"):
            port = {"name": "web", "port": stack.enter_context(backend(name, tmp_path))}
            port |= {"appProtocol": "kubernetes.io/h2c"} if name == "h2c" else {}
            spec = {"type": "ExternalName", "externalName": "localhost", "ports": [port]}
            stage.cluster.apply("Service", stage.name, name, spec)
        domain = next(it["baseDomain"] for it in real.rows("domains") if it["verified"])
        yield Site(stage, real, Proxy.of(), domain)


def with_routes(site: Site) -> None:
    stage = site.stage
    stage.plane.install_gateway_api()
    # No controller runs that would accept the routes.
    entry = {"gateway": f"{stage.name}/public", "status": "ignore"}
    stage.settings(sources=["ingress", "httproute"], gateways=[entry])
    site.gateway_api(gateway(key=f"{stage.name}/public"))
    services = {it["metadata"]["name"]: it for it in stage.cluster.all("Service", stage.name)}
    backends = [{"name": "a", "port": services["a"]["spec"]["ports"][0]["port"]}]
    for word, (filters, _) in ROUTES.items():
        matches = [{"path": {"type": "PathPrefix", "value": "/docs"}}]
        rule = {"matches": matches, "filters": filters, "backendRefs": backends}
        place = {"hostnames": [site.host(word)], "parentRefs": [{"name": "public"}]}
        site.gateway_api(route(rule, key=f"{stage.name}/{word}", **place))


def test_each_visitor_finds_what_ingresses_and_routes_ask_for(site: Site) -> None:
    with_routes(site)
    for word, (options, paths, _) in INGRESSES.items():
        site.ingress(word, options, paths)

    assert site.up().out.endswith("Done: 33 created.\n")

    site.finds(
        {(word, path): it for word, row in INGRESSES.items() for path, it in row[2].items()}
        | {(word, "/docs/x"): answer for word, (_, answer) in ROUTES.items()}
    )
    assert "Nothing to do" in site.up().out
    assert site.stage.pic("drift", "--expect-no-changes").code == 0
    assert site.stage.pic("status", "--wait", "60").code == 0
    ask = probing.asking(site.proxy.pool())
    kinds = [ask(site.host(word), "/").kind for word in ("public", "login", "blocked")]
    assert kinds == [probing.Kind.BACKEND, probing.Kind.LOGIN, probing.Kind.REFUSED]

    site.stage.cluster.delete("Ingress", site.stage.name, "removed")
    for word in ("header", "login", "roles", "mail", "blocked", "only", "checked"):
        site.ingress(word, {})
    site.ingress("public", {"sso": "true", **rules("deny country XX")})
    site.ingress("sticky", {"block-access": "true", "sso-roles": "No such role"})
    site.up()

    opened = ("header", "login", "roles", "mail", "blocked", "only", "checked")
    site.finds(
        {("removed", "/"): NO_ROUTE, ("public", "/"): LOGIN, ("sticky", "/"): REFUSED}
        | {(word, "/"): "a /" for word in opened}
    )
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
