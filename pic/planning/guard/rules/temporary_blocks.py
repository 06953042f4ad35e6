"""Blocks a host for the time being, while its access is not safe.

Suppose that the Ingress of wiki.example.com names a Secret for its password, and that Secret does
not exist yet. pic then blocks the host in Pangolin, or does not publish it if it is new. The
register stores the access that the host would have without the block. So the block ends with its
cause, and lifting it needs no approval, unlike a lasting block from `block-access`.

The first three functions make a block. The rules that `order` calls follow.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.model.access_control.coverage import Coverage, is_open, measure_coverage
from pic.model.access_control.policy import OPEN, UNSEEN_LOGIN, AccessPolicy, Part
from pic.model.decisions import (
    Blocked,
    Declared,
    Exposed,
    Fate,
    Unpublished,
    Waiting,
)
from pic.model.ingress import Ingress
from pic.model.notices import NO_STOP, Reason, Ref
from pic.model.resources import Resource
from pic.model.troubles import Cause
from pic.planning import block_texts
from pic.planning.desired import ProtectionRequest
from pic.planning.guard import kinds
from pic.planning.guard.rules.cases import GuardRun, HostCase
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access, invalid_blocks
from pic.planning.hosts.protection_requests import NO_LOGIN, UNDEPLOYABLE, find_request
from pic.planning.sources import credentials, selection
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN

type _ParsedSources = Sequence[tuple[Ingress, IngressOptions]]
_UNSUPPORTED = Reason.PROTECTION_UNSUPPORTED
_NO_PATH = Cause(
    Reason.NO_PATH_SERVES,
    "its sources have closed or dropped each path that it served",
    "Let one of its paths serve again, or delete its sources if the host should go",
    facts=(Reason.NO_PATH_SERVES,),
)


def block_and_warn(case: HostCase, fate: Fate, source: Ref, cause: Cause) -> Fate:
    """Block a host that is not safe, note the cause, and tell `source` the outcome."""
    reason, host = Reason.PROTECTION_MISSING, case.name
    match fate := block_for_now(case, fate):
        case Blocked():
            case.report_outage(
                block_texts.make_block_problem(reason, host, cause).to_notice(source)
            )
        case Unpublished():
            case.report_outage(block_texts.make_refusal(reason, host, cause).to_notice(source))
        # With that obstacle, planning has said that the host would be open.
        case _ if case.run.desired.obstacles.get(host, NO_STOP).reason is not _UNSUPPORTED:
            outcome = "is PUBLIC, since the CRD has no blockAccess. It needs a block"
            problem = block_texts.make_refusal(reason, host, cause, outcome)
            case.run.notices.put(problem.to_notice(source))
    return fate


def block_for_now(case: HostCase, fate: Fate, reason: str = "") -> Fate:
    """Return a host as blocked, or as unpublished if Pangolin has no resource for it.

    Give a `reason` if the approval of a held change would end the block. The message of that change
    then goes on with ", so the host is blocked until you approve". A host that is blocked or absent
    already stays as it is, and so does one whose operator has no field for a block.
    """
    can_block = case.run.request.snapshot.schema.protection
    if not (isinstance(fate, Exposed | Waiting) and can_block):
        return fate
    # Unlike `live`, this may be a resource that pic is about to take over.
    current = case.subject.current if case.subject else None
    access = replace(effective_access.compute_policy_after(fate.resource, current), blocked=False)
    blocked = make_block(case, fate.resource, access, reason)
    return blocked if current else Unpublished(blocked.resource, blocked.approved, reason)


def make_block(case: HostCase, resource: Resource, access: AccessPolicy, reason: str) -> Blocked:
    """Return a resource as blocked. `access` says whom Pangolin would let in without this block."""
    # While its move is held, a host is declared as it is live, so `access` may include the block
    # that the last run has set here. The register must remember a block only if it is approved, or
    # if the host's sources ask for it.
    if (host := case.subject) and host.planned:
        is_asked_for = host.approved.blocked or host.planned.spec.policy.blocked
        access = replace(access, blocked=access.blocked and is_asked_for)
    return Blocked(resource.with_block(), access, reason)


def block_unfinished_move(case: HostCase, fate: Fate) -> Fate:
    """Block a host that an interrupted move to another namespace has left unsafe.

    If the run declares such a host as it is, it may have the backend of one namespace and the
    password of the other. So it loses its credentials, since nobody knows who has set them.
    """
    host = case.live_subject
    if not (host and isinstance(fate, Waiting | Blocked)):
        return fate
    resource = fate.resource
    if resource.port or not (resource.kept and host.is_moving):
        return fate
    # These are its credentials, and those that the interrupted write was to remove.
    to_remove = {*resource.spec.access.credentials, *host.credentials_to_clear}
    if not (to_remove or host.has_former_backend):
        return fate
    policy = replace(resource.spec.policy, blocked=True)
    for credential in sorted(to_remove):
        # Should someone lift the block, visitors still meet a login.
        policy = replace(policy.with_part(Part(credential), None), sso=True)
    reason, owner = Reason.HOST_FAILED, host.owners[0]
    fix = "pic finishes the move once the host has no other problem"
    cause = Cause(reason, f"its move to namespace {owner} was interrupted", fix, facts=(reason,))
    case.report_outage(block_texts.make_block_problem(reason, host.id, cause).to_notice(host.about))
    blocked = replace(resource, spec=resource.spec.with_policy(policy))
    return Blocked(blocked, host.approved, "Its move to another namespace was interrupted")


def keep_login_requirement(case: HostCase, fate: Fate) -> Fate:
    """Keep `require-login` while a host is declared as it is live, or its lost login is held."""
    host = case.subject
    if not (host and host.entry.requires_login and isinstance(fate, Declared | Unpublished)):
        return fate
    resource = fate.resource
    if resource.kept and host.live and host.live.policy.unseen_login:
        resource = replace(resource, unmanaged=UNSEEN_LOGIN)
    if resource.kept or _is_login_loss_held(case):
        return replace(fate, resource=replace(resource, requires_login=True))
    return fate


def block_if_unprotected(case: HostCase, fate: Fate) -> Fate:
    """Block a host that may serve no path, or lacks a protection that a source asks for.

    Planning has already refused a host without a `subject`. Pangolin cannot block a port.
    """
    host = case.subject
    if host is None or not isinstance(fate, Exposed | Waiting) or fate.resource.port:
        return fate
    resource = fate.resource
    # While the host's move to another namespace is held or has failed, the annotations of the new
    # namespace do not count.
    planned = case.requested
    if planned and resource.kept and host.is_moved_by(planned):
        planned = None
    other_sources = _list_other_sources(case.run, host, planned) if resource.kept else []
    if _has_lasting_block(host, resource, planned, other_sources):
        return fate
    if planned and resource.kept and planned.waiting_backends == ():
        return _block_without_paths(case, host, fate)
    return _block_without_protection(case, host, fate, planned, other_sources)


def block_if_too_wide(case: HostCase, fate: Fate, cause: Cause | None) -> Fate:
    """Block a host that admits visitors whom its sources refuse, if there is such a `cause`.

    Say that an Ingress replaces alice@example.com with bob@example.com. Alice must lose her access
    at once, while Bob's may wait for an approval. Pangolin cannot store an empty whitelist, so only
    a block keeps Alice out.
    """
    host = case.subject
    if not (cause and host) or (isinstance(fate, Waiting) and fate.resource.spec.policy.blocked):
        return fate  # A lasting block keeps them out already.
    return block_and_warn(case, fate, host.about, cause)


def block_for_invalid_value(case: HostCase, fate: Fate) -> Fate:
    """Block a host with an invalid `block-access`, even a new one, and warn its source."""
    run, host = case.run, case.subject
    if not isinstance(fate, Declared) or fate.resource.port:
        return fate
    resource = fate.resource
    mistake = case.requested.invalid_block if case.requested else None
    if host and resource.kept:
        protecting = run.protectors.find_protecting_sources(host)
        mistake = invalid_blocks.find_mistake(_parse_sources(run, protecting))
    if mistake is None or not run.request.snapshot.schema.protection:
        return fate
    case.report_outage(invalid_blocks.make_notice(case.name, *mistake))
    if resource.spec.policy.blocked:
        return fate
    access = effective_access.compute_policy_after(resource, host.current if host else None)
    return make_block(case, resource, access, reason="")


def _block_without_paths(case: HostCase, host: HostSubject, fate: Fate) -> Fate:
    """Block a host whose sources allow none of its live paths, and warn of that."""
    fate = block_for_now(case, fate)
    if isinstance(fate, Blocked | Unpublished):
        problem = block_texts.make_block_problem(Reason.NO_PATH_SERVES, host.id, _NO_PATH)
        case.report_outage(problem.to_notice(host.about))
    return fate


def _block_without_protection(
    case: HostCase,
    host: HostSubject,
    fate: Exposed | Waiting,
    planned: Resource | None,
    other_sources: _ParsedSources,
) -> Fate:
    """Block a host that would be open against the will of its sources."""
    run, resource = case.run, fate.resource
    requested = run.desired.requested_access.get(planned.key) if planned else None
    if requested and requested.rule_conflict:
        return block_for_now(case, fate)  # Planning has warned of the conflict.
    request = run.desired.protection_requests.get(host.id) if planned else None
    request = request or find_request(
        other_sources, has_dashboard=run.request.snapshot.schema.access
    )
    _report_mistakes(run, host, other_sources)
    if not (request or resource.kept or resource.requires_login):
        return fate
    policy = predict_unblocked_access(resource, host)
    if request and _lacks_protection(policy, request):
        return _block_for_request(case, host, fate, planned, request)
    has_dropped_requirement = resource.requires_login and not (planned and planned.requires_login)
    if (
        has_dropped_requirement
        and not policy.has_login
        and (is_open(policy) or host.entry.withheld)
    ):
        return _block_for_dropped_requirement(case, host, fate)
    # The host has no lasting block. So if its resource is blocked, it has copied the last run's
    # temporary block, which the register must not record as lasting. That block also stays if the
    # host would be open and pic has not read all its sources.
    is_unsure = requested is not None and not requested.is_complete
    if resource.spec.policy.blocked or (is_unsure and host.entry.withheld and is_open(policy)):
        return block_for_now(case, fate)
    return fate


def _block_for_request(
    case: HostCase,
    host: HostSubject,
    fate: Fate,
    planned: Resource | None,
    request: ProtectionRequest,
) -> Fate:
    """Block a host that lacks a protection. If that is only held, the hold's message says so."""
    if planned and case.held and request.is_met_by(predict_unblocked_access(planned, host)):
        return block_for_now(case, fate, "Without this change everyone would get in")
    mistakes = case.run.desired.mistakes.get(host.id)
    cause = mistakes[0] if mistakes and request.cause == UNDEPLOYABLE else request.cause
    return block_and_warn(case, fate, request.source, cause)


def _block_for_dropped_requirement(case: HostCase, host: HostSubject, fate: Fate) -> Fate:
    """Block a host that has lost both its login and the annotation `require-login`."""
    if not _is_login_loss_held(case):
        cause = replace(
            NO_LOGIN, text=f"it was deployed with {PREFIX}{REQUIRE_LOGIN}, and has no login"
        )
        return block_and_warn(case, fate, host.about, cause)
    if host.live and host.live.policy.unseen_login:
        reason = "pic cannot see the login from the dashboard, and assumes that there is none"
        return block_for_now(case, fate, reason)
    return block_for_now(case, fate, "There is no login to keep")


def _is_login_loss_held(case: HostCase) -> bool:
    return any(Part.SSO in kinds.get_held_parts(change) for change in case.held)


def _list_other_sources(
    run: GuardRun, host: HostSubject, planned: Resource | None
) -> _ParsedSources:
    """Return the sources that may ask to protect a kept host, although it is not built from them.

    An example is an Ingress that has lost its class, but still has `sso`. While the host is still
    `planned` for its owner, only the sources count that ask for it and that planning has turned
    down, for example because of `pic:hostPolicy`.
    """
    protectors = run.protectors
    sources = protectors.find_sources(host)
    if planned is None:
        return _parse_sources(run, sources + protectors.find_gateways(host))
    refused = [source for source in sources if host.id in protectors.refused.get(source.key, ())]
    return _parse_sources(run, refused)


def _parse_sources(run: GuardRun, sources: Sequence[Ingress]) -> _ParsedSources:
    return [(source, selection.parse_options(source, run.request.settings)) for source in sources]


def _report_mistakes(run: GuardRun, host: HostSubject, sources: _ParsedSources) -> None:
    """Warn of unusable access annotations and Secrets on sources that planning has ignored."""
    snapshot = run.request.snapshot
    for source, options in sources:
        if source.key not in run.desired.ignored:
            continue
        problems = [options.unusable if options.protection_unreadable else None]
        if snapshot.schema.access:
            problems += (
                credentials.check_secret(credential, name, snapshot.secrets, run.request.settings)
                for credential, name in options.access.credentials.items()
            )
        run.notices.add(
            source, *(replace(problem, host=host.id) for problem in problems if problem)
        )


def _has_lasting_block(
    host: HostSubject,
    resource: Resource,
    planned: Resource | None,
    other_sources: _ParsedSources,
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


def predict_unblocked_access(resource: Resource, host: HostSubject) -> AccessPolicy:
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
