"""Says where the root of a Git repository is, and where in it a project lies."""

import os
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, slots=True)
class Location:
    """The place of a project in its repository.

    Attributes:
        project: The folder of the project.
        top: The root of the repository, where a forge reads the workflows and starts each job.
    """

    project: Path
    top: Path

    @property
    def subfolder(self) -> str:
        """The path from the root to the project; empty for a project at the root."""
        return "/".join(self.project.relative_to(self.top).parts)

    def format_path(self, path: str) -> str:
        """Return a path of the repository as a user types it in the project's folder."""
        return Path(os.path.relpath(self.top / path, self.project)).as_posix()


def find_top(path: Path) -> Path | None:
    """Return the root of the nearest checkout around an absolute path, which need not exist."""
    for folder in (path, *path.parents):
        # In a worktree and in a submodule, .git is a file.
        if os.path.lexists(folder / ".git"):
            return folder
    return None


def locate(project: Path) -> Location:
    """Return the place of a project. Outside a repository, its folder is the future root."""
    folder = project.resolve()
    return Location(folder, find_top(folder) or folder)
