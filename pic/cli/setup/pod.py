"""Sets up a pod of the Helm chart: writes the stack file, checks Pangolin, and creates the sites.

This runs in an init container before each start of the pod. If it fails, the pod stays not ready,
and Kubernetes tries again with the API key that the Secret has by then.
"""

import hashlib
import socket
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from pic.backend.command import Command
from pic.cluster import events, listing, newt_secrets
from pic.cluster.listing import StatusError, Transport
from pic.core import logs, wording, yaml_text
from pic.core.errors import ClusterError, PicError, RefusedError, SettingsError
from pic.core.frozen import frozen
from pic.core.json_values import MalformedError, Raw, mapping, sequence, text
from pic.core.pod_wording import Chart, Pod
from pic.core.yaml_text import YamlError
from pic.engine.drive.engine import Engine
from pic.model.ingress import Owner
from pic.model.names import POD
from pic.model.notices import Level
from pic.planning.guard import refusals as guard
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile, short_name
from pic.targets.pangolin_api import provisioning

FAILED = "SetupFailed"


@frozen
class Values:
    """What the chart has derived from its values.

    Attributes:
        settings: The settings of the stack, without the prefix `pic:`.
        endpoint: The URL of Pangolin's dashboard.
        sites: The sites to create.
        key_secret: The name of the Secret with the API key.
    """

    settings: Raw
    endpoint: str
    sites: Sequence[str]
    key_secret: str

    @property
    def namespace(self) -> str:
        """The namespace of the release."""
        return text(self.settings.get("registerNamespace"))


def set_up(file: StackFile, path: Path, environment: Mapping[str, str]) -> None:
    """Write the stack file from the chart's values, and provide what the stack needs in Pangolin.

    Raises:
        PicError: A value is wrong, or a server does not answer. An Event of the pod says so too.
    """
    values = _read(path)
    wording.choose(Pod(chart=Chart(values.namespace, values.key_secret, tuple(values.sites))))
    transport = listing.connect(Settings(), environment)
    try:
        settings = _write_stack(file, values, transport, environment)
        _provide_sites(settings, values, transport, environment)
    except PicError as error:
        # An Event and the status of a container show one line.
        *first, last = str(error).split("\n")
        failure = PicError(". ".join([*(it.removesuffix(".") for it in first), last]))
        failure.exit_code = error.exit_code
        _tell_pod(transport, values.namespace, str(failure), environment)
        raise failure from error


def stack_id(cluster_id: str, namespace: str, stack: str) -> str:
    """Return the id of a stack that a pod has created. Its hosts in Pangolin carry this id.

    It is derived and stored nowhere, so no lost volume and no upgrade can change it.
    """
    return hashlib.sha256(f"{cluster_id}/{namespace}/{short_name(stack)}".encode()).hexdigest()[:16]


def _read(path: Path) -> Values:
    try:
        content = mapping(yaml_text.read(path), "the file")
        return Values(
            mapping(content.get("settings"), "settings"),
            text(content.get("endpoint")),
            [text(it) for it in sequence(content.get("sites"), "sites")],
            text(content.get("keySecret")),
        )
    except (OSError, YamlError, MalformedError) as error:
        raise SettingsError([f"--from-chart {path} cannot be read: {error}"]) from error


def _write_stack(
    file: StackFile, values: Values, transport: Transport, environment: Mapping[str, str]
) -> Settings:
    cluster_id = listing.read_cluster_id(transport, Settings())
    derived = stack_id(cluster_id, values.namespace, file.stack)
    given = {"clusterId": cluster_id, "stackId": derived, **values.settings}
    settings = stack_config.deployable(given, file.stack, environment).settings
    guard.check_cluster(cluster_id, settings)
    file.merge(given)
    if values.settings.keys().isdisjoint(("stackId", "clusterId")):
        _refuse_other_cluster(file, cluster_id, environment)
    logs.log(logs.INFO, f"stack {file.stack} has the id {settings.stack_id}")
    return settings


def _refuse_other_cluster(file: StackFile, cluster_id: str, environment: Mapping[str, str]) -> None:
    """Refuse the state of another cluster, which a derived `pic:clusterId` would never notice."""
    engine = Engine(file.root, file.stack, environment, command=Command(environment))
    deployed = mapping((engine.outputs() or {}).get("deployed"), "deployed")
    if (other := text(deployed.get("cluster"))) not in ("", cluster_id):
        raise RefusedError(
            f"the state of stack {file.stack} belongs to the cluster {other}, so give this release"
            f" another value for stack, or set {wording.setting('stackId')} to the old id if the"
            " stack has moved here"
        )


def _provide_sites(
    settings: Settings, values: Values, transport: Transport, environment: Mapping[str, str]
) -> None:
    if values.sites:
        # First, so that the key does not go to the dashboard if the two addresses are swapped.
        provisioning.check_endpoint(values.endpoint, settings.pangolin_ca, "pangolin.url")
    reader = provisioning.connect(settings, environment)
    for name in values.sites:
        secret = newt_secrets.NewtSecret(transport, values.namespace, newt_secrets.name_for(name))
        if provisioning.provide(reader, name, secret):
            logs.log(logs.INFO, f"created the site {name}, whose credentials are in the {secret}")
    provisioning.require(reader, settings.default_tunnel)


def _tell_pod(
    transport: Transport, namespace: str, message: str, environment: Mapping[str, str]
) -> None:
    name = environment.get("POD_NAME") or socket.gethostname()
    pod = Owner(namespace, name, environment.get("POD_UID", ""), POD)
    # The log has the message in any case, and it matters more than why no Event has it.
    with suppress(StatusError, ClusterError):
        events.post(transport, pod, Level.WARNING, FAILED, message)
