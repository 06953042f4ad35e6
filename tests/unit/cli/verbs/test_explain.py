"""Tests `pic explain` on a cluster, a snapshot and files, and the rows of `--all`."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from pic.cluster.listing import PANGOLIN
from pic.settings.stack_file import StackFile
from tests.support.api import (
    CLUSTER,
    REMEMBERING,
    Api,
    fill_cluster,
    ingress,
    live_object,
    serving,
)
from tests.support.command_line import TIME_AND_BUILD, complains, lines_with, prints
from tests.support.fakes import ENVIRONMENT, HOST, run_pic
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]
OFFLINE = ("--offline", "--manifests", "web.yaml")
NEAR = "near.example.com"


@pytest.fixture(autouse=True)
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    misspelt = ingress("near", NEAR)
    misspelt["spec"]["ingressClassName"] = "pangolim"
    web = ingress("web", HOST, "*.example.com", sso="true")
    text = yaml.safe_dump_all([web, misspelt])
    (tmp_path / "web.yaml").write_text(text)


@pytest.fixture
def api(tmp_path: Path) -> Iterator[Api]:
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    with serving() as server:
        server.kubeconfig(tmp_path / ENVIRONMENT["KUBECONFIG"])
        yield server


def explain(capsys: Capture, *words: str) -> tuple[int, str, str]:
    return run_pic(capsys, "explain", *words)


def test_an_exposed_host_shows_the_whole_way(capsys: Capture) -> None:
    facts = (HOST, "login", "web.yaml:1", "spec.ingressClassName")

    assert prints(explain(capsys, HOST, *OFFLINE), 0, *facts, "pangolin.ingress.k8s.io/sso")


def test_a_host_of_a_misspelt_class_shows_what_stopped_it_and_the_way_out(
    capsys: Capture,
) -> None:
    _, out, _ = explain(capsys, NEAR.upper(), *OFFLINE)

    assert says(out, NEAR, "ObjectIgnored", "pangolim", "spec.ingressClassName")


def test_a_host_can_be_named_by_the_address_of_a_page(capsys: Capture) -> None:
    assert explain(capsys, f"https://{HOST}/a?b#c", *OFFLINE) == explain(capsys, HOST, *OFFLINE)


def test_an_ingress_shows_each_of_its_hosts(capsys: Capture) -> None:
    code, out, _ = explain(capsys, "ingress", "prod/web", *OFFLINE)

    assert code == 0
    assert says(out, "Ingress prod/web", "*.example.com", "InvalidHost", HOST, "login")


def test_the_json_has_the_same_content(capsys: Capture) -> None:
    _, out, _ = explain(capsys, "ingress", "prod/near", *OFFLINE, "--output", "json")

    document = json.loads(out)
    (host,) = document["hosts"]
    stopped = host["stoppedBy"]
    assert (stopped["reason"], list(stopped)) == ("MisspeltClass", ["reason", "message", "remedy"])
    assert says([stopped["message"], stopped["remedy"]], "pangolim", "spec.ingressClassName")
    assert document["version"] == 1
    assert (document["ingress"]["ending"], document["ingress"]["stoppedBy"]) == ("ignored", stopped)
    assert (host["host"], host["planned"]) == (NEAR, None)


BAD_QUESTIONS = {
    "misspelt host": (["nera.example.com"], NEAR),
    "misspelt Ingress": (["ingress", "prod/wep"], "prod/web"),
    "no name": (["ingress"], "NAMESPACE/NAME"),
    "long name": (["ingress", "a/b/c"], "NAMESPACE/NAME"),
    "two words": (["a.example.com", "b"], "ingress NAMESPACE/NAME"),
    "no kind": (["prod/web"], "pic explain ingress prod/web"),
    "address": (["https://nera.example.com/"], NEAR),
    "space": (["a b"], "a b"),
    "control characters": (["x\x1b[31m\u202e.com"], "x\\u001b[31m\\u202e.com"),
    "long host": (["y" * 1000], "y" * 100),
    "unknown host": (["zzz.invalid-name"], "zzz.invalid-name"),
}


@pytest.mark.parametrize(("words", "fact"), BAD_QUESTIONS.values(), ids=BAD_QUESTIONS)
def test_a_bad_question_names_the_next_step(capsys: Capture, words: list[str], fact: str) -> None:
    code, out, err = explain(capsys, *words, *OFFLINE)

    assert complains((code, out, err), 2, fact)
    assert "\x1b" not in err


def test_a_live_host_shows_its_object_the_operator_the_guard_and_the_register(
    api: Api, capsys: Capture
) -> None:
    live = {**live_object(HOST), "status": {"status": "Error"}}
    live["spec"]["httpConfig"]["sso"] = True
    fill_cluster(api, [ingress("web", HOST)], live)

    assert prints(
        explain(capsys, HOST), 0, "login", "weakened", f"prod/pic-{HOST}", varying=TIME_AND_BUILD
    )
    _, text, _ = explain(capsys, HOST, "--output", "json")
    (host,) = json.loads(text)["hosts"]
    assert host["operator"]["readiness"] == "error"
    assert host["register"]["namespace"] == "prod"
    assert [held["verdict"] for held in host["held"]] == ["weakened"]


def test_a_host_that_goes_shows_why(api: Api, capsys: Capture) -> None:
    fill_cluster(api, [ingress("web", NEAR)], live_object(HOST))

    _, out, _ = explain(capsys, HOST)

    assert says(out, HOST, "public", "prod/web", varying=TIME_AND_BUILD)


def test_the_status_lists_hosts_that_are_not_exposed_and_all_ingresses(
    api: Api, capsys: Capture
) -> None:
    other = ingress("other", NEAR)
    other["spec"]["ingressClassName"] = "nginx"
    fill_cluster(api, [ingress("web", HOST, "*.example.com"), other], live_object(HOST))
    api.set_objects(f"{PANGOLIN}/pangolinresources")

    _, out, _ = run_pic(capsys, "status", "--all")

    assert says(out, "*.example.com", "InvalidHost", HOST, "pic up", "prod/other", "nginx", 2)


@pytest.mark.parametrize("form", ["text", "markdown", "json"])
def test_a_plan_shows_every_ingress_if_asked(capsys: Capture, form: str) -> None:
    _, brief, _ = run_pic(capsys, "plan", *OFFLINE, "--output", form)
    _, whole, _ = run_pic(capsys, "plan", *OFFLINE, "--output", form, "--all")

    assert says(lines_with(brief, "pangolim"), "pangolin")
    assert whole.count("pangolim") > brief.count("pangolim")
    # Text has the name of the notice, and JSON keeps the released reason.
    assert ("MisspeltClass" in whole) == (form == "json")


def test_a_review_shows_every_ingress_if_asked(api: Api, capsys: Capture) -> None:
    fill_cluster(api, [ingress("web", HOST)], live_object(HOST))
    for form in ("text", "markdown", "html", "json"):
        words = ("diff", "--manifests", "web.yaml", "--output", form, "--all")
        _, out, _ = run_pic(capsys, *words)
        assert out.count("pangolim") > 1, form
        assert ("MisspeltClass" in out) == (form == "json")


def test_a_snapshot_can_be_explained(capsys: Capture, api: Api) -> None:
    fill_cluster(api, [ingress("web", HOST)], live_object(HOST))
    run_pic(capsys, "snapshot", "--out", "prod.json")

    code, out, _ = explain(capsys, "ingress", "prod/web", "--snapshot", "prod.json")

    assert code == 0
    assert says(out.splitlines()[0], "Ingress prod/web")
