"""Tests which answers of the API server are worth another request."""

import pytest

from pic.cluster import listing
from pic.settings.parse import Settings
from tests.support.api import Answer, serving

PATH = "/api/v1/services"
LATE = Answer({"message": "Timeout: Too large resource version"}, 504, {"Retry-After": "0"})


def test_a_timeout_is_tried_again_but_not_that_of_a_lagging_watch_cache(tmp_path):
    with serving() as api:
        transport = listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})

        api.set_answers(PATH, LATE, Answer({"kind": "ServiceList"}))
        assert transport.get(f"{PATH}?limit=500") == {"kind": "ServiceList"}

        api.set_answers(PATH, LATE, Answer({"kind": "ServiceList"}))
        with pytest.raises(listing.StatusError) as raised:
            transport.get(f"{PATH}?resourceVersion=42&resourceVersionMatch=NotOlderThan")

    assert raised.value.status == 504
