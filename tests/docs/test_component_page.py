"""The page of the component shows the examples as they are."""

import pytest

from dev.workspace import ROOT

PAGE = (ROOT / "docs" / "component.md").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    "name",
    ["python/__main__.py", "python/test_hosts.py", "typescript/index.ts", "yaml/Pulumi.yaml"],
)
def test_an_example_is_on_the_page(name):
    text = (ROOT / "examples" / name).read_text(encoding="utf-8")

    # The page leaves out the docstring.
    assert text.rpartition('"""\n\n')[2] + "```" in PAGE
