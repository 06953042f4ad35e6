"""Says which ConfigMaps and Secrets only configure an application. No I/O.

Such an object can affect a host only if something else reads it by its name, or if it belongs to
pic, a proxy or Argo CD.
"""

import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from pic.model.files import EntryRole, FileEntry, FilesRead
from pic.model.names import ASKING_KINDS, GATEWAY
from pic.model.secrets import LABEL
from pic.snapshot.files import embedded, producers
from pic.snapshot.files.gatekeepers import Gatekeepers
from pic.snapshot.files.manifest_files import KUSTOMIZATIONS
from pic.snapshot.loose import group_of, maps_at, maps_in, part, texts_in, word

_KINDS = ("ConfigMap", "Secret")
_VARIABLE = re.compile(r"\$\{[^}]*\}|\{\{.*?\}\}")
_NAME = re.compile(r"[\w.-]+")
# The keys of a kustomization that only say what is applied, and where.
_PLACING = ("resources", "namespace")
# The fields by which a release or a Kustomization of Flux takes values from another object.
_FEEDS = ("valuesFrom", "substituteFrom", "valuesSecrets")


def is_one(entry: FileEntry) -> bool:
    """Say whether an entry is a ConfigMap or a Secret."""
    return entry.about.kind in _KINDS and not group_of(part(entry.content))


class Configuration:
    """Knows all that may read a ConfigMap or a Secret, on both sides of a review."""

    def __init__(self, sides: Sequence[FilesRead], gatekeepers: Gatekeepers) -> None:
        self._gatekeepers = gatekeepers
        self._has_tools = any(it.chooses_by_path for it in sides)
        readers = [reader for side in sides for reader in _readers(side)]
        self._names = {name for text in texts_in(readers) for name in _NAME.findall(text)}
        self._fed = {
            _VARIABLE.sub("*", word(source, "name"))
            for holder in maps_in(readers)
            for key in _FEEDS
            for source in maps_at(holder, key)
        }
        # Argo CD finds its clusters, repositories and plugins by their labels.
        argo = (it for side in sides for it in side.producers if producers.is_of_argo(it.body))
        self._of_argo = {"argocd", *(it.about.namespace for it in argo)}

    def is_harmless(self, entry: FileEntry) -> bool:
        """Say whether nothing that can affect a host may read a ConfigMap or a Secret."""
        namespace = entry.about.namespace
        # A tool may put an object without a namespace into any.
        if not namespace and self._has_tools:
            return False
        namespace = namespace or "default"
        if self._gatekeepers.are_in(namespace) or namespace in self._of_argo:
            return False
        body = part(entry.content)
        if LABEL in part(body, "metadata", "labels") or _VARIABLE.search(str(entry.about)):
            return False
        # A release in another repository may take these values.
        if "values.yaml" in (*part(body, "data"), *part(body, "stringData")):
            return False
        if embedded.has_annotation(body) or embedded.has_ingress(body):
            return False
        return not self._is_named(entry)

    def _is_named(self, entry: FileEntry) -> bool:
        name = entry.about.name
        if name in self._names or PurePosixPath(entry.place).name in self._names:
            return True
        # kustomize may give the object a prefix or a suffix, and a reader may have a variable.
        return any(f"-{name}-" in f"-{it}-" or fnmatchcase(name, it) for it in self._fed)


def _readers(files: FilesRead) -> Iterator[object]:
    """Yield what may name an object that it reads: releases, files, Flux's objects, annotations."""
    for body in (it.body for it in files.producers):
        # The name and the path of an Application are often those of an application's ConfigMap.
        yield [it.get("helm") for it in maps_in(body)] if producers.is_of_argo(body) else body
    for entry in files.entries:
        body = part(entry.content)
        if PurePosixPath(entry.about.name).name in KUSTOMIZATIONS:
            yield {key: value for key, value in body.items() if key not in _PLACING}
        elif entry.role is EntryRole.FILE or "fluxcd." in group_of(body):
            yield entry.content
        elif entry.role is EntryRole.PLANNED and entry.about.kind not in (*ASKING_KINDS, GATEWAY):
            # A proxy's filter may take its users from a Secret.
            yield body.get("spec")
            yield [*part(body, "metadata", "annotations").values()]
        elif not is_one(entry):
            yield [*part(body, "metadata", "annotations").values()]
