"""Tests that each lazy import works, and that nothing which runs for long depends on one."""

import ast
import pkgutil
import subprocess
import sys
from functools import cache
from importlib import import_module

import pytest

from dev.harness.workspace import ROOT
from pic.targets.base import serving
from pic.watch import preload

IMPORTS = (ast.Import, ast.ImportFrom)


@cache
def parse_modules():
    return {
        ".".join(path.relative_to(ROOT).with_suffix("").parts): ast.parse(path.read_bytes())
        for path in sorted(ROOT.glob("pic/**/*.py"))
    }


def list_lazy_names(tree):
    """Yield the name that each lazy import of a module binds, and the path of what it imports."""
    for node in ast.walk(tree):
        if isinstance(node, IMPORTS) and node.is_lazy:
            for alias in node.names:
                source = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
                yield alias.asname or alias.name, source + alias.name


def list_pending_names(code):
    """Return the lazy names that a new process has left after some code."""
    report = "from pic.core import lazy_imports; print(*lazy_imports.list_pending_names())"
    command = [sys.executable, "-c", f"{code}\n{report}"]
    return set(subprocess.check_output(command, cwd=ROOT, text=True).split())


def test_each_lazy_import_names_something_that_exists():
    paths = {path for tree in parse_modules().values() for _, path in list_lazy_names(tree)}

    assert "re2" in paths
    for path in sorted(paths):
        pkgutil.resolve_name(path)
    assert [getattr(import_module("pic"), name) for name in import_module("pic").__all__]


def test_the_names_that_a_process_may_leave_are_lazy_ones():
    lazy = {
        f"{module}.{name}"
        for module, tree in parse_modules().items()
        for name, _ in list_lazy_names(tree)
    }

    assert {*preload.UNUSED, *preload.ON_DEMAND, *serving.UNUSED} <= lazy


@pytest.mark.slow
@pytest.mark.parametrize("target", ["pangolin", "pangolin-api", "pihole"])
def test_a_watcher_leaves_only_what_it_never_uses(target):
    code = f"""
import pic.cli.main, pic.cli.verbs.watch
from pic.settings.parse import Settings
from pic.settings.targets import TargetName
from pic.watch import preload
preload.load_code(Settings(targets=(TargetName({target!r}),)), {{}})"""

    assert set() < list_pending_names(code) <= preload.UNUSED | preload.ON_DEMAND


@pytest.mark.slow
@pytest.mark.parametrize(
    ("package", "argument"), [("pangolin_api", {}), ("pihole", {}), ("package", ["127.0.0.1:1"])]
)
def test_a_provider_leaves_only_what_it_never_uses(package, argument):
    code = f"""
from pic.{package} import plugin
plugin.serving.run_servicer = lambda *_: None
plugin.main({argument})"""

    assert list_pending_names(code) <= set(serving.UNUSED)


@pytest.mark.slow
def test_a_provider_that_reads_secrets_loads_their_code_when_it_is_configured():
    code = "from pic.pangolin_api import plugin; plugin.make_secrets_opener({})('', '')"

    assert list_pending_names(code) <= set(serving.UNUSED)


@pytest.mark.slow
def test_the_package_starts_with_an_sdk_that_lacks_the_internals_of_the_fast_way():
    code = """
from pic.package import plugin
from pulumi.runtime import settings
del settings.handle_grpc_error
plugin.serving.run_servicer = lambda *_: None
plugin.main(["127.0.0.1:1"])"""

    assert list_pending_names(code) == {"pic.engine.declare.registration.fast_registration"}


def list_used_names(node, functions, seen):
    """Yield the names that some code uses, also through other functions of its module."""
    for part in ast.walk(node):
        name = getattr(part, "id", None) or getattr(part, "attr", None)
        if name and name not in seen:
            seen.add(name)
            yield name
            for function in functions.get(name, ()):
                yield from list_used_names(function, functions, seen)


def test_no_signal_handler_uses_a_lazy_name_or_another_module_of_pic():
    handlers = 0
    for module, tree in parse_modules().items():
        nodes = list(ast.walk(tree))
        calls = [
            node
            for node in nodes
            if isinstance(node, ast.Call)
            and ast.unparse(node.func).endswith(("signal.signal", "add_signal_handler"))
        ]
        functions = {}
        for node in nodes:
            if isinstance(node, ast.FunctionDef):
                functions.setdefault(node.name, []).extend(node.body)
        # Another module of pic may have lazy names of its own, but a constant has none.
        unsafe = {name for name, _ in list_lazy_names(tree)} | {
            alias.asname or alias.name
            for node in nodes
            if isinstance(node, ast.ImportFrom) and node.module.startswith("pic")
            for alias in node.names
            if not alias.name.isupper()
        }
        for call in calls:
            handlers += 1
            assert unsafe.isdisjoint(list_used_names(call.args[1], functions, set())), module

    assert handlers > 10
