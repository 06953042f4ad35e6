"""Reads the access that the sources of a host ask for, one annotation at a time. No I/O.

A plan needs all annotations of a host to be valid. `narrowing` does not, so here an annotation that
is invalid or misspelt, or whose Secret is unusable, only counts as unclear.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from typing import Any

from pic.model import names
from pic.model.access_control.access import Access
from pic.model.access_control.policy import SECRETS, Part
from pic.model.formats import SWITCH_OFF
from pic.model.ingress import Ingress
from pic.model.notices import Ref
from pic.model.register import HostEntry, hash_source
from pic.model.snapshot import Snapshot
from pic.planning.hosts.claims import Claim
from pic.planning.sources import credentials, selection
from pic.planning.sources.annotations import NO_OPTIONS, IngressOptions
from pic.planning.sources.keys import IMPLY_SSO, PASSING
from pic.settings.parse import Settings
lazy from pic.planning.hosts.gateway import route_options
lazy from pic.planning.sources import access_annotations

_RULES = PASSING[Part.RULES]


@dataclass(frozen=True, slots=True)
class WrittenAccess:
    """The annotations of some sources and their Gateways.

    Attributes:
        separate: A claim for each source and for each Gateway, so that a mistake in one of them
            does not hide the others. Each credential is stamped with the version of its Secret.
        combined: A claim for each source together with its Gateway. Their rules are one list.
    """

    separate: Sequence[Claim]
    combined: Sequence[Claim]


def read_sources(
    sources: Sequence[Ingress], entry: HostEntry, snapshot: Snapshot, settings: Settings
) -> WrittenAccess:
    """Return what some Ingresses, routes and Gateways write about the host of `entry`."""
    separate = []
    combined = []
    for source, gateway in _pair_with_gateways(sources):
        inherited = selection.parse_options(gateway, settings) if gateway else NO_OPTIONS
        if gateway is None or inherited is NO_OPTIONS:
            together = selection.parse_options(source, settings)
            sides = [together]
        else:
            defaults = route_options.select_gateway_defaults(gateway)
            route = route_options.with_defaults(source, defaults)
            together = route_options.merge_route_options(
                source, defaults, without_accidental_sso(inherited), settings
            )
            sides = [selection.parse_options(route, settings, inherited.access), inherited]
        combined.append(Claim(entry.host, source, options=without_accidental_sso(together)))
        for options in sides:
            stamped = _stamp_credentials(options, entry.access, snapshot, settings)
            separate.append(Claim(entry.host, source, options=stamped))
    return WrittenAccess(separate, combined)


def without_accidental_sso(options: IngressOptions) -> IngressOptions:
    """Return options without the SSO that only an unclear annotation implies."""
    return replace(options, sso=False) if options.sso_by_mistake else options


def _pair_with_gateways(sources: Sequence[Ingress]) -> Iterator[tuple[Ingress, Ingress | None]]:
    """Yield each route with each Gateway. An Ingress, or a Gateway without routes, stands alone."""
    gateways = [source for source in sources if source.kind == names.GATEWAY]
    has_routes = any(source.route for source in sources)
    for source in sources:
        if source.route and gateways:
            yield from ((source, gateway) for gateway in gateways)
        elif not (source.kind == names.GATEWAY and has_routes):
            yield source, None


def _stamp_credentials(
    options: IngressOptions, deployed: Access, snapshot: Snapshot, settings: Settings
) -> IngressOptions:
    """Return options with a stamp for each credential. An unusable one is empty and unclear."""
    stamps: dict[str, Any] = {}
    unclear = set(options.unclear)
    for credential, name in options.access.credentials.items():
        if credentials.check_secret(credential, name, snapshot.secrets, settings):
            stamps[credential] = ""
            unclear.add(PASSING[credential])
        else:
            stamps[credential] = credentials.make_stamp(
                credential, name, snapshot.secrets, deployed
            )
    if not stamps:
        return options
    return replace(options, access=replace(options.access, **stamps), unclear=frozenset(unclear))


def list_named_methods(options: IngressOptions) -> set[Part]:
    """Return the login methods that a source names, even in an unclear annotation."""
    methods = {
        part
        for part in (Part.EMAILS, *SECRETS)
        if getattr(options.access, part) is not None or PASSING[part] in options.unclear
    }
    if options.sso or not options.unclear.isdisjoint((Part.SSO, *IMPLY_SSO)):
        methods.add(Part.SSO)
    return methods


def has_valid_login(options: IngressOptions) -> bool:
    """Say whether a source names a login method in an annotation that is not unclear."""
    access = options.access
    return without_accidental_sso(options).sso or bool(access.emails or access.credentials)


def list_parent_gateways(sources: Iterable[Ingress], settings: Settings) -> set[str]:
    """Return the Gateways in `pic:gateways` that some routes name, as `namespace/name`."""
    parents = (parent for source in sources if source.route for parent in source.route.parents)
    named = (
        f"{parent.namespace}/{parent.name}" for parent in parents if parent.kind == names.GATEWAY
    )
    return {
        name
        for name in named
        if any(fnmatchcase(name, listed.gateway) for listed in settings.gateways)
    }


def find_unseen_annotations(entry: HostEntry, sources: Iterable[Ingress]) -> frozenset[str]:
    """Return the annotations that a host has only from sources which are deleted or unread.

    `sources` are the Ingresses, routes and Gateways that pic has read.
    """
    read = {hash_source(source.about): source for source in sources}
    claimants = {key for key, source in read.items() if source.kind != names.GATEWAY}
    gateways = set(map(_hash_gateway, entry.gateways))
    recorded = entry.recorded_sources
    if not recorded:
        # Without a record, anything may have come from a missing Gateway or route.
        is_complete = claimants and gateways.issubset(read)
        return frozenset() if is_complete else frozenset((Part.SSO, *PASSING.values()))
    missing = recorded.keys() - read
    if claimants and claimants.isdisjoint(recorded):
        missing &= gateways  # New sources have replaced all the old ones, as after a rename.
    seen = {pair for key in recorded.keys() & read for pair in recorded[key].items()}
    unseen = {pair for key in missing for pair in recorded[key].items()}
    found = frozenset(name for name, value in unseen - seen if value != SWITCH_OFF)
    # pic cannot tell which `allow` the missing source had, so a revocation by another one decides.
    if _RULES in found and any(
        _has_edited_rules(read[key], recorded[key]) for key in recorded.keys() & read
    ):
        return found - {_RULES}
    return found


def _has_edited_rules(source: Ingress, recorded: Mapping[str, str]) -> bool:
    """Say whether a source has changed or deleted the rules that the register has of it."""
    (present,) = access_annotations.summarise([source]).values()
    return _RULES in recorded and present.get(_RULES) != recorded[_RULES]


def _hash_gateway(name: str) -> str:
    namespace, _, own_name = name.partition("/")
    return hash_source(Ref(names.GATEWAY, namespace, own_name))
