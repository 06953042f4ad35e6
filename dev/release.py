"""Prepares a checkout for a release: checks the tag, pins the pipelines, and writes the SBOM."""

import json
import os
import re
import tomllib
from collections.abc import Mapping
from pathlib import Path

# No commit has this name, so a pipeline that is not pinned runs no code at all.
NO_COMMIT = "0" * 40
REPOSITORY = "pangolin-ingress-controller/pic"


def prepare(root: Path, environment: Mapping[str, str]) -> None:
    """Make the pipelines that `pic init` copies name the commit of this release."""
    project = tomllib.loads((root / "pyproject.toml").read_text())["project"]
    if environment["GITHUB_REF"] != f"refs/tags/v{project['version']}":
        raise SystemExit(f"run this workflow on the tag v{project['version']}")
    for path in root.glob("deploy/ci/*/*.yml"):
        text = path.read_text().replace(NO_COMMIT, environment["GITHUB_SHA"])
        path.write_text(text.replace(REPOSITORY, environment["GITHUB_REPOSITORY"]))
    sbom = _sbom(project, (root / "requirements.txt").read_text())
    (root / "dist").mkdir(exist_ok=True)
    (root / "dist" / "pic.cdx.json").write_text(json.dumps(sbom, indent=2))


def _sbom(project: Mapping[str, str], lock: str) -> dict[str, object]:
    itself = {"type": "application", "name": project["name"], "version": project["version"]}
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": itself},
        "components": [
            {"type": "library", "name": name, "version": pin, "purl": f"pkg:pypi/{name}@{pin}"}
            for name, pin in re.findall(r"^([\w.-]+)==(\S+)", lock, re.MULTILINE)
        ],
    }


if __name__ == "__main__":
    prepare(Path.cwd(), os.environ)
