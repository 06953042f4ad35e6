"""Recognises a user's own Pulumi project, and says which verbs of pic do not work there."""

from dataclasses import dataclass
from pathlib import Path

from pic.core import wording, yaml_text
from pic.core.yaml_text import YamlError
from pic.settings.other_sources import FOLDER, PREFIX, PROJECT, PROJECT_FILES
from pic.settings.project_file import advise_own_folder
from pic.settings.stack_file import list_stacks, shorten_stack_name


@dataclass(frozen=True, slots=True)
class Project:
    """A Pulumi project with another name than pic's.

    Attributes:
        shares_folder: Whether it keeps its own stack files where pic looks for its.
    """

    root: Path
    name: str
    is_python: bool
    shares_folder: bool

    def list_stack_files(self, stack: str | None) -> list[Path]:
        """Return the files in `stacks/` that a verb may mean."""
        names = (
            name
            for name in list_stacks(self.root)
            if not stack or name == shorten_stack_name(stack)
        )
        return [self.root / FOLDER / f"Pulumi.{name}.yaml" for name in names]

    def has_settings(self, stack: str | None) -> bool:
        """Say whether a file in `stacks/` is there for pic, and not only for this project."""
        return any(
            not self.shares_folder or _has_pic_settings(file)
            for file in self.list_stack_files(stack)
        )


def _has_pic_settings(file: Path) -> bool:
    try:
        config = _read_mapping(file).get("config")
    except OSError, YamlError:
        return True  # the reader of stack files says what is wrong
    return isinstance(config, dict) and any(str(key).startswith(PREFIX) for key in config)


def _read_mapping(file: Path) -> dict[str, object]:
    content = yaml_text.read(file)
    return content if isinstance(content, dict) else {}


def read_project(root: Path) -> Project | None:
    """Return the project of a folder; None if it is pic's, or no project can be read there."""
    try:
        content = next(
            (
                _read_mapping(root / file_name)
                for file_name in PROJECT_FILES
                if (root / file_name).is_file()
            ),
            {},
        )
    except OSError, YamlError:
        return None
    name, runtime, folder = map(content.get, ("name", "runtime", "stackConfigDir"))
    if not isinstance(name, str) or name in ("", PROJECT):
        return None
    language = runtime.get("name") if isinstance(runtime, dict) else runtime
    return Project(root, name, language == "python", Path(str(folder)) == Path(FOLDER))


def describe_alternatives() -> dict[str, str]:
    """Return the alternative to each verb that does not work for a `pic.Exposure`."""
    pic = wording.get_renderer().program
    return {
        "up": "run pulumi up",
        "watch": "run pulumi up after each change",
        "destroy": "remove it from the program and run pulumi up, or run pulumi destroy",
        "preview": "run pulumi preview",
        "drift": f"run {pic} diff",
        "history": "run pulumi stack history",
        "page": f"run {pic} status, or {pic} diff --output html",
        "admission": f"run {pic} admission in a project of pic that has the same settings",
        "doctor": f"run pulumi preview and {pic} status",
    }


def describe_unsupported_verb(found: Project, verb: str) -> str:
    """Return why a verb does not work in a project, and its alternative."""
    instead = (
        f"For a pic.Exposure in its program, {describe_alternatives()[verb]}. Or "
        if found.is_python
        else ""
    )
    return (
        f"{wording.format_command(verb)} works only in a project that"
        f" {wording.format_command('init')} wrote, and this is project {found.name}."
        f" Nothing was changed. {instead or 'Instead, '}{advise_own_folder()}."
    )
