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
        or _of_login(environment)
    )
    return stores.absolute(url, root)


def _of_login(environment: Mapping[str, str]) -> str:
    folder = (
        environment.get("PULUMI_CREDENTIALS_PATH")
        or environment.get("PULUMI_HOME")
        or Path(environment.get("HOME") or Path.home(), ".pulumi")
    )
    try:
        content = Path(folder, "credentials.json").read_text(encoding="utf-8")
        return str(json.loads(content)["current"] or "")
    except (OSError, ValueError, KeyError, TypeError):
        return ""
