"""Tests how a project says where pic comes from."""

import hashlib
import io
import re
import tomllib
import zipfile
from pathlib import Path

import pytest

from pic.cli import shipped
from pic.cli.project_files import requirements, wheel
from pic.core.origin import DISTRIBUTION, Origin
from tests.support.wording import says

COMMIT, URL = "c" * 40, "https://git.example/pic"
LOCK = (shipped.ROOT / "requirements.txt").read_text()
LOCKED = requirements.parse_pins(LOCK)
NEWER = {"pulumi-kubernetes": "4.99.0", "pyyaml": "9.0"}
INFO = "pangolin_ingress_controller-1.2.3.dist-info"


@pytest.mark.parametrize(
    ("origin", "place"),
    [
        (Origin("git", URL, COMMIT), f"git+{URL}@{COMMIT}"),
        (Origin("git", "file:///pic", COMMIT), f"git+file://localhost/pic@{COMMIT}"),
        (Origin("checkout", URL, COMMIT), f"git+{URL}@{COMMIT}"),
        (Origin("checkout", "", COMMIT, Path("/p")), f"git+file://localhost/p@{COMMIT}"),
        (Origin("checkout", path=Path("/p")), "file:///p"),
    ],
    ids=["git", "local git", "checkout", "local checkout", "folder"],
)
def test_a_repository_comes_with_the_installed_versions_and_no_hash(
    tmp_path: Path, origin: Origin, place: str
) -> None:
    source = requirements.choose_source(origin)

    _, first, *pins = requirements.render_file(tmp_path, source, NEWER).splitlines()

    assert first == f"{DISTRIBUTION} @ {place}"
    assert (source.caveat == "") is (origin == Origin("git", URL, COMMIT))
    assert says(source.caveat)
    assert pins == ["pulumi-kubernetes==4.99.0", "pyyaml==9.0"]


def test_a_wheel_comes_with_its_hash_and_the_whole_lock(tmp_path: Path) -> None:
    (tmp_path / "pic.whl").write_bytes(b"zip")

    text = requirements.render_file(
        tmp_path, requirements.PackageSource("./pic.whl", is_wheel=True), LOCKED
    )

    assert text.endswith(f"\n./pic.whl --hash=sha256:{hashlib.sha256(b'zip').hexdigest()}\n{LOCK}")


def test_a_wheel_beside_another_plugin_comes_with_the_installed_versions(tmp_path):
    text = requirements.render_file(
        tmp_path, requirements.PackageSource("./pic.whl", is_wheel=True), NEWER
    )

    assert text.splitlines()[1:] == ["./pic.whl", "pulumi-kubernetes==4.99.0", "pyyaml==9.0"]


def test_the_versions_are_those_that_python_finds(tmp_path, monkeypatch):
    for name in ("pulumi_kubernetes", "unrelated"):
        info = tmp_path / f"{name}-4.99.0.dist-info"
        info.mkdir()
        (info / "METADATA").write_text(f"Name: {name}\nVersion: 4.99.0\n")
    monkeypatch.syspath_prepend(tmp_path)

    versions = requirements.read_installed_versions()

    assert versions["pulumi-kubernetes"] == "4.99.0"
    assert versions.keys() == LOCKED.keys()


def test_a_project_with_the_same_commit_and_another_plugin_is_a_problem(tmp_path):
    source = requirements.choose_source(Origin("git", URL, COMMIT))
    own = requirements.render_file(tmp_path, source, requirements.read_installed_versions())
    other = requirements.render_file(tmp_path, source, NEWER)

    assert requirements.find_problem(own, source, COMMIT) == ""
    assert says(
        requirements.find_problem(other, source, COMMIT), "4.99.0", LOCKED["pulumi-kubernetes"]
    )


def test_a_pic_that_no_installer_knows_is_not_asked_of_an_index(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(wheel, "find_file_name", lambda: "")
    source = requirements.choose_source(Origin("unknown"))

    assert DISTRIBUTION not in requirements.render_file(tmp_path, source, LOCKED)
    assert says(source.caveat)


def test_the_wheel_has_the_installed_files_and_nothing_of_the_installer(tmp_path: Path) -> None:
    kept = [f"{INFO}/METADATA", f"{INFO}/licenses/LICENSE", "pic/a.py", "pic_files/Pulumi.yaml"]
    own = [f"{INFO}/direct_url.json", f"{INFO}/INSTALLER", "pic/__pycache__/a.pyc", "../bin/pic"]
    site = tmp_path / "site"
    for name in (*kept, *own):
        (site / name).parent.mkdir(parents=True, exist_ok=True)
        (site / name).write_text(f"Name: {DISTRIBUTION}\nVersion: 1.2.3\n")
    (site / INFO / "RECORD").write_text("".join(f"{name},,\n" for name in (*own, *kept)))

    with zipfile.ZipFile(io.BytesIO(wheel.pack(site))) as archive:
        recorded = [row.split(",")[0] for row in archive.read(f"{INFO}/RECORD").decode().split()]
        assert archive.namelist() == recorded == [*kept, f"{INFO}/RECORD"]
    assert wheel.find_file_name(site) == "pangolin_ingress_controller-1.2.3-py3-none-any.whl"
    assert wheel.find_file_name(tmp_path) == ""


def test_the_tutorial_and_the_package_take_the_plugin_of_the_lock() -> None:
    installers = ("docs/tutorial.md", "package/requirements.txt")

    (pin,) = re.findall(r"^pulumi-kubernetes==\S+", LOCK, re.MULTILINE)
    assert pin in (shipped.ROOT / "dev" / "constraints.txt").read_text().split()
    for name in installers:
        assert re.search(
            r"--constraints? \S*dev/constraints.txt", (shipped.ROOT / name).read_text()
        )


def test_the_library_allows_newer_versions_of_both_sdks() -> None:
    project = tomllib.loads((shipped.ROOT / "pyproject.toml").read_text())["project"]

    assert {"pulumi>=3.272,<4", "pulumi-kubernetes>=4.25,<5"} <= {*project["dependencies"]}
