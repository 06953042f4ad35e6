"""Tests that no file imports itself through others.

The linter's `acyclic_siblings` does not fit: it takes a folder as one module.
"""

import ast
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


def imported(node, modules):
    """Yield the modules that code imports, also within functions and for types alone."""
    match node:
        case ast.Import(names=names):
            yield from (it.name for it in names)
        case ast.ImportFrom(module=module, names=names):
            dotted = (f"{module}.{it.name}" for it in names)
            yield from (name if name in modules else module for name in dotted)
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.expr):
            yield from imported(child, modules)


def circle(root):
    """Return the modules of one circle; none if there is no circle."""
    files = {
        ".".join(path.relative_to(root).with_suffix("").parts).removesuffix(".__init__"): path
        for path in (root / "pic").rglob("*.py")
    }
    assert files
    graph = {name: set(imported(ast.parse(it.read_bytes()), files)) for name, it in files.items()}
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        return set(error.args[1])
    return set()


def test_the_product_has_no_import_circle():
    assert circle(ROOT) == set()


@pytest.mark.parametrize(
    ("back", "found"),
    [
        ("import pic.a", {"pic.a", "pic.b"}),
        ("from pic import a", {"pic.a", "pic.b"}),
        ("def late():\n    from pic.a import name", {"pic.a", "pic.b"}),
        ("if TYPE_CHECKING:\n    from pic.a import Name", {"pic.a", "pic.b"}),
    ],
)
def test_every_import_closes_a_circle(tmp_path, back, found):
    (tmp_path / "pic").mkdir()
    (tmp_path / "pic/a.py").write_text("from pic.b import other")
    (tmp_path / "pic/b.py").write_text(back)

    assert circle(tmp_path) == found
