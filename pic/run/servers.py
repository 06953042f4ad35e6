"""Finds the names by which a run reaches the Kubernetes API server and the state backend."""

from collections.abc import Iterator, Mapping
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

from pic.cluster.listing import ApiTransport, Transport
from pic.model.servers import Server, make_key, parse_host
from pic.settings.other_sources import find_project_file
lazy from pic.backend import location

# Where the CLI keeps the state if it has a token and no other backend.
_PULUMI_CLOUD = "https://api.pulumi.com"
_S3_ENDPOINTS = ("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")


def find_server_names(
    transport: Transport, environment: Mapping[str, str] | None
) -> dict[str, Server]:
    """Return which host names lead to the Kubernetes API server and to Pulumi's state backend.

    The guard holds a new host with such a name, which would receive pic's own credentials.
    Each key is the hash of a name, because everyone who sees a review may read a snapshot. Without
    an environment, the backend is left out.
    """
    addresses = dict.fromkeys(
        () if environment is None else _find_backend_addresses(environment), Server.BACKEND
    )
    if isinstance(transport, ApiTransport):
        addresses[transport.server] = Server.KUBERNETES
    return {
        make_key(name): server
        for address, server in addresses.items()
        if (name := parse_host(address))
    }


def _find_backend_addresses(environment: Mapping[str, str]) -> Iterator[str]:
    """Yield the network addresses of Pulumi's state backend; none for a local folder."""
    # Pulumi may start a program in a subfolder (`main` in Pulumi.yaml), so search upwards.
    folders = Path.cwd(), *Path.cwd().parents
    projects = filter(find_project_file, folders)
    try:
        url = location.find_backend_url(next(projects, folders[0]), environment)
        if not url and environment.get("PULUMI_ACCESS_TOKEN"):
            url = _PULUMI_CLOUD
        parts = urlsplit(url)
    except ValueError, RuntimeError, OSError:
        # A review must work without a backend or a home folder. Code that opens the backend reports
        # these errors.
        return
    query = dict(parse_qsl(parts.query))
    if parts.scheme in ("http", "https"):
        yield parts.netloc
    elif parts.scheme == "postgres":
        hosts = (
            query.get("host") or parts.netloc.rpartition("@")[2] or environment.get("PGHOST", "")
        )
        yield from hosts.split(",")
    elif parts.scheme == "s3":
        endpoints = (query.get("endpoint"), *map(environment.get, _S3_ENDPOINTS))
        if name := parse_host(next(filter(None, endpoints), "")):
            # A client names the bucket in the path, or in front of the host.
            yield from (name, f"{parts.netloc}.{name}")
