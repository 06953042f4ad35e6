"""Holds each place that names a Python to `.python-version`, and each Go module to one Go."""

import re

from dev.harness.workspace import ROOT
from pic.core.version import PYTHON

WANTED = (ROOT / ".python-version").read_text().strip()
PLACES = (
    *("*.md", "*.yml", "*.toml", "Makefile", ".ci/*", ".github/**/*", "bench/*.*"),
    *("deploy/**/*", "dev/**/*", "docs/*.md", "examples/**/*", "package/*", "pic/**/*.py"),
    *("templates/*", "tests/README.md"),
)
NAMED = re.compile(
    r"""(?:python(?:[-_]version)?[ "':=>-]*|\bpy|version_info < \()(3)(?:\.|, )?(1\d)\b""",
    re.IGNORECASE,
)


def list_named_versions():
    for pattern in PLACES:
        for path in ROOT.glob(pattern):
            if path.is_file() and path.suffix not in (".pyc", ".png", ".txt"):
                for numbers in NAMED.findall(path.read_text(encoding="utf-8", errors="replace")):
                    yield path.relative_to(ROOT).as_posix(), ".".join(numbers)


def test_each_place_names_the_python_of_the_file():
    named = {(path, version) for path, version in list_named_versions() if path != "CHANGELOG.md"}

    assert re.fullmatch(r"3\.\d+", WANTED)
    assert PYTHON == WANTED
    assert {(path, version) for path, version in named if version != WANTED} == {
        ("dev/setup/programs.py", "3.11")  # for the tests of an upgrade
    }
    assert {path for path, _ in named} >= {
        *("README.md", "deploy/Containerfile", "deploy/ci/review/github.yml", "docs/install.md"),
        *("deploy/ci/schedule/gitlab.yml", "package/__main__.py", "pic/__init__.py"),
        *("pyproject.toml", "templates/pic.yml"),
    }


def test_each_go_module_needs_the_go_that_the_docs_name():
    modules = ROOT.glob("dev/toolchain/*/go.mod")

    (version,) = {re.search(r"(?m)^go (1\.\d+)", path.read_text())[1] for path in modules}

    assert f"Go {version} or newer" in (ROOT / "dev/README.md").read_text(encoding="utf-8")
