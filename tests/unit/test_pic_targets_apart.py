"""Few files outside `pic/targets` ask which target they have. The others ask what it can do."""

import ast
from pathlib import Path

import pytest

PACKAGE = Path(__file__).parents[2] / "pic"
# Each of these reads, stores or configures what only one target has.
MAY_ASK = {
    "backend/state.py",
    "cli/setup/target.py",
    "cli/views/status_view.py",
    "cluster/listing.py",
    "cluster/status.py",
    "engine/prepare/kept_resources.py",
    "engine/prepare/repair.py",
    "planning/hosts/precedence.py",
    "planning/ownership/host_entries.py",
    "planning/ownership/memory_builder.py",
    "planning/ownership/next_register.py",
    "planning/ownership/other_stacks.py",
    "run/published_status.py",
    "settings/targets.py",
    "snapshot/snapshot_file.py",
}
TYPES = {"OperatorObject", "PangolinHost", "OF_OPERATOR", "IN_PANGOLIN"}


def conditions(node):
    match node:
        case ast.If() | ast.IfExp() | ast.While():
            return [node.test]
        case ast.comprehension():
            return node.ifs
        case ast.UnaryOp(op=ast.Not()):
            return [node.operand]
        case ast.BoolOp(op=ast.And()):
            return node.values
        case ast.Call(func=ast.Name(id="bool")):
            return node.args
    return []


def asks(source):
    for node in ast.walk(ast.parse(source)):
        if getattr(node, "attr", "") in ("direct", "is_direct"):
            return True
        if any(getattr(it, "attr", "") == "pangolin_id" for it in conditions(node)):
            return True
        is_check = isinstance(node, ast.Call) and getattr(node.func, "id", "") == "isinstance"
        is_check |= isinstance(node, ast.Compare)
        if is_check and any(getattr(it, "id", "") in TYPES for it in ast.walk(node)):
            return True
    return False


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("settings.capabilities.direct", True),
        ("[it for it in lives if not it.pangolin_id]", True),
        ("live and live.pangolin_id", True),
        ("isinstance(live, OperatorObject)", True),
        ("live.kind is IN_PANGOLIN", True),
        ("rows[live.pangolin_id]", False),
        ("live.kind.moves_in_place", False),
    ],
)
def test_each_way_to_tell_the_targets_apart_is_recognised(source, expected):
    assert asks(source) is expected


def test_only_the_listed_files_tell_the_targets_apart():
    sources = {it.relative_to(PACKAGE).as_posix(): it.read_text() for it in PACKAGE.rglob("*.py")}
    words = ("direct", "pangolin_id", *TYPES)
    asking = {
        name
        for name, source in sources.items()
        if not name.startswith("targets/") and any(it in source for it in words) and asks(source)
    }

    assert asking == MAY_ASK
