"""Tests how `pic diff` and `pic plan` treat what the files of a branch could hide."""

from pathlib import Path

import pytest

from pic.model.names import STACK_LABEL
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from pic.snapshot import snapshot_file
from pic.snapshot.assemble import RawSnapshot
from tests.support.command_line import complains
from tests.support.fakes import run_pic
from tests.support.manifests import ingress_manifest, write_manifests
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Work in a checkout with one stack and the snapshot of an empty cluster."""
    monkeypatch.chdir(tmp_path)
    StackFile(tmp_path, "prod").write_settings({"clusterId": "cluster-1"})
    raw = RawSnapshot({"Ingress": [], "PangolinResource": []}, "cluster-1")
    (tmp_path / "prod.json").write_text(snapshot_file.render(raw, Settings()))
    return tmp_path


def resource(**metadata: object) -> dict[str, object]:
    return {
        "apiVersion": "tunnel.pangolin.io/v1alpha1",
        "kind": "PangolinResource",
        "metadata": {"name": "raw", "namespace": "prod", **metadata},
        "spec": {"httpConfig": {"domainName": "example.com", "subdomain": "raw"}},
    }


def diff(capsys: Capture, *words: str) -> tuple[int, str, str]:
    return run_pic(capsys, "diff", "--snapshot", "prod.json", *words)


def test_an_exposure_outside_pic_is_a_change(root: Path, capsys: Capture) -> None:
    path = write_manifests(root, resource())

    code, _, err = diff(capsys, "--manifests", path, "--expect-no-changes")

    assert code == 7
    assert says(err, "1 host would become public")


def test_an_object_without_a_namespace_needs_the_flag_with_removed_files(
    root: Path, capsys: Capture
) -> None:
    path = write_manifests(root, {**ingress_manifest("web"), "metadata": {"name": "web"}})
    words = ("--removed", path)

    assert complains(
        diff(capsys, *words), 2, f"{path}:1", "web", "metadata.namespace", "--namespace"
    )
    assert diff(capsys, *words, "--namespace", "prod")[0] == 0
    assert diff(capsys, *words, "--namespace", "Prod")[0] == 2


def test_a_plan_places_objects_in_the_namespace_given(root: Path, capsys: Capture) -> None:
    spec = {"ingressClassName": "pangolin"}
    manifest = {**ingress_manifest("web"), "metadata": {"name": "web"}, "spec": spec}
    words = ("--manifests", write_manifests(root, manifest), "--namespace", "team")

    offline = run_pic(capsys, "plan", "--offline", *words)
    on_snapshot = run_pic(capsys, "plan", "--snapshot", "prod.json", *words)

    assert "Ingress team/web" in offline[1]
    assert "Ingress team/web" in on_snapshot[1]


def test_an_offline_plan_says_which_objects_of_the_files_count_as_live(
    root: Path, capsys: Capture
) -> None:
    labels = {STACK_LABEL: "pic.prod"}
    words = ("plan", "--offline", "--manifests")

    saved = run_pic(capsys, *words, write_manifests(root, resource(labels=labels, uid="u")))
    written = run_pic(capsys, *words, write_manifests(root, resource(labels=labels)))

    assert says(saved[2], "PangolinResources", 1)
    assert written[2] == ""


def test_a_snapshot_has_to_be_a_regular_file(capsys: Capture) -> None:
    result = run_pic(capsys, "diff", "--snapshot", "/dev/zero")

    assert complains(result, 2, "/dev/zero", "pic snapshot --out")
