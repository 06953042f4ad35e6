"""Reads single resources of Pangolin, for the details that its list of resources does not show."""

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from typing import Any, cast

from pic.core.errors import PangolinError
from pic.core.json_values import as_str
from pic.model.access_control.access import Access, AccessRule
from pic.model.access_control.policy import LISTS, MEMBERS, AccessPolicy, Part
from pic.model.published import (
    Detail,
    DetailLevel,
    HostReading,
    Members,
    PublicResource,
    Published,
    Question,
)
from pic.model.resource_id import ResourceId
from pic.targets.base.interface import HostReader
from pic.targets.pangolin_api import access, forwarding, reading, redirects
from pic.targets.pangolin_api.client import (
    model,
    naming,
    old_members,
    parse,
    policies,
    readback,
    targets,
)
from pic.targets.pangolin_api.client.connection import IN_FLIGHT
from pic.targets.pangolin_api.client.errors import (
    GoneError,
    NoRouteError,
    RejectedError,
    is_not_allowed,
)
from pic.targets.pangolin_api.client.reading import Reader, ResourceReader, contradicts_row

_LISTS = {DetailLevel.RULES: (Part.RULES,), DetailLevel.PROTECTION: policies.PROTECTION}
# The lists of roles, users, share links and redirects serve all hosts.
# Before 1.18, the first two take two tries, but there are no redirects.
_SHARED_REQUESTS = 5


class ApiHostReader:
    """Answers questions about single resources, over one connection."""

    def __init__(self, reader: Reader, members: Members | None) -> None:
        self._reader = reader
        self._members = members
        self._interned_by_repr: dict[str, Any] = {}

    @property
    def requests(self) -> int:
        """How many requests the reader has sent."""
        return self._reader.connection.sent

    def compute_batch_size(self, budget: int) -> int:
        """Return how many hosts to read at once, so that even the costliest stay in a budget."""
        hosts = (budget - _SHARED_REQUESTS) // policies.MOST_REQUESTS
        return max(0, min(IN_FLIGHT, hosts))

    def read(self, questions: Sequence[Question], now: str) -> dict[ResourceId, HostReading]:
        """Return the readings. A resource that does not exist any more has none.

        Raises:
            PangolinError: Pangolin does not answer.
        """
        if self._members is None and any(
            question.level is DetailLevel.WHOLE for question in questions
        ):
            self._members = reading.fetch_members(self._reader)
        with ThreadPoolExecutor(IN_FLIGHT) as pool:
            results = list(pool.map(partial(self._read_host, now=now), questions))
        return {result.question.row.id: result for result in results if result}

    def _read_host(self, question: Question, now: str) -> HostReading | None:
        """Read one resource; None if it does not exist any more.

        If Pangolin rejects a request, the reading has the reason in `problem`.
        """
        try:
            if question.level < DetailLevel.SETTINGS:
                policy = self._fetch_policy(question)
                return HostReading(question, now, policy, failure=_find_read_failure(policy))
            reader = self._reader.make_resource_reader(question.row)
            question = replace(question, row=self._fetch_current_row(reader))
            live, policy = self._fetch_settings_and_policy(reader, question)
            members_if_old = None
            if isinstance(live, model.Live) and _may_lose_members(question, policy):
                members_if_old = old_members.fetch_members(reader, live, question.row)
        except GoneError:
            return None
        except RejectedError as error:
            # The run goes on without this host: a block needs only the list.
            return HostReading(question, now, problem=str(error), failure=_describe_failure(error))
        if isinstance(live, RejectedError):
            failure = _describe_failure(live) or _find_read_failure(policy)
            return HostReading(
                question=question, at=now, policy=policy, problem=str(live), failure=failure
            )
        detail = _build_detail(
            live, access.convert_live_access(live, question.managed, self._members)
        )
        redirects_failure = ""
        if question.level is DetailLevel.WHOLE:
            detail, redirects_failure = _with_redirects(detail, reader, live)
        problem = ""
        # For a resource without backends, the next update sends every switch that is unknown.
        if live.targets or live.unread:
            problem = readback.describe_unknown_access(live, question.managed)
        detail = replace(
            detail,
            access=self._intern_value(detail.access, detail.access.rules or ()),
            role_ids=self._intern_value(detail.role_ids),
            members_if_old=members_if_old,
        )
        return HostReading(
            question=question,
            at=now,
            policy=self._intern_value(policy, policy.rules),
            detail=detail,
            problem=problem,
            failure=_find_read_failure(policy) or redirects_failure,
        )

    def _fetch_policy(self, question: Question) -> AccessPolicy:
        """Read the policy of a resource, for the levels below SETTINGS."""
        row = question.row
        if question.level is DetailLevel.POLICY:
            return policies.fetch_lists(self._reader, row, self._members, question.managed)
        return policies.fetch_policy(self._reader, row, self._members, _LISTS[question.level])

    def _intern_value[T](self, value: T, rules: Sequence[AccessRule] = ()) -> T:
        """Return one object for equal values. The watcher keeps a reading of every host."""
        # `repr` leaves out how the value's rules are spelt, on which the host's digests depend.
        key = repr((value, [rule.written for rule in rules]))
        return cast("T", self._interned_by_repr.setdefault(key, value))

    def _fetch_current_row(self, reader: ResourceReader) -> PublicResource:
        """Return the row of a resource, which is read again if the resource itself contradicts it.

        Someone has then edited it since the list. With the old row, the plan would take that edit
        for a difference that it may repair, and the guard would not see it.

        Raises:
            GoneError: Pangolin does not have the resource any more.
            PangolinError: The resource has changed once more.
        """
        row = reader.row
        if row.private:
            return row  # only the list has its settings
        try:
            live = reader.fetch_bare_resource(row.id)
        except RejectedError:
            return row  # the reading meets this refusal too, and reports it
        if not contradicts_row(live, row):
            return row
        for current in self._reader.fetch_host_resources(live.host):
            if current.id == row.id:
                return current
        raise PangolinError(f"{row.host} changed while pic was reading it. Run pic again")

    def _fetch_settings_and_policy(
        self, reader: Reader, question: Question
    ) -> tuple[model.Live | RejectedError, AccessPolicy]:
        """Read the settings of a resource and its policy, for the levels SETTINGS and WHOLE.

        At the level WHOLE, Pangolin's refusal may stand in place of the settings.
        """
        row = question.row
        managed = question.managed
        if question.level is DetailLevel.WHOLE:
            return policies.fetch_resource_and_policy(reader, row, self._members, managed)
        reader = reader.make_resource_reader(row)
        live = policies.fetch_existing_resource(reader, row, managed)
        return live, policies.fetch_rest_of_policy(reader, live, row, self._members, managed)


def _with_redirects(detail: Detail, reader: ResourceReader, live: model.Live) -> tuple[Detail, str]:
    """Return the settings with the host's redirects, and why a permitted request has failed."""
    # Redirects came with the same release as that field.
    if live.port or parse.IDENTITY_HEADERS not in live.fields:
        return detail, ""
    try:
        found = redirects.select_redirects(reader.fetch_redirects(), reader.row)
    except (RejectedError, NoRouteError) as error:
        return replace(detail, redirects_unread=str(error)), _describe_failure(error)
    return replace(detail, redirects=found), ""


def _may_lose_members(question: Question, policy: AccessPolicy) -> bool:
    """Say whether the members of a public host are to change, or pic has yet to take it over."""
    row = question.row
    if row.port or row.private:
        return False
    return not (row.is_of_pic or naming.is_unfinished(row)) or any(
        (wanted := getattr(question.managed, part)) is not None
        and set(wanted) != set(getattr(policy, part))
        for part in MEMBERS
    )


def _describe_failure(error: PangolinError) -> str:
    """Return the message of an error; empty if the key may not send the request."""
    return "" if is_not_allowed(error) else str(error)


def _find_read_failure(policy: AccessPolicy) -> str:
    """Return why pic could not read a part that the key may list; empty if there is none."""
    return next((why for part, why in policy.unknown.items() if part not in policy.unlistable), "")


def fetch_readings(
    published: Published,
    questions: Sequence[Question],
    recent: Mapping[ResourceId, HostReading],
    reader: HostReader,
    now: str,
) -> Published:
    """Return `published` with a reading for each question, and without resources deleted meanwhile.

    A reading in `recent` that covers its question is reused, so that no request is sent for it.

    Raises:
        PangolinError: Pangolin does not answer.
    """
    readings = {}
    for question in questions:
        earlier = recent.get(question.row.id)
        if earlier and earlier.covers(question):
            readings[question.row.id] = _narrow_reading(earlier, question)
    fresh = reader.read(
        [question for question in questions if question.row.id not in readings], now
    )
    readings |= fresh
    # A reading has a newer row if the resource has contradicted the one in the list.
    newer_rows = {number: reading.question.row for number, reading in fresh.items()}
    gone = {question.row.id for question in questions} - readings.keys()
    rows = (newer_rows.get(row.id, row) for row in published.resources if row.id not in gone)
    return replace(
        published,
        resources=tuple(rows),
        readings={**published.readings, **readings},
    )


def _narrow_reading(earlier: HostReading, question: Question) -> HostReading:
    """Return an earlier, deeper reading, cut down to the parts that `question` asks for.

    The plan, and the digests by which users approve changes, must be those of a run without the
    earlier reading. So each part that is not asked for is reset to what Pangolin's list shows.
    """
    if earlier.policy is None or question.level is earlier.question.level:
        return earlier
    unasked = {Part.LINKS, Part.CLIENTS}
    if not earlier.policy.shared:  # a shared policy comes in one response
        if question.level in _LISTS:
            unasked.update(part for part in LISTS if part not in _LISTS[question.level])
        else:
            unasked.update(part for part in MEMBERS if getattr(question.managed, part) is None)
        if question.level is DetailLevel.POLICY and not question.managed.rules:
            unasked.add(Part.BLOCKED)
    policy = earlier.policy.with_parts_from(policies.build_listed_policy(question.row), unasked)
    if question.level < DetailLevel.SETTINGS:
        return HostReading(question, earlier.at, policy, failure=_find_read_failure(policy))
    if earlier.detail is None:
        # Only the level WHOLE goes on to the policy after Pangolin has refused the settings.
        return replace(earlier, question=question, policy=None)
    detail = replace(earlier.detail, redirects=(), redirects_unread="")
    return replace(earlier, question=question, policy=policy, detail=detail)


def _build_detail(live: model.Live, asked: Access) -> Detail:
    """Return the settings of a resource as planning needs them. `asked` is its access, as read."""
    fields = live.fields
    in_force = live.rules_in_force
    phrases = forwarding.describe_settings(fields, is_port=bool(live.port))
    if any(targets.has_own_request(live_backend.fields) for live_backend in live.targets):
        phrases[forwarding.CHECK_REQUEST] = "the method, scheme or host name of a health check"
    vital_checks = {}
    for live_backend in live.targets:
        if parts := targets.list_vital_check_parts(live_backend.fields):
            backend = targets.decode_backend(live_backend.fields)
            vital_checks[backend.ip, backend.port, backend.path] = parts
    return Detail(
        enabled=live.get_flag(model.ENABLED) is not False,
        sso=live.get_flag(model.SSO),
        domain_id=as_str(fields.get("domainId")),
        targets=tuple(targets.decode_backend(live_backend.fields) for live_backend in live.targets),
        access=asked,
        policy=live.policy or 0,
        hides_users=live.hides_users is not None,
        role_ids=live.roles,
        user_ids=live.users,
        forwarding=phrases,
        vital_checks=vital_checks,
        disabled_rules=tuple(rule.planned for _, rule in live.rules if rule not in in_force),
        headers=forwarding.parse_header_names(fields),
    )
