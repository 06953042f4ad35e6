"""Finds settings that Pulumi would take from elsewhere than the stack file.

pic reads the stack file without Pulumi. A restriction in any other place would hold for `pulumi up`
and not for `pic up`, so each such place is refused by name.
"""

import json
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path

lazy from pic.core import yaml_text
lazy from pic.core.yaml_text import YamlError

FOLDER = "stacks"
# Pulumi puts the name of the project before the keys of its settings.
PROJECT = "pic"
PREFIX = f"{PROJECT}:"
# Pulumi takes the first of these that exists, and gives the stack files the same ending.
PROJECT_FILES = ("Pulumi.json", "Pulumi.yaml", "Pulumi.yml")
_OWN_FILE = "Pulumi.yaml"
# The Pulumi CLI takes each of its flags from such a variable.
_FLAGS = ("PULUMI_OPTION_CONFIG", "PULUMI_OPTION_CONFIG_FILE", "PULUMI_OPTION_CWD")


def find_project_file(folder: Path) -> str:
    """Return the name of the project file that Pulumi takes in a folder; empty if it has none."""
    return next((name for name in PROJECT_FILES if (folder / name).is_file()), "")


def check_project_file(root: Path, stack_file: str) -> Iterator[str]:
    """Yield a problem for each thing in the project file that gives Pulumi other settings."""
    name = find_project_file(root)
    if not name:
        return
    try:
        project, lines = yaml_text.read_with_lines(root / name)
    except (OSError, YamlError) as error:
        yield f"{name} cannot be read: {error.strerror if isinstance(error, OSError) else error}"
        return
    if not isinstance(project, dict) or project.get("name") != PROJECT:
        return
    if name != _OWN_FILE:
        yield (
            f"{name} makes Pulumi read stack files that end in {Path(name).suffix}, and pic reads"
            f" {stack_file}. Keep the project in {_OWN_FILE} alone"
        )
    config = project.get("config")
    # A text in `config` is the older form of `stackConfigDir`.
    for key in ("stackConfigDir", "config"):
        folder = project.get(key)
        if isinstance(folder, str) and (root / folder).resolve() != (root / FOLDER).resolve():
            yield (
                f"{name}:{lines.get((key,), 1)}: {key} makes Pulumi read other stack files than"
                f" pic. Write stackConfigDir: {FOLDER}, and move them to {FOLDER}/"
            )
    paths = [("config", str(key)) for key in config] if isinstance(config, dict) else []
    ours: list[tuple[str, ...]] = [
        path for path in paths if ":" not in path[1] or path[1].lower().startswith(PREFIX)
    ]
    ours += [(str(key),) for key in project if str(key).lower().startswith(PREFIX)]
    for path in ours:
        yield (
            f"{name}:{lines.get(path, 1)}: pic reads no settings from this file. Move {path[-1]}"
            f" to {stack_file}"
        )


def check_other_files(root: Path, stack: str) -> Iterator[str]:
    """Yield a problem for each file with settings that is nearly the file of a stack.

    Args:
        root: The folder of the project.
        stack: The name of the stack, or `*` for any.
    """
    for folder in (root, root / FOLDER):
        for ending in (".yaml", ".yml", ".json"):
            if (folder, ending) == (root / FOLDER, ".yaml"):
                continue
            for path in sorted(folder.glob(f"Pulumi.{stack}{ending}")):
                if _has_settings(path):
                    yield (
                        f"{path.relative_to(root).as_posix()} has settings that pic does not read."
                        f" Move them to {FOLDER}/{path.stem}.yaml, with stackConfigDir: {FOLDER}"
                        f" in {_OWN_FILE}"
                    )


def _has_settings(path: Path) -> bool:
    try:
        content = yaml_text.read(path)
    except OSError, YamlError:
        return True
    return isinstance(content, dict) and bool(content.get("config") or content.get("environment"))


def check_environment(environment: Mapping[str, str], known: Collection[str]) -> Iterator[str]:
    """Yield a problem for each variable that gives Pulumi settings.

    Args:
        environment: The environment variables.
        known: The keys that pic has, without the prefix.
    """
    keys = _parse_config_keys(environment.get("PULUMI_CONFIG", ""))
    if unread := sorted(keys.difference(known)):
        names = ", ".join(f"{PREFIX}{key}" for key in unread)
        yield f"PULUMI_CONFIG sets {names}, and pic does not read it. Use the stack file"
    elif keys:
        # This is how the engine hands a program its settings, those of its flags included.
        return
    for name in _FLAGS:
        if environment.get(name):
            yield (
                f"{name} gives Pulumi other settings than pic reads. Unset it, and use the stack"
                " file"
            )


def _parse_config_keys(text: str) -> set[str]:
    try:
        config = json.loads(text or "{}")
    except ValueError, RecursionError:
        return set()
    keys = config if isinstance(config, dict) else {}
    return {key.removeprefix(PREFIX) for key in keys if key.startswith(PREFIX)}


def advise_parent_project(folder: Path) -> str:
    """Return the advice for a folder inside a project of pic; an empty text for any other."""
    for parent in (folder, *folder.parents):
        try:
            content = yaml_text.read(parent / _OWN_FILE)
        except OSError, YamlError:
            continue
        if parent != folder and isinstance(content, dict) and content.get("name") == PROJECT:
            return f"this folder is inside the project {parent}, so run pic there"
        break
    return ""
