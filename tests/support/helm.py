"""Runs the real helm on the chart, or skips the test."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from dev.setup import programs
from dev.toolchain.context import Context
from tests.support.installed import required

DEPLOY = Path(__file__).parents[2] / "deploy"
CHART = DEPLOY / "chart"
_PROGRAM = programs.helm.find(Context())

Object = dict[str, Any]

needs_helm = pytest.mark.skipif(
    _PROGRAM is None and not os.environ.get("PIC_NEEDS_PROGRAMS"),
    reason=f"needs {programs.helm.package}: run `make servers` with micromamba",
)


class HelmError(Exception):
    """Holds the output of a helm that has failed."""


def helm(
    *words: str | Path, values: Object | None = None, program: programs.Program = programs.helm
) -> str:
    command = [required(program), *words, *(["--values=-"] if values else [])]
    result = subprocess.run(
        command, input=json.dumps(values), capture_output=True, text=True, check=False, timeout=120
    )
    if result.returncode:
        raise HelmError(result.stdout + result.stderr)
    return result.stdout


def by_name(text: str) -> dict[str, Object]:
    """Return the objects of a manifest by KIND/NAMESPACE/NAME."""
    objects = [it for it in yaml.safe_load_all(text) if it]
    named = {
        f"{it['kind']}/{it['metadata'].get('namespace', '')}/{it['metadata']['name']}": it
        for it in objects
    }
    assert len(named) == len(objects), "no object appears twice"
    return named


def render(
    values: Object, chart: Path = CHART, program: programs.Program = programs.helm
) -> dict[str, Object]:
    """Return the objects of the release pic in the namespace pic."""
    return by_name(
        helm("template", "pic", chart, "--namespace=pic", values=values, program=program)
    )


def try_install(values: Object, chart: Path = CHART) -> tuple[str, str]:
    """Return the manifest and the notes of the release pic in the namespace pic."""
    words = ("install", "pic", chart, "--namespace=pic", "--dry-run=client", "--output=json")
    release = json.loads(helm(*words, values=values))
    return release["manifest"], release["info"]["notes"]


def pod_of(workload: Object) -> Object:
    """Return the pod spec of a Deployment, a Job or a CronJob."""
    spec = workload["spec"]
    pod: Object = spec.get("jobTemplate", {}).get("spec", spec)["template"]["spec"]
    return pod
