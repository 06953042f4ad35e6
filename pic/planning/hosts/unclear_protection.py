"""Makes a host wait while a source seems to ask for a protection that pic cannot read.

Pangolin protects a host as a whole, so all of its sources wait. Without the one that asks for
protection, the others would expose the host openly.
"""

from collections.abc import Iterable, Iterator

from pic.model.notices import Notice, Problem, Reason, Ref
from pic.model.plan import Plan
from pic.model.policy import AccessLevel
from pic.planning.desired import Desired
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import (
    MOST_SHOWN,
    PREFIX,
    RESTRICTING,
    asks_for_protection,
    is_unknown,
    resembles_protection,
)
from pic.planning.sources.foreign import foreign_annotations
from pic.settings.parse import ForeignProtection, Settings


def checked(
    claimed: ClaimedHost, inventory: Inventory, settings: Settings, notices: NoticeLog
) -> ClaimedHost:
    """Return the host, with an error on all claims if one has an unclear protection.

    A protection is unclear if its annotation cannot be read. For a new host it is also unclear if
    an annotation lacks pic's prefix, or is unknown and may be meant as a protection.
    """
    is_new = claimed.is_new(inventory)
    for claim in claimed.claims:
        if claim.error and claim.options.protection_unreadable:
            message = f"the host waits for the protection of {claim.ingress.about.title}"
            return claimed.with_error(Problem(claim.error.reason, message), notices)
        # An unprefixed or unknown key is too weak a sign to stop the changes of a live host.
        if is_new and (why := _why_waiting(claim, settings)):
            message = f"{claimed.host} is not exposed, because {why}"
            return claimed.with_error(Problem(Reason.UNKNOWN_ANNOTATION, message), notices)
    return claimed


def doubts(hosts: Iterable[ClaimedHost], settings: Settings) -> dict[str, tuple[Ref, str]]:
    """Return for each host the first source with a key that may ask for protection, and why."""
    found: dict[str, tuple[Ref, str]] = {}
    for claimed in hosts:
        # Each such key has a problem, and few sources have any.
        for claim in (it for it in claimed.claims if it.options.problems):
            if why := _why_waiting(claim, settings):
                found.setdefault(claimed.host, (claim.ingress.about, why))
    return found


def open_host_notices(plan: Plan, desired: Desired) -> Iterator[Notice]:
    """Yield a warning for each host that everyone can open, although a key may ask for protection.

    Only the guard's plan tells: a host keeps its login while the loss of it is held.
    """
    for resource in plan.resources:
        doubt = desired.unclear_protection.get(resource.host)
        if doubt and resource.policy.level is AccessLevel.PUBLIC:
            about, why = doubt
            message = f"{resource.host} is PUBLIC, although {why}"
            yield Notice(
                Reason.UNKNOWN_ANNOTATION, about, message, resource.host, is_still_open=True
            )


def _why_waiting(claim: Claim, settings: Settings) -> str:
    """Return which annotation may ask for protection, and what to do; "" if none does."""
    written = claim.ingress.annotations
    source = claim.ingress.about.title
    if claim.ingress.route:
        source += " or its Gateway"
    for key, value in sorted(written.items()):
        full_key = f"{PREFIX}{key}"
        # The key is a protection, such as `sso`, but lacks pic's prefix.
        if key in RESTRICTING and asks_for_protection(full_key, value):
            # If the full key says the same, the protection is in place.
            if (full_key, value) not in written.items():
                return f"{source} has the annotation {key}. Rename it to {full_key}"
        elif not claim.options.no_sso and _is_doubtful(key, value, settings):
            return (
                f"{source} has the unknown annotation {key[:MOST_SHOWN]}, which may ask for"
                f' protection. Correct or remove it, or set {PREFIX}sso to "false" if everyone may'
                " get in"
            )
    return ""


def _is_doubtful(key: str, value: str | None, settings: Settings) -> bool:
    """Say whether a key has our prefix, is unknown, and may be meant as a protection.

    If `pic:foreignProtection` is `hold`, every unknown key counts. Otherwise the key must look like
    a protection of another controller, or like a misspelt one of pic.
    """
    if not is_unknown(key):
        return False
    if settings.foreign_protection is ForeignProtection.HOLD:
        return True
    foreign_protections = foreign_annotations.protecting_keys({key: value})
    return bool(foreign_protections) or resembles_protection(key, value)
