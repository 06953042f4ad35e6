"""Tests which answers of the API server are worth another request."""

import time

import pytest

from pic.cluster import listing
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
from tests.support.api import SHORT_TIMEOUTS, Answer, serving

PATH = "/api/v1/services"
LATE = Answer({"message": "Timeout: Too large resource version"}, 504, {"Retry-After": "0"})
THROTTLED = Answer({"message": "too many requests"}, 429, {"Retry-After": "0"})


@pytest.fixture
def api():
    with serving() as api:
        yield api


def connect(api, folder, timeouts=SHORT_TIMEOUTS):
    return listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(folder / "config")}, timeouts)


def test_a_timeout_is_tried_again_but_not_that_of_a_lagging_watch_cache(tmp_path):
    with serving() as api:
        transport = listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})

        api.set_answers(PATH, LATE, Answer({"kind": "ServiceList"}))
        assert transport.get(f"{PATH}?limit=500") == {"kind": "ServiceList"}

        api.set_answers(PATH, LATE, Answer({"kind": "ServiceList"}))
        with pytest.raises(listing.StatusError) as raised:
            transport.get(f"{PATH}?resourceVersion=42&resourceVersionMatch=NotOlderThan")

    assert raised.value.status == 504


@pytest.mark.parametrize("method", ["POST", "PATCH", "APPLY"])
def test_a_throttled_write_is_repeated_with_its_body(api, tmp_path, method):
    api.set_answers(PATH, THROTTLED, Answer({}, 429), Answer({"kind": "Service"}))

    assert connect(api, tmp_path).request(method, PATH, {"a": 1}) == {"kind": "Service"}
    assert [request.body for request in api.requests] == [b'{"a": 1}'] * 3


def test_a_throttled_write_keeps_to_the_timeouts(api, tmp_path, monkeypatch):
    api.set_answers(PATH, Answer(THROTTLED.body, 429, {"Retry-After": "3600"}))
    transport = connect(api, tmp_path, listing.Timeouts(retry_after=7, retries=2))
    pauses = []
    monkeypatch.setattr(time, "sleep", pauses.append)

    with pytest.raises(listing.StatusError, match="too many requests"):
        transport.request("POST", PATH, {})

    assert (len(api.requests), pauses) == (3, [7, 7])


@pytest.mark.parametrize("status", [409, 413, 500, 502, 503, 504])
def test_no_other_status_repeats_a_write(api, tmp_path, status):
    api.set_answers(PATH, THROTTLED, Answer({}, status, {"Retry-After": "0"}), Answer({}))

    with pytest.raises(listing.StatusError) as raised:
        connect(api, tmp_path).request("POST", PATH, {})

    assert (raised.value.status, len(api.requests)) == (status, 2)


def test_a_write_whose_answer_is_lost_is_not_repeated(api, tmp_path):
    api.set_answers(PATH, THROTTLED, Answer({"kind": "Service"}, cut=True), Answer({}))

    with pytest.raises(ClusterError):
        connect(api, tmp_path).request("POST", PATH, {})

    assert len(api.requests) == 2
