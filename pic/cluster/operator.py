"""Lists the Deployments of Pangolin operators, found by their usual label."""

from dataclasses import dataclass
from urllib.parse import urlencode

from pic.cluster.listing import StatusError, Transport
from pic.core.errors import ClusterError
from pic.core.json_values import Raw, as_int, as_list, as_map, as_str
from pic.model import operators

PATH = f"/apis/apps/v1/deployments?{urlencode({'labelSelector': operators.DEPLOYMENT_LABEL})}"


@dataclass(frozen=True, slots=True)
class OperatorDeployment:
    """A Deployment that runs an operator.

    Attributes:
        wanted: The replicas that it should have.
        running: The pods that it has, those that are ending included.
    """

    namespace: str
    name: str
    wanted: int
    running: int


def fetch_deployments(transport: Transport) -> list[Raw] | None:
    """Return the Deployments with the label of the operators; None if pic may not list them.

    Raises:
        ClusterError: The API server did not return them.
    """
    try:
        response = as_map(transport.get(PATH), "deployments")
    except StatusError as error:
        if error.status == 403:
            return None
        raise ClusterError(f"cannot list Deployments: {error} (HTTP {error.status})") from error
    return [as_map(deployment, "items[]") for deployment in as_list(response.get("items"), "items")]


def parse_deployment(body: Raw) -> OperatorDeployment:
    """Return the name of a Deployment and the numbers of its replicas."""
    metadata = as_map(body.get("metadata"), "metadata")
    replicas = as_int(as_map(body.get("spec"), "spec").get("replicas"))
    running = as_int(as_map(body.get("status"), "status").get("replicas"))
    return OperatorDeployment(
        as_str(metadata.get("namespace")),
        as_str(metadata.get("name")),
        # Kubernetes takes one replica for no number.
        1 if replicas is None else replicas,
        running or 0,
    )
