"""Asks pic's plans the requests of the conformance tests of the Gateway API."""

import pytest

from dev import docs
from dev.gateway_api import reference
from dev.gateway_api.conformance import Verdict, judge
from dev.gateway_api.expectations import Expectation
from dev.gateway_api.objects import HOST, gateway, route, rule


@pytest.mark.cluster  # Go downloads the requests, together with the CRDs of the control plane
def test_no_request_gets_a_wrong_answer() -> None:
    page = docs.conformance_page()

    assert Verdict.WRONG not in page
    assert page == (docs.DOCS / "httproute-conformance.md").read_text(), "run make docs"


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
