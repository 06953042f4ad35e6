"""Reviews a chart that drops its login, rendered by the real helm in each documented way."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from dev.setup.programs import helm
from tests.support import argo
from tests.support.commits import Repository, stack_file
from tests.support.fakes import run_pic
from tests.support.installed import required
from tests.support.reviews import DIFF, SSO, Capture, checkout, ingress, thing, write

PAGE = Path(__file__).parents[2] / "docs/review-a-pull-request.md"
TEMPLATE = json.dumps(ingress("shop/NAME", annotations="ANNOTATIONS"))
CHART = {
    "Chart.yaml": "{apiVersion: v2, name: web, version: 1.0.0}",
    "templates/ingress.yaml": TEMPLATE.replace("NAME", "{{ .Release.Name }}").replace(
        '"ANNOTATIONS"', "{{ toJson .Values.annotations }}"
    ),
}
LOGIN = json.dumps({"annotations": {SSO: "true"}})
LOST = [("shop.example.com", "weakened")]
NO_LOGIN = json.dumps({"annotations": {SSO: "false"}})


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: Capture) -> None:
    """Work in a checkout whose cluster has the host, with a login, as pic deploys it."""
    monkeypatch.setenv("PATH", f"{required(helm).parent}:{os.environ['PATH']}")
    monkeypatch.chdir(tmp_path)
    live = ingress("shop/shop", annotations={SSO: "true"})
    service = thing("v1", "Service", "shop/web", {"ports": [{"port": 80}]})
    tunnel = thing("tunnel.pangolin.io/v1alpha1", "PangolinTunnel", "shop/default", {})
    objects = {"Ingress": [live], "Service": [service], "PangolinTunnel": [tunnel]}
    checkout(**objects)
    _, out, _ = run_pic(capsys, "plan", "--snapshot", "prod.json", "--output", "json")
    (planned,) = json.loads(out)["resources"]
    name, spec, labels = f"shop/{planned['name']}", planned["spec"], planned["labels"]
    deployed = thing(tunnel["apiVersion"], "PangolinResource", name, spec, labels=labels, uid="1")
    checkout(**objects, PangolinResource=[deployed])


def held(out: str) -> list[tuple[str, str]]:
    return [(it["host"], it["verdict"]) for it in json.loads(out)["held"]]


def test_a_chart_replaces_the_live_ingress_only_with_its_release_name(capsys: Capture) -> None:
    write("base", {**CHART, "values.yaml": LOGIN})
    write("branch", {**CHART, "values.yaml": NO_LOGIN})

    code, _, err = run_pic(capsys, *DIFF, "--render", "helm")
    _, out, _ = run_pic(capsys, *DIFF, "--render", "helm=shop", "--output", "json")

    assert (code, "helm=RELEASE" in err) == (2, True)
    assert held(out) == LOST


def test_a_chart_learns_that_the_cluster_has_ingresses(capsys: Capture) -> None:
    condition = '{{ if .Capabilities.APIVersions.Has "networking.k8s.io/v1/Ingress" }}'
    guarded = f"{condition}{CHART['templates/ingress.yaml']}{{{{ end }}}}"
    write("base", {**CHART, "templates/ingress.yaml": guarded, "values.yaml": LOGIN})
    write("branch", {**CHART, "templates/ingress.yaml": guarded, "values.yaml": NO_LOGIN})

    assert held(run_pic(capsys, *DIFF, "--render", "helm=shop", "--output", "json")[1]) == LOST


@pytest.mark.slow
def test_the_recipe_for_argo_cd_shows_a_lost_login(capsys: Capture) -> None:
    repo = Repository(Path.cwd() / "repository", capsys)
    application = thing("argoproj.io/v1alpha1", "Application", "shop", {"source": {"path": "a"}})
    for name, content in {**CHART, "values.yaml": LOGIN}.items():
        repo.write(f"apps/shop/{name}", content)
    repo.write("argocd/shop.yaml", application)
    repo.commit()
    repo.write("apps/shop/values.yaml", NO_LOGIN)
    repo.write("argocd/shop.yaml", {**application, "spec": {"source": {"path": "b"}}})

    report = run_argo_recipe(repo)

    assert held(report) == LOST
    assert [it["kind"] for it in json.loads(report)["unrendered"]] == ["Application"]


@pytest.mark.slow
def test_the_recipe_shows_a_chart_without_namespaces_that_goes_public(capsys: Capture) -> None:
    repo = Repository(Path.cwd() / "repository", capsys)
    chart = repo.root / "apps/wiki"
    chart.parent.mkdir()
    subprocess.run([required(helm), "create", chart], check=True, capture_output=True)
    repo.write("argocd/wiki.yaml", argo.application("wiki", {"path": "apps/wiki"}))
    repo.write("stacks/Pulumi.prod.yaml", stack_file(namespaces=["wiki"]))
    repo.commit()
    values = yaml.safe_load((chart / "values.yaml").read_text())
    values["ingress"] |= {"enabled": True, "className": "pangolin"}
    values["ingress"]["hosts"][0]["host"] = "wiki.example.com"
    repo.write("apps/wiki/values.yaml", values)

    report = json.loads(run_argo_recipe(repo))

    (created,) = report["created"]
    assert (created["host"], created["namespace"]) == ("wiki.example.com", "wiki")
    assert "unrendered" not in report


def run_argo_recipe(repo: Repository) -> str:
    (recipe,) = re.findall(r"### Argo CD\n.*?```sh\n(.*?)```", PAGE.read_text(), re.DOTALL)
    pic = 'pic() { "$0" -m pic "$@" --output json; }\n'

    done = subprocess.run(
        ["/bin/sh", "-ec", pic + recipe.replace("origin/main", "main"), sys.executable],
        cwd=repo.root,
        env={**os.environ, "PYTHONPATH": str(PAGE.parents[1])},
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )

    assert done.returncode == 0, done.stderr
    return done.stdout
