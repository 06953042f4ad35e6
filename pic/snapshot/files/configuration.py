"""Says which ConfigMaps and Secrets only configure an application. No I/O.

Such an object can affect a host only if something else reads it by its name, or if it belongs to
pic, a proxy or Argo CD.
"""

import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from pic.model.access_control.secrets import LABEL
from pic.model.files import EntryRole, FileEntry, FilesRead
from pic.model.names import ASKING_KINDS, GATEWAY
from pic.snapshot.files import embedded, producers
from pic.snapshot.files.gatekeepers import Gatekeepers
from pic.snapshot.files.manifest_files import KUSTOMIZATIONS
from pic.snapshot.loose import get_api_group, get_map, get_maps, get_str, walk_maps, walk_strings

_KINDS = ("ConfigMap", "Secret")
_VARIABLE = re.compile(r"\$\{[^}]*\}|\{\{.*?\}\}")
_NAME = re.compile(r"[\w.-]+")
# The keys of a kustomization that only say what is applied, and where.
_PLACING = ("resources", "namespace")
# The fields by which a release or a Kustomization of Flux takes values from another object.
_FEEDS = ("valuesFrom", "substituteFrom", "valuesSecrets")


def is_config_map_or_secret(entry: FileEntry) -> bool:
    """Say whether an entry is a ConfigMap or a Secret."""
    return entry.about.kind in _KINDS and not get_api_group(get_map(entry.content))


class Configuration:
    """Knows the possible readers of ConfigMaps and Secrets, on both sides of a review."""

    def __init__(self, sides: Sequence[FilesRead], gatekeepers: Gatekeepers) -> None:
        self._gatekeepers = gatekeepers
        self._has_tools = any(side.chooses_by_path for side in sides)
        readers = [reader for side in sides for reader in _find_readers(side)]
        self._names = {name for text in walk_strings(readers) for name in _NAME.findall(text)}
        self._fed = {
            _VARIABLE.sub("*", get_str(source, "name"))
            for holder in walk_maps(readers)
            for key in _FEEDS
            for source in get_maps(holder, key)
        }
        # Argo CD finds its clusters, repositories and plugins by their labels.
        argo = (
            producer
            for side in sides
            for producer in side.producers
            if producers.is_argo_application(producer.body)
        )
        self._of_argo = {"argocd", *(producer.about.namespace for producer in argo)}

    def is_harmless(self, entry: FileEntry) -> bool:
        """Say whether nothing that can affect a host may read a ConfigMap or a Secret."""
        namespace = entry.about.namespace
        # A tool may put an object without a namespace into any.
        if not namespace and self._has_tools:
            return False
        namespace = namespace or "default"
        if self._gatekeepers.are_in_namespace(namespace) or namespace in self._of_argo:
            return False
        body = get_map(entry.content)
        if LABEL in get_map(body, "metadata", "labels") or _VARIABLE.search(str(entry.about)):
            return False
        # A release in another repository may take these values.
        if "values.yaml" in (*get_map(body, "data"), *get_map(body, "stringData")):
            return False
        if embedded.has_annotation(body) or embedded.has_ingress(body):
            return False
        return not self._is_named(entry)

    def _is_named(self, entry: FileEntry) -> bool:
        name = entry.about.name
        if name in self._names or PurePosixPath(entry.place).name in self._names:
            return True
        # kustomize may give the object a prefix or a suffix, and a reader may have a variable.
        return any(
            f"-{name}-" in f"-{pattern}-" or fnmatchcase(name, pattern) for pattern in self._fed
        )


def _find_readers(files: FilesRead) -> Iterator[object]:
    """Yield the releases, files, Flux objects and annotations that may name an object to read."""
    for body in (producer.body for producer in files.producers):
        # The name and the path of an Application are often those of an application's ConfigMap.
        yield (
            [holder.get("helm") for holder in walk_maps(body)]
            if producers.is_argo_application(body)
            else body
        )
    for entry in files.entries:
        body = get_map(entry.content)
        if PurePosixPath(entry.about.name).name in KUSTOMIZATIONS:
            yield {key: value for key, value in body.items() if key not in _PLACING}
        elif entry.role is EntryRole.FILE or "fluxcd." in get_api_group(body):
            yield entry.content
        elif entry.role is EntryRole.PLANNED and entry.about.kind not in (*ASKING_KINDS, GATEWAY):
            # A proxy's filter may take its users from a Secret.
            yield body.get("spec")
            yield [*get_map(body, "metadata", "annotations").values()]
        elif not is_config_map_or_secret(entry):
            yield [*get_map(body, "metadata", "annotations").values()]
