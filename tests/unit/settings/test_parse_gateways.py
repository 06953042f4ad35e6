"""Tests the entries of pic:gateways, and where pic reads because of them."""

import pytest

from pic.cluster.listing import build_listings
from pic.core.errors import SettingsError
from pic.settings.parse import parse
from tests.support.wording import says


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
    with pytest.raises(SettingsError) as raised:
        parse({"gateways": [entry]}, {})
    assert says(raised.value, "pic:gateways")


def test_pic_reads_only_where_the_settings_point() -> None:
    values = {"sources": "httproute", "gateways": "edge/*", "namespaces": "apps"}

    settings, _ = parse({**values, "targets": "pangolin-api"}, {})

    assert [(it.kind.plural, it.namespace) for it in build_listings(settings)] == [
        ("services", "apps"),
        ("httproutes", "apps"),
        ("gateways", "edge"),
        ("listenersets", "apps"),
        ("listenersets", "edge"),
        ("referencegrants", "apps"),
    ]
