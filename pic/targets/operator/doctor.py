"""Finds the Pangolin operator of a cluster by its Deployment or its CRD, and names its limits."""

from collections.abc import Iterator

from pic.cluster import listing, operator
from pic.core.json_values import Raw, mapping, sequence, text
from pic.model import operators
from pic.report.findings import Finding, failed, not_needed, warned
from pic.settings.parse import Settings

NAME = "operator"


def examine(transport: listing.Transport, settings: Settings) -> Iterator[Finding]:
    """Yield the finding on the operator: a warning with its limits, unless it is down.

    Raises:
        ClusterError: The API server did not return the CRD or the Deployments.
    """
    if not settings.capabilities.objects:
        yield not_needed(NAME)
        return
    schema = listing.read_schema(transport, settings)
    by_crd = operators.of_crd(single_target=schema.single_target)
    deployments = operator.deployments(transport)
    if not deployments:
        why = "no Deployment has the usual label"
        if deployments is None:
            why = "pic may not list Deployments"
        yield _finding(by_crd, f"recognised by its CRD, because {why}")
    for deployment in deployments or ():
        known = operators.of_image(_image(deployment)) or by_crd
        where = f"Deployment {_name(deployment)}, image {_image(deployment)}"
        if problem := _problem(deployment):
            yield failed(NAME, f"{where} {problem[0]}", problem[1])
        else:
            yield _finding(known, where)


def _problem(deployment: Raw) -> tuple[str, str] | None:
    """Return why a Deployment does nothing, and the remedy; None if it works."""
    if mapping(deployment.get("spec"), "spec").get("replicas") == 0:
        return "has 0 replicas", "scale the operator up, or nothing changes in Pangolin"
    status = mapping(deployment.get("status"), "status")
    # The API server leaves the number out if it is 0. Without any status nothing is known.
    if status and not status.get("readyReplicas"):
        return "has no ready pod", "check the operator's pods and their logs"
    return None


def _finding(known: operators.KnownOperator, where: str) -> Finding:
    limits = f"{known.name} ({where}): {', '.join(known.limits)}"
    return warned(NAME, f"{operators.FAILURE}\n{limits}", operators.way_out())


def _name(deployment: Raw) -> str:
    metadata = mapping(deployment.get("metadata"), "metadata")
    return f"{text(metadata.get('namespace'))}/{text(metadata.get('name'))}"


def _image(deployment: Raw) -> str:
    template = mapping(mapping(deployment.get("spec"), "spec").get("template"), "spec.template")
    pod = mapping(template.get("spec"), "spec.template.spec")
    containers = [mapping(it, "containers[]") for it in sequence(pod.get("containers"), "pod")]
    # Another container, such as a proxy for metrics, may stand before it.
    main = next((it for it in containers if it.get("name") == "manager"), None)
    return text((main or (containers[0] if containers else {})).get("image"))
