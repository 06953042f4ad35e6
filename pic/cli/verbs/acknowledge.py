"""Implements `pic acknowledge`: approves a change that a watcher holds, through the cluster."""

import argparse
from collections.abc import Mapping, Sequence
from pathlib import Path

from pic.cli import common, foreign
from pic.cli.watcher import finding
from pic.cli.watcher.finding import FoundStatus
from pic.cluster.listing import StatusError
from pic.core import wording
from pic.core.component_wording import ComponentRenderer
from pic.core.errors import ClusterError, SettingsError
from pic.core.remedies import Approve
from pic.core.text import visible
from pic.settings.stack_file import stacks
from pic.watch.inputs.approvals import DIGEST


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.current().program
    verb = common.add(
        verbs,
        "acknowledge",
        "Approve a change that the watcher in the cluster holds, or a run that its guard refuses."
        f" {pic} status shows the digest. The watcher deploys the change within seconds, and uses"
        " the approval once. An approval that no watcher takes expires after an hour.\n\n"
        "This command works from any folder, with only a kubeconfig. You need the permissions to"
        " list and create ConfigMaps in the watcher's namespace. Without a watcher, approve a"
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
    """Leave an approval for each digest, or for none if one of them is unknown."""
    digests = dict.fromkeys(filter(None, ",".join(options.digests).lower().split(",")))
    instead = _in_project(options, environment, ",".join(digests))
    try:
        found = finding.candidates(options, environment)
        holders = {digest: _holder(digest, found) for digest in digests or [""]}
    except SettingsError as error:
        raise SettingsError([*error.problems, *instead]) from error
    except ClusterError as error:
        raise ClusterError("\n".join([str(error), *instead])) from error
    for digest, holder in holders.items():
        _approve(digest, holder)
        unknown = f"{digest}. Its change is unknown until the watcher can read all its targets"
        print(f"Approved {visible(holder.status.offers.get(digest, unknown))}.")
    print(f"The watcher has yet to deploy that. To see the result, run {wording.command('status')}")
    return 0


def _in_project(
    options: argparse.Namespace, environment: Mapping[str, str], digests: str
) -> list[str]:
    """Return the line that says how to approve without a watcher, if this folder is a project."""
    if options.watcher or environment.get(wording.WATCHER_VARIABLE):
        return []
    renderer = wording.current()
    if not stacks(Path.cwd()):
        if not foreign.project(Path.cwd()):
            return []
        renderer = ComponentRenderer()
    return [f"If you deploy this project yourself, {renderer.step(Approve(visible(digests)))}"]


def _holder(digest: str, found: Sequence[FoundStatus]) -> FoundStatus:
    """Return the watcher that offers a digest, or that cannot tell since it lacks a target."""
    for it in found:
        if digest in it.status.offers:
            it.end_if_stale()
            return it
    for it in found:
        if it.status.shown.unread and not it.is_stale and DIGEST.fullmatch(digest):
            return it
    if all(it.is_stale for it in found):
        found[0].end_if_stale()
    raise SettingsError(
        [
            f"the watcher in namespace {found[0].mailbox.namespace} holds no change with the"
            f" digest {visible(digest)!r}. The change was deployed or undone, or is now a"
            " different one, or is only seconds old. To see what is held, run"
            f" {wording.command('status')}"
        ]
    )


def _approve(digest: str, holder: FoundStatus) -> None:
    try:
        holder.mailbox.approve(digest)
    except StatusError as error:
        raise ClusterError(
            f"cannot store the approval: {error}. Only those who may create ConfigMaps in"
            f" namespace {holder.mailbox.namespace} can approve a change"
        ) from error
