"""Says for which changed files the output of `--render-command` vouches. No I/O.

A command may succeed and still skip a file that Argo CD reads, such as one of `valueFiles`. pic
cannot see what the command has read. So it believes that only if the output has changed for the
file's own package, be that a chart or a kustomization.
"""

import posixpath
from collections.abc import Collection, Iterator, Sequence
from pathlib import PurePosixPath

from pic.core.json_values import Raw
from pic.model.files import EntryRole, FileEntry, FilesRead
from pic.model.notices import Ref
from pic.snapshot.files import account, producers, values
from pic.snapshot.files.manifest_files import CHART, KUSTOMIZATIONS
from pic.snapshot.loose import get_map, get_maps, get_str, walk_strings

_DEFINITIONS = (CHART, *KUSTOMIZATIONS)
# The files and folders of a chart that Helm reads without being told to.
_READ_BY_HELM = (CHART, "Chart.lock", "values.yaml", "templates", "charts", "crds")
_RELEASE_LABELS = ("app.kubernetes.io/instance", "release")


class Vouching:
    """Compares the changes of the files with the changes of the output."""

    def __init__(self, sources: Sequence[FilesRead], outputs: Sequence[FilesRead]) -> None:
        """Both arguments have the branch, and then the base."""
        self._entries = [entry for side in sources for entry in side.entries]
        self._definitions: dict[PurePosixPath, list[FileEntry]] = {}
        for entry in self._entries:
            path = PurePosixPath(entry.place)
            if entry.role is EntryRole.FILE and path.name in _DEFINITIONS:
                self._definitions.setdefault(path.parent, []).append(entry)
        readers = [producer.body for side in (*sources, *outputs) for producer in side.producers]
        self._read = self._with_included_paths(
            {PurePosixPath(path) for body in readers for path in producers.list_input_paths(body)}
        )
        self._changed_files = account.find_changed_entries(*sources)
        self._changed_output = _select_telling_changes(account.find_changed_entries(*outputs))
        self._vouched = self._find_packages_with_new_output()

    def doubts(self, about: Ref) -> bool:
        """Say whether Argo CD or its like may read a change that the output need not show."""
        entries = [entry for entry in self._changed_files if entry.about == about]
        return any(self._may_be_read(entry) and not self._is_vouched(entry) for entry in entries)

    def _may_be_read(self, entry: FileEntry) -> bool:
        path = PurePosixPath(entry.place)
        # A file that a flag names has no known place, and Jsonnet can import from any.
        if not entry.place or path.suffix.endswith("sonnet"):
            return bool(self._read)
        return any(_may_contain(folder, path) for folder in self._read)

    def _with_included_paths(self, paths: set[PurePosixPath]) -> set[PurePosixPath]:
        """Return some paths, and the paths that the packages in them take from other folders."""
        waiting = set(self._definitions)
        while reached := {
            package for package in waiting if any(_may_contain(path, package) for path in paths)
        }:
            waiting -= reached
            paths = paths.union(*map(self._list_named_paths, reached))
        return paths

    def _list_named_paths(self, package: PurePosixPath) -> set[PurePosixPath]:
        """Return each text in the definition of a package, taken as a path."""
        texts = walk_strings([definition.content for definition in self._definitions[package]])
        # A dependency of a chart is `file://PATH`, and a generator also takes `KEY=PATH`.
        relative = (text.removeprefix("file://").rpartition("=")[2] for text in texts)
        return {PurePosixPath(posixpath.normpath(package / path)) for path in relative if path}

    def _find_package(self, entry: FileEntry) -> PurePosixPath | None:
        """Return the nearest folder above a file that is a chart or a kustomization."""
        folders = PurePosixPath(entry.place).parents
        return next((folder for folder in folders if folder in self._definitions), None)

    def _is_vouched(self, entry: FileEntry) -> bool:
        if entry.role is not EntryRole.FILE and self._is_printed_anew(entry):
            return True
        package = self._find_package(entry)
        if package is None or package not in self._vouched:
            return False
        path = PurePosixPath(entry.place)
        if any(
            PurePosixPath(definition.place).name == CHART
            for definition in self._definitions[package]
        ):
            is_always_read = path.relative_to(package).parts[0] in _READ_BY_HELM
        else:
            is_always_read = path.name in KUSTOMIZATIONS or path in self._list_named_paths(package)
        # For a further file, such as `values-prod.yaml`, no other change may explain the output.
        changed = {
            other.place for other in self._changed_files if self._find_package(other) == package
        }
        return is_always_read or len(changed) == 1

    def _is_printed_anew(self, entry: FileEntry) -> bool:
        """Say whether an object differs in the output too, and only one file has changed it."""
        namesakes = {
            other.place for other in self._changed_files if _may_be_same(other.about, entry.about)
        }
        is_printed = any(_may_be_same(output.about, entry.about) for output in self._changed_output)
        return is_printed and len(namesakes) == 1

    def _find_packages_with_new_output(self) -> set[PurePosixPath]:
        """Return the changed packages that have a changed object which no other can have made."""
        packages = {
            package
            for package in map(self._find_package, self._changed_files)
            if package is not None
        }
        marks = {
            package: (set(self._list_release_names(package)), self._list_package_objects(package))
            for package in packages
        }
        found = set()
        for output in self._changed_output:
            makers = [package for package in packages if _may_have_made(*marks[package], output)]
            if len(makers) == 1:
                found.add(makers[0])
        return found

    def _list_release_names(self, package: PurePosixPath) -> Iterator[str]:
        """Yield the names that a release of a package may have."""
        yield package.name
        for definition in (get_map(entry.content) for entry in self._definitions[package]):
            yield get_str(definition, "name")
            for chart in get_maps(definition, "helmCharts"):
                yield get_str(chart, "releaseName") or get_str(chart, "name")

    def _list_package_objects(self, package: PurePosixPath) -> set[tuple[str, str]]:
        """Return the kind and the name of each object in a package, or in its included paths."""
        included = {package, *self._list_named_paths(package)}
        return {
            (entry.about.kind, entry.about.name)
            for entry in self._entries
            if entry.role is not EntryRole.FILE
            and (self._find_package(entry) in included or PurePosixPath(entry.place) in included)
        }


def _select_telling_changes(changed: Sequence[FileEntry]) -> list[FileEntry]:
    """Return the changed objects of an output that show which files the command has read.

    A new image or limit shows nothing of the other changes in a chart, which often come with one.
    Neither does a Secret, since many charts make up a new password in each run.
    """
    forms: dict[Ref, list[FileEntry]] = {}
    for entry in changed:
        forms.setdefault(entry.about, []).append(entry)
    found = []
    for about, entries in forms.items():
        if about.kind == "Secret":
            continue
        contents = [entry.content for entry in entries]
        if len(contents) != 2 or values.find_changed_keys(
            *contents, passes_harmless=True, all_values=True
        ):
            found += entries
    return found


def _may_have_made(
    names: Collection[str], objects: Collection[tuple[str, str]], output: FileEntry
) -> bool:
    """Say whether a printed object has a name of a package, or of one of its objects."""
    about = output.about
    if (about.kind, about.name) in objects:
        return True
    labels: Raw = get_map(output.content, "metadata", "labels")
    release = next(filter(None, (get_str(labels, label) for label in _RELEASE_LABELS)), about.name)
    return bool(release) and release in names


def _may_be_same(one: Ref, other: Ref) -> bool:
    """Say whether two references may name one object, since a tool can add a namespace."""
    namespaces = {one.namespace, other.namespace} - {""}
    return (one.kind, one.name) == (other.kind, other.name) and len(namespaces) <= 1


def _may_contain(folder: PurePosixPath, path: PurePosixPath) -> bool:
    """Say whether a path may be in a folder, or be that. The two may begin at different depths."""
    if not folder.parts:
        return True
    inner = f"/{path.as_posix()}/"
    ends = ("/".join(folder.parts[start:]) for start in range(len(folder.parts)))
    return f"/{folder.as_posix()}/" in inner or any(inner.startswith(f"/{end}/") for end in ends)
