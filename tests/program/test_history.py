"""A plain `pulumi up` prunes the history of its stack, and leaves room for its own entry."""

from pathlib import Path

import pulumi
import pytest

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
        stack = place.partition("/")[2]
        for time in ALL:
            names = (
                f"history/{place}/{stack}-{time}.history",
                f"backups/{place}/{stack}.{time}",
            )
            for name in names:
                path = tmp_path / ".pulumi" / f"{name}.json"
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(str(time))
    return tmp_path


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
    result = run(PULUMI_BACKEND_URL="gs://states")

    assert result.error is None
    assert [level for level, text in result.log if "lifecycle rule" in text] == ["WARNING"]
