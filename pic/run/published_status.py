"""Reports what Pangolin itself says of our hosts, for `pic status` and `pic up --wait`."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from pic.cluster import status
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow
from pic.model.plan import LiveResource, Plan, Snapshot, Spec
from pic.model.published import PublicResource, Published
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import recall
from pic.planning.sources.served_path import served_path
from pic.report.review import access
from pic.run import planning
from pic.run.planning import Closer
from pic.run.situation import Situation
from pic.run.stack_config import StackConfig
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pangolin_api import in_pangolin
from pic.targets.pangolin_api.target import PangolinApi

DISABLED, BLOCKED, PUBLISHED = "disabled", "blocked", "published"


def read_again(situation: Situation) -> StatusReport:
    """Read what Pangolin says now, and report on our hosts.

    Raises:
        TargetError: Pangolin does not answer.
    """
    snapshot, report = inspected(situation.config, _listed(situation), situation.closer)
    if snapshot.silent:
        raise snapshot.silent.error
    return report


def inspected(
    config: StackConfig, listed: Snapshot, closer: Closer
) -> tuple[Snapshot, StatusReport]:
    """Look closer at the hosts in the list of Pangolin; return what was read, and the report."""
    # This looks as closely as a run does, and at each block and rule, which the list does not show.
    plain = replace(closer, everything=False, also=frozenset())
    snapshot, plan = planning.planned(config, listed, plain)
    guarded = (it for it in snapshot.live if it.spec.http.block_access or it.spec.access.rules)
    unseen = frozenset(live.published for live in guarded if live.shallow)
    if unseen:
        snapshot, plan = planning.planned(config, snapshot, replace(plain, also=unseen))
    return snapshot, build_report(config, snapshot, plan, unseen)


def build_report(
    config: StackConfig, snapshot: Snapshot, plan: Plan | None = None, unseen: Collection[int] = ()
) -> StatusReport:
    """Return a report on our hosts in Pangolin; an empty one if it was not read.

    Args:
        config: The settings of the run.
        snapshot: What was read.
        plan: The plan for it. A host that was not read on its own has the paths of the plan.
        unseen: The ids of the resources that were read on their own, as a plain run would not.
    """
    published = snapshot.published or Published()
    rows = {row.id: row for row in published.resources}
    memory = recall(snapshot, config.ownership, config.settings)
    ours = (live for live in Inventory(snapshot.live, memory).ours if live.published)
    specs = {resource.key: resource.spec for resource in plan.resources} if plan else {}
    return status.sort_rows(
        _row(live, rows[live.published], published, specs.get(live.key, Spec()), unseen)
        for live in ours
    )


def still_published(situation: Situation, hosts: Collection[str]) -> tuple[str, ...]:
    """Look which of some hosts still have a resource in Pangolin, whoever made it.

    Raises:
        TargetError: Pangolin does not answer.
    """
    # Only a run with this target needs its client.
    from pic.targets.pangolin_api import reading  # noqa: PLC0415

    word = (situation.snapshot.published or Published()).word
    listed = reading.hosts(situation.settings, situation.closer.environment or {}, word)
    return tuple(sorted(listed & set(hosts)))


def _listed(situation: Situation) -> Snapshot:
    config, snapshot = situation.config, situation.snapshot
    environment = situation.closer.environment or {}
    raw = PangolinApi().read(RawSnapshot(), config.settings, environment)
    if raw.silent:
        raise raw.silent.error
    registers = dict(snapshot.registers or {})
    if situation.plan.register:
        # The run that waits has just written it.
        registers[config.label] = situation.plan.register
    now = replace(snapshot, registers=registers, published=raw.published, silent=None)
    return planning.decided(config, now)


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
        yield ReadyState.ERROR if is_short else ReadyState.READY, in_pangolin.shared_policy(live)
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
