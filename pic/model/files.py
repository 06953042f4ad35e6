"""Defines the facts that pic reports about the manifest files that a plan comes from. No I/O.

pic can only plan objects that are in the files, which may lack the output of a tool such as Helm or
Kustomize. So a review lists each change whose effect it cannot see as `Unrendered`.
"""

import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import IntEnum, StrEnum

from pic.core import wording
from pic.model.notices import Ref
from pic.model.unused import Unused

FILE = "File"
RENDER_COMMAND = Ref("Flag", "", "--render-command")
type Bodies = Sequence[Mapping[str, object]]


@dataclass(frozen=True, slots=True)
class SkippedFile:
    """A file that pic could not read, or a second object that differs from the first of its name.

    `--skip-broken` lets pic go on without it.

    Attributes:
        where: The file and the line, such as `charts/web.yaml:12`.
        problem: What is wrong there.
        digest: Of the content, if pic goes on only because the other commit may have the same.
        place: Set if the file has no `apiVersion`, and so may be no manifest: as in `FileEntry`.
    """

    where: str
    problem: str
    digest: str = ""
    place: str = ""


@dataclass(frozen=True, slots=True)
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
    """How much of a producer's output the files show.

    SHOWN: They have its output.
    IMPLIED: They seem to have the folder that it applies.
    MISSING: They lack its output.
    """

    SHOWN = "shown"
    IMPLIED = "implied"
    MISSING = "missing"


@dataclass(frozen=True, slots=True)
class Producer:
    """An object from which a tool makes or changes Ingresses, such as a HelmRelease.

    Attributes:
        about: The kind, namespace and name of the object.
        body: The object as its file has it.
        output: Whether the files also have the objects that the tool makes from it.
        telling: The Ingresses, HTTPRoutes and workloads in that output. If they differ between the
            sides, that shows that the output has followed a change of this object.
    """

    about: Ref
    body: Mapping[str, object] = field(repr=False)
    output: OutputVisibility
    telling: tuple[Mapping[str, object], ...] = field(default=(), repr=False)

    @property
    def is_missing(self) -> bool:
        """Whether the files lack its output."""
        return self.output is OutputVisibility.MISSING


class EntryRole(StrEnum):
    """The role that an object or a file has for pic.

    PLANNED: An object that pic plans.
    IGNORED: An object of a kind that pic knows, and that the settings leave out.
    OUTPUT: Another object that a tool has rendered.
    INPUT: Any other object.
    FILE: The content of a file besides objects.
    """

    PLANNED = "planned"
    IGNORED = "ignored"
    OUTPUT = "output"
    INPUT = "input"
    FILE = "file"


@dataclass(frozen=True, slots=True)
class FileEntry:
    """An object or a file on one side of a review.

    Attributes:
        about: The object. A file has the kind `File`, and its path below the folder of its flag.
        place: The path of its file, in a form that both sides share; empty if there is none.
        content: The object, the documents of a file, or else a digest of the file.
    """

    about: Ref
    place: str
    content: object = field(repr=False)
    role: EntryRole


class Change(StrEnum):
    """The change that a branch makes to an object or a file. JSON has these values."""

    ADDED = "added"
    CHANGED = "changed"
    REMOVED = "removed"
    UNCHANGED = "unchanged"
    UNKNOWN = "unknown"


class Urgency(IntEnum):
    """The likely topic of a change that is not reviewed, the most urgent first."""

    ROUTING = 0
    UNKNOWN = 1
    CHART_VERSION = 2


@dataclass(frozen=True, slots=True)
class Unrendered:
    """An object or a file whose effect on hosts a report does not show.

    For example, a branch edits the values of a HelmRelease, and the files lack the rendered chart.
    The change may add a host or remove a login, so the report warns that it is not reviewed.

    Attributes:
        about: The object or the file.
        change: What the branch does to it; UNKNOWN without the files of the target branch.
        through: The keys of its values that the branch changes.
        why: The whole warning, if the usual one about a missing output does not apply; else empty.
        urgency: How likely the change is to affect hosts. Reports sort by it.
        cause: Another reason than a missing output, as a clause that completes "the branch changes
            KEYS, and …"; else empty. A warning uses it only if `why` is empty.
    """

    about: Ref
    change: Change = Change.UNKNOWN
    through: tuple[str, ...] = ()
    why: str = ""
    urgency: Urgency = Urgency.UNKNOWN
    cause: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class FilesRead:
    """A summary of the files of `--manifests`, as pic has read them.

    Attributes:
        partial: Whether an object that the files do not have may exist all the same.
        files: The number of files that were read.
        objects: The number of objects in them, of any kind.
        excluded: The number of files that `--exclude` left out.
        skipped: The files and objects that `--skip-broken` left out.
        assumed: The number of objects that name no namespace, and for which the user named none.
        guessed: The objects whose namespace is a guess, each with its forms on both sides.
        namesakes: Those of them that pic cannot tell from another object of the same name.
        classes: The number of Ingresses by class, where an empty name stands for no class.
        kustomizations: The folders with a kustomization that nothing has rendered.
        routes: The number of HTTPRoutes, whether pic reads them or not.
        namespaces: The namespaces that the files create.
        misspelt: The objects that pic does not read as their authors meant them.
        producers: The objects from which tools make Ingresses.
        unrendered: The producers whose output a report does not show, and with `has_base` every
            change that is not reviewed.
        entries: All objects and files, if they are to be compared with those of another side.
        has_base: Whether they have been compared, so that `unrendered` is a complete account.
        changed: What the branch does to each object that pic plans.
        is_rendered: Whether pic has had all of them rendered by a tool.
        chooses_by_path: Whether a tool applies files by their paths.
        transformers: The inputs that may make a tool apply an object otherwise than it is written.
        render_failure: Why the output of `--render-command` may be incomplete; else empty.
        fails_anew: Whether that is so on only one side.
        has_failed: Whether the command has failed on a side, and not only left something out.
        unfilled: The variables without a value, for which a review cannot judge an object.
        unused: The objects that are no sources, and may be meant for pic.
        secrets: Whether each Secret has pic's label; None where a controller makes the Secret.
        unquoted: Each annotation that a variable turns into a number or a boolean, with its object.
        compared: Whether the plan of other files stands in for the deployed hosts.
        absent: The objects that only the other side has. They do not exist on this side.
        annotated: The routes, the Gateways and the objects with pic's annotations, whether or not
            the settings select them.
    """

    partial: bool = False
    files: int = 0
    objects: int = 0
    excluded: int = 0
    skipped: tuple[SkippedFile, ...] = ()
    assumed: int = 0
    guessed: Mapping[Ref, Bodies] = field(default_factory=dict, repr=False, compare=False)
    namesakes: frozenset[Ref] = frozenset()
    classes: Mapping[str, int] = frozendict()
    kustomizations: tuple[str, ...] = ()
    routes: int = 0
    namespaces: frozenset[str] = frozenset()
    misspelt: tuple[Misspelt, ...] = ()
    producers: tuple[Producer, ...] = ()
    unrendered: tuple[Unrendered, ...] = ()
    entries: tuple[FileEntry, ...] = field(default=(), repr=False)
    has_base: bool = False
    changed: Mapping[Ref, Change] = frozendict()
    is_rendered: bool = False
    chooses_by_path: bool = False
    transformers: tuple[Ref, ...] = ()
    render_failure: str = ""
    fails_anew: bool = False
    has_failed: bool = False
    unfilled: tuple[str, ...] = ()
    unused: tuple[Unused, ...] = ()
    secrets: Mapping[tuple[str, str], bool | None] = frozendict()
    unquoted: tuple[tuple[Ref, str], ...] = ()
    compared: bool = False
    absent: frozenset[Ref] = frozenset()
    annotated: Mapping[Ref, Bodies] = field(default_factory=dict, repr=False)

    @property
    def usable_secrets(self) -> frozenset[tuple[str, str]]:
        """The Secrets that have pic's label, or may get it from their controller."""
        return frozenset(key for key, label in self.secrets.items() if label is not False)

    @property
    def unreviewed(self) -> tuple[Unrendered, ...]:
        """The entries of `unrendered` that the branch changes or may change, most urgent first."""
        found = (
            unrendered
            for unrendered in self.unrendered
            if unrendered.change is not Change.UNCHANGED
        )
        return tuple(sorted(found, key=lambda unrendered: unrendered.urgency))

    @property
    def ingresses(self) -> int:
        """The number of Ingresses, of any class."""
        return sum(self.classes.values())


def _format_plan_command() -> str:
    return wording.format_command("plan", "--offline --manifests -")


def format_helm_command(chart: str) -> str:
    """Return the command that plans from the rendered chart in a folder."""
    return f"helm template {shlex.quote(chart)} | {_format_plan_command()}"


def format_kustomize_command(folder: str) -> str:
    """Return the command that plans from the rendered kustomization in a folder."""
    return f"kustomize build {shlex.quote(folder)} | {_format_plan_command()}"
