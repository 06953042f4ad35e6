"""Finds the workloads that run pic or a listed proxy, and their namespaces. No I/O.

Their arguments and their configuration decide what is exposed, and a review cannot judge those.
"""

import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase

from pic.core.json_values import Raw
from pic.model.files import FileEntry, FilesRead
from pic.model.names import SERVICE
from pic.settings.kinds import choose_register_namespace
from pic.settings.other_sources import PROJECT
from pic.settings.parse import Settings
from pic.settings.proxy_entries import GatewayDestination
from pic.snapshot.files import irrelevant, settings_file
from pic.snapshot.loose import get_map, get_maps, get_str, walk_maps, walk_strings

_NAME_LABEL = "app.kubernetes.io/name"
# The names of pic's own manifests. A patch of one has no image.
_OF_PIC = re.compile(rf"{PROJECT}(-(watch|up))?")
_STARTS_PIC = re.compile(rf"(^|[\s/]){PROJECT}(\.cli\b|\s+(watch|up)\b)")
# A plain `nginx` is left out, since it mostly serves an application's files.
_PROXY_IMAGE = re.compile(
    r"traefik|envoy|ingress|gateway|haproxy|kong|contour|cilium|istio|apisix|skipper"
)


class Gatekeepers:
    """The workloads of both sides of a review that run pic or a listed proxy."""

    def __init__(self, sides: Sequence[FilesRead], settings: Settings) -> None:
        gateways = [
            gateway for gateway in settings.gateways if gateway.target is GatewayDestination.GATEWAY
        ]
        self._has_gateways = bool(gateways)
        self._services = {
            (controller.backend.namespace, controller.backend.service)
            for controller in settings.controllers
        }
        entries = [entry for side in sides for entry in side.entries]
        self._selectors = [
            get_map(entry.content, "spec", "selector")
            for entry in entries
            if entry.about.kind == SERVICE
            and (entry.about.namespace, entry.about.name) in self._services
        ]
        workloads = [entry for entry in entries if self.has_workload(entry)]
        self._named = {
            re.split("[/=]", text)[-1]
            for text in walk_strings([workload.content for workload in workloads])
        }

        namespaces = {PROJECT, choose_register_namespace(settings)}
        namespaces.update(workload.about.namespace for workload in workloads)
        namespaces.update(namespace for namespace, _ in self._services)
        for gateway in gateways:
            namespaces.update(
                name.rpartition("/")[0] for name in (gateway.gateway, gateway.service)
            )
        for side in sides:
            namespaces.update(_list_release_namespaces(side))
        self._namespaces = set(filter(None, namespaces))

    def has_workload(self, entry: FileEntry) -> bool:
        """Say whether an entry is a workload that runs pic or a listed proxy."""
        body = get_map(entry.content)
        if not irrelevant.runs_pods(body):
            return False
        return _runs_pic(body) or self._runs_proxy(entry, body)

    def use_object(self, name: str) -> bool:
        """Say whether one of the workloads names an object, such as a ConfigMap that it mounts."""
        return name in self._named

    def are_in_namespace(self, namespace: str) -> bool:
        """Say whether a namespace is that of pic or of a listed proxy."""
        # `pic:gateways` may have a pattern for a namespace.
        return any(fnmatchcase(namespace, pattern) for pattern in self._namespaces)

    def _runs_proxy(self, entry: FileEntry, body: Raw) -> bool:
        has_image = any(map(_PROXY_IMAGE.search, _list_images(body)))
        # The controller of a Gateway may run in any namespace.
        if has_image and self._has_gateways:
            return True
        about = entry.about
        beside = [name for namespace, name in self._services if about.namespace in ("", namespace)]
        if not beside:
            return False
        labels = [get_map(holder, "labels") for holder in walk_maps(body)]
        is_selected = any(
            selector and selector.items() <= label_map.items()
            for selector in self._selectors
            for label_map in labels
        )
        return has_image or is_selected or about.name in beside


def _runs_pic(body: Raw) -> bool:
    if _OF_PIC.fullmatch(get_str(body, "metadata", "name")):
        return True
    if any(image.rpartition("/")[2] == PROJECT for image in _list_images(body)):
        return True
    if any(holder.get(_NAME_LABEL) == PROJECT for holder in walk_maps(body)):
        return True
    return any(
        _STARTS_PIC.search(_format_command_line(container)) for container in _list_containers(body)
    )


def _list_containers(body: Raw) -> Iterator[Raw]:
    for holder in walk_maps(body):
        yield from get_maps(holder, "containers")
        yield from get_maps(holder, "initContainers")


def _list_images(body: Raw) -> Iterator[str]:
    """Yield the image of each container, without its tag and its digest."""
    for container in _list_containers(body):
        yield re.sub(r"(:[^/@]*)?(@.*)?$", "", get_str(container, "image"), count=1)


def _format_command_line(container: Raw) -> str:
    lists = (container.get(key) for key in ("command", "args"))
    return " ".join(
        str(argument)
        for arguments in lists
        if isinstance(arguments, list)
        for argument in arguments
    )


def _list_release_namespaces(files: FilesRead) -> Iterator[str]:
    """Yield the namespaces that a release of pic's chart names."""
    for body in (
        producer.body for producer in files.producers if settings_file.installs_pic(producer.body)
    ):
        destination = get_str(body, "spec", "targetNamespace")
        yield destination or get_str(body, "spec", "destination", "namespace")
        yield get_str(body, "metadata", "namespace")
