"""Tests what the doctor says about a project that a plain `pulumi up` cannot run."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from pic.cli.doctor import project
from pic.core.origin import DISTRIBUTION
from pic.core.version import installed_version
from pic.targets.base.doctor_context import DoctorContext
from tests.support.pulumi_machine import script
from tests.support.wording import says

PROJECT = {"runtime": {"name": "python", "options": {"virtualenv": ".venv"}}}
WITH_PIC = f"{DISTRIBUTION} @ git+https://example.com/pic@0a0a0a0\n"


@pytest.mark.parametrize(
    ("requirements", "python", "expected"),
    [
        (WITH_PIC, None, []),
        (WITH_PIC, "echo", []),
        (WITH_PIC, "echo lacks pip", [("fail", ".venv", "pip")]),
        (WITH_PIC, "exit 1", [("fail", ".venv", "Python")]),
        (f"# {WITH_PIC}", None, [("fail", ".venv", "requirements.txt")]),
        ("pulumi\n", "echo", [("warn", "requirements.txt")]),
    ],
    ids=["clone", "complete", "no pip", "no Python", "neither", "only environment"],
)
def test_the_environment_and_the_requirements_must_bring_pic(
    tmp_path: Path, requirements, python, expected
) -> None:
    (tmp_path / "requirements.txt").write_text(requirements)
    if python:
        script(tmp_path / ".venv" / "bin" / "python", python)
    context = DoctorContext(tmp_path, None, (), {}, "here", datetime.now(UTC))

    found = project.examine_plain_pulumi(context, PROJECT)

    for finding, (verdict, *facts) in zip(found, expected, strict=True):
        assert finding.level == verdict
        assert says(finding.message, *facts)


def test_another_pic_in_the_environment_is_a_warning(tmp_path: Path) -> None:
    (tmp_path / "requirements.txt").write_text(WITH_PIC)
    (old := tmp_path / "old").mkdir()
    script(tmp_path / ".venv" / "bin" / "python", f'[ "$1" != -I ] || echo {old}')
    context = DoctorContext(tmp_path, None, (), {}, "here", datetime.now(UTC))

    (finding,) = project.examine_plain_pulumi(context, PROJECT)

    assert finding.level == "warn"
    assert installed_version(old) in finding.message
    assert installed_version() in finding.message
