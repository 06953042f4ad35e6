"""Tests which target each path of a host gets, and in which order."""

from pic.model.backends import Backend
from pic.model.ingress import Ingress, IngressPath, PathType, ServiceBackend
from pic.model.notices import Notice, Reason, Ref
from pic.model.serialise import rank_backend
from pic.planning.decision_log import DecisionLog
from pic.planning.hosts.backends.backend_resolver import Resolver
from pic.planning.hosts.backends.routes import Route, Routes
from pic.planning.hosts.claims import Claim
from pic.planning.sources.paths import ROOT, PangolinMatch
from pic.settings.parse import Settings
from tests.support.unworded import sentences, unworded
from tests.support.wording import says

HOST = "app.example.com"
RESOLVER = Resolver(None, Settings())
WEB = ServiceBackend("web", 80)
ADDRESS = "web.prod.svc.cluster.local"


def claim(*paths: str, default: ServiceBackend | None = None) -> Claim:
    ingress = Ingress("prod", "web", "uid-1", default_backend=default)
    ingress_paths = tuple(IngressPath(path, PathType.PREFIX, WEB) for path in paths)
    return Claim(HOST, ingress, paths=ingress_paths)


def empty() -> Routes:
    return Routes(HOST, RESOLVER, DecisionLog())


def test_targets_keep_their_order_and_sort_by_priority_then_path() -> None:
    routes = empty()

    routes.add_paths(claim("/", "/b", "/a", "/long"))

    targets = [route.backend for route in routes.routes]
    assert [target.path for target in targets] == [None, "^/b(/|$)", "^/a(/|$)", "^/long(/|$)"]
    assert [target.path for target in sorted(targets, key=rank_backend)] == [
        "^/long(/|$)",
        "^/a(/|$)",
        "^/b(/|$)",
        None,
    ]
    assert routes.notices.list_notices() == ()


def test_a_default_backend_takes_a_free_root() -> None:
    routes = empty()
    alone = claim(default=WEB)

    routes.add_paths(alone)
    routes.add_default_backend(alone)

    [route] = routes.routes
    assert route == Route(
        *(Backend(ADDRESS, 80, "http"), ROOT, alone.ingress, route.written),
        scheme_origin="pic:backendScheme",
    )
    assert says(route.written)
    assert (routes.flaws, routes.notices.list_notices()) == (set(), ())


def test_a_root_with_a_broken_backend_is_not_free() -> None:
    routes = empty()
    broken = Claim(
        HOST,
        Ingress("prod", "web", "uid-1", default_backend=WEB),
        paths=(IngressPath("/", PathType.PREFIX, None),),
    )

    routes.add_paths(broken)
    routes.add_default_backend(broken)

    assert (routes.routes, routes.flaws) == ([], {Reason.BACKEND_INVALID})


def test_the_first_of_equal_paths_wins() -> None:
    routes = empty()

    routes.add_paths(claim("/a", "/a/"))

    assert [route.match for route in routes.routes] == [PangolinMatch("^/a(/|$)", "regex", 106, 2)]
    assert unworded(routes.notices.list_notices()) == (
        Notice(Reason.DUPLICATE_PATH, Ref("Ingress", "prod", "web"), "", HOST),
    )
    assert says(sentences(routes.notices.list_notices()), "/a/", "Prefix")
