"""Lists the objects and the other contents of one side's files, for the account of a branch."""

import os
from collections.abc import Iterator, Sequence
from pathlib import PurePath

from pic.core.json_values import Raw
from pic.model.files import FILE, EntryRole, FileEntry
from pic.model.notices import Ref
from pic.snapshot.files.manifest_files import CHART, KUSTOMIZATIONS
from pic.snapshot.loose import get_map

# The keys of a kustomization whose effect on hosts pic knows.
_UNDERSTOOD = frozenset({"apiVersion", "kind", "metadata", "resources", "namespace", "images"})
_OF_OTHER_TOOLS = frozenset({CHART, "fleet.yaml", "helmfile.yaml"})


class Places:
    """Names the files below the paths of a flag."""

    def __init__(self, paths: Sequence[str], root: str) -> None:
        """`root` corresponds to a folder of the other side; it is empty if none is known."""
        self._folders = {PurePath(path) for path in paths}
        self._root = root

    def compute_relative_paths(self, where: str) -> tuple[str, str]:
        """Return the path of a file below its flag's folder, and one that both sides share.

        The second is empty for a file that a flag names, since the other side may call it anything.
        """
        file = PurePath(where)
        folder = next((parent for parent in file.parents if parent in self._folders), None)
        if folder is None:
            return file.name, ""
        name = file.relative_to(folder)
        real = PurePath(os.path.realpath(folder))
        if self._root and real.is_relative_to(self._root):
            return name.as_posix(), (real.relative_to(self._root) / name).as_posix()
        return name.as_posix(), name.as_posix()

    def make_file_entry(self, where: str, content: object) -> FileEntry:
        """Return the entry of a file, with its documents that are no objects, or with a digest."""
        name, place = self.compute_relative_paths(where)
        return FileEntry(Ref(FILE, "", name), place, content, EntryRole.FILE)


def find_transformers(entries: Sequence[FileEntry]) -> Iterator[Ref]:
    """Yield the files by which a tool may apply an object otherwise than it is written."""
    for entry in entries:
        name = PurePath(entry.about.name).name if entry.role is EntryRole.FILE else ""
        if name in _OF_OTHER_TOOLS or (
            name in KUSTOMIZATIONS and _transforms(get_map(entry.content))
        ):
            yield entry.about


def _transforms(kustomization: Raw) -> bool:
    return not kustomization or not _UNDERSTOOD.issuperset(kustomization)
