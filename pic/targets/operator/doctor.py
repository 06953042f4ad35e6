"""Finds the Pangolin operator of a cluster by its Deployment or its CRD, and names its limits."""

from collections.abc import Iterator

from pic.cluster import listing, operator
from pic.cluster.listing import Transport
from pic.core.json_values import Raw, mapping, sequence, text
from pic.model import operators
from pic.model.operators import Schema
from pic.report.findings import Finding, failed, passed, skipped
from pic.settings.parse import Settings, Unpublish

NAME = "operator"
_UNPUBLISH = (
    "set pic:ownerReferences to false and pic:unpublish to block, so that a host which is no longer"
    " declared is not public (docs/operator.md)"
)
_BY_HAND = (
    "remove the resource in the dashboard of Pangolin when a host is no longer declared"
    " (docs/operator.md)"
)


def examine(transport: Transport, settings: Settings) -> Iterator[Finding]:
    """Yield the finding on the operator: it names the limits, and what to set because of them.

    Raises:
        ClusterError: The API server did not return the CRD or the Deployments.
    """
    if not settings.capabilities.objects:
        yield skipped(NAME, "pic:targets does not contain pangolin")
        return
    schema = listing.read_schema(transport, settings)
    by_crd = operators.of_crd(single_target=schema.single_target)
    deployments = operator.deployments(transport)
    if deployments is None:
        where = "by its CRD, since pic may not list Deployments"
        yield _finding(by_crd, where, schema, settings)
    for deployment in deployments or ():
        known = operators.of_image(_image(deployment)) or by_crd
        where = f"Deployment {_name(deployment)}, image {_image(deployment)}"
        if problem := _problem(deployment):
            yield failed(NAME, f"{where} {problem[0]}", problem[1])
        else:
            yield _finding(known, where, schema, settings)
    if deployments == []:
        where = "by its CRD, since no Deployment has the usual label"
        yield _finding(by_crd, where, schema, settings)


def _problem(deployment: Raw) -> tuple[str, str] | None:
    """Return why a Deployment does nothing, and the remedy; None if it works."""
    if mapping(deployment.get("spec"), "spec").get("replicas") == 0:
        return "has 0 replicas", "scale it up: without it nothing changes in Pangolin"
    status = mapping(deployment.get("status"), "status")
    # The API server leaves the number out if it is 0. Without any status nothing is known.
    if status and not status.get("readyReplicas"):
        return "has no ready pod", "look at its pods and their log: nothing changes in Pangolin"
    return None


def _finding(
    known: operators.KnownOperator, where: str, schema: Schema, settings: Settings
) -> Finding:
    unpublishes = settings.unpublish is Unpublish.BLOCK
    advice = "" if unpublishes else _UNPUBLISH if schema.protection else _BY_HAND
    return passed(NAME, f"{known.name} ({where}): {', '.join(known.limits)}", advice)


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
