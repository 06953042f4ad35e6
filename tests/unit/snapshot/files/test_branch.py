"""Tests how the manifest files of a branch are combined with the objects in the cluster."""

import io
from pathlib import Path

import pytest
import yaml

from pic.core.errors import ManifestError, PiholeError, SettingsError
from pic.model.files import FilesRead
from pic.model.ingress import Ingress
from pic.model.operators import Schema
from pic.model.read_failures import UnresponsiveTarget
from pic.model.snapshot import Snapshot
from pic.settings.parse import ResourceSchema, Settings
from pic.snapshot import assemble, pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files.branch import (
    Branch,
    Proposal,
    check_stdin,
    read_offline_snapshot,
    read_proposal,
)
from tests.support.manifests import ingress_manifest, write_manifests
from tests.support.wording import says


@pytest.mark.parametrize(
    ("setting", "schema"),
    [
        (ResourceSchema.AUTO, pangolin.SCHEMA_TARGETS),
        (ResourceSchema.TARGETS, pangolin.SCHEMA_TARGETS),
        (ResourceSchema.TARGET, pangolin.SCHEMA_TARGET),
    ],
)
def test_files_alone_make_a_snapshot_with_the_schema_in_the_settings(
    tmp_path: Path, setting: ResourceSchema, schema: Schema
) -> None:
    path = write_manifests(tmp_path, ingress_manifest("web"))

    snapshot = read_offline_snapshot([path], Settings(resource_schema=setting))

    files = FilesRead(partial=True, files=1, objects=1, classes={"": 1})
    assert snapshot == Snapshot(
        ingresses=(Ingress("prod", "web", "uid"),), schema=schema, files=files
    )


def test_files_of_namespaces_that_a_live_run_does_not_read_are_ignored(tmp_path: Path) -> None:
    here, elsewhere = ingress_manifest("web"), ingress_manifest("web", namespace="dev")
    settings = Settings(namespaces=("prod",))

    snapshot = read_offline_snapshot([write_manifests(tmp_path, here, elsewhere)], settings)

    assert [ingress.key for ingress in snapshot.ingresses] == [("prod", "web")]


def test_a_dash_means_standard_input() -> None:
    stdin = io.TextIOWrapper(io.BytesIO(yaml.safe_dump(ingress_manifest("web")).encode()))

    snapshot = read_offline_snapshot(["-"], Settings(), stdin=stdin)

    assert [ingress.key for ingress in snapshot.ingresses] == [("prod", "web")]


def test_a_path_that_does_not_exist_is_an_error() -> None:
    with pytest.raises(ManifestError) as caught:
        read_offline_snapshot(["/nowhere"], Settings())

    assert says(caught.value, "/nowhere", "No such file")


def test_standard_input_can_be_named_only_once() -> None:
    check_stdin(["-", "a"], ["b"], [""])

    with pytest.raises(SettingsError) as caught:
        check_stdin(["a"], ["-"], ["-"])

    assert says(caught.value, "-")


def test_a_base_without_manifests_is_refused() -> None:
    with pytest.raises(SettingsError) as caught:
        read_proposal(RawSnapshot(), Branch(base=["x"]), Settings())

    assert says(caught.value, "--base", "--manifests")


def test_without_a_branch_a_proposal_has_nothing_to_compare_with() -> None:
    assert read_proposal(RawSnapshot(), Branch(), Settings()) == Proposal(RawSnapshot())


def names(raw: RawSnapshot) -> list[str]:
    return [ingress.name for ingress in assemble.build_snapshot(raw).ingresses]


def files(folder: Path, *names: str) -> str:
    folder.mkdir()
    return write_manifests(folder, *(ingress_manifest(name) for name in names))


def live(*names: str) -> RawSnapshot:
    return RawSnapshot({"Ingress": [ingress_manifest(name) for name in names]})


def test_a_branch_deletes_what_is_only_in_its_base(tmp_path: Path) -> None:
    raw = live("unchanged", "deleted", "unrelated")
    new = files(tmp_path / "new", "unchanged", "added")
    old = files(tmp_path / "old", "unchanged", "deleted")

    proposal = read_proposal(raw, Branch([new], base=[old]), Settings())

    assert names(proposal.after) == ["unchanged", "unrelated", "added"]
    assert [names(before) for before in proposal.before] == [names(raw), names(raw)]


def test_the_comparison_includes_what_the_target_branch_adds(tmp_path: Path) -> None:
    new, old = files(tmp_path / "new", "a"), files(tmp_path / "old", "merged")

    proposal = read_proposal(live("live"), Branch([new], base=[old]), Settings())

    assert names(proposal.after) == ["live", "a"]
    assert [names(before) for before in proposal.before] == [["live"], ["live", "merged"]]


def test_a_branch_with_a_base_can_have_deleted_all_its_files(tmp_path: Path) -> None:
    raw = live("deleted", "unrelated")
    old, missing = files(tmp_path / "old", "deleted"), str(tmp_path / "new")

    proposal = read_proposal(raw, Branch([missing], base=[old]), Settings())

    assert names(proposal.after) == ["unrelated"]
    with pytest.raises(ManifestError, match="No such file"):
        read_proposal(raw, Branch([missing]), Settings())
    with pytest.raises(ManifestError, match="No such file"):
        read_proposal(raw, Branch([old], base=[missing]), Settings())


def test_a_branch_deletes_removed_files_unless_their_objects_are_in_another_file(
    tmp_path: Path,
) -> None:
    raw = live("deleted", "renamed-file", "unrelated")
    new = files(tmp_path / "new", "renamed-file")
    removed = files(tmp_path / "removed", "deleted", "renamed-file")

    proposal = read_proposal(raw, Branch([new], removed=[removed]), Settings())
    alone = read_proposal(raw, Branch(removed=[removed]), Settings())

    assert names(proposal.after) == ["renamed-file", "unrelated"]
    assert names(alone.after) == ["unrelated"]
    assert [names(before) for before in alone.before] == [names(raw)]


def test_files_outside_the_namespaces_of_the_stack_are_ignored(tmp_path: Path) -> None:
    tunnel: dict[str, object] = {
        "apiVersion": "tunnel.pangolin.io/v1alpha1",
        "kind": "PangolinTunnel",
        "metadata": {"name": "x", "namespace": "prod"},
    }
    raw = RawSnapshot({"Ingress": [], "PangolinTunnel": []})
    branch = Branch([write_manifests(tmp_path, ingress_manifest("web"), tunnel)])

    def counts(settings: Settings) -> tuple[int, int]:
        after = assemble.build_snapshot(read_proposal(raw, branch, settings).after)
        return len(after.ingresses), len(after.tunnels or ())

    assert counts(Settings()) == (1, 1)
    assert counts(Settings(namespaces=("prod",), tunnel_namespace="prod")) == (1, 1)
    assert counts(Settings(namespaces=("team",))) == (0, 1)
    assert counts(Settings(tunnel_namespace="net")) == (1, 0)


def test_only_the_proposal_says_that_records_were_not_compared(tmp_path: Path) -> None:
    path = tmp_path / "branch.yaml"
    path.write_text("")
    why = UnresponsiveTarget("http://pi.hole", PiholeError("no answer"))

    proposal = read_proposal(RawSnapshot(unread={"pihole": why}), Branch([str(path)]), Settings())

    assert (proposal.after.unread, proposal.before) == ({"pihole": why}, (RawSnapshot(),))
