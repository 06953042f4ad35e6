"""Each answer of Pangolin becomes data, or an error with a class and a remedy."""

import pytest

from pic.core.errors import FailureClass, PangolinError
from pic.targets.pangolin_api.client.connection import ApiResponse
from pic.targets.pangolin_api.client.errors import ConflictError, GoneError, NoRouteError
from pic.targets.pangolin_api.client.responses import needs_root, refuses_route, require_data
from tests.support.pangolin_client import fails

INVALID, AUTH = FailureClass.INVALID, FailureClass.AUTH


@pytest.mark.parametrize(
    ("status", "message", "kind", "facts"),
    [
        (400, "Validation error", INVALID, ["GET /x", 400, "Validation error"]),
        (401, "Invalid API key", AUTH, ["PANGOLIN_API_KEY"]),
        (402, "too many", INVALID, [402, "too many"]),
        (
            403,
            "Key does not have permission perform this action",
            AUTH,
            ["listOrgDomains", "List Organization Domains"],
        ),
        (403, "Key does not have access to this organization", AUTH, ["pic:pangolinOrg"]),
        (403, "Key does not have root access", AUTH, ["pic:pangolinOrg"]),
        (403, "not supported on your current plan", INVALID, ["listOrgDomains", "not supported"]),
        (404, "not found", INVALID, [404, "not found"]),
        (409, "exists", INVALID, [409, "exists"]),
        (429, "", FailureClass.RATE_LIMITED, [429]),
        (500, "An  error\noccurred", FailureClass.TEMPORARY, [500, "An error occurred"]),
    ],
    ids=["400", "401", "402", "action", "org", "root", "licence", "404", "409", "429", "500"],
)
def test_an_error_has_a_class_and_a_remedy(
    status: int, message: str, kind: FailureClass, facts: list[object]
) -> None:
    with fails(kind, *facts):
        require_data(ApiResponse(status, {"message": message}), "GET /x", "listOrgDomains")


@pytest.mark.parametrize(
    ("answer", "error"),
    [
        (ApiResponse(404, {}), GoneError),
        (ApiResponse(404, None, "<html>"), NoRouteError),
        (ApiResponse(409, {}), ConflictError),
    ],
)
def test_gone_taken_and_no_such_route_are_told_apart(
    answer: ApiResponse, error: type[PangolinError]
) -> None:
    with pytest.raises(error):
        require_data(answer, "GET /x", "")


@pytest.mark.parametrize("text", ["", "<p>You don't have permission or root access</p>"])
def test_a_ban_is_not_blamed_on_pangolin_or_the_key(text: str) -> None:
    answer = ApiResponse(403, None, text, server="https://api.example.com")

    with fails(INVALID, "GET /x", 403, "proxy", "CrowdSec", answer.server):
        require_data(answer, "GET /x", "listResources")
    assert not refuses_route(answer)
    assert not needs_root(answer)


def test_an_answer_of_the_dashboard_is_no_data() -> None:
    with fails(INVALID, "<html>"):
        require_data(ApiResponse(200, None, "<html>"), "GET /x", "")


def test_data_of_another_form_is_reported() -> None:
    with fails(INVALID, "data"):
        require_data(ApiResponse(200, {"data": []}), "GET /x", "")


def test_a_pause_is_passed_on() -> None:
    with pytest.raises(PangolinError) as caught:
        require_data(ApiResponse(429, {}, retry_after=7), "GET /x", "")
    assert caught.value.retry_after == 7


def test_data_is_returned() -> None:
    assert require_data(ApiResponse(200, {"data": {"a": 1}}), "GET /x", "") == {"a": 1}
    assert require_data(ApiResponse(200, {"data": None}), "GET /x", "") == {}
