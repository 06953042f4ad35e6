"""Tests the warning of a plain `pulumi up` in a project that a schedule deploys."""

from pathlib import Path

import pytest

from pic.backend import processes
from tests.support.api import fill_cluster, ingress
from tests.support.wording import says

OWN_STATE = "--state-namespace=pic"


@pytest.fixture
def list_warnings(api, run, tmp_path, monkeypatch):
    def list_warnings(flags, argv, *, preview=False):
        fill_cluster(api, [ingress("web", "app.example.com")])
        monkeypatch.chdir(tmp_path)
        monkeypatch.setattr(processes, "read_cli_arguments", lambda: argv)
        Path("pic-schedule-prod.gitlab-ci.yml").write_text(f"- python -m pic.cli.schedule {flags}")
        result = run(preview=preview)
        assert "app.example.com" in result.names
        return [text for level, text in result.log if level == "WARNING" and "job's state" in text]

    return list_warnings


@pytest.mark.parametrize("preview", [True, False])
@pytest.mark.parametrize("argv", [("up",), None], ids=["up", "unknown"])
def test_an_update_warns_of_the_state_of_the_job(list_warnings, argv, preview):
    (warning,) = list_warnings(OWN_STATE, argv, preview=preview)

    assert says(warning, "run-as-a-team")


@pytest.mark.parametrize(
    ("flags", "verb"), [("", "up"), (OWN_STATE, "preview"), (OWN_STATE, "refresh")]
)
def test_a_run_that_shares_the_state_or_deploys_nothing_does_not_warn(list_warnings, flags, verb):
    assert list_warnings(flags, (verb,), preview=True) == []
