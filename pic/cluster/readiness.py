"""Judges from the status of a PangolinResource whether Pangolin serves its spec. No I/O.

An operator may write `Ready` before it has done everything. One that could not create a backend
only logs that. One may also publish a host on another domain. So pic compares the status with the
spec, as far as the status has the fields.
"""

from urllib.parse import urlsplit

from pic.core.json_values import Raw, as_int, as_list, as_map, as_str
from pic.model.problems import ReadyState as ReadyState  # noqa: PLC0414 - what judge returns
from pic.planning.sources import deletions
from pic.snapshot.operator_object import OperatorObject


def judge(live: OperatorObject, status: Raw) -> tuple[ReadyState, str]:
    """Return the readiness that pic concludes from the status of an object, and its message.

    Args:
        live: The object.
        status: Its `status`.

    Raises:
        MalformedError: The status has another shape.
    """
    condition = _find_ready_condition(status)
    reason = as_str(condition.get("message"))
    # An object exists until its finalizers are removed, and its status may say Ready until then.
    if live.going:
        message = f"Kubernetes is deleting the object{deletions.describe_deletion(live.going)}"
        return ReadyState.PENDING, message
    stale = _is_stale(live, status, condition)
    match live.status:
        case "":
            return ReadyState.PENDING, reason or "the operator has not written a status yet"
        case "Error":
            # An error counts even for an earlier generation: some operators do not update
            # `observedGeneration` when they fail.
            reason = reason or "the operator gives no reason"
            return ReadyState.ERROR, f"{reason} (before the last change)" if stale else reason
        case "Ready" if stale:
            return ReadyState.PENDING, "the operator has not processed the last change yet"
        case "Ready":
            problem = _describe_contradiction(live, status)
            return (ReadyState.ERROR, problem) if problem else (ReadyState.READY, reason)
        case _:
            return ReadyState.PENDING, reason


def _find_ready_condition(status: Raw) -> Raw:
    """Return the condition `Ready`, which is the only one of the operator; empty if absent."""
    conditions = as_list(status.get("conditions"), "status.conditions")
    parsed = [as_map(condition, "status.conditions[]") for condition in conditions]
    return next((condition for condition in parsed if condition.get("type") == "Ready"), {})


def _is_stale(live: OperatorObject, status: Raw, condition: Raw) -> bool:
    """Say whether the status is about an earlier generation; without one it counts as current.

    The API server raises `metadata.generation` with each change of the spec. An operator writes the
    generation that it has processed as `observedGeneration`.
    """
    observed = as_int(status.get("observedGeneration", condition.get("observedGeneration")))
    return observed is not None and observed < live.generation


def _describe_contradiction(live: OperatorObject, status: Raw) -> str:
    """Return where a status of `Ready` contradicts the spec; an empty text for nowhere."""
    # Some operators lose these fields again, and an absent one says nothing.
    published = _parse_published_host(status)
    if published and live.host and published != live.host:
        return f"the operator says Ready, but Pangolin serves {published}, not {live.host}"
    count = as_int(status.get("targetCount"))
    return "" if count is None else _describe_wrong_backend_count(live, count)


def _parse_published_host(status: Raw) -> str:
    """Return the host that the operator reports; empty if it reports none."""
    try:
        from_url = urlsplit(as_str(status.get("url"))).hostname
    except ValueError:
        from_url = None
    return from_url or as_str(status.get("fullDomain")).lower()


def _describe_wrong_backend_count(live: OperatorObject, count: int) -> str:
    backends = live.spec.targets
    # An operator that ignores paths makes one backend of all paths that lead to the same address.
    fewest = len({(backend.ip, backend.port, backend.method) for backend in backends})
    if count < fewest:
        missing = f"Pangolin has {count} of {fewest} targets"
        return f"the operator says Ready, but {missing}: see the log of the operator"
    if count > len(backends):
        surplus = f"Pangolin has {count} targets, not {len(backends)}"
        return (
            f"the operator says Ready, but {surplus}. Earlier backends still get requests until"
            " they are removed in the dashboard of Pangolin"
        )
    return ""
