"""Asks the official client for the token of a user with an `auth-provider`.

    python -m pic.cluster.kubeconfig < KUBECONFIG

prints the Authorization header, or prints an error and exits with 1. Input and output are secrets,
so they only ever go through a pipe. A watcher uses this command, because the client would take
20 MB of its memory for as long as it runs.
"""

import subprocess
import sys
from collections.abc import Mapping

lazy from kubernetes import client, config

from pic.cluster.pinned import WRONG_FORM, Pinned, make_file_error, make_no_access_error
from pic.core import yaml_text
from pic.core.errors import ClusterError

# The client's errors for a value of the wrong form; their text may contain the value.
_MALFORMED = (ValueError, KeyError, TypeError, AttributeError)


def fetch_authorization(pinned: Pinned) -> str:
    """Return the Authorization header that the provider of a context gives.

    Raises:
        ClusterError: It gives none.
    """
    return _fetch_with_client(pinned.format_kubeconfig())


def _fetch_with_client(text: str) -> str:
    configuration = client.Configuration()
    try:
        config.load_kube_config_from_dict(  # type: ignore[no-untyped-call]
            yaml_text.parse(text),
            client_configuration=configuration,
            persist_config=False,  # a renewed token must not change the user's file
        )
        token = configuration.auth_settings().get("BearerToken")
    except config.ConfigException as error:
        raise make_no_access_error(str(error)) from error
    except OSError as error:
        name = "a path of the auth-provider"
        raise make_file_error(name, error, str(error.filename)) from None
    except _MALFORMED:
        raise make_no_access_error(WRONG_FORM) from None
    # The client would go on anonymously.
    if not token or not token["value"]:
        raise make_no_access_error("the auth-provider of the user gives no token: log in again")
    return str(token["value"]).strip()


def fetch_authorization_in_subprocess(pinned: Pinned, environment: Mapping[str, str]) -> str:
    """Return the same header as `fetch_authorization`, fetched by a process of its own.

    Raises:
        ClusterError: The provider gives no token.
    """
    try:
        result = subprocess.run(
            [sys.executable, "-m", __name__],
            input=pinned.format_kubeconfig(),
            capture_output=True,
            text=True,
            check=False,
            env=dict(environment),
            timeout=120,
        )
    except subprocess.TimeoutExpired as error:
        raise make_no_access_error(
            f"the auth-provider gave no token in {error.timeout:g} s"
        ) from None
    if result.returncode == 0:
        return result.stdout.strip()
    raise ClusterError(
        result.stderr.strip() or make_no_access_error(f"exit code {result.returncode}")
    )


def main(text: str) -> str:
    """Return the header for a kubeconfig, or exit with the error."""
    try:
        return _fetch_with_client(text)
    except ClusterError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    sys.stdout.write(main(sys.stdin.read()))
