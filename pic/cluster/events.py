"""Creates Kubernetes Events for Ingresses, so that `kubectl describe` shows pic's changes."""

import re
import uuid
from datetime import UTC, datetime

from pic.cluster.listing import CORE, StatusError, Transport
from pic.core.json_values import Raw
from pic.model.ingress import Owner
from pic.model.names import get_api_version
from pic.model.notices import Level
from pic.report.event_texts import EventText

COMPONENT = "pic"
CONFLICT = 409
# Events suit the few changes of a normal run. Each one takes several milliseconds, and the API
# server keeps it for only an hour. The preview and the plan show many changes better. See
# docs/monitoring.md.
EVENTS_A_RUN = 100


def post(transport: Transport, subject: Owner, level: Level, reason: str, message: str) -> None:
    """Create an Event for something that has just happened.

    Raises:
        StatusError: The API server answered with an error status.
        ClusterError: No response arrived.
    """
    # The same thing may happen again, so the name is random.
    _create_event(
        transport, subject, _build_event_body(level, reason, message), uuid.uuid4().hex[:16]
    )


def post_warning(transport: Transport, warning: EventText, since: str = "") -> None:
    """Create the Event for a warning or a doubt, unless the API server still has it.

    The name of the Event derives from its text, so a second creation is a conflict, not a copy.
    With `since`, the time at which the warning appeared, one that has ended and returned is new.

    Raises:
        StatusError: The API server answered with an error status other than a conflict.
        ClusterError: No response arrived.
    """
    body = _build_event_body(warning.level, warning.reason, warning.text)
    try:
        _create_event(transport, warning.ingress, body, warning.digest + re.sub(r"\D", "", since))
    except StatusError as error:
        if error.status != CONFLICT:
            raise


def _create_event(transport: Transport, subject: Owner, body: Raw, suffix: str) -> None:
    event = {
        **body,
        "metadata": {
            # At most 253 characters, and each part must end with a letter or a digit.
            "name": f"{subject.name[:200].rstrip('.-')}.{suffix}",
            "namespace": subject.namespace,
        },
        "involvedObject": {
            "apiVersion": get_api_version(subject.kind),
            "kind": subject.kind,
            "namespace": subject.namespace,
            "name": subject.name,
            "uid": subject.uid,
        },
    }
    try:
        transport.request("POST", f"{CORE}/namespaces/{subject.namespace}/events", event)
    except StatusError as error:
        # Together with the namespace, its Ingresses go, and whoever might read the Event.
        if not error.namespace_gone:
            raise


def _build_event_body(level: Level, reason: str, message: str) -> Raw:
    now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    return {
        "apiVersion": "v1",
        "kind": "Event",
        "type": level.value,
        "reason": reason,
        "message": message[:1024],
        "source": {"component": COMPONENT},
        "reportingComponent": COMPONENT,
        "firstTimestamp": now,
        "lastTimestamp": now,
        "count": 1,
    }
