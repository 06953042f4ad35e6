"""Asks the API server which kinds it has."""

from dataclasses import replace

from pic.cluster.connection import StatusError, Transport
from pic.core.json_values import Raw
from pic.settings.kinds import Kind
from pic.snapshot.loose import get_map, get_maps, get_str


class Discovery:
    """Says which kinds a cluster has, and asks each question once. In doubt, it has the kind."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._responses: dict[str, Raw | None] = {}

    def has_group(self, group: str) -> bool:
        """Say whether the cluster has an API group. One request answers this for all groups."""
        groups = [
            get_str(api_group, "name")
            for api_group in get_maps(self._fetch_cached("/apis"), "groups")
        ]
        return not groups or group in groups

    def has_kind(self, kind: Kind) -> bool:
        """Say whether the cluster has a kind, in a version that pic reads."""
        if not self.has_group(kind.group):
            return False
        for version in (kind.version, *kind.earlier_versions):
            response = self._fetch_cached(replace(kind, version=version).path)
            if response is None:
                return True
            if any(
                resource.get("name") == kind.plural for resource in get_maps(response, "resources")
            ):
                return True
        return False

    def _fetch_cached(self, path: str) -> Raw | None:
        """Return a response; empty if there is no such path, and None after another error."""
        if path not in self._responses:
            try:
                self._responses[path] = get_map(self._transport.get(path))
            except StatusError as error:
                self._responses[path] = {} if error.status == 404 else None
        return self._responses[path]
