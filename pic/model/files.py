"""Defines what pic reports about the manifest files that a plan comes from. No I/O."""

import shlex
from collections.abc import Mapping
from dataclasses import field

from pic.core.frozen import frozen


@frozen
class SkippedFile:
    """A file that pic could not read, or a second object that differs from the first of its name.

    `--skip-broken` lets pic go on without it.

    Attributes:
        where: The file and the line, such as `charts/web.yaml:12`.
        problem: What is wrong there.
    """

    where: str
    problem: str


@frozen
class Misspelt:
    """An object that is nearly of a kind that pic reads, or has a key that is nearly right.

    Attributes:
        problem: The file, the line, and what to write.
    """

    kind: str
    namespace: str
    name: str
    problem: str


@frozen
class Release:
    """A HelmRelease of Flux, whose objects the files do not have.

    Attributes:
        digest: Of its content, to tell whether a branch changes it.
        unchanged: Whether the target branch has the same.
    """

    namespace: str
    name: str
    digest: str
    unchanged: bool = False


@frozen
class FilesRead:
    """What pic read from the files of `--manifests`.

    Attributes:
        partial: Whether an object that the files do not have may exist all the same.
        files: The number of files that were read.
        objects: The number of objects in them, of any kind.
        excluded: The number of files that `--exclude` left out.
        skipped: What `--skip-broken` left out.
        assumed: The number of objects that name no namespace, and for which the user named none.
        classes: The number of Ingresses by class, where an empty name stands for no class.
        kustomizations: The folders with a kustomization that nothing has rendered.
        routes: The number of HTTPRoutes, whether pic reads them or not.
        namespaces: The namespaces that the files create.
        misspelt: The objects that pic does not read as their authors meant them.
        releases: The HelmReleases that nothing has rendered.
        unfilled: The variables without a value, for which a review cannot judge an object.
    """

    partial: bool = False
    files: int = 0
    objects: int = 0
    excluded: int = 0
    skipped: tuple[SkippedFile, ...] = ()
    assumed: int = 0
    classes: Mapping[str, int] = field(default_factory=dict)
    kustomizations: tuple[str, ...] = ()
    routes: int = 0
    namespaces: frozenset[str] = frozenset()
    misspelt: tuple[Misspelt, ...] = ()
    releases: tuple[Release, ...] = ()
    unfilled: tuple[str, ...] = ()

    @property
    def ingresses(self) -> int:
        """The number of Ingresses, of any class."""
        return sum(self.classes.values())


_PLAN = "pic plan --offline --manifests -"


def helm_command(chart: str) -> str:
    """Return the command that plans from the rendered chart in a folder."""
    return f"helm template {shlex.quote(chart)} | {_PLAN}"


def kustomize_command(folder: str) -> str:
    """Return the command that plans from the rendered kustomization in a folder."""
    return f"kustomize build {shlex.quote(folder)} | {_PLAN}"
