"""Lists what the chart and the pipelines offer, in the source of any release."""

import json

import yaml

from tests.support.json_keys import keys


def pipeline_inputs(source):
    action = yaml.safe_load((source / "action.yml").read_text())
    component = next(yaml.safe_load_all((source / "templates/pic.yml").read_text()))
    return [
        *(f"github:{it}" for it in action["inputs"]),
        *(f"gitlab:{it}" for it in component["spec"]["inputs"]),
    ]


def schema_keys(chart):
    """Return the path of each value that the schema of a chart names."""
    paths = keys(json.loads((chart / "values.schema.json").read_text()))
    named = (it for it in paths if it.rpartition(".")[0].endswith(".properties"))
    return sorted({it.replace(".properties", "") for it in named})


def fixed_parts(objects):
    """Return the part of each object that an upgrade must not change; None if it has none."""
    return {
        name: body.get("roleRef") or body.get("spec", {}).get("selector")
        for name, body in objects.items()
    }
