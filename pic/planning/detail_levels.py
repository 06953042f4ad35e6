"""Decides how much a run reads of each host in Pangolin. No I/O.

Pangolin's list of resources shows neither block, rules, members nor paths, and each of these takes
a request for each host. So a run relies on the register, unless its mode or a doubt about one
host asks for more.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum, auto

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import Part
from pic.model.notices import Reason
from pic.model.plan import Plan
from pic.model.published import DetailLevel, Published, Question
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource, Resource
from pic.model.serialise import hash_spec
from pic.model.snapshot import Snapshot
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.owner_kinds import USABLE


class ReadMode(Enum):
    """The purpose for which a run reads the live hosts. It sets their lowest detail level.

    PLAN: To plan, without a look at who gets in. The watcher leaves that to its audit.
    ACCESS: To deploy or to review a change, and to see who gets into each protected host.
    WATCH: To see whether a run is due. The deep read of `pic:deepReadHours` is left to that run.
    DECLARE: To declare the hosts under `pulumi refresh`, which deploys nothing, and in which the
        provider reads each host.
    REFRESH: To deploy with an engine that may refresh. Its refresh only finds deleted hosts, so
        the plan has to find each edit from outside pic.
    COMPARE: To find every difference in what pic sets.
    REPORT: To say who gets into each host.
    """

    PLAN = auto()
    ACCESS = auto()
    WATCH = auto()
    DECLARE = auto()
    REFRESH = auto()
    COMPARE = auto()
    REPORT = auto()

    @property
    def sees_access(self) -> bool:
        """Whether it reads enough for the check of protections."""
        return self not in (ReadMode.PLAN, ReadMode.WATCH, ReadMode.DECLARE)


_MINIMUM_LEVEL = {
    ReadMode.PLAN: DetailLevel.LIST,
    ReadMode.ACCESS: DetailLevel.LIST,
    ReadMode.WATCH: DetailLevel.LIST,
    ReadMode.DECLARE: DetailLevel.LIST,
    ReadMode.REFRESH: DetailLevel.SETTINGS,
    ReadMode.COMPARE: DetailLevel.SETTINGS,
    ReadMode.REPORT: DetailLevel.WHOLE,
}


@dataclass(frozen=True, slots=True)
class ReadOptions:
    """How much a run reads: a mode for all hosts, and higher detail levels for single resources.

    Attributes:
        settled: The resources that the run's own preview has read in full, and found as planned.
            The mode does not apply to them.
        deployed: The host of each resource that the engine would delete if the list lacks it.
    """

    mode: ReadMode = ReadMode.PLAN
    resources: Mapping[ResourceId, DetailLevel] = frozendict()
    settled: frozenset[ResourceId] = frozenset()
    deployed: Mapping[ResourceId, str] = frozendict()


def choose_details_to_read(
    snapshot: Snapshot, plan: Plan, memory: Memory, read_options: ReadOptions
) -> list[Question]:
    """Return the resources of which a plan needs more than Pangolin's list shows, and how much.

    A `Question` names a resource and a detail level. A response may change the plan, so a run calls
    this again until it has all responses.
    """
    listed = snapshot.published or Published()
    minimum = _choose_minimum_level(read_options.mode, is_deep_read_due=bool(listed.due))
    rows = {row.id: row for row in listed.resources}
    hosts = _PlannedHosts(plan, memory)
    accepted_hosts = {
        host
        for host, known in memory.acceptances.items()
        if known.facts and read_options.mode is not ReadMode.DECLARE
    }
    questions = []
    for live in (live for live in snapshot.live if live.pangolin_id in rows):
        level = read_options.resources.get(live.pangolin_id, DetailLevel.LIST)
        # Every deployment has to see whether an accepted finding is gone.
        has_accepted = live.host in accepted_hosts
        # The resource is ours, or this run takes it over.
        if memory.classify_owner(live) in USABLE:
            level = max(level, hosts.choose_detail_level(live))
            if live.pangolin_id not in read_options.settled:
                level = hosts.raise_level_for_mode(max(level, minimum), read_options.mode, live)
            if has_accepted:
                level = hosts.raise_level_for_mode(level, ReadMode.ACCESS, live)
        elif (has_accepted or read_options.mode.sees_access) and may_concern_stack(live, memory):
            level = DetailLevel.WHOLE
        # The lower levels read only protection. The list shows all of it for a port or a private
        # host, and a run that only declares hosts need not confirm it.
        is_enough = live.port or live.policy.private or read_options.mode is ReadMode.DECLARE
        if level < DetailLevel.SETTINGS and is_enough:
            continue
        if level > DetailLevel.LIST:
            questions.append(
                Question(rows[live.pangolin_id], level, hosts.compute_managed_access(live))
            )
    return questions


def _choose_minimum_level(mode: ReadMode, *, is_deep_read_due: bool) -> DetailLevel:
    if is_deep_read_due and mode not in (ReadMode.WATCH, ReadMode.DECLARE):
        return max(_MINIMUM_LEVEL[mode], DetailLevel.SETTINGS)
    return _MINIMUM_LEVEL[mode]


def may_concern_stack(live: LiveResource, memory: Memory) -> bool:
    """Say whether a resource of others has a host that the stack has had, or is to take over."""
    return bool(live.refusal) or (live.is_foreign and live.host in memory.register.hosts)


class _PlannedHosts:
    """Looks up how much a plan has to know about each live resource of the stack."""

    def __init__(self, plan: Plan, memory: Memory) -> None:
        self._plan = plan
        self._memory = memory
        self._interned_access: dict[Access, Access] = {}
        self._resources = {resource.host: resource for resource in plan.resources}
        self._held = {held.host for held in plan.held}
        conflicts = (notice for notice in plan.notices if notice.reason is Reason.HOST_CONFLICT)
        self._in_conflict = {host for notice in conflicts for host in notice.named_hosts}

    def choose_detail_level(self, live: LiveResource) -> DetailLevel:
        """Return the detail level at which to read a live resource, so that the plan is right.

        A digest hashes what pic has read, so an approval must not make pic read more. Therefore the
        level depends on whether a host has a change, and not on whether the plan holds it.
        """
        if live.offered or live.host in self._plan.at_stake:
            # pic reports all that a take-over keeps, and all that a deletion would lose.
            return DetailLevel.WHOLE
        if self._may_change(live):
            return self._choose_level_for_change(live)
        if live.host not in self._resources:
            return DetailLevel.PROTECTION  # the last look at its protection before it is removed
        # A block or a rule is too important to be taken from memory.
        is_restricted = live.spec.http.block_access or live.spec.access.rules
        needs_rules = is_restricted or live.host in self._plan.first_names
        return DetailLevel.RULES if needs_rules else DetailLevel.LIST

    def raise_level_for_mode(
        self, level: DetailLevel, mode: ReadMode, live: LiveResource
    ) -> DetailLevel:
        """Return the cheapest level that includes `level`, and in ACCESS shows who gets in."""
        policy = live.policy
        is_checked = mode is ReadMode.ACCESS and not policy.blocked
        # A private resource has no policy, and only WHOLE shows its machine clients.
        if policy.private:
            return DetailLevel.WHOLE if is_checked or level >= DetailLevel.SETTINGS else level
        entry = self._memory.register.hosts.get(live.host)
        if is_checked and entry and entry.has_old_leavers:
            return DetailLevel.WHOLE  # the finding names what a new resource would lose
        if not is_checked or level >= DetailLevel.SETTINGS:
            return level
        if self._hides_paths(live):
            return DetailLevel.SETTINGS
        if level > DetailLevel.RULES or not (policy.has_login or policy.rules):
            return level
        # POLICY may leave out the block of a first name.
        return DetailLevel.SETTINGS if live.host in self._plan.first_names else DetailLevel.POLICY

    def _hides_paths(self, live: LiveResource) -> bool:
        """Say whether a host keeps visitors off some paths by closing them, or by having no `/`."""
        planned = self._resources.get(live.host)
        if planned is None or live.port:
            return False
        backends = planned.spec.targets
        has_root = any(backend.path is None for backend in backends)
        return not has_root or any(backend.is_closed for backend in backends)

    def _may_change(self, live: LiveResource) -> bool:
        """Say whether this run, or one with an approval, may have to write a host."""
        if live.host in self._held or live.host in self._in_conflict:
            return True
        # The register is written first, and Pangolin may have refused the write.
        if not self._memory.is_confirmed(live.host):
            return True
        # Even a host that goes must show its roles, because its new name may inherit a rename.
        entry = self._memory.register.hosts.get(live.host)
        if entry and entry.unproven_roles:
            return True
        planned = self._resources.get(live.host)
        return planned is not None and not self._can_trust_register(planned, live)

    def _choose_level_for_change(self, live: LiveResource) -> DetailLevel:
        """Return WHOLE if roles and users that pic has not set may count, and else SETTINGS."""
        if live.policy.sso:
            # The plan shows which lists a rival sets only once its move is approved.
            do_members_count = live.host in self._in_conflict
        else:
            # They get in as soon as SSO joins or replaces a whitelist.
            do_members_count = live.policy.emails is not None
        return DetailLevel.WHOLE if do_members_count else DetailLevel.SETTINGS

    def compute_managed_access(self, live: LiveResource) -> Access:
        """Return the access settings of a host that pic has set, plans, or holds for approval."""
        parts = NO_ACCESS
        if entry := self._memory.register.hosts.get(live.host):
            parts = entry.managed_access
        if planned := self._resources.get(live.host):
            parts = planned.spec.access.with_defaults(parts)
        # `asked` has the values of a held change, also of a take-over that the plan leaves out.
        if asked := self._plan.asked.get(live.host):
            parts = asked.with_defaults(parts)
        # Many hosts have equal settings, so they share one object to save memory.
        return self._interned_access.setdefault(parts, parts)

    def _can_trust_register(self, planned: Resource, live: LiveResource) -> bool:
        """Say whether pic may rely on a host's entry in the register, and not read its details.

        The entry, Pangolin's list and the plan must agree.
        """
        entry = self._memory.register.hosts.get(planned.host)
        if entry is None or entry.spec_hash != hash_spec(planned.spec) or live.key != planned.key:
            return False
        # A kept host is declared in its live form, so pic must know all of it. When the hold ends,
        # the engine updates the host, and would undo an edit that pic has not read.
        if planned.kept or entry.marks:
            return False
        # If a member's name has changed hands, equal names do not show that the ids are equal.
        if entry.stored_access is not None:
            return False
        policy = live.policy
        # A policy that several resources share in Pangolin, or a part that pic has failed to read,
        # may differ from the entry.
        if policy.shared or policy.get_unread_reason(Part.BLOCKED):
            return False
        if planned.spec.access.rules and policy.get_unread_reason(Part.RULES):
            return False
        return not any(live.find_differences(planned))
