"""Implements `pic acknowledge`: approves a change that a watcher holds, through the cluster."""

import argparse
from collections.abc import Mapping, Sequence
from pathlib import Path

from pic.cli import common, foreign
from pic.cli.watcher import finding
from pic.cli.watcher.finding import FoundStatus
from pic.cluster.listing import StatusError
from pic.core import logs, wording
from pic.core.component_wording import ComponentRenderer
from pic.core.errors import ClusterError, SettingsError
from pic.core.remedies import Approve
from pic.core.text import make_visible
from pic.settings.stack_file import list_stacks
from pic.watch.inputs.approvals import DIGEST


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "acknowledge",
        "Approve a change that the watcher in the cluster holds, or a run that its guard refuses,"
        f" or accept a finding. {pic} status shows the digest. The watcher deploys the change"
        " within seconds, and uses the approval once. An approval that no watcher takes expires"
        " after an hour.\n\n"
        "A digest from an Event or from the log may be newer than the watcher's status. pic stores"
        " it with a warning. If several watchers share the namespace, name one with --stack.\n\n"
        "This command works from any folder, with only a kubeconfig. You need the permissions to"
        " list and create ConfigMaps in the register's namespace. Without a watcher, approve a"
        f" change with {pic} up --acknowledge.",
        f"  {pic} acknowledge 3f1c9a5d0e77b2a4\n"
        f"  {pic} acknowledge --watcher platform --config context=prod 3f1c9a5d0e77b2a4",
    )
    verb.add_argument(
        "digests", nargs="+", metavar="DIGEST", help="the digest of the change; repeatable"
    )
    finding.add_flag(verb)
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Leave an approval for each digest, or for none if no watcher can take one of them."""
    digests = dict.fromkeys(filter(None, ",".join(options.digests).lower().split(",")))
    instead = _suggest_local_approval(options, environment, ",".join(digests))
    try:
        found = finding.fetch_matching_statuses(options, environment, with_unpublished=True)
        holders = {digest: _choose_watcher(digest, found) for digest in digests or [""]}
    except SettingsError as error:
        raise SettingsError([*error.problems, *instead]) from error
    except ClusterError as error:
        raise ClusterError("\n".join([str(error), *instead])) from error
    for digest, holder in holders.items():
        _store_approval(digest, holder)
        if digest in holder.status.offers:
            print(f"Approved {make_visible(holder.status.offers[digest])}.")
        else:
            print(f"Stored the approval of {digest}, whose change is unknown so far.")
            logs.log(logs.WARN, _describe_unlisted(digest, holder))
    are_listed = all(digest in holder.status.offers for digest, holder in holders.items())
    task = "deploy" if are_listed else "check"
    print(
        f"The watcher has yet to {task} that. To see the result,"
        f" run {wording.format_command('status')}"
    )
    return 0


def _suggest_local_approval(
    options: argparse.Namespace, environment: Mapping[str, str], digests: str
) -> list[str]:
    """Return the line that says how to approve without a watcher, if this folder is a project."""
    if options.watcher or environment.get(wording.WATCHER_VARIABLE):
        return []
    renderer = wording.get_renderer()
    if not list_stacks(Path.cwd()):
        if not foreign.read_project(Path.cwd()):
            return []
        renderer = ComponentRenderer()
    return [
        f"If you deploy this project yourself, {renderer.advise(Approve(make_visible(digests)))}"
    ]


def _choose_watcher(digest: str, found: Sequence[FoundStatus]) -> FoundStatus:
    """Return the watcher that a digest is meant for.

    A busy watcher publishes late, so its status only helps to choose among several watchers. The
    guard decides whether the digest approves anything.
    """
    if not DIGEST.fullmatch(digest):
        raise SettingsError(
            [
                f"{make_visible(digest)!r} is not a digest, which has 12 or 16 hexadecimal digits."
                f" To see what is held, run {wording.format_command('status')}"
            ]
        )
    offering = [watcher for watcher in found if digest in watcher.status.offers]
    meant = offering or found
    running = [watcher for watcher in meant if not watcher.has_stopped]
    if not running:
        meant[0].raise_if_stale()
    if offering or len(running) == 1:
        return running[0]
    for watcher in running:
        if watcher.status.shown.unread:
            return watcher  # It cannot list the changes of a target that it has not read.
    names = make_visible(", ".join(watcher.status.stack for watcher in running))
    raise SettingsError(
        [f"no watcher has published the digest {digest}. Name its stack with --stack: {names}"]
    )


def _describe_unlisted(digest: str, holder: FoundStatus) -> str:
    """Return the warning about a digest that the status of its watcher lacks."""
    cause = "The change may be newer than its status"
    if holder.status.shown.unread:
        cause = "The change may be in a target that it cannot read"
    return (
        f"the watcher of stack {make_visible(holder.status.stack)} has not published the digest"
        f" {digest}. {cause}. If the digest matches nothing, the watcher logs a warning,"
        " and drops the approval"
    )


def _store_approval(digest: str, holder: FoundStatus) -> None:
    try:
        holder.mailbox.create_approval(digest)
    except StatusError as error:
        raise ClusterError(
            f"cannot store the approval: {error}. Only those who may create ConfigMaps in"
            f" namespace {holder.mailbox.namespace} can approve a change"
        ) from error
