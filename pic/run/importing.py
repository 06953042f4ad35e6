"""Lists every resource of an organisation, and lets the planner prove how each could move to pic.

The proof is the plan of `pic up` for the cluster as it would be with the proposed manifests and
settings. A proposal that fails is dropped, and the others are planned again, since they share
objects and settings. So what remains was proved together, exactly as it is printed.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from pic.cluster import listing
from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.errors import ClusterError, SettingsError
from pic.core.text import make_visible
from pic.model.notices import Ref
from pic.model.published import PublicResource, Published
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import parse_site_list
from pic.report.import_report import Entry, Import, Movability
from pic.run import readers, stack_config
from pic.run.context import RunContext
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import gather_context
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import Settings, TargetName, parse
from pic.settings.proxy_entries import ControllerEntry
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pangolin_api.importing import (
    dashboard_logins,
    entries,
    needed_settings,
    organisation,
    proposals,
)
from pic.targets.pangolin_api.importing.comparison import Trial
from pic.targets.pangolin_api.importing.destinations import (
    Destination,
    Destinations,
    choose_site_title,
)
from pic.targets.pangolin_api.importing.external_services import ExternalServices
from pic.targets.pangolin_api.importing.manifests import Objects
from pic.targets.pangolin_api.importing.proposals import CannotMoveError, Edit, ProposedMove
from pic.targets.pangolin_api.importing.proxy_addresses import WaysToProxies

type FindControllers = Callable[[Transport, Settings], Sequence[ControllerEntry]]
# Whoever may write into this namespace may expose its addresses, so it is one of its own.
EXTERNAL_NAMESPACE = "pic-external"


@dataclass(frozen=True, slots=True)
class ImportRequest:
    """The inputs of an import, besides Pangolin and the cluster.

    Attributes:
        stack: Empty outside a project.
        stored: The settings of the stack file, before they are parsed.
        given: The settings of the command line.
        sites: The sites that resolve the cluster's names according to the user, with commas.
        namespace: Where the objects of a host go that leads to no Service.
    """

    stack: str
    stored: Mapping[str, object]
    given: Mapping[str, object]
    sites: str
    environment: Mapping[str, str] = field(repr=False)
    namespace: str = EXTERNAL_NAMESPACE

    def parse_settings(self, proposed: Mapping[str, object]) -> Settings:
        """Return the settings with some proposed ones, or raise a `SettingsError`."""
        return parse({**self.stored, **self.given, **proposed}, self.environment)[0]


def propose_import(
    request: ImportRequest, find_controllers: FindControllers, progress: Callable[[str], None]
) -> Import:
    """Read Pangolin and the cluster, and return all resources with the proved proposals.

    Raises:
        SettingsError: The command line names a site that does not exist.
        PangolinError: Pangolin does not answer, or does not list its resources.
        ClusterError: The cluster has answered once, and then failed.
    """
    settings = request.parse_settings({})
    org = organisation.read(settings, request.environment, progress)
    rows = org.published.resources
    unread = dict(org.unread)
    named_sites = parse_site_list(request.sites) if request.sites else ()
    if "sites" not in unread:
        _check_sites(org.published, named_sites)
    try:
        transport = listing.connect(settings, request.environment)
        raw, with_proxies = _read_cluster(transport, settings, find_controllers)
    except ClusterError as error:
        unread["cluster"] = str(error)
        outside = Destinations(org.published, Snapshot(), settings)
        return Import(
            [entries.build_entry(org, row, outside.find_destination(row)) for row in rows], unread
        )

    snapshot = readers.assemble_snapshot(raw)
    destinations = Destinations(org.published, snapshot, with_proxies, named_sites)
    if not request.stack:
        # What `pic init` would otherwise ask, and the proof must know.
        first = {
            "pangolinUrl": settings.pangolin_url,
            "pangolinOrg": settings.pangolin_org,
            "defaultTunnel": _choose_default_tunnel(org.published, named_sites, destinations.sites),
        }
        first = {key: value for key, value in first.items() if value}
        request = replace(request, given={**first, **request.given})
    objects = Objects(raw)
    proxies = WaysToProxies(org.published, snapshot, with_proxies, objects)
    is_new = _lacks_namespace(snapshot, request.namespace)
    external = ExternalServices(request.namespace, snapshot.services or (), is_new=is_new)
    proof = _Proof(request, org, transport, objects, destinations.sites)
    destination_by_id = {row.id: destinations.find_destination(row) for row in rows}
    routes_of_others = {
        route.about
        for row in rows
        if not dashboard_logins.describe_login(org.build_live_host(row).policy)
        for route in destination_by_id[row.id].routes
    }
    for row in rows:
        proof.add_resource(row, destination_by_id[row.id], proxies, external, routes_of_others)
    known = [site for site in org.published.sites if site.id in destinations.sites]
    return replace(
        proof.prove_proposals(),
        unread=unread,
        sites=[site.reference for site in known],
        site_names=[choose_site_title(org.published, site.id) for site in known],
    )


def _check_sites(published: Published, named: Iterable[str]) -> None:
    """Raise a `SettingsError` unless each name is that of exactly one site."""
    for name in named:
        found = published.find_sites_by_name(name)
        if len(found) == 1:
            continue
        problem = f"several sites have the name {name}" if found else f"there is no site {name}"
        known = ", ".join(f"{site.name} ({site.nice_id})" for site in published.sites)
        raise SettingsError([make_visible(f"{problem}. The sites are {known}")])


def _choose_default_tunnel(
    published: Published, named: Sequence[str], known: Collection[int]
) -> str:
    """Return the sites of a new stack: the named ones, or else the one with most backends.

    A site that is `known` to resolve the cluster's names comes first, since a new Ingress needs it.
    """
    if not published.sites:
        return ""
    if named:
        return ",".join(
            site.reference for name in named for site in published.find_sites_by_name(name)
        )
    counts = Counter(backend.site for row in published.resources for backend in row.targets)
    return max(published.sites, key=lambda site: (site.id in known, counts[site.id])).reference


def _lacks_namespace(snapshot: Snapshot, name: str) -> bool:
    """Say whether a namespace needs a manifest.

    A bare manifest could remove the labels of one that exists. So if pic may not read namespaces,
    only its own gets one.
    """
    if snapshot.namespaces is None:
        return name == EXTERNAL_NAMESPACE
    return not any(namespace.name == name and namespace.exists for namespace in snapshot.namespaces)


def _read_cluster(
    transport: Transport, settings: Settings, find_controllers: FindControllers
) -> tuple[RawSnapshot, Settings]:
    """Return all objects that a host may lead to, and settings that name every controller."""
    # With any controller, a run also reads the routes and filters of all proxies if it may.
    raw = listing.read_snapshot(
        transport, replace(settings, controllers=(ControllerEntry("", ""),))
    )
    if settings.cluster_id not in ("", raw.cluster_id):
        raise ClusterError(f"it is not the cluster of {wording.name_setting('clusterId')}")
    named = {
        controller.class_name: controller
        for controller in (*find_controllers(transport, settings), *settings.controllers)
    }
    return raw, replace(settings, controllers=tuple(named.values()))


class _Proof:
    """Collects the resources, and keeps the proposals that a plan confirms."""

    def __init__(
        self,
        request: ImportRequest,
        org: organisation.Organisation,
        transport: Transport,
        objects: Objects,
        sites: Collection[int],
    ) -> None:
        self._request = request
        self._org = org
        self._transport = transport
        self._objects = objects
        self._sites = sites
        self._settings = request.parse_settings({})
        self._entries: dict[int, Entry] = {}
        self._proposals: dict[int, ProposedMove] = {}

    def add_resource(
        self,
        row: PublicResource,
        destination: Destination,
        proxies: WaysToProxies,
        external: ExternalServices,
        routes_of_others: Collection[Ref],
    ) -> None:
        """Add a resource, with its proposal if it can have one.

        `routes_of_others` serve a host that is public, or whose login annotations can describe.
        """
        entry = self._entries[row.id] = entries.build_entry(self._org, row, destination)
        if entry.outcome is Movability.MANAGED:
            return
        try:
            entries.check_movable(self._org, row, entry, self._settings)
            proxies.check_destination(destination)
            proposal = proposals.propose_move(
                self._org.build_live_host(row), destination, self._settings, external
            )
            claimants = self._before.log.desired.claimants.get(row.host)
            # An earlier import may have written the very Ingress that this one proposes.
            if claimants and proposal.adds_other_source(claimants.keys):
                proposal = ProposedMove(row.host, edits=())
            if entry.dashboard_login:
                proposal = dashboard_logins.with_require_login(
                    proposal, self._objects, routes_of_others
                )
            # Pangolin has hosts that no setting can name, such as wildcards.
            self._request.parse_settings(
                needed_settings.compute_values([proposal], self._settings, ())
            )
            self._objects.check_printable(proposal)
        except (CannotMoveError, SettingsError) as error:
            self._entries[row.id] = replace(entry, reason=str(error))
        else:
            self._proposals[row.id] = proposal

    def prove_proposals(self) -> Import:
        """Plan until all proposals that are left pass together, and return them."""
        before = _index_desired_hosts(self._before) if self._proposals else {}
        sites = needed_settings.list_cluster_sites(self._org.published, self._sites, self._settings)
        while proposed := self._proposals.values():
            settings = needed_settings.compute_values(
                proposed, self._settings, before.values(), sites
            )
            context = self._read_and_plan(settings)
            after = _index_desired_hosts(context)
            hosts = {proposal.host for proposal in proposed}
            others = sorted((before.keys() | after.keys()) - hosts)
            changed = [host for host in others if before.get(host) != after.get(host)]
            proved = self._prove_or_drop_proposals(
                Trial(context.plan, context.snapshot, self._sites), after, changed
            )
            if proved:
                existing = {row.host for row in self._org.published.resources}
                manifests = self._objects.build_manifests(self._edits)
                own = {edit.about for edit in self._edits if edit.spec is None}
                return Import(
                    list({**self._entries, **proved}.values()),
                    manifests=list(manifests.values()),
                    own_objects=[about.title for about in manifests if about in own],
                    overwrites=self._objects.overwrites_annotation(self._edits),
                    settings={**self._request.given, **settings},
                    further_hosts=sorted(context.plan.hosts - existing),
                )
        return Import(list(self._entries.values()))

    @cached_property
    def _before(self) -> RunContext:
        return self._read_and_plan({})

    @property
    def _edits(self) -> list[Edit]:
        return [edit for proposal in self._proposals.values() for edit in proposal.edits]

    def _prove_or_drop_proposals(
        self, trial: Trial, desired: Mapping[str, Resource], changed: Sequence[str]
    ) -> dict[int, Entry]:
        """Return the entries of the proposals if all pass. Otherwise drop the failing proposals.

        `changed` has the hosts without a proposal that the plan would expose, change or remove.
        """
        edits = {proposal.host: proposal.edits for proposal in self._proposals.values()}
        proved = {}
        failed = {}
        for number, proposal in self._proposals.items():
            asked = desired.get(proposal.host)
            try:
                proposal.check_shared_objects(edits)
                proved[number] = trial.verify_proposal(self._entries[number], proposal, asked)
            except CannotMoveError as error:
                failed[number] = str(error)
        if changed and not failed:
            # The likeliest cause is a new entry for a proxy, for which other objects have waited.
            suspects = [
                at
                for at, proposal in self._proposals.items()
                if proposal.entry or proposal.addresses
            ]
            reason = f"its settings would also expose or change {', '.join(changed)}"
            failed = dict.fromkeys(suspects or self._proposals, reason)
        for number, reason in failed.items():
            del self._proposals[number]
            self._entries[number] = replace(self._entries[number], reason=reason)
        return {} if failed else proved

    def _read_and_plan(self, proposed: Mapping[str, str]) -> RunContext:
        """Return the context of `pic up` with some settings, and with the proposals if any."""
        settings = self._request.parse_settings(proposed)
        # Outside a project, these stand for what `pic init` will choose. Pi-hole does not matter.
        settings = replace(
            settings,
            targets=(TargetName.PANGOLIN_API,),
            stack_id=settings.stack_id or "0" * 16,
            register_namespace=choose_register_namespace(settings) or "kube-system",
        )
        raw = replace(listing.read_snapshot(self._transport, settings), published=self._org.listed)
        if proposed:
            raw = self._objects.simulate_apply(raw, self._edits)
        readings = self._org.published.readings
        details = DetailReader(self._request.environment, recent=readings, reader=self._org.reader)
        config = stack_config.build(self._request.stack or "import", settings)
        context = gather_context(
            config, Reading(readers.assemble_snapshot(raw), self._transport, details)
        )
        # A plan goes on without Pangolin, but then it proves nothing.
        if unresponsive := context.snapshot.hosts_unread:
            raise unresponsive.error
        return context


def _index_desired_hosts(context: RunContext) -> dict[str, Resource]:
    """Return the hosts that the sources ask for, whatever the guard says of them."""
    return {resource.host: resource for resource in context.log.desired.resources}
