"""Holds the flags of the verbs that read manifest files."""

import argparse

from pic.cli import common
from pic.snapshot.files import variable_files
from pic.snapshot.files.manifests import FileOptions
from pic.snapshot.files.rendering import Tool


def add_manifests(verb: argparse.ArgumentParser) -> None:
    """Add the flags that name manifest files, and the namespace of their objects."""
    verb.add_argument(
        "--manifests",
        nargs="+",
        default=[],
        metavar="PATH",
        help="plan as if these manifests were applied: files, folders, or - for standard input",
    )
    verb.add_argument(
        "--namespace",
        type=common.namespace,
        default="",
        metavar="NAME",
        help="the namespace of the objects in files that name none, as for kubectl",
    )
    verb.add_argument(
        "--exclude",
        nargs="+",
        action="extend",
        default=[],
        metavar="GLOB",
        help="leave out these files of a folder, relative to it; * spans subfolders; repeatable",
    )
    verb.add_argument(
        "--skip-broken",
        action="store_true",
        help="leave out files that cannot be read, and list them; not with --base or --removed",
    )
    verb.add_argument(
        "--render",
        type=Tool,
        choices=tuple(Tool),
        metavar="TOOL",
        help="render each folder with your own kustomize or helm",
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
        help="take such values from NAME=VALUE lines, a ConfigMap or a Secret; repeatable",
    )


def file_options(options: argparse.Namespace) -> FileOptions:
    """Return how to read manifest files, as the flags say."""
    return FileOptions(
        options.namespace,
        exclude=options.exclude,
        skip_broken=options.skip_broken,
        render=options.render,
        variables=variable_files.values(options.substitute, options.substitute_from),
    )
