"""Reports a resource's access and flaws, and checks whether pic may take it over. No I/O."""

from pic.core import wording
from pic.model.access_control.access import PASS
from pic.model.access_control.policy import (
    AccessLevel,
    AccessPolicy,
    Part,
    lets_everyone_in,
    select_reachable_rules,
)
from pic.model.published import PublicResource
from pic.model.resources import LiveResource
from pic.report.explain.access_summary import AccessMethods
from pic.report.import_report import Entry, Flaw, Movability
from pic.settings.parse import Settings
from pic.targets.pangolin_api import rules
from pic.targets.pangolin_api.importing import dashboard_logins
from pic.targets.pangolin_api.importing.destinations import Destination
from pic.targets.pangolin_api.importing.organisation import Organisation
from pic.targets.pangolin_api.importing.proposals import CannotMoveError


def build_entry(org: Organisation, row: PublicResource, destination: Destination) -> Entry:
    """Return the report's entry for a resource, with the facts that need no proposal."""
    live = org.build_live_host(row)
    return Entry(
        host=row.host,
        name=row.name,
        id=row.id.number,
        nice_id=row.nice_id,
        private=row.private,
        # The live policy is passed as pic's own. Otherwise every method would be marked as one that
        # was set outside pic.
        access=AccessMethods(live, live.policy).as_json(),
        leads_to=[*destination.backend_lines, *destination.route_lines],
        direct_backends=destination.backend_lines,
        flaws=_list_flaws(live.policy, destination),
        outcome=Movability.MANAGED if row.is_of_pic else Movability.STAYS,
        level=live.policy.label,
        partly_read=bool(live.policy.unknown or live.access.why),
        dashboard_login=dashboard_logins.describe_login(live.policy),
    )


def _list_flaws(policy: AccessPolicy, destination: Destination) -> list[Flaw]:
    """Return the flaws of a resource: rules that bypass its login, or missing Services."""
    flaws = []
    if _lets_everyone_skip_login(policy):
        # A `pass` before the rule for everyone still sends some requests to the login.
        some_must_log_in = any(
            rule.action == PASS for rule in select_reachable_rules(policy.rules)[:-1]
        )
        flaws.append(Flaw.SKIPPED if some_must_log_in else Flaw.OPEN)
    elif policy.level is AccessLevel.LOGIN_OR_RULE:
        flaws.append(Flaw.SKIPPED)
    if destination.is_gone:
        flaws.append(Flaw.FORGOTTEN)
    return flaws


def _lets_everyone_skip_login(policy: AccessPolicy) -> bool:
    """Say whether a host that is served has a login, and a rule that lets everyone skip it."""
    is_served = policy.enabled and not policy.blocked
    return is_served and policy.has_login and lets_everyone_in(policy.rules)


def check_movable(org: Organisation, row: PublicResource, entry: Entry, settings: Settings) -> None:
    """Raise a `CannotMoveError` if a resource must get no proposal, wherever it leads."""
    if row.private or not row.host:
        raise CannotMoveError("pic takes over only public hosts and ports")
    live = org.build_live_host(row)
    if _lets_everyone_skip_login(live.policy):
        raise CannotMoveError("first remove the rule that lets everyone in, or the login")
    if Flaw.FORGOTTEN in entry.flaws:
        raise CannotMoveError("delete it in the dashboard, or create its Service again")
    if settings.capabilities.objects or not settings.capabilities.hosts:
        raise CannotMoveError(
            f"{wording.name_setting('targets')} needs pangolin-api, and no operator"
        )
    _check_fully_read(org, live)
    if live.policy.shared:
        raise CannotMoveError(f"{rules.describe_shared_policy(live)}. Detach it in the dashboard")
    if hindrance := org.hindrances.get(row.id):
        raise CannotMoveError(hindrance)
    # Only a block could keep it closed under pic, and the dashboard cannot lift a block.
    if not live.policy.enabled:
        raise CannotMoveError("it is disabled. To move it, enable it in the dashboard first")


def _check_fully_read(org: Organisation, live: LiveResource) -> None:
    """Raise a `CannotMoveError` if pic has not read every part that a move could change."""
    # pic never changes share links, so unread ones do not prevent a move.
    unread = [why for part, why in live.policy.unknown.items() if part is not Part.LINKS]
    unread += [org.unread.get("sites", ""), org.unread.get("base domains", ""), live.access.why]
    if reasons := [why for why in unread if why]:
        raise CannotMoveError(f"a part of it was not read: {reasons[0]}")
