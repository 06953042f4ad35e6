"""Chooses a stage for pic's jobs. A job in an unknown stage stops every pipeline of a project."""

import json
from pathlib import Path

import yaml

from pic.core import text_files

MAIN = ".gitlab-ci.yml"
# Every project has these, but a pipeline without a job in another stage does not start.
_OUTER = (".pre", ".post")


def choose(root: Path, usual: str) -> str:
    """Return the usual stage if the project has it, and else its last one, as a value in YAML."""
    stages = [stage for stage in _read_stages(root, root / MAIN, set()) if stage not in _OUTER]
    if not stages or usual in stages:
        return usual
    return json.dumps(stages[-1])


def _read_stages(root: Path, file: Path, seen: set[Path]) -> list[object]:
    """Return the stages that a file lists, or else the stages of its included local files."""
    if file in seen:
        return []
    seen.add(file)
    try:
        # This loader takes GitLab's own tags. A header with inputs may come first.
        *_, document = yaml.load_all(text_files.read(file), yaml.BaseLoader)
    except OSError, ValueError, yaml.YAMLError:
        return []
    if not isinstance(document, dict):
        return []
    stages = _flatten_values(document.get("stages", []))
    for entry in reversed(_flatten_values(document.get("include", []))):
        path = entry.get("local") if isinstance(entry, dict) else entry
        if not stages and isinstance(path, str):
            stages = _read_stages(root, root / path.lstrip("/"), seen)
    return stages


def _flatten_values(value: object) -> list[object]:
    """Return one value or a list of them as a flat list. An anchor can put a list into another."""
    if isinstance(value, list):
        return [leaf for item in value for leaf in _flatten_values(item)]
    return [value]
