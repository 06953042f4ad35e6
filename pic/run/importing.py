"""Lists every resource of an organisation, and lets the planner prove how each could move to pic.

The proof is the plan of `pic up` for the cluster as it would be with the proposed manifests and
settings. A proposal that fails is dropped, and the others are planned again, since they share
objects and settings. So what remains was proved together, exactly as it is printed.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import field, replace

from pic.cluster import listing
from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.errors import ClusterError, SettingsError
from pic.core.frozen import frozen
from pic.core.text import visible
from pic.model.plan import Resource, Snapshot, listed_sites
from pic.model.published import PublicResource, Published
from pic.report.import_report import Entry, Import, Movability
from pic.run import readers, stack_config
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import RunContext, gather
from pic.settings.fields import ControllerEntry
from pic.settings.kinds import register_namespace
from pic.settings.parse import Settings, TargetName, parse
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pangolin_api.importing import entries, needed_settings, organisation, proposals
from pic.targets.pangolin_api.importing.comparison import Trial
from pic.targets.pangolin_api.importing.destinations import Destination, Destinations
from pic.targets.pangolin_api.importing.manifests import Objects
from pic.targets.pangolin_api.importing.proposals import CannotMoveError, Edit, ProposedMove

FindControllers = Callable[[Transport, Settings], Sequence[ControllerEntry]]


@frozen
class ImportRequest:
    """What an import depends on, besides Pangolin and the cluster.

    Attributes:
        stack: Empty outside a project.
        stored: The settings of the stack file, before they are parsed.
        given: Those of the command line.
        sites: The sites that the user says end in the cluster; empty for those of the settings.
    """

    stack: str
    stored: Mapping[str, object]
    given: Mapping[str, object]
    sites: str
    environment: Mapping[str, str] = field(repr=False)

    def settings(self, proposed: Mapping[str, object]) -> Settings:
        """Return the settings with some proposed ones, or raise a `SettingsError`."""
        return parse({**self.stored, **self.given, **proposed}, self.environment)[0]


def run(
    request: ImportRequest, find_controllers: FindControllers, progress: Callable[[str], None]
) -> Import:
    """Read Pangolin and the cluster, and return all resources with the proved proposals.

    Raises:
        SettingsError: The command line names a site that does not exist.
        PangolinError: Pangolin does not answer, or does not list its resources.
        ClusterError: The cluster has answered once, and then failed.
    """
    settings = request.settings({})
    org = organisation.read(settings, request.environment, progress)
    rows, unread = org.published.resources, dict(org.unread)
    if request.sites and "sites" not in unread:
        _check_sites(org.published, request.sites)
        # This is only for finding Services. As a setting, it would move the hosts of a stack.
        settings = replace(settings, default_tunnel=request.sites)
    try:
        transport = listing.connect(settings, request.environment)
        raw, with_proxies = _read_cluster(transport, settings, find_controllers)
    except ClusterError as error:
        unread["cluster"] = str(error)
        outside = Destinations(org.published, Snapshot(), settings)
        return Import([entries.of(org, it, outside.of(it)) for it in rows], unread)

    destinations = Destinations(org.published, readers.assembled(raw), with_proxies)
    sites = [it.reference for it in org.published.sites if it.id in destinations.sites]
    if not request.stack and sites:
        # What `pic init` would otherwise ask, and the proof must know.
        first = {
            "pangolinUrl": settings.pangolin_url,
            "pangolinOrg": settings.pangolin_org,
            "defaultTunnel": ",".join(sites),
            "foreignProtection": "hold",
        }
        request = replace(request, given={**first, **request.given})
    proof = _Proof(request, org, transport, Objects(raw), destinations.sites)
    for row in rows:
        proof.add(row, destinations.of(row))
    return replace(proof.result(), unread=unread, sites=sites)


def _check_sites(published: Published, tunnel: str) -> None:
    if unknown := [it for it in listed_sites(tunnel) if not published.site_named(it)]:
        known = ", ".join(it.nice_id for it in published.sites)
        raise SettingsError([visible(f"there is no site {unknown[0]}. The sites are {known}")])


def _read_cluster(
    transport: Transport, settings: Settings, find_controllers: FindControllers
) -> tuple[RawSnapshot, Settings]:
    """Return all objects that a host may lead to, and settings that name every controller."""
    # With any controller, a run also reads the routes and filters of all proxies if it may.
    raw = listing.read_snapshot(
        transport, replace(settings, controllers=(ControllerEntry("", ""),))
    )
    if settings.cluster_id not in ("", raw.cluster_id):
        raise ClusterError(f"it is not the cluster of {wording.setting('clusterId')}")
    named = {
        it.class_name: it for it in (*find_controllers(transport, settings), *settings.controllers)
    }
    return raw, replace(settings, controllers=tuple(named.values()))


class _Proof:
    """Collects the resources, and keeps those proposals that a plan confirms."""

    def __init__(
        self,
        request: ImportRequest,
        org: organisation.Organisation,
        transport: Transport,
        objects: Objects,
        sites: Sequence[int],
    ) -> None:
        self._request, self._org, self._transport = request, org, transport
        self._objects, self._sites, self._settings = objects, sites, request.settings({})
        self._entries: dict[int, Entry] = {}
        self._proposals: dict[int, ProposedMove] = {}

    def add(self, row: PublicResource, destination: Destination) -> None:
        """Add a resource, with its proposal if it can have one."""
        entry = self._entries[row.id] = entries.of(self._org, row, destination)
        if entry.outcome is Movability.MANAGED:
            return
        try:
            entries.check_movable(self._org, row, entry, self._settings)
            proposal = proposals.propose(self._org.live(row), destination, self._settings)
            self._objects.check_printable(proposal)
            # Pangolin has hosts that no setting can name, such as wildcards.
            self._request.settings(needed_settings.of([proposal], self._settings, ()))
        except (CannotMoveError, SettingsError) as error:
            self._entries[row.id] = replace(entry, reason=str(error))
        else:
            self._proposals[row.id] = proposal

    def result(self) -> Import:
        """Plan until all proposals that are left pass together, and return them."""
        before = _desired(self._plan({})) if self._proposals else {}
        while proposed := self._proposals.values():
            settings = needed_settings.of(proposed, self._settings, before.values())
            context = self._plan(settings)
            after, hosts = _desired(context), {it.host for it in proposed}
            others = sorted((before.keys() | after.keys()) - hosts)
            changed = [it for it in others if before.get(it) != after.get(it)]
            proved = self._prove(Trial(context.plan, context.snapshot, self._sites), after, changed)
            if proved:
                existing = {it.host for it in self._org.published.resources}
                return Import(
                    list({**self._entries, **proved}.values()),
                    manifests=list(self._objects.manifests(self._edits).values()),
                    settings={**self._request.given, **settings},
                    further_hosts=sorted(context.plan.hosts - existing),
                )
        return Import(list(self._entries.values()))

    @property
    def _edits(self) -> list[Edit]:
        return [edit for it in self._proposals.values() for edit in it.edits]

    def _prove(
        self, trial: Trial, desired: Mapping[str, Resource], changed: Sequence[str]
    ) -> dict[int, Entry]:
        """Return the entries of the proposals if all pass. Otherwise drop those that fail.

        `changed` has the hosts without a proposal that the plan would expose, change or remove.
        """
        edits, proved, failed = {it.host: it.edits for it in self._proposals.values()}, {}, {}
        for number, proposal in self._proposals.items():
            asked = desired.get(proposal.host)
            try:
                proposal.check_shared(edits)
                proved[number] = trial.proved(self._entries[number], proposal, asked)
            except CannotMoveError as error:
                failed[number] = str(error)
        if changed and not failed:
            # The likeliest cause is a new entry for a proxy, for which other objects have waited.
            suspects = [at for at, it in self._proposals.items() if it.entry or it.is_external]
            reason = f"its settings would also expose or change {', '.join(changed)}"
            failed = dict.fromkeys(suspects or self._proposals, reason)
        for number, reason in failed.items():
            del self._proposals[number]
            self._entries[number] = replace(self._entries[number], reason=reason)
        return {} if failed else proved

    def _plan(self, proposed: Mapping[str, str]) -> RunContext:
        """Return what `pic up` would plan with some settings, and with the proposals if any."""
        settings = self._request.settings(proposed)
        # Outside a project, these stand for what `pic init` will choose. Pi-hole does not matter.
        settings = replace(
            settings,
            targets=(TargetName.PANGOLIN_API,),
            stack_id=settings.stack_id or "0" * 16,
            register_namespace=register_namespace(settings) or "kube-system",
        )
        raw = replace(listing.read_snapshot(self._transport, settings), published=self._org.listed)
        if proposed:
            raw = self._objects.applied(raw, self._edits)
        readings = self._org.published.readings
        details = DetailReader(self._request.environment, recent=readings, reader=self._org.reader)
        config = stack_config.of(self._request.stack or "import", settings)
        context = gather(config, Reading(readers.assembled(raw), self._transport, details))
        # A plan goes on without Pangolin, but then it proves nothing.
        if unanswered := context.snapshot.hosts_unread:
            raise unanswered.error
        return context


def _desired(context: RunContext) -> dict[str, Resource]:
    """Return the hosts that the sources ask for, whatever the guard says of them."""
    return {it.host: it for it in context.log.desired.resources}
