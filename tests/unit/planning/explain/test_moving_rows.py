"""Tests that `pic plan --from` prints each row of the tables, which no page of the manual has."""

import json
from collections.abc import Callable, Sequence
from pathlib import Path

import pytest

from dev.gateway_api.objects import Object, named, route
from pic.model.names import INGRESS, SERVICE
from pic.planning.hosts.signs.texts import FOR_PORTS
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.foreign import balancers, foreign_annotations
from pic.planning.sources.foreign.table import AnnotationEffect, AnnotationRow, Controller, Topic
from tests.support.fakes import run_pic
from tests.support.routes import with_metadata

Printed = Callable[..., str]
_AT_BACKENDS = [it for it in foreign_annotations.CONTROLLERS if {INGRESS, SERVICE} <= set(it.kinds)]


@pytest.fixture
def printed(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> Printed:
    def run(controller: str, objects: Sequence[Object], output: str = "text") -> str:
        (tmp_path / "all.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
        words = "--manifests", str(tmp_path), "--from", controller, "--output", output
        code, out, _ = run_pic(capsys, "plan", "--offline", *words)
        assert code == 0
        return out

    return run


def key(row: AnnotationRow) -> str:
    return row.key.replace("*", "x")


def written(row: AnnotationRow) -> dict[str, str]:
    return {key(row): "false" if row.topic in (Topic.OPT_OUT, Topic.NO_LOGIN) else "true"}


def ingress(path: str = "/") -> Object:
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    paths = [{"path": path, "pathType": "ImplementationSpecific", "backend": backend}]
    spec = {"rules": [{"host": "app.example.com", "http": {"paths": paths}}]}
    return {**named(INGRESS, "apps/web", spec), "apiVersion": "networking.k8s.io/v1"}


def service(annotations: dict[str, str], **spec: object) -> Object:
    body = named(SERVICE, "apps/web", {"ports": [{"port": 80}], **spec})
    return with_metadata(body, annotations=annotations)


def lacking(
    text: str, words: Sequence[AnnotationRow], place: str = "", advice: str = ""
) -> list[str]:
    """Return the rows of which a text does not say both what they did and what to do."""
    entries = text.replace("\n      ", " ").replace("`", "").splitlines()
    return [
        row.key
        for row in words
        if not any(
            f"{key(row)}{place} ({row.purpose})" in it and (advice or row.plain_advice) in it
            for it in entries
        )
    ]


@pytest.mark.parametrize("output", ["text", "markdown"])
@pytest.mark.parametrize("controller", foreign_annotations.CONTROLLERS, ids=lambda it: it.name)
def test_each_row_of_a_controller(printed: Printed, controller: Controller, output: str) -> None:
    body = {INGRESS: ingress(), SERVICE: service({})}.get(controller.kinds[0], route())
    objects = [
        with_metadata(body, name=f"web{number}", annotations=written(row))
        for number, row in enumerate(controller.rows)
    ]

    assert lacking(printed(controller.name, objects, output), controller.rows) == []


@pytest.mark.parametrize("controller", _AT_BACKENDS, ids=lambda it: it.name)
def test_each_loss_at_the_backend_of_an_ingress(printed: Printed, controller: Controller) -> None:
    losing = (it for it in controller.rows if it.effect is not AnnotationEffect.NONE)
    words = [it for it in losing if foreign_annotations.make_stored_backend_value(key(it), "true")]
    annotations = {name: value for it in words for name, value in written(it).items()}

    text = printed(controller.name, [ingress(), service(annotations)])

    assert any(it.effect is AnnotationEffect.LOST for it in words)
    assert lacking(text, words, " on Service apps/web") == []


@pytest.mark.parametrize(("class_name", "is_listed"), [(None, True), ("nginx", False)])
def test_a_backend_claims_only_an_ingress_without_a_class(printed, class_name, is_listed) -> None:
    body = ingress()
    body["spec"]["ingressClassName"] = class_name
    scheme = {"traefik.ingress.kubernetes.io/service.serversscheme": "https"}

    assert ("backend-scheme" in printed("traefik", [body, service(scheme)])) == is_listed


def test_each_row_of_the_load_balancers_has_advice_for_a_port(printed: Printed) -> None:
    words = balancers.LOAD_BALANCERS.rows
    annotations = {key(it): "true" for it in words if it.key != balancers.SOURCE_RANGES}
    annotations[f"{PREFIX}tcp-ports"] = "15432:80"

    text = printed("load-balancer", [service(annotations, loadBalancerSourceRanges=["10.0.0.0/8"])])

    assert lacking(text, words, advice=FOR_PORTS) == []


@pytest.mark.parametrize(("path", "is_kongs"), [("/a(/|$)(.*)", False), (r"/~/api/v\d+", True)])
def test_a_pattern_comes_with_what_to_do(printed, path, is_kongs) -> None:
    body = with_metadata(ingress(path), annotations={"konghq.com/strip-path": "true"})

    text = printed("kong", [body])

    assert (f"{PREFIX}path-regex" in text, "leave out /~" in text) == (True, is_kongs)


def test_the_help_names_each_value(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        run_pic(capsys, "plan", "--help")

    text = "".join(capsys.readouterr().out.split())
    assert ",".join(it.name for it in foreign_annotations.ORIGINS) in text
