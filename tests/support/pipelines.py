"""Reads the action, the component and the copied pipelines as their forges do."""

import re
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from dev.harness.workspace import ROOT

ACTION, COMPONENT = ROOT / "action.yml", ROOT / "templates/pic.yml"
WORKFLOWS = {path.stem: path for path in sorted(ROOT.glob("deploy/ci/github/*.yml"))}
PIPELINE = ROOT / "deploy/ci/gitlab/pic.gitlab-ci.yml"
Json = dict[str, Any]


@cache
def load(path: Path) -> Any:
    return next(yaml.safe_load_all(path.read_text()))


def jobs() -> dict[str, Json]:
    return {
        f"{name}/{job}": body
        for name, path in WORKFLOWS.items()
        for job, body in load(path)["jobs"].items()
    }


def with_defaults(declared: Json, given: Json) -> Json:
    assert given.keys() <= declared.keys()
    return {name: given[name] if name in given else it["default"] for name, it in declared.items()}


def component(path: Path = COMPONENT, /, **inputs: str) -> Json:
    """Return the component as the copied pipeline includes it."""
    given = {**load(PIPELINE)["include"][0]["inputs"], **inputs}
    values = with_defaults(load(path)["spec"]["inputs"], given)

    def filled(value: Any) -> Any:
        if isinstance(value, str):
            return re.sub(r"\$\[\[ inputs\.([\w-]+) \]\]", lambda it: values[it[1]], value)
        if isinstance(value, dict):
            return {filled(key): filled(item) for key, item in value.items()}
        return list(map(filled, value)) if isinstance(value, list) else value

    return dict(filled(list(yaml.safe_load_all(path.read_text()))[1]))


def gitlab_jobs(path: Path = COMPONENT, /, **inputs: str) -> dict[str, Json]:
    """Return the jobs, merged with the jobs that they extend."""
    pipeline = component(path, **inputs)

    def merged(job: Json) -> Json:
        parent = merged(pipeline[job["extends"]]) if "extends" in job else {}
        variables = parent.get("variables", {}) | job.get("variables", {})
        return {**parent, **job, "variables": variables}

    return {name: merged(job) for name, job in pipeline.items() if name.startswith("pic-")}
