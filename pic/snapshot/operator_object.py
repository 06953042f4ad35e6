"""Defines a PangolinResource in the cluster as a live host. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from pic.model import field_paths, names, serialise
from pic.model.resources import FieldChange, LiveResource, Resource
from pic.model.spec import Spec, TunnelRef
from pic.planning.spec_comparison import find_spec_changes


@dataclass(frozen=True, slots=True, kw_only=True)
class OperatorObject(LiveResource):
    """A PangolinResource. pic knows its request to an operator, and not the state in Pangolin.

    Attributes:
        owned: The spec fields that field manager `pic` owns, as dotted paths. It is None if the
            object has no `managedFields`, and empty if pic takes the object over. In both cases
            pic declares all fields.
        managed: Whether `pic` is among its field managers.
        edits: The spec fields that a user wrote with kubectl, as dotted paths by field manager.
        generation: Counts the changes of the spec; 0 if absent.
        status: `status.status`; empty before the operator has written it.
    """

    owned: frozenset[str] | None = None
    managed: bool = False
    edits: Mapping[str, tuple[str, ...]] = frozendict()
    generation: int = 0
    status: str = ""

    def find_differences(self, resource: Resource) -> Iterator[FieldChange]:
        """Yield the changed fields, without the CRD's defaults and other writers' fields."""
        yield from find_spec_changes(resource.spec, self.spec)
        if resource.labels != self.labels:
            for label, value in sorted(resource.labels.items()):
                if self.labels.get(label) != value:
                    yield FieldChange(
                        field_paths.make_label_path(label), self.labels.get(label), value
                    )
        if resource.owners == self.owners:
            return
        planned_owners = _format_owner_references(resource)
        live_owners = _format_owner_references(self)
        if planned_owners != live_owners:
            yield FieldChange(field_paths.OWNER_REFERENCES, live_owners, planned_owners)

    @property
    def kept_spec(self) -> Spec:
        """The live fields that pic owns. To declare the others would make pic their owner."""
        spec = super(OperatorObject, self).kept_spec
        owned = self.owned
        http = spec.http
        # A tenant may have written another namespace's host into it. pic never declares that host.
        if compute_public_host(spec, self.host) != self.host:
            http = replace(http, domain_name=None, subdomain=None, domain_id=None)
        if not owned:
            return replace(spec, http=http)
        return Spec(
            enabled=spec.enabled if "enabled" in owned else None,
            name=spec.name if "name" in owned else None,
            protocol=spec.protocol if "protocol" in owned else None,
            tunnel=self.declared_tunnel,
            http=replace(
                http,
                domain_name=http.domain_name if "httpConfig.domainName" in owned else None,
                subdomain=http.subdomain if "httpConfig.subdomain" in owned else None,
                domain_id=http.domain_id if "httpConfig.domainId" in owned else None,
            ),
            targets=spec.targets if owned & {"targets", "target"} else (),
            single=spec.single,
        )

    @property
    def declared_tunnel(self) -> TunnelRef | None:
        """The part of `tunnelRef` that pic owns; None if it owns none."""
        owned = self.owned
        tunnel = self.spec.tunnel
        if not owned or "tunnelRef.namespace" in owned:
            return tunnel
        return TunnelRef(tunnel.name) if tunnel and "tunnelRef" in owned else None

    @property
    def kept_name(self) -> str | None:
        """Its own name: the operator finds the resource in Pangolin by that."""
        return self.spec.name

    @property
    def tunnel_key(self) -> tuple[str, str] | None:
        """Namespace and name of its PangolinTunnel; None if it names none."""
        tunnel = self.spec.tunnel
        return (tunnel.namespace or self.namespace, tunnel.name) if tunnel else None

    @property
    def has_fields_of_pic(self) -> bool:
        """Whether `pic` is among its field managers."""
        return self.managed

    @property
    def is_unfinished(self) -> bool:
        """Whether the operator has not reported it as ready."""
        return self.status != "Ready"


def _format_owner_references(owned: Resource | LiveResource) -> list[str]:
    """Return the ownerReferences of a resource as sorted texts, each a name with its uid."""
    # Kubernetes identifies owner references by their uid, so their order is not a difference.
    return sorted(
        f"{owner.name} ({owner.uid})" for owner in serialise.select_referenced_owners(owned.owners)
    )


def compute_public_host(spec: Spec, full_domain: str) -> str:
    """Return the public host in the spec, or else the one that the operator reports.

    A spec may name only a subdomain; the operator then adds the organisation's domain.
    """
    domain = spec.http.domain_name
    subdomain = spec.http.subdomain
    host = f"{subdomain}.{domain}" if subdomain and domain else domain
    try:
        return names.normalise_host(host or full_domain)
    except names.UnusableHostError:
        return ""
