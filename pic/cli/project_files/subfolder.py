"""Makes the text of a review or a schedule use a project in a subfolder of its repository.

`pic.settings.workflows` reads the folder back from these lines.
"""

import re

from pic.cli.project_files import forges
from pic.core.errors import SettingsError

# GitLab expands variables and patterns in the path of an artifact, GitHub has its expressions, and
# Python makes no environment below a colon. No quoting serves them all.
_UNUSABLE = re.compile(r"[^\w ./@+-]")


def check_name(folder: str) -> None:
    """Refuse a folder that a workflow cannot name between double quotes.

    Raises:
        SettingsError: Its path has such a character.
    """
    if found := _UNUSABLE.search(folder):
        raise SettingsError(
            [
                f"a job cannot use the folder {folder!r}, because its path has the character"
                f" {found[0]!r}. pic wrote nothing. Use a path with only letters, digits, spaces"
                " and the characters . _ - + @"
            ]
        )


def adapt_schedule(text: str, forge: str, folder: str) -> str:
    """Return a schedule whose commands run in a folder. An empty folder means the root."""
    if not folder:
        return text
    if forge != forges.GITLAB:
        defaults = f'    defaults: {{run: {{working-directory: "./{folder}"}}}}\n'
        # The input of an action starts at the root, whatever the working directory is.
        text = re.sub(r"(?<=python-version-file: )[\w.-]+", rf'"./{folder}/\g<0>"', text)
        return text.replace("    steps:\n", f"{defaults}    steps:\n")
    # The path of an artifact starts at the root, wherever the script has ended.
    text = re.sub(r"pic-summary\.md|pic-refused\.xml", rf'"{folder}/\g<0>"', text)
    return text.replace("  script:\n", f'  script:\n    - cd "./{folder}"\n')


def adapt_review(text: str, stack_file: str) -> str:
    """Return a review that reads a stack file. It stays at the root, to see all manifests."""
    return re.sub(r"(?m)^( +)(?=--manifests )", rf'\1--settings "./{stack_file}"\n\1', text)
