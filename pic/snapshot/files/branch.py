"""Combines the manifest files of a branch with the objects in the cluster.

The result is the cluster as it would be with the branch: files replace live objects, and objects
that the branch deletes are missing.
"""

import os
import sys
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from pathlib import Path
from typing import BinaryIO, TextIO

from pic.core.errors import ManifestError, SettingsError
from pic.core.json_values import Raw
from pic.model.files import Change, FilesRead, Unrendered
from pic.model.notices import Ref
from pic.model.operators import Schema
from pic.model.plan import OutsideExposure
from pic.model.read_failures import PIHOLE
from pic.model.snapshot import Snapshot
from pic.planning.sources import selection
from pic.settings.kinds import (
    BY_NAME,
    GATEWAY,
    HTTP_ROUTE,
    INGRESS,
    INGRESS_CLASS,
    KINDS,
    RESOURCE,
    SERVICE,
    select_optional_kinds,
)
from pic.settings.parse import Settings
from pic.snapshot import assemble, pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import default_class, manifests, outside, overlay
from pic.snapshot.files.manifest_files import STDIN
from pic.snapshot.files.manifests import FileOptions
from pic.snapshot.files.unfilled import find_unfilled_variable, is_nameless
from pic.snapshot.loose import get_maps, get_name, get_referent_kind, get_str
lazy from pic.snapshot.files import account

# The name that `helm template` gives a release whose name it was not told.
_NAMELESS_RELEASE = "release-name"
NO_SKIPPING = (
    "--skip-broken cannot be used with --base or --removed. An object in a skipped file would count"
    " as deleted, or its deletion would be missed"
)


@dataclass(frozen=True, slots=True)
class Branch:
    """The manifest files of a branch, as paths of files and folders.

    Attributes:
        manifests: The files of the branch. They replace live objects, or add to them.
        base: The same files on the target branch. The branch deletes an object that is in a base
            file but not in the manifests.
        removed: Files whose objects the branch deletes.
        options: How to read all of them.
    """

    manifests: Sequence[str] = ()
    base: Sequence[str] = ()
    removed: Sequence[str] = ()
    options: FileOptions = field(default_factory=FileOptions)

    def __bool__(self) -> bool:
        """Return whether there are any files."""
        return bool(self.manifests or self.base or self.removed)

    @property
    def deletes(self) -> bool:
        """Whether the branch may delete objects, which pic must not miss."""
        return bool(self.base or self.removed)


@dataclass(frozen=True, slots=True)
class Proposal:
    """The cluster with and without a branch.

    Attributes:
        after: The objects with the branch.
        before: The objects without it: as they are live, and as the target branch would make them.
            Empty without a branch.
        outside: The PangolinResources that the branch itself adds, changes or removes.
        new_secrets: The Secrets that the branch adds, or gives pic's label.
    """

    after: RawSnapshot
    before: tuple[RawSnapshot, ...] = ()
    outside: tuple[OutsideExposure, ...] = ()
    new_secrets: frozenset[tuple[str, str]] = frozenset()


def read_files(
    paths: Sequence[str],
    schema: Schema,
    options: FileOptions,
    stdin: TextIO | BinaryIO | None = None,
) -> RawSnapshot:
    """Read manifest files, and standard input for `-`.

    Args:
        paths: Files, folders, and `-`.
        schema: The capabilities of PangolinResources.
        options: How to read the files.
        stdin: Read for `-`; None means the standard input of this process.

    Raises:
        ManifestError: A file cannot be read.
    """
    read = manifests.read(paths, sys.stdin.buffer if stdin is None else stdin, options)
    return assemble.from_manifests(read, schema)


def _with_stack_kinds(options: FileOptions, settings: Settings) -> FileOptions:
    also = tuple(kind.name for kind in select_optional_kinds(settings))
    return replace(options, sources=settings.sources, also=also)


def read_offline_snapshot(
    paths: Sequence[str],
    settings: Settings,
    options: FileOptions | None = None,
    stdin: TextIO | BinaryIO | None = None,
    *,
    complete: bool = False,
) -> Snapshot:
    """Build a snapshot from manifest files alone.

    Args:
        paths: Files, folders, and `-`.
        settings: Limit the namespaces, as in a run on the cluster.
        options: How to read the files; None takes the defaults.
        stdin: Read for `-`; None means the standard input of this process.
        complete: Whether an object of a kind in the files does not exist unless they have it.

    Raises:
        ManifestError: A file cannot be read.
    """
    options = _with_stack_kinds(options or FileOptions(), settings)
    raw = read_files(paths, choose_offline_schema(settings), options, stdin)
    return build_offline_snapshot(raw, settings, complete=complete)


def read_side(paths: Sequence[str], settings: Settings, options: FileOptions) -> RawSnapshot:
    """Read as much of the files of one commit as a deployment with its settings would."""
    files = read_files(paths, choose_offline_schema(settings), _with_stack_kinds(options, settings))
    return restrict_to_stack(files, settings)


def choose_offline_schema(settings: Settings) -> Schema:
    """Return the schema to assume if there is no CRD to read."""
    return pangolin.choose_fixed_schema(settings) or pangolin.SCHEMA_TARGETS


def build_offline_snapshot(
    raw: RawSnapshot, settings: Settings, *, complete: bool = False
) -> Snapshot:
    """Build a snapshot from objects that are in no cluster, as `read_offline_snapshot` does."""
    files = replace(raw.files or FilesRead(), partial=not complete)
    raw = replace(
        overlay.restrict_to_namespaces(
            assemble.treat_as_live(raw), list_namespaces_by_kind(settings)
        ),
        files=files,
    )
    return assemble.build_snapshot(overlay.with_default_class(raw))


def check_stdin(*groups: Sequence[str]) -> None:
    """Refuse to read standard input twice.

    Args:
        groups: The paths of each option; an empty string is an option that was not given.

    Raises:
        SettingsError: Two of the paths are `-`.
    """
    if [path for paths in groups for path in paths].count(STDIN) > 1:
        raise SettingsError(["use - only once. Standard input can be read only once"])


def read_proposal(raw: RawSnapshot, branch: Branch, settings: Settings) -> Proposal:
    """Add the files of a branch to the live objects, and take out the objects that it deletes.

    Raises:
        SettingsError: The branch has base files but no manifests, or may skip files while it
            deletes objects.
        ManifestError: A file cannot be read.
    """
    if branch.options.skip_broken and branch.deletes:
        raise SettingsError([NO_SKIPPING])
    if branch.base and not branch.manifests:
        raise SettingsError(
            [
                "--base needs --manifests. Name the same paths on the branch, even if the branch"
                " has deleted them"
            ]
        )
    if not branch:
        return Proposal(raw)
    paths = (_list_existing_manifests(branch), branch.base, branch.removed)
    _refuse_empty_files([*paths[0], *branch.base] if branch.base else ())
    # A guess could hide a deletion.
    options = replace(
        _with_stack_kinds(branch.options, settings),
        guess=not branch.deletes,
        listed=bool(branch.base),
    )
    new, old, removed = (
        restrict_to_stack(read_files(group, raw.schema, options), settings) for group in paths
    )
    _refuse_nameless_release(new, raw)
    # An object that only moves to another file is in `new` as well, so it is not removed.
    remaining = overlay.subtract_objects(overlay.subtract_objects(raw, old, new), removed, new)
    # The notice that Pi-hole did not answer must count as new, so that the review shows it: its
    # reader has to know that the records were not compared.
    live = replace(raw, unread={name: why for name, why in raw.unread.items() if name != PIHOLE})
    # A notice counts as new if it exists neither live nor on the target branch.
    filled_old, unfilled_old = _split_off_unfilled(old, raw)
    target = replace(
        overlay.lay_over(live, filled_old, old), files=_select_object_findings(old.files)
    )
    before = (live, target) if branch.base else (live,)
    exposures = outside.find_exposures(raw, new=new, old=old, removed=removed)
    # Only the files of the branch: a report always says what it could not show of them.
    filled, unfilled = _split_off_unfilled(new, raw)
    _refuse_hidden_changes(unfilled, new, old, settings)
    # With a variable in its name, pic cannot tell whether the branch deletes an object.
    unfilled += [template for template in unfilled_old if is_nameless(template.body)]
    files = new.files or FilesRead()
    old_files = old.files or FilesRead()
    if branch.base:
        files = account.account_for_changes(files, old_files, settings)
    files = replace(
        _with_removed(files, removed.files or FilesRead()),
        unfilled=tuple(
            sorted({template.variable for template in unfilled if template.is_live or branch.base})
        ),
    )
    files = replace(files, namesakes=frozenset(_find_live_elsewhere(files.guessed, raw)))
    after = overlay.lay_over(remaining, filled, old)
    new_secrets = files.usable_secrets - old_files.usable_secrets
    return Proposal(replace(after, files=files), before, exposures, new_secrets)


def _find_live_elsewhere(guessed: Collection[Ref], live: RawSnapshot) -> Iterator[Ref]:
    """Yield each object that the cluster has by name, but not in the guessed namespace."""
    for kind in {about.kind for about in guessed}:
        keys = overlay.index_by_key(live, kind)
        names = {name for _, name in keys}
        for about in guessed:
            is_live = (about.namespace, about.name) in keys
            if about.kind == kind and about.name in names and not is_live:
                yield about


def _refuse_empty_files(paths: Sequence[str]) -> None:
    """Refuse two branches that both are empty files, as a failed `helm template > FILE` leaves.

    Raises:
        ManifestError: They are.
    """
    if paths and all(path.is_file() and not path.stat().st_size for path in map(Path, paths)):
        problem = (
            "the files of both branches are empty. The command that wrote them may have failed"
        )
        raise ManifestError(paths[0], problem)


def _select_object_findings(files: FilesRead | None) -> FilesRead | None:
    """Return the findings of the target branch that are no news on a branch that has them too."""
    return files and FilesRead(unused=files.unused, secrets=files.secrets, unquoted=files.unquoted)


def _with_removed(files: FilesRead, removed: FilesRead) -> FilesRead:
    """Return the files of a branch with the producers and guesses that only `--removed` has."""
    deleted = {about: Change.REMOVED for about in removed.guessed if about not in files.guessed}
    files = replace(account.merge_guesses(files, removed), changed={**files.changed, **deleted})
    known = {producer.about for producer in files.producers} | {
        unrendered.about for unrendered in files.unrendered
    }
    gone = (Unrendered(producer.about, Change.REMOVED) for producer in removed.producers)
    return replace(
        files,
        unrendered=(
            *files.unrendered,
            *(unrendered for unrendered in gone if unrendered.about not in known),
        ),
    )


def _refuse_nameless_release(new: RawSnapshot, live: RawSnapshot) -> None:
    """Refuse the output of Helm without a release name, which would stand beside the live objects.

    Raises:
        ManifestError: The files have it. A login that the branch drops would seem to stay.
    """
    for kind in (INGRESS, HTTP_ROUTE, SERVICE):
        for body in new.objects.get(kind, ()):
            name = get_name(body)
            names = map(get_name, live.objects.get(kind, ()))
            if _NAMELESS_RELEASE in name and name not in names:
                raise ManifestError(
                    new.origins.get(id(body), kind),
                    f"Helm has named {kind} {name} without the name of its release, so pic cannot"
                    " compare it with the live one. Pass --render helm=RELEASE, or run helm"
                    " template RELEASE CHART",
                )


@dataclass(frozen=True, slots=True)
class _Unfilled:
    """An object of the files with a variable that has no value."""

    kind: str
    body: Raw
    variable: str
    is_live: bool


def _split_off_unfilled(
    files: RawSnapshot, raw: RawSnapshot
) -> tuple[RawSnapshot, list[_Unfilled]]:
    """Return the files without the objects that have a variable and would replace a live one.

    Their hosts would look removed. The second value is all objects with a variable.
    """
    unfilled: list[_Unfilled] = []
    for kind in sorted((files.objects.keys() & BY_NAME.keys()) - {RESOURCE}):
        live = overlay.index_by_key(raw, kind)
        for body in files.objects[kind]:
            twin = live.get(overlay.compute_key(kind, body))
            if variable := find_unfilled_variable(body, twin or {}):
                unfilled.append(_Unfilled(kind, body, variable, twin is not None))
    left_out = {id(template.body) for template in unfilled if template.is_live}
    objects = {
        kind: [body for body in bodies if id(body) not in left_out]
        for kind, bodies in files.objects.items()
    }
    return replace(files, objects=objects), unfilled


def _refuse_hidden_changes(
    unfilled: Sequence[_Unfilled], new: RawSnapshot, old: RawSnapshot, settings: Settings
) -> None:
    """Refuse a branch that may change a live object in a way that a variable hides.

    Raises:
        ManifestError: It has such an object. Any report would be wrong about its hosts.
    """
    for template in unfilled:
        before = old.objects.get(template.kind, ())
        # With a variable in its name, it may be any object that the branch seems to delete.
        may_be_live = template.is_live or (before and is_nameless(template.body))
        if (
            may_be_live
            and not is_foreign(template.kind, template.body, settings)
            and template.body not in before
        ):
            where = new.origins.get(id(template.body), template.kind)
            raise ManifestError(where, describe_unfilled_variable(template.variable, template.kind))


def is_foreign(kind: str, body: Raw, settings: Settings) -> bool:
    """Say whether an object is for another class or Gateway, whatever its variables are."""
    if kind == HTTP_ROUTE:
        parents = [*get_maps(body, "spec", "parentRefs")]
        return bool(parents) and all(_is_unlisted(parent, body, settings) for parent in parents)
    name = manifests.get_class_name(body) if kind == INGRESS else ""
    return bool(name) and "${" not in name and not selection.may_be_ours(name, settings)


def _is_unlisted(parent: Raw, route: Raw, settings: Settings) -> bool:
    namespace = get_str(parent, "namespace") or get_str(route, "metadata", "namespace")
    name = f"{namespace}/{get_str(parent, 'name')}"
    if "${" in name or get_referent_kind(parent, GATEWAY) != GATEWAY:
        return False
    return not any(fnmatchcase(name, entry.gateway) for entry in settings.gateways)


def describe_unfilled_variable(variable: str, kind: str) -> str:
    """Return why pic cannot review a changed object that has a variable without a value."""
    return (
        f"variable not filled in: {variable}. pic cannot tell what this {kind} changes. Pass"
        " --substitute NAME=VALUE or --substitute-from FILE. A made-up value will do for a secret"
    )


def _list_existing_manifests(branch: Branch) -> Sequence[str]:
    """Return the manifests without paths that the branch has deleted.

    Only a branch with base files can delete a path. A mistyped path then shows up as the removal
    of every object in its base, so it cannot go unnoticed.
    """
    if not branch.base:
        return branch.manifests
    # A broken link exists, so it is an error and not a deletion.
    return [path for path in branch.manifests if path == STDIN or os.path.lexists(path)]


def restrict_to_stack(files: RawSnapshot, settings: Settings) -> RawSnapshot:
    """Return as much of the objects of files as a deployment would read of them."""
    files = overlay.restrict_to_namespaces(files, list_namespaces_by_kind(settings))
    kind = BY_NAME[INGRESS_CLASS]
    if INGRESS_CLASS not in files.objects or kind.needed(settings) or kind.wanted(settings):
        return files
    classes = list(map(default_class.without_pic_annotations, files.objects[INGRESS_CLASS]))
    return replace(files, objects={**files.objects, INGRESS_CLASS: classes})


def list_namespaces_by_kind(settings: Settings) -> dict[str, Sequence[str]]:
    """Return the namespaces that a live run reads, by kind, without kinds that it reads in all."""
    namespaces = {
        kind.name: kind.list_optional_namespaces(settings) or kind.namespaces(settings)
        for kind in KINDS
    }
    return {name: places for name, places in namespaces.items() if any(places)}
