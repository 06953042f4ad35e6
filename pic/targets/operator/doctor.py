"""Finds the Pangolin operator of a cluster by its Deployment or its CRD, and names its limits."""

from collections.abc import Iterator

from pic.cluster import listing, operator
from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.json_values import Raw, mapping, sequence, text
from pic.model import operators
from pic.model.operators import Schema
from pic.report.findings import Finding, failed, not_needed, passed, warned
from pic.settings.parse import Settings, Unpublish

NAME = "operator"


def examine(transport: Transport, settings: Settings) -> Iterator[Finding]:
    """Yield the finding on the operator: it names the limits, and what to set because of them.

    Raises:
        ClusterError: The API server did not return the CRD or the Deployments.
    """
    if not settings.capabilities.objects:
        yield not_needed(NAME)
        return
    schema = listing.read_schema(transport, settings)
    by_crd = operators.of_crd(single_target=schema.single_target)
    deployments = operator.deployments(transport)
    if deployments is None:
        where = "recognised by its CRD, because pic may not list Deployments"
        yield _finding(by_crd, where, schema, settings)
    for deployment in deployments or ():
        known = operators.of_image(_image(deployment)) or by_crd
        where = f"Deployment {_name(deployment)}, image {_image(deployment)}"
        if problem := _problem(deployment):
            yield failed(NAME, f"{where} {problem[0]}", problem[1])
        else:
            yield _finding(known, where, schema, settings)
    if deployments == []:
        where = "recognised by its CRD, because no Deployment has the usual label"
        yield _finding(by_crd, where, schema, settings)


def _problem(deployment: Raw) -> tuple[str, str] | None:
    """Return why a Deployment does nothing, and the remedy; None if it works."""
    if mapping(deployment.get("spec"), "spec").get("replicas") == 0:
        return "has 0 replicas", "scale the operator up, or nothing changes in Pangolin"
    status = mapping(deployment.get("status"), "status")
    # The API server leaves the number out if it is 0. Without any status nothing is known.
    if status and not status.get("readyReplicas"):
        return "has no ready pod", "check the operator's pods and their logs"
    return None


def _finding(
    known: operators.KnownOperator, where: str, schema: Schema, settings: Settings
) -> Finding:
    unpublishes = settings.unpublish is Unpublish.BLOCK
    advice = "" if unpublishes else _unpublish_advice() if schema.protection else _by_hand_advice()
    # That operator writes the API key to its log.
    is_safe = unpublishes and schema.protection and known is not operators.NIKI
    return (passed if is_safe else warned)(
        NAME, f"{known.name} ({where}): {', '.join(known.limits)}", advice
    )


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


def _unpublish_advice() -> str:
    return (
        "a removed host stays public. To block such hosts, set"
        f" {wording.setting('ownerReferences')} to false and {wording.setting('unpublish')} to"
        f" block ({wording.command('help')} operator)"
    )


def _by_hand_advice() -> str:
    return (
        "a removed host stays public until you delete its resource in the dashboard of Pangolin"
        f" ({wording.command('help')} operator)"
    )
