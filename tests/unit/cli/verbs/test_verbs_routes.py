"""Tests what the verbs say about routes."""

import re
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
from tests.support.command_line import lines_with
from tests.support.routes import (
    World,
    annotated,
    conditions,
    ingress,
)
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]
MOVE = ("Ingress apps/web", "HTTPRoute apps/web")
HEALTHY = {**gateway(), "status": conditions()}
ON_FILE = ("--stack", "prod", "--snapshot", "prod.json")


@pytest.fixture(autouse=True)
def _project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def save(world: World, *objects: Object) -> None:
    StackFile(Path(), "prod").write_settings(world.values)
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

    assert says(review("text"), HOST, *MOVE)
    for form in ("markdown", "json", "html"):
        assert re.search(r"\W+".join(MOVE), review(form).replace("`", "")), form


def test_a_review_warns_where_kubernetes_would_delete_the_object(capsys: Capture) -> None:
    save(World().deploy(ingress()), gateway(), route())

    assert main(["diff", *ON_FILE], {}) == 0
    assert says(lines_with(capsys.readouterr().out, MOVE[0]), *MOVE, "pic up")


def test_explain_names_the_gateway_and_what_comes_from_it(capsys: Capture) -> None:
    save(World(), annotated(gateway(), sso="true"), route())

    assert main(["explain", *ON_FILE, "HTTPRoute", "apps/web"], {}) == 0
    facts = ("HTTPRoute apps/web", HOST, "spec.parentRefs", "Gateway edge/public")
    assert says(capsys.readouterr().out, *facts, "pangolin.ingress.k8s.io/sso")


def test_routes_in_files_count_only_if_they_are_a_source(capsys: Capture) -> None:
    twins = file("routes.yaml", route(), route(rule("/a")))

    assert main(["plan", "--offline", "--manifests", twins], {}) == 0
    flags = ("--config sources=ingress,httproute", "--config gateways=NAMESPACE/NAME")
    assert says(capsys.readouterr().err, 2, *flags)
