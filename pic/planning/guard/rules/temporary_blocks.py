"""Blocks each host that would be public although its sources ask for protection.

Suppose that the Ingress of wiki.example.com names a Secret for its password, and that Secret does
not exist yet. pic then blocks the host in Pangolin, or does not publish it if it is new. pic does
so whenever the protection is missing, for example because an annotation is misspelt, or because a
new list of rules is *held*. A held change is not deployed until a user approves it. A host also
gets this block if its sources (its Ingresses or HTTPRoutes) have rules that would together refuse
everyone, have closed each path that it serves, or have an invalid `block-access`.

The code calls such a host `withheld`. The register, where pic keeps an entry for each host between
runs, stores the access that the host would have without the block. So the block ends with its
cause, and lifting it needs no approval, unlike a lasting block from `block-access`.

A resource is `kept` if the run declares it as it is deployed (`live`), because its change is held
or its source has an error.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from pic.model.access_control.coverage import Coverage, is_open, measure_coverage
from pic.model.access_control.policy import OPEN, UNSEEN_LOGIN, AccessPolicy, Part
from pic.model.ingress import Ingress
from pic.model.notices import NO_STOP, Notice, Problem, Reason
from pic.model.plan import Resource
from pic.planning import block_texts
from pic.planning.desired import Desired, ProtectionRequest
from pic.planning.guard import kinds
from pic.planning.guard.kinds import GuardedChange, collect_subject_ids
from pic.planning.guard.rules.holds import Hold, PlanBuilder
from pic.planning.guard.rules.protectors import Protectors
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access, invalid_blocks
from pic.planning.hosts.protection_requests import find_request
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.next_register import WithheldFor
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import credentials, selection
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN


class TemporaryBlocks:
    """Adds the temporary blocks to the resources that a run is about to deploy.

    `builder` has those resources. An earlier step has already taken the held changes out of them.
    """

    def __init__(
        self,
        builder: PlanBuilder,
        request: PlanRequest,
        desired: Desired,
        held: Sequence[GuardedChange],
        notices: NoticeLog,
    ) -> None:
        self._builder = builder
        self._request = request
        self._desired = desired
        self._notices = notices
        self._protectors = Protectors(request, desired)
        self._planned = {resource.host: resource for resource in desired.resources}
        self._held_hosts = collect_subject_ids(held)
        self._hosts_losing_login = collect_subject_ids(
            change for change in held if Part.SSO in kinds.get_held_parts(change)
        )

    def add_blocks(self, hosts: HostSubjects, block_causes: Mapping[str, str]) -> None:
        """Block the hosts that need it, except TCP and UDP ports, which Pangolin cannot block.

        `block_causes` has the hosts that narrowing has left wider than their sources allow.
        Say that an Ingress replaces alice@example.com with bob@example.com. Alice must lose her
        access at once, while Bob's may wait for an approval. Pangolin cannot store an empty
        whitelist, so only a block keeps Alice out.
        """
        builder = self._builder
        for name, withheld in builder.withheld.items():
            if host := _find_subject(hosts, name):
                resource = self._keep_login_requirement(host, withheld.resource)
                builder.withheld[name] = replace(withheld, resource=resource)
        for name, resource in list(builder.resources.items()):
            host = _find_subject(hosts, name)
            if host is None or resource.port:
                continue
            builder.resources[name] = self._keep_login_requirement(host, resource)
            if name not in builder.withheld:
                self._block_if_needed(host, builder.resources[name])
            if name in block_causes:
                self._block_too_wide_host(host, block_causes[name])
        self._block_for_invalid_values(hosts)
        self._warn_of_absent_logins(hosts)

    def _block_for_invalid_values(self, hosts: HostSubjects) -> None:
        """Block each host with an invalid `block-access`, even a new one, and warn its source."""
        builder = self._builder
        for name, resource in list(builder.resources.items()):
            planned = self._planned.get(name)
            source = planned.invalid_block if planned else None
            if not (source or resource.kept) or resource.port:
                continue
            host = _find_subject(hosts, name)
            if host and resource.kept:
                protecting = self._protectors.find_protecting_sources(host)
                source = invalid_blocks.find_source(self._parse_sources(protecting))
            if source is None or not self._request.snapshot.schema.protection:
                continue
            if not resource.spec.policy.blocked:
                live = host.current if host else None
                builder.block_host(
                    host, name, effective_access.compute_policy_after(resource, live)
                )
            self._notices.put(invalid_blocks.make_notice(name, source))

    def _warn_of_absent_logins(self, hosts: HostSubjects) -> None:
        for resource in self._builder.resources.values():
            if resource.requires_login and resource.owners and not resource.spec.policy.blocked:
                self._warn_of_absent_login(resource, _find_subject(hosts, resource.host))

    def _warn_of_absent_login(self, resource: Resource, host: HostSubject | None) -> None:
        """Warn if an unblocked host has `require-login`, but has only rules and no login.

        The rules have spared the host a block, so everyone whom they admit gets in without a login.
        """
        policy = _predict_unblocked_access(resource, host) if host else resource.policy
        if policy.has_login or policy.certificate or not policy.rules:
            return
        message = (
            f"{resource.host} has no login in spite of {PREFIX}{REQUIRE_LOGIN}, so everyone gets in"
            f" whom its rules admit. Add {PREFIX}sso or {PREFIX}password-secret-ref"
        )
        source = self._desired.behind_proxy.get(resource.host, [resource.owners[0].about])[0]
        self._notices.put(Notice(Reason.PROTECTION_UNSUPPORTED, source, message, resource.host))

    def _keep_login_requirement(self, host: HostSubject, resource: Resource) -> Resource:
        """Return the resource, still with `requires_login` if that requirement must not end yet.

        A host that was deployed with `require-login` keeps the requirement while it is `kept`, and
        while the removal of its login is held.
        """
        if not host.entry.requires_login:
            return resource
        if resource.kept and host.live and host.live.policy.unseen_login:
            resource = replace(resource, unmanaged=UNSEEN_LOGIN)
        if resource.kept or host.id in self._hosts_losing_login:
            return replace(resource, requires_login=True)
        return resource

    def _block_too_wide_host(self, host: HostSubject, cause: str) -> None:
        """Block a host that admits visitors whom its sources refuse, and warn its source.

        A host that already has a lasting block, such as one from `block-access`, is left alone.
        """
        builder = self._builder
        if host.id in builder.withheld or not builder.resources[host.id].spec.policy.blocked:
            cause += ". Correct or approve what the other warnings name"
            self._withhold_host(host)
            self._warn_of_missing_protection(host, ProtectionRequest(host.about, cause))

    def _block_if_needed(self, host: HostSubject, resource: Resource) -> None:
        """Block one host if it may serve no path, or lacks a protection."""
        # While the host's move to another namespace is held or has failed, the annotations of the
        # new namespace do not count.
        planned = self._planned.get(host.id)
        if planned and resource.kept and host.is_moved_by(planned):
            planned = None
        other_sources = self._list_other_sources(host, resource, is_claimed=planned is not None)
        if _has_lasting_block(host, resource, planned, other_sources):
            return
        if planned and resource.kept and planned.waiting_backends == ():
            self._block_without_paths(host)
        else:
            self._block_if_unprotected(host, resource, planned, other_sources)

    def _block_if_unprotected(
        self,
        host: HostSubject,
        resource: Resource,
        planned: Resource | None,
        other_sources: Sequence[tuple[Ingress, IngressOptions]],
    ) -> None:
        """Block one host if it would be open against the will of its sources."""
        requested = self._desired.requested_access.get(planned.key) if planned else None
        if requested and requested.rule_conflict:
            self._withhold_host(host)  # Planning has warned of the conflict.
            return
        request = self._desired.protection_requests.get(host.id) if planned else None
        has_dashboard = self._request.snapshot.schema.access
        request = request or find_request(other_sources, has_dashboard=has_dashboard)
        self._report_mistakes(host, other_sources)
        if not (request or resource.kept or resource.requires_login):
            return
        policy = _predict_unblocked_access(resource, host)
        if request and _lacks_protection(policy, request):
            self._block_for_request(host, request, planned)
        elif resource.requires_login and not (planned and planned.requires_login):
            self._block_for_dropped_requirement(host, policy)
        is_unsure = requested is not None and not requested.is_complete
        # A host with a lasting block never gets to this line. So if the resource is blocked, it has
        # copied the last run's temporary block from the live host. Withhold the host again, so that
        # the register does not record that block as lasting. The last run's block also stays if the
        # host would be open and pic has not read all its sources.
        if resource.spec.policy.blocked or (is_unsure and host.entry.withheld and is_open(policy)):
            self._withhold_host(host)

    def _block_without_paths(self, host: HostSubject) -> None:
        """Block a host whose sources allow none of its live paths, and warn of that."""
        self._withhold_host(host)
        if host.id in self._builder.withheld:
            cause = (
                "its sources have closed or dropped each path that it served. Correct or approve"
                " what the other warnings name"
            )
            problem = block_texts.make_block_problem(Reason.NO_PATH_SERVES, host.id, cause)
            self._notices.put(problem.to_notice(host.about))

    def _list_other_sources(
        self, host: HostSubject, resource: Resource, *, is_claimed: bool
    ) -> list[tuple[Ingress, IngressOptions]]:
        """Return the further sources whose annotations may ask to protect a kept host.

        pic does not build the host from these sources. An example is an Ingress that has lost its
        class, but still has `sso`.

        `is_claimed` says that the plan still has the host for the namespace that owns it. The
        result then has only the sources that ask for the host, and that planning has turned down,
        for example because of `pic:hostPolicy`.
        """
        if not resource.kept:
            return []
        protectors = self._protectors
        sources = protectors.find_sources(host)
        if is_claimed:
            sources = [
                source for source in sources if host.id in protectors.refused.get(source.key, ())
            ]
        else:
            sources += protectors.find_gateways(host)
        return self._parse_sources(sources)

    def _parse_sources(self, sources: Sequence[Ingress]) -> list[tuple[Ingress, IngressOptions]]:
        settings = self._request.settings
        return [(source, selection.parse_options(source, settings)) for source in sources]

    def _report_mistakes(
        self, host: HostSubject, sources: Sequence[tuple[Ingress, IngressOptions]]
    ) -> None:
        """Warn of unusable access annotations and Secrets on sources that planning has ignored."""
        snapshot = self._request.snapshot
        for source, options in sources:
            if source.key not in self._desired.ignored:
                continue
            problems = [options.unusable if options.protection_unreadable else None]
            if snapshot.schema.access:
                problems += (
                    credentials.check_secret(
                        credential, name, snapshot.secrets, self._request.settings
                    )
                    for credential, name in options.access.credentials.items()
                )
            self._notices.add(
                source, *(replace(problem, host=host.id) for problem in problems if problem)
            )

    def _block_for_request(
        self, host: HostSubject, request: ProtectionRequest, planned: Resource | None
    ) -> None:
        """Block a host that lacks the protection that a source asks for, and tell the user why.

        If the protection is missing only because its change is held, the text of that held change
        explains the block. Otherwise a warning does.
        """
        is_held = host.id in self._held_hosts
        if planned and is_held and request.is_met_by(_predict_unblocked_access(planned, host)):
            self._withhold_host(host, WithheldFor.HELD_PROTECTION)
        else:
            self._withhold_host(host)
            self._warn_of_missing_protection(host, request)

    def _block_for_dropped_requirement(self, host: HostSubject, policy: AccessPolicy) -> None:
        """Block a host that has lost both its login and the annotation `require-login`."""
        if policy.has_login or not (is_open(policy) or host.entry.withheld):
            return
        if host.id in self._hosts_losing_login:
            why = WithheldFor.MISSING_LOGIN
            if host.live and host.live.policy.unseen_login:
                why = WithheldFor.UNSEEN_LOGIN
            self._withhold_host(host, why)
        else:
            cause = f"it was deployed with {PREFIX}{REQUIRE_LOGIN}, and has no login"
            self._withhold_host(host)
            self._warn_of_missing_protection(host, ProtectionRequest(host.about, cause))

    def _withhold_host(
        self, host: HostSubject, cause: WithheldFor = WithheldFor.OTHER_CAUSE
    ) -> None:
        """Block a host, or leave it unpublished if it is not live.

        If the approval of a held change would end the block, `cause` selects the reason for the
        block that the message about this change gives. The default says that no approval would.
        """
        builder = self._builder
        if host.id in builder.withheld or not self._request.snapshot.schema.protection:
            return
        # `host.current` is the existing resource that the run writes to; None if it needs a new
        # one. Unlike `host.live`, it may be a resource that pic is about to take over.
        access = effective_access.compute_policy_after(builder.resources[host.id], host.current)
        builder.block_host(host, host.id, replace(access, blocked=False))
        withheld = replace(builder.withheld[host.id], cause=cause)
        builder.set_host(host.id, Hold(withheld.resource if host.current else None, withheld))

    def _warn_of_missing_protection(self, host: HostSubject, request: ProtectionRequest) -> None:
        """Warn a source that its host lacks protection, and say what becomes of the host.

        The host is usually blocked or not published. But pic can also deploy through a Kubernetes
        operator for Pangolin. If that operator's CRD has no field for a block, the host is public.
        """
        reason = Reason.PROTECTION_MISSING
        if host.id not in self._builder.withheld:
            if (
                self._desired.obstacles.get(host.id, NO_STOP).reason
                is Reason.PROTECTION_UNSUPPORTED
            ):
                return  # Planning has said that the host would be open.
            message = f"the CRD has no blockAccess, so {host.id} is PUBLIC although {request.cause}"
            problem = Problem(reason, message, host.id)
        elif host.current is None:
            problem = Problem(reason, f"{host.id} is not exposed, because {request.cause}", host.id)
        else:
            problem = block_texts.make_block_problem(
                reason, host.id, request.cause, block_texts.describe_temporary_block
            )
        self._notices.put(problem.to_notice(request.source))


def _find_subject(hosts: HostSubjects, name: str) -> HostSubject | None:
    """Return a host's subject, which joins its register entry, its live form and its planned form.

    The result is None for a host without a history, which means that it has neither an existing
    resource nor an entry. If such a host lacks the protection that a source asks for, planning has
    already left it unpublished (`refuse_new_open_host`).
    """
    if planned := hosts.planned.get(name):
        return hosts.find_with_history(planned)
    return hosts.find_live(name)


def _has_lasting_block(
    host: HostSubject,
    resource: Resource,
    planned: Resource | None,
    other_sources: Sequence[tuple[Ingress, IngressOptions]],
) -> bool:
    """Say whether a resource has a block other than the temporary one of the last run."""
    if not resource.spec.policy.blocked:
        return False
    # `is_confirmed` is false if pic's last write of the host to Pangolin may have failed. A
    # temporary block that this write was to lift may then still be there.
    is_temporary = host.entry.has_temporary_block(is_confirmed=host.is_confirmed)
    if host.is_closed or host.approved.blocked or not is_temporary:
        return True
    if planned and planned.spec.policy.blocked:
        return True
    return any(options.asks_for_block for _, options in other_sources)


def _predict_unblocked_access(resource: Resource, host: HostSubject) -> AccessPolicy:
    """Return the policy that a host would have once its resource is written, without a block."""
    live = host.current
    policy = effective_access.compute_policy_after(resource, live)
    if live and effective_access.is_updated_in_place(resource, live):
        if live.access.why or (live.policy.shared and live.read_failure):
            # pic has failed to read who gets in, so it assumes that nothing has changed. A host
            # that the last run has withheld still lacks its protection, and any other host is as
            # protected as its entry says.
            if host.entry.withheld:
                return OPEN
            was_protected = measure_coverage(host.entry.policy) is not Coverage.NONE
            return replace(policy, blocked=False, unseen_login=was_protected)
        if live.policy.shared:
            # The host uses a policy that several resources share in Pangolin. That policy decides,
            # whatever login and rules pic declares.
            policy = replace(live.policy, enabled=policy.enabled)
    return replace(policy, blocked=False)


def _lacks_protection(policy: AccessPolicy, request: ProtectionRequest) -> bool:
    """Say whether a policy protects a host less than a source asks for.

    The result is False if the host has a login, and only a rule from Pangolin's dashboard lets
    visitors skip it. An administrator has then decided so. pic leaves that rule in place, and
    reports it.
    """
    if policy.has_login and Part.RULES not in policy.managed:
        return False
    return not request.is_met_by(policy)
