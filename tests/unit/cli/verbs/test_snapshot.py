"""Tests `pic snapshot`, and `pic plan` with its file."""

import io
import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from pic.cluster.listing import NETWORKING
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Api, fill_cluster, ingress, serving
from tests.support.command_line import complains
from tests.support.fakes import ENVIRONMENT, run_pic
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Work in a project with one stack, but without a kubeconfig."""
    monkeypatch.chdir(tmp_path)
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, "tunnelNamespaces": "."})
    return tmp_path


@pytest.fixture
def api(root: Path) -> Iterator[Api]:
    with serving() as api:
        fill_cluster(api, [ingress("web", "a.example.org"), ingress("other", "b.example.org")])
        api.kubeconfig(root / ENVIRONMENT["KUBECONFIG"])
        yield api


def output(capsys: Capture, *words: str) -> str:
    """Return the standard output of a successful command line."""
    code, out, err = run_pic(capsys, *words)
    assert (code, err) == (0, "")
    return out


def delete_kubeconfig(root: Path) -> None:
    (root / ENVIRONMENT["KUBECONFIG"]).unlink()


def test_the_plan_from_a_snapshot_equals_the_plan_of_the_cluster(
    root: Path, api: Api, capsys: Capture
) -> None:
    live = output(capsys, "plan", "--output", "json")
    assert output(capsys, "snapshot", "--out", "snap.json") == ""
    requests = len(api.requests)
    delete_kubeconfig(root)

    assert output(capsys, "plan", "--snapshot", "snap.json", "--output", "json") == live
    assert [resource["host"] for resource in json.loads(live)["resources"]] == [
        "a.example.org",
        "b.example.org",
    ]
    assert len(api.requests) == requests
    # Without the snapshot, the plan would need the kubeconfig.
    assert run_pic(capsys, "plan")[0] == 5


@pytest.mark.usefixtures("api")
def test_a_snapshot_is_written_to_standard_output_and_read_from_standard_input(
    root: Path, capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    text = output(capsys, "snapshot")
    output(capsys, "snapshot", "--out", "snap.json")
    texts = [(root / "snap.json").read_text(), text, output(capsys, "snapshot", "--out", "-")]
    # Each has the time of its reading.
    assert len({re.sub(r'"now": "[^"]+"', "", written) for written in texts}) == 1
    delete_kubeconfig(root)
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(text.encode())))

    assert "b.example.org" in output(capsys, "plan", "--snapshot", "-")


def test_if_pic_cannot_read_the_whole_cluster_it_writes_nothing(
    root: Path, api: Api, capsys: Capture
) -> None:
    (root / "snap.json").write_text("the last one")
    api.refuse(f"{NETWORKING}/ingresses", 403, "no")

    result = run_pic(capsys, "snapshot", "--out", "snap.json")

    assert complains(result, 5, "ingresses", 403, "list", "pic:namespaces")
    assert (root / "snap.json").read_text() == "the last one"


@pytest.mark.usefixtures("api")
def test_a_snapshot_for_other_settings_is_refused(capsys: Capture) -> None:
    output(capsys, "snapshot", "--out", "snap.json")

    other = ("--config", "tunnelNamespace=net", "--config", "tunnelNamespaces=")
    code, _, err = run_pic(capsys, "plan", "--snapshot", "snap.json", *other)

    assert code == 2
    kinds = ("configmaps", "pangolinorganizations", "pangolintunnels")
    assert says(err, "snap.json", *kinds, "net", "pic snapshot --out")


def test_with_several_stacks_the_user_has_to_name_one(root: Path, capsys: Capture) -> None:
    StackFile(root, "dev").write_settings({"clusterId": CLUSTER, "tunnelNamespaces": "."})

    for words in (["snapshot"], ["plan", "--snapshot", "snap.json"]):
        assert complains(run_pic(capsys, *words), 2, "--stack", "dev", "prod")
