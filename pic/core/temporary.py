"""Chooses the folder for temporary files, many of which have a secret.

Python's own choice ends with the current folder. That is the user's Git project, where a killed
run would leave a kubeconfig for the next commit. So each use of `tempfile` names this folder.
"""

import os
import tempfile
from pathlib import Path

from pic.core.errors import SettingsError

_VARIABLES = ("TMPDIR", "TEMP", "TMP")
_SYSTEM_FOLDERS = ("/tmp", "/var/tmp")  # noqa: S108 - `tempfile` makes private files there


def choose_folder() -> Path:
    """Return the first temporary folder that takes a file.

    Raises:
        SettingsError: None does.
    """
    problems = []
    for folder in _list_folders():
        try:
            with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
                file.write(b"pic")
        except OSError as error:
            problems.append(f"{folder}: {error.strerror}")
        else:
            return Path(folder).absolute()
    problem = f"pic cannot write a temporary file ({'; '.join(problems)})"
    raise SettingsError([f"{problem}. Make room, or set TMPDIR to another folder"])


def _list_folders() -> list[str]:
    # A job sets `tempdir` to the folder that its runner empties. A library may have set it to the
    # current folder.
    if tempfile.tempdir and Path(tempfile.tempdir) != Path.cwd():
        return [tempfile.tempdir]
    named = filter(None, map(os.environ.get, _VARIABLES))
    return list(dict.fromkeys((*named, *_SYSTEM_FOLDERS)))
