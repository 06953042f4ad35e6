"""Reads both sides that the flags of `pic diff --offline` name, and returns their review."""

import argparse
from collections.abc import Mapping
from dataclasses import replace

from pic.cli.review import file_summary, offline_sides, reporting
from pic.core import wording
from pic.core.errors import ManifestError, SettingsError
from pic.report.plans.review import Review
from pic.run.offline import review
from pic.snapshot.files import branch, sides


def review_branch(options: argparse.Namespace, environment: Mapping[str, str]) -> Review:
    """Return the review of the branch's changes.

    Raises:
        SettingsError: Flags or settings are wrong, or a side is missing or cannot be read.
    """
    if options.render_command and not options.manifests:
        options.manifests = ["."]
    _check_flags(options)
    wording.set_renderer(review.WithoutDigests(program=wording.get_renderer().program))
    with sides.open_sides(options.base, options.manifests) as both:
        try:
            files, settings = offline_sides.read(options, environment, both)
        except ManifestError as error:
            raise ManifestError(
                both.format_place(error.where), both.format_place(error.problem)
            ) from error
    compared = review.compare_sides(files, settings)
    context = compared.comparison.context
    file_summary.print_skipped_files(options, context.snapshot.files)
    file_summary.print_unselected_sources(options, context.snapshot, context.plan, settings.branch)
    result = review.build_review(compared, settings)
    if both.base:
        return result
    hint = "The base has no manifests at these paths. If they have moved, add their old path."
    return replace(result, caveat=f"{result.caveat} {hint}")


def _check_flags(options: argparse.Namespace) -> None:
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
    if options.render_command and options.render[0]:
        raise SettingsError(["--render and --render-command exclude each other: use one of them"])
    if options.skip_broken:
        raise SettingsError([branch.NO_SKIPPING])
    if options.base_settings and not options.settings:
        raise SettingsError(["--base-settings needs --settings, the same file on the branch"])
