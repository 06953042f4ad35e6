"""Builds one snapshot from raw Kubernetes objects, which come from the cluster or from files.

Both sources go through the same parsers, so a plan from files and a plan from the cluster agree. An
object that cannot be parsed becomes `Unreadable` and affects no other object. No I/O.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from pic.core.json_values import Raw, as_str
from pic.model import names
from pic.model.access_control.secrets import Secret
from pic.model.files import FilesRead
from pic.model.ingress import UNLISTED, Deletion, Ingress
from pic.model.operators import Schema
from pic.model.published import Published
from pic.model.read_failures import UnresponsiveTarget
from pic.model.register import Register
from pic.model.resources import LiveRecord, LiveResource
from pic.model.servers import Server
from pic.model.snapshot import Snapshot
from pic.settings.kinds import (
    CONFIG_MAP,
    HTTP_ROUTE,
    INGRESS,
    INGRESS_CLASS,
    KINDS,
    NAMESPACE,
    ORGANIZATION,
    RESOURCE,
    SERVICE,
    TRAEFIK,
    TUNNEL,
)
from pic.snapshot import (
    misplaced,
    pangolin,
    parse,
    register,
    unused,
)
from pic.snapshot.loose import find_listed_kind, get_api_group, get_map
from pic.snapshot.object_reader import ObjectReader
from pic.snapshot.pangolin import SCHEMA_TARGETS
lazy from pic.snapshot.gateways import gateway_api
lazy from pic.snapshot.proxies import traefik

if TYPE_CHECKING:
    from pic.snapshot.files.manifests import Manifests  # the watcher reads no files


@dataclass(frozen=True, slots=True)
class RawSnapshot:
    """Raw objects by kind. A kind that is not a key was not read.

    Attributes:
        objects: The objects as JSON, by kind.
        cluster_id: The uid of the namespace kube-system; empty for files.
        schema: The capabilities of the installed CRD of PangolinResource.
        records: The records in Pi-hole; None if Pi-hole is no target or did not answer.
        unread: Why targets did not answer, by their names in `pic:targets`.
        shadows: The entry that Pi-hole prefers to a host's record, such as a CNAME, by host.
        now: The time of the API server, in RFC 3339; empty if it is unknown.
        files: The summary of the files of `--manifests`; None without such files.
        origins: The file and the line of objects that come from files, by `id`.
        published: Pangolin's live state; None if it is no target itself, or did not answer.
        neighbours: The labels of the stacks that `pic.snapshot.neighbours` has found.
        servers: As in `Snapshot`.
        secrets: The Secrets that have warnings, for a snapshot file.
    """

    objects: Mapping[str, Sequence[Raw]] = frozendict()
    cluster_id: str = ""
    schema: Schema = SCHEMA_TARGETS
    records: tuple[LiveRecord, ...] | None = None
    unread: Mapping[str, UnresponsiveTarget] = frozendict()
    now: str = ""
    files: FilesRead | None = None
    origins: Mapping[int, str] = field(default_factory=dict, compare=False)
    shadows: Mapping[str, str] = frozendict()
    published: Published | None = None
    neighbours: frozenset[str] = frozenset()
    servers: Mapping[str, Server] = frozendict()
    secrets: Mapping[tuple[str, str], Secret] = frozendict()


def from_manifests(read: Manifests, schema: Schema) -> RawSnapshot:
    """Sort the objects of files by kind, and keep the files' summary and each object's origin."""
    raw = from_documents((document.body for document in read.documents), schema)
    # The Namespaces are for the labels that listeners select, and for misplaced logins.
    if namespaces := [
        document.body for document in read.documents if document.body["kind"] == NAMESPACE
    ]:
        of_core = [body for body in namespaces if not get_api_group(body)]
        raw = replace(raw, objects={**raw.objects, NAMESPACE: of_core})
    origins = {id(document.body): document.where for document in read.documents}
    return replace(raw, files=read.files, origins=origins)


def from_documents(bodies: Iterable[Raw], schema: Schema) -> RawSnapshot:
    """Sort the objects of files by kind, and ignore kinds and API groups that pic does not read."""
    objects: dict[str, list[Raw]] = {}
    for body in bodies:
        if find_listed_kind(body):
            objects.setdefault(as_str(body.get("kind")), []).append(body)
    return RawSnapshot(objects, schema=schema)


def treat_as_live(files: RawSnapshot) -> RawSnapshot:
    """Return the objects of files as if the files were the cluster.

    A PangolinResource counts as live only if it was saved from a cluster, where pic had created it:
    if it has a uid and a stack label.
    """
    objects = dict(files.objects)
    if live := list(filter(_is_saved, objects.pop(RESOURCE, ()))):
        objects[RESOURCE] = live
    return replace(files, objects=objects)


def build_snapshot(raw: RawSnapshot) -> Snapshot:
    """Parse every object. A malformed object goes to `unreadable` and affects no other."""
    reader = ObjectReader(raw.objects, raw.origins)
    namespaces = reader.read(NAMESPACE, parse.parse_namespace)
    going = {namespace.name: namespace.going for namespace in namespaces or () if namespace.going}
    parsed = Snapshot(
        ingresses=reader.read_sources(INGRESS, parse.parse_ingress),
        services=reader.read(SERVICE, parse.parse_service),
    )
    parsed = _with_optional_kinds(parsed, reader)
    ingresses = misplaced.with_misplaced_keys(
        (*parsed.ingresses, *_parse_port_sources(reader)), raw.objects
    )
    live = reader.read(RESOURCE, pangolin.parse_live_resource) or ()
    config_maps = raw.objects.get(CONFIG_MAP)
    registers = None if config_maps is None else register.read(config_maps, raw.neighbours)
    return replace(
        parsed,
        cluster_id=raw.cluster_id,
        ingresses=tuple(_with_namespace_deletion(ingress, going) for ingress in ingresses),
        classes=reader.read(INGRESS_CLASS, parse.parse_ingress_class),
        tunnels=reader.read(TUNNEL, parse.parse_tunnel),
        organizations=reader.read(ORGANIZATION, parse.parse_organization),
        namespaces=namespaces,
        live=tuple(_with_namespace_deletion(resource, going) for resource in live),
        # The arguments are evaluated in order, so every kind has been read by now.
        unreadable=tuple(reader.unreadable),
        schema=raw.schema,
        records=raw.records,
        unread=raw.unread,
        shadows=raw.shadows,
        published=raw.published,
        registers=registers,
        unlisted=_count_unlisted_hosts(raw, registers or {}, live),
        now=parse.parse_timestamp(raw.now),
        files=raw.files,
        servers=raw.servers,
        secrets=raw.secrets,
        unused=tuple(unused.find_unused_objects(raw.objects)),
    )


def _with_optional_kinds(parsed: Snapshot, reader: ObjectReader) -> Snapshot:
    """Add the objects of the Gateway API and of Traefik, if any of their kinds was read.

    The settings do not decide this, because files may have more kinds than `pic:sources` names.
    """
    kinds = [kind for kind in KINDS if kind.name in reader.objects]
    if any(kind.source == HTTP_ROUTE for kind in kinds):
        parsed = gateway_api.with_gateway_objects(parsed, reader)
    if any(kind.group == TRAEFIK and reader.objects[kind.name] for kind in kinds):
        parsed = traefik.with_traefik_objects(parsed, reader)
    return parsed


def _parse_port_sources(reader: ObjectReader) -> Iterator[Ingress]:
    listing = list(filter(parse.lists_ports, reader.objects.get(SERVICE, ())))
    broken = {
        (unreadable.namespace, unreadable.name)
        for unreadable in reader.unreadable
        if unreadable.kind == SERVICE
    }
    sources = reader.read_sources(SERVICE, parse.parse_port_source, listing)
    return (source for source in sources if (source.namespace, source.name) not in broken)


def _count_unlisted_hosts(
    raw: RawSnapshot, registers: Mapping[str, Register], live: Iterable[LiveResource]
) -> int:
    # A stack that knows an organisation changes Pangolin itself, and has no objects.
    stacks = {
        stack for stack in raw.neighbours if stack in registers and not registers[stack].known
    }
    if not stacks:
        return 0
    listed = sum(resource.labels.get(names.STACK_LABEL) in stacks for resource in live)
    return max(0, register.count_exposed_hosts(raw.objects[CONFIG_MAP], stacks) - listed)


def make_unlisted_placeholder(problem: str = "") -> Raw:
    """Return the placeholder for a kind's unread objects. Without a problem, RBAC forbade it."""
    return {"metadata": {"name": UNLISTED}, "problem": problem}


def _with_namespace_deletion[Going: (Ingress, LiveResource)](
    parsed: Going, deletions: Mapping[str, Deletion]
) -> Going:
    """Count an object as being deleted if Kubernetes deletes its namespace, and so all in it."""
    deletion = parsed.going or deletions.get(parsed.namespace)
    return parsed if deletion is parsed.going else replace(parsed, going=deletion)


def _is_saved(resource: Raw) -> bool:
    return bool(get_map(resource, "metadata").get("uid")) and has_stack_label(resource)


def has_stack_label(body: Raw) -> bool:
    """Return whether an object has the label that pic gives to its own."""
    return names.STACK_LABEL in get_map(body, "metadata", "labels")
