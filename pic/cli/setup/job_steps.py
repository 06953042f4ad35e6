"""Compares the account of a schedule's job with the cluster, and takes the steps that are left."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import assert_never

from pic.cli.setup.job_objects import BINDING, CLUSTER_BINDING, LABEL, NAMESPACE, ROLE, JobObject
from pic.cluster.listing import StatusError, Transport
from pic.core import wording
from pic.core.errors import ClusterError, RefusedError
from pic.core.json_values import Raw, as_map
from pic.snapshot.loose import get_maps, get_name, get_str

AS_ADMINISTRATOR = "This needs a kubeconfig that lets you administer the cluster"


class JobAction(StrEnum):
    """The kind of a write to an object."""

    CREATE = "create"
    UPDATE = "update"
    DELETE = "delete"


@dataclass(frozen=True, slots=True)
class JobStep:
    """One write.

    Attributes:
        version: The version of the object that pic has found to be its own.
    """

    action: JobAction
    subject: JobObject
    version: str = ""

    def __str__(self) -> str:
        return f"{self.action} {self.subject}"


def read_object(transport: Transport, subject: JobObject) -> Raw:
    """Return an object; an empty one if it does not exist.

    Raises:
        ClusterError: It cannot be read.
    """
    return _fetch_if_present(transport, subject.path, str(subject))


def _fetch_if_present(transport: Transport, path: str, what: str) -> Raw:
    try:
        return as_map(transport.get(path), what)
    except StatusError as error:
        if error.status == 404:
            return {}
        raise ClusterError(f"cannot read {what}: {error}. {AS_ADMINISTRATOR}") from error


def read_account_namespace(transport: Transport, name: str) -> str:
    """Return where the account is; empty for a new one. It stays there, and so keeps its token.

    The binding tells, because a tenant could give an account of their own that name and label.
    """
    binding = read_object(transport, JobObject(CLUSTER_BINDING, name, "", {}))
    if not _is_own(binding, name):
        return ""
    own = (subject for subject in get_maps(binding, "subjects") if subject.get("name") == name)
    return get_str(next(own, {}), "namespace")


def plan(transport: Transport, wanted: Sequence[JobObject], register: str) -> list[JobStep]:
    """Return the steps after which the cluster has these objects, and no other role of theirs.

    Args:
        transport: Acts as an administrator.
        wanted: The objects of one account.
        register: The one namespace that pic creates if it is missing.

    Raises:
        RefusedError: Another's object has one of the names.
        ClusterError: The cluster cannot be read, or lacks a namespace.
    """
    steps = list(_plan_namespace_steps(transport, wanted, register))
    foreign = []
    for subject in wanted:
        live = read_object(transport, subject)
        if not live:
            steps.append(JobStep(JobAction.CREATE, subject))
        elif not _is_own(live, subject.name):
            foreign.append(str(subject))
        elif any(live.get(key) != value for key, value in subject.fields.items()):
            steps.append(JobStep(JobAction.UPDATE, subject, _get_resource_version(live)))
    if foreign:
        raise RefusedError(
            f"someone else has created {', '.join(foreign)}, so pic changed nothing in the cluster."
            " Delete that if nobody needs it, and repeat this command"
        )
    return [*steps, *_plan_role_deletions(transport, wanted)]


def _plan_namespace_steps(
    transport: Transport, wanted: Sequence[JobObject], register: str
) -> Iterator[JobStep]:
    used = sorted({subject.namespace for subject in wanted} - {""})
    missing = [
        namespace
        for namespace in used
        if not read_object(transport, JobObject(NAMESPACE, namespace, "", {}))
    ]
    if others := [namespace for namespace in missing if namespace != register]:
        raise ClusterError(
            f"the job needs a role in the namespace {' and in '.join(others)}, which the cluster"
            " lacks, so pic changed nothing there. Create what is missing, or correct the settings,"
            f" such as {wording.name_setting('namespaces')}. Then repeat this command"
        )
    if missing:
        yield JobStep(JobAction.CREATE, JobObject(NAMESPACE, register, "", {}))


def _plan_role_deletions(transport: Transport, wanted: Sequence[JobObject]) -> Iterator[JobStep]:
    """Yield the deletion of each role in a namespace that the settings no longer name."""
    name = wanted[0].name
    kept = {subject.path for subject in wanted}
    for kind in (BINDING, ROLE):
        everywhere = JobObject(kind, name, "", {}).collection
        listed = _fetch_if_present(
            transport, f"{everywhere}?labelSelector={LABEL}%3D{name}", f"the {kind}s"
        )
        for live in get_maps(listed, "items"):
            subject = JobObject(kind, name, get_str(live, "metadata", "namespace"), {})
            if get_name(live) == name and subject.path not in kept:
                yield JobStep(JobAction.DELETE, subject, _get_resource_version(live))


def _is_own(live: Raw, name: str) -> bool:
    return get_str(live, "metadata", "labels", LABEL) == name


def _get_resource_version(live: Raw) -> str:
    return get_str(live, "metadata", "resourceVersion")


def apply_step(transport: Transport, step: JobStep) -> None:
    """Take a step. It fails if someone has created or changed the object since the plan.

    Raises:
        ClusterError: The cluster refuses, or does not answer.
    """
    subject = step.subject
    seen = {"resourceVersion": step.version}
    try:
        match step.action:
            case JobAction.CREATE:
                transport.request("POST", subject.collection, subject.build_body())
            case JobAction.UPDATE:
                transport.request("PATCH", subject.path, {"metadata": seen, **subject.fields})
            case JobAction.DELETE:
                transport.request("DELETE", subject.path, {"preconditions": seen})
            case _:
                assert_never(step.action)
    except StatusError as error:
        remedy = f". {AS_ADMINISTRATOR}" if error.status == 403 else ""
        raise ClusterError(f"cannot {step}: {error}{remedy}") from error
