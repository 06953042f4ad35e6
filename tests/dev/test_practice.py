"""Checks the command that stands in for Pangolin's dashboard in the practice environment."""

import subprocess

import pytest

from dev.demos import practice
from dev.pangolin_api import Pangolin


def test_the_shell_function_makes_a_host_with_a_login() -> None:
    with Pangolin() as pangolin:
        script = f"{practice.functions(pangolin)}\ncreate_by_hand legacy.example.com"
        subprocess.run(["bash", "-c", script], check=True, capture_output=True, timeout=60)

        assert pangolin.reach("legacy.example.com") == "login"


@pytest.mark.parametrize("host", ["legacy.example.org", "taken.example.com"])
def test_a_host_that_pangolin_cannot_have_is_named(host: str) -> None:
    with Pangolin() as pangolin:
        practice.create_by_hand("taken.example.com", practice.variables(pangolin))

        with pytest.raises(practice.PracticeError, match=host):
            practice.create_by_hand(host, practice.variables(pangolin))

        assert len(pangolin.store.resources) == 1


def test_the_environment_keeps_the_path_of_the_shell_that_reads_it(tmp_path):
    lines = practice.script({"PATH": "/of/the/first/terminal", "ORG": "home"}, tmp_path)

    shell = subprocess.run(
        ["/bin/sh", "-c", f'{lines}\necho "$PATH $ORG"'],
        env={"PATH": "/of/uv"},
        capture_output=True,
        text=True,
        check=True,
    )

    assert shell.stdout == f"{tmp_path}:/of/uv home\n"
