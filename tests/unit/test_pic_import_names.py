"""Tests that no module names a module of a higher layer in a string.

`lint-imports` sees import statements, but not a name that `importlib` gets. Such a name may travel
through a table first, so this test looks at every string, and takes the layers from the contracts.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from importlinter.api import read_configuration

ROOT = Path(__file__).parents[2]
# A whole string such as "pic.cli.main" or "pic.cli.main:run", or the start of f"pic.cli.{name}".
MODULE_NAME = re.compile(r"(pic(?:\.\w+)+)\.?(?::[\w.]*)?")
# pic writes these names into the scripts that start its providers as processes of their own.
NEVER_IMPORTED = {
    ("pic.backend.plugins", "pic.pangolin_api.plugin"),
    ("pic.backend.plugins", "pic.pihole.plugin"),
    # The watcher names these in order to leave them out.
    ("pic.watch.preload", "pic.cli.common.component"),
    ("pic.watch.preload", "pic.cli.main.pages"),
}


def forbidden_imports() -> Iterator[tuple[str, str]]:
    """Yield each package of a contract with each package that the contract forbids it."""
    for contract in read_configuration(str(ROOT / ".importlinter"))["contracts_options"]:
        for container in contract.get("containers", ()):
            above: list[str] = []
            for layer in contract["layers"]:
                packages = [f"{container}.{name}" for name in re.findall(r"[\w.]+", layer)]
                beside = packages if "|" in layer else []
                for package in packages:
                    yield from ((package, other) for other in above + beside if other != package)
                above += packages


def upward_names(module: str, source: str) -> set[str]:
    """Return the modules that the strings of a module name, and that it may not import."""
    closed = tuple(
        f"{other}." for own, other in forbidden_imports() if f"{module}.".startswith(f"{own}.")
    )
    strings = (it.value for it in ast.walk(ast.parse(source)) if isinstance(it, ast.Constant))
    names = (MODULE_NAME.fullmatch(it) for it in strings if isinstance(it, str))
    return {name[1] for name in names if name and f"{name[1]}.".startswith(closed)}


def test_no_module_of_the_product_names_a_higher_layer() -> None:
    found = set()
    for path in (ROOT / "pic").rglob("*.py"):
        module = ".".join(path.relative_to(ROOT).with_suffix("").parts)
        source = path.read_text(encoding="utf-8")
        if re.search(r"""["']pic\.""", source):  # Most files need not be parsed.
            found |= {(module, name) for name in upward_names(module, source)}

    assert found == NEVER_IMPORTED


@pytest.mark.parametrize(
    ("module", "source", "expected"),
    [
        ("pic.settings.a", 'import_module("pic.snapshot.b")', {"pic.snapshot.b"}),
        ("pic.settings.a", 'PARSERS = {"a": "pic.snapshot.b"}', {"pic.snapshot.b"}),
        ("pic.settings.a", 'import_module(f"pic.snapshot.{name}")', {"pic.snapshot"}),
        ("pic.settings.a", 'resolve_name("pic.snapshot.b:parse")', {"pic.snapshot.b"}),
        ("pic.watch.a", 'import_module("pic.engine.b")', {"pic.engine.b"}),
        ("pic.targets.base.a", 'import_module("pic.targets.pihole")', {"pic.targets.pihole"}),
        ("pic.snapshot.a", 'import_module("pic.settings.b")', set()),
        ("pic.snapshot.a", 'import_module("pic.snapshot.b")', set()),
        ("pic.settings.a", '"""See pic.snapshot.b for the parser."""', set()),
    ],
)
def test_a_name_counts_if_an_import_of_it_would_break_a_contract(
    module: str, source: str, expected: set[str]
) -> None:
    assert upward_names(module, source) == expected
