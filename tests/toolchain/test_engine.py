"""Tests Python programs that the real engine runs through our language host."""

import venv
from pathlib import Path

import pulumi
import pytest

from tests.toolchain.projects import Project, diagnostics

pytestmark = pytest.mark.engine
PROJECT = """
    name: tried
    main: source
    runtime:
      name: python
      options: {virtualenv: env}
"""
PROGRAM = """
    import os, shutil, sys
    import pulumi
    from helper import WORD

    print("a line on stdout")
    print("a line on stderr", file=sys.stderr)
    config = pulumi.Config()
    pulumi.export("name", __name__)
    pulumi.export("argv", sys.argv)
    pulumi.export("cwd", os.getcwd())
    pulumi.export("word", WORD)
    pulumi.export("project", pulumi.get_project())
    pulumi.export("stack", pulumi.get_stack())
    pulumi.export("organization", pulumi.get_organization())
    pulumi.export("root", pulumi.runtime.get_root_directory())
    pulumi.export("plain", config.get("plain"))
    pulumi.export("password", config.require_secret("password"))
    pulumi.export("dry", pulumi.runtime.is_dry_run())
    pulumi.export("prefix", sys.prefix)
    pulumi.export("python", shutil.which("python"))
    pulumi.export("option", os.environ.get("PULUMI_RUNTIME_VIRTUALENV", "unset"))
    raise SystemExit(0)
"""


def test_a_program_runs_as_if_it_were_started_in_its_virtual_environment(project: Project) -> None:
    environment, source = project.root / "env", project.root / "source"
    venv.create(environment, with_pip=False)
    (site,) = (environment / "lib").glob("python3.*/site-packages")
    (site / "sdk.pth").write_text(f"{Path(pulumi.__file__).parents[1]}\n")
    project.write(
        {
            "Pulumi.yaml": PROJECT,
            "Pulumi.dev.yaml": "config:\n  tried:plain: value\n",
            "source/helper.py": "WORD = 'imported'\n",
            "source/__main__.py": PROGRAM,
        }
    )
    project.pulumi("stack", "init", "dev")
    project.pulumi("config", "set", "--secret", "password", "tiger")

    code, printed = project.pulumi("up", "--yes", "--skip-preview")

    assert (code, "warning" in printed) == (0, False), printed
    assert sorted(diagnostics(printed).splitlines()) == [
        "  a line on stderr",
        "  a line on stdout",
        "pulumi:pulumi:Stack (tried-dev):",
    ]
    assert project.outputs() == {
        "name": "__main__",
        "argv": ["."],
        "cwd": str(source),
        "word": "imported",
        "project": "tried",
        "stack": "dev",
        "organization": "organization",
        "root": str(project.root),
        "plain": "value",
        "password": "[secret]",
        "dry": False,
        "prefix": str(environment),
        "python": str(environment / "bin" / "python"),
        "option": "unset",
    }
