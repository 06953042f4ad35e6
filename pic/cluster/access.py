"""Finds the cluster of a run, once, in the order of client-go.

The kubeconfig files of KUBECONFIG come first, or else the one in the home directory, and at last
the service account of a pod. pic:kubeconfig replaces KUBECONFIG, and pic:context selects a context.
"""

import os
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from pic.cluster import endpoint, kubeconfig
from pic.cluster.endpoint import ServerAccess
from pic.cluster.pinned import (
    Pinned,
    format_files,
    make_file_error,
    make_no_access_error,
    pin_context,
)
from pic.core import named_files, wording
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
lazy from pic.cluster import credentials

SERVICE_ACCOUNT = Path("/var/run/secrets/kubernetes.io/serviceaccount")
IN_CLUSTER = "in-cluster"  # the name of the context that stands for a service account
# An HTTP library quotes a header that it refuses, so a token must never get that far.
_HEADER = re.compile(r"[ -~]*")


@dataclass(frozen=True, slots=True)
class ClusterAccess:
    """The cluster of a run, and how to read the credentials for it.

    Attributes:
        pinned: Leads to this cluster only.
        read: Reads the credentials of a pinned context.
        latest: Reads the same context from its source again; None if it is not there any more.
    """

    pinned: Pinned
    read: Callable[[Pinned], ServerAccess]
    latest: Callable[[], Pinned | None]

    def read_initial_credentials(self) -> ServerAccess:
        """Return the credentials that the context had when the run began.

        Raises:
            ClusterError: They cannot be read.
        """
        return _require_valid_token(self.read(self.pinned))

    def read_current_credentials(self) -> ServerAccess:
        """Return the credentials that the context has now, for the same cluster.

        Raises:
            ClusterError: They cannot be read.
        """
        latest = self.latest()
        # A context of this name may lead to another cluster by now, which has other credentials.
        # A file without the user must not make the run anonymous.
        if latest and latest.cluster == self.pinned.cluster and latest.user:
            return _require_valid_token(self.read(latest))
        return self.read_initial_credentials()

    def check_unchanged(self, now: ClusterAccess) -> None:
        """Check that the kubeconfig still leads to this cluster.

        Raises:
            ClusterError: It leads to another one.
        """
        if now.pinned.cluster != self.pinned.cluster:
            remedy = f"Set {wording.name_setting('context')} to {self.pinned.context}"
            if not wording.is_component():
                remedy += f", or use {wording.format_command('up')}, which keeps to one cluster"
            raise ClusterError(
                f"the kubeconfig led to {self.pinned.server} when this run began, and now leads to"
                f" {now.pinned.server}. This run stops and deletes nothing. {remedy}"
            )


def _require_valid_token(access: ServerAccess) -> ServerAccess:
    if not _HEADER.fullmatch(access.authorization):
        raise make_no_access_error("the token has a character that a header cannot contain")
    return access


def resolve_access(
    settings: Settings,
    environment: Mapping[str, str],
    *,
    in_subprocess: bool = False,
    service_account: Path = SERVICE_ACCOUNT,
) -> ClusterAccess:
    """Return the access to the cluster that kubectl would use.

    Args:
        settings: Name the kubeconfig and the context.
        environment: Holds KUBECONFIG and HOME, or the address of the API server in a pod.
        in_subprocess: Ask an `auth-provider` in a process of its own, which saves this one 20 MB.
        service_account: The folder with the files of a pod's service account.

    Raises:
        ClusterError: The configuration is missing or unusable.
    """
    files = list_kubeconfig_files(settings, environment)
    is_in_pod = endpoint.is_in_pod(environment, service_account)
    if settings.kubeconfig or settings.context or not is_in_pod:
        _require_named_file(files, settings, environment)
    if pinned := pin_context(files, settings.context):

        def fetch_provider_token(current: Pinned) -> str:
            if in_subprocess:
                return kubeconfig.fetch_authorization_in_subprocess(current, environment)
            return kubeconfig.fetch_authorization(current)

        def read_credentials(current: Pinned) -> ServerAccess:
            return credentials.read(current, environment, fetch_provider_token)

        return ClusterAccess(pinned, read_credentials, lambda: pin_context(files, pinned.context))
    if settings.kubeconfig or not is_in_pod:
        raise make_no_access_error(_describe_missing_context(files))
    return _make_pod_access(environment, service_account)


def _require_named_file(
    files: Sequence[Path], settings: Settings, environment: Mapping[str, str]
) -> None:
    """Refuse a setting or a KUBECONFIG of which no entry exists."""
    value = settings.kubeconfig or environment.get("KUBECONFIG", "")
    if not _split_paths(value) or any(map(named_files.exists, files)):
        return
    try:
        files[0].stat()
    except OSError as error:
        name = wording.name_setting("kubeconfig") if settings.kubeconfig else "KUBECONFIG"
        raise make_file_error(name, error, value) from None


def list_kubeconfig_files(settings: Settings, environment: Mapping[str, str]) -> Sequence[Path]:
    """Return the kubeconfig files of a run, which need not exist."""
    if settings.kubeconfig:
        # Unlike KUBECONFIG, a setting gets no shell that would replace the tilde.
        # `Path.expanduser` would raise an error for a tilde before an unknown name.
        expanded = map(os.path.expanduser, _split_paths(settings.kubeconfig))
        return [Path(path) for path in expanded]
    if paths := environment.get("KUBECONFIG"):
        return [Path(path) for path in _split_paths(paths)]
    return [locate_home_kubeconfig(environment)]


def locate_home_kubeconfig(environment: Mapping[str, str]) -> Path:
    """Return the kubeconfig in the home directory, which need not exist."""
    # Windows has the second variable only.
    return Path(environment.get("HOME") or environment.get("USERPROFILE", "")) / ".kube" / "config"


def find_plugin_problems(
    settings: Settings, environment: Mapping[str, str], service_account: Path = SERVICE_ACCOUNT
) -> list[str]:
    """Return why the engine's Kubernetes plugin could reach another cluster than this process.

    This concerns an engine that pic has not started, so that it has the environment of the user.

    Args:
        settings: Name the kubeconfig and the context.
        environment: The environment of the engine.
        service_account: The folder with the files of a pod's service account.
    """
    or_up = "" if wording.is_component() else f", or use {wording.format_command('up')}"
    ambient = list_kubeconfig_files(replace(settings, kubeconfig=""), environment)
    if settings.kubeconfig and list_kubeconfig_files(settings, environment) != ambient:
        if not named_files.is_plain_path(settings.kubeconfig):
            name = wording.name_setting("kubeconfig")
            return [named_files.describe_needed_file(name, "not found")]
        return [
            f"the engine's Kubernetes plugin does not know {wording.name_setting('kubeconfig')}:"
            f" run with KUBECONFIG={settings.kubeconfig}{or_up}"
        ]
    home = locate_home_kubeconfig(environment)
    chosen = settings.context or environment.get("KUBECONFIG")
    if chosen or not home.exists() or not endpoint.is_in_pod(environment, service_account):
        return []
    return [
        f"this pod has a service account and {home}, which may lead to different clusters: run with"
        f" KUBECONFIG={home}, remove that file{or_up}"
    ]


def _split_paths(paths: str) -> list[str]:
    return [path for path in paths.split(os.pathsep) if path]


def _describe_missing_context(files: Sequence[Path]) -> str:
    places = format_files(files)
    if not any(map(named_files.exists, files)):
        return f"there is no kubeconfig at {places}"
    return f"there is no current context in {places}"


def _make_pod_access(environment: Mapping[str, str], folder: Path) -> ClusterAccess:
    def read_credentials(_: Pinned) -> ServerAccess:
        try:
            return endpoint.read_in_cluster_access(environment, folder)
        except (OSError, ValueError) as error:
            raise make_no_access_error(str(error)) from error

    # Kubernetes renews the token in its file, so the file is named and not its content.
    cluster = {
        "server": endpoint.build_in_cluster_url(environment),
        "certificate-authority": str(folder / "ca.crt"),
    }
    user = {"tokenFile": str(folder / "token")}
    return ClusterAccess(Pinned(IN_CLUSTER, cluster, user), read_credentials, lambda: None)
