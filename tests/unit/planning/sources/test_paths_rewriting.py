"""Tests what a rewrite makes of the paths of requests, by the rules of Pangolin."""

import re

import pytest

from pic.model.access_control.access import Rewrite
from pic.model.backends import Backend
from pic.model.ingress import PathType
from pic.planning.sources import paths
from pic.planning.sources.paths import with_rewrite

EXACT, PREFIX, SPECIFIC = PathType.EXACT, PathType.PREFIX, PathType.IMPLEMENTATION_SPECIFIC


def sent(written: str, kind: PathType, rewrite: Rewrite, request: str) -> str | None:
    """Return the path that a backend sees; None if the path does not match."""
    match = paths.translate(written, kind, regex=True)
    plain = Backend("web", 80, "http", match.path, match.match, match.priority)
    target = with_rewrite(plain, match, rewrite)
    path = target.path or "/"
    pattern = {"regex": path, "exact": f"^{re.escape(path)}$", "prefix": f"^{re.escape(path)}(.*)"}
    regex = pattern[target.match or "prefix"]
    if not re.search(regex, request):
        return None
    # Pangolin keeps the rest of a prefix, and replaces the match of everything else.
    rest = "$1" if target.rewrite_type == "prefix" and target.match == "prefix" else ""
    replacement = re.sub(r"\$(\d)", r"\\g<\1>", f"{target.rewrite}{rest}")
    return re.sub(regex, replacement, request, count=1) or "/"


@pytest.mark.parametrize(
    ("written", "kind", "rewrite", "request_path", "expected"),
    [
        ("/docs", PREFIX, Rewrite("/app", "prefix"), "/docs/x", "/app/x"),
        ("/docs", PREFIX, Rewrite("/app/", "prefix"), "/docs", "/app"),
        ("/docs", PREFIX, Rewrite("/app", "prefix"), "/docsy", None),
        ("/docs", PREFIX, Rewrite("/", "stripPrefix"), "/docs/x/y", "/x/y"),
        ("/docs", PREFIX, Rewrite("/", "stripPrefix"), "/docs", "/"),
        ("/docs", PREFIX, Rewrite("/app", "stripPrefix"), "/docs/x", "/app/x"),
        ("/docs", PREFIX, Rewrite("/one", "exact"), "/docs/x/y", "/one"),
        ("/docs", PREFIX, Rewrite("/one", "exact"), "/docs", "/one"),
        ("/docs", PREFIX, Rewrite("/one", "exact"), "/docsy", None),
        ("/docs", PREFIX, Rewrite("/v1$1", "regex"), "/docs/x", "/v1/x"),
        ("/", PREFIX, Rewrite("/app", "prefix"), "/x", "/app/x"),
        ("/", PREFIX, Rewrite("/", "stripPrefix"), "/x", "/x"),
        ("/", PREFIX, Rewrite("/one", "exact"), "/x", "/one"),
        ("/", PREFIX, Rewrite("/v1/$1", "regex"), "/x", "/v1/x"),
        ("/docs", EXACT, Rewrite("/one", "prefix"), "/docs", "/one"),
        ("/docs", EXACT, Rewrite("/one", "regex"), "/docs", "/one"),
        ("/v(.)/(.*)", SPECIFIC, Rewrite("/$2/$1", "regex"), "/v2/x", "/x/2"),
        ("/v(.)/", SPECIFIC, Rewrite("/", "prefix"), "/v2/x", "/x"),
    ],
)
def test_a_request_arrives_with_the_path_that_is_meant(
    written: str, kind: PathType, rewrite: Rewrite, request_path: str, expected: str | None
) -> None:
    assert sent(written, kind, rewrite, request_path) == expected
