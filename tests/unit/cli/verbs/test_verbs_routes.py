"""Tests what the verbs say about routes."""

from pathlib import Path

import pytest
import yaml

from dev.gateway_api.objects import (
    HOST,
    Object,
    gateway,
    route,
    rule,
)
from pic.cli.main import main
from pic.settings.stack_file import StackFile
from pic.snapshot import snapshot_file
from tests.support.routes import (
    World,
    annotated,
    conditions,
    ingress,
)

Capture = pytest.CaptureFixture[str]
MOVE = "Ingress apps/web → HTTPRoute apps/web"
HEALTHY = {**gateway(), "status": conditions()}
ON_FILE = ("--stack", "prod", "--snapshot", "prod.json")


@pytest.fixture(autouse=True)
def _project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def save(world: World, *objects: Object) -> None:
    StackFile(Path(), "prod").merge(world.values)
    Path("prod.json").write_text(snapshot_file.render(world.raw(*objects), world.config.settings))


def file(name: str, *objects: Object) -> str:
    Path(name).write_text(yaml.safe_dump_all(objects))
    return name


def test_a_review_shows_that_the_source_moves_and_removes_nothing(capsys: Capture) -> None:
    save(World(ownerReferences=False).deploy(ingress()), ingress(), HEALTHY)
    old = {**ingress(), "apiVersion": "networking.k8s.io/v1"}
    branch = ("--base", file("old.yaml", old), "--manifests", file("new.yaml", route()))

    def review(form: str) -> str:
        assert main(["diff", *ON_FILE, *branch, "--output", form], {}) == 0
        return capsys.readouterr().out

    assert review("text").splitlines()[:-1] == [
        "1 host changed (1 live, 1 planned)",
        "",
        f"~ {HOST}: source moves: {MOVE}",
        "",
        "1 HTTPRoute: 1 exposed; 1 host: 1 exposed",
    ]
    assert all(MOVE in review(form) for form in ("markdown", "json", "html"))


def test_a_review_warns_where_kubernetes_would_delete_the_object(capsys: Capture) -> None:
    save(World().deploy(ingress()), gateway(), route())

    assert main(["diff", *ON_FILE], {}) == 0
    assert f"{MOVE} (run pic up before the old one goes," in capsys.readouterr().out


def test_explain_names_the_gateway_and_what_comes_from_it(capsys: Capture) -> None:
    save(World(), annotated(gateway(), sso="true"), route())

    assert main(["explain", *ON_FILE, "HTTPRoute", "apps/web"], {}) == 0
    assert {
        "HTTPRoute apps/web is planned",
        f"  source       HTTPRoute apps/web, rule {HOST}",
        "  gateway      edge/public (spec.parentRefs)",
        "  sso          true (annotation pangolin.ingress.k8s.io/sso of Gateway edge/public)",
    } <= set(capsys.readouterr().out.splitlines())


def test_routes_in_files_count_only_if_they_are_a_source(capsys: Capture) -> None:
    twins = file("routes.yaml", route(), route(rule("/a")))

    assert main(["plan", "--offline", "--manifests", twins], {}) == 0
    assert capsys.readouterr().err == (
        "pic: the files have 2 HTTPRoutes: to try, add --config sources=ingress,httproute"
        " --config 'gateways=*/*'\n"
    )
