"""Says whether the output of `--render-command` has a trace of an object in the files. No I/O.

A tool may add a prefix to a name, and a chart names its objects after the release. So a similar
name is a trace, unless the files have a better explanation for it.
"""

import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

from pic.model.files import EntryRole, FilesRead
from pic.model.names import ASKING_KINDS
from pic.model.notices import Ref
from pic.snapshot.loose import get_maps, get_str, walk_maps

_GENERATORS = {"configMapGenerator": "ConfigMap", "secretGenerator": "Secret"}
_VARIABLE = re.compile(r"\$\{[^}]*\}")


class Traces:
    """The files of one side of a review, and what the command has printed for them."""

    def __init__(self, files: FilesRead, output: FilesRead) -> None:
        self._defined = set(_list_defined_objects(files))
        self._producers = {producer.about for producer in files.producers}
        self._printed = set(_list_objects(output))

    def has_trace(self, about: Ref) -> bool:
        """Say whether a printed object seems to come from this source or producer."""
        for printed in self._printed:
            if about.kind in ASKING_KINDS and printed.kind != about.kind:
                continue
            if not _contains_name(printed, about):
                continue
            if not any(self._explains_better(other, about, printed) for other in self._defined):
                return True
        return False

    def _explains_better(self, other: Ref, about: Ref, printed: Ref) -> bool:
        """Say whether `printed` is more likely to come from `other` than from `about`."""
        if other.kind != printed.kind and other not in self._producers:
            return False
        if _VARIABLE.search(other.name):
            is_itself = (printed.kind, printed.name) == (about.kind, about.name)
            fits = fnmatchcase(printed.name, _VARIABLE.sub("*", other.name))
            return fits and other.kind == printed.kind and not is_itself
        if not (_contains_name(printed, other) and _contains_name(other, about)):
            return False
        if other.name != about.name:
            return True
        if other.kind != about.kind:
            return other.kind == printed.kind
        return other != about and other.namespace == printed.namespace


def _contains_name(outer: Ref, inner: Ref) -> bool:
    return f"-{inner.name}-" in f"-{outer.name}-"


def _list_objects(files: FilesRead) -> Iterator[Ref]:
    return (entry.about for entry in files.entries if entry.role is not EntryRole.FILE)


def _list_defined_objects(files: FilesRead) -> Iterator[Ref]:
    """Yield the objects of some files, with those that their kustomizations generate."""
    yield from _list_objects(files)
    documents = [entry.content for entry in files.entries if entry.role is EntryRole.FILE]
    for document in walk_maps(documents):
        for key, kind in _GENERATORS.items():
            for generator in get_maps(document, key):
                yield Ref(kind, "", get_str(generator, "name"))
