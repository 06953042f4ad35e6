"""Builds one snapshot from raw Kubernetes objects, which come from the cluster or from files.

Both sources go through the same parsers, so a plan from files and a plan from the cluster agree. An
object that cannot be parsed becomes `Unreadable` and affects no other object. No I/O.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from typing import TYPE_CHECKING, TypeVar

from pic.core.frozen import frozen
from pic.core.json_values import MalformedError, Raw, text
from pic.model import names
from pic.model.files import FilesRead
from pic.model.ingress import UNLISTED, Deletion, Ingress, Namespace
from pic.model.operators import Schema
from pic.model.plan import LiveRecord, LiveResource, Snapshot, Unanswered, Unreadable
from pic.model.published import Published
from pic.model.register import Register
from pic.model.secrets import Secret
from pic.model.servers import Server
from pic.settings.kinds import (
    BY_NAME,
    CONFIG_MAP,
    HTTP_ROUTE,
    INGRESS,
    INGRESS_CLASS,
    INGRESS_ROUTE,
    NAMESPACE,
    NAMESPACE_KIND,
    ORGANIZATION,
    RESOURCE,
    SERVICE,
    TUNNEL,
)
from pic.settings.sources import parsers
from pic.snapshot import (
    misplaced,
    pangolin,
    parse,
    register,
    unused,
)
from pic.snapshot.loose import part, word
from pic.snapshot.pangolin import SCHEMA_TARGETS

if TYPE_CHECKING:
    from pic.snapshot.files.manifests import Manifests  # the watcher reads no files

T = TypeVar("T")
Going = TypeVar("Going", Ingress, LiveResource)


@frozen
class RawSnapshot:
    """Raw objects by kind. A kind that is not a key was not read.

    Attributes:
        objects: The objects as JSON, by kind.
        cluster_id: The uid of the namespace kube-system; empty for files.
        schema: What the installed CRD of PangolinResource can hold.
        records: The records in Pi-hole; None if Pi-hole is no target or did not answer.
        unread: Why targets did not answer, by their names in `pic:targets`.
        shadows: What Pi-hole answers for a host instead of its record, by host.
        now: The time of the API server, in RFC 3339; empty if it is unknown.
        files: What pic read from the files of `--manifests`; None without such files.
        origins: The file and the line of objects that come from files, by `id`.
        published: What Pangolin has; None if it is no target itself, or did not answer.
        neighbours: The labels of the stacks that `pic.snapshot.neighbours` has found.
        servers: As in `Snapshot`.
        secrets: The Secrets that have warnings, for a snapshot file.
    """

    objects: Mapping[str, Sequence[Raw]] = field(default_factory=dict)
    cluster_id: str = ""
    schema: Schema = SCHEMA_TARGETS
    records: tuple[LiveRecord, ...] | None = None
    unread: Mapping[str, Unanswered] = field(default_factory=dict)
    now: str = ""
    files: FilesRead | None = None
    origins: Mapping[int, str] = field(default_factory=dict, compare=False)
    shadows: Mapping[str, str] = field(default_factory=dict)
    published: Published | None = None
    neighbours: frozenset[str] = frozenset()
    servers: Mapping[str, Server] = field(default_factory=dict)
    secrets: Mapping[tuple[str, str], Secret] = field(default_factory=dict)


def from_manifests(read: "Manifests", schema: Schema) -> RawSnapshot:
    """Sort the objects of files by kind, and keep what was read and where."""
    raw = from_documents((document.body for document in read.documents), schema)
    origins = {id(document.body): document.where for document in read.documents}
    return replace(raw, files=read.files, origins=origins)


def from_documents(bodies: Iterable[Raw], schema: Schema) -> RawSnapshot:
    """Sort the objects of files by kind, and ignore kinds and API groups that pic does not read."""
    objects: dict[str, list[Raw]] = {}
    for body in bodies:
        if _is_read(body):
            objects.setdefault(text(body.get("kind")), []).append(body)
    return RawSnapshot(objects, schema=schema)


def with_namespaces(raw: RawSnapshot, read: "Manifests") -> RawSnapshot:
    """Add the Namespaces of files, for the labels that listeners select and misplaced logins."""
    bodies = [it.body for it in read.documents if it.body["kind"] == NAMESPACE]
    if not bodies:
        return raw
    return replace(raw, objects={**raw.objects, NAMESPACE: [it for it in bodies if not _group(it)]})


def as_live(files: RawSnapshot) -> RawSnapshot:
    """Return the objects of files as if the files were the cluster.

    A PangolinResource counts as live only if it was saved from a cluster, where pic had created it:
    if it has a uid and a stack label.
    """
    live = list(filter(_is_saved, files.objects.get(RESOURCE, ())))
    others = {kind: bodies for kind, bodies in files.objects.items() if kind != RESOURCE}
    return replace(files, objects={**others, **({RESOURCE: live} if live else {})})


def snapshot(raw: RawSnapshot) -> Snapshot:
    """Parse every object. A malformed object goes to `unreadable` and affects no other."""
    return Assembly(raw).snapshot()


class Assembly:
    """Parses raw objects kind by kind, and collects those that cannot be read."""

    def __init__(self, raw: RawSnapshot) -> None:
        self.raw = raw
        self.unreadable: list[Unreadable] = []

    def snapshot(self) -> Snapshot:
        """Return all objects as values."""
        namespaces = self.read(NAMESPACE, parse.namespace)
        going = _deletions(namespaces or ())
        parsed = Snapshot(
            ingresses=self.sources(INGRESS, parse.ingress),
            services=self.read(SERVICE, parse.service),
        )
        for parser in parsers(self.raw.objects):
            parsed = parser.added_to(parsed, self)
        ingresses = misplaced.marked((*parsed.ingresses, *self._port_sources()), self.raw.objects)
        live = self.read(RESOURCE, pangolin.live_resource) or ()
        registers = self._registers()
        return replace(
            parsed,
            cluster_id=self.raw.cluster_id,
            ingresses=tuple(_with_namespace(ingress, going) for ingress in ingresses),
            classes=self.read(INGRESS_CLASS, parse.ingress_class),
            tunnels=self.read(TUNNEL, parse.tunnel),
            organizations=self.read(ORGANIZATION, parse.organization),
            namespaces=namespaces,
            live=tuple(_with_namespace(resource, going) for resource in live),
            # The arguments are evaluated in order, so every kind has been read by now.
            unreadable=tuple(self.unreadable),
            schema=self.raw.schema,
            records=self.raw.records,
            unread=self.raw.unread,
            shadows=self.raw.shadows,
            published=self.raw.published,
            registers=registers,
            unlisted=self._unlisted(registers or {}, live),
            now=parse.timestamp(self.raw.now),
            files=self.raw.files,
            servers=self.raw.servers,
            secrets=self.raw.secrets,
            unused=tuple(unused.among(self.raw.objects)),
        )

    def _port_sources(self) -> Iterator[Ingress]:
        listing = list(filter(parse.lists_ports, self.raw.objects.get(SERVICE, ())))
        broken = {(it.namespace, it.name) for it in self.unreadable if it.kind == SERVICE}
        sources = self.sources(SERVICE, parse.port_source, listing)
        return (it for it in sources if (it.namespace, it.name) not in broken)

    def sources(
        self, kind: str, reader: Callable[[Raw], Ingress], bodies: Sequence[Raw] | None = None
    ) -> tuple[Ingress, ...]:
        """Parse objects that ask for hosts, and note the file that each comes from."""

        def with_origin(body: Raw) -> Ingress:
            origin = self.raw.origins.get(id(body))
            source = misplaced.with_stray(reader(body), body)
            return replace(source, origin=origin) if origin else source

        return self.read(kind, with_origin, bodies) or ()

    def _registers(self) -> dict[str, Register] | None:
        config_maps = self.raw.objects.get(CONFIG_MAP)
        return None if config_maps is None else register.read(config_maps, self.raw.neighbours)

    def _unlisted(self, registers: Mapping[str, Register], live: Iterable[LiveResource]) -> int:
        # A stack that knows an organisation changes Pangolin itself, and has no objects.
        stacks = {it for it in self.raw.neighbours if it in registers and not registers[it].known}
        if not stacks:
            return 0
        listed = sum(it.labels.get(names.STACK_LABEL) in stacks for it in live)
        return max(0, register.exposed(self.raw.objects[CONFIG_MAP], stacks) - listed)

    def read(
        self, kind: str, reader: Callable[[Raw], T], bodies: Sequence[Raw] | None = None
    ) -> tuple[T, ...] | None:
        """Parse the objects of a kind, or only `bodies`; None if that kind was not read."""
        if kind not in self.raw.objects:
            return None
        parsed: list[T] = []
        is_listed = True
        for body in self.raw.objects[kind] if bodies is None else bodies:
            if _metadata(body).get("name") == UNLISTED and "spec" not in body:
                is_listed = False
                self.unreadable.append(_unreadable(kind, body, word(body, "problem")))
                continue
            try:
                parsed.append(reader(body))
            except MalformedError as error:
                origin = self.raw.origins.get(id(body))
                problem = f"{error} ({origin})" if origin else str(error)
                self.unreadable.append(_unreadable(kind, body, problem))
        return tuple(parsed) if parsed or is_listed else None


def unlisted(problem: str = "") -> Raw:
    """Return what stands for the unread objects of a kind. Without a problem, RBAC forbade it."""
    return {"metadata": {"name": UNLISTED}, "problem": problem}


def _deletions(namespaces: Iterable[Namespace]) -> Mapping[str, Deletion]:
    """Return the deletions of the namespaces that are being deleted, by name."""
    return {namespace.name: namespace.going for namespace in namespaces if namespace.going}


def _with_namespace(parsed: Going, deletions: Mapping[str, Deletion]) -> Going:
    """Count an object as being deleted if Kubernetes deletes its namespace, and so all in it."""
    deletion = parsed.going or deletions.get(parsed.namespace)
    return parsed if deletion is parsed.going else replace(parsed, going=deletion)


def _unreadable(kind: str, body: Raw, problem: str) -> Unreadable:
    metadata = _metadata(body)
    namespaced = BY_NAME[kind].namespaced
    namespace = text(metadata.get("namespace")) or "default" if namespaced else ""
    name = text(metadata.get("name"))
    return Unreadable(
        kind,
        namespace,
        name,
        problem,
        # Uid and age count although the rest cannot be read: an Ingress keeps its live hosts.
        uid=text(metadata.get("uid")) or names.derived_uid(kind, namespace, name),
        created=parse.timestamp(metadata.get("creationTimestamp")),
        hosts=_legible_hosts(kind, part(body, "spec")),
    )


def _legible_hosts(kind: str, spec: Raw) -> tuple[str, ...]:
    """Return the hosts of a route that cannot be parsed. An empty one stands for any host."""
    if kind not in (INGRESS, HTTP_ROUTE, INGRESS_ROUTE):
        return ()
    written = spec.get("rules" if kind == INGRESS else "hostnames")
    has_default = spec.get("defaultBackend", spec.get("backend")) is not None
    if has_default or not isinstance(written, list):
        return ("",)
    hosts = [part(it).get("host") for it in written] if kind == INGRESS else written
    if not hosts or not all(isinstance(it, str) and it for it in hosts):
        return ("",)
    return tuple(dict.fromkeys(map(text, hosts)))


def _metadata(body: Raw) -> Raw:
    """Return the metadata of an object, or an empty map if it is not a map."""
    metadata = body.get("metadata")
    return metadata if isinstance(metadata, Mapping) else {}


def _is_read(body: Raw) -> bool:
    kind = BY_NAME.get(text(body.get("kind")))
    # A file of a namespace does not say whether the cluster is deleting it.
    return kind not in (None, NAMESPACE_KIND) and kind.is_in(_group(body))


def _group(body: Raw) -> str:
    """Return the API group; the core group, whose apiVersion is `v1`, has an empty name."""
    group, slash, _ = text(body.get("apiVersion")).rpartition("/")
    return group if slash else ""


def _is_saved(resource: Raw) -> bool:
    return bool(_metadata(resource).get("uid")) and has_stack_label(resource)


def has_stack_label(body: Raw) -> bool:
    """Return whether an object has the label that pic gives to its own."""
    labels = _metadata(body).get("labels")
    return isinstance(labels, Mapping) and names.STACK_LABEL in labels
