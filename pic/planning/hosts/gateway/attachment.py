"""Decides at which listeners a route counts, and with which hosts.

The spec decides whether a route is attached. The status only says whether it has to wait: it lags
behind every edit, and a controller in trouble withdraws it from all routes at once.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cache
from typing import NamedTuple, assert_never

from pic.core import wording
from pic.model import names
from pic.model.files import FilesRead
from pic.model.ingress import (
    Allowed,
    From,
    Gateway,
    HttpRoute,
    Ingress,
    Listener,
    Namespace,
    ParentRef,
)
from pic.model.names import normalised
from pic.model.notices import Ref
from pic.planning.sources.look_alikes import is_one_edit
from pic.settings.fields import GatewayEntry, StatusCheck
from pic.settings.kinds import GATEWAY, LISTENER_SET

# An empty hostname stands for any. `*.example.com` is a suffix of any depth, and does not include
# `example.com`: see `Hostname` in the reference of the Gateway API.


def covers(pattern: str, hostname: str) -> bool:
    """Say whether a hostname includes every host that another one includes."""
    return pattern in ("", hostname) or (
        pattern.startswith("*.") and hostname.endswith(pattern[1:])
    )


def intersection(one: str, other: str) -> str | None:
    """Return the more specific of two hostnames; None if they have no host in common."""
    if covers(one, other):
        return other
    return one if covers(other, one) else None


def is_pattern(hostname: str) -> bool:
    """Say whether a hostname stands for many hosts."""
    return not hostname or hostname.startswith("*.")


# The API server gives each namespace this label, so pic knows it without reading it.
_NAME = "kubernetes.io/metadata.name"


class AttachedListener(NamedTuple):
    """A listener of one of our Gateways that admits a route.

    Attributes:
        hostname: That of the listener, normalised.
        checks_status: Whether the status counts.
        trouble: Why it does not work now; empty if it does.
        parent: What has the listener: the Gateway, or a ListenerSet.
    """

    gateway: Gateway
    entry: GatewayEntry
    spec: Listener
    hostname: str
    checks_status: bool
    trouble: str
    parent: Ingress


class Attachment(NamedTuple):
    """One host of a route at one listener; `waiting` says why it does not count yet."""

    host: str
    listener: AttachedListener
    waiting: str


class Exclusion(NamedTuple):
    """The rule that keeps a route from a parent.

    Attributes:
        gateway: The Gateway of the parent; None if it is unknown, and perhaps not ours.
        by_hostname: Whether listeners admit the route, so that only hostnames are excluded.
    """

    why: str
    gateway: ParentRef | None
    by_hostname: bool = False


class Parents:
    """Attaches routes to the Gateways that the settings list.

    Attributes:
        assumed: The Gateways that files lack, and that may exist all the same.
    """

    def __init__(
        self,
        gateways: Iterable[Gateway],
        namespaces: Iterable[Namespace],
        entries: Sequence[GatewayEntry],
        *,
        partial: bool = False,
        files: FilesRead | None = None,
    ) -> None:
        self._partial = partial
        self._absent = files.absent if files else frozenset()
        # Without its host, a comparison of two commits would miss that a route loses its login.
        self._assumes_labels = bool(files and files.compared and files.partial)
        self.assumed: set[Ref] = set()
        self._parents = {(it.head.kind, it.head.namespace, it.head.name): it for it in gateways}
        self._labels = {it.name: it.labels for it in namespaces}
        self._entries = entries
        # The routes of a namespace nearly all name the same parent.
        self._attached_listeners = cache(self._find_attached_listeners)

    def attach(
        self, route: HttpRoute, namespace: str, hostnames: Sequence[str]
    ) -> tuple[list[Attachment], list[Exclusion]]:
        """Return where a route is attached, and for each parent of ours what it excludes.

        Args:
            route: The route.
            namespace: Its namespace.
            hostnames: Its normalised hostnames; one empty hostname if it has none.
        """
        attached, excluded = list[Attachment](), list[Exclusion]()
        for parent in route.parents:
            listeners, refusals = self._attached_listeners(parent, namespace)
            excluded += refusals
            attached += (
                Attachment(host, listener, listener.trouble or _unaccepted(route, parent, listener))
                for listener in listeners
                for hostname in hostnames
                if (host := intersection(hostname, listener.hostname)) is not None
            )
        return attached, excluded

    def misspelt_parent(self, route: HttpRoute) -> str:
        """Say which parent is one letter away from an entry, unless both Gateways exist."""
        for ref in (it for it in route.parents if it.kind == GATEWAY):
            for entry in self._entries:
                namespace, _, name = entry.gateway.partition("/")
                both = ref.key in self._parents and (GATEWAY, namespace, name) in self._parents
                if not both and is_one_edit(f"{ref.namespace}/{ref.name}", entry.gateway):
                    return (
                        f"the route names {ref}, but {wording.setting('gateways')} lists"
                        f" {entry.gateway}. Check both for a typo"
                    )
        return ""

    def _find_attached_listeners(
        self, ref: ParentRef, namespace: str
    ) -> tuple[list[AttachedListener], list[Exclusion]]:
        parent = self._parents.get(ref.key)
        if parent is None and ref.kind == LISTENER_SET:
            return [], [Exclusion(f"{ref} does not exist", None)]
        top = (parent and parent.parent) or ref
        entry, gateway = entry_for(top, self._entries), self._parents.get(top.key)
        if entry is None:
            return [], []
        if gateway is None and self._partial and Ref(*top.key) not in self._absent:
            gateway = _assumed(top)
            parent = parent or gateway
            self.assumed.add(gateway.head.about)
        if parent is None or gateway is None:
            return [], [Exclusion(f"{top} does not exist", top)]
        if parent is not gateway and (
            why := self._refusal(gateway.allowed, top.namespace, ref.namespace)
        ):
            return [], [Exclusion(f"{ref} is not attached: allowedListeners of {top} {why}", top)]
        verdicts = dict(self._listeners(parent, ref, namespace))
        listeners = [
            _attached_listener(gateway, parent, entry, it)
            for it, why in verdicts.items()
            if not why
        ]
        return listeners, [_exclusion(ref, top, verdicts)]

    def _listeners(
        self, parent: Gateway, ref: ParentRef, namespace: str
    ) -> Iterator[tuple[Listener, str]]:
        """Yield the listeners that a reference names, each with why it refuses the route."""
        for listener in parent.listeners:
            if ref.section not in ("", listener.name) or ref.port not in (None, listener.port):
                continue
            if listener.protocol not in ("HTTP", "HTTPS"):
                yield listener, f"has protocol {listener.protocol}"
            elif not listener.takes_routes:
                yield listener, "admits no HTTPRoute"
            else:
                yield listener, self._refusal(listener.allowed, ref.namespace, namespace)

    def _refusal(self, allowed: Allowed, own: str, namespace: str) -> str:
        match allowed.origin:
            case From.ALL:
                return ""
            case From.NONE:
                return "admits no namespace"
            case From.SAME:
                return "" if namespace == own else "admits only its own namespace"
            case From.SELECTOR:
                labels = self._labels.get(namespace)
                if labels is None and self._assumes_labels:
                    by_name = tuple(it for it in allowed.selector if it.key == _NAME)
                    allowed = allowed._replace(selector=by_name)
                return _unselected(allowed, namespace, labels)
            case _:
                assert_never(allowed.origin)


def entry_for(gateway: ParentRef, entries: Iterable[GatewayEntry]) -> GatewayEntry | None:
    """Return the first entry of `pic:gateways` that names a Gateway; None for none."""
    name = f"{gateway.namespace}/{gateway.name}"
    matching = (entry for entry in entries if fnmatchcase(name, entry.gateway))
    return next(matching, None) if gateway.kind == GATEWAY else None


def _assumed(ref: ParentRef) -> Gateway:
    """Return a Gateway that admits whatever names it."""
    everyone = Allowed(From.ALL)
    listener = Listener(
        ref.section, ref.port or 80, "HTTP", "", everyone, takes_routes=True, trouble=""
    )
    head = Ingress(ref.namespace, ref.name, names.derived_uid(*ref.key), kind=GATEWAY)
    return Gateway(head, (listener,), None, everyone, has_status=False, trouble="", addresses=())


def _unselected(allowed: Allowed, namespace: str, labels: Mapping[str, str] | None) -> str:
    for term in allowed.selector:
        if labels is None and term.key != _NAME:
            return f"selects by label, and pic cannot read the labels of namespace {namespace}"
        if not term.holds({**(labels or {}), _NAME: namespace}):
            return f"does not select namespace {namespace}, by the label {term.key}"
    return ""


def _exclusion(ref: ParentRef, gateway: ParentRef, verdicts: Mapping[Listener, str]) -> Exclusion:
    """Return what to say about a hostname that none of these listeners takes."""
    if not verdicts:
        named = [ref.section, f"with port {ref.port}" if ref.port else ""]
        return Exclusion(" ".join(filter(None, [f"{ref} has no listener", *named])), gateway)
    rules = [
        f"listener {it.name} {why or f'takes only {it.hostname}'}" for it, why in verdicts.items()
    ]
    return Exclusion(f"{ref}: {'; '.join(rules)}", gateway, not all(verdicts.values()))


def _attached_listener(
    gateway: Gateway, parent: Gateway, entry: GatewayEntry, listener: Listener
) -> AttachedListener:
    checks_status = entry.status is StatusCheck.REQUIRE if entry.status else gateway.has_status
    parents = [(it.head.about.title, it) for it in (gateway, parent)]
    troubles = [f"Kubernetes is deleting {name}" for name, it in parents if it.head.going]
    if checks_status:
        troubles += [f"{name} has {it.trouble}" for name, it in parents if it.trouble]
    if checks_status and listener.trouble:
        troubles += [f"listener {listener.name} of {parents[1][0]} has {listener.trouble}"]
    hostname = normalised(listener.hostname)
    return AttachedListener(
        gateway, entry, listener, hostname, checks_status, next(iter(troubles), ""), parent.head
    )


def _unaccepted(route: HttpRoute, parent: ParentRef, listener: AttachedListener) -> str:
    """Return why the status does not say that a route is accepted; empty if it need not."""
    if not listener.checks_status or route.status is None:
        return ""
    entries = [entry for entry in route.status if entry.parent == parent]
    if not entries:
        return (
            f"the route's status has no entry for {parent}. Wait for the Gateway's controller, or"
            f" set status: ignore in {wording.setting('gateways')}"
        )
    # A controller that is gone leaves its entry behind.
    current = [entry.refusal for entry in entries if not entry.stale]
    if not current:
        return (
            f"the route's status for {parent} is from an earlier generation. Wait for the"
            " Gateway's controller"
        )
    refusal = max(current)
    return refusal and f"the route's status for {parent} has {refusal}"
