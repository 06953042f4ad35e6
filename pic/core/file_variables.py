"""Keeps other programs from quoting a credential in a variable that should name its file.

Pulumi and the libraries of state backends quote a path that they cannot open, and pic relays their
errors. Pulumi also rewrites the path, so a search of its output could miss the value.
"""

from collections.abc import Mapping
from pathlib import Path

from pic.core import named_files

PASSPHRASE = "PULUMI_CONFIG_PASSPHRASE_FILE"  # noqa: S105 - the name of a variable
OF_BACKENDS = (
    "AWS_CA_BUNDLE",
    "AWS_CONFIG_FILE",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
    "AWS_SHARED_CREDENTIALS_FILE",
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AZURE_CLIENT_CERTIFICATE_PATH",
    "AZURE_FEDERATED_TOKEN_FILE",
    "GOOGLE_APPLICATION_CREDENTIALS",
    "PGPASSFILE",
    "PGSSLCERT",
    "PGSSLKEY",
    "VAULT_CLIENT_CERT",
    "VAULT_CLIENT_KEY",
)


def hide_in_environment(environment: Mapping[str, str], folder: Path = Path()) -> dict[str, str]:
    """Return the environment for a child, with a description in place of each doubtful value.

    The description names no file either. So the child fails only if it would have failed anyway.

    Args:
        environment: The variables as the user has set them.
        folder: The folder in which the child starts.
    """
    result = dict(environment)
    for name in (PASSPHRASE, *_list_doubtful_variables(environment)):
        if environment.get(name) and not named_files.exists(folder / environment[name]):
            result[name] = _make_placeholder(name)
    return result


def hide_in_text(text: str, environment: Mapping[str, str]) -> str:
    """Return the error of a library in this process, without the doubtful values."""
    for name in _list_doubtful_variables(environment):
        text = text.replace(environment[name], _make_placeholder(name))
    return text


def _list_doubtful_variables(environment: Mapping[str, str]) -> list[str]:
    # A plain path stays, because a program may expand its tilde, or create the file.
    given = [name for name in OF_BACKENDS if environment.get(name)]
    return [name for name in given if not named_files.is_plain_path(environment[name])]


def _make_placeholder(name: str) -> str:
    return f"<{named_files.describe_needed_file(name, 'not found')}>"
