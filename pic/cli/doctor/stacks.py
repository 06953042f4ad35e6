"""Checks how the stacks of a project divide a cluster: gaps, overlaps and separate registers.

Each may be meant, as during a move or with another project, so it is a warning and fails nothing.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from itertools import combinations, product

from pic.cluster import listing
from pic.cluster.listing import ForbiddenError, Transport
from pic.core import wording
from pic.core.errors import SettingsError
from pic.model.names import HTTP_ROUTE, INGRESS
from pic.model.notices import Ending, Ref
from pic.model.register import Register
from pic.planning.decision_log import FullDecisionLog
from pic.report.findings import Finding, make_pass, make_skip, make_warning
from pic.report.layout import groups
from pic.run import stack_config
from pic.run.readers import Reading, assemble_snapshot
from pic.run.run_context import gather_context
from pic.settings import stack_file
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import Settings
from pic.targets.base.doctor_context import DoctorContext

NAME = "stacks"
COVER = "add each namespace to pic:namespaces of one stack"
SEPARATE = (
    "put each namespace into pic:namespaces of one stack, or give the stacks different classes"
)
SHARE = "give the stacks one pic:registerNamespace, so that none takes a host of another"
CANNOT_TELL = "pic cannot tell whether each namespace has a stack"

type Stacks = Mapping[str, Settings]


def examine(
    context: DoctorContext, transport: Transport, stack: str, settings: Settings
) -> Iterator[Finding]:
    """Yield the findings on the stacks; none for an only stack that reads all namespaces."""
    own = stack_file.shorten_stack_name(stack)
    cluster_id = settings.cluster_id or listing.read_cluster_id(transport, settings)
    stacks = {own: settings}
    unreadable = []
    for name in sorted({*stack_file.list_stacks(context.root)} - {own}):
        try:
            other = stack_config.load(context.root, name, (), context.environment).settings
        except SettingsError:
            unreadable.append(name)
            continue
        if other.cluster_id == cluster_id and _can_compete(settings, other):
            stacks[name] = other
    if len(stacks) == 1 and not settings.namespaces:
        return
    yield from _check_overlaps(stacks)
    yield from _check_registers(stacks)
    if unreadable:
        reason = f"the settings of {groups.format_first_names(unreadable)} are invalid"
        yield make_skip(
            NAME,
            f"{CANNOT_TELL}: {reason}; run {wording.format_command('doctor')}"
            f" --stack {unreadable[0]}",
        )
        return
    try:
        yield from _check_gaps(transport, stacks)
    except ForbiddenError as error:
        # Its remedy is for a run, which needs no more than it has.
        yield make_skip(NAME, f"{CANNOT_TELL}: {error.denied}")


def _can_compete(first: Settings, second: Settings) -> bool:
    """Say whether two stacks compete. One for hosts and one for DNS records do not."""
    return (
        second.capabilities.hosts
        if first.capabilities.hosts
        else not {*first.targets}.isdisjoint(second.targets)
    )


def _check_overlaps(stacks: Stacks) -> Iterator[Finding]:
    for (one, first), (other, second) in combinations(sorted(stacks.items()), 2):
        listed = first.namespaces or second.namespaces
        common = [
            namespace
            for namespace in listed
            if _covers_namespace(first, namespace) and _covers_namespace(second, namespace)
        ]
        if (common or not listed) and (shared := _describe_shared_selector(first, second)):
            where = groups.format_first_names(common) if common else "all namespaces"
            yield make_warning(NAME, f"{one} and {other} both use {shared} in {where}", SEPARATE)


def _covers_namespace(settings: Settings, namespace: str) -> bool:
    return not settings.namespaces or namespace in settings.namespaces


def _describe_shared_selector(first: Settings, second: Settings) -> str:
    """Describe a class or a Gateway that two stacks take; empty if there is none."""
    classes = _find_common_patterns(first.ingress_classes, second.ingress_classes)
    if classes and first.reads_kind(INGRESS) and second.reads_kind(INGRESS):
        return f"class {classes[0]}" if classes[0] else "the default class"
    gateways = _find_common_patterns(
        *([gateway.gateway for gateway in each.gateways] for each in (first, second))
    )
    if gateways and first.reads_kind(HTTP_ROUTE) and second.reads_kind(HTTP_ROUTE):
        return f"Gateway {gateways[0]}"
    return ""


def _find_common_patterns(first: Sequence[str], second: Sequence[str]) -> list[str]:
    """Return the patterns of either list that a pattern of the other list includes."""
    pairs = (*product(first, second), *product(second, first))
    return [
        pattern
        for pattern, wider in pairs
        if fnmatchcase(pattern, wider) and bool(pattern) == bool(wider)
    ]


def _check_registers(stacks: Stacks) -> Iterator[Finding]:
    places: dict[str, list[str]] = {}
    for name, settings in sorted(stacks.items()):
        places.setdefault(choose_register_namespace(settings), []).append(name)
    if len(stacks) > 1 and (len(places) > 1 or "" in places):
        each = (
            f"{place or 'none'} for {groups.format_first_names(names)}"
            for place, names in places.items()
        )
        yield make_warning(NAME, f"the stacks have different registers: {'; '.join(each)}", SHARE)


def _check_gaps(transport: Transport, stacks: Stacks) -> Iterator[Finding]:
    asking = set[Ref]()
    covered = set[Ref]()
    registers: dict[str, Register] = {}
    # Stacks by namespaces mostly select alike, and each reading is of the whole cluster.
    selected: dict[object, set[Ref]] = {}
    for name, settings in stacks.items():
        key = (
            settings.ingress_classes,
            settings.sources,
            settings.gateways,
            settings.targets,
            choose_register_namespace(settings),
        )
        if key not in selected:
            selected[key], read = _read_all_namespaces(transport, name, settings)
            registers.update(read)
        asking |= selected[key]
        covered |= {
            source for source in selected[key] if _covers_namespace(settings, source.namespace)
        }
    left = {source.namespace for source in asking - covered}
    if not left:
        names = groups.format_first_names(sorted(stacks))
        yield make_pass(NAME, f"each namespace that asks for hosts has a stack: {names}")
    here = set(map(stack_config.format_stack_label, stacks))
    for label in sorted(registers.keys() - here):
        entries = (entry for entry in registers[label].hosts.values() if not entry.gone)
        if theirs := left & {
            place for entry in entries for place in (entry.namespace, *entry.tenants)
        }:
            left -= theirs
            names = groups.format_first_names(sorted(theirs))
            yield make_pass(NAME, f"another stack, {label}, owns the hosts of {names}")
    if left:
        names = ", ".join(sorted(left))
        yield make_warning(
            NAME, f"these namespaces ask for hosts, but no stack reads them: {names}", COVER
        )


def _read_all_namespaces(
    transport: Transport, name: str, settings: Settings
) -> tuple[set[Ref], Mapping[str, Register]]:
    """Return the sources that a stack would take if it read all namespaces, and the registers."""
    wide = replace(settings, namespaces=())
    snapshot = assemble_snapshot(listing.read_snapshot(transport, wide))
    plan = gather_context(
        stack_config.build(name, wide), Reading(snapshot, transport), FullDecisionLog
    ).plan
    sources = {source.about for source in plan.sources if source.ending is not Ending.IGNORED}
    return sources, snapshot.registers or {}
