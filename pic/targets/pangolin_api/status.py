"""Reports what Pangolin itself says of our hosts. No I/O."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusRow
from pic.model.plan import LiveResource, Spec
from pic.model.published import PublicResource, Published
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.paths import served_path
from pic.report.review import access
from pic.targets.base.interface import StatusRequest
from pic.targets.pangolin_api import rules

DISABLED, BLOCKED, PUBLISHED = "disabled", "blocked", "published"


def rows(request: StatusRequest) -> Iterator[StatusRow]:
    """Yield a row for each of our hosts. One that was not read whole has the paths of the plan."""
    published = request.snapshot.published or Published()
    listed = {row.id: row for row in published.resources}
    specs = {resource.key: resource.spec for resource in request.plan.resources}
    for live in Inventory(request.snapshot.live, request.memory).ours:
        if live.published:
            planned = specs.get(live.key, Spec())
            yield _row(live, listed[live.published], published, planned, request.unseen)


def _row(
    live: LiveResource,
    row: PublicResource,
    published: Published,
    planned: Spec,
    unseen: Collection[int],
) -> StatusRow:
    repair = "pic up --full" if live.published in unseen else "pic up"
    problems = [*_problems(row), *_offline(row, published), *_of_access(live, row, planned, repair)]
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
        url=f"{'https' if row.ssl else 'http'}://{live.host}",
        access=_access(live, row),
        path=served_path((planned if live.shallow else live.spec).targets),
        ruled=bool(live.spec.access.rules or live.policy),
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
    if row.locks:
        yield ReadyState.READY, "it has a password, a PIN or a basic login that pic did not set"
    if not row.ssl:
        yield ReadyState.ERROR, "HTTPS is switched off in Pangolin: switch it on in the dashboard"


def _lacking(live: LiveResource, planned: Spec) -> str:
    has = live.spec
    lacks = {
        "block": planned.http.block_access and not has.http.block_access,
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
    unhealthy = sorted(f"{it.ip}:{it.port}" for it in targets if it.health == "unhealthy")
    if unhealthy:
        state = ReadyState.ERROR if len(unhealthy) == len(targets) else ReadyState.PENDING
        yield state, f"unhealthy by the check of Pangolin: {', '.join(dict.fromkeys(unhealthy))}"


def _offline(row: PublicResource, published: Published) -> Iterator[tuple[ReadyState, str]]:
    sites: Mapping[int, str] = {it.id: it.nice_id for it in published.sites if not it.online}
    for site in sorted({target.site for target in row.targets} & sites.keys()):
        yield ReadyState.ERROR, f"site {sites[site]} is offline"
