"""Tests what differs on Gitea and Forgejo. tests/deploy/test_gitea.py runs the real server."""

from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

import pytest

from pic.core.errors import ForgeError, SettingsError
from pic.forge import gitea, offer, reviews
from tests.support.forge import WRITER, FakeForge, serving
from tests.support.pull_request import markdown
from tests.support.wording import says

ROW = "| `app.example.com` | weakened | `sso` | `public` | why | `0123456789abcdef` |"
REPORT = f"{offer.format_marker('prod')}{ROW}\n"


@pytest.fixture
def forge(tmp_path: Path) -> Iterator[FakeForge]:
    with serving("gitea", tmp_path) as forge:
        yield forge


def post(forge: FakeForge) -> list[str]:
    environment = {**forge.environment(), "PIC_INPUT_OUT": str(forge.event.parent)}
    return list(reviews.post_reports(reviews.detect_forge(environment), "prod"))


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"GITEA_ACTIONS": "true"}, True),
        ({"FORGEJO_ACTIONS": "true"}, True),
        ({"GITHUB_API_URL": "https://git.example.com/api/v1"}, True),
        ({"GITHUB_API_URL": "https://git.example.com/api/v3"}, False),
    ],
)
def test_the_server_is_recognised(variables: dict[str, str], *, expected: bool) -> None:
    assert gitea.is_gitea_job({"GITHUB_ACTIONS": "true", **variables}) is expected


@pytest.mark.parametrize("user", [{"id": -2}, 403, 404])
def test_an_artifact_is_posted_and_then_edited(forge: FakeForge, user: object) -> None:
    forge.overrides["/user"] = user
    forge.say("gitea-actions", f"{offer.format_marker('prod')}by a user who took the name")
    forge.files["comment.md"] = REPORT.encode()
    assert says(post(forge), "#7")

    forge.commit = "b" * 40

    assert says(post(forge), "#7")
    assert len(forge.comments) == 2


def test_the_comment_offers_no_label(forge: FakeForge) -> None:
    forge.files["comment.md"] = markdown().encode()

    post(forge)

    assert gitea.NO_ACKNOWLEDGEMENT in forge.comments[0]["body"]
    assert "pic-acknowledged" not in forge.comments[0]["body"]


def test_no_label_or_comment_acknowledges(forge: FakeForge) -> None:
    forge.label(WRITER)
    forge.merge()

    with pytest.raises(ForgeError) as raised:
        reviews.fetch_acknowledged_digests(
            reviews.detect_forge(forge.environment()), "prod", [], datetime.now(UTC)
        )
    assert says(raised.value)


def test_a_failure_of_another_job_leaves_the_report_that_the_review_posted(
    forge: FakeForge,
) -> None:
    forge.target = "c" * 40
    forge.event.with_name("comment.md").write_text(REPORT)
    assert says(post(forge), "#7")
    posted = forge.comments[0]["body"]

    forge.target, forge.failed = "", True
    post(forge)

    assert [it["body"] for it in forge.comments] == [posted]


@pytest.mark.parametrize("target", ["", "c" * 40], ids=["artifact", "target"])
def test_a_review_without_a_report_has_failed(forge: FakeForge, target: str) -> None:
    forge.target, forge.failed = target, True

    assert says(post(forge), "#7")


@pytest.mark.parametrize("target", ["", "c" * 40], ids=["artifact", "target"])
def test_the_review_of_an_earlier_commit_is_not_posted(forge: FakeForge, target: str) -> None:
    forge.target, forge.planned, forge.failed = target, "b" * 40, True

    assert (post(forge), forge.comments) == ([], [])


@pytest.mark.parametrize("event", ["", "[]", "{}", '{"pull_request": {"head": null}}'])
def test_another_event_is_an_error_with_a_message(forge: FakeForge, event: str) -> None:
    environment = forge.environment()
    forge.event.write_text(event)

    with pytest.raises(SettingsError, match="event"):
        list(reviews.post_reports(reviews.detect_forge(environment), "prod"))
