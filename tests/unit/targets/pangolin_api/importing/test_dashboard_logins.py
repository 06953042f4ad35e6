"""Tests what an import proposes for a host whose only login stays in the dashboard."""

import re

import pytest

from tests.histories import dashboard
from tests.support.homelab import CONTROLLER, GATEWAY, LAST_APPLIED, WEB
from tests.support.routes import with_metadata
from tests.support.wording import says

NEW = "Ingress red/pangolin-a.example.com"
REQUIRED = {"enabled": "true", "require-login": "true"}
PUBLIC = {"enabled": "true", "sso": "false"}


def list_doors(lab, hosts):
    return [live.door for host in hosts for live in dashboard.lives(lab.server.store, host)]


def check_equal_move(lab, report):
    before = list_doors(lab, report.outcomes)

    result = lab.move()

    assert set(report.outcomes.values()) == {"equal"}
    assert (result.code, result.held) == (0, {})
    assert list_doors(lab, report.outcomes) == before


def list_login_comments(lab):
    lines = lab.imported("--output", "yaml").out.splitlines()
    return [line for line in lines if line.startswith("#") and "login" in line]


@pytest.mark.parametrize("login", ["password", "pincode", "basic", "certificate"])
def test_the_manifest_requires_the_login_and_names_it(lab, login):
    lab.project(defaultLogin=True)
    lab.resource("a", WEB, **{login: True})

    report = lab.proposed()

    assert report.annotations("a") == {NEW: {"require-login": "true"}}
    assert report["a"]["warnings"] == []
    assert says(list_login_comments(lab), "a.example.com", report["a"]["dashboardLogin"])
    check_equal_move(lab, report)


@pytest.mark.parametrize(
    "parts", [{"link": True}, {"password": True, "whitelist": ("eve@example.org",)}]
)
def test_a_share_link_is_no_login_and_a_whitelist_moves_into_code(lab, parts):
    lab.resource("a", WEB, **parts)

    assert "require-login" not in lab.proposed().annotations("a")[NEW]


@pytest.mark.parametrize(("parts", "code"), [({"roles": ("Ops",)}, 6), ({}, 0)])
def test_an_import_warns_exactly_if_runs_will_fail_for_a_password(lab, parts, code):
    lab.resource("a", WEB, sso=True, password=True, **parts)

    warnings = lab.proposed()["a"]["warnings"]

    assert (lab.move().code, "fail for its password" in str(warnings)) == (code, code == 6)


def test_no_object_with_a_public_host_requires_a_login(lab):
    lab.ingress("red/both", "a", "b")
    lab.route("red/mixed", "c", "d")
    lab.route("red/alone", "c", path="/more")
    lab.route("red/locked", "e", "f")
    lab.resource("a", CONTROLLER, password=True)
    lab.resource("b", CONTROLLER)
    lab.resource("c", GATEWAY, password=True)
    lab.resource("d", GATEWAY)
    lab.resource("e", GATEWAY, password=True)
    lab.resource("f", GATEWAY, pincode=True)

    report = lab.proposed()

    assert dict(pair for word in "abcdef" for pair in report.annotations(word).items()) == {
        NEW: REQUIRED,
        "Ingress red/pangolin-b.example.com": PUBLIC,
        "HTTPRoute red/mixed": PUBLIC,
        "HTTPRoute red/alone": REQUIRED,
        "HTTPRoute red/locked": REQUIRED,
        "Gateway gates/public": {"enabled": "false"},
    }
    assert says(list_login_comments(lab), "c.example.com", "public host")
    check_equal_move(lab, report)


def test_nor_does_the_advice_for_a_route_that_cannot_be_printed(lab):
    secret = {LAST_APPLIED: "{}", "example.com/token": "made-up"}
    body = with_metadata(lab.route("red/mixed", "a", "b"), annotations=secret)
    lab.put("HTTPRoute", "red", "mixed", body)
    lab.resource("a", GATEWAY, password=True)
    lab.resource("b", GATEWAY)

    reason = lab.proposed()["a"]["reason"]

    assert "/sso" in reason
    assert "require-login" not in reason


def test_an_idle_sso_annotation_does_not_come_into_force(lab):
    lab.ingress("red/a", "a", sso="true")
    lab.resource("a", CONTROLLER, password=True)

    report = lab.proposed()

    assert report.annotations("a") == {"Ingress red/a": REQUIRED | PUBLIC}
    check_equal_move(lab, report)


@pytest.mark.parametrize(
    "parts",
    [{"rules": ("allow path /api/*",)}, {"rules": ("deny country AQ",)}, {"blocked": True}],
    ids=["skipped", "denied", "blocked"],
)
def test_rules_and_a_block_move_together_with_the_requirement(lab, parts):
    lab.ingress("red/b", "b")
    lab.route("red/c", "c")
    for word, target in {"a": WEB, "b": CONTROLLER, "c": GATEWAY}.items():
        lab.resource(word, target, password=True, **parts)

    check_equal_move(lab, lab.proposed())


def test_the_login_stands_in_for_one_that_the_proxy_does_not_apply(lab):
    idle = {"nginx.ingress.kubernetes.io/auth-url": "https://sso.example.com"}
    lab.put("Ingress", "red", "a", with_metadata(lab.ingress("red/a", "a"), annotations=idle))
    lab.resource("a", CONTROLLER, password=True)

    check_equal_move(lab, lab.proposed())


@pytest.mark.parametrize("is_pruned", [True, False], ids=["rename", "second name"])
@pytest.mark.parametrize("is_of_0_5", [True, False], ids=["sso false", "require-login"])
def test_another_name_in_the_manifest_is_not_published(lab, is_of_0_5, is_pruned):
    lab.resource("a", WEB, password=True)
    lab.resource("c", WEB)
    manifests = lab.imported("--output", "yaml").out
    assert lab.move().code == 0
    if is_of_0_5:
        manifests, count = re.subn("require-login: .*", 'sso: "false"', manifests)
        assert count == 1
        lab.apply(manifests)
        lab.deploy()

    lab.apply(manifests.replace("a.example.com", "b.example.com"))
    if is_pruned:
        lab.delete("Ingress", "red", "pangolin-a.example.com")
    result = lab.deploy()

    assert list_doors(lab, ["b.example.com"]) == []
    assert ("b.example.com" in result.held) == is_of_0_5
    assert [door.blocked for door in list_doors(lab, ["a.example.com"])] == [is_pruned]
