"""Settings from the chart's values. tests/deploy compares them with what the real helm derives."""

import json

import pytest

from pic.core.errors import SettingsError
from pic.settings.chart_values import KEYS, derive_settings
from tests.support.facts import mentions
from tests.support.helm import CHART

STACK = "config:\n  pic:defaultLogin: true\n"


def test_every_value_of_the_schema_is_known():
    schema = json.loads((CHART / "values.schema.json").read_text())["properties"]
    parts = {it: dict.fromkeys(schema[it]["properties"]) for it in ("pangolin", "site", "pihole")}
    assert schema.keys() == KEYS
    assert derive_settings({**parts, "stackFile": STACK}) == {"defaultLogin": True}


def test_the_sites_are_named_after_the_release():
    values = {"pangolin": {"url": "https://p.example.com"}, "site": {"count": 2}}
    assert derive_settings({**values, "pihole": {"enabled": True}}, "edge") == {
        "targets": ["pangolin-api", "pihole"],
        "pangolinUrl": "https://p.example.com/api/v1/integration",
        "defaultTunnel": "edge,edge-2",
        "ingressStatus": "p.example.com",
    }


@pytest.mark.parametrize(
    "flags", [["--config=defaultLogin=false"], ["--full", "--config", "pic:defaultLogin=false"]]
)
def test_a_flag_of_the_pod_overrides_a_setting(flags):
    assert derive_settings({"stackFile": STACK, "pod": {"extraArgs": flags}}) == {
        "defaultLogin": "false"
    }


@pytest.mark.parametrize(
    ("values", "fact"),
    [
        ({"mode": "watch"}, "Secret"),
        ({"setings": {}}, "setings"),
        ({"pangolin": {"settings": {}}}, "pangolin.settings"),
        ({"pangolin": {"url": "https://["}}, "pangolin.url"),
        ({"settings": ["defaultLogin"]}, "list"),
        ({"settings": {"adopt": True}, "stackFile": STACK}, "stackFile"),
        ({"stackFile": "stacks/Pulumi.prod.yaml"}, "config"),
        ({"pangolin": {"apiURL": "x"}}, "apiUrl"),
    ],
)
def test_values_without_usable_settings_are_refused(values, fact):
    with pytest.raises(SettingsError) as raised:
        derive_settings(values)
    assert mentions(str(raised.value), fact)
