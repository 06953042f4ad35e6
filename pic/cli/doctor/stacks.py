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
from pic.report.findings import Finding, passed, skipped, warned
from pic.report.layout import groups
from pic.run import stack_config
from pic.run.readers import Reading, assembled
from pic.run.run_context import gather
from pic.settings import stack_file
from pic.settings.kinds import register_namespace
from pic.settings.parse import Settings
from pic.targets.base.doctor_context import DoctorContext

NAME = "stacks"
COVER = "add each namespace to pic:namespaces of one stack"
SEPARATE = (
    "put each namespace into pic:namespaces of one stack, or give the stacks different classes"
)
SHARE = "give the stacks one pic:registerNamespace, so that none takes a host of another"
CANNOT_TELL = "pic cannot tell whether each namespace has a stack"

Stacks = Mapping[str, Settings]


def examine(
    context: DoctorContext, transport: Transport, stack: str, settings: Settings
) -> Iterator[Finding]:
    """Yield the findings; none for an only stack that reads all namespaces."""
    own = stack_file.short_name(stack)
    cluster_id = settings.cluster_id or listing.read_cluster_id(transport, settings)
    stacks = {own: settings}
    unreadable = []
    for name in sorted({*stack_file.stacks(context.root)} - {own}):
        try:
            other = stack_config.load(context.root, name, (), context.environment).settings
        except SettingsError:
            unreadable.append(name)
            continue
        if other.cluster_id == cluster_id and _do_the_same(settings, other):
            stacks[name] = other
    if len(stacks) == 1 and not settings.namespaces:
        return
    yield from _overlaps(stacks)
    yield from _registers(stacks)
    if unreadable:
        reason = f"the settings of {groups.listed(unreadable)} are invalid"
        yield skipped(
            NAME,
            f"{CANNOT_TELL}: {reason}; run {wording.command('doctor')} --stack {unreadable[0]}",
        )
        return
    try:
        yield from _gaps(transport, stacks)
    except ForbiddenError as error:
        # Its remedy is for a run, which needs no more than it has.
        yield skipped(NAME, f"{CANNOT_TELL}: {error.denied}")


def _do_the_same(first: Settings, second: Settings) -> bool:
    """Say whether two stacks compete. One for hosts and one for DNS records do not."""
    return (
        second.capabilities.hosts
        if first.capabilities.hosts
        else not {*first.targets}.isdisjoint(second.targets)
    )


def _overlaps(stacks: Stacks) -> Iterator[Finding]:
    for (one, first), (other, second) in combinations(sorted(stacks.items()), 2):
        listed = first.namespaces or second.namespaces
        common = [it for it in listed if _reads(first, it) and _reads(second, it)]
        if (common or not listed) and (shared := _shared(first, second)):
            where = groups.listed(common) if common else "all namespaces"
            yield warned(NAME, f"{one} and {other} both use {shared} in {where}", SEPARATE)


def _reads(settings: Settings, namespace: str) -> bool:
    return not settings.namespaces or namespace in settings.namespaces


def _shared(first: Settings, second: Settings) -> str:
    """Return a class or a Gateway that two stacks take, in words; empty if there is none."""
    classes = _common(first.ingress_classes, second.ingress_classes)
    if classes and first.reads(INGRESS) and second.reads(INGRESS):
        return f"class {classes[0]}" if classes[0] else "the default class"
    gateways = _common(*([it.gateway for it in each.gateways] for each in (first, second)))
    if gateways and first.reads(HTTP_ROUTE) and second.reads(HTTP_ROUTE):
        return f"Gateway {gateways[0]}"
    return ""


def _common(first: Sequence[str], second: Sequence[str]) -> list[str]:
    """Return the patterns of either list that one of the other list includes."""
    pairs = (*product(first, second), *product(second, first))
    return [it for it, wider in pairs if fnmatchcase(it, wider) and bool(it) == bool(wider)]


def _registers(stacks: Stacks) -> Iterator[Finding]:
    places: dict[str, list[str]] = {}
    for name, settings in sorted(stacks.items()):
        places.setdefault(register_namespace(settings), []).append(name)
    if len(stacks) > 1 and (len(places) > 1 or "" in places):
        each = (f"{place or 'none'} for {groups.listed(names)}" for place, names in places.items())
        yield warned(NAME, f"the stacks have different registers: {'; '.join(each)}", SHARE)


def _gaps(transport: Transport, stacks: Stacks) -> Iterator[Finding]:
    asking = set[Ref]()
    covered = set[Ref]()
    registers: dict[str, Register] = {}
    # Stacks by namespaces mostly select alike, and each reading is of the whole cluster.
    selected: dict[object, set[Ref]] = {}
    for name, it in stacks.items():
        key = it.ingress_classes, it.sources, it.gateways, it.targets, register_namespace(it)
        if key not in selected:
            selected[key], read = _everywhere(transport, name, it)
            registers.update(read)
        asking |= selected[key]
        covered |= {source for source in selected[key] if _reads(it, source.namespace)}
    left = {source.namespace for source in asking - covered}
    if not left:
        names = groups.listed(sorted(stacks))
        yield passed(NAME, f"each namespace that asks for hosts has a stack: {names}")
    here = set(map(stack_config.stack_label, stacks))
    for label in sorted(registers.keys() - here):
        entries = (it for it in registers[label].hosts.values() if not it.gone)
        if theirs := left & {place for it in entries for place in (it.namespace, *it.tenants)}:
            left -= theirs
            names = groups.listed(sorted(theirs))
            yield passed(NAME, f"another stack, {label}, owns the hosts of {names}")
    if left:
        names = ", ".join(sorted(left))
        yield warned(
            NAME, f"these namespaces ask for hosts, but no stack reads them: {names}", COVER
        )


def _everywhere(
    transport: Transport, name: str, settings: Settings
) -> tuple[set[Ref], Mapping[str, Register]]:
    """Return the sources that a stack would take if it read all namespaces, and the registers."""
    wide = replace(settings, namespaces=())
    snapshot = assembled(listing.read_snapshot(transport, wide))
    plan = gather(stack_config.of(name, wide), Reading(snapshot, transport), FullDecisionLog).plan
    sources = {it.about for it in plan.sources if it.ending is not Ending.IGNORED}
    return sources, snapshot.registers or {}
