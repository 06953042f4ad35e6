"""Finds the files of the base and of the branch, for a review without a cluster.

A base that failed to arrive looks like one without hosts. So a path may be missing from the base
only where git confirms that the branch adds it.
"""

import os
import shutil
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from pic.core import temporary
from pic.core.errors import SettingsError
from pic.snapshot.files import git
from pic.snapshot.files.git import Repository
from pic.snapshot.files.manifest_files import EXTENSIONS, STDIN

_SHORT_COMMIT = 10


@dataclass(frozen=True, slots=True)
class Sides:
    """The paths of both sides that exist.

    Attributes:
        base_root: The folder of the base that corresponds to `branch_root`.
        commit: The abbreviated commit of the base; empty if the user has named its files.
        unread: As in `FileOptions`, for both sides.
    """

    base: Sequence[str]
    branch: Sequence[str]
    base_root: Path
    branch_root: Path
    commit: str = ""
    unread: Mapping[str, str] = frozendict()

    def find_base_path(self, path: Path) -> Path | None:
        """Return where the base would have a file of the branch; None for a file of neither."""
        path = _resolve_links(path)
        if not path.is_relative_to(self.branch_root):
            return None
        twin = _resolve_links(self.base_root / path.relative_to(self.branch_root))
        return twin if twin.is_relative_to(self.base_root) else None

    def format_place(self, place: str) -> str:
        """Return a place in the files as a user knows it, who has never seen the exported base."""
        return place.replace(f"{self.base_root}/", f"{self.commit}:") if self.commit else place


@contextmanager
def open_sides(base: Sequence[str], manifests: Sequence[str]) -> Iterator[Sides]:
    """Yield both sides. `base` names paths, or one revision of the repository of the manifests.

    Raises:
        SettingsError: A side is missing.
    """
    base_root, branch_root = _find_roots(base[0], manifests[0])
    repository = git.find_repository(_resolve_links(manifests[0]))
    if repository is None or _names_paths(base, manifests, repository):
        # Only in a whole checkout, since git often ignores the folder of a renderer's output.
        checkouts = (
            _resolve_links(path) for path in (*base, *manifests) if Path(path, ".git").exists()
        )
        ignored = [entry for root in checkouts for entry in _list_ignored_entries(Repository(root))]
        yield Sides(
            *_select_existing_paths(base, manifests), base_root, branch_root, "", dict(ignored)
        )
        return
    commit = repository.find_fork_point(base[0])
    for path in manifests:
        _require_all_files(path, repository, commit)
    with tempfile.TemporaryDirectory(prefix="pic-", dir=temporary.choose_folder()) as scratch:
        exported = repository.export_commit(commit, _resolve_links(scratch))
        twins = [_find_exported_path(path, repository, exported) for path in manifests]
        bare = set(_find_bare_folders(twins, manifests, repository))
        yield Sides(
            [path for path in twins if _exists(path) and path not in bare],
            [path for path in manifests if _exists(path) and path not in bare],
            exported,
            repository.root,
            commit[:_SHORT_COMMIT],
            dict(
                [
                    *_list_ignored_entries(repository),
                    *_list_external_entries(repository, commit, exported),
                ]
            ),
        )


def _list_ignored_entries(repository: Repository) -> list[tuple[str, str]]:
    """Return the entries of `Sides.unread` for the paths that git ignores."""
    is_usable = shutil.which("git") and repository.resolve_commit("HEAD")
    return [(str(path), "") for path in repository.list_ignored_paths()] if is_usable else []


def _list_external_entries(
    repository: Repository, commit: str, exported: Path
) -> Iterator[tuple[str, str]]:
    """Yield the entries of `Sides.unread` for the submodules and the files of Git LFS."""
    paths = repository.list_stored_elsewhere(commit)
    changed = repository.list_changed_since(commit) if paths else set()
    for path in paths:
        name = path.relative_to(repository.root)
        yield str(exported / name), f"{name} of the base"
        yield str(path), f"{name} of the {'branch' if path in changed else 'base'}"


def _find_bare_folders(
    twins: Sequence[str], manifests: Sequence[str], repository: Repository
) -> Iterator[str]:
    """Yield the folders whose first manifest the branch adds, or whose last one it deletes."""
    for twin, named in zip(twins, manifests, strict=True):
        before, after = _find_possible_manifests(twin), _find_possible_manifests(named)
        # Untracked files may be rendered, and then the base lacks them only for that reason.
        if not before and any(
            repository.tracks(_resolve_links(manifest.parent) / manifest.name) for manifest in after
        ):
            yield twin
        elif before and not after:
            yield named


def _find_possible_manifests(named: str) -> list[Path]:
    """Return the manifests at a path, and the links and unreadable folders that may hide some."""
    path = Path(named)
    if path.is_symlink() or path.is_file():
        return [path]
    found: list[Path] = []
    errors: list[OSError] = []
    for folder, folders, files in os.walk(path, onerror=errors.append):
        found.extend(Path(folder, name) for name in files if name.endswith(EXTENSIONS))
        found.extend(Path(folder, name) for name in folders if Path(folder, name).is_symlink())
    return [path] if errors else found


def _names_paths(base: Sequence[str], manifests: Sequence[str], repository: Repository) -> bool:
    """Say whether `--base` names files, and no revision."""
    name = base[0]
    if len(base) > 1 or name == STDIN or name.startswith(("/", ".")):
        return True
    if not _exists(name):
        return _is_added(name, manifests)
    # A branch could add a folder origin/main, and so be compared with a copy of itself.
    if shutil.which("git") and repository.resolve_commit(name):
        advice = f"Write ./{name} for the path, or {name}^0 for the revision"
        raise SettingsError([f"--base {name} is both a path and a revision. {advice}"])
    return True


def _require_all_files(named: str, repository: Repository, commit: str) -> None:
    """Refuse a path of which the commit or the checkout cannot have all files."""
    path = _resolve_links(named)
    instead = "Write the files of the base to another folder, and pass that as --base"
    if named == STDIN or not path.is_relative_to(repository.root):
        raise SettingsError([f"--manifests {named} is not in the repository. {instead}"])
    for submodule in repository.list_submodules(commit):
        if path.is_relative_to(submodule):
            problem = f"the commit of --base lacks the files of the submodule {submodule.name}"
            raise SettingsError([f"{problem}. {instead}, or name only other --manifests"])
    if repository.list_not_checked_out(path):
        problem = f"this sparse checkout lacks files of {named}, which would count as deleted"
        raise SettingsError([f"{problem}. Run git sparse-checkout disable"])


def _find_exported_path(named: str, repository: Repository, exported: Path) -> str:
    """Return the path that the exported commit has in the place of one of the branch."""
    path = _resolve_links(named)
    # A branch may point a link elsewhere, so the base follows its own link of that name.
    written = Path(os.path.abspath(named))  # noqa: PTH100 - resolve would follow the link
    if not written.is_relative_to(repository.root):
        written = path
    twin = exported / written.relative_to(repository.root)
    if os.path.lexists(twin):
        return str(twin)
    if not _exists(named):
        problem = f"--manifests {named} exists neither here nor in the base"
        raise SettingsError([f"{problem}. Name a file or folder, relative to {Path.cwd()}"])
    if not repository.tracks(path):
        problem = f"git does not track {named}, so pic cannot tell what the base had there"
        advice = "If it is new, run git add. If it is rendered, render the base too, and pass that"
        raise SettingsError([f"{problem}. {advice} as --base"])
    return str(twin)


def _select_existing_paths(
    base: Sequence[str], manifests: Sequence[str]
) -> tuple[list[str], list[str]]:
    """Return the paths of both sides, without any that the branch adds or deletes."""
    before = [path for path in base if not _is_added(path, manifests)]
    for path in before:
        _check_base(path)
    for path in manifests:
        if not _exists(path) and not _is_deleted(path, before):
            raise SettingsError([f"--manifests {path} does not exist"])
    return before, [path for path in manifests if _exists(path)]


def _check_base(named: str) -> None:
    path = Path(named)
    if named == STDIN:
        return
    try:
        if not _exists(named):
            problem = "does not exist"
        elif path.is_dir() and all(child.name == ".git" for child in path.iterdir()):
            problem = "is an empty folder. Its checkout may have failed"
        elif path.is_file() and not path.stat().st_size:
            problem = "is an empty file. The command that wrote it may have failed"
        else:
            return
    except OSError as error:
        raise SettingsError([f"--base {named} cannot be read: {error.strerror}"]) from error
    advice = (
        "If the branch adds these manifests, pass the folders above them, or run pic in a git"
        " clone and pass a revision as --base"
    )
    raise SettingsError([f"--base {named} {problem}. {advice}"])


def _is_added(missing: str, manifests: Sequence[str]) -> bool:
    """Say whether the base is a checkout whose commit lacks a path that the branch has."""
    if _exists(missing):
        return False
    path = _resolve_links(missing)
    repository = git.find_repository(path)
    if repository is None:
        return False
    inside = str(path.relative_to(repository.root))
    branch = (_resolve_links(manifest) for manifest in manifests if _exists(manifest))
    elsewhere = (manifest for manifest in branch if git.find_repository(manifest) != repository)
    has_twin = any(str(manifest).endswith(f"/{inside}") for manifest in elsewhere)
    return has_twin and repository.has_commit_without(path)


def _is_deleted(missing: str, base: Sequence[str]) -> bool:
    """Say whether the base has a path of that name, and the rest of the branch is there."""
    return any(_find_roots(path, missing)[1].is_dir() for path in base)


def _find_roots(base: str, branch: str) -> tuple[Path, Path]:
    """Return two paths without their common end: `../main` and `.` for their folders `deploy`."""
    old, new = _resolve_links(base), _resolve_links(branch)
    while old.name and old.name == new.name:
        old, new = old.parent, new.parent
    return old, new


def _exists(path: str) -> bool:
    # A broken link exists, so it is an error and not a deletion.
    return path == STDIN or os.path.lexists(path)


def _resolve_links(path: str | Path) -> Path:
    return Path(os.path.realpath(path))
