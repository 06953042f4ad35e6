"""Finds the ways into a host that no annotation sets, where annotations name its visitors. No I/O.

pic deletes none of them, since it could not make them again. A share link is an administrator's
invitation, and does not count.
"""

from collections.abc import Iterator

from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.formats import format_way_in
from pic.model.problems import HostProblem, make_gap, make_unverified
from pic.model.resources import LiveResource
from pic.model.troubles import Cause
from pic.planning.sources.keys import PASSING, PREFIX
from pic.run.status_checks.in_force import ExpectedAccess, format_first_names, is_closed


def find_gaps(expected: ExpectedAccess, live: LiveResource) -> Iterator[HostProblem]:
    """Yield a gap for each such way into a live host."""
    actual = live.policy
    if not expected.names_visitors or is_closed(actual):
        return
    # `find_gaps` in `in_force` compares the parts that pic sets.
    managed = (expected.reduced or expected.policy).managed
    for credential in (part for part in actual.credentials if part not in managed):
        yield _make_login_gap(CREDENTIALS[credential], credential, [format_way_in(credential)])
    if actual.emails is not None and Part.EMAILS not in managed:
        yield from _check_whitelist(actual)
    if actual.clients:
        # With one fact for each, a further client is a new finding.
        facts = [f"{Part.CLIENTS} {count}" for count in range(1, actual.clients + 1)]
        text = "machine clients reach it, whom no annotation names"
        yield make_gap(Cause("", text, "Remove them in Pangolin's dashboard", facts=tuple(facts)))
    elif why := actual.get_unread_reason(Part.CLIENTS):
        yield make_unverified(f"pic cannot read its machine clients: {why}")


def _check_whitelist(actual: AccessPolicy) -> Iterator[HostProblem]:
    if why := actual.get_unread_reason(Part.EMAILS):
        yield make_unverified(f"pic cannot read its whitelist from the dashboard: {why}")
    elif actual.emails:
        facts = [format_way_in(Part.EMAILS, address) for address in actual.emails]
        way = f"whitelist ({format_first_names(actual.emails)})"
        yield _make_login_gap(way, Part.EMAILS, facts)


def _make_login_gap(way: str, part: Part, facts: list[str]) -> HostProblem:
    text = f"further visitors get in by its {way}, which no annotation sets"
    fix = f"Remove it in Pangolin's dashboard, or set it with {PREFIX}{PASSING[part]}"
    return make_gap(Cause("", text, fix, facts=tuple(facts)))
