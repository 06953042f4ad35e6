"""Lists the EndpointSlices for `pic explain`. They change with each pod, so no plan reads them."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import chain

from pic.cluster.listing import ForbiddenError, Listing, ListPage, Transport, map_pages
from pic.core.errors import ClusterError
from pic.core.json_values import Raw, as_int
from pic.model.endpoints import Endpoint, Endpoints
from pic.settings.kinds import ENDPOINT_SLICES
from pic.settings.parse import Settings
from pic.snapshot.loose import get_map, get_maps, get_str

type Key = tuple[str, str]
_SERVICE_LABEL = "kubernetes.io/service-name"


def read(transport: Transport, settings: Settings, services: Iterable[Raw]) -> Endpoints:
    """Return the endpoints of the Services that a stack reads. A failed listing is no error."""
    found: dict[Key, list[Endpoint]] = defaultdict(list)
    unread = {}
    for namespace in ENDPOINT_SLICES.list_needed_namespaces(settings):
        listing = Listing(ENDPOINT_SLICES, namespace)
        try:
            pages = map_pages(transport, listing, lambda page: list(_parse_endpoints(page)))
        except ForbiddenError:
            unread[namespace] = f"pic's account may not list {listing}"
        except ClusterError:
            # The error may name the API server, whose address a published status must not have.
            unread[namespace] = f"the API server has failed to list {listing}"
        else:
            for service, endpoint in chain.from_iterable(pages):
                found[service].append(endpoint)
    return Endpoints(dict(found), dict(_format_selectors(services)), unread)


def _parse_endpoints(page: ListPage) -> Iterator[tuple[Key, Endpoint]]:
    for body in page.items:
        namespace = get_str(body, "metadata", "namespace")
        service = get_str(body, "metadata", "labels", _SERVICE_LABEL)
        ports = {
            get_str(port, "name"): number
            for port in get_maps(body, "ports")
            if (number := as_int(port.get("port")))
        }
        for entry in get_maps(body, "endpoints"):
            # Kubernetes defines an absent condition as ready.
            is_ready = get_map(entry, "conditions").get("ready") is not False
            yield (namespace, service), Endpoint(_get_endpoint_name(entry), is_ready, ports)


def _get_endpoint_name(entry: Raw) -> str:
    addresses = entry.get("addresses")
    address = addresses[0] if isinstance(addresses, list) and addresses else ""
    return get_str(entry, "targetRef", "name") or str(address)


def _format_selectors(services: Iterable[Raw]) -> Iterator[tuple[Key, str]]:
    for body in services:
        if labels := get_map(body, "spec", "selector"):
            key = get_str(body, "metadata", "namespace"), get_str(body, "metadata", "name")
            yield key, ",".join(f"{name}={value}" for name, value in sorted(labels.items()))
