"""Chooses the cluster to which `pic init` binds a stack, in line with Pulumi's own keys."""

import re
from collections.abc import Mapping

from pic.cluster import access
from pic.cluster.access import ClusterAccess
from pic.cluster.pinned import Pinned
from pic.core.errors import ClusterError, SettingsError
from pic.run import pulumi_keys
from pic.run.pulumi_keys import CONTEXT, KUBECONFIG, PulumiKey
from pic.settings.parse import Settings

_LOGIN_IN_URL = re.compile(r"[^/]*@")


def take_context(keys: Mapping[str, PulumiKey], given: Mapping[str, object]) -> dict[str, str]:
    """Return Pulumi's context as a setting, unless the given settings have chosen a cluster."""
    context = pulumi_keys.get_context(keys)
    if not context or given.get("clusterId") or given.get("context"):
        return {}
    return {"context": context}


def resolve_cluster(
    keys: Mapping[str, PulumiKey], settings: Settings, environment: Mapping[str, str]
) -> ClusterAccess:
    """Return the cluster of a stack. This sends no request.

    Raises:
        SettingsError: The stack is not bound yet, and a key may mean another cluster.
        ClusterError: The kubeconfig leads to no cluster.
    """
    if settings.cluster_id:
        return access.resolve_access(settings, environment)
    if notices := pulumi_keys.compare_keys(keys, settings, environment):
        raise SettingsError(
            [f"the stack stays unbound, because {notice.message}" for notice in notices]
        )
    try:
        return access.resolve_access(settings, environment)
    except ClusterError as error:
        if KUBECONFIG in keys:
            advice = pulumi_keys.advise_on_key(KUBECONFIG, keys[KUBECONFIG])
            raise ClusterError(f"{error}\npic does not follow {KUBECONFIG}. {advice}.") from error
        if pulumi_keys.get_context(keys):
            raise ClusterError(
                f"{error}\nA new stack takes its context from {CONTEXT} in {keys[CONTEXT].place}."
            ) from error
        raise


def describe_binding(stack: str, pinned: Pinned) -> str:
    """Name the context and the server of a stack, because a cluster's id tells users little."""
    server = _LOGIN_IN_URL.sub("", pinned.server)
    return f"Stack {stack} is bound to the cluster of context {pinned.context}, at {server}"
