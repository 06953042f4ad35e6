"""Serves the provider of public hosts: `python -m pic.pangolin_api.plugin ENGINE_ADDRESS`."""

import gc
import os
from collections.abc import Mapping

if __name__ == "__main__":
    # The imports make many objects and no garbage. `serving` turns the collector on again.
    gc.disable()

from pic.backend import processes
from pic.core import lazy_imports, pod_wording, wording
from pic.engine.drive import selection
from pic.targets.base import serving
from pic.targets.pangolin_api.client.client import ApiServer, Client, connect
from pic.targets.pangolin_api.client.model import CredentialValue
from pic.targets.pangolin_api.provider.operations import ReadSecret
from pic.targets.pangolin_api.provider.provider import Connect, OpenSecrets, PangolinProvider
lazy from pic.pangolin_api.secrets import Secrets


def make_connector(environment: Mapping[str, str]) -> Connect:
    """Return a function that connects with the key of the environment."""

    def connect_to_server(server: ApiServer) -> Client:
        return connect(server, environment)

    return connect_to_server


def make_secrets_opener(environment: Mapping[str, str]) -> OpenSecrets:
    """Return a function that leads to the Secrets of a cluster."""

    def open_secrets(kubeconfig: str, context: str) -> ReadSecret:
        # The cluster's code doubles the time to start, so only a stack with Secrets loads it. The
        # engine asks for this when it configures the provider, right after the start.
        secrets = Secrets(kubeconfig, context, environment)
        lazy_imports.resolve_names(serving.UNUSED)

        def read_credential(credential: str, stamp: str) -> CredentialValue:
            login = secrets(credential, stamp)
            return CredentialValue(login.value, login.user)

        return read_credential

    return open_secrets


def main(environment: Mapping[str, str]) -> None:
    """Serve until the engine ends.

    The engine passes its own address as an argument, for log lines that this provider does not
    send.
    """
    wording.set_renderer(pod_wording.make_inherited_renderer(environment))
    provider = PangolinProvider(
        make_connector(environment),
        secrets=make_secrets_opener(environment),
        finds_edits=_find_operation() == "refresh",
    )
    serving.run_provider(provider)


def _find_operation() -> str:
    """Return the operation of the CLI that has started this plugin; empty if that is unknown."""
    # The parent is the CLI, whatever its name is, unless a wrapper stands between the two.
    of_parent = selection.parse_operation(processes.read_arguments(os.getppid()))
    return of_parent or selection.parse_operation(processes.read_cli_arguments())


if __name__ == "__main__":
    main(os.environ)
