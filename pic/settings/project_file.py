"""Reads whose Pulumi project a folder is."""

from pathlib import Path

from pic.core import yaml_text
from pic.core.errors import RefusedError, SettingsError
from pic.core.yaml_text import YamlError
from pic.settings.other_sources import PROJECT, PROJECT_FILES
from pic.settings.readers import describe

OWN_FOLDER = "run pic init in an empty folder, which makes a project for pic"


def refuse_foreign(root: Path) -> None:
    """Refuse a folder with a Pulumi project that is not pic's.

    Raises:
        RefusedError: It has such a project.
        SettingsError: Its project file cannot be read.
    """
    for name in PROJECT_FILES:
        try:
            content = yaml_text.read(root / name)
        except FileNotFoundError:
            continue
        except (OSError, YamlError) as error:
            reason = error.strerror if isinstance(error, OSError) else error
            raise SettingsError([f"{name} cannot be read: {reason}"]) from error
        if reason := foreign(content):
            raise RefusedError(
                f"This Pulumi project is not pic's: {name} has {reason}. pic runs its own program"
                " in place of the project's, so the engine would delete the project's resources."
                f" Nothing was changed. Deploy this project with pulumi up, and {OWN_FOLDER}."
            )


def foreign(content: object) -> str:
    """Return what shows that the content of a project file is not pic's; empty if nothing does."""
    project = content if isinstance(content, dict) else {}
    # The names of settings and of resources begin with it.
    if (name := project.get("name")) != PROJECT:
        return f"the project name {describe(name)}" if name else "no project name"
    runtime = project.get("runtime", "python")
    language = runtime.get("name") if isinstance(runtime, dict) else runtime
    return "" if language == "python" else f"the runtime {describe(language)}"
