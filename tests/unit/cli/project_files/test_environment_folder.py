"""Tests when pic demands pip in a project's environment, and the cures that it names."""

import sys
from datetime import UTC, datetime

import pytest
import yaml

from dev.harness.workspace import ROOT
from dev.setup import programs
from pic.cli.doctor import project, toolchain
from pic.cli.project_files import environment_folder, requirements, scaffold
from pic.core.origin import DISTRIBUTION
from pic.targets.base.doctor_context import DoctorContext
from tests.support.installed import required
from tests.support.pulumi_machine import script
from tests.support.wording import says

WHEEL = "pangolin_ingress_controller-1-py3-none-any.whl"
OUTDATED = f"""\
# To upgrade: install the new pic, delete this file and .venv, and run pic init again.
{DISTRIBUTION} @ git+https://git.example/pic@{"0" * 40}
absent-package==1.0
"""


def write_project(root, **options):
    """Write a project whose environment lacks pip, as one that uv has made."""
    content = {
        "name": "pic",
        "runtime": {"name": "python", "options": {"virtualenv": ".venv", **options}},
    }
    root.mkdir(exist_ok=True)
    (root / "Pulumi.yaml").write_text(yaml.safe_dump(content))
    (root / "__main__.py").touch()
    (root / "requirements.txt").write_text(OUTDATED)
    script(root / ".venv/bin/python", "echo lacks pip")
    return content


def make_context(root):
    return DoctorContext(root, None, (), {}, "here", datetime.now(UTC))


@pytest.mark.parametrize(
    ("options", "lock", "needs_pip"),
    [
        ({"toolchain": "uv"}, "", False),
        ({"toolchain": "poetry"}, "", False),
        ({}, "uv.lock", False),
        ({}, "../uv.lock", False),
        ({}, "", True),
        ({"toolchain": "pip"}, "uv.lock", True),
    ],
    ids=["uv", "poetry", "lock", "lock above", "default", "pip beside a lock"],
)
def test_init_and_doctor_demand_pip_only_where_pulumi_runs_it(tmp_path, options, lock, needs_pip):
    root = tmp_path / "hosts"
    content = write_project(root, **options)
    if lock:
        (root / lock).touch()

    findings = list(project.examine_plain_pulumi(make_context(root), content))

    assert ("lacks pip" in environment_folder.describe_damage(root, {})) == needs_pip
    assert [finding.level for finding in findings] == ["fail"] * needs_pip


def test_a_new_project_needs_pip_even_below_a_project_of_uv(tmp_path):
    (tmp_path / "uv.lock").touch()
    script(tmp_path / "hosts/.venv/bin/python", "echo lacks pip")

    assert "lacks pip" in environment_folder.describe_damage(tmp_path / "hosts", {})


def test_with_uv_init_makes_no_environment_and_names_the_command_of_uv(tmp_path):
    write_project(tmp_path, toolchain="uv")
    (tmp_path / ".venv").rename(tmp_path / "removed")

    assert says(list(scaffold.write(tmp_path)), "uv add -r requirements.txt")
    assert not (tmp_path / ".venv").exists()


def test_with_uv_the_doctor_leaves_the_packages_to_the_lock(tmp_path, monkeypatch):
    write_project(tmp_path, toolchain="uv")
    monkeypatch.setattr(sys, "prefix", str(tmp_path / ".venv"))

    *_, packages = toolchain.examine(make_context(tmp_path))

    assert packages.level == "skipped"
    assert says(packages.message, "uv")


@pytest.mark.parametrize(
    ("line", "locked", "is_outdated"),
    [
        (f"{DISTRIBUTION} @ git+https://git.example/pic@{'a' * 40}", f"pic#{'a' * 40}", False),
        (f"{DISTRIBUTION} @ git+https://git.example/pic@{'b' * 40}", f"pic#{'a' * 40}", True),
        (f"./vendor/pic-1/{WHEEL} --hash=sha256:0a", f"vendor/pic-1/{WHEEL}", False),
        (f"./vendor/pic-2/{WHEEL} --hash=sha256:0a", f"vendor/pic-1/{WHEEL}", True),
    ],
    ids=["same commit", "new commit", "same wheel", "new wheel"],
)
def test_a_lock_that_still_has_the_old_pic_is_a_warning(tmp_path, line, locked, is_outdated):
    write_project(tmp_path, toolchain="uv")
    (tmp_path / "requirements.txt").write_text(line)
    (tmp_path / "uv.lock").write_text(f'source = "{locked}"')

    *_, packages = toolchain.examine(make_context(tmp_path))

    assert (packages.remedy == "uv add -r requirements.txt") == is_outdated


def test_no_cure_deletes_the_environment_that_its_command_runs_in(tmp_path, monkeypatch):
    write_project(tmp_path)
    monkeypatch.setattr(sys, "prefix", str(tmp_path / ".venv"))

    repair = environment_folder.describe_damage(tmp_path, {})
    renewal = requirements.advise_renewal(tmp_path)

    assert says([repair, renewal], "Remove .venv, and run PULUMI_PYTHON_CMD", "pic init")
    assert ("pic init" in repair, ".venv" in renewal) == (False, False)


def test_the_links_of_an_uninstalled_pic_get_a_cure_that_mends_them(tmp_path):
    content = write_project(tmp_path)

    (earlier,) = project.examine_plain_pulumi(make_context(tmp_path), content)
    (tmp_path / "requirements.txt").unlink()
    list(scaffold.write(tmp_path))
    (renewed,) = project.examine_plain_pulumi(make_context(tmp_path), content)

    assert says([earlier.remedy, renewed.remedy], "delete requirements.txt and .venv", "pic init")
    assert "requirements.txt" not in renewed.remedy


def test_a_clone_whose_environment_has_an_older_python_is_named(tmp_path):
    content = write_project(tmp_path)
    for name in ("pulumi", "pulumi_kubernetes"):
        (tmp_path / f"{name}.py").touch()
    (tmp_path / "pic").symlink_to(ROOT / "pic")
    script(tmp_path / ".venv/bin/python", f'exec {required(programs.old_python)} -B "$@"')

    (finding,) = project.examine_plain_pulumi(make_context(tmp_path), content)

    assert says([finding.message, finding.remedy], "Python 3.11", "PULUMI_PYTHON_CMD=python3.15")
