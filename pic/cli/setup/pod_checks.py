"""Checks the volume and the tunnel that a pod of the Helm chart needs in the cluster."""

import errno
import os
import tempfile
from collections.abc import Mapping
from pathlib import Path

from pic.backend import location, stores
from pic.cluster import listing
from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.errors import EngineError, SettingsError
from pic.model.operators import format_api_hint
from pic.settings.kinds import BY_NAME, TUNNEL
from pic.settings.parse import Settings
from pic.snapshot.parse import parse_identity


def check_volume(root: Path, claim: str, environment: Mapping[str, str]) -> None:
    """Write a temporary file to each folder of a `file://` backend, and remove it again.

    Args:
        root: The folder of the project.
        claim: The name of the volume's PersistentVolumeClaim; empty if it is not known.
        environment: Names the backend.

    Raises:
        EngineError: A folder cannot be written.
    """
    store = stores.make_folder_store(location.find_backend_url(root, environment), root)
    if store is None:
        return
    # A state that was copied into the volume may belong to another user than the volume does.
    below = (Path(folder) for folder, _, _ in os.walk(store.root))
    for folder in (store.root.parent, *below):
        try:
            with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
                file.write(b"pic")
        except OSError as error:
            volume = f"the volume {claim}" if claim else "the volume of the state"
            raise EngineError(
                f"user {os.getuid()} cannot write to {folder} in {volume} ({error.strerror}), so"
                f" {describe_volume_remedy(error)}"
            ) from error


def describe_volume_remedy(error: OSError) -> str:
    """Return the remedy for a failed write, as a clause."""
    if error.errno in (errno.ENOSPC, errno.EDQUOT):
        return "enlarge the volume, with state.volume.size"
    if error.errno == errno.EACCES:
        return (
            f"give its files to that user, as with chown -R {os.getuid()} on the node, or set"
            " pod.user to their owner"
        )
    return "choose another volume, with state.volume.storageClass or state.volume.existingClaim"


def check_tunnels(transport: Transport, settings: Settings) -> None:
    """Check that the operator has the tunnel which a plain Ingress would get.

    Raises:
        SettingsError: The tunnel is missing, or its namespace is not set.
        ClusterError: The tunnels cannot be listed, as without the operator's CRDs.
    """
    namespace = settings.tunnel_namespace
    default = settings.default_tunnel
    if settings.tunnel_namespaces:
        # Tenants may bring their tunnels later.
        return
    hint = format_api_hint(settings.pangolin_org)
    if not namespace:
        raise SettingsError(
            [
                f"{wording.name_setting('tunnelNamespace')} is not set, so set it to the namespace"
                f" of the operator's PangolinTunnels{hint}"
            ]
        )
    listed = listing.list_objects(transport, listing.Listing(BY_NAME[TUNNEL], namespace))
    names = sorted(name for _, name in map(parse_identity, listed))
    if not names:
        raise SettingsError(
            [
                f"namespace {namespace} has no PangolinTunnel, so create one there, or correct"
                f" {wording.name_setting('tunnelNamespace')}{hint}"
            ]
        )
    if default not in names and not settings.tunnel_class_mapping:
        raise SettingsError(
            [
                f"namespace {namespace} has no PangolinTunnel {default},"
                f" so set {wording.name_setting('defaultTunnel')} to one of its"
                f" tunnels ({', '.join(names)})"
            ]
        )
