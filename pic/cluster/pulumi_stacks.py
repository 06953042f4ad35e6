"""Restarts the Stack objects that the Pulumi Kubernetes Operator has given up on.

The operator waits for a new commit then. But the input of pic is the cluster, so none may come.
A CronJob runs `python -m pic.cluster.pulumi_stacks NAMESPACE NAME...`.
"""

import argparse
import os
import sys
from collections.abc import Mapping, Sequence

from pic.cluster.connection import StatusError, Transport, connect
from pic.core.errors import ClusterError
from pic.core.json_values import Raw, as_map, as_maps, as_str
from pic.settings.parse import Settings

REQUEST = "pulumi.com/reconciliation-request"
RESTARTED = "pic.ingress.k8s.io/restarted-at"
# Reasons of the condition Stalled, as in operator/api/pulumi/v1/stack_types.go of the operator.
UPDATE_FAILED = "UpdateFailed"
WORKSPACE_FAILED = "WorkspaceFailed"
# With a manager of its own, no tool that applies the Stack takes these fields for its own.
_PATH = "/apis/pulumi.com/v1/namespaces/{}/stacks/{}"
_MANAGER = "?fieldManager=pic-restart"


def restart(transport: Transport, namespace: str, name: str) -> tuple[bool, str]:
    """Ask the operator to try a Stack again if it is stalled.

    Returns:
        Whether the Stack gets as far as an update, and what was found and done. The operator has a
        metric for failed updates, but none for a Stack that stalls before its update.

    Raises:
        StatusError: The API server refused a request.
        ClusterError: It did not answer.
    """
    path = _PATH.format(namespace, name)
    stack = as_map(transport.get(path), "Stack")
    metadata, status = (as_map(stack.get(part), part) for part in ("metadata", "status"))
    stalled = _find_stalled_condition(status)
    if not stalled or status.get("currentUpdate") or metadata.get("deletionTimestamp"):
        return True, "needs no restart."
    reason = as_str(stalled.get("reason"))
    found = f"is stalled with {reason} ({' '.join(as_str(stalled.get('message')).split())})."
    patch = _build_restart_patch(metadata, reason, transport.now())
    try:
        transport.request("PATCH", path + _MANAGER, patch)
        done = "pic has asked the operator to try again."
    except StatusError as error:
        if error.status != 409:
            raise
        done = "It has changed just now, so pic leaves it to the next run."
    request = as_str(as_map(metadata.get("annotations"), "annotations").get(REQUEST))
    if request != as_str(status.get("observedReconcileRequest")):
        return False, f"{found} {done} The request before got no answer. Check the operator."
    return reason == UPDATE_FAILED, f"{found} {done}"


def _find_stalled_condition(status: Raw) -> Raw:
    conditions = as_maps(status.get("conditions"), "conditions")
    return next(
        (
            condition
            for condition in conditions
            if (condition.get("type"), condition.get("status")) == ("Stalled", "True")
        ),
        {},
    )


def _build_restart_patch(metadata: Raw, reason: str, now: str) -> Raw:
    # With the version, the patch fails if an update has begun since the Stack was read.
    version = metadata.get("resourceVersion")
    patch: dict[str, object] = {
        "metadata": {"resourceVersion": version, "annotations": {REQUEST: now}}
    }
    if reason == WORKSPACE_FAILED:
        # The operator sets up a failed workspace again only when its template changes.
        pod = {"metadata": {"annotations": {RESTARTED: now}}}
        patch["spec"] = {"workspaceTemplate": {"spec": {"podTemplate": pod}}}
    return patch


def main(argv: Sequence[str], environment: Mapping[str, str]) -> int:
    """Restart each stalled Stack, and return 1 if one does not get as far as an update."""
    parser = argparse.ArgumentParser(prog="python -m pic.cluster.pulumi_stacks")
    parser.add_argument("namespace")
    parser.add_argument("names", nargs="+", metavar="name", help="the name of a Stack object")
    options = parser.parse_args(argv)
    code = 0
    for name in options.names:
        try:
            is_fine, said = restart(connect(Settings(), environment), options.namespace, name)
        except (StatusError, ClusterError) as error:
            is_fine = False
            said = f"could not be checked or restarted: {error}"
        sys.stdout.write(f"Stack {options.namespace}/{name} {said}\n")
        code = code if is_fine else 1
    return code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:], os.environ))
