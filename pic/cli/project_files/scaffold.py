"""Writes the files of a new project for `pic init`. It never overwrites one."""

import os
from collections.abc import Iterator
from pathlib import Path

from pic.cli import shipped
from pic.cli.project_files import environment_folder, requirements, wheel
from pic.cli.project_files.pipeline_files import create_file, explain_file_errors
from pic.core import wording
from pic.core.origin import find_origin

PROJECT_FILE = "Pulumi.yaml"
_PROGRAM = "__main__.py"
_COPIED = (
    *(_PROGRAM, "stacks/Pulumi.example.yaml", "plugins/start.sh"),
    *(f"plugins/{name}/pulumi-resource-{name}" for name in ("pangolin", "pihole")),
    # Last, so that a second `pic init` completes a project that the first could not.
    PROJECT_FILE,
)


def write(root: Path, *, for_job: bool = False) -> Iterator[str]:
    """Write a project unless the folder has one; yield a line for each file.

    With `for_job`, new requirements name a pic that a runner can install.

    Raises:
        SettingsError: A file cannot be written.
    """
    choose = requirements.choose_job_source if for_job else requirements.choose_source
    with explain_file_errors():
        source = choose(find_origin())
        if not (root / PROJECT_FILE).exists():
            yield from _write_project(root, source)
        # A checkout of pic is a project too, and its program imports the folder next to it.
        elif (root / _PROGRAM).exists() and not (root / "pic" / "__init__.py").exists():
            yield from _write_requirements(root, source)
            yield from _update_environment(root)


def _write_project(root: Path, source: requirements.PackageSource) -> Iterator[str]:
    yield create_file(root, ".gitignore", b".venv\n.pulumi/\n__pycache__/\n")
    yield from _write_requirements(root, source)
    for name in _COPIED:
        yield create_file(root, name, (shipped.ROOT / name).read_bytes())
    yield from environment_folder.create(root)


def _update_environment(root: Path) -> Iterator[str]:
    """Bring the environment of an existing project in line with its requirements."""
    yield from environment_folder.repair(root)
    # If they name another pic, then that one belongs into the environment.
    if _find_requirements_problem(root):
        return
    name = environment_folder.NAME
    if other := environment_folder.find_version_mismatch(root / name):
        yield (
            f"{other}. To update it, remove {name} and run"
            f" {wording.format_stack_command('init')} again"
        )
    yield from environment_folder.create(root)


def _find_requirements_problem(root: Path) -> str:
    installed = find_origin()
    written = (root / requirements.FILE).read_text(encoding="utf-8", errors="replace")
    packed = requirements.choose_job_source(installed)
    if packed.is_wheel and packed.line in written:
        return requirements.find_problem(written, packed, "")
    return requirements.find_problem(
        written, requirements.choose_source(installed), installed.commit
    )


def _write_requirements(root: Path, source: requirements.PackageSource) -> Iterator[str]:
    path = root / requirements.FILE
    if os.path.lexists(path):
        if problem := _find_requirements_problem(root):
            yield problem
        return
    if source.is_wheel:
        yield create_file(root, source.line.removeprefix("./"), wheel.pack())
    text = requirements.render_file(root, source, requirements.read_installed_versions())
    yield create_file(root, requirements.FILE, text.encode())
    if source.caveat:
        yield source.caveat
