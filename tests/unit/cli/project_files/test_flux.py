"""Runs the download of flate that a review's workflow has, with a release in a folder."""

import hashlib
import os
import re
import subprocess
import tarfile

import pytest
import yaml

from dev.harness.workspace import ROOT
from pic.cli.project_files import flux


def download(forge):
    template = (ROOT / f"deploy/ci/review/{forge}.yml").read_text()
    workflow = yaml.safe_load(flux.with_flate(template, forge, "home"))
    if forge == "gitlab":
        return "\n".join(workflow["pic-diff-__NAME__"]["script"][:-2])
    return workflow["jobs"]["review"]["steps"][3]["run"]


@pytest.mark.parametrize("forge", ["github", "gitlab"])
@pytest.mark.parametrize(
    ("published", "is_unpacked"),
    [("{}", True), ("{}  flate.tar.gz\n", True), ("0" * 64, False), ("", False), (None, False)],
    ids=["bare", "with a name", "another", "empty", "missing"],
)
def test_only_an_archive_with_the_published_digest_is_unpacked(
    tmp_path, forge, published, is_unpacked
):
    archive, temp = tmp_path / "release.tar.gz", tmp_path / "a folder"
    temp.mkdir()
    with tarfile.open(archive, "w:gz") as files:
        files.addfile(tarfile.TarInfo("flate"))
    if published is not None:
        digest = hashlib.sha256(archive.read_bytes()).hexdigest()
        (tmp_path / "release.tar.gz.sha256").write_text(published.format(digest))
    script = re.sub(r"https://\S+", archive.as_uri(), download(forge))
    variables = {"PATH": os.environ["PATH"], "RUNNER_TEMP": str(temp), "venv": str(temp)}

    code = subprocess.call(["bash", "-ec", script], cwd=tmp_path, env=variables)

    assert (code == 0, (temp / "flate").exists()) == (is_unpacked, is_unpacked)
