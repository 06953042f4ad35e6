import pytest

from pic.core.errors import FailureClass
from pic.targets.pihole.client.http import PiholeResponse
from pic.targets.pihole.client.responses import (
    ENVIRONMENT,
    RATE,
    READ_ONLY,
    SEATS,
    describe_read_only_app_password,
    describe_read_only_cli_password,
    describe_rejected_line,
    describe_wrong_password,
    make_refusal_error,
    parse_rejected_line_index,
)
from tests.support.pihole_fakes import Details, details, is_error
from tests.support.wording import says


def error(status: int, key: str, message: str, hint: str | None = None) -> PiholeResponse:
    return PiholeResponse(status, {"error": {"key": key, "message": message, "hint": hint}})


READ = "Unable to change configuration (read-only)"
CLI = "The current CLI session is not allowed to modify Pi-hole config settings"
APP = "The current app session is not allowed to … (webserver.api.app_sudo is false)"


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        (
            error(401, "unauthorized", "Unauthorized"),
            (FailureClass.AUTH, None, describe_wrong_password()),
        ),
        (
            error(403, "forbidden", READ, APP),
            (FailureClass.AUTH, None, describe_read_only_app_password()),
        ),
        (
            error(403, "forbidden", READ, CLI),
            (FailureClass.AUTH, None, describe_read_only_cli_password()),
        ),
        (
            error(403, "forbidden", "The config is currently in read-only mode"),
            (FailureClass.AUTH, None, READ_ONLY),
        ),
        (
            error(
                400, "bad_request", "Config items set via environment variables cannot be changed"
            ),
            (FailureClass.INVALID, None, ENVIRONMENT),
        ),
        (
            error(429, "rate_limiting", "Rate-limiting login attempts"),
            (FailureClass.RATE_LIMITED, 60, RATE),
        ),
        (
            error(429, "api_seats_exceeded", "API seats exceeded"),
            (FailureClass.RATE_LIMITED, 60, SEATS),
        ),
        (PiholeResponse(429, {"error": "odd"}), (FailureClass.RATE_LIMITED, 60, RATE)),
    ],
)
def test_each_unsuccessful_answer_has_an_error_with_its_class(
    answer: PiholeResponse, expected: Details
) -> None:
    assert details(make_refusal_error(answer, "writing")) == expected


@pytest.mark.parametrize(
    ("answer", "kind", "facts"),
    [
        (error(403, "forbidden", "Something else"), FailureClass.AUTH, ["Something else"]),
        (
            PiholeResponse(400, text="Malformed message"),
            FailureClass.INVALID,
            ["Malformed message"],
        ),
        (PiholeResponse(404, {"took": 0.1}), FailureClass.TEMPORARY, []),
        (
            error(500, "internal_error", "Cannot write", "disk full"),
            FailureClass.TEMPORARY,
            ["Cannot write", "disk full"],
        ),
    ],
    ids=["403", "400", "404", "500"],
)
def test_any_other_answer_is_quoted_with_its_status(
    answer: PiholeResponse, kind: FailureClass, facts: list[str]
) -> None:
    assert is_error(
        details(make_refusal_error(answer, "writing")), kind, "writing", answer.status, *facts
    )


@pytest.mark.parametrize(
    ("hint", "at", "problem"),
    [
        ('dns.hosts[6]: invalid hostname ("a..b")', 6, 'invalid hostname ("a..b")'),
        ("dns.hosts", None, "dns.hosts"),
        (None, None, ""),
    ],
)
def test_a_hint_may_name_the_line_that_is_wrong(
    hint: str | None, at: int | None, problem: str
) -> None:
    answer = error(400, "bad_request", "Invalid value", hint)

    assert (parse_rejected_line_index(answer), describe_rejected_line(answer)) == (at, problem)


def test_a_refused_comment_points_to_an_old_version() -> None:
    answer = error(400, "bad_request", "Invalid value", 'dns.hosts[0]: invalid hostname ("#")')

    assert parse_rejected_line_index(answer) == 0
    assert says(describe_rejected_line(answer), 'invalid hostname ("#")', "v6.0.3")
