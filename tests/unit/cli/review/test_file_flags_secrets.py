"""Tests Secrets in the files: their names for logins, and their values for variables."""

import io
import os
from pathlib import Path

import pytest

from pic.model.access_control.secrets import LABEL
from tests.support.command_line import complains
from tests.support.fakes import run_pic
from tests.support.reviews import Capture, Object, ingress, plan, thing, told, write
from tests.support.wording import says

LOCKED = ingress("apps/web", annotations={"pangolin.ingress.k8s.io/password-secret-ref": "door"})
READING = ("--config", "readSecrets=true")
PLAN = ("plan", "--offline", "--manifests", "branch")


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def secret(name: str) -> Object:
    return thing("v1", "Secret", name, labels={LABEL: "true"})


@pytest.mark.parametrize(
    ("given", "words", "said"),
    [
        (secret("apps/door-7h2k9c5m4t"), (), "disableNameSuffixHash"),
        (secret("apps/prod-door"), (), "prod-door"),
        (thing("v1", "Secret", "apps/door"), (), LABEL),
        (secret("prod/door"), ("--complete",), "apps/door"),
    ],
    ids=["suffix", "prefix", "no label", "other namespace"],
)
def test_a_secret_that_a_deployment_will_miss_is_a_warning(
    capsys: Capture, given: Object, words: tuple[str, ...], said: str
) -> None:
    report = plan(capsys, [LOCKED, given], *READING, *words)

    ((level, about, message),) = told(report, "SecretUnusable")
    assert (level, about) == ("Warning", "Ingress web")
    assert says(message, said)
    assert [it["host"] for it in report["resources"]] == ["web.example.com"]


@pytest.mark.parametrize(
    "given",
    [
        [secret("apps/door"), secret("apps/door-7h2k9c5m4t")],
        [secret("prod/door-7h2k9c5m4t")],
        [thing("v1", "Secret", "apps/door-production")],
        [thing("external-secrets.io/v1", "ExternalSecret", "apps/a", {"target": {"name": "door"}})],
    ],
)
def test_a_secret_that_may_be_there_is_none(capsys: Capture, given: list[Object]) -> None:
    assert told(plan(capsys, [LOCKED, *given], *READING), "SecretUnusable") == []


@pytest.fixture
def with_variable() -> None:
    write("branch", {"a.yaml": [ingress("apps/${NAME}")]})


@pytest.mark.usefixtures("with_variable")
@pytest.mark.parametrize("path", ["-", "/dev/stdin"])
def test_variables_come_from_standard_input(
    capsys: Capture, monkeypatch: pytest.MonkeyPatch, path: str
) -> None:
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(b"NAME=shop\n")))

    assert "shop.example.com" in run_pic(capsys, *PLAN, "--substitute-from", path)[1]


@pytest.mark.usefixtures("with_variable")
@pytest.mark.parametrize("sent", [b"NAME=a", b""], ids=["filled", "empty"])
def test_variables_come_from_a_pipe(capsys: Capture, sent: bytes) -> None:
    reading, writing = os.pipe()
    os.write(writing, sent)
    os.close(writing)

    result = run_pic(capsys, *PLAN, "--substitute-from", f"/dev/fd/{reading}")
    os.close(reading)

    if sent:
        assert (result[0], "a.example" in result[1]) == (0, True)
    else:
        assert complains(result, 2, varying={r"/dev/fd/\d+": "<pipe>"})


def test_standard_input_serves_one_flag(capsys: Capture) -> None:
    assert complains(run_pic(capsys, *PLAN, "-", "--substitute-from", "/dev/stdin"), 2)


def test_a_variable_that_becomes_a_number_needs_the_quotes_of_flux(capsys: Capture) -> None:
    ports = {"pangolin.ingress.k8s.io/tcp-ports": "${PORT}"}
    service = thing("v1", "Service", "apps/db", {"ports": [{"port": 5432}]}, annotations=ports)

    report = plan(capsys, [service], "--substitute", "PORT=5432")

    ((_, about, message),) = told(report, "AnnotationNotText")
    assert (about, "${quote}" in message) == ("Service db", True)
