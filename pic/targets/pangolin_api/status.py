"""Reports what Pangolin itself says of our hosts. No I/O."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusRow
from pic.model.access import LOCKS
from pic.model.names import port_of
from pic.model.notices import Notice, Reason
from pic.model.plan import LiveResource, Spec
from pic.model.published import PublicResource, Published
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.keys import SECRET_REFS
from pic.planning.sources.paths import served_path
from pic.report.review import access
from pic.targets.base.interface import StatusRequest
from pic.targets.pangolin_api import rules
from pic.targets.pangolin_api.live import UNLISTED
from pic.targets.pangolin_api.sites import site_name

DISABLED, BLOCKED, PUBLISHED = "disabled", "blocked", "published"
_ONLINE, _UNHEALTHY = "online", "unhealthy"


def rows(request: StatusRequest) -> Iterator[StatusRow]:
    """Yield a row for each of our hosts. One that was not read whole has the paths of the plan."""
    published = request.snapshot.published or Published()
    listed = {row.id: row for row in published.resources}
    specs = {resource.key: resource.spec for resource in request.plan.resources}
    notices: dict[str | None, list[Notice]] = {}
    for notice in request.plan.notices:
        notices.setdefault(notice.host, []).append(notice)
    for live in Inventory(request.snapshot.live, request.memory).ours:
        if live.published == UNLISTED:
            message = f"pic cannot list the private resources: {live.unread}"
            yield StatusRow(live.host, *live.key, ReadyState.ERROR, message=message)
        elif live.published:
            planned = specs.get(live.key, Spec())
            row = _row(live, listed[live.published], published, planned, request.unseen)
            if unmet := next(
                (it for it in notices.get(live.host, ()) if _is_unmet(it, live)), None
            ):
                problem = f"it lacks a protection that its source asks for ({unmet.reason})"
                message = "; ".join(filter(None, (problem, row.message)))
                row = replace(row, readiness=ReadyState.ERROR, message=message)
            yield row


def _is_unmet(notice: Notice, live: LiveResource) -> bool:
    """Whether a notice names a protection that a kept host lacks: its plan is what is live."""
    absent = {f"{PREFIX}{SECRET_REFS[lock]}" for lock in LOCKS if lock not in live.locks}
    is_lock = notice.reason is Reason.SECRET_UNUSABLE and notice.annotation in absent
    # That is how `logins.report` speaks of a host that is more open than its sources ask.
    return is_lock or f"{live.host} is still " in notice.message


def _row(
    live: LiveResource,
    row: PublicResource,
    published: Published,
    planned: Spec,
    unseen: Collection[int],
) -> StatusRow:
    repair = "pic up --full" if live.published in unseen else "pic up"
    sites = _sites(row, published)
    problems = [*_problems(row), *_offline(sites), *_of_access(live, row, planned, repair)]
    # Only a host on the internet has an address that anyone can open.
    has_url = not row.private and not port_of(row.host)
    blocked = bool(live.spec.http.block_access)
    phase = DISABLED if not row.enabled else BLOCKED if blocked else PUBLISHED
    readiness = min((it[0] for it in problems), key=_severity, default=ReadyState.READY)
    message = "; ".join(problem[1] for problem in problems)
    return StatusRow(
        live.host,
        *live.key,
        readiness,
        phase,
        message,
        url=f"{'https' if row.ssl else 'http'}://{live.host}" if has_url else "",
        access=_access(live, row),
        path=served_path((planned if live.shallow else live.spec).targets),
        ruled=bool(live.spec.access.rules or live.policy),
        sites=tuple(sorted(sites.items())) if len(sites) > 1 else (),
    )


def _access(live: LiveResource, row: PublicResource) -> str:
    """Return who can open a host, also by what someone has set in the dashboard."""
    if live.unread:
        return ""
    has_login = bool(live.spec.http.sso or row.whitelist or row.locks)
    return access(replace(live.spec, http=replace(live.spec.http, sso=has_login))).value


def _of_access(
    live: LiveResource, row: PublicResource, planned: Spec, repair: str
) -> Iterator[tuple[ReadyState, str]]:
    if live.unread:
        yield ReadyState.ERROR, f"pic does not know who passes: {live.unread}"
    if live.policy:
        is_short = planned.access.kept.protects or (planned.http.sso and not live.spec.http.sso)
        yield ReadyState.ERROR if is_short else ReadyState.READY, rules.shared_policy(live)
    elif lacking := _lacking(live, planned):
        yield ReadyState.ERROR, f"it lacks the {lacking} that is asked for: run {repair}"
    if row.locks - live.spec.access.locks.keys():
        yield ReadyState.READY, "it has a password, a PIN or a basic login that pic did not set"
    if not row.ssl and not row.private and not port_of(row.host):
        yield ReadyState.ERROR, "HTTPS is switched off in Pangolin: switch it on in the dashboard"


def _lacking(live: LiveResource, planned: Spec) -> str:
    has = live.spec
    lacks = {
        "block": planned.http.block_access and not has.http.block_access,
        "private visibility": planned.access.private and not has.access.private,
        **{LOCKS[it]: it not in live.locks for it in planned.access.locks},
        "login": planned.has_login and not has.has_login,
        "list of rules": planned.access.rules and planned.access.rules != has.access.rules,
    }
    return next((name for name, is_missing in lacks.items() if is_missing), "")


def _severity(state: ReadyState) -> int:
    return list(ReadyState).index(state)


def _problems(row: PublicResource) -> Iterator[tuple[ReadyState, str]]:
    if not row.enabled:
        yield ReadyState.ERROR, "it is disabled in Pangolin: pic up enables it again"
    targets = [target for target in row.targets if target.enabled]
    if not targets:
        yield ReadyState.PENDING, "it has no target yet, so it is not public"
    unhealthy = sorted(f"{it.ip}:{it.port}" for it in targets if it.health == _UNHEALTHY)
    if unhealthy:
        state = ReadyState.ERROR if len(unhealthy) == len(targets) else ReadyState.PENDING
        yield state, f"unhealthy by the check of Pangolin: {', '.join(dict.fromkeys(unhealthy))}"


def _sites(row: PublicResource, published: Published) -> Mapping[str, str]:
    """Return the state of each site of a resource, by its niceId."""
    offline = {it.id for it in published.sites if not it.online}
    targets = [target for target in row.targets if target.enabled]
    unhealthy = {it.site for it in targets if it.health == _UNHEALTHY}
    states = {
        it.site: rules.OFFLINE
        if it.site in offline
        else _UNHEALTHY
        if it.site in unhealthy
        else _ONLINE
        for it in targets
    }
    return {site_name(published, site): states[site] for site in sorted(states)}


def _offline(sites: Mapping[str, str]) -> Iterator[tuple[ReadyState, str]]:
    offline = [name for name, state in sites.items() if state == rules.OFFLINE]
    state = ReadyState.ERROR if len(offline) == len(sites) else ReadyState.PENDING
    yield from ((state, f"site {name} is offline") for name in offline)
