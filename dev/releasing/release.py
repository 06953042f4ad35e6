"""Prepares a checkout for a release: names version, repository and image, and adds files to `dist`.

With a URL as its argument, it only names the repository.
"""

import json
import os
import re
import shutil
import sys
import tomllib
from collections.abc import Mapping
from pathlib import Path

# Without this file, an install of the wheel gets another Kubernetes plugin than the user's CI jobs.
CONSTRAINTS = "constraints.txt"

_URL = re.compile(r"https://[\w.-]+(:\d+)?(/[\w.-]+){2,}")
# What Python, Helm and a registry all take as a version.
_TAG = re.compile(r"refs/tags/v(\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?)")
_IMAGE = re.compile(r"[\w.-]+(:\d+)?(/[a-z0-9._-]+)+")


def prepare(root: Path, environment: Mapping[str, str]) -> None:
    """Make the package name the repository of this release, and list what it depends on."""
    _name_version(root, parse_tag(environment["GITHUB_REF"]))
    project = tomllib.loads((root / "pyproject.toml").read_text())["project"]
    name_repository(root, f"{environment['GITHUB_SERVER_URL']}/{environment['GITHUB_REPOSITORY']}")
    name_image(root, environment["IMAGE"])
    sbom = _sbom(project, (root / "requirements.txt").read_text())
    (root / "dist").mkdir(exist_ok=True)
    (root / "dist" / "pic.cdx.json").write_text(json.dumps(sbom, indent=2))
    shutil.copy(root / "dev" / CONSTRAINTS, root / "dist")


def parse_tag(ref: str) -> str:
    """Return the version of a tag as Pulumi, Helm and a registry spell it, such as `1.2.3-rc.1`."""
    tag = _TAG.fullmatch(ref)
    if not tag:
        raise SystemExit("run this workflow on a tag such as v1.2.3 or v1.2.3-rc.1")
    return tag[1]


def spell_for_python(version: str) -> str:
    """Return a tag's version as the name of a wheel must have it, such as `1.2.3rc1`."""
    return version.replace("-alpha.", "a").replace("-beta.", "b").replace("-rc.", "rc")


def _name_version(root: Path, release: str) -> None:
    """Give the package the version of the tag, so that `pic --version` names its image."""
    for name, key, version in (
        ("pyproject.toml", "version", spell_for_python(release)),
        ("pic/core/version.py", "RELEASE", release),
    ):
        path = root / name
        path.write_text(re.sub(rf"(?m)^{key} = .*", f'{key} = "{version}"', path.read_text()))


def name_repository(root: Path, url: str) -> None:
    """Set `pic.core.origin.REPOSITORY`, and the links in the files that cannot import it."""
    url = url.removesuffix("/").removesuffix(".git")
    if not _URL.fullmatch(url):
        raise SystemExit("name the repository as https://HOST/OWNER/NAME, without credentials")
    alert = r"^( +)(runbook: pic help (\w+)(#\w+))\n( +runbook_url: .*\n)?"
    runbook = rf"\1\2\n\1runbook_url: {url}/blob/main/docs/\3.md\4\n"
    # Each pattern also takes the link of an earlier call.
    for name, pattern, replacement in (
        ("pic/core/origin.py", r"^REPOSITORY = .*", f'REPOSITORY = "{url}"'),
        (
            "pyproject.toml",
            r"^(requires-python = .*\n)(urls\.Documentation = .*\n)?",
            rf'\1urls.Documentation = "{url}"\n',
        ),
        ("deploy/chart/Chart.yaml", r"^(appVersion: .*\n)(home: .*\n)?", rf"\1home: {url}\n"),
        ("deploy/monitoring/rules.yaml", alert, runbook),
        ("deploy/chart/files/rules.yaml", alert, runbook),
    ):
        path = root / name
        path.write_text(re.sub(pattern, replacement, path.read_text(), flags=re.MULTILINE))


def name_image(root: Path, image: str) -> None:
    """Make the published image the default of the chart."""
    if not _IMAGE.fullmatch(image):
        raise SystemExit(
            f"{image} is not REGISTRY/OWNER/NAME, in lower case and without a tag: start the"
            " workflow by hand, with such an image"
        )
    path = root / "deploy/chart/values.yaml"
    # A rewrite through a YAML library would drop the comments, which `helm show values` prints.
    text, count = re.subn(
        r"^(image:\n(?: .*\n)*?  repository: ).*",
        rf"\g<1>{image}",
        path.read_text(),
        flags=re.MULTILINE,
    )
    if count != 1:
        raise SystemExit(f"{path} has no image.repository to set")
    path.write_text(text)
    # The chart warns of an image that differs from its default and that no pod uses.
    path = root / "deploy/chart/templates/_unused.tpl"
    path.write_text(
        re.sub(r"(?m)^( +image\.repository: ).*", rf'\1[pic, "{image}"]', path.read_text())
    )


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
    if sys.argv[1:]:
        name_repository(Path.cwd(), sys.argv[1])
    else:
        prepare(Path.cwd(), os.environ)
