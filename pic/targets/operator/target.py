"""Implements the target `pangolin`: PangolinResources, which Pangolin's operator deploys."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pic.cluster import status
from pic.cluster.status import StatusRow
from pic.core import wording
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.published import Published
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.desired import Desired
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory, make_live_form
from pic.planning.ownership.live_entries import make_entry_from_live
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.plan import plan_desired_hosts
from pic.report.findings import Finding
from pic.settings.kinds import BY_NAME, RESOURCE, list_watched_namespaces
from pic.settings.parse import Settings, TargetName, Unpublish
from pic.settings.permissions import Permission
from pic.snapshot.operator_object import OperatorObject
from pic.snapshot.pangolin import parse_live_resource
from pic.targets.base.interface import Declarations, StatusRequest, Target
from pic.targets.operator import declaration, rules
lazy from pic.backend.state import StateResource
lazy from pic.cluster import listing
lazy from pic.targets.operator import doctor, hooks

if TYPE_CHECKING:
    from pic.targets.base.doctor_context import DoctorContext
    from pic.targets.base.hooks import TargetHooks

# Why pic needs each verb on PangolinResources, as docs/permissions.md lists it.
VERBS = {
    "get": "to update, delete and import objects",
    "watch": "to wait for the end of a delete",
    "create": "to create objects",
    "patch": "to update objects",
    "delete": "to delete objects",
}


class OperatorTarget(Target):
    """Exposes hosts through PangolinResources in the cluster."""

    name = TargetName.PANGOLIN
    cluster_check = "operator"

    def plan(self, request: PlanRequest, notices: NoticeLog) -> Desired:
        """Return one resource for each public host."""
        snapshot = request.snapshot
        settings = request.settings
        desired = plan_desired_hosts(request, rules.OperatorRules(snapshot, settings), notices)
        notices.put(
            *rules.check_operator_limit(snapshot, desired.resources, settings.operator_limit)
        )
        if settings.take_over:
            message = "this setting has no effect with an operator. Use the target pangolin-api"
            notices.put(Notice(Reason.TARGET_CANNOT, Ref("Setting", "", "takeOver"), message))
        return desired

    def finish_plan(
        self, request: PlanRequest, desired: Desired, plan: Plan, notices: NoticeLog
    ) -> Plan:
        """Report the edits by hand that the plan undoes, and protections that may not arrive."""
        del desired
        notices.put(*rules.check_manual_edits(request.snapshot.live, plan.resources))
        notices.put(*rules.check_gained_protections(request, plan.resources))
        return plan

    def list_status_rows(self, request: StatusRequest) -> Iterator[StatusRow]:
        """Yield the status that the operator has written into each of our objects."""
        if not request.objects:
            ours = Inventory(request.snapshot.live, request.memory).ours
            objects = (resource for resource in ours if isinstance(resource, OperatorObject))
            report = status.sort_rows(status.build_object_row(live, {}) for live in objects)
        else:
            report = status.build_report(request.objects, request.memory.ownership)
        return iter(report.rows)

    def examine(self, context: DoctorContext, settings: Settings) -> Iterator[Finding]:
        """Find the operator, and name its limits."""
        transport = context.transport or listing.connect(settings, context.environment)
        return doctor.check_operator(transport, settings)

    def check_settings(self, settings: Settings, environment: Mapping[str, str]) -> Sequence[str]:
        """Return the problem of a block that would come too late."""
        del environment
        if settings.unpublish is Unpublish.OFF or not settings.owner_references:
            return ()
        return (
            (
                f"{wording.name_setting('unpublish')} is block,"
                f" but with {wording.name_setting('ownerReferences')} Kubernetes deletes each"
                " PangolinResource together with its Ingress, before pic can block the host."
                f" Set {wording.name_setting('ownerReferences')} to false,"
                f" or {wording.name_setting('unpublish')} to off"
            ),
        )

    def list_permissions(self, settings: Settings) -> Iterator[Permission]:
        """Yield each verb on PangolinResources, in the namespaces of the Ingresses."""
        kind = BY_NAME[RESOURCE]
        for namespace in list_watched_namespaces(settings):
            for verb, reason in VERBS.items():
                yield Permission(kind.group, kind.plural, verb, reason, namespace)

    def declare(self, plan: Plan, snapshot: Snapshot, settings: Settings) -> Declarations:
        """Return the PangolinResources of a plan as declarations."""
        return declaration.build_declarations(plan, snapshot.cluster_id, settings)

    def load_hooks(self) -> TargetHooks:
        """Return the checks of the owner, and the Events."""
        return hooks.HOOKS

    def decode(self, host: str, entry: StateResource, published: Published | None) -> Resource:
        """Return the object as it was declared."""
        del host, published
        return make_live_form(parse_live_resource(entry.inputs))

    def predict_live_resource(
        self, resource: Resource, number: int, settings: Settings
    ) -> LiveResource:
        """Return the object that pic would apply."""
        owners = resource.owners if settings.owner_references else ()
        return OperatorObject(
            resource.namespace,
            resource.name,
            str(number),
            host=resource.host,
            labels=resource.labels,
            owners=owners,
            spec=resource.spec,
            managed=True,
        )

    def build_host_entry(self, host: str, entry: StateResource, published: Published) -> HostEntry:
        """Return the object as the register would have it, with its Ingresses."""
        del published
        return replace(make_entry_from_live(parse_live_resource(entry.inputs)), host=host)


TARGET = OperatorTarget()
