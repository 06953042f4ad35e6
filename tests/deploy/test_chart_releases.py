"""Renders today's chart with the values of each release that has recorded them."""

import json
import shutil

import pytest

from dev.workspace import ROOT
from tests.support.helm import CHART, needs_helm, render
from tests.support.offered import fixed_parts, schema_keys

FILES = sorted(ROOT.glob("tests/releases/*/chart.json"))


@pytest.fixture(params=FILES, ids=lambda path: path.parent.name)
def old(request):
    return json.loads(request.param.read_text())


def test_no_value_is_gone(old):
    assert set(old["keys"].split()) <= set(schema_keys(CHART))


@needs_helm
def test_an_upgrade_that_reuses_all_values_keeps_every_object(old, tmp_path):
    # With --reuse-values, helm takes the defaults of the old chart in place of the new ones.
    chart = shutil.copytree(CHART, tmp_path / "chart")
    (chart / "values.yaml").write_text(json.dumps(old["defaults"]))

    for name, example in old["examples"].items():
        new = fixed_parts(render(example["values"], chart))

        assert example["objects"].items() <= new.items(), name
