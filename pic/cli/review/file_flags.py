"""Holds the flags of the verbs that read manifest files."""

import argparse
from dataclasses import replace

from pic.cli import common
from pic.model import names
from pic.snapshot.files import variable_files
from pic.snapshot.files.branch import check_stdin
from pic.snapshot.files.manifests import FileOptions
from pic.snapshot.files.rendering import Tool


def add_manifests(verb: argparse.ArgumentParser) -> None:
    """Add the flags that name manifest files, and the namespace of their objects."""
    verb.add_argument(
        "--manifests",
        nargs="+",
        action="extend",
        default=[],
        metavar="PATH",
        help="plan as if these manifests were applied: files, folders, or - for standard input",
    )
    verb.add_argument(
        "--namespace",
        type=common.parse_namespace,
        default="",
        metavar="NAME",
        help="the namespace for manifests that have none, as in kubectl",
    )
    verb.add_argument(
        "--exclude",
        nargs="+",
        action="extend",
        default=[],
        metavar="GLOB",
        help="skip files whose path within a folder matches; * also matches /; repeatable",
    )
    verb.add_argument(
        "--skip-broken",
        action="store_true",
        help="leave out files that cannot be read, and list them; not with --base or --removed",
    )
    verb.add_argument(
        "--render",
        type=_parse_render_flag,
        default=(None, ""),
        metavar="TOOL",
        help="render each folder with your own tool: kustomize, helm=RELEASE, or kustomize-helm for"
        " kustomize with --enable-helm",
    )
    verb.add_argument(
        "--substitute",
        action="append",
        default=[],
        metavar="NAME=VALUE",
        help="fill in ${NAME} in the manifests, as Flux does; repeatable",
    )
    verb.add_argument(
        "--substitute-from",
        action="append",
        default=[],
        metavar="FILE",
        help="read such values from a file with NAME=VALUE lines, a ConfigMap or a Secret;"
        " - is standard input; repeatable",
    )


def _parse_render_flag(text: str) -> tuple[Tool, str]:
    """Return the tool that `--render` names, and the name of the release."""
    tool, equals, release = text.partition("=")
    is_release = tool == Tool.HELM and names.is_object_name(release)
    if tool not in tuple(Tool) or (equals and not is_release):
        raise argparse.ArgumentTypeError(
            f"invalid choice: {text!r} (choose from kustomize, kustomize-helm, helm, or"
            " helm=RELEASE with a release name such as shop)"
        )
    return Tool(tool), release


def read_file_options(options: argparse.Namespace) -> FileOptions:
    """Return how to read manifest files, as the flags say.

    Raises:
        SettingsError: Two flags name standard input, or a variable is not NAME=VALUE.
        ManifestError: A file with variables cannot be read.
    """
    how = make_options_without_variables(options)
    return replace(
        how, variables=variable_files.read_variables(options.substitute, options.substitute_from)
    )


def make_options_without_variables(options: argparse.Namespace) -> FileOptions:
    """Return how to read manifest files, for a caller that reads the variables itself."""
    deleted = (getattr(options, flag, ()) for flag in ("base", "removed"))
    sources = variable_files.normalise_stdin_paths(options.substitute_from)
    check_stdin(options.manifests, *deleted, [options.snapshot], sources)
    tool, release = options.render
    return FileOptions(
        namespace=options.namespace,
        exclude=options.exclude,
        skip_broken=options.skip_broken,
        render=tool,
        release=release,
    )
