"""Prepares the pages for MkDocs: `make docs-site`.

The pages are written to be read in the repository. On the site, links to other files lead to the
repository if it has an address, and the picture of the exposure page opens a working example.
"""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

from dev.harness.workspace import ROOT
from pic.core.origin import REPOSITORY

OUT = ROOT / ".toolchain" / "site"
SCREENSHOT = "<!-- screenshot -->\n"
IMAGES = ROOT / "docs" / "images"
_OTHERS = {
    "README.md": "index.md",
    "CONTRIBUTING.md": "contributing.md",
    "CHANGELOG.md": "changelog.md",
}
_LINK = re.compile(r"\[(?P<text>[^]]*)\]\((?!https?:)(?P<path>[^)#\s]+)(?P<rest>[^)]*)\)")
# GitHub lets a list follow its sentence at once, and MkDocs does not.
_TIGHT_LIST = re.compile(r"^([A-Z*`].*:\n)(?=- |1\. )", re.MULTILINE)


def pages() -> dict[Path, str]:
    """Return the path on the site of each page in the repository."""
    docs = ROOT / "docs"
    inside = {page: str(page.relative_to(docs)) for page in sorted(docs.glob("*.md"))}
    return inside | {ROOT / source: name for source, name in _OTHERS.items()}


def converted(text: str, page: Path, names: Mapping[Path, str]) -> str:
    """Return the text of a page as the site needs it."""

    def link(match: re.Match[str]) -> str:
        target = (page.parent / match["path"]).resolve()
        if target in names:
            address = os.path.relpath(names[target], Path(names[page]).parent)
        elif target.parent == IMAGES:
            address = f"{IMAGES.name}/{target.name}"
        elif not target.exists():
            return match[0]  # MkDocs reports it
        elif REPOSITORY:
            address = f"{REPOSITORY}/blob/main/{target.relative_to(ROOT)}"
        else:
            return match["text"]
        return f"[{match['text']}]({address}{match['rest']})"

    return _TIGHT_LIST.sub(r"\1\n", _LINK.sub(link, text))


def _example() -> str:
    """Make the exposure page of the demo's Ingresses, and return the Markdown that shows it."""
    page, examples = OUT / "example.html", sorted(ROOT.glob("dev/examples/0[1-5]-*"))
    words = ("page", "--offline", "--out", page, "--manifests", *examples)
    command = [sys.executable, "-m", "pic", *map(str, words)]
    subprocess.run(command, cwd=OUT, env={**os.environ, "PIC_PROGRAM": "pic"}, check=True)
    return "[![The exposure page](images/exposure-page.png)](example.html)\n"


def main() -> None:
    """Write the pages into the folder that mkdocs.yml names."""
    shutil.rmtree(OUT, ignore_errors=True)
    shutil.copytree(IMAGES, OUT / IMAGES.name)
    shutil.copy(ROOT / "dev" / "manual" / "site.css", OUT)
    names, example = pages(), _example()
    for page, name in names.items():
        text = converted(page.read_text(encoding="utf-8"), page, names)
        (OUT / name).write_text(text.replace(SCREENSHOT, example), encoding="utf-8")


if __name__ == "__main__":
    main()
