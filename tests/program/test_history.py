"""A plain `pulumi up` prunes its history where that was asked for."""

from pathlib import Path

import pulumi
import pytest

from pic.backend import processes
from pic.cluster.listing import NETWORKING
from tests.support.api import Api, fill_cluster, ingress
from tests.support.programs import RunProgram

ALL = [1, 2, 3, 4]


@pytest.fixture(autouse=True)
def _cluster(api: Api) -> None:
    fill_cluster(api, [ingress("web", "a.example.com")])


@pytest.fixture
def backend(tmp_path: Path) -> Path:
    """Provide a backend with four deployments, of this stack and of two others."""
    for place in ("pic/prod", "pic/lab", "shop/prod"):
        fill(tmp_path, place, ALL)
    return tmp_path


def fill(backend, place, times):
    stack = place.partition("/")[2]
    for time in times:
        for name in (f"history/{place}/{stack}-{time}.history", f"backups/{place}/{stack}.{time}"):
            path = backend / ".pulumi" / f"{name}.json"
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(str(time))


def kept(backend: Path, place: str) -> list[int]:
    history, backups = (
        sorted(int(it.read_text()) for it in (backend / ".pulumi" / kind / place).iterdir())
        for kind in ("history", "backups")
    )
    assert history == backups
    return history


@pytest.mark.parametrize(("keep", "left"), [(0, []), (1, []), (3, [3, 4]), (5, ALL)])
def test_an_update_prunes_only_its_own_stack(
    run: RunProgram, backend: Path, keep: int, left: list[int]
) -> None:
    result = run({"pic:keepHistory": str(keep)}, PULUMI_BACKEND_URL=f"file://{backend}")

    assert (result.error, kept(backend, "pic/prod")) == (None, left)
    assert kept(backend, "pic/lab") == kept(backend, "shop/prod") == ALL


@pytest.mark.slow
@pytest.mark.parametrize(
    "case",
    [
        (("up", "--yes"), {}, 60),
        (None, {}, 60),
        (("up", "--exec-agent=pulumi/actions@v6"), {}, 60),
        (("up", "--exec-agent=pulumi-kubernetes-operator/v2.9.0"), {}, 49),
        (("up", "--yes"), {"pic:keepHistory": "50"}, 49),
    ],
)
def test_only_the_setting_or_the_operator_prunes(run, tmp_path, monkeypatch, case):
    words, config, left = case
    fill(tmp_path, "pic/prod", range(60))
    monkeypatch.setattr(processes, "read_cli_arguments", lambda: words)

    result = run(config, PULUMI_BACKEND_URL=f"file://{tmp_path}")

    assert (result.error, len(kept(tmp_path, "pic/prod"))) == (None, left)


def test_an_update_that_fails_prunes_too(run: RunProgram, backend: Path, api: Api) -> None:
    api.refuse(f"{NETWORKING}/ingresses", 403, "forbidden")

    result = run({"pic:keepHistory": "2"}, PULUMI_BACKEND_URL=f"file://{backend}")

    assert (result.error is None, kept(backend, "pic/prod")) == (False, [4])


def test_a_preview_prunes_nothing(run: RunProgram, backend: Path) -> None:
    result = run({"pic:keepHistory": "2"}, preview=True, PULUMI_BACKEND_URL=f"file://{backend}")

    assert (result.error, kept(backend, "pic/prod")) == (None, ALL)


def test_another_project_that_runs_the_program_prunes_nothing(
    run: RunProgram, backend: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pulumi, "get_project", lambda: "shop")

    run({"pic:keepHistory": "2"}, PULUMI_BACKEND_URL=f"file://{backend}")

    assert kept(backend, "pic/prod") == kept(backend, "shop/prod") == ALL


def test_a_backend_that_cannot_be_pruned_fails_no_run(run: RunProgram) -> None:
    result = run({"pic:keepHistory": "2"}, PULUMI_BACKEND_URL="gs://states")

    assert result.error is None
    assert [level for level, text in result.log if "lifecycle rule" in text] == ["WARNING"]
