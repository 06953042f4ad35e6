"""Tests what the doctor says about a project that a plain `pulumi up` cannot run."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from pic.cli.doctor import project
from pic.core.origin import DISTRIBUTION
from pic.targets.base.doctor_context import DoctorContext
from tests.support.pulumi_machine import script

PROJECT = {"runtime": {"name": "python", "options": {"virtualenv": ".venv"}}}
WITH_PIC = f"{DISTRIBUTION} @ git+https://example.com/pic@0a0a0a0\n"


@pytest.mark.parametrize(
    ("requirements", "python", "expected"),
    [
        (WITH_PIC, None, []),
        (WITH_PIC, "echo", []),
        (WITH_PIC, "echo pip", [("fail", ".venv lacks pip")]),
        (WITH_PIC, "exit 1", [("fail", ".venv has no Python that starts")]),
        (f"# {WITH_PIC}", None, [("fail", "there is no .venv, and requirements.txt lacks pic")]),
        ("pulumi\n", "echo", [("pass", "requirements.txt lacks pic")]),
    ],
)
def test_the_environment_and_the_requirements_must_bring_pic(
    tmp_path: Path, requirements, python, expected
) -> None:
    (tmp_path / "requirements.txt").write_text(requirements)
    if python:
        script(tmp_path / ".venv" / "bin" / "python", python)
    context = DoctorContext(tmp_path, None, (), {}, "here", datetime.now(UTC))

    found = project.examine_plain_pulumi(context, PROJECT)

    assert [(it.verdict, it.message.partition(": ")[2]) for it in found] == expected
