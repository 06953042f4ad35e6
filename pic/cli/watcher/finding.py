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
from pic.core.text import duration, visible
from pic.model.register import expired, moment
from pic.report.explain.explanation import visible_lines
from pic.run import stack_config
from pic.settings.parse import parse
from pic.settings.stack_file import short_name, stacks
from pic.watch import presence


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
        return max(0, int((moment(self.now) - moment(self.status.at)).total_seconds()))

    @property
    def has_stopped(self) -> bool:
        """Whether the watcher no longer runs."""
        return not self.last_seen or expired(self.last_seen, self.now, presence.VALID)

    @property
    def is_stale(self) -> bool:
        """Whether no newer status will come, or one should have come by now."""
        return self.has_stopped or moment(self.now) > moment(self.status.until)

    @property
    def heading(self) -> str:
        """The lines that say whose status this is, how old it is, and what stops the watcher."""
        status = self.status
        where = self.mailbox.namespace
        first = f"The watcher in namespace {where} published this for stack {status.stack}"
        lines = [f"{first} {duration(self.age)} ago."]
        lines += ["", *status.trouble.split("\n")] if status.trouble else []
        return visible_lines(lines)

    @property
    def as_json(self) -> Mapping[str, object]:
        """The same as a key of a JSON document."""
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
    def in_pod(self) -> str:
        """The advice to ask the watcher's pod itself."""
        where = self.mailbox.namespace
        return f"Run the command in the watcher's pod, with kubectl -n {where} exec"

    def again(self) -> "FoundStatus":
        """Return the status that the same watcher has published by now."""
        found = read_all(self.mailbox.transport, self.mailbox.namespace)
        return next((it for it in found if it.mailbox.stack == self.mailbox.stack), self)

    def end_if_stale(self) -> None:
        """End a verb that has shown a status which is out of date.

        Raises:
            ClusterError: It is out of date.
        """
        if self.is_stale:
            where = self.mailbox.namespace
            silent = f"has published nothing for {duration(self.age)}"
            problem = "is not running" if self.has_stopped else silent
            raise ClusterError(
                f"the watcher in namespace {where} {problem}, so its status may be wrong. To see"
                f" why, run {_events(where)}"
            )


def add_flag(flags: "argparse._ActionsContainer") -> None:
    """Add the flag that names the namespace of a watcher."""
    flags.add_argument(
        "--watcher",
        type=common.namespace,
        default="",
        metavar="NAMESPACE",
        help="use the status that the watcher has published in this namespace (default: outside a"
        f" project, {USUAL_NAMESPACE})",
    )


def find(options: argparse.Namespace, environment: Mapping[str, str]) -> FoundStatus | None:
    """Return the status that a verb is about; None if the verb is about a project.

    Raises:
        SettingsError: There is neither, or it is not clear which stack the user means.
        ClusterError: The cluster does not show the namespace that the user has named.
    """
    root = Path.cwd()
    if options.watcher:
        return _only(candidates(options, environment))
    if options.exposure or stacks(root) or foreign.project(root):
        return None
    try:
        found = candidates(options, environment)
    except (ClusterError, SettingsError) as error:
        raise SettingsError([str(error), *_no_project(options, environment)]) from error
    return _only(found)


def candidates(
    options: argparse.Namespace, environment: Mapping[str, str], *, with_unpublished: bool = False
) -> list[FoundStatus]:
    """Return the status of each stack that the flags may mean; raises as `find` does.

    Once there is one, the advice of this process is for the user of that watcher.
    `with_unpublished` is as for `read_all`.
    """
    namespace = options.watcher or USUAL_NAMESPACE
    given = stack_config.overrides(options.config)
    if others := sorted(given.keys() - {"context", "kubeconfig"}):
        raise SettingsError([f"--config cannot change {wording.setting(others[0])} of a watcher"])
    transport = listing.connect(parse(given, {})[0], environment)
    found = read_all(transport, namespace, with_unpublished=with_unpublished)
    wanted = short_name(options.stack or "")
    if chosen := [it for it in found if wanted in ("", short_name(it.status.stack))]:
        wording.choose(Pod(program=wording.current().program, watcher=namespace))
        return chosen
    if found:
        raise SettingsError([f"namespace {namespace} has no stack {wanted}, only {_names(found)}"])
    raise SettingsError(
        [
            f"no watcher has published a status in namespace {namespace}. If it runs elsewhere,"
            f" name its namespace with --watcher. If it does not start, run {_events(namespace)}"
        ]
    )


def read_all(
    transport: Transport, namespace: str, *, with_unpublished: bool = False
) -> list[FoundStatus]:
    """Return what the watchers have published in a namespace.

    With `with_unpublished`, a watcher that has yet to publish its first status gets an empty one.

    Raises:
        ClusterError: The user may not read it, or it cannot be understood.
    """
    try:
        found = []
        contents = mailbox.published(transport, namespace)
        statuses = {stack: document.load(content) for stack, content in contents.items()}
        if with_unpublished:
            now = transport.now()
            for stack in mailbox.list_watched_stacks(transport, namespace):
                statuses.setdefault(stack, Status(stack, now, now, Shown(StatusReport())))
        for stack, status in sorted(statuses.items()):
            box = Mailbox(transport, namespace, stack)
            found.append(FoundStatus(status, box, transport.now(), box.last_seen()))
    except StatusError as error:
        raise ClusterError(
            f"cannot read the watcher's status: {error}. That needs the permission to list"
            f" ConfigMaps in namespace {namespace}"
        ) from error
    except MalformedError as error:
        raise ClusterError(
            f"cannot understand the status in namespace {namespace}: {visible(str(error))}."
            " Install the version of pic that the watcher runs"
        ) from error
    return found


def _only(found: list[FoundStatus]) -> FoundStatus:
    if len(found) > 1:
        raise SettingsError([f"name the stack with --stack: {_names(found)}"])
    return found[0]


def _names(found: list[FoundStatus]) -> str:
    return visible(", ".join(it.status.stack for it in found))


def _no_project(options: argparse.Namespace, environment: Mapping[str, str]) -> tuple[str, ...]:
    """Return why this folder has no stack, for a user who has expected one."""
    try:
        common.load(options, environment)
    except SettingsError as error:
        return tuple(f"If you meant a project in this folder, {it}" for it in error.problems)
    return ()


def _events(namespace: str) -> str:
    return f"kubectl -n {namespace} events --types=Warning"
