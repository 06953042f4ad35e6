"""Lists the permissions of the watcher, for the manual and for the tests of the manifests."""

from collections.abc import Iterator

from pic.settings.parse import Settings
from pic.settings.permissions import Permission, list_read_permissions

LEASES = "coordination.k8s.io"


def watch_permissions(settings: Settings, namespace: str) -> Iterator[Permission]:
    """Yield what `pic watch` needs in addition to `pic up`.

    Args:
        settings: The settings of the stack.
        namespace: The namespace of the watcher's Lease.
    """
    # A watch begins with a list, so pic needs both verbs for the same collections.
    for permission in list_read_permissions(settings):
        # The watcher reads the register whenever it plans, so it does not watch it.
        followed = not permission.optional and permission.resource != "configmaps"
        if permission.verb == "list" and followed:
            yield Permission(
                permission.group,
                permission.resource,
                "watch",
                "to follow changes",
                permission.namespace,
            )
    # A Lease has to exist before it can be updated, and RBAC cannot limit a create to one name.
    for verb in ("get", "create", "update"):
        yield Permission(LEASES, "leases", verb, "to let only one watcher act", namespace)
