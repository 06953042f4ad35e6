"""Records what a release offers to programs, scripts and users of its chart."""

import json
import subprocess
from pathlib import Path

import yaml

from tests.support.helm import render
from tests.support.offered import fixed_parts, pipeline_inputs, schema_keys

# Runs in the source of the release, and so imports its package.
_INTERFACE = """
import inspect, json, pic
from pic.cli import main, verbs
from pic.model.notices import Reason
from pic.planning.sources.annotations import NAMES
from pic.settings.fields import FIELDS

build = getattr(main, "build_parser", None) or main.parser  # the name up to 0.5.0
flags = {it: build([it]).verb._option_string_actions for it in sorted(verbs.SUMMARIES)}
interface = {
    "verbs": {verb: " ".join(sorted(known)) for verb, known in flags.items()},
    "settings": {field.key: " ".join(field.environment) for field in FIELDS},
    "annotations": " ".join(sorted(NAMES)),
    "reasons": " ".join(sorted(Reason)),
    "component": " ".join(inspect.signature(pic.Exposure.__init__).parameters),
}
print(json.dumps(interface))
"""
# The values with which the chart's pod creates its own stack.
INSTALL = {
    "pangolin": {
        "url": "https://pangolin.example.com",
        "apiUrl": "https://api.example.com",
        "org": "home",
    },
    "settings": {"tenants": "one"},
}


def interface(python: Path, source: Path) -> dict[str, object]:
    """Return the names that the command, the component and the pipelines accept."""
    offered = json.loads(subprocess.check_output([python, "-c", _INTERFACE], cwd=source))
    return {**offered, "pipelines": " ".join(pipeline_inputs(source))}


def chart(source: Path) -> dict[str, object]:
    """Return the values of the chart, and what it renders for each example."""
    folder = source / "deploy/chart"
    files = sorted(folder.glob("examples/*.yaml"))
    examples = {it.stem: yaml.safe_load(it.read_text()) for it in files} | {"install": INSTALL}
    return {
        "keys": " ".join(schema_keys(folder)),
        "defaults": yaml.safe_load((folder / "values.yaml").read_text()),
        "examples": {
            name: {"values": values, "objects": fixed_parts(render(values, folder))}
            for name, values in examples.items()
        },
    }
