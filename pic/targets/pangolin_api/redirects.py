"""Finds the redirects of a host, and reports those that take its requests or are unread. No I/O.

Only the dashboard makes redirects. Pangolin deletes a resource's own ones with it, so they hold its
removal. A key need not have the permission to list them.
"""

from collections.abc import Iterator

from pic.model.notices import Notice, Reason
from pic.model.plan import Plan
from pic.model.problems import HostProblem, make_remark
from pic.model.published import DashboardRedirect, Detail, PublicResource
from pic.model.snapshot import Snapshot


def select_redirects(
    redirects: tuple[DashboardRedirect, ...], row: PublicResource
) -> tuple[DashboardRedirect, ...]:
    """Return the redirects that belong to a resource, and those of a domain that have its host."""
    names = row.host, f"*.{row.host.partition('.')[2]}"
    return tuple(
        redirect
        for redirect in redirects
        if redirect.resource == row.id or (redirect.host in names and redirect.enabled)
    )


def list_active_redirects(detail: Detail | None, row: PublicResource) -> list[DashboardRedirect]:
    """Return the redirects that take requests of a host now."""
    return [
        redirect
        for redirect in (detail.redirects if detail else ())
        if redirect.enabled and (row.enabled or redirect.resource != row.id)
    ]


def make_redirect_remark(redirect: DashboardRedirect) -> HostProblem:
    """Return the remark of a status on a redirect."""
    return make_remark(f"the dashboard has {redirect}, which comes before any login, rule or block")


def list_unchecked_removals(snapshot: Snapshot, plan: Plan) -> Iterator[Notice]:
    """Yield a warning for each resource that may be deleted with redirects that pic cannot list."""
    for live in snapshot.live:
        if live.host in plan.at_stake and live.redirects_unread:
            message = (
                f"pic could not check whether {live.host} has redirects, which Pangolin deletes"
                f" with its resource: {live.redirects_unread}"
            )
            yield Notice(
                Reason.REDIRECTS_UNREAD, live.about, message, live.host, ends_with_run=True
            )
