"""Whether the status of an object agrees with its spec."""

import pytest

from pic.cluster import readiness
from pic.cluster.readiness import ReadyState
from pic.model.backends import Backend
from pic.model.resources import LiveResource
from pic.model.spec import Spec
from pic.snapshot.operator_object import OperatorObject
from tests.support.wording import says

API = Backend("api.prod.svc.cluster.local", 80, "http", "^/api(/|$)", "regex", 110)
WEB = Backend("web.prod.svc.cluster.local", 80, "http")
ADMIN = Backend("web.prod.svc.cluster.local", 80, "http", "/admin", "exact", 115)
READY = (ReadyState.READY, "")


def live(*targets: Backend, host: str = "app.example.com") -> LiveResource:
    spec = Spec(targets=targets)
    return OperatorObject("prod", "app", "u", host=host, spec=spec, generation=3, status="Ready")


def counted(count: int | None) -> dict[str, object]:
    return {"status": "Ready", "observedGeneration": 3, "targetCount": count}


@pytest.mark.parametrize(
    ("targets", "count"),
    [
        ((API, WEB), 2),
        # Without the count, nothing contradicts.
        ((API, WEB), None),
        # Operators that ignore paths make one target of both.
        ((ADMIN, WEB), 1),
        ((ADMIN, WEB), 2),
    ],
)
def test_a_host_is_ready_with_the_targets_of_its_spec(
    targets: tuple[Backend, ...], count: int | None
) -> None:
    assert readiness.judge(live(*targets), counted(count)) == READY


@pytest.mark.parametrize(("targets", "count"), [((API, WEB), 1), ((WEB,), 0), ((WEB,), 2)])
def test_another_number_of_targets_is_an_error(targets: tuple[Backend, ...], count: int) -> None:
    state, message = readiness.judge(live(*targets), counted(count))

    assert state is ReadyState.ERROR
    assert says(message, count, len(targets))


@pytest.mark.parametrize(
    "reported",
    [
        {"url": "https://app.example.com"},
        {"url": "https://APP.example.com/"},
        {"fullDomain": "App.example.com"},
        {},
        {"url": ""},
        # A URL that is none counts as absent.
        {"url": "https://[", "fullDomain": "app.example.com"},
    ],
)
def test_a_host_is_ready_under_its_own_name(reported: dict[str, object]) -> None:
    assert readiness.judge(live(WEB), {"status": "Ready", **reported}) == READY


@pytest.mark.parametrize(
    "reported", [{"url": "https://app.other.example"}, {"fullDomain": "app.other.example"}]
)
def test_another_name_is_an_error(reported: dict[str, object]) -> None:
    state, message = readiness.judge(live(WEB), {"status": "Ready", **reported})

    assert state is ReadyState.ERROR
    assert says(message, "app.other.example", "app.example.com")


def test_an_object_without_a_host_is_not_compared_with_the_reported_one() -> None:
    assert readiness.judge(live(WEB, host=""), {"url": "https://a.example.com"}) == READY


def test_a_count_of_an_earlier_generation_is_not_compared() -> None:
    status = {"status": "Ready", "observedGeneration": 2, "targetCount": 0}

    state, message = readiness.judge(live(WEB), status)

    assert state is ReadyState.PENDING
    assert says(message)
