"""Lists the Kubernetes permissions that a run needs with given settings, and why. No I/O.

The permissions to read come from `pic.settings.kinds`. Those to write come from the targets, in
`pic.targets.registry`.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import product

from pic.settings.kinds import (
    ENDPOINT_SLICES,
    HTTP_ROUTE,
    INGRESS,
    INGRESS_CLASS,
    NAMESPACE_KIND,
    Kind,
    choose_register_namespace,
    list_watched_namespaces,
    select_needed_kinds,
    select_optional_kinds,
)
from pic.settings.parse import ResourceSchema, Settings

# Why a stack with proxies reads the kinds that other stacks need for another reason.
_OF_PROXIES = {
    **dict.fromkeys((INGRESS, HTTP_ROUTE), "to see what else a proxy serves for a host"),
    INGRESS_CLASS: "to see which proxy serves a class",
}


@dataclass(frozen=True, slots=True)
class Permission:
    """One verb on one resource.

    Attributes:
        group: The API group; empty for the core group.
        resource: The plural name of the resource, perhaps with a subresource, as in RBAC.
        verb: The verb in RBAC, such as list.
        why: What pic needs it for, such as "to find the tunnels".
        namespace: Empty means all namespaces, or a resource without a namespace.
        name: Empty means every object.
        optional: Whether a run works without it, and only knows less.
    """

    group: str
    resource: str
    verb: str
    why: str
    namespace: str = ""
    name: str = ""
    optional: bool = False

    def __str__(self) -> str:
        return f"{self.verb} {self.objects}"

    @property
    def objects(self) -> str:
        """The objects that it is about, such as `services in prod`."""
        full = f"{self.resource}.{self.group}" if self.group else self.resource
        where = f" in {self.namespace}" if self.namespace else ""
        return f"{full}{where}"


def list_read_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions for every verb that reads the cluster, such as `diff` and `status`."""
    for kind in select_needed_kinds(settings):
        for namespace in kind.namespaces(settings):
            yield Permission(kind.group, kind.plural, "list", kind.why, namespace)
    if namespace := choose_register_namespace(settings):
        yield Permission("", "configmaps", "list", "to read the register", namespace)
    if not settings.namespaces:
        yield _make_optional_permission(NAMESPACE_KIND, "list")
    for namespace in settings.namespaces:
        yield _make_optional_permission(NAMESPACE_KIND, "get", namespace)
    for namespace in ENDPOINT_SLICES.list_needed_namespaces(settings):
        yield _make_optional_permission(ENDPOINT_SLICES, "list", namespace)
    yield from list_optional_permissions(settings)
    # The uid of kube-system identifies the cluster: it exists in every cluster and never changes.
    yield Permission("", "namespaces", "get", "to identify the cluster", name="kube-system")
    # With a fixed pic:resourceSchema, pic works without this permission for the whole cluster.
    if settings.capabilities.objects and settings.resource_schema is ResourceSchema.AUTO:
        yield Permission(
            "apiextensions.k8s.io",
            "customresourcedefinitions",
            "get",
            "to adapt to the installed CRD",
            name="pangolinresources.tunnel.pangolin.io",
        )


def _make_optional_permission(kind: Kind, verb: str, namespace: str = "") -> Permission:
    why = f"optional, {kind.why}"
    return Permission(kind.group, kind.plural, verb, why, namespace, optional=True)


def list_optional_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions for the kinds that pic reads only if it may."""
    for kind in select_optional_kinds(settings):
        why = f"optional, {_OF_PROXIES.get(kind.name, kind.why)}"
        for group, namespace in product(kind.groups, kind.list_optional_namespaces(settings)):
            yield Permission(group, kind.plural, "list", why, namespace, optional=True)


def list_register_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions that pic needs to write the register."""
    if namespace := choose_register_namespace(settings):
        for verb in ("get", "create", "patch", "delete"):
            yield Permission("", "configmaps", verb, "to write the register", namespace)


def list_event_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions that pic needs to create Events."""
    if settings.events:
        for namespace in list_watched_namespaces(settings):
            yield Permission("", "events", "create", "to create Events on Ingresses", namespace)


def list_status_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions that pic needs to write the status of Ingresses."""
    if settings.ingress_status:
        for namespace in list_watched_namespaces(settings):
            why = "to write the status of Ingresses"
            yield Permission("networking.k8s.io", "ingresses/status", "patch", why, namespace)


def list_secret_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions to deploy passwords, PINs and basic logins. A review needs none."""
    if settings.reads_secrets:
        for namespace in list_watched_namespaces(settings):
            yield Permission("", "secrets", "get", "to read passwords and PINs", namespace)
