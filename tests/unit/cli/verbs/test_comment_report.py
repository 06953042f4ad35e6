"""Tests how the job of a pull request posts its own report."""

import pytest

from pic.cli.main import main
from pic.forge import offer
from tests.support.forge import READING, WRITING, Refusal, serving
from tests.support.wording import says

REPORT = f"{offer.format_marker('prod')}### No changes\n"


@pytest.fixture
def forge(request, tmp_path):
    with serving(getattr(request, "param", "github"), tmp_path) as forge:
        forge.target = "c" * 40
        yield forge


def post(forge, report, token=WRITING, **variables):
    file = forge.event.with_name("comment.md")
    file.unlink(missing_ok=True)
    if report is not None:
        file.write_text(report)
    words = ["comment", "--stack=prod", f"--report={file}"]
    return main(words, forge.environment(token) | variables)


@pytest.mark.parametrize("forge", ["github", "gitea"], indirect=True)
@pytest.mark.parametrize(("report", "code"), [(None, 0), ("", 0), (offer.format_marker("lab"), 2)])
def test_a_failed_review_replaces_the_earlier_comment(forge, report, code):
    assert post(forge, REPORT) == 0
    assert "No changes" in forge.comments[0]["body"]

    assert post(forge, report) == code

    (comment,) = forge.comments
    assert "No changes" not in comment["body"]
    assert "https://forge.example.com/actions" in comment["body"]


def test_a_token_that_only_reads_is_no_failure(forge, capsys):
    assert (post(forge, REPORT, READING), forge.comments) == (0, [])
    assert says(capsys.readouterr().out, "No changes", "summary")


def test_a_rate_limit_is_not_taken_for_a_token_that_only_reads(forge):
    forge.refusal = Refusal(403, message="rate limit")

    assert post(forge, REPORT) != 0


def test_a_slow_job_does_not_post_over_the_review_of_a_newer_commit(forge):
    forge.planned = "b" * 40

    assert (post(forge, REPORT), forge.comments) == (0, [])


@pytest.mark.parametrize("forge", ["github", "gitlab"], indirect=True)
def test_a_job_that_would_give_its_token_to_a_stranger_is_refused(forge, capsys):
    assert post(forge, REPORT, GITHUB_EVENT_NAME="pull_request_target") == 2
    assert says(capsys.readouterr().err)


def test_a_report_that_cannot_be_read_is_an_error(forge, capsys):
    assert main(["comment", "--stack=prod", "--report=."], forge.environment()) == 2
    assert says(capsys.readouterr().err)
