"""Reports unreadable objects and kinds, and sets apart the routes that are no sources."""

from collections.abc import Iterator
from dataclasses import replace

from pic.core import wording
from pic.model.gateways import Gateway
from pic.model.ingress import UNLISTED
from pic.model.names import DNS_PREFIX
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot, Unreadable
from pic.planning.sources.annotations import PREFIX
from pic.settings.kinds import (
    BY_NAME,
    GATEWAY,
    GATEWAY_CLASS,
    HTTP_ROUTE,
    INGRESS,
    LISTENER_SET,
    MIDDLEWARE,
    POLICY,
    select_optional_kinds,
)
from pic.settings.parse import ForeignProtection, Settings

# A source that names a Middleware gets a warning of its own if that is unread.
_KINDS_WITHOUT_POLICIES = frozenset({GATEWAY, GATEWAY_CLASS, LISTENER_SET, MIDDLEWARE})


def with_sources_only(snapshot: Snapshot, settings: Settings) -> Snapshot:
    """Return a snapshot whose sources are only of the kinds that `pic:sources` lists.

    pic also reads other Ingresses, routes and Gateways, just to check what a proxy serves. Such
    Ingresses and routes move to `unchosen`, or to `unchosen_unreadable` if they are broken. Such
    Gateways lose pic's annotations. All of them leave `unused`, so that they get no notice.
    """

    def is_only_for_proxy(kind: str, namespace: str) -> bool:
        """Say whether objects of this kind and namespace were read only to check a proxy."""
        if kind in (INGRESS, HTTP_ROUTE):
            return not settings.reads_kind(kind)
        if kind in (GATEWAY, LISTENER_SET) and BY_NAME[kind].wanted(settings):
            # Among the needed namespaces, "" stands for all of them.
            return {"", namespace}.isdisjoint(BY_NAME[kind].list_needed_namespaces(settings))
        return False

    unchosen = (source for source in snapshot.ingresses if not settings.reads_kind(source.kind))
    broken = (
        unreadable
        for unreadable in snapshot.unreadable
        if is_only_for_proxy(unreadable.kind, unreadable.namespace)
    )
    return replace(
        snapshot,
        ingresses=tuple(
            source for source in snapshot.ingresses if settings.reads_kind(source.kind)
        ),
        unchosen=(*snapshot.unchosen, *unchosen),
        unreadable=tuple(
            unreadable
            for unreadable in snapshot.unreadable
            if not is_only_for_proxy(unreadable.kind, unreadable.namespace)
        ),
        unchosen_unreadable=(*snapshot.unchosen_unreadable, *broken),
        gateways=tuple(
            _without_our_keys(gateway)
            if is_only_for_proxy(gateway.source.kind, gateway.source.namespace)
            else gateway
            for gateway in snapshot.gateways
        ),
        unused=tuple(
            unused
            for unused in snapshot.unused
            if not is_only_for_proxy(unused.about.kind, unused.about.namespace)
        ),
    )


def _without_our_keys(gateway: Gateway) -> Gateway:
    """Return a Gateway without the annotations for pic and for Pi-hole."""
    written = gateway.source.annotations
    others = {
        key: value for key, value in written.items() if not key.startswith((PREFIX, DNS_PREFIX))
    }
    return gateway._replace(source=replace(gateway.source, annotations=others))


def make_notices(snapshot: Snapshot, settings: Settings, plan: Plan) -> Iterator[Notice]:
    """Yield a notice for each object that pic cannot parse, and for the kinds that it cannot list.

    An item named `UNLISTED` stands for a whole kind. Some kinds are optional: pic reads them only
    if it has the permission. They share one notice, which is given only if they may hide a
    protection.
    """
    optional = {kind.name for kind in select_optional_kinds(settings)}
    for unreadable in snapshot.unreadable:
        if unreadable.name != UNLISTED or (unreadable.problem and unreadable.kind not in optional):
            yield Notice(
                Reason.INVALID_OBJECT,
                Ref(unreadable.kind, unreadable.namespace, unreadable.name),
                unreadable.problem,
            )
    unlisted_optional = [
        unreadable
        for unreadable in snapshot.all_unreadable
        if unreadable.name == UNLISTED and unreadable.kind in optional
    ]
    kinds = {unreadable.kind for unreadable in unlisted_optional}
    if kinds and _may_hide_protection(kinds, settings, plan):
        about = Ref(POLICY if POLICY in kinds else min(kinds), "", UNLISTED)
        yield Notice(Reason.POLICIES_UNREAD, about, _describe_unlisted_kinds(unlisted_optional))


def _may_hide_protection(kinds: set[str], settings: Settings, plan: Plan) -> bool:
    """Say whether the kinds that pic could not list may protect a host of this stack.

    They always may if hosts lead through a proxy. Otherwise only policies matter, and
    `pic:foreignProtection` decides: never with ignore, always with hold, and with warn if a host
    comes from an HTTPRoute.
    """
    if settings.has_proxies and settings.capabilities.hosts:
        return True
    if settings.foreign_protection is ForeignProtection.IGNORE or kinds <= _KINDS_WITHOUT_POLICIES:
        return False
    if settings.foreign_protection is ForeignProtection.HOLD:
        return True
    return any(owner.kind == HTTP_ROUTE for resource in plan.resources for owner in resource.owners)


def _describe_unlisted_kinds(unread: list[Unreadable]) -> str:
    """Return the message that names the unlisted kinds, and how to let pic read them."""
    sentences = ["pic cannot see everything that may protect a host in the cluster"]
    # A kind has a `problem` if a snapshot file lacks it, and none if listing was forbidden.
    forbidden = [BY_NAME[unreadable.kind] for unreadable in unread if not unreadable.problem]
    if resources := sorted(f"{kind.plural}.{group}" for kind in forbidden for group in kind.groups):
        sentences.append(
            f"Grant list on {', '.join(resources)} ({wording.format_command('help')} permissions)"
        )
    if lacking := sorted(
        BY_NAME[unreadable.kind].plural for unreadable in unread if unreadable.problem
    ):
        sentences.append(
            f"The snapshot file lacks {', '.join(lacking)}."
            f" Run {wording.format_command('snapshot')} again"
        )
    return ". ".join(sentences)
