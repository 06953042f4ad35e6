"""Sets up a pod of the Helm chart: writes the stack file, checks the values, and creates the sites.

This runs in an init container before each start of the pod. If it fails, the pod stays not ready,
and Kubernetes tries again with the API key that the Secret has by then. A site is no resource of
Pulumi, because the state must not hold the secret of its newt.
"""

import socket
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from pic.backend.command import Command
from pic.cli.setup import pod_checks
from pic.cluster import events, listing, newt_secrets
from pic.cluster.listing import StatusError, Transport
from pic.core import logs, pod_wording, wording, yaml_text
from pic.core.errors import (
    ClusterError,
    FailureClass,
    PangolinError,
    PicError,
    PiholeError,
    RefusedError,
    SettingsError,
    TargetError,
)
from pic.core.json_values import MalformedError, Raw, as_list, as_map, as_str
from pic.core.pangolin_proxy import choose_proxy
from pic.core.pod_wording import Chart, Pod
from pic.core.remedies import Set
from pic.core.yaml_text import YamlError
from pic.engine.drive.engine import Engine
from pic.model.ingress import Owner
from pic.model.names import POD
from pic.model.notices import Level
from pic.planning.guard import refusals as guard
from pic.planning.ownership import rebuild
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from pic.settings.targets import TargetName
from pic.targets import registry
from pic.targets.pangolin_api import provisioning

FAILED = "SetupFailed"


@dataclass(frozen=True, slots=True)
class ChartValues:
    """The settings and sites that the chart has derived from its values.

    Attributes:
        settings: The settings of the stack, without the prefix `pic:`.
        endpoint: The URL of Pangolin's dashboard; empty without the Integration API.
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
        return as_str(self.settings.get("registerNamespace"))


def set_up(file: StackFile, path: Path, environment: Mapping[str, str]) -> None:
    """Write the stack file from the chart's values, check the targets, and create the sites.

    Raises:
        PicError: A value is wrong, or a server does not answer. An Event of the pod says so too.
    """
    values = _read_chart_values(path)
    chart = pod_wording.parse_chart_variable(environment) or Chart(
        values.namespace, values.key_secret
    )
    # No advice may lead into this pod, which does not run yet.
    wording.set_renderer(Pod(chart=replace(chart, sites=tuple(values.sites), workload="")))
    transport = listing.connect(Settings(), environment)
    try:
        pod_checks.check_volume(file.root, chart.claim, environment)
        settings = _write_stack(file, values, transport, environment)
        unavailable = _prepare_targets(file, settings, values, transport, environment)
    except PicError as error:
        failure = PicError(_format_in_one_line(error))
        failure.exit_code = error.exit_code
        _post_failure_event(transport, values.namespace, str(failure), environment)
        raise failure from error
    if unavailable:
        message = f"{_format_in_one_line(unavailable)}. The pod starts for its other target"
        logs.log(logs.WARN, message)
        _post_failure_event(transport, values.namespace, message, environment)


def _format_in_one_line(error: PicError) -> str:
    """Join the problems of an error, since an Event and the status of a container show one line."""
    *first, last = str(error).split("\n")
    return ". ".join([*(line.removesuffix(".") for line in first), last])


def _read_chart_values(path: Path) -> ChartValues:
    try:
        content = as_map(yaml_text.read(path), "the file")
        return ChartValues(
            as_map(content.get("settings"), "settings"),
            as_str(content.get("endpoint")),
            [as_str(site) for site in as_list(content.get("sites"), "sites")],
            as_str(content.get("keySecret")),
        )
    except (OSError, YamlError, MalformedError) as error:
        raise SettingsError([f"--from-chart {path} cannot be read: {error}"]) from error


def _write_stack(
    file: StackFile, values: ChartValues, transport: Transport, environment: Mapping[str, str]
) -> Settings:
    cluster_id = listing.read_cluster_id(transport, Settings())
    derived = stack_config.derive_stack_id(cluster_id, values.namespace, file.stack)
    given = {"clusterId": cluster_id, "stackId": derived, **values.settings}
    settings = stack_config.load_for_deployment(given, file.stack, environment).settings
    guard.check_cluster(cluster_id, settings)
    file.write_settings(given)
    if values.settings.keys().isdisjoint(("stackId", "clusterId")):
        _refuse_other_cluster(file, settings, environment)
    logs.log(logs.INFO, f"stack {file.stack} has the id {settings.stack_id}")
    return settings


def _refuse_other_cluster(
    file: StackFile, settings: Settings, environment: Mapping[str, str]
) -> None:
    """Refuse the state of another cluster, which a derived `pic:clusterId` would never notice."""
    engine = Engine(file.root, file.stack, environment, command=Command(environment))
    deployed = as_map((engine.read_outputs() or {}).get("deployed"), "deployed")
    if (other := as_str(deployed.get("cluster"))) not in ("", settings.cluster_id):
        old_id = stack_config.derive_stack_id(other, settings.register_namespace, file.stack)
        step = Set("stackId", f'"{old_id}"')
        raise RefusedError(
            f"the state of stack {file.stack} belongs to the cluster {other}, so give this release"
            f" another value for stack. {rebuild.format_advice(settings, [step])}"
        )


def _prepare_targets(
    file: StackFile,
    settings: Settings,
    values: ChartValues,
    transport: Transport,
    environment: Mapping[str, str],
) -> TargetError | None:
    """Return the error of a target for which the other one need not wait.

    Raises:
        PicError: The pod could do nothing, or its site is not known to exist.
    """
    can = settings.capabilities
    outage = None
    if can.objects:
        pod_checks.check_tunnels(transport, settings)
    if can.named_sites:
        outage = _provide_sites(settings, values, transport, environment)
    if outage and not (can.records and _has_sites(values, transport)):
        raise outage
    of_pihole = _probe_pihole(file, settings, environment) if can.records else None
    # Nothing about Pi-hole may keep a block or a login from reaching a host.
    if of_pihole and not can.hosts:
        raise of_pihole
    return outage or of_pihole


def _probe_pihole(
    file: StackFile, settings: Settings, environment: Mapping[str, str]
) -> PiholeError | None:
    target = registry.load_target(TargetName.PIHOLE)
    review = target.review_setup(file, settings, environment, lambda _: "", has_site=False)
    if review and review.unchecked:
        return PiholeError("\n".join(map(str, review.unchecked)))
    return None


def _provide_sites(
    settings: Settings, values: ChartValues, transport: Transport, environment: Mapping[str, str]
) -> PangolinError | None:
    """Create the missing sites, or return the error that shows Pangolin to be down.

    Raises:
        PicError: A value is wrong.
    """
    silent_dashboard = None
    if values.sites:
        # First, so that the key does not go to the dashboard if the two addresses are swapped.
        silent_dashboard = _run_and_catch_outage(
            lambda: provisioning.check_endpoint(
                values.endpoint, settings.pangolin_ca, "pangolin.url", choose_proxy(environment)
            )
        )
    if not silent_dashboard:
        return _run_and_catch_outage(
            lambda: _create_sites(settings, values, transport, environment)
        )
    if not _has_sites(values, transport):
        raise silent_dashboard
    if _run_and_catch_outage(lambda: provisioning.connect_to_pangolin(settings, environment)):
        return silent_dashboard
    # The API answers, so Pangolin is up, and the address of the dashboard is wrong.
    raise silent_dashboard


def _run_and_catch_outage(step: Callable[[], object]) -> PangolinError | None:
    """Run a step, and return its error if a later try may succeed with the same values."""
    try:
        step()
    except PangolinError as error:
        if error.kind not in (FailureClass.TEMPORARY, FailureClass.RATE_LIMITED):
            raise
        return error
    return None


def _create_sites(
    settings: Settings, values: ChartValues, transport: Transport, environment: Mapping[str, str]
) -> None:
    reader = provisioning.connect_to_pangolin(settings, environment)
    for name in values.sites:
        secret = _locate_newt_secret(transport, values, name)
        if provisioning.ensure_site(reader, name, secret):
            logs.log(logs.INFO, f"created the site {name}, whose credentials are in the {secret}")
    provisioning.require_sites(reader, settings.default_tunnel)


def _has_sites(values: ChartValues, transport: Transport) -> bool:
    """Say whether an earlier pod has seen each site that the setup is to create."""
    found = (_locate_newt_secret(transport, values, name).read() for name in values.sites)
    return all(credentials and credentials.site for credentials in found)


def _locate_newt_secret(
    transport: Transport, values: ChartValues, site: str
) -> newt_secrets.NewtSecret:
    return newt_secrets.NewtSecret(
        transport, values.namespace, newt_secrets.format_secret_name(site)
    )


def _post_failure_event(
    transport: Transport, namespace: str, message: str, environment: Mapping[str, str]
) -> None:
    name = environment.get("POD_NAME") or socket.gethostname()
    pod = Owner(namespace, name, environment.get("POD_UID", ""), POD)
    # The log has the message in any case, and it matters more than why no Event has it.
    with suppress(StatusError, ClusterError):
        events.post(transport, pod, Level.WARNING, FAILED, message)
