"""The page of the component shows one example as it is, and links to the others."""

from dev.harness.workspace import ROOT

PAGE = (ROOT / "docs" / "component.md").read_text(encoding="utf-8")


def test_the_python_example_is_on_the_page():
    text = (ROOT / "examples" / "python" / "__main__.py").read_text(encoding="utf-8")

    # The page leaves out the docstring.
    assert text.rpartition('"""\n\n')[2] + "```" in PAGE


def test_the_page_links_to_every_example():
    names = [it.parent.name for it in ROOT.glob("examples/*/Pulumi.yaml")]

    assert names
    assert [name for name in names if f"](../examples/{name})" not in PAGE] == []
