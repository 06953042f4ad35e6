"""Finds the status that a watcher has published, with nothing but a kubeconfig.

Nothing here reads a Secret or connects to a target, so no API key can leave this machine.
"""

import argparse
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from pic.cli import common, foreign
from pic.cli.views.status_view import Shown
from pic.cli.watcher import document
from pic.cli.watcher.document import Status
from pic.cluster import listing, mailbox
from pic.cluster.listing import StatusError, Transport
from pic.cluster.mailbox import Mailbox
from pic.cluster.status import StatusReport
from pic.core import wording
from pic.core.errors import ClusterError, SettingsError
from pic.core.json_values import MalformedError
from pic.core.pod_wording import USUAL_NAMESPACE, Pod
from pic.core.text import format_duration, make_visible
from pic.model.register import has_expired, parse_time
from pic.run import projects, stack_config
from pic.settings.parse import parse
from pic.settings.stack_file import list_stacks, shorten_stack_name
from pic.watch import presence
lazy from pic.report.explain.explanation import join_visible_lines


@dataclass(frozen=True, slots=True)
class FoundStatus:
    """A published status, and where it is.

    Attributes:
        now: When it was fetched, by the clock of the API server.
        last_seen: When the watcher last gave a sign of life; empty if it has stopped cleanly.
    """

    status: Status
    mailbox: Mailbox
    now: str
    last_seen: str

    @property
    def age(self) -> int:
        """The age of the status in seconds."""
        return max(0, int((parse_time(self.now) - parse_time(self.status.at)).total_seconds()))

    @property
    def has_stopped(self) -> bool:
        """Whether the watcher no longer runs."""
        return not self.last_seen or has_expired(self.last_seen, self.now, presence.VALID)

    @property
    def is_stale(self) -> bool:
        """Whether no newer status will come, or one should have come by now."""
        return self.has_stopped or parse_time(self.now) > parse_time(self.status.until)

    @property
    def heading(self) -> str:
        """The lines that name the watcher, the age of its status, and any trouble."""
        status = self.status
        where = self.mailbox.namespace
        first = f"The watcher in namespace {where} published this for stack {status.stack}"
        lines = [f"{first} {format_duration(self.age)} ago."]
        lines += ["", *status.trouble.split("\n")] if status.trouble else []
        return join_visible_lines(lines)

    @property
    def as_json(self) -> Mapping[str, object]:
        """The facts of the heading, as a key of a JSON document."""
        status = self.status
        watcher = {
            "namespace": self.mailbox.namespace,
            "stack": status.stack,
            "publishedAt": status.at,
            "ageSeconds": self.age,
            "stale": self.is_stale,
            "error": status.trouble or None,
        }
        return {"watcher": watcher}

    @property
    def pod_advice(self) -> str:
        """The advice to ask the watcher's pod itself."""
        where = self.mailbox.namespace
        return f"Run the command in the watcher's pod, with kubectl -n {where} exec"

    def fetch_again(self) -> FoundStatus:
        """Return the status that the same watcher has published by now."""
        found = read_statuses(self.mailbox.transport, self.mailbox.namespace)
        return next(
            (watcher for watcher in found if watcher.mailbox.stack == self.mailbox.stack), self
        )

    def raise_if_stale(self) -> None:
        """End a verb that has shown a status which is out of date.

        Raises:
            ClusterError: It is out of date.
        """
        if self.is_stale:
            where = self.mailbox.namespace
            silent = f"has published nothing for {format_duration(self.age)}"
            problem = "is not running" if self.has_stopped else silent
            raise ClusterError(
                f"the watcher in namespace {where} {problem}, so its status may be wrong. To see"
                f" why, run {_format_events_command(where)}"
            )


def add_flag(flags: argparse._ActionsContainer) -> None:
    """Add the flag that names the namespace of a watcher."""
    flags.add_argument(
        "--watcher",
        type=common.parse_namespace,
        default="",
        metavar="NAMESPACE",
        help="use the status that the watcher has published in this namespace (default: outside a"
        f" project, {USUAL_NAMESPACE})",
    )


def find_status(options: argparse.Namespace, environment: Mapping[str, str]) -> FoundStatus | None:
    """Return the status that a verb is about; None if the verb is about a project.

    Raises:
        SettingsError: There is neither, or it is not clear which stack the user means.
        ClusterError: The cluster does not show the namespace that the user has named.
    """
    root = Path.cwd()
    if options.watcher:
        return _require_single_status(fetch_matching_statuses(options, environment))
    if options.exposure or list_stacks(root) or foreign.read_project(root):
        return None
    try:
        found = fetch_matching_statuses(options, environment)
    except (ClusterError, SettingsError) as error:
        if problem := projects.describe_wrong_folder(root):
            raise SettingsError([problem, f"If you meant a watcher, {error}"]) from error
        raise SettingsError(
            [str(error), *_explain_missing_project(options, environment)]
        ) from error
    return _require_single_status(found)


def fetch_matching_statuses(
    options: argparse.Namespace, environment: Mapping[str, str], *, with_unpublished: bool = False
) -> list[FoundStatus]:
    """Return the status of each stack that the flags may mean; raises as `find_status` does.

    Once there is one, the advice of this process is for the user of that watcher.
    `with_unpublished` is as for `read_statuses`.
    """
    namespace = options.watcher or USUAL_NAMESPACE
    given = stack_config.parse_overrides(options.config)
    if others := sorted(given.keys() - {"context", "kubeconfig"}):
        raise SettingsError(
            [f"--config cannot change {wording.name_setting(others[0])} of a watcher"]
        )
    transport = listing.connect(parse(given, {})[0], environment)
    found = read_statuses(transport, namespace, with_unpublished=with_unpublished)
    wanted = shorten_stack_name(options.stack or "")
    if chosen := [
        watcher for watcher in found if wanted in ("", shorten_stack_name(watcher.status.stack))
    ]:
        wording.set_renderer(Pod(program=wording.get_renderer().program, watcher=namespace))
        return chosen
    if found:
        raise SettingsError(
            [f"namespace {namespace} has no stack {wanted}, only {_format_stack_names(found)}"]
        )
    raise SettingsError(
        [
            f"no watcher has published a status in namespace {namespace}."
            " If it runs elsewhere, name its namespace with --watcher. If it does not start,"
            f" run {_format_events_command(namespace)}"
        ]
    )


def read_statuses(
    transport: Transport, namespace: str, *, with_unpublished: bool = False
) -> list[FoundStatus]:
    """Return the statuses that the watchers have published in a namespace.

    With `with_unpublished`, a watcher that has yet to publish its first status gets an empty one.

    Raises:
        ClusterError: The user may not read it, or it cannot be understood.
    """
    try:
        found = []
        contents = mailbox.read_published_statuses(transport, namespace)
        statuses = {stack: document.load(content) for stack, content in contents.items()}
        if with_unpublished:
            now = transport.now()
            for stack in mailbox.list_watched_stacks(transport, namespace):
                statuses.setdefault(
                    stack,
                    Status(stack=stack, at=now, until=now, shown=Shown(report=StatusReport())),
                )
        for stack, status in sorted(statuses.items()):
            box = Mailbox(transport, namespace, stack)
            found.append(FoundStatus(status, box, transport.now(), box.read_last_heartbeat()))
    except StatusError as error:
        raise ClusterError(
            f"cannot read the watcher's status: {error}. That needs the permission to list"
            f" ConfigMaps in namespace {namespace}"
        ) from error
    except MalformedError as error:
        raise ClusterError(
            f"cannot understand the status in namespace {namespace}: {make_visible(str(error))}."
            " Install the version of pic that the watcher runs"
        ) from error
    return found


def _require_single_status(found: list[FoundStatus]) -> FoundStatus:
    if len(found) > 1:
        raise SettingsError([f"name the stack with --stack: {_format_stack_names(found)}"])
    return found[0]


def _format_stack_names(found: list[FoundStatus]) -> str:
    return make_visible(", ".join(watcher.status.stack for watcher in found))


def _explain_missing_project(
    options: argparse.Namespace, environment: Mapping[str, str]
) -> tuple[str, ...]:
    """Return why this folder has no stack, for a user who has expected one."""
    try:
        common.load_stack(options, environment)
    except SettingsError as error:
        return tuple(
            f"If you meant a project in this folder, {problem}" for problem in error.problems
        )
    return ()


def _format_events_command(namespace: str) -> str:
    return f"kubectl -n {namespace} events --types=Warning"
