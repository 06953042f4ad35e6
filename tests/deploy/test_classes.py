"""Checks that all IngressClasses of pic have one controller name, since it is immutable."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]


def test_manifests_chart_and_examples_use_the_controller_name_of_the_docs() -> None:
    folders = ("deploy/classes", "deploy/chart", "dev/examples")
    text = "".join(path.read_text() for it in folders for path in (ROOT / it).rglob("*.yaml"))

    (name,) = set(re.findall(r"^  controller: (\S+)$", text, re.MULTILINE))

    assert f"`{name}`" in (ROOT / "docs" / "deploying.md").read_text()
