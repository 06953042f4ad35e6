"""Finds the namespaces and variables that kustomize, Flux and Argo CD give to files. No I/O.

A repository with many applications has no single folder to render, and its objects often name no
namespace. In one namespace, their names would collide and no route would find its Gateway.
"""

import os
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath
from typing import NamedTuple

from pic.core.json_values import Raw, as_str
from pic.snapshot.files.manifest_files import CHART, KUSTOMIZATIONS
from pic.snapshot.loose import get_api_group, get_map, get_maps, get_str

OF_FLUX = "kustomize.toolkit.fluxcd.io"


class Placement(NamedTuple):
    """The namespace and the variables that tools give to a file's objects when they apply it.

    Attributes:
        namespace: Empty if they give none.
        overrides: Whether that namespace also replaces one that an object names.
        variables: The names and values in `postBuild.substitute` of Flux.
        is_ambiguous: Whether several tools apply the file in different ways.
    """

    namespace: str = ""
    overrides: bool = False
    variables: tuple[tuple[str, str], ...] = ()
    is_ambiguous: bool = False


class Layout:
    """Knows which file includes which, from the documents of each file by its absolute path."""

    def __init__(self, files: Mapping[str, Sequence[object]]) -> None:
        self._including: dict[PurePath, set[PurePath]] = defaultdict(set)
        self._kustomizations: dict[PurePath, str] = {}
        self._inputs: set[PurePath] = set()
        charts = (PurePath(path).parent for path in files if path.endswith(f"/{CHART}"))
        self._templates = {chart / "templates" for chart in charts}
        # By paths relative to the top of the repository, which may be any folder above the files.
        self._flux_placements: dict[tuple[str, ...], set[Placement]] = defaultdict(set)
        self._defaults: dict[tuple[str, ...], set[str]] = defaultdict(set)
        for path, documents in files.items():
            for document in documents:
                self._add_document(PurePath(path), get_map(document))

    def _add_document(self, file: PurePath, body: Raw) -> None:
        spec = get_map(body, "spec")
        if get_api_group(body) == OF_FLUX:
            variables = get_map(spec, "postBuild", "substitute").items()
            pairs = tuple(sorted((name, as_str(value)) for name, value in variables))
            destination = get_str(spec, "targetNamespace")
            self._flux_placements[_split_source_path(spec)].add(
                Placement(destination, bool(destination), pairs)
            )
        elif (get_api_group(body), body.get("kind")) == ("argoproj.io", "Application"):
            for source in (*get_maps(spec, "source"), *get_maps(spec, "sources")):
                self._defaults[_split_source_path(source)].add(
                    get_str(spec, "destination", "namespace")
                )
        elif file.name in KUSTOMIZATIONS and body:
            folder = file.parent
            self._kustomizations[folder] = get_str(body, "namespace")
            self._inputs.update(_list_named_paths(folder, body, "patches", "patchesStrategicMerge"))
            for key in ("configMapGenerator", "secretGenerator"):
                for generator in get_maps(body, key):
                    self._inputs.update(_list_named_paths(folder, generator, "files"))
            for member in _list_named_paths(folder, body, "resources", "bases", "components"):
                self._including[member].add(folder)

    def __bool__(self) -> bool:
        """Say whether any file says something about another."""
        return bool(self._kustomizations or self._flux_placements or self._defaults)

    def is_input(self, path: str) -> bool:
        """Say whether a file is only a patch, or the data of a generated ConfigMap or Secret."""
        return PurePath(path) in self._inputs and PurePath(path) not in self._including

    def is_template(self, path: str) -> bool:
        """Say whether a file is among the templates of a Helm chart."""
        return not self._templates.isdisjoint(PurePath(path).parents)

    def compute_placement(self, path: str) -> Placement:
        """Return the placement of a file's objects, without the parts that tools disagree about."""
        found = set(self._list_placements(PurePath(path)))
        namespaces = {placement.namespace for placement in found}
        variables = {placement.variables for placement in found}
        return Placement(
            min(namespaces) if len(namespaces) == 1 else "",
            all(placement.overrides for placement in found),
            min(variables) if len(variables) == 1 else (),
            len(namespaces) > 1 or len(variables) > 1,
        )

    def _list_placements(self, file: PurePath) -> Iterator[Placement]:
        """Yield a placement for each way by which a file is applied."""
        # The last value says whether kustomizations list each step from the file to the place.
        waiting = [(file, Placement(), True)]
        seen = set[tuple[PurePath, Placement, bool]]()
        while waiting:
            place, inner, is_listed = step = waiting.pop()
            if step in seen:
                continue
            seen.add(step)
            # The outermost kustomization wins. Flux overrides it, and Argo CD does not.
            if namespace := self._kustomizations.get(place):
                inner = inner._replace(namespace=namespace, overrides=is_listed)
            applied = [
                _merge_flux_placement(flux, inner)
                for flux in _find_by_path_suffix(self._flux_placements, place)
            ]
            defaults = _find_by_path_suffix(self._defaults, place)
            applied += [
                inner._replace(namespace=inner.namespace or default) for default in defaults
            ]
            # No tool applies an object without a namespace, so a patch or a replacement sets one.
            # That is most likely the namespace of the folders above.
            yield from (placement for placement in applied if placement.namespace)
            is_applied = any(placement.namespace for placement in applied)
            if len(applied) == 1 and not is_applied:
                inner = applied[0]
            if place in self._including:
                waiting.extend((folder, inner, is_listed) for folder in self._including[place])
            elif not is_applied and (inner.namespace or place == place.parent):
                yield inner
            elif not is_applied:
                # Flux and Argo CD also apply the files of a folder that no kustomization lists.
                waiting.append((place.parent, inner, False))


def _merge_flux_placement(flux: Placement, inner: Placement) -> Placement:
    """Return a placement once a Flux Kustomization applies it. The innermost has the variables."""
    outer = flux if flux.namespace else inner
    return outer._replace(variables=inner.variables or flux.variables)


def _split_source_path(source: Raw) -> tuple[str, ...]:
    return PurePath(get_str(source, "path").lstrip("/")).parts


def _find_by_path_suffix[Value](
    entries: Mapping[tuple[str, ...], set[Value]], place: PurePath
) -> set[Value]:
    """Return the entry for the longest end of a path that has one."""
    ends = (place.parts[start:] for start in range(len(place.parts)))
    return next((entries[end] for end in ends if end in entries), set())


def _list_named_paths(folder: PurePath, kustomization: Raw, *keys: str) -> Iterator[PurePath]:
    for key in keys:
        entries = kustomization.get(key)
        for entry in entries if isinstance(entries, list) else ():
            name = entry if isinstance(entry, str) else get_str(entry, "path")
            if name:
                # A generator also takes KEY=PATH.
                yield PurePath(os.path.normpath(folder / name.rpartition("=")[2]))
