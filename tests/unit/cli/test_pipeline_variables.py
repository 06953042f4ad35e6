"""Tests how the secrets of a job become variables."""

from pathlib import Path

import pytest

from pic.cli.pipeline import set_job_variables
from pic.core.errors import SettingsError
from tests.support.wording import says


def test_a_secret_that_is_not_stored_sets_nothing_and_hides_nothing() -> None:
    environment = {
        "PIC_INPUT_SECRETS": "AWS_ACCESS_KEY_ID=\nPGPASSWORD= a=b \n\nPIHOLE_PASSWORD=\n",
        "AWS_ACCESS_KEY_ID": "of-the-role",
        **dict.fromkeys(("PULUMI_ACCESS_TOKEN", "AWS_PROFILE", "PANGOLIN_URL", "OTHER"), ""),
    }

    with set_job_variables(environment):
        assert environment == {
            "AWS_ACCESS_KEY_ID": "of-the-role",
            "PGPASSWORD": " a=b ",
            "OTHER": "",
        }


def test_a_secret_of_several_lines_is_refused_and_not_shown() -> None:
    with (
        pytest.raises(SettingsError) as error,
        set_job_variables({"PIC_INPUT_SECRETS": "KEY=first\nsecond-half"}),
    ):
        pass

    assert says(error.value, 2, "secrets")
    assert "half" not in str(error.value)


def test_the_token_for_a_role_is_in_a_private_file_while_the_job_runs() -> None:
    environment = {"PIC_ID_TOKEN": "signed", "AWS_ROLE_ARN": "arn:aws:iam::1:role/pic"}

    with set_job_variables(environment):
        file = Path(environment["AWS_WEB_IDENTITY_TOKEN_FILE"])
        assert (file.read_text(), file.stat().st_mode & 0o077) == ("signed", 0)

    assert not file.exists()


def test_without_a_role_no_tool_gets_the_token() -> None:
    environment = {"PIC_ID_TOKEN": "signed", "AWS_ROLE_ARN": ""}

    with set_job_variables(environment):
        assert environment == {}
