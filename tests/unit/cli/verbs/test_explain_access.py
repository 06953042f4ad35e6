"""Tests what `pic explain` and `pic page` read and say of hosts and ports in Pangolin itself."""

import json
import re

import pytest

from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, CORE, REMEMBERING, ingress, service
from tests.support.command_line import lines_with
from tests.support.fakes import run_pic
from tests.support.hand_made import HandMade
from tests.support.outline import Outline
from tests.support.publishing import HOST, SITE, publishing
from tests.support.wording import says

OTHER, POLICY = "other.example.com", {"prod": ("tcp:15432",)}


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with publishing(tmp_path, port_policy=POLICY) as publisher:
        target = {"targets": "pangolin-api", "pangolinUrl": publisher.server.url}
        others = {"pangolinOrg": "home", "defaultTunnel": SITE, "clusterId": CLUSTER}
        ports = {"portPolicy": json.dumps(POLICY)}
        StackFile(tmp_path, "prod").write_settings({**REMEMBERING, **target, **others, **ports})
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


def who_gets_in(pic, host):
    return json.loads(pic("explain", host, "--output", "json"))["hosts"][0]["whoGetsIn"]["sentence"]


def test_a_share_link_counts_only_for_its_host(pic) -> None:
    shared, other = (who_gets_in(pic, it) for it in (HOST, OTHER))

    assert shared != other
    assert says(pic("explain", HOST).splitlines()[1], shared)
    assert says(pic("explain", OTHER).splitlines()[1], other)


@pytest.mark.parametrize("has_ingress", [True, False], ids=["ignored", "forgotten"])
def test_a_host_from_the_dashboard_points_to_the_import(publisher, pic, has_ingress) -> None:
    HandMade.of(publisher.server, "wiki")
    if has_ingress:
        ignored = ingress("wiki", "wiki.example.com", enabled="false")
        publisher.ingresses(ingress("web", HOST, OTHER, sso="true"), ignored)

    assert says(pic("explain", "wiki.example.com"), "does not manage", "pic import")


def test_a_key_without_the_new_action_costs_only_that_part(publisher, pic) -> None:
    publisher.server.forbid("listAccessTokens")

    [host] = json.loads(pic("explain", HOST, "--output", "json"))["hosts"]

    who = host["whoGetsIn"]
    assert (who["shareLinks"], list(who["unread"])) == (None, ["share links"])
    assert says(who["sentence"])


def test_only_a_quick_page_does_not_ask_about_each_host(publisher, pic) -> None:
    quick = Outline(pic("page", "--quick")).text
    asked = [it for it in map(str, publisher.server.log) if "access-tokens" in it]

    assert asked == []
    whole = Outline(pic("page")).text
    assert who_gets_in(pic, HOST) in whole
    assert says(sorted({it for it in quick if it not in whole and not re.search(r"\d:\d\d", it)}))


@pytest.mark.slow
@pytest.mark.parametrize(
    "words", ["tcp:15432", "TCP:15432", "Service/prod/web", "service prod/web"]
)
def test_a_port_is_explained_without_what_only_hosts_have(pic, words) -> None:
    out = pic("explain", *words.split())

    lines = out[out.rindex("\ntcp:15432") + 1 :] if "\ntcp:15432" in out else out
    facts = (
        "public",
        "Service prod/web",
        SITE,
        "pic:defaultTunnel",
        "web.prod.svc.cluster.local:80",
    )
    assert says(lines.splitlines()[:10], *facts)


def test_a_login_by_default_names_its_setting(publisher, pic) -> None:
    publisher.ingresses(ingress("new", "new.example.com"))

    out = pic("explain", "new.example.com", "--config", "defaultLogin=true")

    assert says(lines_with(out, "pic:defaultLogin"), "sso", "true")


@pytest.mark.parametrize(
    ("value", "facts"),
    [("door", ["Secret prod/door"]), ("My pass word!", [])],
    ids=["name", "password"],
)
def test_a_credential_is_shown_by_its_secret_and_never_as_written(
    publisher, pic, value, facts
) -> None:
    publisher.ingresses(ingress("new", "new.example.com", password_secret_ref=value))

    out = pic("explain", "new.example.com")

    assert says(lines_with(out, "password-secret-ref"), "password-secret-ref", *facts)
    assert "pass word" not in out


@pytest.mark.parametrize("words", [("status",), ("explain", HOST), ("history",)])
def test_no_verb_names_an_object_or_an_operator(pic, words):
    out = pic(*words)

    assert HOST in out
    assert not re.search("pic-prod-|object|operator|binding", out, re.IGNORECASE)
