"""Implements the target `pangolin-api`: resources in Pangolin itself, over its Integration API.

Most runs rely on the register and on Pangolin's list of resources. A deep read, by default once a
day, also reads each host of the stack on its own.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING

from pic.core import wording
from pic.core.errors import PangolinError
from pic.core.json_values import Raw
from pic.core.remedies import Init
from pic.model import names
from pic.model.access_control.access import Access
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.published import Known, PublicResource, Published
from pic.model.read_failures import UnresponsiveTarget
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning import dashboard_edits, detail_levels
from pic.planning.changes import Changes
from pic.planning.desired import Desired
from pic.planning.hosts import effective_access
from pic.planning.hosts.rules import MemberHistory
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import unconfirmed_writes
from pic.planning.ownership.memory import Memory, matches_settings
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.plan import plan_desired_hosts
from pic.report.findings import Finding
from pic.settings.kinds import (
    BY_NAME,
    CONFIG_MAP,
    RESOURCE,
    choose_register_namespace,
)
from pic.settings.parse import Settings, TargetName
from pic.settings.permissions import Permission
from pic.settings.stack_file import StackFile
from pic.snapshot import register
from pic.snapshot.assemble import RawSnapshot
from pic.targets.base.interface import (
    Declarations,
    DetailRequest,
    ReadTimeouts,
    StatusRequest,
    Target,
)
from pic.targets.base.setup import Ask, SetupResult
from pic.targets.pangolin_api import (
    declaration,
    forwarding,
    inherited_labels,
    known,
    redirects,
    rules,
    take_over,
)
from pic.targets.pangolin_api import live as publishing
from pic.targets.pangolin_api.host import PangolinHost
lazy from pic.backend.state import StateResource
lazy from pic.targets.base.hooks import TargetHooks
lazy from pic.targets.pangolin_api import (
    absences,
    doctor,
    doctor_features,
    host_reading,
    members,
    needs,
    reading,
    setup,
    state,
    status,
)
lazy from pic.targets.pangolin_api.client.connection import read_api_key
lazy from pic.targets.pangolin_api.hooks import HOOKS
lazy from pic.targets.pangolin_api.provider.resource import list_differences, select_host_settings

if TYPE_CHECKING:
    from pic.cluster.status import StatusRow
    from pic.targets.base.doctor_context import DoctorContext


class PangolinApi(Target):
    """Publishes hosts in Pangolin itself."""

    name = TargetName.PANGOLIN_API

    def read(
        self,
        raw: RawSnapshot,
        settings: Settings,
        environment: Mapping[str, str],
        timeouts: ReadTimeouts | None = None,
    ) -> RawSnapshot:
        """Return the snapshot with the organisation's resources, sites and base domains.

        If Pangolin cannot be read, the snapshot has the error in `unread` instead. The result also
        says whether a deep read is due, but single resources are read only by `read_details`. A
        snapshot that has Pangolin's contents already is returned unchanged.
        """
        if not settings.pangolin_url or raw.published is not None:
            return raw
        remembered = _find_known_organisation(raw, settings)
        interval = timedelta(hours=settings.deep_read_hours)
        last_deep_read = ""
        is_deep_read_due = False
        # The API's paths say `resource` or `public-resource`. If this is empty, pic asks which.
        resource_segment = ""
        if remembered is not None:
            last_deep_read = remembered.read
            is_deep_read_due = known.is_deep_read_due(remembered, raw.now, interval)
            if not is_deep_read_due:
                resource_segment = remembered.resource_segment
        try:
            # Roles, users and private resources are listed only if the cluster uses them.
            relevant_objects = needs.select_relevant_objects(raw, settings)
            extra_lists = needs.find_needs(relevant_objects)
            published = reading.fetch_published(
                settings, environment, timeouts, resource_segment, needs=extra_lists
            )
        except PangolinError as error:
            why = UnresponsiveTarget(settings.pangolin_url, error)
            return replace(raw, unread={**raw.unread, self.name: why})
        published = replace(published, deep_read=last_deep_read, due=is_deep_read_due)
        return replace(raw, published=published)

    def read_details(
        self, snapshot: Snapshot, plan: Plan, settings: Settings, request: DetailRequest
    ) -> Snapshot:
        """Return the snapshot with more details that the plan needs; the same object if none lacks.

        Missing lists, such as that of the roles, come first. The caller then plans and calls again.
        Next, Pangolin has to confirm what they lack. Then this reads the single resources for which
        Pangolin's list leaves open whether they are as planned.
        """
        published = snapshot.published
        if published is None:
            return snapshot
        missing_lists = needs.find_unmet_needs(snapshot, published, plan, request.memory)
        absent = absences.find_unconfirmed(
            published, request.memory.stored, request.read_options.deployed
        )
        wanted = detail_levels.choose_details_to_read(
            snapshot, plan, request.memory, request.read_options
        )
        # No question is asked twice, so that planning ends whatever the response was.
        questions = [
            question for question in wanted if question.level > published.get_level(question.row.id)
        ]
        if missing_lists == needs.NOTHING and not (absent or questions):
            return snapshot
        try:
            reader = reading.open_reader(
                settings, request.environment, request.timeouts, published.resource_segment
            )
            if missing_lists != needs.NOTHING:
                more = reading.fetch_needed_lists(reader, published, missing_lists)
            elif absent:
                more = absences.confirm_absences(reader, published, absent)
            else:
                hosts = request.reader or host_reading.ApiHostReader(reader, published.members)
                more = host_reading.fetch_readings(
                    published, questions, request.recent, hosts, snapshot.now
                )
        except PangolinError as error:
            why = UnresponsiveTarget(settings.pangolin_url, error)
            return replace(snapshot, published=None, unread={**snapshot.unread, self.name: why})
        return replace(snapshot, published=more)

    def open_host_reader(
        self,
        published: Published,
        settings: Settings,
        environment: Mapping[str, str],
        timeouts: ReadTimeouts | None,
    ) -> host_reading.ApiHostReader:
        """Connect, in order to read single resources."""
        reader = reading.open_reader(settings, environment, timeouts, published.resource_segment)
        return host_reading.ApiHostReader(reader, published.members)

    def resolve_ownership(self, snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
        """Add Pangolin's resources to the live ones, with labels on this stack's resources."""
        snapshot = publishing.resolve_ownership(snapshot, memory, settings)
        return take_over.with_offered_resources(snapshot, memory, settings)

    def list_status_rows(self, request: StatusRequest) -> Iterator[StatusRow]:
        """Yield the status of each of our hosts, as Pangolin shows it."""
        return status.list_rows(request)

    def resolve_members(self, access: Access, history: MemberHistory, snapshot: Snapshot) -> Access:
        """Return the access with each role and user under its present name in Pangolin."""
        return members.resolve_members(access, history, snapshot.published, host="").access

    def observe_foreign_host(
        self, live: LiveResource, key: tuple[str, str], snapshot: Snapshot
    ) -> LiveResource | None:
        """Return a resource of others with its access; None if another stack answers for it."""
        return publishing.observe_foreign_host(live, key, snapshot.published or Published())

    def fetch_exposed_resources(
        self, snapshot: Snapshot, settings: Settings, environment: Mapping[str, str]
    ) -> Sequence[PublicResource]:
        """Return the resources that Pangolin has now."""
        return reading.fetch_current_resources(
            settings, environment, snapshot.published or Published()
        )

    def plan(self, request: PlanRequest, notices: NoticeLog) -> Desired:
        """Return the desired state: one resource for each host.

        This also reports each host that moves from an operator to pic, and each whose access pic
        cannot manage: a shared policy decides there, pic could not read the access, or a second
        resource has the host.
        """
        snapshot = request.snapshot
        memory = request.memory
        settings = request.settings
        still_with_operator = publishing.find_operated_hosts(snapshot, memory, settings)
        host_rules = rules.ApiRules(snapshot, still_with_operator, memory)
        desired = plan_desired_hosts(request, host_rules, notices)
        asked = unconfirmed_writes.with_access_cleared(desired.resources, snapshot, memory)
        with_losses = tuple(forwarding.with_losses(asked, snapshot))
        planned = publishing.with_unlisted_hosts(snapshot, with_losses)
        taken_from_operator = publishing.find_operator_takeovers(snapshot, planned)
        unmanaged = {
            live_host.key: live_host
            for live_host in snapshot.live
            if live_host.policy.shared or live_host.access.why or live_host.ambiguity
        }
        for resource in planned:
            if live := unmanaged.get(resource.key):
                notices.put(rules.make_unmanaged_access_notice(resource, live))
            if row := taken_from_operator.get(resource.host):
                message = rules.describe_operator_takeover(resource.host, row)
                about = Ref("PangolinResource", *resource.key)
                reason = Reason.RESOURCE_TAKEN_OVER
                notices.put(Notice(reason, about, message, resource.host))
        # Without the list of private resources, pic cannot even remove a private host.
        unread = [
            snapshot.private_unread
            for live_host in snapshot.live
            if live_host.pangolin_id == publishing.UNLISTED
        ]
        return replace(desired, resources=planned, unread_lists=(*desired.unread_lists, *unread))

    def finish_plan(
        self, request: PlanRequest, desired: Desired, plan: Plan, notices: NoticeLog
    ) -> Plan:
        """Report take-overs, losses and leftovers, and note the last deep read in the register."""
        notices.put(*take_over.list_notices(request, plan, desired.conflicts))
        notices.put(*take_over.list_left_behind_notices(request, plan, desired.conflicts))
        lives = request.snapshot.live
        renamed = {live.host for live in lives if isinstance(live, PangolinHost) and live.renamed}
        notices.put(*dashboard_edits.list_repair_notices(request, plan, renamed))
        # The guard may have held a change for approval, which changes what the host loses.
        resources = forwarding.with_losses(plan.resources, request.snapshot)
        plan = replace(plan, resources=tuple(resources))
        plan = inherited_labels.with_inherited_labels(request, desired, plan, notices)
        notices.put(*redirects.list_unchecked_removals(request.snapshot, plan))
        if plan.register is None:
            return plan
        memory = request.memory
        after = known.compute_after_run(
            memory.stored, request.snapshot.published, request.settings, memory.now
        )
        return replace(plan, register=replace(plan.register, known=after))

    def check_settings(self, settings: Settings, environment: Mapping[str, str]) -> Sequence[str]:
        """Return which of URL, organisation, key and register are missing."""
        needed = (
            (
                settings.pangolin_url,
                f"{wording.name_setting('pangolinUrl')} is not set: set it to the URL of the"
                " Integration API, such as https://api.example.com",
            ),
            (
                settings.pangolin_org,
                f"{wording.name_setting('pangolinOrg')} is not set: set it to the id of the"
                " organisation, which the dashboard shows in its URL",
            ),
            (
                settings.stack_id,
                f"{wording.name_setting('stackId')} is not set: {wording.advise(Init('stackId'))}",
            ),
            (
                choose_register_namespace(settings),
                (
                    f"{wording.name_setting('registerNamespace')} is not set, so pic cannot record"
                    " which namespace owns a host. Set it to a namespace that only the platform"
                    " team can write to"
                ),
            ),
        )
        missing = [problem for value, problem in needed if not value]
        try:
            read_api_key(environment)
        except PangolinError as error:
            missing.append(str(error))
        return [
            f"{wording.name_setting('targets')} has pangolin-api, and {problem}"
            for problem in missing
        ]

    def get_connection_settings(self, settings: Settings) -> Mapping[str, str]:
        """Return the URL of the API and the organisation."""
        return {"pangolinUrl": settings.pangolin_url, "pangolinOrg": settings.pangolin_org}

    def review_setup(
        self,
        file: StackFile,
        settings: Settings,
        environment: Mapping[str, str],
        ask: Ask,
        *,
        has_site: bool,
    ) -> SetupResult:
        """Choose a site, and list the problems that would stop a run."""
        return setup.review(file, settings, environment, ask, has_site=has_site)

    def list_permissions(self, settings: Settings) -> Iterator[Permission]:
        """Yield the Kubernetes permissions with which pic sees an operator and its hosts."""
        kind = BY_NAME[RESOURCE]
        reason = "optional, to see which hosts an operator exposes"
        yield Permission(kind.group, kind.plural, "list", reason, optional=True)
        if settings.migrates:
            reason = "to see that the operator is scaled to 0"
            yield Permission("apps", "deployments", "list", reason)

    def declare(self, plan: Plan, snapshot: Snapshot, settings: Settings) -> Declarations:
        """Return the resources of a plan as declarations."""
        return declaration.build_declarations(plan, snapshot, settings)

    def has_changed_inputs(self, old: Raw, new: Raw) -> bool:
        """Say whether the provider would find a difference between two sets of inputs.

        Two spellings of the same value count as equal.
        """
        return any(list_differences(old, new))

    def select_host_settings(self, inputs: Raw) -> object:
        """Return what the inputs put in force in Pangolin."""
        return select_host_settings(inputs)

    def load_hooks(self) -> TargetHooks:
        """Return the Events of hosts."""
        return HOOKS

    def choose_parallelism(self, plan: Plan, changes: Changes, usual: int) -> int:
        """Return how many steps the engine may run in parallel: one more for each updated host.

        An update may pause until the caches of Pangolin's proxy expire, and must not keep other
        hosts waiting.
        """
        del plan
        return usual + len(changes.updated)

    def predict_live_resource(
        self, resource: Resource, number: int, settings: Settings
    ) -> LiveResource:
        """Return a planned resource as pic would read it back with the id `number`."""
        del settings
        labels = resource.labels
        pangolin_id = ResourceId(number)
        # Pangolin stores no owners. A deployment finds the source of a host again, but no Gateway.
        if labels.get(names.KIND_LABEL) == names.GATEWAY:
            labels = {**labels, names.UID_LABEL: ""}
        if resource.spec.access.private:
            pangolin_id = ResourceId.of_private(number)
        return PangolinHost(
            namespace=resource.namespace,
            name=resource.name,
            uid=str(number),
            host=resource.host,
            labels=labels,
            spec=resource.spec,
            pangolin_id=pangolin_id,
            found=resource.policy if resource.unmanaged.unseen_login else None,
        )

    def predict_rewritten_resource(
        self, live: LiveResource, resource: Resource, settings: Settings
    ) -> LiveResource:
        """Return a host after its write. It keeps what others have set, and what is unreadable."""
        if not isinstance(live, PangolinHost) or effective_access.is_replaced(resource, live):
            return super().predict_rewritten_resource(live, resource, settings)
        found = replace(resource, unmanaged=live.policy).policy
        return replace(
            live,
            namespace=resource.namespace,
            name=resource.name,
            labels=resource.labels,
            # A shared policy decides the login, whatever pic writes.
            spec=replace(resource.spec, http=replace(resource.spec.http, sso=found.sso)),
            found=replace(found, unknown=live.policy.unknown),
            credential_ids={},
            offered=False,
            renamed="",
            former_host="",
        )

    def decode(self, host: str, entry: StateResource, published: Published | None) -> Resource:
        """Return a host as the last deployment declared it, from Pulumi's state."""
        return state.decode_resource(host, entry, published)

    def examine(self, context: DoctorContext, settings: Settings) -> Iterator[Finding]:
        """Check the plugin, the URL, the key and its actions, sites and base domains."""
        yield from doctor.check_pangolin(
            context, settings, doctor_features.read_sources(context, settings)
        )


def _find_known_organisation(raw: RawSnapshot, settings: Settings) -> Known | None:
    """Return the facts about this organisation in the register of this stack."""
    found = register.parse_organisations(raw.objects.get(CONFIG_MAP, ()))
    return next(
        (organisation for organisation in found if matches_settings(organisation, settings)), None
    )


TARGET = PangolinApi()
