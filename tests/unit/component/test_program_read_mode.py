"""A component plans from a full reading in each deployment that may refresh."""

import pytest

from pic.component import program
from pic.planning.detail_levels import ReadMode

PROJECT = "name: infra\nruntime: python\n"
ALWAYS = PROJECT + "options: {refresh: always}\n"


@pytest.mark.parametrize(
    ("argv", "project", "mode"),
    [
        (("up",), PROJECT, ReadMode.ACCESS),
        (("up", "--refresh"), PROJECT, ReadMode.REFRESH),
        (("preview", "-r"), PROJECT, ReadMode.REFRESH),
        (("up",), ALWAYS, ReadMode.REFRESH),
        (None, PROJECT, ReadMode.REFRESH),
        (("up",), "", ReadMode.REFRESH),
        (("refresh", "--run-program"), ALWAYS, ReadMode.DECLARE),
    ],
    ids=["up", "flag", "preview", "project", "inline program", "other folder", "refresh"],
)
def test_the_mode_follows_the_command_and_the_project(tmp_path, monkeypatch, argv, project, mode):
    if project:
        (tmp_path / "Pulumi.yaml").write_text(project)
    monkeypatch.setattr(program.pulumi, "get_root_directory", lambda: str(tmp_path))

    outside = program.Outside(environment={}, command_line=lambda: argv, is_mocked=False)

    assert outside.choose_read_mode() is mode
