"""Implements the target `pihole`: local DNS records in a Pi-hole."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pic.backend.state import StackState
from pic.core import credentials, wording
from pic.core.errors import PiholeError
from pic.model.plan import Plan
from pic.model.read_failures import UnresponsiveTarget
from pic.model.resources import LiveRecord
from pic.model.snapshot import Snapshot
from pic.planning.changes import Changes
from pic.planning.desired import Desired
from pic.planning.dns import records as dns_records
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import change_reasons, markers
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.report.findings import Finding
from pic.settings.kinds import BY_NAME, HTTP_ROUTE, INGRESS, list_watched_namespaces
from pic.settings.parse import PiholeApi, Settings, TargetName
from pic.settings.permissions import Permission
from pic.snapshot.assemble import RawSnapshot
from pic.targets.base.hooks import TargetHooks
from pic.targets.base.interface import Declarations, ReadTimeouts, Target
from pic.targets.pihole import declaration
from pic.targets.pihole.client import connect, http, lock
from pic.targets.pihole.hooks import HOOKS
from pic.targets.pihole.live import (
    decide_owners_by_register,
    decide_owners_by_state,
    select_own_records,
)
lazy from pic.targets.pihole import doctor, setup

if TYPE_CHECKING:
    from pic.settings.stack_file import StackFile
    from pic.targets.base.doctor_context import DoctorContext
    from pic.targets.base.setup import Ask, SetupResult


class PiholeTarget(Target):
    """Registers DNS records through Pi-hole's API."""

    name = TargetName.PIHOLE

    def read(
        self,
        raw: RawSnapshot,
        settings: Settings,
        environment: Mapping[str, str],
        timeouts: ReadTimeouts | None = None,
    ) -> RawSnapshot:
        """Add the records of Pi-hole, or the reason why they could not be read.

        A snapshot that has either of them already is returned unchanged.
        """
        if not settings.pihole_url or raw.records is not None or self.name in raw.unread:
            return raw
        session = None if timeouts is None else _make_session_timeouts(timeouts)
        try:
            reading = connect.read_contents(settings, raw.cluster_id, environment, session)
        except PiholeError as error:
            why = UnresponsiveTarget(settings.pihole_url, error)
            return replace(raw, unread={**raw.unread, self.name: why})
        return replace(raw, records=reading.records, shadows=reading.shadows)

    def ping(self, settings: Settings, timeouts: ReadTimeouts) -> bool:
        """Ask Pi-hole, unless a run on this machine is working with it."""
        return connect.ping(settings, _make_session_timeouts(replace(timeouts, lock=0.0)))

    def resolve_ownership(self, snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
        """Decide by the register whose the records are."""
        return decide_owners_by_register(snapshot, memory, settings)

    def resolve_ownership_by_state(
        self, snapshot: Snapshot, state: StackState | None, settings: Settings
    ) -> Snapshot:
        """Take the records of the state as ours, if their markers do not say so."""
        return decide_owners_by_state(snapshot, state, settings)

    def plan(self, request: PlanRequest, notices: NoticeLog) -> Desired:
        """Return one record for each host and address family."""
        desired = dns_records.plan_records(
            request.snapshot, request.settings, notices, request.memory
        )
        dns_records.report_lost_records(request, desired.records, notices)
        live = request.snapshot.records or ()
        url = request.settings.pihole_url
        notices.put(*markers.make_left_record_notices(live, desired.records, url))
        return replace(
            desired, removal_reasons=change_reasons.explain_record_removals(request, desired)
        )

    def check_settings(self, settings: Settings, environment: Mapping[str, str]) -> Sequence[str]:
        """Return which of URL, address and password are missing."""
        or_url = ", or PIHOLE_URL"
        or_address = ", or DEFAULT_TARGET_IP,"
        if wording.is_component():
            # A component takes no setting from the environment.
            or_url = or_address = ""
        needed = (
            (
                settings.pihole_url,
                f"{wording.name_setting('piholeUrl')} is not set: set it{or_url}",
            ),
            (
                settings.pihole_target_ip
                or settings.controllers
                or settings.reads_kind(HTTP_ROUTE),
                f"{wording.name_setting('piholeTargetIp')} is not set:"
                f" set it{or_address} to the IPv4 address for records whose Ingress names none."
                " With the value status, each record gets the address of its ingress controller",
            ),
            (
                credentials.is_given(connect.PASSWORD, environment)
                or environment.get(connect.TOKEN),
                f"the password of Pi-hole is not set: set {connect.PASSWORD} or {connect.TOKEN} in"
                " the environment; an app password needs webserver.api.app_sudo",
            ),
        )
        return [
            f"{wording.name_setting('targets')} has pihole, and {problem}"
            for value, problem in needed
            if not value
        ]

    def review_setup(
        self,
        file: StackFile,
        settings: Settings,
        environment: Mapping[str, str],
        ask: Ask,
        *,
        has_site: bool,
    ) -> SetupResult | None:
        """Check that pic can log in to Pi-hole. Nothing changes there."""
        del file, ask, has_site
        return setup.check_login(settings, environment, self.check_settings(settings, environment))

    def get_connection_settings(self, settings: Settings) -> Mapping[str, str]:
        """Return the URL of Pi-hole and the API that pic uses."""
        return {"piholeUrl": settings.pihole_url, "piholeApi": str(settings.pihole_api)}

    def list_permissions(self, settings: Settings) -> Iterator[Permission]:
        """Yield `patch` on Ingresses: pic annotates them with the hosts that Pi-hole has."""
        if settings.pihole_annotate:
            kind = BY_NAME[INGRESS]
            for namespace in list_watched_namespaces(settings):
                reason = "to record which hosts Pi-hole has"
                yield Permission(kind.group, kind.plural, "patch", reason, namespace)

    def declare(self, plan: Plan, snapshot: Snapshot, settings: Settings) -> Declarations:
        """Return the records of a plan as declarations."""
        return declaration.build_declarations(plan, snapshot, settings)

    def load_hooks(self) -> TargetHooks:
        """Return the Events of records."""
        return HOOKS

    def choose_parallelism(self, plan: Plan, changes: Changes, usual: int) -> int:
        """Ask for many steps in a run with records: the provider batches them."""
        return declaration.RECORDS_AT_ONCE if plan.records or changes.records else usual

    def uses_markers(self, settings: Settings) -> bool:
        """Say whether the interface has comments."""
        return settings.pihole_api is not PiholeApi.DNS_LOCAL

    def select_own_records(
        self, state: StackState, records: Sequence[LiveRecord], settings: Settings
    ) -> Sequence[LiveRecord]:
        """Return the records that a marker or the state proves to be ours."""
        return select_own_records(state, records, marked=self.uses_markers(settings))

    def examine(self, context: DoctorContext, settings: Settings) -> Iterator[Finding]:
        """Check that the plugin starts, and that pic can log in to Pi-hole and write there."""
        yield from doctor.check_pihole(context, settings)


def _make_session_timeouts(timeouts: ReadTimeouts) -> connect.SessionTimeouts:
    # Sending a request may take as long as its response.
    request = http.HttpTimeouts(timeouts.connect, timeouts.response, timeouts.response)
    return connect.SessionTimeouts(lock.LockTimeouts(timeouts.lock), request)


TARGET = PiholeTarget()
