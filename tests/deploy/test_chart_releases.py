"""Renders today's chart with the values of each release that has recorded them."""

import json
import shutil

import pytest

from dev.harness.workspace import ROOT
from dev.setup import programs
from tests.support.helm import CHART, needs_helm, render, try_install
from tests.support.offered import fixed_parts, schema_keys

FILES = sorted(ROOT.glob("tests/releases/*/chart.json"))


@pytest.fixture(params=FILES, ids=lambda path: path.parent.name)
def old(request):
    return json.loads(request.param.read_text())


def test_no_value_is_gone(old):
    assert set(old["keys"].split()) <= set(schema_keys(CHART))


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize("program", [programs.helm, programs.helm3], ids=lambda it: it.name)
def test_an_upgrade_that_reuses_all_values_keeps_every_object(old, program, tmp_path):
    # With --reuse-values, helm takes the defaults of the old chart in place of the new ones.
    chart = shutil.copytree(CHART, tmp_path / "chart")
    (chart / "values.yaml").write_text(json.dumps(old["defaults"]))

    for name, example in old["examples"].items():
        new = fixed_parts(render(example["values"], chart, program))

        assert example["objects"].items() <= new.items(), name


@needs_helm
def test_old_defaults_get_no_warning_but_that_of_the_old_newt(old):
    _, unused = try_install({**old["defaults"], "mode": "pipeline"})
    _, running = try_install({**old["defaults"], **old["examples"]["install"]["values"]})

    assert "WARNING" not in unused
    is_faulty = old["defaults"]["newt"]["image"]["tag"] in ("1.15.0", "1.16.0")
    assert ("WARNING: newt" in running) == is_faulty
