"""Tests which paths and rewrites move unchanged, and what the list says of the others."""

import pytest

from tests.support.homelab import WEB
from tests.support.wording import says

ROUTE = ("ip", "port", "path", "pathMatchType", "rewritePath", "rewritePathType")


def at(match, path, kind=None, new=None):
    target = WEB | {"port": 81, "path": path, "pathMatchType": match}
    return target | {"rewritePathType": kind, "rewritePath": new}


def stored(lab, row):
    rows = lab.server.store.targets_of(row["resourceId"])
    return {tuple(it[key] for key in ROUTE) for it in rows}


@pytest.mark.parametrize(
    "target",
    [
        *(at("regex", it) for it in ("^/(login|logout)", "^/a|^/b", "^(/a|/b)", "^/^|/a")),
        *(at("regex", it) for it in (r"\.php$", "/x$", "(?i)^/admin")),
        at("regex", "/old/(.*)", "regex", "/new/$1"),
        at("exact", "/a", "exact", "/b"),
    ],
    ids=lambda it: it["path"],
)
def test_an_expression_is_stored_again_as_it_was(lab, target):
    row = lab.resource("a", WEB, target, password=True)
    before = stored(lab, row)

    report = lab.proposed()

    assert report["a"]["outcome"] == "equal", report["a"]
    rules = [rule for it in report.document["manifests"] for rule in it["spec"]["rules"]]
    assert {path["path"][0] for it in rules for path in it["http"]["paths"]} == {"/"}
    assert (lab.move().code, stored(lab, row)) == (0, before)
    assert row["niceId"].startswith("pic-")


def test_expressions_beside_other_paths_move_if_no_request_matches_two(lab):
    others = at("regex", "^/v[12]/") | {"port": 443}, at("exact", "/up") | {"port": 5432}
    lab.resource("a", WEB, at("regex", "^/(login|logout)"), *others)

    assert lab.proposed()["a"]["outcome"] == "equal"


def test_strip_prefix_without_a_new_path_does_nothing_before_and_after(lab):
    lab.resource("a", at("prefix", "/", "stripPrefix"))

    report = lab.proposed()

    assert report["a"]["outcome"] == "equal"
    assert [*report.annotations("a").values()] == [{"sso": "false"}]


@pytest.mark.parametrize(
    ("target", "facts"),
    [
        (at("prefix", "/pdf", "stripPrefix", ""), ["X-Forwarded-Prefix", "/pdfx"]),
        (at("prefix", "/pdf/", "stripPrefix", "/"), ["X-Forwarded-Prefix", "^/pdf/"]),
        (at("prefix", "/", "stripPrefix", "/guacamole"), ["X-Forwarded-Prefix", "/guacamole/"]),
        (at("prefix", "/a", "prefix", "/b/"), ["/b//x"]),
        (at("prefix", "/api/"), ["^/api/"]),
    ],
    ids=["stripped", "stripped with its slash", "at the root", "slashes", "final slash"],
)
def test_another_router_is_named(lab, target, facts):
    lab.resource("a", target)

    entry = lab.proposed()["a"]

    assert entry["outcome"] == "differs", entry["reason"]
    assert says(entry["differences"], *facts)


@pytest.mark.parametrize(
    "target",
    [
        at("prefix", "/", "exact", "/new"),
        at("prefix", "/a", "regex", "/new"),
        at("regex", "^/a", "exact", "/new"),
        at("exact", "/a%20b"),
        at("prefix", "/a", "prefix"),
    ],
    ids=["only the root", "the whole rest", "a literal expression", "escapes", "half a rewrite"],
)
def test_a_target_that_would_get_other_requests_gets_no_proposal(lab, target):
    lab.resource("a", target)

    entry = lab.proposed()["a"]

    assert entry["outcome"] == "stays", entry["differences"]
    assert says(entry["reason"], target["path"])
