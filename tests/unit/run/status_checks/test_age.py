"""A row is plainly ready only if pic has read the host just now."""

import json
from dataclasses import replace
from datetime import timedelta

import pytest

from pic.cli.views.status_view import Shown
from pic.cluster import status
from pic.model.register import format_time, parse_time
from pic.run import published_status
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing
from tests.support.wording import says


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path) as publisher:
        publisher.api.time = 1_800_000_000
        publisher.ingresses(ingress("web", HOST, sso="true"))
        publisher.deploy()
        yield publisher


def report_after(context, seconds):
    now = format_time(parse_time(context.snapshot.now) + timedelta(seconds=seconds))
    return published_status.build_report(
        replace(context, snapshot=replace(context.snapshot, now=now))
    )


@pytest.mark.parametrize(("seconds", "age"), [(30, 0), (2400, 2400)])
def test_an_earlier_reading_shows_its_age(publisher, seconds, age):
    context = publisher.read_context(everything=True)

    report = report_after(context, seconds)

    [row] = json.loads(status.as_json(report))["resources"]
    assert (row["state"], row["ageSeconds"]) == ("ready", age)
    assert row["knowledge"]["access"] == {
        "basis": "read",
        "at": context.snapshot.now,
        "why": None,
    }
    assert says(status.format_report(report))
    assert Shown(report=report).with_added_age(100).report.rows[0].age == (age and age + 100)


def test_a_host_that_is_only_remembered_says_so_and_does_not_fail(publisher):
    report = report_after(publisher.read_context(), 7200)

    assert report.is_ready
    assert report.rows[0].knowledge["paths"].basis == "remembered"
    assert says(status.format_report(report), "2 hours")
