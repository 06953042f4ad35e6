"""Knows where each forge reads its workflows, and how its runner finds an action."""

import re
from collections.abc import Iterator
from pathlib import Path

from pic.core import wording
from pic.core.version import PYTHON

GITHUB = "github"
GITLAB = "gitlab"
GITEA = "gitea"
FORGEJO = "forgejo"
ALL = (GITHUB, GITLAB, GITEA, FORGEJO)
# They run GitHub's workflows, but have no environments.
LIKE_GITEA = (GITEA, FORGEJO)
GITHUB_FOLDER = ".github/workflows"
# A forge reads only the first of its folders that the commit has.
_FOLDERS = {
    GITHUB: (GITHUB_FOLDER,),
    GITEA: (".gitea/workflows", GITHUB_FOLDER),
    FORGEJO: (".forgejo/workflows", ".gitea/workflows", GITHUB_FOLDER),
}
_ABOUT_FORKS = re.compile(r" # A fork gets a token that only reads.*")
_TO_READ_SNAPSHOT = "actions: read # to download the snapshot"
_ABOUT_SNAPSHOT = "it plans from the file of pic-snapshot.yml, and pic-comment.yml posts its report"
_SHORT_ACTION = re.compile(r"""^( *(?:- +)?uses: +["']?)(?=[\w-]+/)""", re.MULTILINE)


def choose_template_forge(forge: str) -> str:
    """Return the forge whose templates this one runs."""
    if forge in LIKE_GITEA:
        return GITHUB
    return forge


def find_workflow_folder(root: Path, forge: str) -> str:
    """Return the folder for a workflow. A new one would hide the workflows of a later one."""
    for name in _FOLDERS[forge]:
        if _has_files(root / name):
            return name
    return _FOLDERS[forge][0]


def name_forge(workflow: str) -> str:
    """Return the forge to which the path of a workflow belongs."""
    for forge, folders in _FOLDERS.items():
        if workflow.startswith(folders[0]):
            return forge
    return GITLAB


def _has_files(path: Path) -> bool:
    # Git keeps no empty folder, so the forge never sees one.
    return any(file.is_file() for file in path.rglob("*"))


def adapt_workflow(text: str, forge: str) -> str:
    """Return a workflow or an action of GitHub, changed so that it works on a forge."""
    if forge not in LIKE_GITEA:
        return text
    # What a fork's job may do differs from GitHub: on Gitea, it can post its comment.
    text = _ABOUT_FORKS.sub("", text)
    # There the job "diff" reads no snapshot, and posts its own report. Since Gitea 1.26, a job
    # has only the permissions that it names.
    text = text.replace(_TO_READ_SNAPSHOT, "pull-requests: write # to comment")
    text = text.replace(_ABOUT_SNAPSHOT, "it compares the two commits, and posts its own report")
    # The server chooses where a short name leads, and Forgejo's choice has only some actions.
    return _SHORT_ACTION.sub(r"\1https://github.com/", text)


def describe_workflow_obstacles(root: Path, forge: str) -> Iterator[str]:
    """Yield a line for each obstacle that could keep the written workflows from starting."""
    if forge in LIKE_GITEA:
        yield (
            "The runner needs the label ubuntu-24.04, Node and git. Unless it has Ubuntu, it also"
            f" needs Python {PYTHON} with venv."
            f" See {wording.format_command('help')} pipelines#gitea"
        )
    if forge != GITHUB:
        return
    hidden = [
        other_forge for other_forge in LIKE_GITEA if _has_files(root / _FOLDERS[other_forge][0])
    ]
    if hidden:
        readers = "Gitea and Forgejo ignore" if GITEA in hidden else "Forgejo ignores"
        yield (
            f"Warning: {readers} {GITHUB_FOLDER}, because this repository has"
            f" {_FOLDERS[hidden[0]][0]}. Unless it is on GitHub, delete pic's workflows, and"
            f" repeat this command with --ci {hidden[0]}"
        )
