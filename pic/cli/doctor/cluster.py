"""Checks the cluster: whether it answers, is the right one, and has the CRDs and permissions."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from pic.cli.doctor import contents, stacks
from pic.cli.doctor.project import CheckedStack
from pic.cli.setup import register
from pic.cluster import listing, review_access
from pic.cluster.discovery import Discovery
from pic.cluster.listing import StatusError, Timeouts, Transport
from pic.core import wording
from pic.core.errors import ClusterError
from pic.core.json_values import as_map, as_str
from pic.report.findings import (
    USAGE,
    CheckStatus,
    Finding,
    make_failure,
    make_operator_skip,
    make_pass,
    make_skip,
    make_warning,
    run_check,
)
from pic.run import stack_config
from pic.settings.kinds import PANGOLIN, choose_register_namespace, select_optional_kinds
from pic.settings.parse import ResourceSchema, Settings
from pic.settings.permissions import list_optional_permissions
from pic.settings.targets import CAPABILITIES
from pic.targets.base.doctor_context import DoctorContext
from pic.targets.registry import list_up_permissions, load_target

# Shorter than for a run: a user waits for the result.
TIMEOUTS = Timeouts(connect=5.0)
OF_TARGETS = {
    target.cluster_check: target
    for target in (load_target(name) for name, can in CAPABILITIES.items() if can.objects)
}
CHECKS = ("cluster id", "CRDs", *OF_TARGETS, "permissions", *contents.CHECKS)


def examine(
    context: DoctorContext, stack: CheckedStack, timeouts: Timeouts = TIMEOUTS
) -> Iterator[Finding]:
    """Yield the findings on the cluster of a stack.

    Args:
        context: How long a response may take, and the environment with KUBECONFIG.
        stack: The stack, as far as it could be read.
        timeouts: The other time limits.
    """
    settings = stack.settings
    if settings is None:
        reason = "the settings of the stack are unknown"
        yield from (make_skip(name, reason) for name in ("cluster", *CHECKS))
        return
    try:
        limits = replace(timeouts, read=context.seconds)
        access = listing.resolve_access(settings, context.environment)
        transport = listing.connect_to_cluster(access, limits)
        yield _check_version(transport)
    except ClusterError as error:
        yield make_failure("cluster", str(error))
        yield from (make_skip(name, "the cluster does not answer") for name in CHECKS)
        return
    findings = run_check(
        "cluster id", lambda: _check_cluster_id(transport, settings, access.pinned.place)
    )
    yield from findings
    if any(finding.ends_checks for finding in findings):
        # On a wrong cluster, each remedy would be wrong as well.
        yield from (make_skip(name, "this is not the cluster of the stack") for name in CHECKS[1:])
        return
    yield from _run_dependent_checks(context, transport, stack.name, settings)


def _run_dependent_checks(
    context: DoctorContext, transport: Transport, stack: str | None, settings: Settings
) -> Iterator[Finding]:
    """Yield the findings of the checks that depend on each other."""
    crds = run_check("CRDs", lambda: _check_crds(transport, settings))
    yield from crds
    reason = "the check of the CRDs failed" if any(finding.is_failure for finding in crds) else ""
    connected = replace(context, transport=transport)
    for name, target in OF_TARGETS.items():
        if reason:
            yield make_skip(name, reason)
        else:
            yield from run_check(name, partial(target.examine, connected, settings))
    permissions = run_check("permissions", lambda: _check_permissions(transport, settings))
    yield from permissions
    if not reason and any(finding.is_failure for finding in permissions):
        reason = "the check of the permissions failed"
    yield from run_check(register.NAME, lambda: _check_register(transport, settings))
    yield from contents.examine(
        transport, stack_config.build(stack, settings), reason, context.resolve
    )
    if stack and not reason:
        yield from run_check(
            stacks.NAME, lambda: stacks.examine(context, transport, stack, settings)
        )


def _check_register(transport: Transport, settings: Settings) -> Iterator[Finding]:
    if namespace := choose_register_namespace(settings):
        finding = register.examine(transport, namespace)
        if finding.result is not CheckStatus.PASS:
            yield finding


def _check_version(transport: Transport) -> Finding:
    """Return a finding with the version of the cluster.

    Raises:
        ClusterError: The cluster does not answer, or rejects the credentials.
    """
    try:
        version = as_str(as_map(transport.get("/version"), "version").get("gitVersion"))
    except StatusError as error:
        if error.status == 401:
            raise ClusterError("the API server rejects the credentials. Renew them") from error
        # Some clusters do not let every user read the version. A run does not need it.
        return make_pass(
            "cluster", f"the cluster answers, but hides its version (HTTP {error.status})"
        )
    return make_pass("cluster", f"Kubernetes {version}")


def _check_cluster_id(transport: Transport, settings: Settings, place: str) -> Iterator[Finding]:
    name = "cluster id"
    live_id = listing.read_cluster_id(transport, settings)
    if not settings.cluster_id:
        message = f"{wording.name_setting('clusterId')} is not set, and this is cluster {live_id}"
        yield make_failure(name, message, wording.format_stack_command("init"), USAGE)
    elif settings.cluster_id != live_id:
        message = (
            f"this is cluster {live_id}, but the stack belongs to {settings.cluster_id}; {place}"
        )
        finding = make_failure(
            name, message, f"check {wording.name_setting('context')} and KUBECONFIG", USAGE
        )
        yield replace(finding, ends_checks=True)
    else:
        yield make_pass(name, live_id)


def _check_crds(transport: Transport, settings: Settings) -> Iterator[Finding]:
    name = "CRDs"
    if not settings.capabilities.objects:
        yield make_operator_skip(name)
        return
    served = review_access.fetch_served_kinds(transport)
    missing = [plural for plural in review_access.CRDS if plural not in served]
    for plural in missing:
        yield make_failure(
            name, f"{plural}.{PANGOLIN} is missing", listing.describe_missing_crd_remedy()
        )
    if not missing:
        yield make_pass(name, _read_crd_generation(transport, settings))


def _read_crd_generation(transport: Transport, settings: Settings) -> str:
    """Describe the version of the CRD, and the features that it does not have."""
    schema = listing.read_schema(transport, settings)
    generation = (
        "older version, with one backend for each host" if schema.single_target else "current"
    )
    features = {
        "apex domains": schema.subdomain_optional,
        "tunnels in other namespaces": schema.tunnel_namespace,
        "sso and block-access": schema.protection,
    }
    lacking = ", ".join(feature for feature, supported in features.items() if not supported)
    without = f"; no support for {lacking}" if lacking else ""
    is_set = settings.resource_schema is not ResourceSchema.AUTO
    origin = f" (set in {wording.name_setting('resourceSchema')})" if is_set else ""
    return f"{generation}{without}{origin}"


def _check_permissions(transport: Transport, settings: Settings) -> Iterator[Finding]:
    name = "permissions"
    # A kind that the cluster does not have needs no permission.
    of_proxies = set(list_optional_permissions(settings))
    discovery = Discovery(transport)
    absent = {
        (group, kind.plural)
        for kind in select_optional_kinds(settings)
        for group in kind.groups
        if not discovery.has_kind(replace(kind, group=group))
    }
    permissions = [
        permission
        for permission in list_up_permissions(settings)
        if not permission.optional or (permission.group, permission.resource) not in absent
    ]
    denied = [
        permission
        for permission in permissions
        if not review_access.is_allowed(transport, permission)
    ]
    advice = f"grant the permission ({wording.format_command('help')} permissions)"
    for permission in denied:
        message = f"pic is not allowed to {permission} ({permission.why})"
        if permission in of_proxies:
            yield make_warning(name, message, advice)
        elif permission.optional:
            yield make_skip(name, message)
        else:
            yield make_failure(name, message, advice)
    if not denied:
        yield make_pass(name, f"all {len(permissions)} are granted")
