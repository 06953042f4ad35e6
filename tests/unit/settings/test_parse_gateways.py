"""Tests the entries of pic:gateways, and where pic reads because of them."""

import pytest

from pic.cluster.listing import listings
from pic.core.errors import SettingsError
from pic.settings.parse import parse


@pytest.mark.parametrize(
    "entry",
    [
        "public",
        {},
        {"gateway": "a/b", "tunel": "x"},
        {"gateway": "a/b", "target": "x"},
        {"gateway": "a/b", "service": "x:80"},
    ],
)
def test_a_wrong_entry_is_refused_with_what_is_allowed(entry: object) -> None:
    with pytest.raises(SettingsError, match="allowed: a list of namespace/name patterns"):
        parse({"gateways": [entry]}, {})


def test_pic_reads_only_where_the_settings_point() -> None:
    values = {"sources": "httproute", "gateways": "edge/*", "namespaces": "apps"}

    settings, _ = parse({**values, "targets": "pangolin-api"}, {})

    assert list(map(str, listings(settings))) == [
        "services in namespace apps",
        "httproutes in namespace apps",
        "gateways in namespace edge",
        "listenersets in namespace apps",
        "listenersets in namespace edge",
        "referencegrants in namespace apps",
    ]
