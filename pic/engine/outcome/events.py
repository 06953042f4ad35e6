"""Reads the outcome of a run from the engine's events, which are JSON lines (`pulumi … --json`)."""

import contextlib
import json
import re
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from pic.backend.obstacles import STACK_TYPE, is_bookkeeping
from pic.core import envelope
from pic.core.errors import EngineError, FailureClass, PicError, TargetError
from pic.core.json_values import MalformedError, Raw, as_map, as_str
from pic.model.names import BUCKET_TYPE
from pic.model.resource_types import KIND, RECORD_TYPE, is_host
from pic.model.resources import make_record_id
from pic.planning.changes import Changes
from pic.targets import registry as targets
from pic.targets.base.interface import Target

_TIMED_OUT = "timed out waiting for the condition"
_GAVE_UP = "gave up {}. Kubernetes deletes the object once its finalizers are removed"
RATE_LIMITED_SECONDS = 60
UNREGISTERED = "the register could not be written, so pic changed no host and no DNS record"
UNCHANGED = ("same", "read", "refresh")
OPERATION_LABELS = {
    "create": "created",
    "create-replacement": "replaced",
    "delete": "deleted",
    "import": "adopted",
    "import-replacement": "adopted",
    "update": "updated",
}
# Steps of a replacement that end with another step, which counts.
REPLACEMENT_PARTS = ("delete-replaced", "replace")
# The summary counts every step of these operations. It counts a replacement once, as `replace`.
_SUMMED = frozenset({"create", "delete", "import", "replace", "update"})
# The last message of an engine that has run to its end, although steps have failed.
_CLOSING_LINE = "update failed"

# The engine's prefix before the error of a preview, a hook, or a resource changed in part.
_PREAMBLE = re.compile(
    r'\A(?:Preview failed: |1 error occurred:\s*\* |before hook "pic:[\w-]+" failed: )+'
)
# Phrases in the API server's responses, which the messages of the Kubernetes plugin quote.
_CLASSES = (
    ("rateLimited", r"too ?many ?requests|\b429\b|rate.?limit"),
    (
        "invalid",
        r"\bis invalid\b|invalid:|denied (the )?request|\b422\b|bad request",
    ),
    ("auth", r"forbidden|unauthorized|\b40[13]\b"),
)
# The API server creates nothing in a namespace that is being deleted, or is gone by now. Its
# Ingresses go as well, so a resource that fails for this reason is no failure.
_NAMESPACE_GONE = re.compile(
    r'because it is being terminated|namespaces \\?"[^"]+" not found', re.IGNORECASE
)


@dataclass(frozen=True, slots=True)
class Failure:
    """A resource that failed: the engine could not create, update or delete it.

    Attributes:
        host: Its host, or the name of a record, such as `app.example.com/A`.
        retry_after: Seconds to wait before a retry; None if unknown.
    """

    host: str
    message: str
    target: str = "pangolin"
    kind: FailureClass = FailureClass.TEMPORARY
    retry_after: int | None = None

    @classmethod
    def from_engine(cls, host: str, errors: Iterable[str], target: str = "pangolin") -> Failure:
        """Return the failure of a resource from the errors that the engine has reported for it."""
        unpacked = [envelope.unpack(error) for error in errors]
        message = "\n".join(error_text for error_text, _ in unpacked) or "the engine gave no reason"
        fields = {key: value for _, error_fields in unpacked for key, value in error_fields.items()}
        try:
            kind = FailureClass(fields.get(envelope.CLASS))
            seconds = int(fields.get(envelope.RETRY_AFTER, 0))
        except ValueError:
            kind = _guess_failure_class(message)
            seconds = 0
        return cls(host, message, target, kind, _choose_retry_delay(kind, seconds))


def _guess_failure_class(message: str) -> FailureClass:
    for name, pattern in _CLASSES:
        if re.search(pattern, message, re.IGNORECASE):
            return FailureClass(name)
    return FailureClass.TEMPORARY


def _choose_retry_delay(kind: FailureClass, seconds: int | None) -> int | None:
    return seconds or (RATE_LIMITED_SECONDS if kind is FailureClass.RATE_LIMITED else None)


@dataclass(slots=True, kw_only=True)
class Outcome:
    """Gathers the events of one engine run.

    Attributes:
        steps: The resources of each operation, such as `create`, as the engine begins them.
        done: The hosts and records whose change has ended.
        warnings: Warnings of the engine and the program.
        failed_urns: The resources that failed, once for each step that failed.
        errors: The error messages by the resource that they are about, or by an empty text.
        running: The operation of each step that has begun and not ended, by URN. Only the end of a
            step says that the engine has taken it.
        waits: The program's message about the cause of a slow step, by host.
        summary: The number of steps of each operation, as the engine gives it at its end; None
            before that.
        ended: How many steps of each operation have ended. In `pulumi refresh`, a step ends as
            the operation that describes what it has found.
    """

    steps: dict[str, list[str]] = field(default_factory=dict)
    done: set[str] = field(default_factory=set)
    warnings: list[str] = field(default_factory=list)
    failed_urns: list[str] = field(default_factory=list)
    errors: dict[str, list[str]] = field(default_factory=dict)
    running: dict[str, str] = field(default_factory=dict)
    waits: dict[str, str] = field(default_factory=dict)
    summary: Raw | None = field(default=None, compare=False)
    ended: Counter[str] = field(default_factory=Counter, compare=False)

    def add_line(self, line: str) -> None:
        """Add one line of the engine's output."""
        # The last line of a killed engine may be incomplete. `is_understood` notices other gaps.
        with contextlib.suppress(ValueError, MalformedError):
            for kind, event in as_map(json.loads(line), "event").items():
                if kind.endswith("Event"):
                    self._add_event(kind, as_map(event, kind))

    def note_preview_failures(self) -> None:
        """Count each step with an error and without an end as failed. A preview has no event."""
        for urn in sorted(self.running.keys() & self.errors.keys()):
            if f"::{STACK_TYPE}::" not in urn:
                del self.running[urn]
                self.failed_urns.append(urn)

    @property
    def is_understood(self) -> bool:
        """Whether the events that were read account for the summary of the engine."""
        if self.summary is None or self.running:
            return False
        for operation in _SUMMED.union(self.summary).difference(UNCHANGED):
            count = self.summary.get(operation, 0)
            if self.ended[operation] != count:
                return False
            if "refresh" not in self.steps and len(self.steps.get(operation, ())) != count:
                return False
        return True

    @property
    def failures(self) -> tuple[Failure, ...]:
        """The resources that failed, by host, without the `pardoned` ones."""
        return tuple(
            failure
            for urn, failure in self._list_failures_with_urns()
            if not _is_pardoned(urn, failure)
        )

    @property
    def pardoned(self) -> tuple[Failure, ...]:
        """The resources that failed because Kubernetes is deleting their namespace, by host."""
        return tuple(
            failure
            for urn, failure in self._list_failures_with_urns()
            if _is_pardoned(urn, failure)
        )

    @property
    def is_unregistered(self) -> bool:
        """Whether the run ended at a failed write of the register, before its changes."""
        # Deletions come last, so with one the run got further.
        failed = any(f"{BUCKET_TYPE}::" in urn for urn in self.failed_urns)
        return failed and "delete" not in self.steps

    def _list_failures_with_urns(self) -> Iterator[tuple[str, Failure]]:
        messages: dict[str, list[str]] = {}
        for urn, errors in self.errors.items():
            messages.setdefault(parse_resource_name(urn), []).extend(errors)
        # A resource can fail in several steps, so each name counts once.
        urns = {parse_resource_name(urn): urn for urn in self.failed_urns}
        for name, urn in sorted(urns.items()):
            errors = messages.get(name, [])
            wait = self.waits.get(name)
            # The Kubernetes plugin names neither the object nor its finalizers when it gives up.
            if wait and any(_TIMED_OUT in error for error in errors):
                yield urn, Failure(name, _GAVE_UP.format(wait), find_target_name(urn))
            else:
                yield urn, Failure.from_engine(name, errors, find_target_name(urn))

    @property
    def changed(self) -> dict[str, int]:
        """How many resources each operation changed, without the failed ones.

        Everything counts here that does not in `bookkeeping`, whether pic declares it or not.
        """
        return self._count_changes(bookkeeping=False)

    @property
    def bookkeeping(self) -> dict[str, int]:
        """The counts of `changed` for the register, the providers of pic, and the stack itself."""
        return self._count_changes(bookkeeping=True)

    def _count_changes(self, *, bookkeeping: bool) -> dict[str, int]:
        counts = {
            op: sum(is_bookkeeping(urn) == bookkeeping for urn in self.find_succeeded_urns(op))
            for op in sorted(self.steps)
            if op not in UNCHANGED
        }
        return {op: count for op, count in counts.items() if count}

    @property
    def taken(self) -> frozenset[str]:
        """The hosts and the ids of the records for which the engine has taken a step."""
        return self.find_succeeded_names(*(op for op in self.steps if op not in UNCHANGED))

    @property
    def begun(self) -> frozenset[str]:
        """The same, with those whose step has failed or has not ended."""
        urns = (urn for op in self.steps if op not in UNCHANGED for urn in self.steps[op])
        return frozenset(map(_parse_subject_name, urns))

    def find_succeeded_names(self, *operations: str) -> frozenset[str]:
        """Return the hosts and the ids of the records for which one of the operations succeeded."""
        urns = (urn for op in operations for urn in self.find_succeeded_urns(op))
        return frozenset(map(_parse_subject_name, urns))

    def find_succeeded_urns(self, operation: str) -> set[str]:
        """Return the URNs for which a step of an operation has ended, and no step has failed."""
        begun = set(self.steps.get(operation, ())).difference(self.failed_urns)
        return {urn for urn in begun if self.running.get(urn) != operation}

    def list_hosts(self, *operations: str) -> tuple[str, ...]:
        """Return the hosts of the PangolinResources that went through some operations."""
        urns = (urn for op in operations for urn in self.steps.get(op, ()) if is_host(urn))
        return tuple(sorted({parse_resource_name(urn) for urn in urns}))

    def _add_event(self, kind: str, event: Raw) -> None:
        step = as_map(event.get("metadata"), "metadata")
        operation = as_str(step.get("op"))
        urn = as_str(step.get("urn"))
        if kind == "resourcePreEvent" and operation and urn:
            self.steps.setdefault(operation, []).append(urn)
            if operation != "same":
                self.running[urn] = operation
        elif kind == "resOutputsEvent":
            self._end_step(operation, urn)
        elif kind == "resOpFailedEvent":
            self.running.pop(urn, None)
            self.failed_urns.append(urn)
        elif kind == "diagnosticEvent":
            self._add_message(event)
        elif kind == "summaryEvent":
            self.summary = as_map(event.get("resourceChanges"), "resourceChanges")

    def _end_step(self, operation: str, urn: str) -> None:
        begun = self.running.pop(urn, "same")
        if begun == "same" and f"::{STACK_TYPE}::" in urn:
            return  # A preview repeats this event when the program has exported its outputs.
        self.ended[operation] += 1
        if begun not in UNCHANGED and (is_host(urn) or RECORD_TYPE in urn):
            self.done.add(parse_resource_name(urn))

    def _add_message(self, event: Mapping[str, object]) -> None:
        severity = event.get("severity")
        message = without_colours(as_str(event.get("message")))
        if severity == "error":
            self.errors.setdefault(as_str(event.get("urn")), []).append(_PREAMBLE.sub("", message))
        elif severity == "warning":
            self.warnings.append(message)
        else:
            message, fields = envelope.unpack(message)
            if host := fields.get(envelope.WAITS_FOR):
                self.waits.setdefault(host, message)

    def collect_urns(self) -> set[str]:
        """Return every resource for which a step has begun."""
        return {urn for urns in self.steps.values() for urn in urns}

    def select_resources(self, urns: Container[str]) -> Outcome:
        """Return the steps and failures of some resources."""
        return Outcome(
            steps={op: [urn for urn in begun if urn in urns] for op, begun in self.steps.items()},
            failed_urns=[urn for urn in self.failed_urns if urn in urns],
            errors={urn: messages for urn, messages in self.errors.items() if urn in urns},
        )

    def merge_earlier(self, earlier: Outcome) -> Outcome:
        """Return this outcome together with that of an earlier pass of the same run.

        An operation on a resource, a failure or a message that both passes report counts once.
        A resource that this pass has written no longer counts as failed.
        """
        still_failed = (
            urn for urn in earlier.failed_urns if parse_resource_name(urn) not in self.done
        )
        return Outcome(
            steps=_merge_lists_by_key(earlier.steps, self.steps),
            done=earlier.done | self.done,
            warnings=_merge_distinct(earlier.warnings, self.warnings),
            failed_urns=_merge_distinct(still_failed, self.failed_urns),
            errors=_merge_lists_by_key(earlier.errors, self.errors),
            running={**earlier.running, **self.running},
            waits={**self.waits, **earlier.waits},
        )

    def list_other_errors(self) -> Iterator[str]:
        """Yield the errors that belong to no failed resource."""
        failed = {parse_resource_name(urn) for urn in self.failed_urns}
        for urn, messages in self.errors.items():
            if not urn or parse_resource_name(urn) not in failed:
                yield from (envelope.unpack(message)[0] for message in messages)

    @property
    def abort_reasons(self) -> list[str]:
        """The errors of the engine that are not explained by a failed step."""
        return [message for message in self.list_other_errors() if message != _CLOSING_LINE]


class AbortedError(EngineError):
    """The engine has given up in the middle of a deployment, although no step has failed.

    Attributes:
        outcome: The steps that it had taken until then.
    """

    def __init__(self, message: str, outcome: Outcome) -> None:
        super().__init__(message)
        self.outcome = outcome


def _parse_subject_name(urn: str) -> str:
    name = parse_resource_name(urn)
    # The name of an untracked host has its object after the host.
    return name.partition("/")[0] if is_host(urn) else name


def _is_pardoned(urn: str, failure: Failure) -> bool:
    # The namespace of the register must exist, so a resource that fails there is not a tenant's.
    return KIND in urn and bool(_NAMESPACE_GONE.search(failure.message))


def _merge_lists_by_key(
    first: Mapping[str, list[str]], second: Mapping[str, list[str]]
) -> dict[str, list[str]]:
    return {
        key: _merge_distinct(first.get(key, ()), second.get(key, ()))
        for key in dict.fromkeys([*first, *second])
    }


def _merge_distinct(first: Iterable[str], second: Iterable[str]) -> list[str]:
    return list(dict.fromkeys([*first, *second]))


def parse_resource_name(urn: str) -> str:
    """Return the last part of a URN: of a PangolinResource, its host."""
    return urn.rpartition("::")[2]


def find_target_name(urn: str) -> str:
    """Return the name of the target that a resource, or a provider, belongs to."""
    return targets.find_target_name(urn.split("::")[-2] if "::" in urn else "")


def load_urn_target(urn: str) -> Target:
    """Load the target that a resource, or a provider, belongs to."""
    return targets.load_target(find_target_name(urn))


def without_colours(message: str) -> str:
    """Return a message of the engine without its colour marks."""
    return re.sub(r"<\{%[^%]*%\}>", "", message).strip()


def describe_counts(counts: Mapping[str, int]) -> str:
    """Return the number of changes of each operation as text, such as `3 created, 1 deleted`."""
    by_label: Counter[str] = Counter()
    for op, count in counts.items():
        if op not in REPLACEMENT_PARTS:
            by_label[OPERATION_LABELS.get(op, op)] += count
    return ", ".join(f"{count} {label}" for label, count in sorted(by_label.items()))


@dataclass(frozen=True, slots=True)
class DeployResult:
    """The result of a deployment or a destroy.

    Attributes:
        changes: The changes that it set out to make.
        outcome: The engine's steps in all passes; None if nothing had to be done, so none ran.
        unread_targets: The targets that did not answer, with the reason. pic leaves their contents
            as they are.
        error: Why a pass was aborted, or could not start after an earlier one changed something.
        deferred: The hosts that the run could not make, because Kubernetes is still deleting the
            object that has them.
        full_at: When a full pass has to check the targeted ones, in RFC 3339; empty for never.
        unexpected: The names that a full pass has changed, and a targeted one would have missed.
    """

    changes: Changes
    outcome: Outcome | None = None
    unread_targets: Mapping[str, TargetError] = frozendict()
    error: PicError | None = None
    deferred: tuple[Failure, ...] = ()
    full_at: str = ""
    unexpected: tuple[str, ...] = ()

    @property
    def failures(self) -> tuple[Failure, ...]:
        """The resources that failed, and the hosts that wait for an object to go."""
        return (*(self.outcome.failures if self.outcome else ()), *self.deferred)

    @property
    def unfinished(self) -> frozenset[str]:
        """The hosts and records whose change has not failed, but was not seen to end either.

        Only an engine that succeeds vouches for all changes. Otherwise each needs its last step.
        """
        outcome = self.outcome
        if outcome is None or not (self.error or outcome.failed_urns):
            return frozenset()
        last_steps = ["create", "create-replacement", "update"]
        if not (self.error or outcome.abort_reasons):
            # After an abort, an update may still have been due after these.
            last_steps += ["import", "import-replacement", "same"]
        removals = {live.host for live in self.changes.removed}
        removals.update(map(make_record_id, self.changes.records.removed))
        written = outcome.find_succeeded_names(*last_steps) - removals
        deleted = outcome.find_succeeded_names("delete", "delete-replaced") & removals
        failed = {failure.host for failure in (*self.failures, *outcome.pardoned)}
        return self.changes.names - written - deleted - failed

    @property
    def is_whole(self) -> bool:
        """Whether the run has made every change that it set out to make."""
        return not (self.failures or self.error or self.unfinished)

    @property
    def reasons(self) -> dict[str, str]:
        """Why the engine could not write resources, by their names."""
        return {
            failure.host: failure.message
            for failure in (self.outcome.failures if self.outcome else ())
        }

    @property
    def all_failures(self) -> tuple[Failure, ...]:
        """The resources that failed, and the targets that did not answer."""
        unread = (
            Failure(
                "", str(error), name, error.kind, _choose_retry_delay(error.kind, error.retry_after)
            )
            for name, error in self.unread_targets.items()
        )
        return (*self.failures, *unread)
