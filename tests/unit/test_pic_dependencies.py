"""Tests that pyproject.toml declares the packages that pic imports, and no others."""

import re
import sys
import tomllib
from importlib.metadata import packages_distributions

import grimp

from dev.harness.workspace import ROOT

# Several distributions share the namespace `google`.
NAMESPACES = {"google": ["protobuf"]}


def test_the_dependencies_are_the_packages_that_pic_imports():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    graph = grimp.build_graph("pic", include_external_packages=True, cache_dir=None)
    packages = {module.partition(".")[0] for module in graph.modules}
    distributions = packages_distributions() | NAMESPACES

    imported = {
        distributions[package][0].lower().replace("_", "-")
        for package in packages - sys.stdlib_module_names - {"pic"}
    }

    assert imported == {re.match(r"[\w-]+", line)[0] for line in project["dependencies"]}
