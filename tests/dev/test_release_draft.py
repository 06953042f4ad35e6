"""Tests the text of a release's draft."""

import re
import shlex
import subprocess
import sys

import pytest

from dev.harness.workspace import ROOT
from dev.releasing import draft

NAMES = {
    "GITHUB_REPOSITORY": "Acme/pic",
    "GITHUB_SERVER_URL": "https://git.example",
    "CHARTS": "images.example/acme/charts",
}
TEXT = draft.render_text({**NAMES, "GITHUB_REF": "refs/tags/v1.2.3-rc.1"})


def find_command(text, beginning):
    lines = text.replace("\\\n", "").splitlines()
    return shlex.split(next(line for line in lines if line.startswith(beginning)))


@pytest.mark.parametrize(("version", "of_wheel"), [("1.2.3", "1.2.3"), ("1.2.3-rc.1", "1.2.3rc1")])
def test_the_commands_name_the_downloaded_files_and_the_published_chart(version, of_wheel):
    text = draft.render_text({**NAMES, "GITHUB_REF": f"refs/tags/v{version}"})

    assert find_command(text, "uv tool install")[6:] == [
        f"./pangolin_ingress_controller-{of_wheel}-py3-none-any.whl",
        "--constraints",
        "constraints.txt",
    ]
    chart = ["oci://images.example/acme/charts/pic", "--version", version]
    assert find_command(text, "helm install")[3:6] == chart


def test_the_chart_gets_the_secret_and_the_values_that_the_manual_gives_it():
    page = (ROOT / "docs/install-with-helm.md").read_text()

    assert find_command(TEXT, "printf") == find_command(page, "printf")
    values = re.findall(r"(?m)^  --set (?!image\.)(\S+)", page)
    assert re.findall(r"(?m)^  --set (\S+)", TEXT) == values != []


def test_the_links_lead_to_files_of_the_tag():
    paths = re.findall(r"\(https://git\.example/Acme/pic/blob/v1\.2\.3-rc\.1/([^\s#)]+)", TEXT)

    assert paths[-2:] == ["README.md", "CHANGELOG.md"]
    assert [path for path in paths if not (ROOT / path).is_file()] == []


def test_the_job_that_publishes_needs_no_package_for_the_text():
    environment = {**NAMES, "GITHUB_REF": "refs/tags/v1.2.3-rc.1"}
    command = [sys.executable, "-S", "-m", "dev.releasing.draft"]

    assert subprocess.check_output(command, cwd=ROOT, env=environment, text=True) == TEXT
