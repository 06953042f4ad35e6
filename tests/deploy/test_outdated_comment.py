"""Tests the step of the review that replaces the earlier comment if pic is not installed."""

import os
import subprocess

import pytest
import yaml

from dev.harness.workspace import ROOT
from pic.forge import offer, reviews
from tests.support.forge import BOT, READING, WRITER, WRITING, serving
from tests.support.wording import says

EARLIER = offer.format_comment("prod", "b" * 40, f"{offer.format_marker('prod')}No changes.")


@pytest.fixture
def forge(request, tmp_path):
    with serving(getattr(request, "param", "github"), tmp_path) as forge:
        forge.target = "c" * 40
        yield forge


def post(forge, text):
    forge.write("POST", "/repos/acme/apps/issues/7/comments", text)


def run_step(forge, token=WRITING):
    template = (ROOT / "deploy/ci/review/github.yml").read_text().replace("__NAME__", "prod")
    script = yaml.safe_load(template)["jobs"]["review"]["steps"][-1]["run"]
    variables = {**forge.environment(token), "PATH": os.environ["PATH"]}
    done = subprocess.run(
        ["bash", "-ec", script], env=variables, capture_output=True, text=True, check=False
    )
    assert token not in done.stdout + done.stderr
    return done.returncode


def bodies(forge):
    return [it["body"] for it in forge.comments]


@pytest.mark.parametrize("forge", ["github", "gitea"], indirect=True)
def test_only_the_job_s_comment_for_this_stack_is_replaced_until_the_next_review(forge):
    forge.say("", "of a deleted account")
    for _ in range(100):
        forge.say(WRITER, EARLIER)
    post(forge, offer.format_failure_comment("lab", "b" * 40, "https://forge.example.com"))
    others = bodies(forge)
    post(forge, EARLIER)

    assert run_step(forge) == 0

    *unchanged, outdated = bodies(forge)
    assert (unchanged, offer.is_about_commit(outdated, "prod", forge.commit)) == (others, True)
    assert says(outdated, "outdated", forge.commit)
    report = f"{offer.format_marker('prod')}A report".encode()
    assert "edited" in reviews.post_own_report(
        reviews.detect_forge(forge.environment()), "prod", report
    )


@pytest.mark.parametrize("forge", ["github", "gitea"], indirect=True)
def test_without_an_earlier_comment_none_is_posted(forge):
    # Gitea gives the whole list for each page.
    for _ in range(100):
        forge.say(WRITER, "Looks good")

    assert (run_step(forge), set(bodies(forge))) == (0, {"Looks good"})


def test_the_job_of_an_earlier_commit_leaves_the_comment(forge):
    forge.say(BOT, EARLIER)
    forge.planned = "d" * 40

    assert (run_step(forge), bodies(forge)) == (0, [EARLIER])


def test_a_token_that_may_not_write_fails_the_step(forge):
    forge.say(BOT, EARLIER)

    assert (run_step(forge, READING), bodies(forge)) == (1, [EARLIER])
