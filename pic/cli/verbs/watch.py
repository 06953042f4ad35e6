"""Implements `pic watch`: stays, follows the cluster, and deploys each change of its Ingresses."""

import argparse
import gc
import os
import secrets
import shlex
import socket
import sys
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from pic.cli import common
from pic.cli.setup import variables
from pic.cluster import listing
from pic.cluster.listing import ClusterAccess
from pic.core import logs, text_files, wording
from pic.core.errors import RefusedError, SettingsError
from pic.core.version import installed_version
from pic.run.stack_config import StackConfig
from pic.settings.kinds import choose_register_namespace
from pic.settings.stack_file import StackFile
from pic.watch import preload, watcher
from pic.watch.leader import TIMEOUTS, Leader, format_lease_name
from pic.watch.loop import StopReason
from pic.watch.runner.runs import RunLimits
from pic.watch.schedule import Intervals
from pic.watch.status import http_server, page
from pic.watch.status.health import Health, serve
from pic.watch.status.http_server import Pages
from pic.watch.status.probes import MaxAges
from pic.watch.wakeup import Wakeup, stop_on_signals
from pic.watch.watcher import WatchConfig

# Reading more of the history would keep a reader of the page waiting.
PAGE_DEPLOYMENTS = "10"
# Kubernetes puts the namespace of a pod into this file of the pod.
NAMESPACE_FILE = Path("/var/run/secrets/kubernetes.io/serviceaccount/namespace")


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "watch",
        f"Watch the cluster, and run {pic} up whenever there is something to deploy. pic checks"
        " within seconds of a change, and every pic:resyncPeriod. Only one run is active at a"
        " time.\n\n"
        "pic retries a failed run after 30 s, and doubles the delay up to 5 min. A run that was"
        " refused, or that had invalid settings, is retried only after a change.\n\n"
        "On SIGTERM, the watcher stops its run cleanly and exits with code 0. When the stack file"
        " changes, the watcher restarts with the new settings.\n\n"
        "In a project without a stack file, such as pic's image, the variables PIHOLE_URL,"
        " PIHOLE_API_TOKEN and DEFAULT_TARGET_IP are enough to keep records in Pi-hole.",
        f"  {pic} watch --stack prod\n"
        f"  {pic} watch --stack prod --listen 127.0.0.1:9090 --log-format json\n"
        f"  {pic} watch --stack prod --no-leader-elect --listen ''     on a workstation",
    )
    verb.add_argument(
        "--listen",
        type=_parse_address,
        default=("", 8080),
        metavar="ADDR",
        help="serve /healthz, /readyz and /metrics at HOST:PORT, or nothing if empty"
        " (default: :8080)",
    )
    verb.add_argument(
        "--page",
        action="store_true",
        help="also serve the exposure page at /. Everyone who can connect can read the page",
    )
    verb.add_argument(
        "--page-listen",
        type=_parse_address,
        metavar="ADDR",
        help="with --page, serve the page at this HOST:PORT instead, apart from health and metrics",
    )
    verb.add_argument(
        "--publish",
        action=argparse.BooleanOptionalAction,
        help=(
            f"publish the status in pic:registerNamespace, for {pic} status and {pic} explain, and"
            f" deploy what {pic} acknowledge approves there (default: only in a pod)"
        ),
    )
    _add_time_flags(verb)
    _add_election_flags(verb)
    # Its log is read later, so each line needs its time and level.
    verb.set_defaults(run=run, log_format=logs.LogFormat.TEXT.value)


def _add_time_flags(verb: argparse.ArgumentParser) -> None:
    verb.add_argument(
        "--grace",
        type=common.seconds,
        default=25.0,
        metavar="SECONDS",
        help="how long a run may take to stop. Keep it below the pod's"
        " terminationGracePeriodSeconds (default: 25)",
    )
    verb.add_argument(
        "--run-timeout",
        type=common.seconds,
        default=900.0,
        metavar="SECONDS",
        help="how long a run may take before pic stops it (default: 900)",
    )


def _add_election_flags(verb: argparse.ArgumentParser) -> None:
    verb.add_argument(
        "--leader-elect",
        action=argparse.BooleanOptionalAction,
        help="start runs only while holding a Lease (default: only in a pod)",
    )
    verb.add_argument(
        "--lease-namespace",
        metavar="NAME",
        help="the namespace of the Lease pic-STACK (default: the namespace of the pod)",
    )


def _parse_address(value: str) -> tuple[str, int] | None:
    """Read HOST:PORT; an empty value is None.

    Raises:
        argparse.ArgumentTypeError: The value has another form.
    """
    if not value:
        return None
    host, _, port = value.rpartition(":")
    if not port.isdecimal() or int(port) > 65535:
        raise argparse.ArgumentTypeError(f"{value!r} is not HOST:PORT")
    return host.strip("[]"), int(port)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Watch until a signal; restart the watcher when the settings change."""
    # pic turns the garbage collector off, because other verbs end before it would matter.
    gc.enable()
    # The runs inherit this, and so they advise the same way to approve.
    publishes = "true" if _should_publish(options, environment) else ""
    environment = {**environment, wording.WATCHER_VARIABLE: publishes}
    with stop_on_signals() as wakeup, _enter_project(options, environment) as environment:
        while _run_watcher(options, environment, wakeup) is StopReason.SETTINGS:
            logs.log(logs.INFO, "the settings have changed: restarting with the new settings")
    logs.log(logs.INFO, "stopped")
    return 0


def _enter_project(
    options: argparse.Namespace, environment: Mapping[str, str]
) -> AbstractContextManager[Mapping[str, str]]:
    """Enter the folder that has the stack, and yield the environment for it."""
    if options.stack or not variables.is_stack_from_variables(Path.cwd(), environment):
        return nullcontext(environment)
    options.stack = variables.STACK
    namespace = _find_lease_namespace(options) if _needs_lease(options, environment) else ""
    return variables.enter_temporary_project(Path.cwd(), namespace, options.config, environment)


def _run_watcher(
    options: argparse.Namespace, environment: Mapping[str, str], wakeup: Wakeup
) -> StopReason:
    stack, config = common.load_deployable_stack(options, environment)
    preload.load_code(config.settings, environment)
    # The runs name the stack, and must word their warnings as this process does.
    wording.set_renderer(wording.get_renderer().with_stack(stack))
    watch_config = watcher.WatchConfig(
        config=config,
        arguments=_build_run_arguments(options, stack, environment),
        environment=environment,
        limits=RunLimits(options.run_timeout, options.grace),
        intervals=Intervals.of(config.settings),
        stack_flags=shlex.join(["--stack", stack, *_build_config_flags(options)]),
        publish=_build_publish_command(options, stack, config, environment),
    )
    # Another process reads the credentials, so this one does not load the Kubernetes client.
    access = listing.resolve_access(config.settings, environment, in_subprocess=True)
    transport = listing.connect_to_cluster(access, watcher.TIMEOUTS)
    with _serve_health(options, stack, watch_config) as health:
        leader = _make_leader(options, environment, stack, access)
        logs.log(logs.INFO, f"watching for stack {stack}")
        changed = _SettingsCheck(options, environment, (stack, config))
        dependencies = watcher.Dependencies(transport, health, leader, changed)
        return watcher.watch_cluster(watch_config, dependencies, wakeup)


def _build_run_arguments(
    options: argparse.Namespace, stack: str, environment: Mapping[str, str]
) -> list[str]:
    """Return the arguments of each run, which has the same settings as this process.

    While this watcher holds the Lease, no other one has a run. A lock of another pod is left over.
    """
    quiet = ["--quiet"] if options.quiet else []
    steal = ["--steal-locks"] if _needs_lease(options, environment) else []
    # The watcher itself reports the held changes, once for each digest.
    return [
        "up",
        "--stack",
        stack,
        "--allow-held",
        "--log-only",
        *_build_child_flags(options),
        *quiet,
        *steal,
    ]


def _build_child_flags(options: argparse.Namespace) -> list[str]:
    """Return the arguments that give a child the settings of this process."""
    return [*_build_config_flags(options), "--log-format", options.log_format]


def _build_config_flags(options: argparse.Namespace) -> list[str]:
    return [argument for pair in options.config for argument in ("--config", pair)]


def _build_page_command(options: argparse.Namespace, stack: str, file: Path) -> list[str]:
    """Return the command that writes the exposure page to a file."""
    arguments = [
        "page",
        "--stack",
        stack,
        "--last",
        PAGE_DEPLOYMENTS,
        "--out",
        str(file),
        "--quiet",
    ]
    return [sys.executable, "-m", "pic", *arguments, "--quick", *_build_child_flags(options)]


def _build_publish_command(
    options: argparse.Namespace, stack: str, config: StackConfig, environment: Mapping[str, str]
) -> list[str]:
    """Return the command that publishes the status; empty if this watcher publishes none."""
    if not (_should_publish(options, environment) and choose_register_namespace(config.settings)):
        return []
    arguments = ["status", "--stack", stack, "--publish", "--quiet"]
    return [sys.executable, "-m", "pic", *arguments, *_build_child_flags(options)]


def _should_publish(options: argparse.Namespace, environment: Mapping[str, str]) -> bool:
    """Say whether this watcher is to publish its status, and to take approvals."""
    if options.publish is None:
        return bool(environment.get("KUBERNETES_SERVICE_HOST"))
    return bool(options.publish)


def _needs_lease(options: argparse.Namespace, environment: Mapping[str, str]) -> bool:
    """Say whether runs start only while this watcher holds a Lease."""
    if options.leader_elect is None:
        return bool(environment.get("KUBERNETES_SERVICE_HOST"))
    return bool(options.leader_elect)


@contextmanager
def _serve_health(
    options: argparse.Namespace, stack: str, watch_config: WatchConfig
) -> Iterator[Health]:
    settings = watch_config.config.settings
    limits = watch_config.limits
    max_ages = MaxAges.for_resync(settings.resync_period, limits.run + limits.grace)
    health = Health(max_ages, settings.targets, installed_version())
    with _provide_pages(options, stack, watch_config) as pages:
        if options.listen is None:
            yield health
            return
        with serve(options.listen, health, pages) as port:
            paths = ", ".join(sorted([*pages, "/healthz", "/readyz"]))
            logs.log(logs.INFO, f"serving {paths} and /metrics on port {port}")
            yield health


@contextmanager
def _provide_pages(
    options: argparse.Namespace, stack: str, watch_config: WatchConfig
) -> Iterator[Pages]:
    """Yield the extra pages for the health server; serve a page with its own address here."""
    if not (options.page and (options.listen or options.page_listen)):
        yield {}
        return
    command = partial(_build_page_command, options, stack)
    with page.open_page_maker(command, watch_config.environment) as maker:
        pages: Pages = {"/": maker.serve_page}
        if options.page_listen is None:
            yield pages
            return
        with http_server.serve(options.page_listen, pages) as port:
            logs.log(logs.INFO, f"serving the page on port {port}")
            yield {}


def _make_leader(
    options: argparse.Namespace,
    environment: Mapping[str, str],
    stack: str,
    access: ClusterAccess,
) -> Leader | None:
    if not _needs_lease(options, environment):
        return None
    transport = listing.connect_to_cluster(access, TIMEOUTS)
    identity = f"{socket.gethostname()}-{os.getpid()}-{secrets.token_hex(4)}"
    return Leader(transport, _find_lease_namespace(options), format_lease_name(stack), identity)


def _find_lease_namespace(options: argparse.Namespace, file: Path = NAMESPACE_FILE) -> str:
    """Return the namespace of the Lease.

    Args:
        options: The flag names it.
        file: Names the namespace of a pod, for a watcher without the flag.

    Raises:
        SettingsError: There is no flag, and this is not a pod.
    """
    if options.lease_namespace:
        return str(options.lease_namespace)
    if file.is_file():
        return text_files.read(file).strip()
    raise SettingsError(
        ["the Lease has no namespace: outside a pod, name one with --lease-namespace"]
    )


@dataclass
class _SettingsCheck:
    """Says whether the stack file has changed to other settings that are valid."""

    options: argparse.Namespace
    environment: Mapping[str, str]
    current: tuple[str, StackConfig]
    # The file may have changed since `current` was read, so the first call reads it again.
    stamp: tuple[int, ...] | None = None

    def __call__(self) -> bool:
        before = self.stamp
        self.stamp = self.read_stamp()
        if self.stamp == before:
            return False
        try:
            # The engine writes the file too, so another stamp need not mean other settings.
            # Reading them chooses a renderer, but that of the running watcher must stay.
            with wording.use_renderer(wording.get_renderer()):
                return common.load_deployable_stack(self.options, self.environment) != self.current
        except (SettingsError, RefusedError) as error:
            logs.log(logs.ERROR, f"keeping the current settings: {error}")
            return False

    def read_stamp(self) -> tuple[int, ...]:
        try:
            status = StackFile(Path.cwd(), self.current[0]).path.stat()
        except OSError:
            return ()
        return (status.st_ino, status.st_size, status.st_mtime_ns)
