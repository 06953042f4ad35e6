"""Reads both sides that the flags of `pic diff --offline` name, and returns their review."""

import argparse
from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from pathlib import Path

from pic.cli.review import file_flags, file_summary, reporting
from pic.core import wording
from pic.core.errors import ManifestError, SettingsError
from pic.report.plans.review import Review
from pic.run.offline import review as offline
from pic.run.offline import side_settings
from pic.run.offline.side_settings import Choice, SideSettings
from pic.snapshot.files import applied, branch, sides, variable_files
from pic.snapshot.files.applied import Applied
from pic.snapshot.files.sides import Sides
from pic.snapshot.files.yaml_reader import DocumentCache


def review(options: argparse.Namespace, environment: Mapping[str, str]) -> Review:
    """Return what the branch changes.

    Raises:
        SettingsError: Flags or settings are wrong, or a side is missing or cannot be read.
    """
    _check(options)
    wording.choose(offline.WithoutDigests(program=wording.current().program))
    with sides.opened(options.base, options.manifests) as both:
        try:
            files, settings = _read(options, environment, both)
        except ManifestError as error:
            raise ManifestError(both.shown(error.where), both.shown(error.problem)) from error
    compared = offline.compare(files, settings)
    context = compared.comparison.context
    file_summary.say(options, context.snapshot.files)
    file_summary.say_unselected(options, context.snapshot, context.plan, settings.branch)
    result = offline.review_of(compared, settings)
    if both.base:
        return result
    hint = "The base has no manifests at these paths. If they have moved, add their old path."
    return replace(result, caveat=f"{result.caveat} {hint}")


def _check(options: argparse.Namespace) -> None:
    reporting.check_sources(options)
    if not options.base or not all(options.base):
        advice = "Name the target branch, such as origin/main, or a folder with its files"
        raise SettingsError([f"--offline needs --base. {advice}"])
    if not all(options.manifests):
        raise SettingsError(["--manifests has an empty path"])
    if options.removed:
        raise SettingsError(["--offline takes no --removed, since --base shows what is deleted"])
    if options.exposure:
        advice = "Pass the arguments of the component with --config"
        raise SettingsError([f"--offline reads no state, so it takes no --exposure. {advice}"])
    if options.skip_broken:
        raise SettingsError([branch.NO_SKIPPING])
    if options.base_settings and not options.settings:
        raise SettingsError(["--base-settings needs --settings, the same file on the branch"])


def _read(
    options: argparse.Namespace, environment: Mapping[str, str], both: Sides
) -> tuple[Applied, SideSettings]:
    how = replace(file_flags.without_variables(options), compared=True, cache=DocumentCache())
    before, after = _variables(options, both)
    choice = Choice(
        stack=options.stack or "",
        file=options.settings,
        base_file=options.base_settings,
        pairs=options.config,
        environment=environment,
        variables=after,
        base_variables=before,
    )
    settings = side_settings.load(both, choice)
    old = branch.read_side(both.base, settings.base, replace(how, variables=before))
    new = branch.read_side(both.branch, settings.branch, replace(how, variables=after))
    return applied.apply(old, new, settings.branch, complete=options.complete), settings


def _variables(options: argparse.Namespace, both: Sides) -> tuple[dict[str, str], dict[str, str]]:
    """Return the variables of the base and of the branch, which may have changed their file."""

    # A pipe can be read only once, and serves both sides.
    @cache
    def of_file(path: str) -> Mapping[str, str]:
        return variable_files.values((), [path])

    before: dict[str, str] = {}
    after: dict[str, str] = {}
    for path in options.substitute_from:
        twin = both.on_base(Path(path))
        before.update(of_file(str(twin) if twin and twin.is_file() else path))
        after.update(of_file(path))
    given = variable_files.values(options.substitute, ())
    return before | given, after | given
