"""Tests the annotations that an import proposes, and why a resource gets none."""

import pytest

from dev.pangolin_api.profiles import V1_22
from pic.model.access_control.access import parse_rule
from pic.planning.sources.access_values import parse_rules
from tests.support.homelab import CONTROLLER, GATEWAY, OFFICE, WEB, Homelab
from tests.support.wording import says

NEW = "Ingress red/pangolin-a.example.com"
HOOK = {"path": "/hook", "pathMatchType": "exact"}
CHECK = {"hcEnabled": True, "hcHostname": WEB["ip"], "hcPort": 80, "hcInterval": 30}


def test_a_new_ingress_says_all_that_decides_who_gets_in_but_no_password(lab):
    rules = ("deny path /admin/*", "allow cidr 10.0.0.0/8")
    members = {"roles": ("Devs", "Ops"), "users": ("bob@example.com",)}
    others = {"whitelist": ("eve@example.org",), "password": True, "blocked": True}
    lab.resource("a", WEB, sso=True, rules=rules, **members, **others)

    report = lab.proposed()

    assert report.annotations("a") == {
        NEW: {
            "sso": "true",
            "sso-roles": "Devs, Ops",
            "sso-users": "bob@example.com",
            "whitelist-emails": "eve@example.org",
            "block-access": "true",
            "rules": "- deny path /admin/*\n- allow cidr 10.0.0.0/8\n",
        }
    }
    assert report["a"]["inDashboard"] == ["its password"]


@pytest.mark.parametrize(
    "parts",
    [
        {"rules": ("allow path /*",)},
        {"rules": ("allow path /*",), "applyRules": False},
        {"roles": ("Devs",)},
    ],
    ids=["a rule for everyone", "dormant rules", "roles without sso"],
)
def test_what_has_no_effect_gets_no_annotation(lab, parts):
    lab.resource("a", WEB, **parts)

    assert lab.proposed().annotations("a") == {NEW: {"sso": "false"}}


@pytest.mark.parametrize("path", ["/api/*,", "'/api/*'", "/'/api/*',"])
def test_a_path_with_a_final_comma_or_quotes_moves_as_it_is(lab, path):
    rule = f"allow path {path}"
    lab.resource("a", WEB, sso=True, rules=(rule,))

    report = lab.proposed()

    assert report["a"]["outcome"] == "equal"
    assert parse_rules(report.annotations("a")[NEW]["rules"]) == (parse_rule(rule),)
    assert report["a"]["warnings"] == []


def test_targets_that_differ_in_an_annotation_get_an_ingress_each(lab):
    secure = {"port": 443, "method": "https", "path": "/hook", "pathMatchType": "exact"}
    lab.resource("a", WEB | CHECK | {"hcMode": "tcp"}, WEB | secure)

    report = lab.proposed()

    assert report["a"]["outcome"] == "equal"
    assert sorted(map(sorted, report.annotations("a").values())) == [
        ["backend-scheme", "sso"],
        ["health-check-interval", "health-check-mode", "sso"],
    ]


def test_a_host_behind_a_proxy_opts_in_and_no_other_host_does(lab):
    lab.ingress("red/alone", "b")
    lab.ingress("red/both", "a", "internal")
    lab.route("red/c", "c")
    for word, target in {"a": CONTROLLER, "b": CONTROLLER, "c": GATEWAY}.items():
        lab.resource(word, target)

    report, opted = lab.proposed(), {"enabled": "true", "sso": "false"}

    assert [*map(report.annotations, "abc")] == [
        {NEW: opted},
        {"Ingress red/alone": opted},
        {"HTTPRoute red/c": opted, "Gateway gates/public": {"enabled": "false"}},
    ]


@pytest.mark.parametrize(
    ("targets", "fact"),
    [
        ([WEB | {"enabled": False}], "no enabled target"),
        ([WEB, WEB | {"port": 81, "siteId": OFFICE}], "different targets"),
        ([CONTROLLER, {"ip": "192.0.2.7", "port": 80} | HOOK], "proxy"),
        ([WEB, {"ip": "web.blue", "port": 80} | HOOK], "several namespaces"),
        ([CONTROLLER], "no route"),
    ],
    ids=["disabled target", "sites", "proxy and machine", "namespaces", "no route"],
)
def test_targets_that_no_object_can_describe_get_no_proposal(lab, targets, fact):
    lab.resource("a", *targets)

    assert says(lab.proposed("--site", "home")["a"]["reason"], fact)


def test_private_shared_and_double_resources_are_listed_without_a_proposal(tmp_path):
    lab = Homelab(tmp_path, V1_22)
    lab.private("vpn")
    lab.private()
    lab.resource("shared", WEB, policy="login")
    lab.resource("twice", WEB)
    lab.resource("twice", WEB)

    entries = lab.proposed().document["resources"]

    assert [it["outcome"] for it in entries] == ["stays"] * 5
    assert says(f"{it['host'] or it['name']}: {it['reason']}" for it in entries)
