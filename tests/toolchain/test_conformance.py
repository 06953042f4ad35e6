"""Asks pic's plans the requests of the conformance tests of the Gateway API."""

import pytest

from dev.gateway_api import reference
from dev.gateway_api.conformance import Verdict, judge, rows
from dev.gateway_api.expectations import Expectation
from dev.gateway_api.objects import HOST, gateway, route, rule
from dev.toolchain import gateway_api
from tests.support.wording import says


@pytest.mark.cluster  # Go downloads the requests, together with the CRDs of the control plane
def test_no_request_gets_a_wrong_answer() -> None:
    # To accept a changed result, run this test with --snapshot-update.
    table = [("test", *reference.TARGETS), *rows(gateway_api.conformance())]
    lines = [" | ".join(row) for row in table]

    assert [line for line in lines if Verdict.WRONG in line] == []
    assert says(lines)


def test_the_judge_finds_each_kind_of_wrong_answer() -> None:
    plan = reference.plan([gateway(), route(rule("/a"))], "pangolin", "*/*")
    right = Expectation("public", HOST, "/a", backend="web")
    wrong = [
        right._replace(backend="other"),
        right._replace(path="/b"),
        right._replace(status=404),
        right._replace(rewritten="/"),
        right._replace(host="silent.example.com"),
    ]

    assert [judge(plan, it)[0] for it in (right, *wrong)] == [Verdict.RIGHT, *[Verdict.WRONG] * 5]
