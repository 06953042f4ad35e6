"""Checks the Python that runs the tests. It imports only the standard library."""

import re
import subprocess
import sys
import tomllib
from functools import cache
from importlib import metadata
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def require_packages():
    """End the run with one line if a package of pyproject.toml is missing."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    for requirement in project["dependencies"] + project["optional-dependencies"]["dev"]:
        name = re.match(r"[\w.-]+", requirement)[0]
        if not list(metadata.distributions(name=name)):
            sys.exit(f"The package {name} is missing. Run: pip install -r requirements-dev.txt")


@cache
def is_checkout_installed():
    """Say whether this Python imports pic from the checkout in any folder, as after make setup."""
    code = "import importlib.util; print(importlib.util.find_spec('pic').origin)"
    command = [sys.executable, "-I", "-X", "utf8", "-c", code]
    origin = subprocess.run(command, capture_output=True, encoding="utf-8", check=False).stdout
    return Path(origin.strip()).resolve() == ROOT / "pic" / "__init__.py"
