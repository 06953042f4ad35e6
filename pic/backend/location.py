"""Finds the backend that the Pulumi CLI uses for a project."""

import json
import os
from collections.abc import Mapping
from pathlib import Path

from pic.backend import stores
from pic.settings import project_file


def backend_url(root: Path, environment: Mapping[str, str] = os.environ) -> str:
    """Return the URL of the backend that the CLI uses for a project; empty if none is configured.

    The order is that of GetCurrentCloudURL of pulumi/pulumi: the environment, the project file, the
    last login. A relative path counts from the project's folder, where pic runs the CLI.
    """
    url = (
        environment.get("PULUMI_BACKEND_URL")
        or project_file.backend(root)
        or _of_login(_credentials(environment))
    )
    return stores.absolute(url, root)


def _credentials(environment: Mapping[str, str]) -> Path:
    folder = environment.get("PULUMI_CREDENTIALS_PATH") or environment.get("PULUMI_HOME")
    if folder:
        return Path(folder) / "credentials.json"
    return Path(environment.get("HOME") or Path.home()) / ".pulumi" / "credentials.json"


def _of_login(file: Path) -> str:
    try:
        return str(json.loads(file.read_text(encoding="utf-8"))["current"] or "")
    except (OSError, ValueError, KeyError, TypeError):
        return ""
