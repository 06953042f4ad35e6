"""Reads the files and the settings of both sides of `pic diff --offline`, and renders them."""

import argparse
import io
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from pathlib import Path

from pic.cli.review import file_flags
from pic.core import temporary
from pic.core.errors import ManifestError
from pic.model.files import FilesRead
from pic.run.offline import side_settings
from pic.run.offline.side_settings import Choice, SideSettings
from pic.settings.parse import Settings
from pic.snapshot.files import (
    applied,
    branch,
    manifests,
    render_command,
    settings_file,
    variable_files,
)
from pic.snapshot.files.applied import Applied
from pic.snapshot.files.manifests import FileOptions
from pic.snapshot.files.sides import Sides
from pic.snapshot.files.yaml_reader import DocumentCache


@dataclass(frozen=True, slots=True)
class _Side:
    """The paths of the base or of the branch, and how to read them."""

    name: str
    paths: Sequence[str]
    options: FileOptions


@dataclass(frozen=True, slots=True)
class _Rendered:
    """The output of `--render-command` for one side.

    Attributes:
        sources: The files from which it was rendered.
        failure: The message of the command, if it has failed.
    """

    side: _Side
    sources: FilesRead
    failure: str


def read(
    options: argparse.Namespace, environment: Mapping[str, str], both: Sides
) -> tuple[Applied, SideSettings]:
    """Return the objects without and with the branch, and the settings of both."""
    how = file_flags.make_options_without_variables(options)
    how = replace(how, compared=True, listed=True, cache=DocumentCache(), unread=both.unread)
    before, after = _read_variables(options, both)
    old = _Side("base", both.base, replace(how, variables=before, root=str(both.base_root)))
    new = _Side("branch", both.branch, replace(how, variables=after, root=str(both.branch_root)))
    if not options.render_command:
        return _read_objects_and_settings(options, environment, both, old, new)
    with tempfile.TemporaryDirectory(prefix="pic-", dir=temporary.choose_folder()) as scratch:
        base, head = (
            _render_side(options.render_command, side, both, Path(scratch)) for side in (old, new)
        )
        result, settings = _read_objects_and_settings(
            options, environment, both, base.side, head.side
        )
    return _with_unshown_changes(result, base, head, settings.branch), settings


def _read_objects_and_settings(
    options: argparse.Namespace, environment: Mapping[str, str], both: Sides, old: _Side, new: _Side
) -> tuple[Applied, SideSettings]:
    choice = Choice(
        stack=options.stack or "",
        file=options.settings,
        base_file=options.base_settings,
        pairs=options.config,
        environment=environment,
        variables=new.options.variables,
        base_variables=old.options.variables,
        releases=partial(settings_file.read_pic_releases, new.paths, new.options),
        base_releases=partial(settings_file.read_pic_releases, old.paths, old.options),
    )
    settings = side_settings.load(both, choice)
    base = branch.read_side(old.paths, settings.base, old.options)
    head = branch.read_side(new.paths, settings.branch, new.options)
    return applied.simulate_apply(base, head, settings.branch, complete=options.complete), settings


def _render_side(command: str, side: _Side, both: Sides, scratch: Path) -> _Rendered:
    """Render one side into a file in `scratch`.

    Raises:
        ManifestError: The command prints nothing.
    """
    # Every kind counts, since the settings may be known only from the output.
    unfiltered = replace(side.options, also=manifests.EVERY_KIND, is_input=True)
    sources = manifests.read(side.paths, io.BytesIO(), unfiltered).files
    result = render_command.run_in_copy(command, side.options, both, scratch / side.name)
    failure = render_command.without_secrets(result.failure, sources) if result.code else ""
    if not result.output.strip():
        said = failure or render_command.without_secrets(result.said, sources)
        problem = f"it has printed nothing for the {side.name}: {said}"
        raise ManifestError(render_command.FLAG, problem)
    file = scratch / f"{side.name}.yaml"
    file.write_bytes(render_command.fill_placeholders(result.output, side.options.variables))
    options = replace(side.options, output_name=f"rendered {side.name}")
    return _Rendered(_Side(side.name, [str(file)], options), sources, failure)


def _with_unshown_changes(
    result: Applied, base: _Rendered, head: _Rendered, settings: Settings
) -> Applied:
    """Return the objects of a review, with the changes that the output does not show."""
    files = result.after.files or FilesRead()
    before = base.failure or render_command.describe_missing_output(result.base_files)
    after = head.failure or render_command.describe_missing_output(files)
    if before or after:
        side = "both sides" if before and after else f"the {'base' if before else 'branch'}"
        failure = (
            f"its output for {side} is incomplete, so a host may only seem to be added or removed:"
            f" {after or before}"
        )
        files = replace(
            files,
            render_failure=failure,
            fails_anew=bool(before) != bool(after),
            has_failed=bool(base.failure or head.failure),
        )
    missed = render_command.find_unshown_changes(
        (files, result.base_files), (head.sources, base.sources), settings
    )
    files = replace(files, unrendered=(*files.unrendered, *missed))
    return replace(result, after=replace(result.after, files=files))


def _read_variables(
    options: argparse.Namespace, both: Sides
) -> tuple[dict[str, str], dict[str, str]]:
    """Return the variables of the base and of the branch, which may have changed their file."""

    # A pipe can be read only once, and serves both sides.
    @cache
    def read_file(path: str) -> Mapping[str, str]:
        return variable_files.read_variables((), [path])

    before: dict[str, str] = {}
    after: dict[str, str] = {}
    for path in options.substitute_from:
        twin = both.find_base_path(Path(path))
        before.update(read_file(str(twin) if twin and twin.is_file() else path))
        after.update(read_file(path))
    given = variable_files.read_variables(options.substitute, ())
    return before | given, after | given
