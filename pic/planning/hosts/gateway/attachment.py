"""Decides to which listeners an HTTPRoute is attached, and with which hostnames.

The spec decides whether a route is attached. The status only says whether it has to wait: it lags
behind every edit, and a controller in trouble withdraws it from all routes at once.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cache
from typing import NamedTuple, assert_never

from pic.core import wording
from pic.model import names
from pic.model.files import FilesRead
from pic.model.gateways import Allowed, From, Gateway, Listener
from pic.model.ingress import HttpRoute, Ingress, Namespace, ParentRef
from pic.model.notices import Ref
from pic.planning.sources.look_alikes import is_one_edit
from pic.settings.kinds import GATEWAY, LISTENER_SET
from pic.settings.proxy_entries import GatewayEntry, StatusCheck

# An empty hostname stands for any. `*.example.com` is a suffix of any depth, and does not include
# `example.com`: see `Hostname` in the reference of the Gateway API.


def covers(pattern: str, hostname: str) -> bool:
    """Say whether every host that `hostname` stands for also matches `pattern`.

    The empty pattern matches everything. `*.example.com` matches at any depth, but does not match
    `example.com`.
    """
    return pattern in ("", hostname) or (
        pattern.startswith("*.") and hostname.endswith(pattern[1:])
    )


def intersect_hostnames(one: str, other: str) -> str | None:
    """Return the more specific of two hostnames; None if they have no host in common."""
    if covers(one, other):
        return other
    return one if covers(other, one) else None


def is_pattern(hostname: str) -> bool:
    """Say whether a hostname is a wildcard or empty, and so stands for many hosts."""
    return not hostname or hostname.startswith("*.")


# The API server gives each namespace this label, so pic knows it without reading it.
_NAMESPACE_NAME_LABEL = "kubernetes.io/metadata.name"
_UNREAD_LABELS = "selects by label, and pic cannot read the labels of namespace"


@dataclass(frozen=True, slots=True, kw_only=True)
class AttachedListener:
    """A listener that admits a route, on a Gateway that `pic:gateways` lists.

    Attributes:
        entry: The entry of `pic:gateways` for the Gateway.
        spec: The listener as its parent declares it.
        hostname: The listener's hostname, normalised.
        checks_status: Whether a route must wait until its status says that it is accepted.
        trouble: Why the listener does not work now; empty if it works.
        parent: The Gateway or the ListenerSet that declares the listener.
    """

    gateway: Gateway
    entry: GatewayEntry
    spec: Listener
    hostname: str
    checks_status: bool
    trouble: str
    parent: Ingress


class Attachment(NamedTuple):
    """One host of a route at one listener. `waiting` says why it is not served yet, or is empty."""

    host: str
    listener: AttachedListener
    waiting: str


class Exclusion(NamedTuple):
    """Why a parent does not take a route, or would not take some of its hostnames.

    Attributes:
        gateway: The Gateway of the parent; None if it is unknown, and perhaps not ours.
        by_hostname: Whether listeners admit the route, so that only hostnames are excluded.
        is_by_spec: Whether the Gateway's spec is known to refuse the route. A missing Gateway or
            listener is no such refusal, because an upgrade can cause that for a while.
    """

    why: str
    gateway: ParentRef | None
    by_hostname: bool = False
    is_by_spec: bool = False


class Parents:
    """Attaches routes to the Gateways that the settings list.

    Attributes:
        assumed: The Gateways that files lack, and that may exist all the same.
        assumes_labels: Whether the unknown labels of a namespace count as matching any selector.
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
        files = files or FilesRead()
        # `partial` gives another reason than incomplete files why a Gateway may be unread.
        self._may_lack_gateways = partial or files.partial
        # When a review compares two commits, these objects are only in the other commit. So they
        # are known not to exist.
        self._absent = files.absent
        # The files may lack a route's Namespace. Its labels are then assumed to match, or else the
        # review would drop the host and miss that it loses its login.
        self.assumes_labels = files.compared and files.partial
        self.assumed: set[Ref] = set()
        self._parents = {
            (gateway.source.kind, gateway.source.namespace, gateway.source.name): gateway
            for gateway in gateways
        }
        self._labels = {namespace.name: namespace.labels for namespace in namespaces}
        self._listed_gateways = entries
        # The routes of a namespace nearly all name the same parent.
        self._attached_listeners = cache(self._find_attached_listeners)

    def find_attachments(
        self, route: HttpRoute, namespace: str, hostnames: Sequence[str]
    ) -> tuple[list[Attachment], list[Exclusion]]:
        """Return where a route is attached, and why its other hostnames would not be.

        An `Attachment` is one host at one listener. An `Exclusion` is a parent's reason to refuse.
        Each parent in `pic:gateways` gives one, even if it admits the route, because some hostnames
        may match none of its listeners.

        Args:
            route: The route.
            namespace: Its namespace.
            hostnames: Its normalised hostnames; one empty hostname if it has none.
        """
        attached = list[Attachment]()
        excluded = list[Exclusion]()
        for parent in route.parents:
            listeners, refusals = self._attached_listeners(parent, namespace)
            excluded += refusals
            attached += (
                Attachment(
                    host,
                    listener,
                    listener.trouble or _describe_why_unaccepted(route, parent, listener),
                )
                for listener in listeners
                for hostname in hostnames
                if (host := intersect_hostnames(hostname, listener.hostname)) is not None
            )
        return attached, excluded

    def describe_misspelt_parent(self, route: HttpRoute) -> str:
        """Return a warning if a route's parent is nearly a Gateway in the settings; else "".

        That is one letter away from it, or its name in another namespace. If both Gateways exist,
        neither is a typo.
        """
        for ref in (parent for parent in route.parents if parent.kind == GATEWAY):
            for listed in self._listed_gateways:
                namespace, _, name = listed.gateway.partition("/")
                both_exist = (
                    ref.key in self._parents and (GATEWAY, namespace, name) in self._parents
                )
                lacks_namespace = ref.name == name and ref.key not in self._parents
                is_typo = is_one_edit(f"{ref.namespace}/{ref.name}", listed.gateway)
                if lacks_namespace or (is_typo and not both_exist):
                    return (
                        f"the route names {ref}, but {wording.name_setting('gateways')} lists"
                        f" {listed.gateway}. Check both for a typo"
                    )
        return ""

    def _find_attached_listeners(
        self, ref: ParentRef, namespace: str
    ) -> tuple[list[AttachedListener], list[Exclusion]]:
        """Return the listeners of a parentRef that admit a namespace, and why others do not.

        `ref` names a Gateway, or a ListenerSet, which adds listeners to a Gateway. Both lists are
        empty if `pic:gateways` does not list that Gateway.
        """
        parent = self._parents.get(ref.key)
        if parent is None and ref.kind == LISTENER_SET:
            return [], [Exclusion(f"{ref} does not exist", None)]
        # Only a ListenerSet has a parent of its own, which is its Gateway.
        gateway_ref = (parent and parent.parent) or ref
        gateway_settings = find_gateway_entry(gateway_ref, self._listed_gateways)
        gateway = self._parents.get(gateway_ref.key)
        if gateway_settings is None:
            return [], []
        # pic has not read the Gateway, but it may exist, so assume one that admits every route.
        if (
            gateway is None
            and self._may_lack_gateways
            and Ref(*gateway_ref.key) not in self._absent
        ):
            gateway = _make_assumed_gateway(gateway_ref)
            parent = parent or gateway
            self.assumed.add(gateway.source.about)
        if parent is None or gateway is None:
            return [], [Exclusion(f"{gateway_ref} does not exist", gateway_ref)]
        # The Gateway must admit the namespace of a ListenerSet.
        if parent is not gateway and (
            why := self._describe_namespace_refusal(
                gateway.allowed, gateway_ref.namespace, ref.namespace
            )
        ):
            message = f"{ref} is not attached: allowedListeners of {gateway_ref} {why}"
            return [], [Exclusion(message, gateway_ref, is_by_spec=_is_certain(why))]
        refusals = dict(self._check_listeners(parent, ref, namespace))
        listeners = [
            _make_attached_listener(gateway, parent, gateway_settings, listener)
            for listener, why in refusals.items()
            if not why
        ]
        return listeners, [_make_exclusion(ref, gateway_ref, refusals)]

    def _check_listeners(
        self, parent: Gateway, ref: ParentRef, namespace: str
    ) -> Iterator[tuple[Listener, str]]:
        """Yield each listener that a parentRef selects, with why it refuses the route, or ""."""
        for listener in parent.listeners:
            if ref.section not in ("", listener.name) or ref.port not in (None, listener.port):
                continue
            if listener.protocol not in ("HTTP", "HTTPS"):
                yield listener, f"has protocol {listener.protocol}"
            elif not listener.takes_routes:
                yield listener, "admits no HTTPRoute"
            else:
                yield (
                    listener,
                    self._describe_namespace_refusal(listener.allowed, ref.namespace, namespace),
                )

    def _describe_namespace_refusal(
        self, allowed: Allowed, parent_namespace: str, namespace: str
    ) -> str:
        """Return why `allowedRoutes` or `allowedListeners` refuses a namespace; empty if admitted.

        `parent_namespace` is that of the Gateway or ListenerSet that has this field.
        """
        match allowed.origin:
            case From.ALL:
                return ""
            case From.NONE:
                return "admits no namespace"
            case From.SAME:
                return "" if namespace == parent_namespace else "admits only its own namespace"
            case From.SELECTOR:
                return self._describe_selector_mismatch(allowed, namespace)
            case _:
                assert_never(allowed.origin)

    def _describe_selector_mismatch(self, allowed: Allowed, namespace: str) -> str:
        """Return why a namespace fails the label selector of a listener; empty if it matches."""
        labels = self._labels.get(namespace)
        for term in allowed.selector:
            # Of a namespace that pic has not read, only the name is known.
            if labels is None and term.key != _NAMESPACE_NAME_LABEL:
                if self.assumes_labels:
                    continue
                return f"{_UNREAD_LABELS} {namespace}"
            if not term.is_met_by({**(labels or {}), _NAMESPACE_NAME_LABEL: namespace}):
                return f"does not select namespace {namespace}, by the label {term.key}"
        return ""


def find_gateway_entry(gateway: ParentRef, entries: Iterable[GatewayEntry]) -> GatewayEntry | None:
    """Return a Gateway's settings: the first item of `pic:gateways` that matches it, or None."""
    name = f"{gateway.namespace}/{gateway.name}"
    matching = (listed for listed in entries if fnmatchcase(name, listed.gateway))
    return next(matching, None) if gateway.kind == GATEWAY else None


def _make_assumed_gateway(ref: ParentRef) -> Gateway:
    """Return a stand-in for a Gateway that the files lack. It admits every route."""
    everyone = Allowed(From.ALL)
    listener = Listener(
        ref.section, ref.port or 80, "HTTP", "", everyone, takes_routes=True, trouble=""
    )
    source = Ingress(ref.namespace, ref.name, names.derive_uid(*ref.key), kind=GATEWAY)
    return Gateway(source, (listener,), None, everyone, has_status=False, trouble="", addresses=())


def _make_exclusion(
    ref: ParentRef, gateway: ParentRef, refusals: Mapping[Listener, str]
) -> Exclusion:
    """Return why a parent refuses a route, or else which hostnames its listeners take.

    `refusals` maps each listener that `ref` selects to why it refuses the route, or to "" if it
    admits the route.
    """
    if not refusals:
        named = [ref.section, f"with port {ref.port}" if ref.port else ""]
        return Exclusion(" ".join(filter(None, [f"{ref} has no listener", *named])), gateway)
    reasons = [
        f"listener {listener.name} {why or f'takes only {listener.hostname}'}"
        for listener, why in refusals.items()
    ]
    return Exclusion(
        f"{ref}: {'; '.join(reasons)}",
        gateway,
        by_hostname="" in refusals.values(),
        is_by_spec=all(map(_is_certain, refusals.values())),
    )


def _is_certain(refusal: str) -> bool:
    return bool(refusal) and not refusal.startswith(_UNREAD_LABELS)


def _make_attached_listener(
    gateway: Gateway, parent: Gateway, settings: GatewayEntry, listener: Listener
) -> AttachedListener:
    """Return a listener that admits a route, with the first reason why it does not work now.

    `parent` is the Gateway or ListenerSet that declares the listener. The reason is that `gateway`
    or `parent` is being deleted, or has a failing status condition (`trouble`), or that the
    listener has one. It is empty if the listener works.
    """
    # The settings say whether conditions count. By default they do if the Gateway has a status.
    checks_status = (
        settings.status is StatusCheck.REQUIRE if settings.status else gateway.has_status
    )
    parents = gateway, parent
    reasons = [
        f"Kubernetes is deleting {owner.source.about.title}"
        for owner in parents
        if owner.source.going
    ]
    if checks_status:
        reasons += [
            f"{owner.source.about.title} has {owner.trouble}" for owner in parents if owner.trouble
        ]
        if listener.trouble:
            title = parent.source.about.title
            reasons.append(f"listener {listener.name} of {title} has {listener.trouble}")
    hostname = names.normalise_or_keep(listener.hostname)
    trouble = next(iter(reasons), "")
    return AttachedListener(
        gateway=gateway,
        entry=settings,
        spec=listener,
        hostname=hostname,
        checks_status=checks_status,
        trouble=trouble,
        parent=parent.source,
    )


def _describe_why_unaccepted(
    route: HttpRoute, parent: ParentRef, listener: AttachedListener
) -> str:
    """Return why a route must wait for a parent to accept it in its status; else empty."""
    if not listener.checks_status or route.status is None:
        return ""
    statuses = [status for status in route.status if status.parent == parent]
    if not statuses:
        return (
            f"the route's status has no entry for {parent}. Wait for the Gateway's controller, or"
            f" set status: ignore in {wording.name_setting('gateways')}"
        )
    # A controller that is gone leaves a stale status behind.
    current_refusals = [status.refusal for status in statuses if not status.stale]
    if not current_refusals:
        return (
            f"the route's status for {parent} is from an earlier generation. Wait for the"
            " Gateway's controller"
        )
    # `refusal` is empty for an acceptance, so any refusal wins.
    refusal = max(current_refusals)
    return refusal and f"the route's status for {parent} has {refusal}"
