"""Finds the Pangolin operator of a cluster by its Deployment or its CRD, and names its limits."""

from collections.abc import Iterator

from pic.cluster import listing, operator
from pic.core.json_values import Raw, as_list, as_map, as_str
from pic.model import operators
from pic.report.findings import Finding, make_failure, make_operator_skip, make_warning
from pic.settings.parse import Settings

NAME = "operator"


def check_operator(transport: listing.Transport, settings: Settings) -> Iterator[Finding]:
    """Yield the finding on the operator: a warning with its limits, unless it is down.

    Raises:
        ClusterError: The API server did not return the CRD or the Deployments.
    """
    if not settings.capabilities.objects:
        yield make_operator_skip(NAME)
        return
    schema = listing.read_schema(transport, settings)
    by_crd = operators.identify_by_crd(single_target=schema.single_target)
    deployments = operator.fetch_deployments(transport)
    if not deployments:
        why = "no Deployment has the usual label"
        if deployments is None:
            why = "pic may not list Deployments"
        yield _make_limits_warning(by_crd, f"recognised by its CRD, because {why}")
    for deployment in deployments or ():
        known = operators.identify_by_image(_find_manager_image(deployment)) or by_crd
        where = (
            f"Deployment {_format_deployment_name(deployment)},"
            f" image {_find_manager_image(deployment)}"
        )
        if problem := _find_deployment_problem(deployment):
            yield make_failure(NAME, f"{where} {problem[0]}", problem[1])
        else:
            yield _make_limits_warning(known, where)


def _find_deployment_problem(deployment: Raw) -> tuple[str, str] | None:
    """Return why a Deployment does nothing, and the remedy; None if it works."""
    if as_map(deployment.get("spec"), "spec").get("replicas") == 0:
        return "has 0 replicas", "scale the operator up, or nothing changes in Pangolin"
    status = as_map(deployment.get("status"), "status")
    # The API server leaves the number out if it is 0. Without any status nothing is known.
    if status and not status.get("readyReplicas"):
        return "has no ready pod", "check the operator's pods and their logs"
    return None


def _make_limits_warning(known: operators.KnownOperator, where: str) -> Finding:
    limits = f"{known.name} ({where}): {', '.join(known.limits)}"
    return make_warning(NAME, f"{operators.FAILURE}\n{limits}", operators.advise_way_out())


def _format_deployment_name(deployment: Raw) -> str:
    metadata = as_map(deployment.get("metadata"), "metadata")
    return f"{as_str(metadata.get('namespace'))}/{as_str(metadata.get('name'))}"


def _find_manager_image(deployment: Raw) -> str:
    template = as_map(as_map(deployment.get("spec"), "spec").get("template"), "spec.template")
    pod = as_map(template.get("spec"), "spec.template.spec")
    containers = [
        as_map(container, "containers[]") for container in as_list(pod.get("containers"), "pod")
    ]
    # Another container, such as a proxy for metrics, may stand before it.
    main = next((container for container in containers if container.get("name") == "manager"), None)
    return as_str((main or (containers[0] if containers else {})).get("image"))
