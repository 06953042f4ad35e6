"""Has the planning rules for an operator: tunnels, verified domains, the limit, and manual edits.

Anybody who can create a tunnel can give it any name. So a name without a namespace means only a
tunnel in the namespaces that the platform team has listed: `pic:tunnelNamespace`, then
`pic:tunnelNamespaces`, in this order. Two cases remain where it lists none. On a cluster, a live
host keeps the tunnel that it has, and a new one has none. A plan from files has no live hosts, so
it takes the tunnel in the namespace of the Ingress, or else the only one of that name.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from pic.core import wording
from pic.core.remedies import Init
from pic.core.text import describe_unfilled
from pic.model import names, operators, serialise
from pic.model.notices import Notice, Problem, ProblemError, Reason, Ref
from pic.model.operators import Organization, Tunnel
from pic.model.resource_types import KIND
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import TunnelRef
from pic.model.troubles import Cause, Effect
from pic.planning.hosts.rules import DomainPlacement, HostRules, ResolvedTunnel, describe_crd
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.kinds import ORGANIZATION, TUNNEL, build_tunnel_search_path
from pic.settings.parse import Settings
from pic.snapshot.operator_object import OperatorObject


class TunnelError(ProblemError):
    """Reports a tunnel that cannot be used now."""


class OperatorRules(HostRules):
    """Finds tunnels by name, and caches the results."""

    # Pangolin may accept the domain all the same.
    tries_uncovered = True

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        super().__init__(snapshot)
        self._settings = settings
        self._checked = snapshot.tunnels is not None
        # A plan from files alone knows no cluster.
        self._on_cluster = bool(snapshot.cluster_id)
        self._namespaced = snapshot.schema.tunnel_namespace
        self._by_key = {
            (tunnel.namespace, tunnel.name): tunnel for tunnel in snapshot.tunnels or ()
        }
        self._by_name: dict[str, list[Tunnel]] = defaultdict(list)
        for tunnel in self._by_key.values():
            self._by_name[tunnel.name].append(tunnel)
        self._organizations = (
            None
            if snapshot.organizations is None
            else {
                (organization.namespace, organization.name): organization
                for organization in snapshot.organizations
            }
        )
        self._results: dict[tuple[str, str], ResolvedTunnel | Problem] = {}
        self._kept: dict[tuple[str, str, str | None], ResolvedTunnel | Problem] = {}

    def find_tunnel(self, reference: str, namespace: str) -> ResolvedTunnel | Problem:
        """Find a PangolinTunnel, or say why it cannot be used."""
        key = (namespace, reference)
        if key not in self._results:
            result = _catch_tunnel_problem(partial(self._resolve_reference, reference, namespace))
            if isinstance(result, Problem):
                hint = operators.format_api_hint(self._settings.pangolin_org)
                result = replace(result, message=result.message + hint)
            self._results[key] = result
        return self._results[key]

    @property
    def keeps_live_tunnels(self) -> bool:
        """Whether live hosts keep their tunnels, because `pic:tunnelNamespace` is not set."""
        return self._settings.tunnel_namespace is None and self._checked and self._on_cluster

    def find_kept_tunnel(
        self, reference: str, namespace: str, live: TunnelRef
    ) -> ResolvedTunnel | Problem | None:
        """Return the tunnel of a live host, if the Ingress calls it by its name alone."""
        if live.name != reference:
            return None
        key = (namespace, reference, live.namespace)
        if key not in self._kept:
            self._kept[key] = _catch_tunnel_problem(
                partial(self._resolve_live_tunnel, live, namespace)
            )
        return self._kept[key]

    def describe_unready_tunnel(self, tunnel: ResolvedTunnel) -> str:
        """Return the status of a tunnel that is not ready."""
        return (
            f"tunnel {tunnel.ref.name} is not ready (status: {tunnel.waiting}). pic deploys its"
            " hosts anyway"
        )

    def check_domain_coverage(self, placement: DomainPlacement) -> Problem | None:
        """Return the problem that the organisation's status has no verified domain for a host."""
        if not placement.unverified:
            return None
        outcome = f"pic uses base domain {placement.domain}"
        # The status of a domain can change back. Until then a live host keeps its base domain.
        if placement.is_live:
            outcome = "the host stays unchanged until a domain is verified"
        message = (
            f"no verified domain of the tunnel's organisation covers {placement.host}: {outcome}"
        )
        return Problem(Reason.DOMAIN_NOT_VERIFIED, message, placement.host)

    def _resolve_live_tunnel(self, ref: TunnelRef, namespace: str) -> ResolvedTunnel:
        tunnel = self._require_tunnel(ref.name, [ref.namespace or namespace])
        # The reference stays as it is, also where it names a namespace without need.
        return ResolvedTunnel(
            ref, self._find_organisation(tunnel), _describe_unready_status(tunnel)
        )

    def _resolve_reference(self, reference: str, namespace: str) -> ResolvedTunnel:
        tunnel_namespace, slash, name = reference.rpartition("/")
        if not names.is_object_name(name) or (slash and not names.is_label_name(tunnel_namespace)):
            remark = f": {variable}" if (variable := describe_unfilled(reference)) else ""
            raise TunnelError(
                Reason.TUNNEL_NOT_FOUND, f"{reference[:80]!r} is not the name of a tunnel{remark}"
            )
        search = build_tunnel_search_path(self._settings, namespace)
        if tunnel_namespace:
            # The operator does not check whether a namespace may use a tunnel of another one, so
            # without this list an annotation could use any tunnel in the cluster.
            if tunnel_namespace not in search:
                raise TunnelError(
                    Reason.TUNNEL_NOT_FOUND,
                    f"tunnel {reference} is not allowed, because"
                    f" {wording.name_setting('tunnelNamespaces')} does not list {tunnel_namespace}",
                )
            search = (tunnel_namespace,)
        tunnel = self._locate_tunnel(name, search, namespace)
        doubt = self.absences.check_assumed_object(
            Reason.TUNNEL_NOT_FOUND, TUNNEL, tunnel.namespace, name
        )
        ref = self._make_tunnel_ref(tunnel, namespace)
        organization = self._find_organisation(tunnel)
        # Commits have no status. Without a verified domain, no host of the base could change.
        if self.absences.compared:
            return ResolvedTunnel(ref, None, "", doubt)
        return ResolvedTunnel(ref, organization, _describe_unready_status(tunnel), doubt)

    def _locate_tunnel(self, name: str, search: Sequence[str], namespace: str) -> Tunnel:
        place = next(iter(search), namespace)
        # A plan from files need not include the tunnels. Then every name counts as correct.
        if not self._checked or self._may_exist(name, search, place):
            return Tunnel(place, name, status="Ready")
        if search:
            return self._require_tunnel(name, search)
        if self._on_cluster:
            remedy = wording.advise(Init("tunnelNamespace", "--tunnel-namespace NAMESPACE"))
            raise TunnelError(
                Reason.TUNNEL_NOT_FOUND,
                f"pic does not know where to look for PangolinTunnel {name}, because"
                f' {wording.name_setting("tunnelNamespace")} is not set: {remedy}, or list "." in'
                f" {wording.name_setting('tunnelNamespaces')} to use the tunnels in"
                " the namespace of the Ingress",
            )
        return self._by_key.get((namespace, name)) or self._require_unique_tunnel(name, namespace)

    def _may_exist(self, name: str, search: Sequence[str], place: str) -> bool:
        """Say whether a tunnel that was not read may exist all the same."""
        read = self._find_in_namespaces(name, search) if search else self._by_name[name]
        return not read and self.absences.tolerates(TUNNEL, place, name)

    def _require_tunnel(self, name: str, search: Sequence[str]) -> Tunnel:
        """Return the first tunnel of a name in some namespaces, in their order."""
        if tunnel := self._find_in_namespaces(name, search):
            return tunnel
        where = f"namespace {search[0]}" if len(search) == 1 else f"namespaces {', '.join(search)}"
        remedy = "create it, or correct the name"
        if self._settings.tunnel_namespace is None:
            remedy = (
                f"create it, correct the name, or set {wording.name_setting('tunnelNamespace')}"
            )
            if not wording.is_component():
                remedy += f" with {wording.format_command('init')}"
            if self._settings.pangolin_org:
                remedy = (
                    f"to use Pangolin's Integration API, set {wording.name_setting('targets')} to"
                    f" pangolin-api. For an operator, {remedy}"
                )
        raise TunnelError(
            Reason.TUNNEL_NOT_FOUND, f"PangolinTunnel {name} does not exist in {where}: {remedy}"
        )

    def _find_in_namespaces(self, name: str, search: Sequence[str]) -> Tunnel | None:
        tunnels = (self._by_key.get((namespace, name)) for namespace in search)
        return next(filter(None, tunnels), None)

    def _require_unique_tunnel(self, name: str, namespace: str) -> Tunnel:
        candidates = self._by_name[name]
        if len(candidates) == 1:
            return candidates[0]
        if not candidates:
            raise TunnelError(
                Reason.TUNNEL_NOT_FOUND,
                f"PangolinTunnel {name} does not exist in namespace {namespace} or elsewhere:"
                " create it, or correct the name",
            )
        places = ", ".join(sorted(f"{tunnel.namespace}/{tunnel.name}" for tunnel in candidates))
        raise TunnelError(
            Reason.TUNNEL_NOT_FOUND,
            f"tunnel {name} is ambiguous, since {places} exist:"
            f" set {wording.name_setting('tunnelNamespace')} to one of these namespaces,"
            " or write namespace/name and list that namespace in"
            f" {wording.name_setting('tunnelNamespaces')}",
        )

    def _make_tunnel_ref(self, tunnel: Tunnel, namespace: str) -> TunnelRef:
        elsewhere = tunnel.namespace != namespace
        if elsewhere and not self._namespaced:
            crd = describe_crd(on_cluster=self._on_cluster)
            raise TunnelError(
                Reason.TUNNEL_NOT_FOUND,
                f"tunnel {tunnel.name} is in namespace {tunnel.namespace}, but {crd} allows only"
                f" tunnels in namespace {namespace}: upgrade the Pangolin operator",
            )
        # Without a namespace, the CRD means the namespace of the object.
        named = self._namespaced and (elsewhere or self._settings.tunnel_namespace is not None)
        return TunnelRef(tunnel.name, tunnel.namespace if named else None)

    def _find_organisation(self, tunnel: Tunnel) -> Organization | None:
        if tunnel.organization is None or self._organizations is None:
            return None
        organization = self._organizations.get(tunnel.organization)
        if organization is None and not self.absences.tolerates(ORGANIZATION, *tunnel.organization):
            raise TunnelError(
                Reason.ORGANIZATION_NOT_FOUND,
                f"PangolinOrganization {'/'.join(tunnel.organization)} of tunnel"
                f" {tunnel.namespace}/{tunnel.name} does not exist: create it, or correct"
                " organizationRef",
            )
        return organization


def check_operator_limit(
    snapshot: Snapshot, planned: Sequence[Resource], limit: int
) -> Sequence[Notice]:
    """Report that the cluster has more objects than the operator can find in Pangolin."""
    # A removed host stays in Pangolin, so live objects count that the plan does not have.
    count = (
        len(
            {live_object.key for live_object in snapshot.live}
            | {resource.key for resource in planned}
        )
        + snapshot.unlisted
    )
    if not limit or count <= limit:
        return ()
    message = (
        f"there are {count} PangolinResources, but even in an older Pangolin the known operators"
        f" find only {limit} resources. {operators.FAILURE}"
    )
    return (Notice(Reason.TOO_MANY_HOSTS, Ref("Setting", "", "operatorLimit"), message),)


def check_gained_protections(request: PlanRequest, planned: Sequence[Resource]) -> Iterator[Notice]:
    """Yield a warning for each existing host that gains a login or a block."""
    live_by_key = {live.key: live for live in request.snapshot.live}
    for resource in planned:
        # Pangolin keeps a host whose object is deleted or replaced, so the register counts too.
        before = live_by_key.get(resource.key) or request.memory.find_entry(resource.host)
        if before is None:
            continue
        if resource.spec.http.block_access and not before.policy.blocked:
            protection = "block"
        elif resource.spec.http.sso and not before.policy.sso:
            protection = "login"
        else:
            continue
        alternative = operators.advise_integration_api()
        fix = f"Try the host as a visitor after the deployment, or {alternative}"
        cause = Cause(Reason.TARGET_CANNOT, operators.describe_unverified(protection), fix)
        about = resource.owners[0].about if resource.owners else Ref(KIND, *resource.key)
        yield Notice(
            Reason.TARGET_CANNOT,
            about,
            str(cause),
            resource.host,
            ends_with_run=True,
            typed_cause=cause,
            effect=Effect.UNVERIFIED,
        )


def _catch_tunnel_problem(find: Callable[[], ResolvedTunnel]) -> ResolvedTunnel | Problem:
    try:
        return find()
    except TunnelError as error:
        return error.problem


def _describe_unready_status(tunnel: Tunnel) -> str:
    return "" if tunnel.status == "Ready" else tunnel.status or "none"


def check_manual_edits(
    live: Sequence[LiveResource], planned: Sequence[Resource]
) -> Iterator[Notice]:
    """Yield a notice for each planned object that a user has edited, and that pic changes back.

    pic declares whole objects, so its next update sets every field that it declares. The engine's
    plugin also takes over the fields that kubectl owns, and then removes those that pic does not
    declare. The Ingress is the place for a change that should stay.

    Args:
        live: The live objects.
        planned: The resources that the guard has judged. A held one is declared as it is live.
    """
    edited = {
        live_object.key: live_object
        for live_object in live
        if isinstance(live_object, OperatorObject) and live_object.edits
    }
    if not edited:
        return
    for resource in planned:
        if resource.adopts and resource.key in edited:
            changes = list(_describe_reverted_edits(edited[resource.key], resource))
            if changes:
                message = f"{'; '.join(changes)}. To keep a change, make it in the Ingress"
                about = Ref(KIND, *resource.key)
                yield Notice(Reason.EDITED_BY_HAND, about, message, resource.host)


def _describe_reverted_edits(live: OperatorObject, resource: Resource) -> Iterator[str]:
    new, old = serialise.dump_spec(resource.spec), serialise.dump_spec(live.spec)
    for manager, paths in live.edits.items():
        for path in paths:
            value = _get_at_path(new, path)
            # A kept object is declared as it is.
            if value is None and not resource.kept:
                yield (
                    f"{manager} wrote spec.{path}, which pic does not set and will remove with its"
                    " next update"
                )
            elif value is not None and (present := _get_at_path(old, path)) != value:
                yield (
                    f"{manager} set spec.{path} to {serialise.format_spec_value(present)},"
                    f" and pic sets it back to {serialise.format_spec_value(value)}"
                )


def _get_at_path(body: Mapping[str, object], path: str) -> object:
    value: object = body
    for key in path.split("."):
        value = value.get(key) if isinstance(value, Mapping) else None
    return value
