"""Reads whom the annotations of a host's owner admit, whatever the plan does with the host."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from pic.model import names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.coverage import Coverage, measure_coverage
from pic.model.access_control.policy import OPTIONAL, AccessPolicy, Part, make_declared_policy
from pic.model.ingress import Ingress
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.troubles import Cause
from pic.planning.guard.rules.protectors import Protectors
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import access_merge, logins, member_lists, target_limits, written_access
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.ownership.inventory import Inventory, make_live_form
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.ownership.unconfirmed_writes import find_unverified_credentials
from pic.planning.sources import paths
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import PASSING
from pic.run.context import RunContext
from pic.run.status_checks import further_ways, wrong_keys
from pic.run.status_checks.in_force import ExpectedAccess
from pic.targets import registry as targets
lazy from pic.planning.hosts import rule_doubts
lazy from pic.planning.hosts.role_slips import RoleSlips

_NAMING = [part for part in OPTIONAL if part is not Part.RULES]


class WrittenAccessReader:
    """Reads the expected access of each live host of one run."""

    def __init__(self, context: RunContext) -> None:
        self._snapshot = context.snapshot
        self._settings = context.settings
        self.memory = context.memory
        self.inventory = Inventory(context.snapshot.live, self.memory)
        self._target = targets.load_host_target(context.settings)
        desired = context.log.desired
        self._desired_resources = {resource.host: resource for resource in desired.resources}
        self._requested_access = desired.requested_access
        self._signed_paths = desired.signed_paths
        self._behind_proxy = desired.behind_proxy
        self.request = PlanRequest(
            context.snapshot, context.settings, context.config.label, self.memory
        )
        self._protectors = Protectors(self.request, desired)

    def list_expectations(
        self, live: LiveResource, entry: HostEntry, planned: Resource | None
    ) -> tuple[ExpectedAccess, ...]:
        """Return what a host has to meet: its annotations, its deployed access, or both.

        The deployed access counts where no source is left, and while the loss of a login waits.
        """
        sources = self.find_sources(live, entry)
        if not sources:
            return (read_deployed_access(live, entry, self.memory),)
        written = self._read_sources(sources, live, entry)
        has_only_gateways = all(source.kind == names.GATEWAY for source in sources)
        if has_only_gateways or (not written.policy.has_login and _keeps_login(entry, planned)):
            return written, read_deployed_access(live, entry, self.memory)
        return (written,)

    def read_annotations(self, live: LiveResource, entry: HostEntry) -> ExpectedAccess:
        """Return the access that the sources in the namespaces of `entry` ask for together."""
        return self._read_sources(self.find_sources(live, entry), live, entry)

    def find_sources(self, live: LiveResource, entry: HostEntry) -> list[Ingress]:
        """Return the Ingresses, routes and Gateways whose annotations decide a host's access."""
        host = HostSubject(live.host, entry, live, self._desired_resources.get(live.host))
        return self._protectors.find_deciding_sources(host)

    def _read_sources(
        self, sources: Sequence[Ingress], live: LiveResource, entry: HostEntry
    ) -> ExpectedAccess:
        snapshot = self._snapshot
        written = written_access.read_sources(sources, entry, snapshot, self._settings)
        claims = written.combined
        obstacles: list[Cause] = []
        unseen = self._find_unseen_annotations(entry, sources)
        access = NO_ACCESS
        if snapshot.schema.access:
            # This also adds the version of its Secret to each credential.
            checked, flaws = logins.check_logins(
                ClaimedHost(live.host, tuple(claims)),
                snapshot.secrets,
                self.inventory,
                self._settings,
            )
            obstacles += (
                problem.cause.with_source(claim.ingress.annotated_title) for claim, problem in flaws
            )
            claims = RoleSlips(snapshot.published, entry, live).correct_claims(checked.claims)
            access = self._merge_access(claims, entry)
        obstacles += self._find_unclear_protections(claims)
        unmet_keys = [*_find_unmet_keys(sources, claims, live), *self._list_unmet_signs(live)]
        options = [claim.options for claim in claims]
        sso = access_merge.has_sso(options) or (entry.sso and Part.SSO in unseen)
        if self._settings.default_login and not any(map(logins.decides_login, options)):
            sso = self._needs_default_login(sources, live, entry)
        # A source names visitors even if its Gateway, or another source, leaves only SSO.
        accesses = (access, *(claim.options.access for claim in written.separate))
        names_visitors = snapshot.schema.access and any(
            getattr(each, part) is not None for each in accesses for part in _NAMING
        )
        access = self._fill_unnamed_parts(access, entry, unseen)
        is_blocked = any(source_options.block_access for source_options in options)
        policy = make_declared_policy(access, sso=sso, blocked=is_blocked)
        reduced = None
        if obstacles and not unmet_keys:
            sides = [claim.options for claim in written.separate]
            if all(map(self._can_compare, sides)):
                asked = further_ways.keep_rules_behind_unclear_login(policy, sides)
                reduced = further_ways.compute_reduced_policy(asked, sides, sources)
        return ExpectedAccess(
            policy=policy,
            reduced=reduced,
            names_visitors=names_visitors,
            requires_login=any(source_options.require_login for source_options in options),
            obstacles=(*obstacles, *unmet_keys),
            outdated=_find_outdated_credentials(access, live, self.memory),
            missed_denials=self._list_missed_denials(policy, live),
        )

    def _find_unseen_annotations(
        self, entry: HostEntry, sources: Sequence[Ingress]
    ) -> frozenset[str]:
        """Return what a host keeps of its deleted sources, which is nothing if others remake it."""
        desired = self._desired_resources.get(entry.host)
        if desired and not desired.kept and desired.namespace == entry.namespace:
            return frozenset()
        return written_access.find_unseen_annotations(entry, sources)

    def _list_unmet_signs(self, live: LiveResource) -> Sequence[Cause]:
        """Return the signs of a protection that pic does not apply, where strangers get in."""
        requested = self._requested_access.get(live.key)
        is_public = measure_coverage(live.policy) is Coverage.NONE
        signs = list(requested.unsure_signs if requested and is_public else ())
        entry = self.memory.register.hosts.get(live.host)
        # The proxy goes on applying its own protections until the host has left it.
        is_leaving = entry and entry.proxy and live.host not in self._behind_proxy
        # While its move is held, the signs of the new namespace do not count.
        desired = self._desired_resources.get(live.host)
        if desired and desired.key == live.key and not is_leaving:
            signs += self._list_open_paths(live)
        return signs

    def _list_open_paths(self, live: LiveResource) -> Iterator[Cause]:
        if signed_paths := self._signed_paths.get(live.host):
            backends = live.spec.targets
            serving = paths.index_serving_backends(backends) if live.routing.is_read else None
            yield from (path.cause for path in signed_paths if path.is_open(live.policy, serving))

    def _list_missed_denials(self, asked: AccessPolicy, live: LiveResource) -> list[Cause]:
        if not asked.rules:
            return []
        published = self._snapshot.published
        # No answer of Pangolin says whether it decodes paths, but every version with `method` does.
        is_old = published is not None and "method" in published.missing_rule_kinds
        has_login = asked.has_login or live.policy.has_login
        return [
            *rule_doubts.find_missed_denials(
                asked.rules, has_login=has_login, decodes_paths=not is_old
            ),
            *rule_doubts.find_twofold_rules(asked.rules),
        ]

    def _needs_default_login(
        self, sources: Sequence[Ingress], live: LiveResource, entry: HostEntry
    ) -> bool:
        """Say whether `pic:defaultLogin` applies. A host that was public before it stays so."""
        if entry.declared.has_login or logins.have_deleted_opt_out(sources, entry, live):
            return True
        # Only planning knows that a source with `sso: "false"` is deleted, and not just unread.
        requested = self._requested_access.get(live.key)
        return requested is not None and requested.policy.sso and not live.policy.has_login

    def _merge_access(self, claims: Sequence[Claim], entry: HostEntry) -> Access:
        """Return the access that all claims allow, with the members' present names."""
        history = member_lists.make_history(entry)
        merged = member_lists.merge_access(claims, history)
        access = access_merge.without_unshared_credentials(merged).with_both_member_lists()
        if not (access.roles or access.users):
            return access
        return self._target.resolve_members(access, history, self._snapshot)

    def _fill_unnamed_parts(
        self, access: Access, entry: HostEntry, unseen: frozenset[str]
    ) -> Access:
        """Return the access with an empty value for each part whose annotation was deleted.

        A part that came from a deleted or unread source (`unseen`) has its deployed value.
        """
        deployed: dict[str, Any] = {
            part: getattr(entry.access, part) for part in OPTIONAL if PASSING[part] in unseen
        }
        if access.rules and deployed.get(Part.RULES):
            # The remaining sources decide first, and the missing one may have added the rest.
            rules = dict.fromkeys((*access.rules, *deployed[Part.RULES]))
            access = replace(access, rules=tuple(rules))
        access = access.with_defaults(Access(**deployed)).with_cleared_parts(entry.access)
        # The register is written first, so it lacks a part that a failed write has left in place.
        return access.with_defaults(self.memory.find_access_to_clear(entry.host))

    def _can_compare(self, options: IngressOptions) -> bool:
        """Say whether the target shows each part by which a source limits who passes `sso`."""
        access = options.access
        if self._snapshot.schema.access:
            return True
        if options.protection_unreadable or (access.protects and not options.sso):
            return False
        return not (access.roles or access.users or access.rules or access.private)

    def _find_unclear_protections(self, claims: Sequence[Claim]) -> Iterator[Cause]:
        """Yield each protection that is invalid, misspelt, or unknown to the target."""
        for claim in claims:
            for cause in claim.options.mistakes if claim.options.protection_unreadable else ():
                yield cause.with_source(claim.ingress.annotated_title)
        schema = self._snapshot.schema
        for claim, cause in target_limits.find_unsupported_protections(claims, schema):
            yield cause.with_source(claim.ingress.annotated_title)


def _find_unmet_keys(
    sources: Sequence[Ingress], claims: Sequence[Claim], live: LiveResource
) -> Iterator[Cause]:
    for claim in claims:
        yield from wrong_keys.find_unmet_keys(claim.ingress, claim.options, live.policy)
    # A Gateway that has routes makes no claim of its own.
    for source in sources:
        if source.kind == names.GATEWAY:
            yield from wrong_keys.find_unmet_refusals(source, live.policy)


def read_deployed_access(live: LiveResource, entry: HostEntry, memory: Memory) -> ExpectedAccess:
    """Return the access that pic has deployed, as the register has it."""
    policy = make_declared_policy(entry.managed_access, sso=entry.sso, blocked=entry.block_access)
    # A hold copies SSO from the dashboard. Beside pic's own login, that is a further way in.
    if entry.unmanaged.sso and (policy.credentials or policy.emails):
        policy = replace(policy, sso=False)
    outdated = _find_outdated_credentials(entry.access, live, memory)
    return ExpectedAccess(policy, entry.requires_login, outdated=outdated, is_deployed=True)


def _find_outdated_credentials(access: Access, live: LiveResource, memory: Memory) -> list[str]:
    """Return the credentials that come from another Secret or version, or from others."""
    if not access.credentials:
        return []
    unverified = dict(find_unverified_credentials(make_live_form(live), live, memory))
    return [
        credential
        for credential, stamp in access.credentials.items()
        if credential in unverified or stamp != getattr(live.policy, credential)
    ]


def _keeps_login(entry: HostEntry, planned: Resource | None) -> bool:
    """Say whether pic has deployed a login, and the next run does not end it."""
    if not (entry.declared.has_login or entry.requires_login):
        return False
    return planned is None or planned.spec.policy.has_login or planned.requires_login
