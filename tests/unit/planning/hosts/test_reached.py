"""Tests which of Pangolin's targets lead to the same places as the paths of an Ingress."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import Rewrite
from pic.model.backends import Backend
from pic.model.ingress import PathType, Service, ServicePort
from pic.model.published import Detail, Published, Site
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec, TunnelRef
from pic.planning.hosts import reached
from pic.planning.sources import paths

HOME, NAS = 1, 2
PORTS = (ServicePort("", 80),)
SNAPSHOT = Snapshot(
    services=(
        Service("shop", "web", PORTS, addresses=("10.96.0.7",)),
        Service("shop", "api", PORTS),
    ),
    published=Published(sites=(Site(HOME, "home", "Home"), Site(NAS, "nas", "NAS"))),
)


def live(ip="web.shop", path=None, match="prefix", **others):
    return Backend(ip, 80, "http", path, path and match, **{"site": HOME, **others})


def asked(path="/", service="web", kind=PathType.PREFIX, rewrite=None):
    match = paths.translate(path, kind, regex=True)
    address = service if "." in service else f"{service}.shop.svc.cluster.local"
    backend = Backend(address, 80, "http", match.path, match.match, match.priority)
    return paths.with_rewrite(backend, match, rewrite)


def compared(before, after):
    spec = Spec(tunnel=TunnelRef("home"), targets=tuple(paths.with_servable_paths(after)))
    planned = Resource("shop.example.com", "shop", "web", owners=(), labels={}, spec=spec)
    detail = Detail(enabled=True, sso=False, domain_id="", targets=tuple(before))
    return reached.compare_routes(detail, planned, SNAPSHOT, None, [HOME])


def gained(before, after):
    return [(it.match.path, it.backend) for it in compared(before, after).gained]


STRIPS = {"rewrite": "/", "rewrite_type": "stripPrefix"}
EXPRESSION = PathType.IMPLEMENTATION_SPECIFIC
LONG = "/a-path-that-is-longer-than-the-name-of-a-router/"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ([live("10.96.0.7")], [asked()]),
        ([live(path="/")], [asked()]),
        ([live("web.shop.svc", site=NAS)], [asked()]),
        ([live("nas.lan")], [asked(service="nas.lan")]),
        ([live(), live("api.shop", "/api")], [asked(service="api", path="/api")]),
        ([live(path="api")], [asked("/api")]),
        ([live(path="/a.b", match="exact")], [asked("/a.b", kind=PathType.EXACT)]),
        ([live(path="/a.b")], [asked("/a.b")]),
        ([live(path="^/api", match="regex")], [asked("/api")]),
        ([live(path="^/v[12]", match="regex")], [asked("/v[12]", kind=EXPRESSION)]),
        ([live(path=LONG)], [asked(f"{LONG}a"), asked(f"{LONG}b")]),
        ([live(), live("api.shop", "/api", priority=50)], [asked()]),
        ([live("api.shop", priority=200), live(priority=50)], [asked()]),
        ([live(path="/api", **STRIPS)], [asked("/api", rewrite=Rewrite("/", "prefix"))]),
        # Without a new path, Pangolin strips nothing.
        ([live(path="/api", rewrite_type="stripPrefix")], [asked("/api")]),
        (
            [live(path="/api", rewrite="/v1", rewrite_type="prefix")],
            [asked("/api", rewrite=Rewrite("/v1", "prefix"))],
        ),
        ([live(), live("api.shop", "/api")], [asked(), asked("/api", "api")]),
    ],
)
def test_another_spelling_gains_nothing(before, after):
    assert gained(before, after) == []


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ([live(path="/hook")], [asked()], ("/", "web.shop:80")),
        ([live(path="/hook", match="exact")], [asked("/hook")], ("/hook", "web.shop:80")),
        ([live(), live("api.shop", "/api")], [asked()], ("/", "web.shop:80")),
        ([live(enabled=False)], [asked()], ("/", "web.shop:80")),
        ([replace(live(), port=81)], [asked()], ("/", "web.shop:80")),
        ([live("web")], [asked()], ("/", "web.shop:80")),
        ([live("10.96.0.7", site=NAS)], [asked()], ("/", "web.shop:80")),
        ([live(path="/", rewrite_type="prefix")], [asked()], ("/", "web.shop:80")),
        ([live("web", site=NAS)], [asked()], ("/", "web.shop:80")),
        ([live(), live("10.0.0.5", "/files", site=NAS)], [asked()], ("/", "web.shop:80")),
        ([live("nas.lan", site=NAS)], [asked(service="nas.lan")], ("/", "nas.lan:80 at site home")),
        (
            [live(path="/", rewrite="/public/", rewrite_type="prefix")],
            [asked()],
            ("/", "web.shop:80"),
        ),
        (
            [live(path="/api")],
            [asked("/api", rewrite=Rewrite("/", "prefix"))],
            ("/api", "web.shop:80 (/api/ becomes /…)"),
        ),
    ],
)
def test_another_path_backend_site_or_rewrite_is_gained(before, after, expected):
    assert gained(before, after) == [expected]


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ([live(), live("api.shop", "^/(in|out)", "regex")], [asked()], ["^/(in|out)"]),
        ([live(), live("api.shop", "/api")], [asked("/api", "api")], ["/"]),
        ([live(path="/hook")], [asked("/hook", kind=PathType.EXACT)], ["/hook"]),
        ([live(), live(path="/api")], [asked()], []),
        ([live(), live("api.shop", "/api/")], [asked(), asked("/api")], []),
        ([live(), live("api.shop", "/api", priority=50)], [asked()], []),
        ([live(), live("api.shop", "/api", enabled=False)], [asked()], []),
    ],
)
def test_a_path_is_dropped_unless_its_backend_still_gets_its_requests(before, after, expected):
    assert [it.match.path for it in compared(before, after).dropped] == expected
