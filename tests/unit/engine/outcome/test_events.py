"""Tests what pic reads from the events of the engine."""

import json

import pytest

from pic.core import envelope
from pic.core.errors import FailureClass, PicError, PiholeError, SettingsError
from pic.engine.outcome.events import Failure, Outcome, describe_counts
from pic.model.resource_types import RECORD_TYPE
from tests.support.deployed import URN, urn
from tests.support.events import event_line, failure_event, message_event, step_event, taken_events
from tests.support.wording import says

A, B, C = "a.example.com", "b.example.com", "c.example.com"


def outcome_of(*lines: str) -> Outcome:
    outcome = Outcome()
    for line in lines:
        outcome.add_line(line)
    return outcome


def test_steps_are_grouped_by_operation_in_the_order_in_which_they_begin() -> None:
    outcome = outcome_of(
        step_event("create", urn(B)),
        step_event("create", urn(A)),
        step_event("create-replacement", urn(C)),
        step_event("same", f"{URN}pulumi:pulumi:Stack::pic-prod"),
        event_line("resOutputsEvent", metadata={"op": "create", "urn": urn(A)}),
        event_line("resOpFailedEvent", metadata={"op": "create", "urn": urn(B)}),
        event_line("resOutputsEvent", metadata={"op": "create", "urn": f"{URN}pulumi:x:Y::z"}),
        event_line("resOutputsEvent", metadata={}),
    )

    assert outcome == Outcome(
        steps={
            "create": [urn(B), urn(A)],
            "create-replacement": [urn(C)],
            "same": [f"{URN}pulumi:pulumi:Stack::pic-prod"],
        },
        done=frozenset({A}),
        failed_urns=[urn(B)],
        running={urn(C): "create-replacement"},
    )
    assert outcome.list_hosts("create", "create-replacement", "delete") == (A, B, C)
    assert outcome.list_hosts("same") == ()


@pytest.mark.parametrize(
    "line",
    [
        "",
        "Updating (prod)",
        '{"version": 3, "deployment": {}}',
        event_line("preludeEvent", config={}),
        event_line("resourcePreEvent", metadata={"urn": urn(A)}),
        "[]",
        message_event("info", "all is well")[:-9],
        event_line("diagnosticEvent")[:-3] + "7}",
        event_line("summaryEvent", resourceChanges={"create": 2}),
    ],
)
def test_lines_that_are_no_relevant_event_are_ignored(line: str) -> None:
    assert outcome_of(line) == Outcome()


def test_a_failed_resource_has_the_message_of_the_engine_without_colours() -> None:
    outcome = outcome_of(
        step_event("create", urn(A)),
        step_event("create", urn(B)),
        *taken_events("refresh", urn(C)),
        *taken_events("update", urn(C)),
        failure_event(B),
        failure_event(A),
        message_event("error", "<{%reset%}>it is wrong<{%reset%}>\n", urn(B)),
        message_event("error", "in two ways", urn(B)),
        message_event("error", "elsewhere", urn(C)),
        message_event("error", "update failed"),
        message_event("warning", "<{%fg 3%}>take care"),
        message_event("info#err", "noise"),
    )

    silent, explained = outcome.failures
    assert (silent.host, explained) == (A, Failure(B, "it is wrong\nin two ways"))
    assert says(silent.message)
    assert list(outcome.list_other_errors()) == ["elsewhere", "update failed"]
    assert outcome.warnings == ["take care"]
    assert outcome.changed == {"update": 1}


def test_a_step_that_has_only_begun_is_not_taken() -> None:
    outcome = outcome_of(step_event("create", urn(A)), *taken_events("create", urn(B)))

    assert (outcome.changed, outcome.taken, outcome.done) == ({"create": 1}, {B}, {B})


def test_the_order_of_fields_and_the_spacing_of_an_event_do_not_matter() -> None:
    step = {"metadata": {"urn": urn(A), "op": "delete"}}
    lines = (
        json.dumps({it: step, "sequence": 1}) for it in ("resourcePreEvent", "resOutputsEvent")
    )

    assert outcome_of(*lines).changed == {"delete": 1}


def test_a_refresh_that_finds_a_change_has_written_nothing() -> None:
    found = event_line("resOutputsEvent", metadata={"op": "update", "urn": urn(A)})
    summary = event_line("summaryEvent", resourceChanges={"update": 1})

    outcome = outcome_of(step_event("refresh", urn(A)), found, summary)

    assert (outcome.changed, outcome.done, outcome.is_understood) == ({}, set(), True)


def test_a_failure_names_its_finalizer_and_not_the_hook() -> None:
    outcome = outcome_of(
        message_event(
            "info",
            envelope.pack(
                f"waiting for Kubernetes to delete x/y of {A} (finalizer keep)",
                {envelope.WAITS_FOR: A},
            ),
        ),
        *map(failure_event, (A, B, C)),
        message_event("error", "timed out waiting for the condition", urn(A)),
        message_event("error", "timed out waiting for the condition", urn(B)),
        message_event("error", 'before hook "pic:before-create" failed: denied', urn(C)),
    ).merge_earlier(Outcome())

    first, second, third = (it.message for it in outcome.failures)
    assert (f"x/y of {A} (finalizer keep)" in first, "keep" in second) == (True, False)
    assert third == "denied"


def test_an_outcome_without_events_has_no_failures() -> None:
    assert (
        outcome_of().failures,
        list(outcome_of().list_other_errors()),
        outcome_of().changed,
    ) == (
        (),
        [],
        {},
    )


@pytest.mark.parametrize(
    ("message", "kind", "after"),
    [
        ("the server has received TooManyRequests", FailureClass.RATE_LIMITED, 60),
        ("HTTP 429", FailureClass.RATE_LIMITED, 60),
        ("client rate limiter Wait returned an error", FailureClass.RATE_LIMITED, 60),
        ('PangolinResource "x" is invalid: spec.name: Required value', FailureClass.INVALID, None),
        ('admission webhook "w" denied the request: no', FailureClass.INVALID, None),
        ('"x" is forbidden: denied request: no bad hosts', FailureClass.INVALID, None),
        ('pangolinresources is forbidden: User "x" cannot create', FailureClass.AUTH, None),
        ("Unauthorized", FailureClass.AUTH, None),
        ("dial tcp 10.0.0.1:6443: connection refused", FailureClass.TEMPORARY, None),
        ("port 4290 is taken", FailureClass.TEMPORARY, None),
    ],
)
def test_the_class_of_a_failure_is_read_from_its_message(
    message: str, kind: FailureClass, after: int | None
) -> None:
    failure = Failure.from_engine(A, [message])

    assert (failure.kind, failure.retry_after, failure.target) == (kind, after, "pangolin")


def test_counts_of_operations_are_shown_as_text() -> None:
    assert describe_counts({}) == ""
    counts = {"update": 2, "create": 3, "delete": 1, "import": 4, "import-replacement": 1}

    assert says(describe_counts(counts), 5, 3, 1, 2)


def test_a_replacement_is_one_change_in_the_text() -> None:
    counts = {"replace": 5, "create-replacement": 5, "delete-replaced": 5, "discard": 1}

    assert says(describe_counts(counts), "discard", 1, 5)


RECORD = f"{URN}{RECORD_TYPE}::{A}/A"
PIHOLE = f"{URN}pulumi:providers:pihole::pihole"


def test_records_count_as_changed_and_their_failures_keep_their_class() -> None:
    outcome = outcome_of(
        *taken_events("create", urn(A)),
        step_event("create", RECORD),
        *taken_events("create", RECORD.replace("/A", "/AAAA")),
        step_event("create", PIHOLE),
        event_line("resOpFailedEvent", metadata={"op": "create", "urn": RECORD}, status=2),
        event_line("resOpFailedEvent", metadata={"op": "create", "urn": PIHOLE}, status=2),
        message_event("error", "it is busy [rateLimited, retry after 30 s]\n", RECORD),
    )

    assert outcome.changed == {"create": 2}
    first, second = outcome.failures
    assert (first, second.host, second.target) == (
        Failure(f"{A}/A", "it is busy", "pihole", FailureClass.RATE_LIMITED, 30),
        "pihole",
        "pihole",
    )
    assert (first.kind, first.retry_after) == (FailureClass.RATE_LIMITED, 30)
    assert first.message == "it is busy"


@pytest.mark.parametrize(
    ("error", "message", "kind", "after"),
    [
        (PiholeError("away"), "away [temporary]", FailureClass.TEMPORARY, None),
        (PiholeError("no", kind=FailureClass.AUTH), "no [auth]", FailureClass.AUTH, None),
        (
            PiholeError("busy", kind=FailureClass.RATE_LIMITED, retry_after=60),
            "busy [rateLimited, retry after 60 s]",
            FailureClass.RATE_LIMITED,
            60,
        ),
        (
            PiholeError("busy", kind=FailureClass.RATE_LIMITED),
            "busy [rateLimited]",
            FailureClass.RATE_LIMITED,
            60,
        ),
        (SettingsError(["odd"]), "odd [invalid]", FailureClass.INVALID, None),
    ],
)
def test_the_class_of_an_error_survives_its_way_through_the_engine(
    error: PicError, message: str, kind: FailureClass, after: int | None
) -> None:
    failure = Failure.from_engine(A, [envelope.pack_error(error)])

    assert envelope.pack_error(error) == message
    assert (failure.message, failure.kind, failure.retry_after) == (str(error), kind, after)


@pytest.mark.parametrize(
    "message",
    [
        "unable to create new content in namespace preview because it is being terminated",
        'server-side apply failed: namespaces "preview" not found',
    ],
)
def test_what_fails_because_its_namespace_is_going_is_no_failure(message: str) -> None:
    outcome = outcome_of(
        step_event("create", urn(A)),
        step_event("create", urn(B)),
        failure_event(A),
        failure_event(B),
        message_event("error", message, urn(A)),
        message_event("error", "it is wrong", urn(B)),
    )

    assert outcome.pardoned == (Failure.from_engine(A, [message]),)
    assert outcome.failures == (Failure(B, "it is wrong"),)
    assert outcome.changed == {}


UPDATED = taken_events("update", urn(A))
STACK_MADE = taken_events("create", f"{URN}pulumi:pulumi:Stack::pic-prod")
REPLACED = [
    line
    for operation in ("create-replacement", "replace", "delete-replaced")
    for line in taken_events(operation, urn(A))
]


@pytest.mark.parametrize(
    ("lines", "summary", "is_understood"),
    [
        (UPDATED, {"update": 1, "same": 4}, True),
        (REPLACED, {"replace": 1}, True),
        ([*STACK_MADE, STACK_MADE[1]], {"create": 1}, True),
        (UPDATED, {"update": 3}, False),
        (UPDATED, {"same": 1}, False),
        (UPDATED[1:], {"update": 1}, False),
        ([*UPDATED, step_event("update", urn(B))], {"update": 1}, False),
        (REPLACED[:-1], {"replace": 1}, False),
        ([step_event("refresh", urn(A)), UPDATED[1]], {"update": 2}, False),
    ],
)
def test_events_are_understood_if_their_counts_equal_the_summary(lines, summary, is_understood):
    outcome = outcome_of(*lines, event_line("summaryEvent", resourceChanges=summary))

    assert outcome.is_understood is is_understood
