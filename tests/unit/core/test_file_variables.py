"""Tests that other programs get no credential to quote as the name of a file."""

import os
from datetime import UTC, datetime

import pytest

from pic.backend.command import Command
from pic.core.file_variables import OF_BACKENDS, PASSPHRASE, hide_in_environment, hide_in_text
from pic.targets.base.doctor_context import DoctorContext
from tests.support.misplaced import WORD, each_form, find_leaks


@each_form
def test_a_child_gets_a_description_in_place_of_a_credential(secret):
    hidden = hide_in_environment(dict.fromkeys((PASSPHRASE, *OF_BACKENDS), secret))

    assert find_leaks(str(hidden)) == []
    assert [name for name, value in hidden.items() if name in value] == [PASSPHRASE, *OF_BACKENDS]


def test_a_passphrase_may_look_like_a_path():
    assert find_leaks(str(hide_in_environment({PASSPHRASE: f"./{WORD}.yaml"}))) == []


def test_what_a_child_can_use_stays(tmp_path):
    (tmp_path / "phrase").touch()
    environment = {
        PASSPHRASE: "phrase",
        "PGSSLKEY": "phrase",
        "PGPASSFILE": "",
        "AWS_CONFIG_FILE": "~/.aws/work",
        "PULUMI_CONFIG_PASSPHRASE": WORD,
    }

    assert hide_in_environment(environment, tmp_path) == environment


@each_form
def test_the_error_of_a_library_loses_the_credential(secret):
    assert find_leaks(hide_in_text(f"cannot open '{secret}'", {"PGSSLKEY": secret})) == []


@pytest.mark.slow
def test_neither_a_run_nor_the_doctor_lets_pulumi_quote_a_passphrase(tmp_path):
    cli = tmp_path / "pulumi"
    cli.write_text(f'#!/bin/sh\necho "open ${PASSPHRASE}" >&2\n')
    cli.chmod(0o755)
    environment = {"PATH": f"{tmp_path}:{os.defpath}", PASSPHRASE: WORD}
    doctor = DoctorContext(tmp_path, None, (), environment, "here", datetime.now(UTC))

    for result in (Command(environment).run(["up"], str(tmp_path), {}), doctor.run_pulumi("up")):
        assert (PASSPHRASE in result.stderr, find_leaks(result.stderr)) == (True, [])
