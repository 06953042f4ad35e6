"""Tests what `pic explain` and `pic page` read and say of hosts and ports in Pangolin itself."""

import json

import pytest

from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, CORE, REMEMBERING, ingress, service
from tests.support.fakes import run_pic
from tests.support.outline import Outline
from tests.support.publishing import HOST, SITE, publishing

OTHER, POLICY = "other.example.com", {"prod": ("tcp:15432",)}
SENTENCE = "Only administrators and whoever has the share link (not set by pic) can get in."


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with publishing(tmp_path, port_policy=POLICY) as publisher:
        target = {"targets": "pangolin-api", "pangolinUrl": publisher.server.url}
        others = {"pangolinOrg": "home", "defaultTunnel": SITE, "clusterId": CLUSTER}
        ports = {"portPolicy": json.dumps(POLICY)}
        StackFile(tmp_path, "prod").merge({**REMEMBERING, **target, **others, **ports})
        publisher.ingresses(ingress("web", HOST, OTHER, sso="true"))
        web = service()
        web["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/tcp-ports": "15432:80"}
        publisher.api.set_objects(f"{CORE}/services", web)
        publisher.deploy()
        publisher.server.ask("POST", f"/resource/{publisher.id_of()}/access-token", {})
        publisher.server.log.clear()
        yield publisher


@pytest.fixture
def pic(publisher, capsys, tmp_path):
    def run(*words):
        backend = {"PULUMI_BACKEND_URL": f"file://{tmp_path}"}
        code, out, err = run_pic(capsys, *words, **publisher.environment, **backend)
        assert (code, err) == (0, "")
        return out

    return run


def test_a_share_link_counts_only_for_its_host(pic) -> None:
    assert pic("explain", HOST).splitlines()[1] == f"  who gets in  {SENTENCE}"
    assert "  who gets in  Only administrators can get in." in pic("explain", OTHER)


def test_a_key_without_the_new_action_costs_only_that_part(publisher, pic) -> None:
    publisher.server.forbid("listAccessTokens")

    [host] = json.loads(pic("explain", HOST, "--output", "json"))["hosts"]

    who = host["whoGetsIn"]
    assert (who["shareLinks"], list(who["unread"])) == (None, ["share links"])
    assert who["sentence"].startswith("As far as pic has read, only administrators can get in; not")


def test_only_a_quick_page_does_not_ask_about_each_host(publisher, pic) -> None:
    quick = Outline(pic("page", "--quick")).text
    asked = [it for it in map(str, publisher.server.log) if "access-tokens" in it]

    assert asked == []
    assert any(it.startswith("By Pangolin's list and what pic has set, only") for it in quick)
    assert SENTENCE in Outline(pic("page")).text


@pytest.mark.parametrize(
    "words", ["tcp:15432", "TCP:15432", "Service/prod/web", "service prod/web"]
)
def test_a_port_is_explained_without_what_only_hosts_have(pic, words) -> None:
    lines = pic("explain", *words.split()).partition("tcp:15432 is exposed: public\n")[2]

    assert lines.splitlines()[:4] == [
        "  who gets in  Anyone gets in: TCP port 15432 has no login.",
        "  source       Service prod/web, rule tcp:15432",
        f"  tunnel       {SITE} (pic:defaultTunnel)",
        "  port         tcp:15432 → web.prod.svc.cluster.local:80",
    ]


def test_a_login_by_default_names_its_setting(publisher, pic) -> None:
    publisher.ingresses(ingress("new", "new.example.com"))

    out = pic("explain", "new.example.com", "--config", "defaultLogin=true")

    assert "  sso          true (pic:defaultLogin)" in out


@pytest.mark.parametrize(
    ("value", "shown"), [("door", "Secret prod/door"), ("My pass word!", "cannot be used")]
)
def test_a_lock_is_shown_by_its_secret_and_never_as_written(publisher, pic, value, shown) -> None:
    publisher.ingresses(ingress("new", "new.example.com", password_secret_ref=value))

    out = pic("explain", "new.example.com")

    assert f"  password-secret-ref {shown} (annotation " in out
    assert "pass word" not in out
