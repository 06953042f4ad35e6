"""Says why a deployment may let a change through that the plan of files holds. No I/O."""

from collections.abc import Collection

from pic.model.notices import Held, Verdict
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.run.offline.side_settings import SideSettings
from pic.settings.parse import Settings


def explain_doubt(holds: Collection[Held], snapshot: Snapshot, sides: SideSettings) -> str:
    """Return the unknown fact on which one of the holds depends; empty if there is none."""
    if not holds:
        return ""
    if not sides.has_file:
        return "the stack's settings, which this review does not have. Pass them with --settings"
    if sides.has_unknown_effect:
        return "the settings, which the branch also changes"
    by_host = {live.host: live for live in snapshot.live}
    is_partial = snapshot.files is not None and snapshot.files.partial
    for held in holds:
        doubt = _explain_host_doubt(held.verdict, by_host.get(held.host))
        if not doubt and is_partial:
            doubt = _explain_missing_files(held.verdict, sides.branch)
        if doubt:
            return doubt
    return ""


def _explain_host_doubt(verdict: Verdict, live: LiveResource | None) -> str:
    if live is None:
        return ""
    if verdict is Verdict.WEAKENED and live.policy.unseen_login:
        return "the login from Pangolin's dashboard, which this review cannot see"
    if verdict is Verdict.REMOVED and live.owners:
        return "Kubernetes, which deletes a PangolinResource together with its Ingress"
    return ""


def _explain_missing_files(verdict: Verdict, settings: Settings) -> str:
    if verdict is Verdict.SHARED:
        return "the proxy's routes and filters, of which these files may have only some"
    if _has_growing_limit(verdict, settings):
        return "the size of the stack, which may have more hosts than these files"
    return ""


def _has_growing_limit(verdict: Verdict, settings: Settings) -> bool:
    """Say whether the limit on such changes is a share of all hosts or records of the stack."""
    if verdict is Verdict.RETARGETED:
        return True
    return verdict is Verdict.REMOVED and bool(settings.max_removal_ratio)
