"""Reads the objects that a run needs from the Kubernetes API, completely or not at all.

A plan from half a cluster would remove the other half. So a listing is read to its last page at one
resource version, and anything less raises an error that names the scope and a remedy.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import partial
from itertools import product
from urllib.parse import urlencode

from pic.cluster.access import ClusterAccess, resolve_access
from pic.cluster.connection import (
    TIMEOUTS,
    ApiTransport,
    StatusError,
    Transport,
    connect,
    connect_to_cluster,
)
from pic.cluster.discovery import Discovery
from pic.core import wording
from pic.core.errors import ClusterError
from pic.core.http import Timeouts
from pic.core.json_values import MalformedError, Raw, as_map, as_str
from pic.model import names
from pic.model.operators import Schema, advise_integration_api
from pic.settings.kinds import (
    BY_NAME,
    CONFIG_MAP,
    INGRESS,
    NAMESPACE,
    NAMESPACE_KIND,
    RESOURCE,
    SERVICE,
    Kind,
    choose_register_namespace,
    select_needed_kinds,
    select_optional_kinds,
)
from pic.settings.parse import Settings
from pic.snapshot import neighbours, pangolin, parse
from pic.snapshot.assemble import RawSnapshot, make_unlisted_placeholder
from pic.snapshot.loose import get_str

# Other packages import the connection from here, so the Kubernetes API has one entry point.
__all__ = [
    "TIMEOUTS",
    "ApiTransport",
    "ClusterAccess",
    "Listing",
    "StatusError",
    "Timeouts",
    "Transport",
    "connect",
    "connect_to_cluster",
    "resolve_access",
]

# Objects in a page, as kubectl requests them.
PAGE_SIZE = 500
# How often to try a listing. A continue token expires when etcd compacts the version of the
# listing, after five minutes by default.
LISTING_ATTEMPTS = 3
# Threads that read at the same time.
READERS = 4

NETWORKING = BY_NAME[INGRESS].path
CORE = BY_NAME[SERVICE].path
PANGOLIN = BY_NAME[RESOURCE].path
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
CRD = f"{CRDS}/pangolinresources.tunnel.pangolin.io"
IDENTITY = f"{CORE}/namespaces/kube-system"
REGISTER = Kind(CONFIG_MAP, "", "configmaps", why="to read the register")
INSTALL_HINT = "install the CRDs of the Pangolin operator, or check that this is the right cluster"


@dataclass(frozen=True, slots=True)
class Listing:
    """A collection that a run lists: one kind, in one namespace or in all of them.

    Attributes:
        namespace: The namespace to list; empty for all namespaces.
        label: The label selector that the objects must match; empty lists all.
        fields: The same for a field selector.
        not_older_than: A resource version. With it, the API server may answer from its watch
            cache, once that has reached this version.
    """

    kind: Kind
    namespace: str = ""
    label: str = ""
    fields: str = ""
    not_older_than: str = ""

    @property
    def path(self) -> str:
        """The path of the collection on the API server."""
        scope = f"namespaces/{self.namespace}/" if self.namespace else ""
        return f"{self.kind.path}/{scope}{self.kind.plural}"

    @property
    def versions(self) -> list[Listing]:
        """The collection in each API version that a cluster may serve, the newest first."""
        kinds = (replace(self.kind, version=version) for version in self.kind.earlier_versions)
        return [self, *(replace(self, kind=kind) for kind in kinds)]

    def __str__(self) -> str:
        where = f"in namespace {self.namespace}" if self.namespace else "in all namespaces"
        return f"{self.kind.plural} {where}"


class ForbiddenError(ClusterError):
    """The account may not list a collection.

    Attributes:
        denied: The denied action, without the cause and the remedy.
    """

    def __init__(self, denied: str, why: str) -> None:
        self.denied = denied
        super().__init__(f"{denied}: {why}")


def build_listings(settings: Settings) -> list[Listing]:
    """Return the collections that a run with these settings lists, and no others."""
    return [
        Listing(kind, namespace)
        for kind in select_needed_kinds(settings)
        for namespace in kind.namespaces(settings)
    ]


def read_snapshot(transport: Transport, settings: Settings) -> RawSnapshot:
    """Read every collection that a run needs, the cluster id, the schema and the namespaces.

    Raises:
        ClusterError: A part could not be read completely.
    """
    with ThreadPoolExecutor(READERS) as pool:
        # First, since jobs wait for it.
        register = pool.submit(read_register, transport, settings)

        def wait_for_register() -> Mapping[str, list[Raw]]:
            return register.result() if neighbours.are_possible(settings) else {}

        def read_listing(listing: Listing) -> list[Raw]:
            if listing.kind.name == RESOURCE:
                return read_resources(transport, settings, wait_for_register())
            return list_objects(transport, listing)

        cluster_id = pool.submit(read_cluster_id, transport, settings)
        schema = pool.submit(read_schema, transport, settings)
        namespaces = pool.submit(read_namespaces, transport, settings)
        optional = pool.submit(read_optional_objects, transport, settings)
        jobs = [
            (listing.kind.name, pool.submit(read_listing, listing))
            for listing in build_listings(settings)
        ]
        of_operator = pool.submit(
            lambda: read_objects_of_operator(transport, settings, wait_for_register())
        )
        try:
            # In this order, so that the most basic error is raised first: a wrong cluster, then
            # missing CRDs.
            raw = RawSnapshot({}, cluster_id.result(), schema.result())
            objects: dict[str, list[Raw]] = {}
            needed = [(name, job.result()) for name, job in jobs]
            for name, bodies in (*needed, *optional.result().items()):
                objects.setdefault(name, []).extend(bodies)
            objects.update(register.result())
            objects.update(of_operator.result())
            # In another cluster they need not exist, and the guard refuses that cluster anyway.
            is_bound = settings.cluster_id in ("", raw.cluster_id)
            if is_bound and (read := namespaces.result()) is not None:
                objects[NAMESPACE] = read
            if is_bound and not objects.get(CONFIG_MAP):
                known = objects.get(NAMESPACE, [])
                if missing := _find_missing_register_namespace(transport, settings, known):
                    objects[NAMESPACE] = [*known, missing]
        finally:
            # After an error, the results of the other requests are not needed.
            pool.shutdown(wait=False, cancel_futures=True)
    return neighbours.with_neighbours(replace(raw, objects=objects, now=transport.now()), settings)


def read_resources(
    transport: Transport, settings: Settings, register: Mapping[str, list[Raw]] | None = None
) -> list[Raw]:
    """Return the PangolinResources, except the neighbours' objects outside `pic:namespaces`.

    `register` saves a call of `read_register`.

    Raises:
        ClusterError: They could not be read completely.
    """
    kind = BY_NAME[RESOURCE]
    if register is None and neighbours.are_possible(settings):
        register = read_register(transport, settings)
    others = neighbours.find((register or {}).get(CONFIG_MAP, ()), settings)
    if not others:
        return list_objects(transport, Listing(kind))
    own = _read_in_parallel(
        partial(_read_pages, transport),
        [Listing(kind, namespace) for namespace in settings.namespaces],
    )
    inside = [[body for page in pages for body in page.items] for pages in own]
    version = next((page.resource_version for pages in own for page in pages), "")
    # With a selector, a read from etcd decodes the objects of all stacks, and takes seconds.
    elsewhere = ",".join(f"metadata.namespace!={namespace}" for namespace in settings.namespaces)
    cached = [
        Listing(kind, "", selector, elsewhere, version)
        for selector in neighbours.build_selectors(others)
    ]
    read = partial(list_objects, transport)
    first, second = _read_in_parallel(read, cached)
    # Objects that a run may change must be current. Ours remain where it read Ingresses before.
    outside = [(*_get_namespace_and_stack_id(body), body) for body in (*first, *second)]
    former = sorted({place for place, stack_id, _ in outside if stack_id == settings.stack_id})
    inside += _read_in_parallel(read, [Listing(kind, namespace) for namespace in former])
    rest = (body for place, _, body in outside if place not in former)
    return [*(body for part in inside for body in part), *rest]


def _get_namespace_and_stack_id(body: Raw) -> tuple[str, str]:
    metadata = as_map(body.get("metadata"), "metadata")
    labels = as_map(metadata.get("labels"), "labels")
    return as_str(metadata.get("namespace")), as_str(labels.get(names.STACK_ID_LABEL))


def _read_in_parallel[Item, T](read: Callable[[Item], T], items: Iterable[Item]) -> list[T]:
    """Read several things at the same time, and return them in their order."""
    with ThreadPoolExecutor(READERS) as pool:
        return list(pool.map(read, items))


def read_register(transport: Transport, settings: Settings) -> dict[str, list[Raw]]:
    """Return the ConfigMaps of the registers by their kind; none if pic may not read them.

    Raises:
        ClusterError: They could not be read completely.
    """
    namespace = choose_register_namespace(settings)
    if not namespace:
        return {}
    listing = Listing(REGISTER, namespace, names.BUCKET_LABEL)
    try:
        return {CONFIG_MAP: list(map(_without_managed_fields, list_objects(transport, listing)))}
    except ForbiddenError:
        # Until the platform team grants it, pic plans without a register.
        return {}


def _without_managed_fields(body: Raw) -> Raw:
    """Return a ConfigMap without its managedFields, which name every host again."""
    metadata = body.get("metadata")
    if not isinstance(metadata, dict):
        return body
    return {
        **body,
        "metadata": {key: value for key, value in metadata.items() if key != "managedFields"},
    }


def _find_missing_register_namespace(
    transport: Transport, settings: Settings, known: Sequence[Raw]
) -> Raw | None:
    """Return the namespace of the register if pic can see that it does not exist.

    A listing of ConfigMaps does not show that: it is only empty.
    """
    name = choose_register_namespace(settings)
    if not name or any(
        as_map(namespace.get("metadata"), "metadata").get("name") == name for namespace in known
    ):
        return None
    body = _read_namespace(transport, name)
    if body is None:
        # An account that may not get it may still have listed all namespaces.
        return _make_missing_namespace(name) if known and not settings.namespaces else None
    return None if parse.parse_namespace(body).exists else body


def _make_missing_namespace(name: str) -> Raw:
    return {"metadata": {"name": name}, "status": {"phase": parse.NOT_FOUND}}


def read_objects_of_operator(
    transport: Transport, settings: Settings, register: Mapping[str, list[Raw]] | None = None
) -> dict[str, list[Raw]]:
    """Return the PangolinResources by their kind, where pic changes Pangolin itself.

    An operator may expose a host with them. Without their CRD, or without the permission to read
    them, there is none that pic knows. `register` saves a call of `read_register`.

    Raises:
        ClusterError: They could not be read completely.
    """
    if not settings.capabilities.direct:
        return {}
    try:
        return {RESOURCE: read_resources(transport, settings, register)}
    except ClusterError as error:
        cause = error.__cause__
        if isinstance(cause, StatusError) and cause.status in (403, 404):
            return {}
        raise


def read_optional_objects(transport: Transport, settings: Settings) -> dict[str, list[Raw]]:
    """Return the objects that a run reads only if RBAC allows, by their kind.

    Raises:
        ClusterError: They could not be read completely.
    """
    if not select_optional_kinds(settings):
        return {}
    return map_optional_objects(transport, settings, lambda _, body: body)


def map_optional_objects[T](
    transport: Transport, settings: Settings, keep: Callable[[str, Raw], T]
) -> dict[str, list[T]]:
    """Return the result of `keep` for each object that a run reads only if RBAC allows, by kind.

    Where RBAC forbids a kind that the cluster has, one more object stands for the unread ones.

    Raises:
        ClusterError: They could not be read completely.
    """
    discovery = Discovery(transport)

    def read_kind(kind: Kind) -> list[T]:
        # Skip namespaces that the required listings cover.
        known = kind.list_needed_namespaces(settings)

        def convert_page(page: ListPage) -> list[T]:
            new = (
                body for body in page.items if get_str(body, "metadata", "namespace") not in known
            )
            return [keep(kind.name, body) for body in new]

        found: list[T] = []
        is_forbidden = False
        groups = filter(discovery.has_group, kind.groups)
        for group, namespace in product(groups, kind.list_optional_namespaces(settings)):
            listing = Listing(replace(kind, group=group, optional=True), namespace)
            try:
                found += (
                    kept for page in map_pages(transport, listing, convert_page) for kept in page
                )
            except ForbiddenError:
                # RBAC also forbids a kind that the cluster does not have.
                is_forbidden |= discovery.has_kind(listing.kind)
        if is_forbidden:
            found.append(keep(kind.name, make_unlisted_placeholder()))
        return found

    return {kind.name: read_kind(kind) for kind in select_optional_kinds(settings)}


def read_cluster_id(transport: Transport, settings: Settings) -> str:
    """Return the uid of namespace kube-system, which identifies the cluster.

    Kubernetes has no cluster id of its own. This namespace exists in every cluster and is never
    recreated. If pic is not allowed to read it, the setting pic:clusterId replaces the uid.

    Raises:
        ClusterError: The namespace could not be read, and the setting does not apply.
    """
    try:
        metadata = as_map(as_map(transport.get(IDENTITY), "it").get("metadata"), "metadata")
    except StatusError as error:
        if error.status == 403 and settings.cluster_id:
            return settings.cluster_id
        raise _make_refusal_error(
            "namespace kube-system", "get", error, f"set {wording.name_setting('clusterId')}"
        ) from error
    except MalformedError as error:
        raise ClusterError(f"namespace kube-system cannot be understood: {error}") from error
    if uid := as_str(metadata.get("uid")):
        return uid
    raise ClusterError("namespace kube-system cannot be understood: it has no uid")


def read_schema(transport: Transport, settings: Settings) -> Schema:
    """Return the schema of the installed CRD of PangolinResource.

    The setting pic:resourceSchema replaces the lookup.

    Raises:
        ClusterError: The CRD is not installed, is being deleted, or could not be read.
    """
    # A schema in the settings also saves the permission to read the CRD.
    if schema := pangolin.choose_fixed_schema(settings):
        return schema
    if not settings.capabilities.objects:
        return pangolin.SCHEMA_TARGETS
    try:
        crd = as_map(transport.get(CRD), "CRD")
        if pangolin.is_terminating(crd):
            raise ClusterError(
                "Kubernetes is deleting the CRD of PangolinResource, and with it every"
                f" PangolinResource. Wait until the CRD is gone, then {INSTALL_HINT}"
            )
        return pangolin.parse_crd_schema(crd)
    except StatusError as error:
        if error.status == 404:
            raise ClusterError(
                f"the cluster has no CRD for PangolinResource: {describe_missing_crd_remedy()}"
            ) from error
        remedy = (
            f"set {wording.name_setting('resourceSchema')} to targets (for bovf's CRD, to target)"
        )
        raise _make_refusal_error("the CRD of PangolinResource", "get", error, remedy) from error
    except MalformedError as error:
        raise ClusterError(f"the CRD of PangolinResource cannot be understood: {error}") from error


def read_namespaces(transport: Transport, settings: Settings) -> list[Raw] | None:
    """Return the namespaces of `pic:namespaces`, or all, as far as pic may read them.

    A namespace that does not exist has a phase that says so.

    Returns:
        None if pic may read no namespace. Then it counts every namespace as there.

    Raises:
        ClusterError: None of `pic:namespaces` exists, or a namespace could not be read.
    """
    if not settings.namespaces:
        try:
            return list_objects(transport, Listing(NAMESPACE_KIND))
        except ForbiddenError:
            return None
    read = _read_in_parallel(partial(_read_namespace, transport), settings.namespaces)
    if all(body is not None and not parse.parse_namespace(body).exists for body in read):
        listed = ", ".join(settings.namespaces)
        raise ClusterError(
            f"the cluster has no namespace {listed}: correct {wording.name_setting('namespaces')},"
            " or check that this is the right cluster"
        )
    return [body for body in read if body is not None] or None


def _read_namespace(transport: Transport, name: str) -> Raw | None:
    """Return a namespace; None if pic may not read it."""
    try:
        body = as_map(transport.get(f"{CORE}/namespaces/{name}"), "namespace")
        parse.parse_namespace(body)
    except StatusError as error:
        if error.status == 404:
            return _make_missing_namespace(name)
        if error.status == 403:
            return None
        raise _make_refusal_error(f"namespace {name}", "get", error, "") from error
    except MalformedError as error:
        raise ClusterError(f"namespace {name} cannot be understood: {error}") from error
    return body


def list_objects(transport: Transport, listing: Listing) -> list[Raw]:
    """Return every object of a collection.

    A listing that expires between two pages starts again from its first page.

    Raises:
        ClusterError: The collection could not be read completely.
    """
    return [item for page in _read_pages(transport, listing) for item in page.items]


def _read_pages(transport: Transport, listing: Listing) -> list[ListPage]:
    return map_pages(transport, listing, lambda page: page)


def map_pages[T](transport: Transport, listing: Listing, keep: Callable[[ListPage], T]) -> list[T]:
    """Return the result of `keep` for each page, so that only one page need be in memory.

    Raises:
        ClusterError: The collection could not be read completely.
    """
    for _ in range(LISTING_ATTEMPTS):
        try:
            return (
                read_served_version(
                    listing, lambda served: [*map(keep, list_pages(transport, served))]
                )
                or []
            )
        except StatusError as error:
            # 504: the watch cache has not reached the version in time.
            if error.status == 504 and listing.not_older_than:
                return map_pages(transport, replace(listing, not_older_than=""), keep)
            if error.status != 410:  # 410 Gone: the continue token has expired.
                raise make_listing_error(listing, "list", error) from error
    raise ClusterError(
        f"listing {listing} expired {LISTING_ATTEMPTS} times before it was complete. The API"
        " server is overloaded, so try again later"
    )


def read_served_version[T](listing: Listing, read: Callable[[Listing], T]) -> T | None:
    """Read a collection in a version that the cluster serves; None for an optional kind without.

    Raises:
        StatusError: The API server answered with another error.
    """
    for version in listing.versions:
        try:
            return read(version)
        except StatusError as error:
            if error.status != 404 or not listing.kind.optional:
                raise
    return None


@dataclass(frozen=True, slots=True)
class ListPage:
    """One page of a listing.

    Attributes:
        resource_version: The resource version of the whole listing, from which a watch can start.
        continue_token: Requests the next page; empty on the last page.
    """

    items: Sequence[Raw]
    resource_version: str
    continue_token: str


def list_pages(transport: Transport, listing: Listing, size: int = PAGE_SIZE) -> Iterator[ListPage]:
    """Yield a collection page by page.

    Raises:
        StatusError: The API server answered with an error; 410 if the listing has expired.
        ClusterError: A response is missing, or is not a page of this collection.
    """
    # Without a resource version, the API server returns the most recent state. All further pages
    # have the version of the first one.
    token = ""
    while True:
        # With a limit, an older API server would pass over its cache.
        cached = {"resourceVersion": listing.not_older_than, "resourceVersionMatch": "NotOlderThan"}
        query = {
            **(cached if listing.not_older_than and not token else {"limit": size}),
            **({"labelSelector": listing.label} if listing.label else {}),
            **({"fieldSelector": listing.fields} if listing.fields else {}),
            **({"continue": token} if token else {}),
        }
        page = _parse_page(transport.get(f"{listing.path}?{urlencode(query)}"), listing)
        yield page
        token = page.continue_token
        if not token:
            return


def _parse_page(response: object, listing: Listing) -> ListPage:
    # A proxy or a wrong server may answer with other JSON, which must not count as an empty list.
    expected = f"{listing.kind.name}List"
    match response:
        case {"kind": kind, "metadata": dict() as metadata, "items": list() as items} if (
            kind == expected and all(isinstance(item, dict) for item in items)
        ):
            version = metadata.get("resourceVersion")
            token = metadata.get("continue")
            return ListPage(items, as_str(version), as_str(token))
    kind = as_str(response.get("kind")) if isinstance(response, dict) else "no object"
    raise ClusterError(f"listing {listing} gave {kind or 'no kind'}, not a whole {expected}")


def describe_missing_crd_remedy() -> str:
    """Return the remedy for a missing CRD. The operator is the default, so few have chosen it."""
    return f"{INSTALL_HINT}. Or {advise_integration_api()}"


def make_listing_error(listing: Listing, verb: str, error: StatusError) -> ClusterError:
    """Return the error for a collection that the API server did not return.

    Args:
        listing: The collection.
        verb: The action that was tried, as RBAC calls it: `list` or `watch`.
        error: The response of the API server.
    """
    return _make_refusal_error(str(listing), verb, error, wording.render(listing.kind.remedy))


def _make_refusal_error(what: str, verb: str, error: StatusError, alternative: str) -> ClusterError:
    match error.status:
        case 401:
            remedy = "the API server rejects the credentials: renew them"
        case 403:
            remedy = f"grant the verb {verb} to the account that runs pic"
            remedy += f", or {alternative}" if alternative else ""
        case 404:
            remedy = describe_missing_crd_remedy()
        case _:
            remedy = "try again when the API server is healthy"
    denied = f"cannot {verb} {what}"
    why = f"{error} (HTTP {error.status}); {remedy}"
    return ForbiddenError(denied, why) if error.status == 403 else ClusterError(f"{denied}: {why}")
