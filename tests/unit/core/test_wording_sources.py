"""Checks that the layers which every way to run shares leave their advice to the renderer."""

import ast
import re
from pathlib import Path

import pytest

import pic
from pic.model.reasons import Reason
from pic.planning.dns import requests
from pic.planning.sources import keys
from pic.report.advice.reasons import IGNORED_ADVICE
from pic.settings.fields import FIELDS

ROOT = Path(pic.__file__).parent
SHARED = (
    "backend cluster component engine model package planning report run settings snapshot targets"
)
OF_THE_COMMAND = re.compile(
    rf"\bpic:({'|'.join(it.key for it in FIELDS)})\b|\bpic (up|init|destroy)\b"
)
ONLY_IN_THE_MANUAL = {
    *(it.advice.cause for it in Reason),
    *(it.cause for it in IGNORED_ADVICE.values()),
    *(it.meaning for it in (*keys.KEYS, *requests.KEYS)),
}


def fixed_advice(node, *, at_import=True):
    """Yield the lines that spell out a setting or command, or ask for one during the import."""
    match node:
        case ast.Expr(ast.Constant()):
            return
        case ast.Constant(str(text)):
            if OF_THE_COMMAND.search(text) and text not in ONLY_IN_THE_MANUAL:
                yield node.lineno
        case ast.Call(ast.Attribute(ast.Name("wording" | "component_wording"))) if at_import:
            yield node.lineno
        case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.Lambda():
            yield from fixed_advice(node.args, at_import=at_import)
            at_import = False
    for child in ast.iter_child_nodes(node):
        yield from fixed_advice(child, at_import=at_import)


@pytest.mark.slow
def test_no_shared_message_is_fixed_to_one_way_to_run():
    found = [
        f"{path.relative_to(ROOT)}:{line}"
        for layer in SHARED.split()
        for path in sorted((ROOT / layer).rglob("*.py"))
        for line in fixed_advice(ast.parse(path.read_bytes()))
    ]

    assert not found, f"ask pic.core.wording when the message is made: {', '.join(found)}"


@pytest.mark.parametrize(
    "source",
    [
        "def advice(): return f'{problem}: set pic:maxRemovals'",
        "def advice(): return 'run pic' ' up'",
        "ADVICE = wording.name_setting('maxRemovals')",
        "def advice(command=wording.format_command('up')): ...",
    ],
)
def test_the_check_finds_fixed_advice(source):
    assert list(fixed_advice(ast.parse(source))) == [1]
