"""Tests where the kubeconfig of a job may go, and what it holds."""

import base64
import os
from pathlib import Path

import pytest
import yaml

from pic.cli.main import main
from pic.cli.setup import job_kubeconfig
from pic.cluster.endpoint import ServerAccess
from pic.core.errors import SettingsError
from tests.support.wording import says

CERTIFICATE = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
TEXT = job_kubeconfig.render(ServerAccess("https://cluster"), "mine", "token", "here")


@pytest.fixture
def root(tmp_path, monkeypatch):
    root = tmp_path / "repository" / "project"
    root.mkdir(parents=True)
    monkeypatch.chdir(root)
    return root


@pytest.mark.parametrize(
    "name",
    ["job.yaml", "new/job.yaml", "../../link/file", "../../to-file", "../../none/file", "../.."],
)
def test_a_token_goes_neither_into_the_project_nor_through_a_link(root, tmp_path, name):
    (tmp_path / "link").symlink_to(root)
    (tmp_path / "to-file").symlink_to(root / "file")

    with pytest.raises(SettingsError) as raised:
        job_kubeconfig.resolve_safe_path(Path(name), root)

    assert says(raised.value, name)


@pytest.mark.parametrize("make", [Path.mkdir, Path.touch], ids=["clone", "worktree"])
def test_the_repository_around_the_project_is_refused_too(root, make):
    assert job_kubeconfig.resolve_safe_path(Path("../file"), root) == root.parent / "file"
    make(root.parent / ".git")

    with pytest.raises(SettingsError, match="committed"):
        job_kubeconfig.resolve_safe_path(Path("../file"), root)


@pytest.mark.parametrize("content", ["", "apiVersion: v1", TEXT.replace("mine", "mine-too")])
def test_no_other_file_is_replaced(root, tmp_path, content):
    (tmp_path / "file").write_text(content)

    with pytest.raises(SettingsError, match="exists"):
        job_kubeconfig.resolve_safe_path(tmp_path / "file", root, "mine")


def test_a_file_of_this_job_is_replaced_by_a_private_one_without_its_other_names(root, tmp_path):
    file = tmp_path / "file"
    file.write_text(TEXT)
    file.chmod(0o644)
    os.link(file, root / "other")
    assert not job_kubeconfig.is_written(file, TEXT)

    job_kubeconfig.write(job_kubeconfig.resolve_safe_path(file, root, "mine"), f"{TEXT}# new")

    assert (file.stat().st_mode & 0o777, (root / "other").read_text()) == (0o600, TEXT)
    assert job_kubeconfig.is_written(file, f"{TEXT}# new")


def test_a_file_that_cannot_be_written_is_named(tmp_path):
    with pytest.raises(SettingsError) as raised:
        job_kubeconfig.write(tmp_path / "gone" / "file", TEXT)

    assert says(raised.value, "gone/file")


def test_the_job_trusts_what_the_user_trusts_and_gets_none_of_their_secrets():
    access = ServerAccess(
        "https://admin:hidden@cluster:6443/path",
        authority=f"hidden\n{CERTIFICATE}",
        certificate="hidden",
        key="hidden",
        server_name="inner",
        proxy="http://admin:hidden@proxy",
        authorization="Bearer hidden",
    )

    text = job_kubeconfig.render(access, "mine", "token", "here")

    assert "hidden" not in text
    assert yaml.safe_load(text)["clusters"][0]["cluster"] == {
        "server": "https://cluster:6443/path",
        "certificate-authority-data": base64.b64encode(CERTIFICATE.encode()).decode(),
        "tls-server-name": "inner",
    }


@pytest.mark.parametrize(
    "flags",
    [
        "--yes",
        "--job-kubeconfig=../../file",
        "--ci=gitea --job-kubeconfig=../../file",
        "--ci=gitea --only=review --job-kubeconfig=../../file",
        "--ci=gitea --only=schedule --job-kubeconfig=file",
    ],
)
def test_wrong_flags_are_refused_before_any_file_is_written(root, flags, capsys):
    code = main(["init", *flags.split()], {"HOME": str(root)})

    assert (code, list(root.iterdir())) == (2, [])
    assert says(capsys.readouterr().err, "--job-kubeconfig")
