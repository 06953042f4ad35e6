"""Finds the backend that the Pulumi CLI uses for a project."""

import json
import os
import re
import subprocess
from collections.abc import Mapping
from functools import cache
from pathlib import Path

from pic.backend import stores
from pic.core import text_files
from pic.settings import project_file
lazy from pic.backend import installation

# With PULUMI_CREDENTIAL_STORE, the file of the login has this key, and only the CLI can read it.
_ENCRYPTED = "$pulumiSecureStore"
_WHOAMI_SECONDS = 30
_USER_INFO = re.compile(r"//[^/]*@")


def find_backend_url(root: Path, environment: Mapping[str, str] = os.environ) -> str:
    """Return the URL of the backend that the CLI uses for a project; empty if none is configured.

    The order is that of GetCurrentCloudURL of pulumi/pulumi: the environment, the project file, the
    last login. A relative path counts from the project's folder, where pic runs the CLI.
    """
    url = (
        environment.get("PULUMI_BACKEND_URL")
        or project_file.read_backend(root)
        or _read_login_backend(root, environment)
    )
    return stores.make_absolute_url(url, root)


def format_url(url: str) -> str:
    """Return the URL of a backend for a message. Its account and its query may have a secret."""
    return _USER_INFO.sub("//…@", url).partition("?")[0]


def has_encrypted_login(environment: Mapping[str, str]) -> bool:
    """Say whether the login is encrypted. Then it may have a backend that pic cannot find out."""
    return _ENCRYPTED in _read_login(environment)


def _read_login_backend(root: Path, environment: Mapping[str, str]) -> str:
    login = _read_login(environment)
    if _ENCRYPTED in login:
        return _run_whoami(root, frozenset(environment.items()), str(login))
    return str(login.get("current") or "")


def _read_login(environment: Mapping[str, str]) -> Mapping[str, object]:
    folder = (
        environment.get("PULUMI_CREDENTIALS_PATH")
        or environment.get("PULUMI_HOME")
        or Path(environment.get("HOME") or Path.home(), ".pulumi")
    )
    try:
        login = json.loads(text_files.read(Path(folder, "credentials.json")))
    except OSError, ValueError:
        return {}
    return login if isinstance(login, dict) else {}


@cache
def _run_whoami(root: Path, variables: frozenset[tuple[str, str]], _login: str) -> str:
    """Return the backend that the CLI names; empty if it fails. A new `_login` asks again."""
    environment = dict(variables, PULUMI_SKIP_UPDATE_CHECK="true")
    cli = installation.find_cli(environment)
    if not cli:
        return ""
    try:
        result = subprocess.run(  # noqa: S603 - the installed CLI, without a shell
            [cli, "whoami", "--json", "--non-interactive"],
            cwd=root,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            check=True,
            timeout=_WHOAMI_SECONDS,
        )
        return str(json.loads(result.stdout)["url"] or "")
    except OSError, subprocess.SubprocessError, ValueError, KeyError, TypeError:
        return ""
