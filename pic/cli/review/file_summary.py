"""Summarises on standard error the manifest files that pic read, where that may surprise a user."""

import argparse
import json
import re
import shlex
from collections.abc import Iterator, Mapping

from pic.cli import common
from pic.core import wording
from pic.core.text import format_count, make_visible
from pic.model.files import FilesRead
from pic.model.names import HTTP_ROUTE
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.planning.sources import selection
from pic.settings.parse import Settings

MOST_CLASSES = 10
_ODD = re.compile(r"[^A-Za-z0-9._/-]")
_LONGEST = 253


def print_skipped_files(options: argparse.Namespace, files: FilesRead | None) -> None:
    """Say how many files were left out, if any were."""
    if files is None or not (files.skipped or files.excluded):
        return
    skipper = "pic" if files.compared else "--skip-broken"
    left_out = {skipper: len(files.skipped), "--exclude": files.excluded}
    parts = ", ".join(f"{flag} left out {count}" for flag, count in left_out.items() if count)
    common.print_message(options, f"read {format_count(files.files, 'file')}; {parts}")


def print_unselected_sources(
    options: argparse.Namespace, snapshot: Snapshot, plan: Plan, settings: Settings
) -> None:
    """Say that none of the Ingresses in the files counts, and how to try them."""
    files = snapshot.files
    if files and files.routes and not settings.gateways and not (plan.resources or plan.records):
        flags = "--config sources=ingress,httproute --config gateways=NAMESPACE/NAME"
        common.print_message(
            options,
            f"the files have {format_count(files.routes, HTTP_ROUTE)}."
            f" To include those of a Gateway that is meant for the internet, add {flags}",
        )
    if (
        files is None
        or not files.ingresses
        or _may_count_without_class(snapshot, files, plan, settings)
    ):
        return
    read = (
        f"read {format_count(files.files, 'file')}, {format_count(files.objects, 'object')},"
        f" {format_count(files.ingresses, 'Ingress')}"
    )
    if settings.namespaces and not snapshot.ingresses and not snapshot.unreadable:
        common.print_message(
            options, f"{read}; none is in a namespace of {wording.name_setting('namespaces')}"
        )
    elif not _has_own_class(snapshot, files, settings):
        tally = make_visible(", ".join(_format_class_counts(files.classes)))
        common.print_message(
            options,
            f"{read}; none has a class in {wording.name_setting('ingressClasses')} ({tally})",
        )
        if "" in files.classes:
            ours = next(filter(None, settings.ingress_classes), selection.OWN_CLASS)
            step = f"set its spec.ingressClassName to {ours}"
            common.print_message(options, f"to expose an Ingress that has no class, {step}")
        if listed := ", ".join(repr(entry.class_name) for entry in settings.controllers):
            common.print_message(
                options,
                f"none has a class in {wording.name_setting('controllers')}, which has {listed}",
            )
        common.print_message(
            options,
            "to expose those that opt in, add their controller to"
            f" {wording.name_setting('controllers')} ({wording.format_command('help')}"
            " keep-your-ingress-controller)",
        )
        # Whoever has opted some Ingresses in, or has a stack, does not mean all of a class.
        if not snapshot.cluster_id and not any(map(selection.opts_in, snapshot.ingresses)):
            trial = "only to see a plan in which all of them bypass their controller"
            common.print_message(options, f"{trial}, add {_format_classes_flag(files.classes)}")


def _may_count_without_class(
    snapshot: Snapshot, files: FilesRead, plan: Plan, settings: Settings
) -> bool:
    """Say whether an Ingress of the files may count, whatever its class is."""
    if not settings.capabilities.hosts:
        return True
    # In a cluster, the plan has the hosts of other Ingresses as well.
    if snapshot.cluster_id:
        unknown = "" in files.classes and "" in settings.ingress_classes
        return unknown or settings.capabilities.records
    return bool(plan.resources or plan.records)


def _has_own_class(snapshot: Snapshot, files: FilesRead, settings: Settings) -> bool:
    # An Ingress that cannot be read counts as well: its notice says what is wrong.
    classes = {
        *files.classes,
        *(ingress.class_name for ingress in snapshot.ingresses if ingress.origin),
    }
    named = any(selection.may_be_ours(name, settings) for name in classes if name)
    if named or snapshot.cluster_id:
        return named
    return selection.has_source_for_pic(snapshot.ingresses, snapshot.classes, settings)


def _format_class_counts(classes: Mapping[str, int]) -> Iterator[str]:
    ordered = sorted(classes.items(), key=lambda item: (not item[0], -item[1], item[0]))
    for name, count in ordered[:MOST_CLASSES]:
        yield f"{name or 'without a class'} {count}"
    if len(ordered) > MOST_CLASSES:
        yield f"{len(ordered) - MOST_CLASSES} more classes"


def _format_classes_flag(classes: Mapping[str, int]) -> str:
    """Return the flag that selects some classes, as a shell reads it."""
    # The setting takes only the characters of class names. In its patterns, ? matches any other.
    patterns = sorted({_ODD.sub("?", name[:_LONGEST]) for name in classes})
    return f"--config ingressClasses={shlex.quote(json.dumps(patterns))}"
