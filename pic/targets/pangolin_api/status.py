"""Reports what Pangolin itself says of our hosts. No I/O."""

from collections.abc import Iterator, Mapping

from pic.cluster.status import StatusRow
from pic.core import wording
from pic.core.remedies import Deploy
from pic.model.access import LOCKS
from pic.model.notices import Notice, Reason
from pic.model.plan import LiveResource, Spec
from pic.model.policy import AccessPolicy, Part, is_bypassed
from pic.model.problems import HostProblem, Link, ReadyState, not_in_force, unverified
from pic.model.published import PublicResource, Published
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.keys import SECRET_REFS
from pic.planning.sources.paths import served_path
from pic.targets.base.interface import StatusRequest
from pic.targets.pangolin_api import forwarding, rules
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
            yield StatusRow(live.host, *live.key, ReadyState.READY, is_direct=True).having(
                unverified(message)
            )
        elif live.published:
            planned = specs.get(live.key, Spec())
            row = _row(live, listed[live.published], published, planned)
            unmet = next((it for it in notices.get(live.host, ()) if _is_unmet(it, live)), None)
            problem = (
                unmet and f"it lacks a protection that its annotations ask for ({unmet.reason})"
            )
            if (live.namespace, live.host) in request.closed_ports and live.key not in specs:
                problem = (
                    "it is still open, although its Service asks to close it:"
                    f" {wording.step(Deploy())}"
                )
            if problem:
                row = row.having(not_in_force(problem))
            yield row


def _is_unmet(notice: Notice, live: LiveResource) -> bool:
    """Whether a notice names a protection that a kept host lacks: its plan is what is live."""
    absent = {f"{PREFIX}{SECRET_REFS[lock]}" for lock in LOCKS if lock not in live.policy.locks}
    is_lock = notice.reason is Reason.SECRET_UNUSABLE and notice.annotation in absent
    # That is how `logins.report` speaks of a host that is more open than its sources ask.
    return is_lock or f"{live.host} is still " in notice.message


def _row(live: LiveResource, row: PublicResource, published: Published, planned: Spec) -> StatusRow:
    sites = _sites(row, published)
    problems = [*_problems(live, row), *_offline(sites), *_of_access(live, row, planned)]
    detail = published.detail(row.id)
    if sent := detail and detail.forwarding.get(forwarding.PROXY_PROTOCOL):
        note = f"it sends {sent}, which its backend must expect: the dashboard sets that"
        problems.append(HostProblem(Link.RESOURCE, ReadyState.READY, note))
    # Only a host on the internet has an address that anyone can open.
    has_url = not row.private and not row.port
    blocked = bool(live.spec.http.block_access)
    phase = DISABLED if not row.enabled else BLOCKED if blocked else PUBLISHED
    return StatusRow(
        live.host,
        *live.key,
        ReadyState.READY,
        phase,
        url=f"{'https' if row.ssl else 'http'}://{live.host}" if has_url else "",
        access="" if live.unread else live.policy.label,
        path=served_path((planned if live.shallow else live.spec).targets),
        ruled=bool(live.policy.rules or live.policy.shared),
        sites=tuple(sorted(sites.items())) if len(sites) > 1 else (),
        is_direct=True,
    ).having(*problems)


def _of_access(live: LiveResource, row: PublicResource, planned: Spec) -> Iterator[HostProblem]:
    has, asked = live.policy, planned.policy
    if why := live.unread or live.twin:
        yield unverified(f"pic does not know who gets in: {why}")
    elif why := has.unread(Part.RULES):
        yield _remark(f"it has rules that pic cannot read: {why}")
    if has.shared:
        is_short = planned.access.kept.protects or (asked.sso and not has.sso)
        message = rules.shared_policy(live)
        yield not_in_force(message) if is_short else _remark(message)
    elif lacking := _lacking(has, asked):
        yield not_in_force(
            f"it lacks the {lacking} that it should have. {wording.sentence(Deploy())}"
        )
    if is_bypassed(has, asked) and (has.shared or not _lacking(has, asked)):
        yield not_in_force(
            f"a setting that pic did not make lets anyone in. Run {wording.command('explain')}"
            f" {live.host}",
        )
    if "" in has.locks.values():
        yield _remark(
            "it has a password, a PIN or basic authentication that pic did not set",
        )
    if not row.ssl and not row.private and not row.port:
        yield HostProblem(
            Link.RESOURCE,
            ReadyState.ERROR,
            "HTTPS is switched off in Pangolin. Switch it on in the dashboard",
        )


def _lacking(has: AccessPolicy, asked: AccessPolicy) -> str:
    lacks = {
        "block": asked.blocked and not has.blocked,
        "private visibility": asked.private and not has.private,
        **{LOCKS[it]: it not in has.locks for it in asked.locks},
        "login": asked.has_login and not has.has_login,
        "list of rules": asked.rules and asked.rules != has.rules,
    }
    return next((name for name, is_missing in lacks.items() if is_missing), "")


def _remark(message: str) -> HostProblem:
    return HostProblem(Link.PROTECTION, ReadyState.READY, message)


def _problems(live: LiveResource, row: PublicResource) -> Iterator[HostProblem]:
    if not row.enabled:
        step = (
            f"{wording.deployer()} enables it again"
            if live.suspended
            else "Enabling it needs your approval"
        )
        yield HostProblem(Link.RESOURCE, ReadyState.ERROR, f"it is disabled in Pangolin. {step}")
    if live.renamed:
        yield HostProblem(
            Link.RESOURCE,
            ReadyState.ERROR,
            f"someone has moved it to {live.renamed}. {wording.deployer()} moves it back",
        )
    targets = [target for target in row.targets if target.enabled]
    if not targets:
        yield HostProblem(
            Link.RESOURCE, ReadyState.PENDING, "it has no backend yet, so it is not public"
        )
    unhealthy = sorted(f"{it.ip}:{it.port}" for it in targets if it.health == _UNHEALTHY)
    if unhealthy:
        state = ReadyState.ERROR if len(unhealthy) == len(targets) else ReadyState.PENDING
        yield HostProblem(
            Link.ENDPOINTS,
            state,
            f"Pangolin's health check fails for {', '.join(dict.fromkeys(unhealthy))}",
        )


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


def _offline(sites: Mapping[str, str]) -> Iterator[HostProblem]:
    offline = [name for name, state in sites.items() if state == rules.OFFLINE]
    state = ReadyState.ERROR if len(offline) == len(sites) else ReadyState.PENDING
    yield from (HostProblem(Link.SITE, state, f"site {name} is offline") for name in offline)
