"""Defines what pic reports about the manifest files that a plan comes from. No I/O."""

import shlex
from collections.abc import Mapping
from dataclasses import field
from enum import StrEnum

from pic.core import wording
from pic.core.frozen import frozen
from pic.model.notices import Ref
from pic.model.unused import Unused


@frozen
class SkippedFile:
    """A file that pic could not read, or a second object that differs from the first of its name.

    `--skip-broken` lets pic go on without it.

    Attributes:
        where: The file and the line, such as `charts/web.yaml:12`.
        problem: What is wrong there.
        digest: Of the content, if pic goes on only because the other commit may have the same.
    """

    where: str
    problem: str
    digest: str = ""


@frozen
class Misspelt:
    """An object that is nearly of a kind that pic reads, or has a key that is nearly right.

    Attributes:
        mistake: What is wrong, and what to write.
        where: The file and the line.
    """

    kind: str
    namespace: str
    name: str
    mistake: str
    where: str

    @property
    def problem(self) -> str:
        """The mistake with its place."""
        return f"{self.where}: {self.mistake}"


class OutputVisibility(StrEnum):
    """How much the files show of what a producer makes.

    SHOWN: They have its output, or it makes nothing that concerns pic.
    IMPLIED: They seem to have the folder that it applies, or it is only an input of something else.
        So only a change to it is worth a notice.
    MISSING: They lack its output.
    """

    SHOWN = "shown"
    IMPLIED = "implied"
    MISSING = "missing"


@frozen
class Producer:
    """An object or a file from which a tool makes or changes Ingresses, such as a HelmRelease.

    Attributes:
        about: The object. A file has the kind `File`, and its path below the folder of its flag.
        digest: Of its content, to tell whether a branch changes it.
        inputs: The title and the digest of each object and file that feeds it.
        shown: A digest of the objects that seem to be its output; empty if none of them runs or
            routes anything. None if the files have no such objects.
    """

    about: Ref
    digest: str
    output: OutputVisibility
    inputs: tuple[tuple[str, str], ...] = ()
    shown: str | None = None


class ProducerChange(StrEnum):
    """What a branch does to a producer. JSON has these words."""

    ADDED = "added"
    CHANGED = "changed"
    REMOVED = "removed"
    UNCHANGED = "unchanged"
    UNKNOWN = "unknown"


@frozen
class Unrendered:
    """A producer whose output a report does not show.

    Attributes:
        change: Unknown without the files of the target branch.
        through: The titles of its inputs that the branch changes.
        setting: Set for a source that is no producer: the setting that a review lacks to read it.
    """

    about: Ref
    change: ProducerChange = ProducerChange.UNKNOWN
    through: tuple[str, ...] = ()
    setting: str = ""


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
        producers: What tools make Ingresses of.
        unrendered: Those of them whose output a report does not show.
        unfilled: The variables without a value, for which a review cannot judge an object.
        unused: The objects that are no sources, and may be meant for pic.
        secrets: Whether each Secret has pic's label; None where a controller makes the Secret.
        unquoted: Each annotation that a variable turns into a number or a boolean, with its object.
        compared: Whether the plan of other files stands in for what is deployed.
        absent: The objects that only the other side has. They do not exist on this side.
        annotated: The objects with pic's annotations, whether or not the settings select them.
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
    producers: tuple[Producer, ...] = ()
    unrendered: tuple[Unrendered, ...] = ()
    unfilled: tuple[str, ...] = ()
    unused: tuple[Unused, ...] = ()
    secrets: Mapping[tuple[str, str], bool | None] = field(default_factory=dict)
    unquoted: tuple[tuple[Ref, str], ...] = ()
    compared: bool = False
    absent: frozenset[Ref] = frozenset()
    annotated: Mapping[Ref, Mapping[str, object]] = field(default_factory=dict, repr=False)

    @property
    def usable_secrets(self) -> frozenset[tuple[str, str]]:
        """The Secrets that have pic's label, or may get it from their controller."""
        return frozenset(key for key, label in self.secrets.items() if label is not False)

    @property
    def ingresses(self) -> int:
        """The number of Ingresses, of any class."""
        return sum(self.classes.values())


def _plan_command() -> str:
    return wording.command("plan", "--offline --manifests -")


def helm_command(chart: str) -> str:
    """Return the command that plans from the rendered chart in a folder."""
    return f"helm template {shlex.quote(chart)} | {_plan_command()}"


def kustomize_command(folder: str) -> str:
    """Return the command that plans from the rendered kustomization in a folder."""
    return f"kustomize build {shlex.quote(folder)} | {_plan_command()}"
