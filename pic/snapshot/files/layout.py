"""Finds what the kustomizations, Flux and Argo CD in some files say about the other files. No I/O.

A repository with many applications has no single folder to render, and its objects often name no
namespace. In one namespace, their names would collide and no route would find its Gateway.
"""

import os
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath

from pic.core.json_values import Raw
from pic.snapshot.files.feeds import CHART
from pic.snapshot.files.manifest_files import KUSTOMIZATIONS
from pic.snapshot.loose import group_of, maps_at, part, word

_OF_FLUX = "kustomize.toolkit.fluxcd.io"


class Layout:
    """Knows which file includes which, from the documents of each file by its absolute path."""

    def __init__(self, files: Mapping[str, Sequence[object]]) -> None:
        self._including: dict[PurePath, set[PurePath]] = defaultdict(set)
        self._kustomizations: dict[PurePath, str] = {}
        self._inputs: set[PurePath] = set()
        charts = (PurePath(it).parent for it in files if it.endswith(f"/{CHART}"))
        self._templates = {chart / "templates" for chart in charts}
        # By paths relative to the top of the repository, which may be any folder above the files.
        self._targets: dict[tuple[str, ...], set[str]] = defaultdict(set)
        self._defaults: dict[tuple[str, ...], set[str]] = defaultdict(set)
        for path, documents in files.items():
            for document in documents:
                self._add(PurePath(path), part(document))

    def _add(self, file: PurePath, body: Raw) -> None:
        spec = part(body, "spec")
        if group_of(body) == _OF_FLUX:
            self._targets[_parts(spec)].add(word(spec, "targetNamespace"))
        elif (group_of(body), body.get("kind")) == ("argoproj.io", "Application"):
            for source in (*maps_at(spec, "source"), *maps_at(spec, "sources")):
                self._defaults[_parts(source)].add(word(spec, "destination", "namespace"))
        elif file.name in KUSTOMIZATIONS and body:
            folder = file.parent
            self._kustomizations[folder] = word(body, "namespace")
            self._inputs.update(_paths(folder, body, "patches", "patchesStrategicMerge"))
            for key in ("configMapGenerator", "secretGenerator"):
                for generator in maps_at(body, key):
                    self._inputs.update(_paths(folder, generator, "files"))
            for member in _paths(folder, body, "resources", "bases", "components"):
                self._including[member].add(folder)

    def __bool__(self) -> bool:
        """Say whether any file says something about another."""
        return bool(self._kustomizations or self._targets or self._defaults)

    def is_input(self, path: str) -> bool:
        """Say whether a file is only a patch, or the data of a generated ConfigMap or Secret."""
        return PurePath(path) in self._inputs and PurePath(path) not in self._including

    def is_template(self, path: str) -> bool:
        """Say whether a file is among the templates of a Helm chart."""
        return not self._templates.isdisjoint(PurePath(path).parents)

    def namespace_of(self, path: str) -> str:
        """Return the namespace of a file's objects; empty if they get none, or several."""
        found: set[str] = set()
        waiting, seen = [(PurePath(path), "")], set[tuple[PurePath, str]]()
        while waiting:
            place, inner = waiting.pop()
            if (place, inner) in seen:
                continue
            seen.add((place, inner))
            # The outermost kustomization wins. Flux overrides it, and Argo CD does not.
            namespace = self._kustomizations.get(place) or inner
            applied = {it or namespace for it in _at(self._targets, place)}
            applied.update(namespace or it for it in _at(self._defaults, place))
            # No tool applies an object without a namespace, so a patch or a replacement sets one.
            # That is most likely the namespace of the folders above.
            applied.discard("")
            found.update(applied)
            if place in self._including:
                waiting.extend((folder, namespace) for folder in self._including[place])
            elif not applied and (namespace or place == place.parent):
                found.add(namespace)
            elif not applied:
                # Flux and Argo CD also apply the files of a folder that no kustomization lists.
                waiting.append((place.parent, ""))
        return found.pop() if len(found) == 1 else ""


def _parts(source: Raw) -> tuple[str, ...]:
    return PurePath(word(source, "path").lstrip("/")).parts


def _at(namespaces: Mapping[tuple[str, ...], set[str]], place: PurePath) -> set[str]:
    """Return the entry for the longest end of a path that has one."""
    ends = (place.parts[start:] for start in range(len(place.parts)))
    return next((namespaces[end] for end in ends if end in namespaces), set())


def _paths(folder: PurePath, kustomization: Raw, *keys: str) -> Iterator[PurePath]:
    for key in keys:
        entries = kustomization.get(key)
        for entry in entries if isinstance(entries, list) else ():
            name = entry if isinstance(entry, str) else word(entry, "path")
            if name:
                # A generator also takes KEY=PATH.
                yield PurePath(os.path.normpath(folder / name.rpartition("=")[2]))
