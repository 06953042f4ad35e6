"""Tests how a review gets its snapshot, and what it says without one."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from pic.forge import inert, reviews
from pic.model.register import format_time
from tests.support.forge import HUB, LAB, FakeForge, serving
from tests.support.wording import says


@pytest.fixture
def lab(tmp_path: Path) -> Iterator[FakeForge]:
    with serving("gitlab", tmp_path) as forge:
        yield forge


@pytest.fixture
def hub(tmp_path: Path) -> Iterator[FakeForge]:
    with serving("github", tmp_path) as forge:
        forge.files["snapshot.json"] = b"{}"
        yield forge


def schedule(forge: FakeForge, days: int = 0, **variables: str) -> str:
    now = format_time(datetime.now(UTC) - timedelta(days))
    forge.files["snapshot.json"] = content = f'{{"now": "{now}"}}'.encode()
    return reviews.detect_forge(forge.environment("") | variables).share_snapshot("prod", content)


def review(forge: FakeForge, **variables: str) -> bytes | str:
    client = reviews.detect_forge(forge.environment("token-that-reads") | variables)
    found = client.fetch_snapshot("prod")
    assert "".join(inert.split_and_escape(client.absence)) == client.absence
    return found or client.absence


@pytest.mark.parametrize("paid", [False, True])
@pytest.mark.parametrize("searches", [False, True])
def test_each_tier_and_version_gives_the_newest_snapshot(
    lab: FakeForge, *, paid: bool, searches: bool
) -> None:
    lab.paid, lab.searches = paid, searches
    schedule(lab, days=1)

    assert says(schedule(lab), "pic-snapshot-prod")
    assert [review(lab)] == [lab.files["snapshot.json"]] == list(lab.packages.values())


def test_the_artifact_wins_over_a_package_that_a_developer_wrote(lab: FakeForge) -> None:
    lab.paid = True
    schedule(lab)
    lab.packages[9] = b"{}"

    assert review(lab) == lab.files["snapshot.json"]


def test_another_target_branch_does_not_get_the_package(lab: FakeForge) -> None:
    schedule(lab)

    assert says(review(lab, CI_MERGE_REQUEST_TARGET_BRANCH_NAME="staging"))


@pytest.mark.parametrize("visibility", ["public", "internal"])
def test_outsiders_get_the_snapshot_only_by_consent(lab: FakeForge, visibility: str) -> None:
    lab.visibility, lab.paid = visibility, True

    assert says(schedule(lab), "PIC_SHARE_SNAPSHOT")
    lab.member = False
    assert says(review(lab))

    lab.member = True
    schedule(lab, PIC_SHARE_SNAPSHOT="true")
    lab.member = False
    assert review(lab) == lab.files["snapshot.json"]


@pytest.mark.parametrize("paid", [False, True])
def test_an_old_snapshot_is_not_used(lab: FakeForge, *, paid: bool) -> None:
    lab.paid = paid
    schedule(lab, days=4)

    assert says(review(lab), varying={r"\d{4}-\d\d-\d\d": "<day>"})


def test_a_registry_that_refuses_is_said_and_fails_nothing(lab: FakeForge) -> None:
    lab.maintainer = False
    schedule(lab, days=1)
    assert says(schedule(lab))
    assert review(lab) == lab.files["snapshot.json"]

    lab.overrides[f"{LAB}/packages/generic/pic-snapshot-prod/latest/snapshot.json"] = 400
    assert says(schedule(lab))


def test_an_expired_artifact_of_github_is_no_error(hub: FakeForge) -> None:
    assert review(hub) == b"{}"

    hub.overrides[f"{HUB}/actions/artifacts/1/zip"] = 410
    assert says(review(hub))

    hub.overrides, hub.expired = {}, True
    assert says(review(hub))


def test_a_stack_may_have_a_snapshot_workflow_of_its_own(hub: FakeForge) -> None:
    hub.overrides = {
        f"{HUB}/actions/workflows/pic-snapshot.yml/runs": {"workflow_runs": [{"id": 99}]},
        f"{HUB}/actions/workflows/pic-snapshot-prod.yml/runs": {"workflow_runs": [{"id": 1}]},
    }

    assert review(hub) == b"{}"
