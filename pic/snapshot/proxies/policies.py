"""Finds the routes, Gateways and listeners that each policy is attached to. No I/O."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from pic.core.json_values import MalformedError, Raw, as_str
from pic.model.gateways import Gateway, Requirement
from pic.model.ingress import Ingress
from pic.model.proxies import CERTIFICATE, Filter, FilterKind
from pic.settings import kinds
from pic.snapshot import parse
from pic.snapshot.gateways.gateway import parse_selector
from pic.snapshot.loose import get_map, get_maps, get_name, get_str
from pic.snapshot.object_reader import ObjectReader
from pic.snapshot.projection import hash_value, project_object
from pic.snapshot.proxies import envoy, istio
from pic.snapshot.strict import parse_map, parse_maps

_READERS: Mapping[str, Callable[[Raw, str], Iterable[Filter]]] = {
    kinds.POLICY: envoy.parse_security_policy,
    kinds.CLIENT_POLICY: envoy.parse_client_traffic_policy,
    kinds.EXTENSION_POLICY: envoy.parse_unknown_fields,
    kinds.PATCH_POLICY: envoy.parse_unknown_fields,
    kinds.ISTIO_POLICY: istio.parse_authorization_policy,
}
# A policy of Istio may select the pods of a Gateway, and one in this namespace those of all.
_POD = "Pod"
_ISTIO_ROOT = "istio-system"
_POD_LABELS = (parse.GATEWAY_LABEL, "istio.io/gateway-name")


@dataclass(frozen=True, slots=True)
class PolicyReferent:
    """The objects that a policy applies to: one by its name, or all with some labels.

    Attributes:
        namespace: Empty for all namespaces, and for a GatewayClass.
        name: None if the selector decides.
        section: A listener, a rule or a port; empty for the whole object.
    """

    kind: str
    namespace: str
    name: str | None = None
    section: str = ""
    selector: tuple[Requirement, ...] = ()


def parse_referents(kind: str, body: Raw, grants: Sequence[Raw] = ()) -> list[PolicyReferent]:
    """Return the objects that a policy names or selects.

    Raises:
        MalformedError: A field has the wrong type, or a referent lacks its kind or its name.
    """
    namespace = get_namespace(body)
    spec = parse_map(body, "spec")
    one = parse_map(spec, "spec.targetRef")
    references = [
        reference for reference in (one, *parse_maps(spec, "spec.targetRefs")) if reference
    ]
    found = [_parse_named_referent(reference, kind, namespace) for reference in references]
    for terms in parse_maps(spec, "spec.targetSelectors"):
        places = {namespace}
        if get_str(terms, "namespaces", "from") in ("All", "Selector"):
            places.update(_find_granting_namespaces(grants, kind, namespace))
        found += (
            PolicyReferent(get_str(terms, "kind"), place, selector=parse_selector(terms))
            for place in places
        )
    if kind == kinds.ISTIO_POLICY and not found:
        pods = parse_selector(parse_map(spec, "spec.selector"))
        # The label `istio` marks pods that were deployed by hand, and may serve any Gateway.
        pods = tuple(requirement for requirement in pods if requirement.key != "istio")
        found.append(
            PolicyReferent(_POD, "" if namespace == _ISTIO_ROOT else namespace, selector=pods)
        )
    if any(not referent.kind or referent.name == "" for referent in found):
        raise MalformedError("a target lacks its kind or its name")
    return found


def get_namespace(body: Raw) -> str:
    """Return the namespace of an object whose name need not be legal."""
    return get_str(body, "metadata", "namespace") or "default"


def format_title(kind: str, body: Raw) -> str:
    """Return an object as messages name it."""
    return f"{kind} {get_namespace(body)}/{get_name(body)}"


def _parse_named_referent(reference: Raw, policy_kind: str, namespace: str) -> PolicyReferent:
    kind = get_str(reference, "kind")
    reaches_classes = policy_kind == kinds.PATCH_POLICY or namespace == _ISTIO_ROOT
    if kind == kinds.GATEWAY_CLASS and reaches_classes:
        namespace = ""
    return PolicyReferent(
        kind, namespace, get_str(reference, "name"), as_str(reference.get("sectionName"))
    )


def _find_granting_namespaces(grants: Sequence[Raw], kind: str, namespace: str) -> Iterator[str]:
    """Yield the namespaces whose ReferenceGrants let in the policies of a kind and a namespace."""
    for grant in grants:
        for origin in get_maps(grant, "spec", "from"):
            if (origin.get("kind"), origin.get("namespace")) == (kind, namespace):
                yield get_namespace(grant)


def list_selector_keys(objects: Mapping[str, Sequence[Raw]]) -> Iterator[str]:
    """Yield the keys of the labels by which policies select."""
    for kind in _READERS:
        for body in objects.get(kind, ()):
            try:
                yield from (
                    term.key
                    for referent in parse_referents(kind, body)
                    for term in referent.selector
                )
            except MalformedError:
                continue


class Policies:
    """Finds the filters that policies put in front of routes and listeners."""

    def __init__(self, reader: ObjectReader) -> None:
        self._grants = list(reader.objects.get(kinds.GRANT, ()))
        self._attached: dict[tuple[str, str, str | None], list[tuple[PolicyReferent, Filter]]]
        self._attached = defaultdict(list)
        for kind in _READERS:
            reader.read(kind, partial(self._add_policy, kind))

    def _add_policy(self, kind: str, body: Raw) -> None:
        """Attach a policy. One that cannot be parsed is attached as unknown, and then reported."""
        body = project_object(kind, body)
        title = format_title(kind, body)
        every_kind = (kinds.GATEWAY, kinds.LISTENER_SET, kinds.HTTP_ROUTE)
        named = [PolicyReferent(referent_kind, get_namespace(body)) for referent_kind in every_kind]
        try:
            named = parse_referents(kind, body, self._grants)
            found = list(_READERS[kind](parse_map(body, "spec"), title))
        except MalformedError as error:
            unknown = Filter(FilterKind.UNKNOWN, title, f"cannot be read ({error})")
            self._attach_filters([unknown], named, body)
            raise
        if get_str(body, "spec", "mergeType"):
            found = [replace(proxy_filter, merges=True) for proxy_filter in found]
        elif not found and kind in kinds.REPLACING_POLICIES:
            # It replaces the policy of the Gateway, whose login then does not apply.
            found = [Filter(FilterKind.HARMLESS, title)]
            named = [
                referent for referent in named if referent.kind != kinds.GATEWAY or referent.section
            ]
        self._attach_filters(found, named, body)
        parse.parse_identity(body)

    def _attach_filters(
        self, filters: Sequence[Filter], named: Sequence[PolicyReferent], body: Raw
    ) -> None:
        # Another referent does not change what the policy does, so it must not end an approval.
        spec = {
            key: value
            for key, value in get_map(body, "spec").items()
            if not key.startswith("target")
        }
        if spec.get("extAuth"):
            spec["extAuth"] = True  # Stored approvals hash only that it is set.
        content = hash_value(spec)
        for referent in named:
            self._attached[referent.kind, referent.namespace, referent.name] += (
                (referent, replace(proxy_filter, content=content, section=referent.section))
                for proxy_filter in filters
            )

    def _find_attached_filters(
        self, kind: str, namespace: str, name: str, labels: Mapping[str, str]
    ) -> list[Filter]:
        return [
            found
            for key in (name, None)
            for referent, found in self._attached.get((kind, namespace, key), ())
            if all(term.is_met_by(labels) for term in referent.selector)
        ]

    def find_filters(self, head: Ingress) -> list[Filter]:
        """Return the filters of the policies that name or select an object."""
        return self._find_attached_filters(head.kind, head.namespace, head.name, head.labels)

    def find_parent_filters(
        self, parent: Gateway, gateway: Ingress, controller: str
    ) -> Iterator[Filter]:
        """Yield the filters of a Gateway or a ListenerSet.

        Args:
            parent: The Gateway or the ListenerSet.
            gateway: The head of that Gateway, or of the Gateway of that ListenerSet.
            controller: The controller of the Gateway, or else the name of its class.
        """
        head = parent.source
        found = self.find_filters(head)
        if parent.parent:
            found += (
                proxy_filter
                for proxy_filter in self.find_filters(gateway)
                if proxy_filter.detail == CERTIFICATE and not proxy_filter.section
            )
        else:
            found += self._find_attached_filters(kinds.GATEWAY_CLASS, "", head.class_name, {})
            if "istio" in controller:
                labels = {**head.labels, **dict.fromkeys(_POD_LABELS, head.name)}
                for namespace in ("", head.namespace):
                    found += self._find_attached_filters(_POD, namespace, "", labels)
        secure = [listener.name for listener in parent.listeners if listener.protocol == "HTTPS"]
        with_own_policy = {
            proxy_filter.section
            for proxy_filter in found
            if proxy_filter.name.startswith(kinds.CLIENT_POLICY)
        }
        for proxy_filter in found:
            if proxy_filter.detail == CERTIFICATE:
                yield from (
                    replace(proxy_filter, section=name)
                    for name in secure
                    if proxy_filter.section == name
                    or not (proxy_filter.section or name in with_own_policy)
                )
            else:
                yield proxy_filter
