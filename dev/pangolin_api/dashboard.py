"""Answers at the dashboard's address, where only Pangolin 1.29 and later serve the API."""

from collections.abc import Callable
from dataclasses import replace

from dev.pangolin_api.messages import MOUNT, Answer, Refusal, Request, no_route
from dev.pangolin_api.profiles import V1_29, Version

_PREFIX = "/api/v1"


def answer_dashboard(
    request: Request, version: Version, answer_api: Callable[[Request], Answer]
) -> Answer:
    """Answer a request without a session.

    Raises:
        Refusal: The path is none that the dashboard's server answers for everyone.
    """
    if not request.path.startswith(_PREFIX):
        return no_route(request)  # stands for the page "not found" of the web pages
    if request.path.rstrip("/") == _PREFIX:
        return Answer(200, {"message": "Healthy"})
    if version >= V1_29 and f"{request.path}/".startswith(f"{MOUNT}/"):
        answer = answer_api(replace(request, target=request.target.replace(MOUNT, "/v1", 1)))
        # A route that the API lacks falls through to the dashboard, which asks for a session.
        if not isinstance(answer.body, str):
            return answer
    if request.method != "GET":
        return Answer(403, {"error": "CSRF token missing or invalid"})
    raise Refusal(401, "Unauthorized")
